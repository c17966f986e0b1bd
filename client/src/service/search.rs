//! Calls for search and feed acknowledgement.

use crate::call::calls;

calls! {
    /// Returns ranked candidates. All attempts share one `search_id`, so the audit log shows one search.
    /// Services should use [`check`](crate::AlertClient::check), whose result can report a hit.
    read search(SearchRequest) -> SearchResponse;
}

calls! {
    /// Records the feed position of the caller's copy, as proof that the sharing timescale was met.
    write acknowledge(AcknowledgeRequest) -> AcknowledgeResponse;
}
