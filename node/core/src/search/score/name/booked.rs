//! Chooses between a query's name as it is written, and as a booking system may have joined or cut it.

use std::rc::Rc;

use super::{AskedName, CLOSE, DISTANT_BELOW, NameScore};
use crate::{
    pb,
    search::{
        normalise::name::{Role, Token},
        score::{assign::Pairing, spacing, split},
    },
};

impl AskedName<'_> {
    /// Compares it with a name of a record. `None` when no token agrees.
    pub fn compare(&self, record: &[Token], may_be_cut: bool, profile: &pb::SearchProfile) -> Option<NameScore> {
        let written = self.as_written(record, may_be_cut, profile);
        if written.as_ref().is_some_and(|it| it.has_all || it.points >= DISTANT_BELOW) {
            return written;
        }
        let is_better = |booked: &NameScore| match &written {
            None => true,
            Some(it) if it.points >= profile.threshold => booked.points > it.points && booked.missing <= it.missing,
            // A match with an extra word counts without a date too.
            Some(it) => booked.points > it.points && (booked.points >= profile.threshold || !it.has_extra_word),
        };
        self.as_booked(record, may_be_cut, profile).filter(is_better).or(written)
    }

    /// With its joined words split, and perhaps cut to the length of a field. A cut, or a doubtful split, is enough
    /// only beside the exact date of birth.
    fn as_booked(&self, record: &[Token], may_be_cut: bool, profile: &pb::SearchProfile) -> Option<NameScore> {
        let split = split::split(self.tokens, record);
        let mut is_doubtful = split.as_ref().is_some_and(|it| it.is_doubtful);
        let split = split.map(|it| Rc::<[Token]>::from(it.tokens));
        let tokens = split.as_deref().unwrap_or(self.tokens);
        let compare = |may_be_cut| AskedName::new(tokens).as_written(record, may_be_cut, profile);
        let mut score = split.as_ref().and_then(|_| compare(may_be_cut));
        // The index does not look for a piece that is joined again with its neighbour.
        is_doubtful |= score.iter().flat_map(|it| &it.pairings).any(|it| it.query.len() > 1);
        if score.as_ref().is_none_or(|it| it.points <= spacing::A_LETTER_OFF)
            && split::may_be_cut(tokens, record)
            && let Some(cut) = compare(true).filter(|it| it.points >= spacing::A_LETTER_OFF)
        {
            (score, is_doubtful) = (Some(cut), true);
        }
        // A split can be chosen to fit, so distant spellings alone prove nothing.
        let is_close = |it: &Pairing| it.points >= CLOSE && it.record.of(record).any(|it| it.role == Role::Name);
        let score = score.filter(|it| !it.is_weak && it.pairings.iter().any(is_close))?;
        Some(if is_doubtful { score.for_exact_date() } else { score })
            .map(|it| NameScore { split: split.clone(), ..it })
    }
}
