//! The parts of a search's context that change from call to call.

use std::sync::atomic::{AtomicU64, Ordering};

/// The officers who take turns. They far outnumber the calls in flight, so no two of those name the same officer.
const OFFICERS: u64 = 100_000;

/// The officer of call `number`. A partner's system relays the searches of many officers.
pub(super) fn officer(number: u64) -> String {
    format!("officer-{}", number % OFFICERS)
}

/// A search id that this process has not used, for calls that bypass the Rust client. A repeated id marks a retry.
pub(super) fn new_search_id() -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    format!("00000000-0000-4000-8000-{:012x}", NEXT.fetch_add(1, Ordering::Relaxed))
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;

    #[test]
    fn calls_in_flight_share_neither_an_officer_nor_a_search_id() {
        let calls = (1 << 32)..(1 << 32) + 4096;
        assert_eq!(calls.clone().map(officer).collect::<HashSet<_>>().len(), 4096);
        assert_eq!(calls.map(|_| new_search_id()).collect::<HashSet<_>>().len(), 4096);
    }
}
