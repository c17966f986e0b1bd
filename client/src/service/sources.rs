//! Calls for source records.

use crate::call::calls;

calls! {
    /// Records a complete sync of a source, sets its maximum age, or deletes its record.
    write put_source(PutSourceRequest) -> PutSourceResponse;
    /// Records that entries of a source's list are not stored.
    write put_source_gap(PutSourceGapRequest) -> PutSourceResponse;
    /// Lists the synchronised sources that the caller may see, with their ages.
    read sources(ListSourcesRequest) -> ListSourcesResponse;
}
