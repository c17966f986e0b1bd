//! Encrypted backups and diagnostics. These calls need an operator certificate, and are about one node.

use std::sync::Arc;

use alert_proto::{Unary, v1 as pb};
use tonic::{Request, Response, Status, transport::Channel};

use crate::{
    AlertClient, Error,
    call::{Call, Kind, unary},
};

macro_rules! maintenance_calls {
    ($( $(#[$doc:meta])* $method:ident($request:ident); )*) => {
        $(
            impl AlertClient {
                $(#[$doc])*
                ///
                /// Choose the node with [`AlertClient::at_node`]. `alertctl` is the usual caller.
                ///
                /// # Errors
                /// [`Error`] if the call was rejected or got no response.
                pub async fn $method(&self, request: pb::$request) -> Result<<pb::$request as Unary>::Answer, Error> {
                    self.call(request).await
                }
            }

            impl Call for pb::$request {
                type Answer = <Self as Unary>::Answer;
                const METHOD: &'static str = stringify!($method);
                const KIND: Kind = Kind::Admin;

                fn context_mut(&mut self) -> Option<&mut Option<pb::CallContext>> {
                    Some(&mut self.context)
                }

                async fn send(channel: Channel, request: Request<Arc<Self>>) -> Result<Response<Self::Answer>, Status> {
                    unary(channel, request).await
                }
            }
        )*
    };
}

maintenance_calls! {
    /// Starts a backup that is encrypted to the node's configured recipients.
    begin_backup(BeginBackupRequest);
    /// Waits a few seconds for the index of a backup.
    await_backup(AwaitBackupRequest);
    /// Reads one encrypted piece of a backup.
    read_backup(ReadBackupRequest);
    /// Ends a backup and releases its snapshot.
    end_backup(EndBackupRequest);
    /// Returns a node's configuration, health checks and metrics.
    diagnostics(DiagnosticsRequest);
}
