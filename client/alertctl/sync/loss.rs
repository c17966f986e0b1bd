//! Detects a list that keeps its entries but loses their documents or dates, as after a change of its format.

use alert_client::pb;

/// The number of an alert's documents, and of its dates of birth.
#[derive(Debug, Clone, Copy)]
pub struct Details([u32; 2]);

impl Details {
    pub fn of(alert: &pb::Alert) -> Self {
        let identities = || alert.identities.iter().flat_map(|section| &section.identities);
        let documents = identities().map(|identity| identity.documents.len()).sum::<usize>();
        // Aliases repeat the dates. An unreadable date keeps its year, so only full ones count.
        let dates = identities().map(|it| it.birth_dates.iter().filter(|date| date.day.is_some()).count()).max();
        Self([documents as u32, dates.unwrap_or(0) as u32])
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
            self.stored[kind] += u64::from(stored.0[kind]);
            self.lost[kind] += u64::from(stored.0[kind].saturating_sub(listed.0[kind]));
        }
    }

    /// Describes a loss of more than one value and more than `percent`.
    pub fn beyond(&self, percent: u8) -> Option<String> {
        let kind = (0..2).find(|kind| self.lost[*kind] > (self.stored[*kind] * u64::from(percent) / 100).max(1))?;
        let what = ["documents", "dates of birth"][kind];
        Some(format!("{} of {} {what} would be lost", self.lost[kind], self.stored[kind]))
    }
}
