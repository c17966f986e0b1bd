//! Role names, as they appear in a certificate's OU.

/// Another node of the cluster.
pub const NODE: &str = "node";
/// Runs nodes; reads no alert.
pub const OPERATOR: &str = "operator";
/// A United Kingdom authority's bureau.
pub const BUREAU: &str = "bureau";
/// A United Kingdom system that searches, covert alerts included.
pub const SEARCH: &str = "search";
/// A United Kingdom system that searches and may not know of covert alerts.
pub const SEARCH_OPEN: &str = "search-open";
/// A foreign partner, under an agreement.
pub const PARTNER: &str = "partner";
/// Reads the audit log; no alerts.
pub const AUDITOR: &str = "auditor";
/// Keeps agreements and rules.
pub const POLICY: &str = "policy";

/// The default home country. Only callers of the home country have roles other than partner.
pub const HOME_COUNTRY: &str = "GB";

/// Answers subject access requests: finds every alert on a person, and the audit records about that person.
pub const SUBJECT_ACCESS: &str = "subject-access";

/// Every role. Later releases may add more.
pub const KNOWN: &[&str] = &[NODE, OPERATOR, BUREAU, SEARCH, SEARCH_OPEN, PARTNER, AUDITOR, POLICY, SUBJECT_ACCESS];
