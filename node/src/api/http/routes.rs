//! The table of HTTP paths. The router and the OpenAPI file are both built from it.

use prost_reflect::MethodDescriptor;

use super::json::CONTRACT;
use crate::api::request::operations::{self as op, Kind, Operation};

/// A path that takes POST requests, and the gRPC method that serves it.
pub struct Route {
    pub path: &'static str,
    pub operation: &'static Operation,
}

const fn route(path: &'static str, operation: &'static Operation) -> Route {
    Route { path, operation }
}

/// Every route. All methods are unary, except the batch search.
pub static ROUTES: &[Route] = &[
    route("/v1/search", &op::SEARCH),
    route("/v1/search/batch", &op::SEARCH_BATCH),
    route("/v1/alerts/get", &op::GET),
    route("/v1/alerts/list", &op::LIST),
    route("/v1/alerts/history", &op::HISTORY),
    route("/v1/alerts/due-for-review", &op::DUE_FOR_REVIEW),
    route("/v1/alerts/validate", &op::VALIDATE),
    route("/v1/alerts/check-duplicates", &op::CHECK_DUPLICATES),
    route("/v1/alerts/create", &op::CREATE),
    route("/v1/alerts/update", &op::UPDATE),
    route("/v1/alerts/submit", &op::SUBMIT),
    route("/v1/alerts/approve", &op::APPROVE),
    route("/v1/alerts/reject", &op::REJECT),
    route("/v1/alerts/extend", &op::EXTEND),
    route("/v1/alerts/restrict", &op::RESTRICT),
    route("/v1/alerts/lift-restriction", &op::LIFT_RESTRICTION),
    route("/v1/alerts/cancel", &op::CANCEL),
    route("/v1/alerts/erase", &op::ERASE),
    route("/v1/alerts/withdraw-consent", &op::WITHDRAW_CONSENT),
    route("/v1/alerts/link", &op::LINK),
    route("/v1/alerts/unlink", &op::UNLINK),
    route("/v1/alerts/transfer-owner", &op::TRANSFER_OWNER),
    route("/v1/hits/report", &op::REPORT_HIT),
    route("/v1/hits/answer", &op::ANSWER_HIT),
    route("/v1/hits/converse", &op::CONVERSE),
    route("/v1/hits/get", &op::GET_HIT),
    route("/v1/hits/list", &op::LIST_HITS),
    route("/v1/rules/get", &op::GET_RULES),
    route("/v1/sources/list", &op::LIST_SOURCES),
    route("/v1/status", &op::CLUSTER_STATUS),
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
    fn only_the_batch_search_is_a_stream() {
        for route in ROUTES {
            let method = route.method();
            assert_eq!(method.is_client_streaming() || method.is_server_streaming(), route.is_batch());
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
