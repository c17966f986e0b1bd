//! A closer look at a name whose record has the query's exact date of birth. Few records have, so it may cost more and
//! forgive more: another spelling inside a joined word, or another spelling together with a typo.

use std::rc::Rc;

use super::{AskedName, NameScore};
use crate::{
    pb,
    search::{
        explain,
        normalise::{
            name::{Role, Token},
            phonetic::key,
            scripts::Script,
        },
        score::{
            FULL,
            assign::{Pairing, Places},
            distance, split,
        },
    },
};

/// Few single names have this many letters.
const SEVERAL_NAMES_LETTERS_MIN: usize = 14;
/// Too many shorter phonetic keys are one symbol apart.
const KEY_SYMBOLS_MIN: usize = 4;
/// Two Latin words with more errors between them are two names.
const LATIN_ERRORS_MAX: usize = 3;

/// True if `asked` may be another spelling of `known` with one wrong consonant: MAMSOUR for منصور.
pub fn is_a_sound_off(asked: &Token, known: &Token) -> bool {
    let is_near = |key: &str| {
        key.chars().count() >= KEY_SYMBOLS_MIN && !key::is_whole(key) && distance::within_one(key, asked.skeleton())
    };
    (asked.role, known.role, asked.script) == (Role::Name, Role::Name, Script::Latin)
        && !known.script.is_syllabic()
        && known.skeletons().any(is_near)
        && (known.script != Script::Latin
            || distance::errors(asked.letters(), known.letters(), LATIN_ERRORS_MAX + 1) <= LATIN_ERRORS_MAX)
}

impl AskedName<'_> {
    /// For a record for which [`Self::compare`] was not enough.
    pub fn compare_closer(&self, record: &[Token], profile: &pb::SearchProfile) -> Option<NameScore> {
        let plain = self.as_written(record, false, profile);
        let pairings = plain.iter().flat_map(|it| &it.pairings);
        let open = pairings.fold(Places::run(0..self.tokens.len()), |open, it| open.without(it.query));
        let joined =
            Places::from_iter(open.iter().filter(|at| plain.is_some() && split::may_be_joined(&self.tokens[*at])));
        let readings = [
            (!joined.is_empty()).then(|| self.as_joined_spelling(record, profile)).flatten(),
            self.without_long_words(record, joined, profile),
            self.as_mistyped_spelling(record, open, plain.as_ref(), profile),
        ];
        readings.into_iter().flatten().max_by_key(|it| it.points)
    }

    /// A word that long is several names. That no split fits the record is no proof that none of them does.
    fn without_long_words(&self, record: &[Token], joined: Places, profile: &pb::SearchProfile) -> Option<NameScore> {
        let long =
            Places::from_iter(joined.iter().filter(|at| self.tokens[*at].base.len() >= SEVERAL_NAMES_LETTERS_MIN));
        let rest = (!long.is_empty()).then(|| Places::run(0..self.tokens.len()).without(long))?;
        let tokens = Rc::<[Token]>::from_iter(rest.of(self.tokens).cloned());
        let score = AskedName::new(&tokens).as_written(record, false, profile)?;
        Some(NameScore { split: Some(tokens), ..score.for_exact_date() })
    }

    fn as_joined_spelling(&self, record: &[Token], profile: &pb::SearchProfile) -> Option<NameScore> {
        let tokens = Rc::<[Token]>::from(split::split_by_sound(self.tokens, record)?.tokens);
        let score = AskedName::new(&tokens).as_written(record, false, profile).filter(|it| !it.is_weak)?;
        Some(NameScore { split: Some(tokens), ..score.for_exact_date() })
    }

    fn as_mistyped_spelling(
        &self,
        record: &[Token],
        open: Places,
        plain: Option<&NameScore>,
        profile: &pb::SearchProfile,
    ) -> Option<NameScore> {
        let unmatched = Places::run(0..record.len()).without(plain.map_or(Places::default(), |it| it.matched));
        let mut pairs = open.iter().flat_map(|asked| unmatched.iter().map(move |known| (asked, known)));
        // Alone, a Latin word is that close to too many others.
        let (asked, known) = pairs.find(|&(asked, known)| {
            (plain.is_some() || record[known].script != Script::Latin)
                && is_a_sound_off(&self.tokens[asked], &record[known])
        })?;
        let points = FULL.saturating_sub(profile.variant_points + profile.typing_error_points);
        let pairing =
            Pairing { points, how: explain::TYPING_ERROR, query: Places::one(asked), record: Places::one(known) };
        self.judge(record, self.assign([pairing].into_iter().collect(), record, false, profile), profile)
    }
}
