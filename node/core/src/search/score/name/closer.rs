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
    /// `plain` is the result of [`Self::compare`], which was not enough.
    pub fn compare_closer(
        &self,
        record: &[Token],
        plain: Option<&NameScore>,
        profile: &pb::SearchProfile,
    ) -> Option<NameScore> {
        let plain = plain.filter(|it| it.split.is_none());
        let open = plain
            .iter()
            .flat_map(|it| &it.pairings)
            .fold(Places::run(0..self.tokens.len()), |open, it| open.without(it.query));
        let may_be_joined = plain.is_some() && open.of(self.tokens).any(split::may_be_joined);
        let joined = may_be_joined.then(|| self.as_joined_spelling(record, profile)).flatten();
        joined.into_iter().chain(self.as_mistyped_spelling(record, open, plain, profile)).max_by_key(|it| it.points)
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
