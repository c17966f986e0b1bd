//! Previews of large changes, their limit, and the undo of imports and syncs.

use crate::call::calls;

calls! {
    /// Says what writes to alerts would do, and stores nothing.
    scan preview_alerts(PreviewAlertsRequest) -> AlertsPreview;
    /// Says what new terms or rules would do, and stores nothing.
    scan preview_policy(PreviewPolicyRequest) -> PolicyPreview;
    /// Returns a page of your authority's imports and syncs, newest first.
    read runs(ListRunsRequest) -> Runs;
    /// Undoes an import or sync for one page of its alerts. Call it until `next_page_token` is empty.
    write undo(UndoRequest) -> UndoResponse;
    /// Says what `undo` would do for one page.
    scan preview_undo(PreviewUndoRequest) -> UndoResponse;
    /// Says on which alerts of one page `undo` would notify the reporter of a hit.
    scan hits_of_undo(HitsOfUndoRequest) -> AlertsWithHits;
    /// Says what alerts were before an import or sync.
    read before_run(BeforeRunRequest) -> AlertsBeforeRun;
    /// Returns one alert to the content of an earlier version.
    write revert(RevertRequest) -> WriteResponse;
    /// Returns the limit on large changes.
    read change_limit(GetChangeLimitRequest) -> ChangeLimit;
    /// Sets that limit for all callers.
    write put_change_limit(PutChangeLimitRequest) -> ChangeLimit;
}
