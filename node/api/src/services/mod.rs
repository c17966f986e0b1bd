//! The gRPC services, one module each.

pub(super) mod agreements;
pub(super) mod alerts;
pub(super) mod audit;
mod audit_coverage;
mod audit_review;
pub(super) mod callers;
mod changes;
pub(super) mod cluster;
pub(super) mod exchange;
pub(super) mod feed;
pub(super) mod hits;
mod inbox;
mod maintenance;
pub(super) mod multiplex;
mod observation;
mod recovery;
pub(super) mod rules;
pub(super) mod search;
pub(super) mod search_batch;
mod sites;
pub(super) mod sources;
pub(super) mod statistics;
mod subject_access;
mod trust;
mod upgrade;

/// The result of a gRPC method.
type Reply<T> = Result<tonic::Response<T>, tonic::Status>;

/// Implements a gRPC service for `Api`. Each listed method is a unary call, which its request's `Operate` answers.
/// Streaming methods follow the list, written out.
macro_rules! service {
    ($service:ident { $($method:ident($request:ident) -> $reply:ident;)* } $($streaming:tt)*) => {
        #[tonic::async_trait]
        impl $service for Api {
            $(async fn $method(
                &self,
                request: tonic::Request<pb::$request>,
            ) -> $crate::services::Reply<pb::$reply> {
                self.unary(request).await
            })*
            $($streaming)*
        }
    };
}
use service;
