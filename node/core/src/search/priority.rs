//! Chooses among the incompatible alerts on one subject. It only drops a candidate for another of the same answer, so
//! it never turns a match into no hit.

use super::{
    LabelSource, Normaliser, SearchAnswer,
    sharing::{is_about_an_object, is_same_number, is_strong, of_subject},
};
use crate::{
    alert::{Label, RuleSet},
    state::ViewError,
};

/// Sources and countries each set their own priorities, so ours do not apply to a followed source. Only its owner finds
/// a blocked or suspended alert.
fn outranks(higher: &Label, lower: &Label, rules: &RuleSet) -> bool {
    rules.rank(&higher.category) < rules.rank(&lower.category)
        && !rules.are_compatible(&higher.category, &lower.category)
        && (&higher.source, &higher.owner_party) == (&lower.source, &lower.owner_party)
        && rules.followed(&higher.source).is_none()
        && !higher.blocked
        && higher.suspended_in.is_subset(&lower.suspended_in)
}

impl SearchAnswer {
    /// Drops each candidate that a remaining one outranks, if that has a permanent number of it and as good a grade.
    pub(super) fn drop_outranked(
        &mut self,
        rules: &RuleSet,
        labels: &dyn LabelSource,
        normaliser: Normaliser,
    ) -> Result<(), ViewError> {
        let found = &self.found;
        if found.iter().all(|it| it.stored.header.label == found[0].stored.header.label) {
            return Ok(());
        }
        let labels: Vec<_> = found.iter().map(|it| labels.label(it.stored.header.label)).collect::<Result<_, _>>()?;
        let mut by_rank = Vec::from_iter(0..found.len());
        by_rank.sort_by_cached_key(|at| rules.rank(&labels[*at].category));
        let mut subjects = Vec::from_iter(found.iter().map(|_| None));
        let mut is_kept = vec![false; found.len()];
        for (position, &lower) in by_rank.iter().enumerate() {
            is_kept[lower] = true;
            for &higher in &by_rank[..position] {
                if !is_kept[higher]
                    || found[higher].grade > found[lower].grade
                    || !outranks(&labels[higher], &labels[lower], rules)
                {
                    continue;
                }
                for at in [higher, lower] {
                    if subjects[at].is_none() {
                        let alert = found[at].stored.to_alert()?;
                        subjects[at] = Some((is_about_an_object(&alert), of_subject(&alert, normaliser)));
                    }
                }
                if let (Some((is_object, numbers)), Some((is_other_object, others))) =
                    (&subjects[lower], &subjects[higher])
                    && is_object == is_other_object
                    && numbers.iter().any(|own| is_strong(own) && others.iter().any(|other| is_same_number(other, own)))
                {
                    is_kept[lower] = false;
                    break;
                }
            }
        }
        let mut is_kept = is_kept.into_iter();
        self.found.retain(|_| is_kept.next() == Some(true));
        Ok(())
    }
}
