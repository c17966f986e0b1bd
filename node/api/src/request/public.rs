//! Gives the pipeline the context of any request, and checks the caller's role.

use std::any::Any;

use alert_core::{
    alert::{Caller, Role},
    operations::Operation,
    pb,
};
use prost::Message;

use crate::errors::{ApiError, ApiResult, ErrorCode};

/// A message that can be encoded without knowing its type.
pub trait Encode: Any + Send + Sync {
    fn encoded(&self) -> Vec<u8>;
}

impl<M: Message + 'static> Encode for M {
    fn encoded(&self) -> Vec<u8> {
        self.encode_to_vec()
    }
}

/// A request that carries a context. The pipeline takes it as a trait object, so that it is compiled only once.
pub trait PublicRequest: Encode {
    /// Takes the context out: what is left is what was asked.
    fn take_context(&mut self) -> Option<pb::CallContext>;

    /// Puts it back, to send the call on.
    fn set_context(&mut self, context: pb::CallContext);

    /// The part of the request that the audit log keeps, if that is not the whole.
    fn for_audit(&self) -> Option<Vec<u8>>;
}

/// Implements [`PublicRequest`] for a message with a field `context`.
macro_rules! public_request {
    ($request:ty) => {
        impl $crate::request::public::PublicRequest for $request {
            fn take_context(&mut self) -> Option<pb::CallContext> {
                self.context.take()
            }

            fn set_context(&mut self, context: pb::CallContext) {
                self.context = Some(context);
            }

            fn for_audit(&self) -> Option<Vec<u8>> {
                $crate::request::audited::kept(self)
            }
        }
    };
}
pub(crate) use public_request;

macro_rules! public_requests {
    ($($service:ident { $($method:ident($request:tt) -> $reply:tt = $($column:tt),+ $([$($property:ident),+])?;)* })*) => {
        $($(public_request!(alert_base::row_message!($request));)*)*
    };
}

alert_base::operation_table!(public_requests);

/// Refuses a caller whose role does not open this call.
pub fn permit(operation: &Operation, caller: &Caller) -> ApiResult<()> {
    if operation.roles.contains(&caller.role) {
        return Ok(());
    }
    let message = match caller.role {
        Role::Node => "a node certificate is valid only on the Raft port; use a client certificate".into(),
        Role::Operator if operation.roles == [Role::Policy] => format!("'{}' needs the role policy", operation.name),
        Role::Operator => {
            "the operator role administers nodes and cannot read alerts; this call needs another role".into()
        }
        Role::Auditor => "the auditor role can only read the audit log and accept its gaps".into(),
        Role::Policy => format!("the policy role manages agreements and rules; it may not call '{}'", operation.name),
        Role::Partner => format!("partners may not call '{}'", operation.name),
        role => format!("'{}' is not permitted for the role {}", operation.name, role.name()),
    };
    Err(ApiError::new(ErrorCode::NotPermitted, message))
}
