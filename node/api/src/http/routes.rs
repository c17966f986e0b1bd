//! The table of HTTP paths. The router and the OpenAPI file are both built from it.

use prost_reflect::MethodDescriptor;

use super::json::CONTRACT;
use crate::{
    methods::{self, Handler},
    request::{
        operations as op,
        operations::{Kind, Operation},
    },
};

/// A path that takes POST requests, and the gRPC method that serves it.
pub struct Route {
    pub path: &'static str,
    pub operation: &'static Operation,
}

/// Every route. An export and a watch return the first message of their stream, which says where to continue.
pub static ROUTES: &[Route] = &[
    Route { path: "/v1/search", operation: &op::SEARCH },
    Route { path: "/v1/search/batch", operation: &op::SEARCH_BATCH },
    Route { path: "/v1/alerts/get", operation: &op::GET },
    Route { path: "/v1/alerts/list", operation: &op::LIST },
    Route { path: "/v1/alerts/history", operation: &op::HISTORY },
    Route { path: "/v1/alerts/due-for-review", operation: &op::DUE_FOR_REVIEW },
    Route { path: "/v1/alerts/validate", operation: &op::VALIDATE },
    Route { path: "/v1/alerts/check-duplicates", operation: &op::CHECK_DUPLICATES },
    Route { path: "/v1/alerts/create", operation: &op::CREATE },
    Route { path: "/v1/alerts/update", operation: &op::UPDATE },
    Route { path: "/v1/alerts/submit", operation: &op::SUBMIT },
    Route { path: "/v1/alerts/approve", operation: &op::APPROVE },
    Route { path: "/v1/alerts/reject", operation: &op::REJECT },
    Route { path: "/v1/alerts/extend", operation: &op::EXTEND },
    Route { path: "/v1/alerts/restrict", operation: &op::RESTRICT },
    Route { path: "/v1/alerts/lift-restriction", operation: &op::LIFT_RESTRICTION },
    Route { path: "/v1/alerts/cancel", operation: &op::CANCEL },
    Route { path: "/v1/alerts/erase", operation: &op::ERASE },
    Route { path: "/v1/alerts/withdraw-consent", operation: &op::WITHDRAW_CONSENT },
    Route { path: "/v1/alerts/link", operation: &op::LINK },
    Route { path: "/v1/alerts/unlink", operation: &op::UNLINK },
    Route { path: "/v1/alerts/transfer-owner", operation: &op::TRANSFER_OWNER },
    Route { path: "/v1/hits/report", operation: &op::REPORT_HIT },
    Route { path: "/v1/hits/answer", operation: &op::ANSWER_HIT },
    Route { path: "/v1/hits/converse", operation: &op::CONVERSE },
    Route { path: "/v1/hits/get", operation: &op::GET_HIT },
    Route { path: "/v1/hits/list", operation: &op::LIST_HITS },
    Route { path: "/v1/hits/changes", operation: &op::LIST_HIT_CHANGES },
    Route { path: "/v1/hits/inbox", operation: &op::GET_INBOX },
    Route { path: "/v1/sharing/recipients", operation: &op::LIST_RECIPIENTS },
    Route { path: "/v1/sharing/comparisons", operation: &op::LIST_COMPARISONS },
    Route { path: "/v1/changes/preview-alerts", operation: &op::PREVIEW_ALERTS },
    Route { path: "/v1/changes/runs", operation: &op::LIST_RUNS },
    Route { path: "/v1/changes/preview-undo", operation: &op::PREVIEW_UNDO },
    Route { path: "/v1/changes/undo", operation: &op::UNDO },
    Route { path: "/v1/changes/before-run", operation: &op::BEFORE_RUN },
    Route { path: "/v1/changes/hits-of-undo", operation: &op::HITS_OF_UNDO },
    Route { path: "/v1/changes/revert", operation: &op::REVERT },
    Route { path: "/v1/approval/draft-change", operation: &op::DRAFT_CHANGE },
    Route { path: "/v1/approval/rule", operation: &op::GET_APPROVAL_RULE },
    Route { path: "/v1/restrictions/list", operation: &op::LIST_RESTRICTIONS },
    Route { path: "/v1/decisions/list", operation: &op::LIST_DECISION_REVIEWS },
    Route { path: "/v1/decisions/close", operation: &op::CLOSE_DECISION_REVIEW },
    Route { path: "/v1/alerts/export", operation: &op::EXPORT },
    Route { path: "/v1/feed/watch", operation: &op::WATCH },
    Route { path: "/v1/feed/acknowledge", operation: &op::ACKNOWLEDGE },
    Route { path: "/v1/copies/register", operation: &op::REGISTER_COPY },
    Route { path: "/v1/copies/terms", operation: &op::GET_TERMS },
    Route { path: "/v1/copies/erasures", operation: &op::LIST_ERASURES },
    Route { path: "/v1/copies/purge-order", operation: &op::GET_PURGE_ORDER },
    Route { path: "/v1/copies/confirm-purge", operation: &op::CONFIRM_COPY_PURGE },
    Route { path: "/v1/rules/get", operation: &op::GET_RULES },
    Route { path: "/v1/sources/list", operation: &op::LIST_SOURCES },
    Route { path: "/v1/callers/whoami", operation: &op::WHO_AM_I },
    Route { path: "/v1/callers/list", operation: &op::LIST_CALLERS },
    Route { path: "/v1/callers/preview", operation: &op::PREVIEW_CALLER },
    Route { path: "/v1/callers/put", operation: &op::PUT_CALLER },
    Route { path: "/v1/officer-policy/get", operation: &op::GET_OFFICER_POLICY },
    Route { path: "/v1/officer-policy/preview", operation: &op::PREVIEW_OFFICER_POLICY },
    Route { path: "/v1/officer-policy/put", operation: &op::PUT_OFFICER_POLICY },
    Route { path: "/v1/sites/list", operation: &op::LIST_SITES },
    Route { path: "/v1/sites/put-max-age", operation: &op::PUT_MAX_AGE },
    Route { path: "/v1/sites/drain", operation: &op::DRAIN_SITE },
    Route { path: "/v1/sites/may-stop", operation: &op::MAY_STOP_TOGETHER },
    Route { path: "/v1/observation", operation: &op::OBSERVE },
    Route { path: "/v1/warnings/acknowledge", operation: &op::ACKNOWLEDGE_WARNINGS },
    Route { path: "/v1/expiries", operation: &op::LIST_EXPIRIES },
    Route { path: "/v1/status", operation: &op::CLUSTER_STATUS },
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

    pub(super) fn handler(&self) -> Handler {
        if self.is_batch() {
            return methods::BATCH;
        }
        methods::handler(self.operation.method).expect("a test checks that every method of the contract has a handler")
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
