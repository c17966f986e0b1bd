//! Calls for source records.

use crate::call::calls;

calls! {
    /// Records a complete sync of a source, sets its maximum age, or deletes its record.
    write put_source(PutSourceRequest) -> PutSourceResponse;
    /// Lists the synchronised sources that the caller may see, with their ages.
    read sources(ListSourcesRequest) -> ListSourcesResponse;
}
