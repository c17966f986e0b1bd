//! The methods of the services, by gRPC path. The client port and the HTTP port call them with encoded messages, so
//! their transport code exists once. tonic's generated servers would repeat it for each method.

use std::{collections::HashMap, sync::LazyLock};

use alert_core::pb::{
    self, access_service_server::AccessService, agreement_service_server::AgreementService,
    alert_service_server::AlertService, approval_service_server::ApprovalService,
    audit_lookup_service_server::AuditLookupService, audit_query_service_server::AuditQueryService,
    audit_review_service_server::AuditReviewService, audit_service_server::AuditService,
    caller_service_server::CallerService, change_service_server::ChangeService, cluster_service_server::ClusterService,
    decision_service_server::DecisionService, exchange_service_server::ExchangeService,
    feed_service_server::FeedService, follow_service_server::FollowService, hit_service_server::HitService,
    inbox_service_server::InboxService, maintenance_service_server::MaintenanceService,
    observation_service_server::ObservationService, quota_service_server::QuotaService,
    recovery_service_server::RecoveryService, restriction_service_server::RestrictionService,
    revert_service_server::RevertService, rule_service_server::RuleService, sharing_service_server::SharingService,
    shutdown_service_server::ShutdownService, site_service_server::SiteService,
    source_gap_service_server::SourceGapService, source_service_server::SourceService,
    statistics_service_server::StatisticsService, subject_access_service_server::SubjectAccessService,
    topology_service_server::TopologyService, trust_service_server::TrustService,
    upgrade_service_server::UpgradeService,
};
use alert_runtime::backend::BoxFuture;
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, future::ok, stream::once};
use prost::Message;
use tonic::{Request, Response, Status};

use crate::pipeline::{stream::AnswerStream, unary::Api};

/// The encoded response messages of a call.
pub type Messages = AnswerStream<Vec<u8>>;

/// Decodes the only request message of a call, and starts the call.
pub type Handler = fn(&Api, Request<()>, Bytes) -> BoxFuture<'_, Result<Response<Messages>, Status>>;

macro_rules! handler {
    ($method:expr, $encode:ident) => {
        |api, request, message| {
            Box::pin(async move {
                let call = alert_proto::decode(message).map(|message| $method(api, request.map(|()| message)))?;
                Ok(call.await?.map($encode))
            })
        }
    };
}

macro_rules! handlers {
    ($encode:ident: $($service:ident { $($method:ident)* })*) => {
        &[$($((stringify!($service), stringify!($method), handler!($service::$method, $encode)),)*)*]
    };
}

/// A service, the Rust name of its method, and the handler.
type Row = (&'static str, &'static str, Handler);

const UNARY: &[Row] = handlers! { single:
    AccessService { report }
    AgreementService { put get list suspend resume end report usage get_purge_order confirm_purge }
    AlertService {
        validate check_duplicates create update submit approve reject extend restrict lift_restriction cancel erase
        withdraw_consent link unlink transfer_owner get list history due_for_review
    }
    ApprovalService { draft_change get_rule put_rule }
    AuditLookupService { recognise subject_hits }
    AuditQueryService { find }
    AuditReviewService { accept_gap describe }
    AuditService { who_saw what_did_ask verify anchors retire }
    CallerService {
        who_am_i list preview put get_officer_policy preview_officer_policy put_officer_policy list_expiries
    }
    ChangeService { preview_alerts preview_policy list_runs undo preview_undo get_limit put_limit }
    ClusterService { init status join add_learner promote remove transfer_leader trigger_snapshot set_time }
    DecisionService { list_reviews close_review }
    ExchangeService {
        get put_rules search get_terms list_erasures list_hit_changes list_recent_hits get_hit_deliveries
        register_copy confirm_copy_purge list_copies
    }
    FeedService { acknowledge }
    FollowService { get_terms get_digest get_links report_comparison }
    HitService { report answer converse get list }
    InboxService { get }
    MaintenanceService { begin_backup await_backup read_backup end_backup diagnostics }
    ObservationService { get acknowledge_warnings }
    QuotaService { put get }
    RecoveryService { accept_loss }
    RestrictionService { list }
    RevertService { revert before_run hits_of_undo }
    RuleService { put get }
    SharingService { list_recipients list_comparisons }
    ShutdownService { may_stop }
    SiteService { list put_max_age drain may_stop_together demote }
    SourceGapService { put }
    SourceService { put list }
    StatisticsService { report }
    SubjectAccessService { find }
    TopologyService { get }
    TrustService { revoke list }
    UpgradeService { get_versions finalise_upgrade }
};

const SERVER_STREAMING: &[Row] = handlers! { streamed:
    AlertService { export get_attachment }
    FeedService { watch }
};

const SEARCH: Row = ("SearchService", "search", |api, request, message| {
    Box::pin(async move { Ok(api.search_encoded(request, message).await?.map(|response| only(response.into()))) })
});

/// A batch search whose queries are all in one message.
pub const BATCH: Handler = handler!(batch, streamed);

static HANDLERS: LazyLock<HashMap<String, Handler>> = LazyLock::new(|| {
    let capitalised = |word: &str| word[..1].to_uppercase() + &word[1..];
    let path = |service, method: &str| {
        format!("/alertstore.v1.{service}/{}", method.split('_').map(capitalised).collect::<String>())
    };
    UNARY
        .iter()
        .chain(SERVER_STREAMING)
        .chain([&SEARCH])
        .map(|(service, method, handler)| (path(service, method), *handler))
        .collect()
});

/// The handler of a method that takes one request message.
pub fn handler(path: &str) -> Option<Handler> {
    HANDLERS.get(path).copied()
}

pub fn single(message: impl Message + 'static) -> Messages {
    only(alert_proto::encode(&message))
}

fn only(message: Vec<u8>) -> Messages {
    once(ok(message)).boxed()
}

pub fn streamed(messages: AnswerStream<impl Message + 'static>) -> Messages {
    messages.map_ok(|message| alert_proto::encode(&message)).boxed()
}

async fn batch(
    api: &Api,
    request: Request<pb::SearchBatchRequest>,
) -> Result<Response<AnswerStream<pb::SearchBatchResponse>>, Status> {
    api.batch_stream(request.map(|message| once(ok(message)))).await
}
