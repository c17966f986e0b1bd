//! Decides whether a candidate is a likely namesake (a coincidence), which is suppressed as a chance match.
//!
//! A common name with a partly matching date of birth is not evidence. Among two million persons, one search in seven
//! for a common forename and surname matches by chance a date that differs in one digit. Name frequency is counted from
//! the postings that the caller may see, so hidden alerts have no effect and every node gets the same count.

use super::{date::DateMatch, name::Naming};
use crate::pb;

/// How likely a person of any date of birth agrees in this way with a given one, in a million: dates of birth spread over
/// some 60 years, 22,000 days. `None` for dates that agree in full, or are not asked for: such candidates are always
/// shown, but for records that lack names of the query.
fn chance_ppm(date: DateMatch, naming: Naming) -> Option<u64> {
    match date {
        // One day in 22,000, and ten times as many on the days that registries make up.
        DateMatch::Exact if naming == Naming::OneOfSeveral => Some(450),
        // Any date at all: one in a thousand has two given names.
        DateMatch::NotAsked if naming == Naming::SomeOfSeveral => Some(1_000),
        DateMatch::Exact | DateMatch::AsAsked | DateMatch::NotAsked => None,
        // One year in sixty, and one date in eight that says no more than the year. Near names are more numerous.
        DateMatch::Within => Some(match naming {
            Naming::Same => 2_000,
            Naming::Near => 8_000,
            Naming::OneOfSeveral | Naming::SomeOfSeveral => 60_000,
        }),
        // One other date.
        DateMatch::Swapped => Some(50),
        // About 25 dates that living people have, counted as three: no other mistake in a date is made so often, and of those
        // called NGUYEN VAN HUNG one in three would be missed by it.
        DateMatch::Digit => Some(150),
        DateMatch::Year => Some(2_000),
        // Two years, and the dates do differ.
        DateMatch::YearNear => Some(30_000),
        // One record in thirty has no date.
        DateMatch::Unknown => Some(30_000),
        DateMatch::Conflict => Some(1_000_000),
    }
}

/// How many others may bear the name of a candidate whose date agrees like this, for it to be no coincidence yet; `None` where
/// their number says nothing. Never any for a date that agrees in full, whatever the name: a missed hit can cost a life.
pub fn bearers_max(date: DateMatch, naming: Naming, profile: &pb::SearchProfile) -> Option<u32> {
    let most = u64::from(profile.coincidence_ppm_max);
    if most == 0 {
        return None;
    }
    // A date that agrees in part is one doubt; a name that is not quite the same is the second.
    let chance = chance_ppm(date, naming)?;
    Some(if naming != Naming::Same && date.is_partial() && date != DateMatch::Within {
        0
    } else {
        (most / chance) as u32
    })
}

/// A distant name is shown if its closest token is in at most this many alerts. Among all the records with a common
/// token, some other name always matches distantly. `None` = always shown.
pub fn anchor_alerts_max(date: DateMatch) -> Option<u64> {
    match date {
        DateMatch::Exact | DateMatch::Swapped => None,
        DateMatch::Year | DateMatch::Unknown => Some(2),
        DateMatch::NotAsked | DateMatch::AsAsked => Some(50),
        _ => Some(25),
    }
}

/// A name is rare if one of its tokens is in at most this many alerts.
pub const RARE_ALERTS_MAX: u64 = 10;

/// Of so many who bear one part of a name, one bears another given part too: the commonest forenames and surnames are those
/// of one in fifty, most are much rarer.
const BEAR_A_SECOND: u64 = 200;
/// Of these, so many bear a third.
const BEAR_A_THIRD: u64 = 20;
/// Of so many who bear a name, one is known by it alone.
const HAVE_NO_OTHER: u64 = 10;
/// Names that are merely near one are so many times as many.
const ARE_NEAR: u64 = 10;

/// How many others bear a name, to be expected by the alerts that have the rarest of its `parts`, this one among them. No
/// date says nothing for a person and against others; that nobody else here bears the name is little evidence then, where
/// each part is common.
pub fn expected_others(rarest: u64, parts: usize, naming: Naming) -> u32 {
    let among = match parts {
        0 | 1 => HAVE_NO_OTHER,
        2 => BEAR_A_SECOND,
        _ => BEAR_A_SECOND * BEAR_A_THIRD,
    };
    let among = if naming == Naming::Same { among } else { (among / ARE_NEAR).max(1) };
    u32::try_from((rarest.saturating_sub(1) + among / 2) / among).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::alert::RuleSet;

    fn is_likely(date: DateMatch, naming: Naming, bearers: u32, profile: &pb::SearchProfile) -> bool {
        bearers_max(date, naming, profile).is_some_and(|most| bearers > most)
    }

    #[test]
    fn a_rare_name_is_believed_with_any_date_and_a_common_one_with_its_own() {
        let rules = RuleSet::defaults();
        let profile = rules.search_profile();
        for date in [DateMatch::Exact, DateMatch::Swapped, DateMatch::Digit, DateMatch::Year, DateMatch::Unknown] {
            assert!(!is_likely(date, Naming::Same, 0, profile), "{date:?}");
        }
        assert!(!is_likely(DateMatch::Exact, Naming::Near, 100_000, profile));
        assert!(!is_likely(DateMatch::NotAsked, Naming::Near, 100_000, profile));
        assert!(!is_likely(DateMatch::Digit, Naming::Same, 200, profile));
        assert!(is_likely(DateMatch::Digit, Naming::Same, 250, profile));
        assert!(is_likely(DateMatch::Unknown, Naming::Same, 2, profile));
        assert!(is_likely(DateMatch::Digit, Naming::Near, 1, profile), "neither quite the date nor quite the name");
        assert!(is_likely(DateMatch::Exact, Naming::OneOfSeveral, 1_000, profile));
        assert!(!is_likely(DateMatch::Exact, Naming::OneOfSeveral, 10, profile));
        let mut everybody = *profile;
        everybody.coincidence_ppm_max = 0;
        assert!(!is_likely(DateMatch::Unknown, Naming::Near, 100_000, &everybody));
    }

    #[test]
    fn a_name_is_expected_to_be_borne_by_few_where_one_part_is_rare() {
        for (rarest, parts, naming, others) in [
            (1, 1, Naming::Same, 0),
            (5, 1, Naming::Same, 0),
            (41, 1, Naming::Same, 4),
            (90, 2, Naming::Same, 0),
            (1_001, 2, Naming::Same, 5),
            (90, 2, Naming::Near, 4),
            (9, 2, Naming::Near, 0),
            (1_001, 3, Naming::Same, 0),
        ] {
            assert_eq!(expected_others(rarest, parts, naming), others, "{rarest} {parts} {naming:?}");
        }
    }
}
