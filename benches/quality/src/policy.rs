//! The referral policies of a gate, and what each one costs.

use alert_core::{
    alert::AlertId,
    search::{Grade, SearchAnswer},
};

use crate::{
    evaluate::{Outcome, Series},
    tally::{Tally, share},
};

/// Each policy also refers whom the earlier ones refer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Policy {
    Strong,
    Possible,
    SecondLook,
    LeftOut,
}

impl Policy {
    pub const ALL: [Self; 4] = [Self::Strong, Self::Possible, Self::SecondLook, Self::LeftOut];

    /// The first policy that refers the traveller. For a listed person, the candidates of others do not count.
    pub fn first_to_refer(answer: &SearchAnswer, wanted: Option<AlertId>, second_look: Option<bool>) -> Option<Self> {
        let candidates = answer.found.iter().filter(|found| wanted.is_none_or(|id| id == found.id));
        let by_grade = candidates.map(|found| if found.grade == Grade::Strong { Self::Strong } else { Self::Possible });
        let left_out = second_look.map(|is_needed| if is_needed { Self::SecondLook } else { Self::LeftOut });
        // Every policy refers an incomplete search.
        by_grade.chain(left_out).chain(answer.truncation.as_ref().map(|_| Self::Strong)).min()
    }
}

/// Prints whom each policy refers at once, and whom it leaves to a later review.
pub fn print(outcome: &Outcome) {
    let mut one_error = Tally::default();
    outcome
        .by_series
        .iter()
        .filter(|(series, _)| series.has_one_fault_and_a_date())
        .for_each(|it| one_error.merge(it.1));
    let of = |series| outcome.by_series.get(&series).cloned().unwrap_or_default();
    let strangers = of(Series::Stranger);
    let listed = [of(Series::AsRecorded), one_error, of(Series::RecordedUndated)];
    println!(
        "\n| policy | non-matching, referred % | delayed %: as recorded | one error, with date | record has no date |"
    );
    println!("|---|--:|--:|--:|--:|");
    for policy in Policy::ALL {
        let (referred, later) = (..=policy as usize, policy as usize + 1..);
        let delayed = listed.each_ref().map(|it| share(it.first_referred[later.clone()].iter().sum(), it.asked));
        let referred = share(strangers.first_referred[referred].iter().sum(), strangers.asked);
        println!("| {policy:?} | {referred} | {} |", delayed.join(" | "));
    }
}
