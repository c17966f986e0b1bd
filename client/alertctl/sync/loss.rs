//! Detects a list that keeps its entries but loses their documents or dates, as after a change of its format.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use alert_client::pb;

/// An alert's documents and its dates of birth, each as a set of 64 hash buckets. A replaced value counts as lost.
#[derive(Debug, Clone, Copy)]
pub struct Details([u64; 2]);

fn buckets(values: impl Iterator<Item = impl Hash>) -> u64 {
    values.fold(0, |set, value| set | 1 << (BuildHasherDefault::<DefaultHasher>::default().hash_one(value) % 64))
}

impl Details {
    pub fn of(alert: &pb::Alert) -> Self {
        let identities = || alert.identities.iter().flat_map(|section| &section.identities);
        let objects =
            alert.objects.iter().flat_map(|section| &section.objects).filter_map(|object| match &object.detail {
                Some(pb::object::Detail::Document(document)) => Some(document),
                _ => None,
            });
        let documents = identities().flat_map(|identity| &identity.documents).chain(objects);
        let numbers = documents.map(|it| it.number.to_uppercase().replace(|next: char| !next.is_alphanumeric(), ""));
        // An unreadable date keeps its year, so only full ones count.
        let dates = identities().flat_map(|identity| &identity.birth_dates).filter(|date| date.day.is_some());
        Self([buckets(numbers), buckets(dates.map(|date| (date.year, date.month, date.day)))])
    }
}

/// The totals over the stored alerts.
#[derive(Default)]
pub struct Loss {
    stored: [u64; 2],
    lost: [u64; 2],
}

impl Loss {
    pub fn add(&mut self, stored: Details, listed: Details) {
        for kind in 0..2 {
            self.stored[kind] += u64::from(stored.0[kind].count_ones());
            self.lost[kind] += u64::from((stored.0[kind] & !listed.0[kind]).count_ones());
        }
    }

    /// Describes a loss of more than one value and more than `percent`.
    pub fn beyond(&self, percent: u8) -> Option<String> {
        let kind = (0..2).find(|kind| self.lost[*kind] > (self.stored[*kind] * u64::from(percent) / 100).max(1))?;
        let what = ["documents", "dates of birth"][kind];
        Some(format!("{} of {} {what} would be lost", self.lost[kind], self.stored[kind]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replaced_number_is_lost_and_a_reformatted_one_is_not() {
        let details = |number: String| {
            let detail = Some(pb::object::Detail::Document(pb::IdentityDocument { number, ..Default::default() }));
            let objects = vec![pb::Object { detail, ..Default::default() }];
            Details::of(&pb::Alert { objects: Some(pb::ObjectSection { objects }), ..Default::default() })
        };
        for (series, is_lost) in [("zx ", false), ("AB", true)] {
            let mut loss = Loss::default();
            (0..50).for_each(|it| loss.add(details(format!("ZX{it}")), details(format!("{series}{it}"))));
            assert_eq!(loss.beyond(20).is_some(), is_lost);
        }
    }
}
