//! Counts recall and reports where another system's recall is higher.

/// Counts hits and others, both for each question.
#[derive(Default)]
pub(super) struct Tally {
    hits: usize,
    others: usize,
}

impl Tally {
    pub fn add(&mut self, shown: usize, hit: bool) {
        self.hits += usize::from(hit);
        self.others += shown - usize::from(hit);
    }

    /// (found in a hundred, others in each).
    pub fn of(&self, asked: usize) -> (f64, f64) {
        (100.0 * self.hits as f64 / asked as f64, self.others as f64 / asked as f64)
    }
}

/// How many one way of asking finds.
pub(super) struct Recall {
    pub name: &'static str,
    /// It is told the date of birth.
    pub dated: bool,
    /// In a hundred.
    pub found: f64,
}

/// Says where a peer that is told as much finds more than we do.
pub(super) fn where_lower(ours: &[Recall], theirs: &[Recall]) -> String {
    let pairs = ours.iter().flat_map(|own| theirs.iter().map(move |peer| (own, peer)));
    let lower: Vec<String> = pairs
        .filter(|(own, peer)| own.dated == peer.dated && own.found < peer.found)
        .map(|(own, peer)| format!("{} {:.1} %, {} {:.1} %", own.name, own.found, peer.name, peer.found))
        .collect();
    match lower.is_empty() {
        true => "Our recall is nowhere lower than that of another system given the same query fields.".into(),
        false => format!("Our recall is lower: {}.", lower.join("; ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_that_finds_more_is_named_if_it_is_told_as_much() {
        let recall = |name, dated, found| Recall { name, dated, found };
        let ours = [recall("ours, dated", true, 99.5), recall("ours, name alone", false, 98.5)];
        let theirs = [recall("trigrams, dated", true, 99.0), recall("trigrams, name alone", false, 99.0)];
        let said = where_lower(&ours, &theirs);
        assert_eq!(said, "Our recall is lower: ours, name alone 98.5 %, trigrams, name alone 99.0 %.");
        assert!(where_lower(&ours, &theirs[..1]).contains("nowhere lower"));
    }
}
