//! The requests that a node sends to other stores.

use alert_core::pb::{
    self, alert_service_client::AlertServiceClient, exchange_service_client::ExchangeServiceClient,
    feed_service_client::FeedServiceClient, follow_service_client::FollowServiceClient,
    hit_service_client::HitServiceClient, search_service_client::SearchServiceClient,
};
use alert_runtime::backend::BoxFuture;
use tonic::{Request, Response, Status, transport::Channel};

use super::limits::{CANDIDATES_MAX, RESPONSE_BYTES_MAX};
use crate::request::public::PublicRequest;

/// A request that can be sent to a live source.
pub trait Outgoing: PublicRequest + Clone {
    type Answer: Send;
    /// The operation's name in the audit log.
    const OPERATION: &'static str;

    /// Adds the source's name, as our callers write it. The audit log keeps the request in this form.
    fn name_source(&mut self, source: &str);

    /// Changes it to the form for a source without the exchange service. Returns false if there is no other form.
    fn downgrade(&mut self) -> bool {
        false
    }

    /// The quota that a response states.
    fn quota(_: &Self::Answer) -> Option<pb::Quota> {
        None
    }

    fn send(channel: Channel, request: Request<Self>) -> BoxFuture<'static, Result<Response<Self::Answer>, Status>>;
}

macro_rules! outgoing {
    ($($request:ident -> $answer:ident = $operation:literal, $client:ident::$method:ident, $name:expr;)*) => {
        $(impl Outgoing for pb::$request {
            type Answer = pb::$answer;
            const OPERATION: &'static str = $operation;

            fn name_source(&mut self, source: &str) {
                let name: fn(&mut Self, &str) = $name;
                name(self, source);
            }

            fn send(
                channel: Channel,
                request: Request<Self>,
            ) -> BoxFuture<'static, Result<Response<Self::Answer>, Status>> {
                let mut client = $client::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX);
                Box::pin(async move { client.$method(request).await })
            }
        })*
    };
}

outgoing! {
    AcknowledgeRequest -> AcknowledgeResponse = "live-acknowledge-feed", FeedServiceClient::acknowledge, |_, _| ();
    GetTermsRequest -> Terms = "live-get-terms", ExchangeServiceClient::get_terms, |_, _| ();
    GetFollowTermsRequest -> FollowTerms = "live-get-terms", FollowServiceClient::get_terms, |_, _| ();
    GetDigestRequest -> RangeDigest = "live-get-digest", FollowServiceClient::get_digest, |_, _| ();
    GetLinksRequest -> AlertLinks = "live-get-links", FollowServiceClient::get_links, |_, _| ();
    ReportComparisonRequest -> ReportComparisonResponse = "live-report-comparison",
        FollowServiceClient::report_comparison, |_, _| ();
    ListErasuresRequest -> ErasedAlerts = "live-list-erasures", ExchangeServiceClient::list_erasures, |_, _| ();
    ListHitChangesRequest -> HitChanges = "live-list-hit-changes", ExchangeServiceClient::list_hit_changes, |_, _| ();
    RegisterCopyRequest -> CopiesResponse = "live-register-copy", ExchangeServiceClient::register_copy, |_, _| ();
    ConfirmCopyPurgeRequest -> CopiesResponse = "live-confirm-copy-purge", ExchangeServiceClient::confirm_copy_purge,
        |_, _| ();
    GetRequest -> GetResponse = "live-get", AlertServiceClient::get,
        |request, source| prefix(&mut request.alert_id, source);
    ReportHitRequest -> HitResponse = "live-report-hit", HitServiceClient::report,
        |request, source| prefix(&mut request.hit.get_or_insert_default().alert_id, source);
    GetHitRequest -> HitResponse = "live-get-hit", HitServiceClient::get,
        |request, source| prefix(&mut request.hit_id, source);
    ConverseRequest -> HitResponse = "live-converse-hit", HitServiceClient::converse,
        |request, source| prefix(&mut request.hit_id, source);
}

fn prefix(id: &mut String, source: &str) {
    *id = format!("{source}:{id}");
}

/// Without a scope, it is sent as a plain search.
impl Outgoing for pb::ScopedSearchRequest {
    type Answer = pb::ScopedSearchResponse;
    const OPERATION: &'static str = "live-search";

    fn name_source(&mut self, source: &str) {
        self.search.get_or_insert_default().sources.push(source.into());
    }

    fn downgrade(&mut self) -> bool {
        // Hidden candidates must not use up the caller's own limit.
        self.search.get_or_insert_default().max_candidates = CANDIDATES_MAX;
        self.scope.take().is_some()
    }

    fn quota(response: &Self::Answer) -> Option<pb::Quota> {
        response.is_scoped.then(|| response.quota.unwrap_or_default())
    }

    fn send(channel: Channel, request: Request<Self>) -> BoxFuture<'static, Result<Response<Self::Answer>, Status>> {
        Box::pin(async move {
            if request.get_ref().scope.is_some() {
                let mut client = ExchangeServiceClient::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX);
                return client.search(request).await;
            }
            let request = request.map(|it| pb::SearchRequest { context: it.context, ..it.search.unwrap_or_default() });
            let mut client = SearchServiceClient::new(channel).max_decoding_message_size(RESPONSE_BYTES_MAX);
            let pb::SearchResponse { answer, sources, .. } = client.search(request).await?.into_inner();
            Ok(Response::new(pb::ScopedSearchResponse { answer, sources, ..Default::default() }))
        })
    }
}
