//! The table of HTTP paths. The router and the OpenAPI file are both built from it.

use alert_core::pb::{
    self, agreement_service_server::AgreementService, alert_service_server::AlertService,
    change_service_server::ChangeService, cluster_service_server::ClusterService,
    decision_service_server::DecisionService, exchange_service_server::ExchangeService,
    feed_service_server::FeedService, hit_service_server::HitService, inbox_service_server::InboxService,
    rule_service_server::RuleService, search_service_server::SearchService, sharing_service_server::SharingService,
    source_service_server::SourceService,
};
use alert_runtime::backend::BoxFuture;
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, future::ok, stream::once};
use prost_reflect::MethodDescriptor;
use tonic::{Request, Response, Status};

use super::json::CONTRACT;
use crate::{
    pipeline::{stream::AnswerStream, unary::Api},
    request::{
        operations as op,
        operations::{Kind, Operation},
    },
};

/// The encoded response messages of a call.
pub type Messages = AnswerStream<Vec<u8>>;
type Reply<'a> = BoxFuture<'a, Result<Response<Messages>, Status>>;

/// A path that takes POST requests, and the gRPC method that serves it.
pub struct Route {
    pub path: &'static str,
    pub operation: &'static Operation,
    pub call: fn(&Api, Request<()>, Bytes) -> Reply<'_>,
}

macro_rules! route {
    ($path:literal, $operation:ident, $method:expr) => {
        route!($path, $operation, $method, unary)
    };
    ($path:literal, $operation:ident, $method:expr, $encode:ident) => {
        Route {
            path: $path,
            operation: &op::$operation,
            call: |api, request, message| {
                Box::pin(async move {
                    let call = alert_proto::decode(message).map(|message| $method(api, request.map(|()| message)))?;
                    Ok(call.await?.map($encode))
                })
            },
        }
    };
}

fn unary(message: impl prost::Message + 'static) -> Messages {
    once(ok(alert_proto::encode(&message))).boxed()
}

fn streamed(messages: AnswerStream<impl prost::Message + 'static>) -> Messages {
    messages.map_ok(|message| alert_proto::encode(&message)).boxed()
}

async fn batch(
    api: &Api,
    request: Request<pb::SearchBatchRequest>,
) -> Result<Response<AnswerStream<pb::SearchBatchResponse>>, Status> {
    api.batch_stream(request.map(|message| once(ok(message)))).await
}

/// Every route. An export and a watch return the first message of their stream, which says where to continue.
pub static ROUTES: &[Route] = &[
    route!("/v1/search", SEARCH, SearchService::search),
    route!("/v1/search/batch", SEARCH_BATCH, batch, streamed),
    route!("/v1/alerts/get", GET, AlertService::get),
    route!("/v1/alerts/list", LIST, AlertService::list),
    route!("/v1/alerts/history", HISTORY, AlertService::history),
    route!("/v1/alerts/due-for-review", DUE_FOR_REVIEW, AlertService::due_for_review),
    route!("/v1/alerts/validate", VALIDATE, AlertService::validate),
    route!("/v1/alerts/check-duplicates", CHECK_DUPLICATES, AlertService::check_duplicates),
    route!("/v1/alerts/create", CREATE, AlertService::create),
    route!("/v1/alerts/update", UPDATE, AlertService::update),
    route!("/v1/alerts/submit", SUBMIT, AlertService::submit),
    route!("/v1/alerts/approve", APPROVE, AlertService::approve),
    route!("/v1/alerts/reject", REJECT, AlertService::reject),
    route!("/v1/alerts/extend", EXTEND, AlertService::extend),
    route!("/v1/alerts/restrict", RESTRICT, AlertService::restrict),
    route!("/v1/alerts/lift-restriction", LIFT_RESTRICTION, AlertService::lift_restriction),
    route!("/v1/alerts/cancel", CANCEL, AlertService::cancel),
    route!("/v1/alerts/erase", ERASE, AlertService::erase),
    route!("/v1/alerts/withdraw-consent", WITHDRAW_CONSENT, AlertService::withdraw_consent),
    route!("/v1/alerts/link", LINK, AlertService::link),
    route!("/v1/alerts/unlink", UNLINK, AlertService::unlink),
    route!("/v1/alerts/transfer-owner", TRANSFER_OWNER, AlertService::transfer_owner),
    route!("/v1/hits/report", REPORT_HIT, HitService::report),
    route!("/v1/hits/answer", ANSWER_HIT, HitService::answer),
    route!("/v1/hits/converse", CONVERSE, HitService::converse),
    route!("/v1/hits/get", GET_HIT, HitService::get),
    route!("/v1/hits/list", LIST_HITS, HitService::list),
    route!("/v1/hits/changes", LIST_HIT_CHANGES, ExchangeService::list_hit_changes),
    route!("/v1/hits/inbox", GET_INBOX, InboxService::get),
    route!("/v1/sharing/recipients", LIST_RECIPIENTS, SharingService::list_recipients),
    route!("/v1/sharing/comparisons", LIST_COMPARISONS, SharingService::list_comparisons),
    route!("/v1/changes/preview-alerts", PREVIEW_ALERTS, ChangeService::preview_alerts),
    route!("/v1/changes/runs", LIST_RUNS, ChangeService::list_runs),
    route!("/v1/changes/preview-undo", PREVIEW_UNDO, ChangeService::preview_undo),
    route!("/v1/changes/undo", UNDO, ChangeService::undo),
    route!("/v1/decisions/list", LIST_DECISION_REVIEWS, DecisionService::list_reviews),
    route!("/v1/decisions/close", CLOSE_DECISION_REVIEW, DecisionService::close_review),
    route!("/v1/alerts/export", EXPORT, AlertService::export, streamed),
    route!("/v1/feed/watch", WATCH, FeedService::watch, streamed),
    route!("/v1/feed/acknowledge", ACKNOWLEDGE, FeedService::acknowledge),
    route!("/v1/copies/register", REGISTER_COPY, ExchangeService::register_copy),
    route!("/v1/copies/terms", GET_TERMS, ExchangeService::get_terms),
    route!("/v1/copies/erasures", LIST_ERASURES, ExchangeService::list_erasures),
    route!("/v1/copies/purge-order", GET_PURGE_ORDER, AgreementService::get_purge_order),
    route!("/v1/copies/confirm-purge", CONFIRM_COPY_PURGE, ExchangeService::confirm_copy_purge),
    route!("/v1/rules/get", GET_RULES, RuleService::get),
    route!("/v1/sources/list", LIST_SOURCES, SourceService::list),
    route!("/v1/status", CLUSTER_STATUS, ClusterService::status),
];

impl Route {
    /// The descriptor of the gRPC method.
    pub fn method(&self) -> MethodDescriptor {
        let find = || {
            let (service, name) = self.operation.method.strip_prefix('/')?.split_once('/')?;
            CONTRACT.get_service_by_name(service)?.methods().find(|method| method.name() == name)
        };
        find().expect("a test checks that every operation is in the contract")
    }

    pub fn is_batch(&self) -> bool {
        self.operation.method == op::SEARCH_BATCH.method
    }

    pub fn is_write(&self) -> bool {
        !matches!(self.operation.kind, Kind::Read(_))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_batch_search_takes_a_stream() {
        for route in ROUTES {
            let method = route.method();
            assert_eq!(method.is_client_streaming(), route.is_batch());
        }
    }

    #[test]
    fn every_unary_method_for_searches_alerts_and_hits_has_a_route() {
        for name in ["SearchService", "AlertService", "HitService"] {
            let service = CONTRACT.get_service_by_name(&format!("alertstore.v1.{name}")).unwrap();
            for method in service.methods().filter(|one| !one.is_client_streaming() && !one.is_server_streaming()) {
                assert!(ROUTES.iter().any(|route| route.method() == method), "add {} to ROUTES", method.full_name());
            }
        }
    }

    #[test]
    fn the_documentation_lists_every_path() {
        let page = include_str!("../../../../docs/other-languages.md");
        for route in ROUTES {
            let (group, action) = route.path.rsplit_once('/').unwrap();
            let in_group = |row: &str| row.contains(&format!("`{group}/`")) && row.contains(&format!("`{action}`"));
            assert!(page.contains(&format!("`{}`", route.path)) || page.lines().any(in_group), "{}", route.path);
        }
    }
}
