//! Calls for hits and their conversations.

use crate::call::calls;

calls! {
    /// Reports the outcome for a candidate. Services should use [`Candidate::report`](crate::typed::Candidate::report).
    /// If the future is dropped and this client repeats the report, the hit is stored once.
    report report_hit(ReportHitRequest) -> HitResponse;
    /// Records the owner's answer to a hit.
    write answer_hit(AnswerHitRequest) -> HitResponse;
    /// Adds a message to a hit, from the reporter or the owner, or marks the reporter's notices as read.
    write converse(ConverseRequest) -> HitResponse;
    /// Returns one hit with its conversation.
    read hit(GetHitRequest) -> HitResponse;
    /// Returns a page of hits.
    read hits(ListHitsRequest) -> ListHitsResponse;
}
