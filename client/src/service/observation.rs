//! Calls about the nodes' checks. Releases before 0.5.0 return UNIMPLEMENTED.

use crate::call::calls;

calls! {
    /// Makes known warnings of one check pass for a time. Needs the role "operator", and feature version 5.
    write acknowledge_warnings(AcknowledgeWarningsRequest) -> AcknowledgedWarnings;
}
