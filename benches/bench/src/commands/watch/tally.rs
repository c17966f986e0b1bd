//! Compares the changes that the watches have reported with the writes, and with ordinary searches.

use std::{
    collections::{HashMap, HashSet},
    time::{Duration, Instant},
};

/// A traveller's position, and an alert's id.
pub(super) type Candidate = (usize, String);

/// One change that a watch has reported.
pub(super) struct Told {
    pub candidate: Candidate,
    /// It is a new candidate. The benchmark causes no other difference.
    pub is_new: bool,
    pub at: Instant,
}

/// An acknowledged write.
pub(super) struct Written {
    pub alert_id: String,
    /// The position of the traveller whom it is about.
    pub traveller: Option<usize>,
    pub at: Instant,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Tally {
    /// From each acknowledgement to the change. A change that arrives first has no delay.
    pub delays: Vec<Duration>,
    pub missed: Vec<Candidate>,
    /// Changes that no write explains, and repeated ones.
    pub false_changes: Vec<Candidate>,
}

impl Tally {
    /// `found` has the candidates of a later search for every traveller, which include namesakes.
    pub fn of(writes: &[Written], told: Vec<Told>, found: &HashSet<Candidate>) -> Self {
        let acknowledged = HashMap::<_, _>::from_iter(writes.iter().map(|it| (&it.alert_id, it.at)));
        let mut due = HashSet::<_>::from_iter(found.iter().filter(|it| acknowledged.contains_key(&it.1)).cloned());
        due.extend(writes.iter().filter_map(|it| Some((it.traveller?, it.alert_id.clone()))));
        let mut tally = Self::default();
        for Told { candidate, is_new, at } in told {
            if is_new && due.remove(&candidate) {
                tally.delays.push(at.saturating_duration_since(acknowledged[&candidate.1]));
            } else {
                tally.false_changes.push(candidate);
            }
        }
        Self { missed: due.into_iter().collect(), ..tally }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_new_candidate_must_be_told_once_and_nothing_else() {
        let (began, second) = (Instant::now(), Duration::from_secs(1));
        let candidate = |traveller, alert: &str| (traveller, alert.to_owned());
        let written = |alert: &str, traveller| Written { alert_id: alert.into(), traveller, at: began };
        let told = |traveller, alert| Told { candidate: candidate(traveller, alert), is_new: true, at: began + second };
        let writes = [written("listed", Some(1)), written("untold", Some(2)), written("namesake", None)];
        let found = HashSet::from([candidate(1, "listed"), candidate(3, "namesake"), candidate(4, "older")]);

        let mut tally = Tally::of(&writes, vec![told(1, "listed"), told(1, "listed"), told(4, "older")], &found);
        tally.missed.sort();
        let missed = vec![candidate(2, "untold"), candidate(3, "namesake")];
        let false_changes = vec![candidate(1, "listed"), candidate(4, "older")];
        assert_eq!(tally, Tally { delays: vec![second], missed, false_changes });
    }
}
