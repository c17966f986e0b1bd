//! Calls for sites, and for the findings of their second checks.

use crate::call::calls;

calls! {
    /// Lists the sites with their settings, and the searches of older data that could not be checked again.
    read sites(ListSitesRequest) -> Sites;
    /// Sets the maximum age of the data that a site may search. Needs the role "policy".
    write put_max_age(PutMaxAgeRequest) -> Sites;
    /// Takes a site out of leadership, or ends that. Needs the role "operator".
    write drain_site(DrainSiteRequest) -> Sites;
    /// Returns a page of the findings of second checks, or of the searches of one finding.
    read findings(ListFindingsRequest) -> ListFindingsResponse;
    /// Closes a finding, with a note of what was done about it.
    write close_finding(CloseFindingRequest) -> CloseFindingResponse;
}
