//! Calls about the nodes' checks.

use crate::call::calls;

calls! {
    /// Makes known warnings of one check pass for a time. Needs the role "operator".
    write acknowledge_warnings(AcknowledgeWarningsRequest) -> AcknowledgedWarnings;
}
