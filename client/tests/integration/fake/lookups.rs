//! The look-ups that alertctl makes beside a command's main call. A fake node has only that one RPC of each service.

use std::{
    convert::Infallible,
    future::ready,
    task::{Context, Poll},
};

use alert_client::{BoxFuture, pb};
use alert_proto::Unary;
use tonic::{
    Status,
    body::Body,
    server::{Grpc, NamedService},
    transport::server::Router,
};
use tonic_prost::ProstCodec;

use super::alerts::faults;

type Request = hyper::Request<Body>;
type Response = hyper::Response<Body>;

/// The service of the request `M`, on the node with this id.
#[derive(Clone)]
struct Lookup<M: Unary>(u64, fn(u64, M) -> M::Answer);

impl<M: Unary> NamedService for Lookup<M> {
    /// The middle of "/service/method".
    const NAME: &'static str = {
        let (path, mut end) = (M::PATH.split_at(1).1, 0);
        while path.as_bytes()[end] != b'/' {
            end += 1;
        }
        path.split_at(end).0
    };
}

impl<M: Unary<Answer: 'static> + Default + 'static> tower::Service<Request> for Lookup<M> {
    type Response = Response;
    type Error = Infallible;
    type Future = BoxFuture<Result<Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request) -> Self::Future {
        let Self(id, answer) = *self;
        let method = tower::service_fn(move |it: tonic::Request<M>| {
            ready(Ok(tonic::Response::new(answer(id, it.into_inner()))))
        });
        Box::pin(async move {
            Ok(match request.uri().path() == M::PATH {
                true => Grpc::new(ProstCodec::<M::Answer, M>::default()).unary(method, request).await,
                false => Status::unimplemented("").into_http(),
            })
        })
    }
}

pub fn add(router: Router, id: u64) -> Router {
    let home =
        |_, _: pb::GetExchangeRequest| pb::ExchangeResponse { home: Some(pb::Party::new("GB")), ..Default::default() };
    router
        .add_service(Lookup(id, identity))
        .add_service(Lookup(id, preview))
        .add_service(Lookup(id, home))
        .add_service(Lookup(id, |_, _: pb::ListRecipientsRequest| pb::Recipients::default()))
        .add_service(Lookup(id, |node_id, _: pb::AccessReportRequest| pb::AccessReport {
            node_id,
            ..Default::default()
        }))
}

fn identity(_: u64, _: pb::WhoAmIRequest) -> pb::CallerIdentity {
    pb::CallerIdentity { country: "GB".into(), authority: "nca".into(), role: "bureau".into(), ..Default::default() }
}

/// Takes each valid line for a new alert.
fn preview(_: u64, request: pb::PreviewAlertsRequest) -> pb::AlertsPreview {
    let outcome = |pb::ImportLine { line, alert }| {
        let faults = faults(&alert.unwrap_or_default());
        let status =
            if alert_base::fault::blocks(&faults) { pb::ImportStatus::Rejected } else { pb::ImportStatus::Created };
        pb::ImportOutcome { line, status: status.into(), faults, ..Default::default() }
    };
    let outcomes = request.lines.into_iter().map(outcome).collect();
    pb::AlertsPreview { outcomes, preview: Some(Default::default()), ..Default::default() }
}
