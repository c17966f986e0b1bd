//! The operations with an HTTP path. The router and the OpenAPI file are both built from them.

use std::sync::LazyLock;

use alert_core::{operations::Operation, pb};
use prost_reflect::MethodDescriptor;

use super::json::CONTRACT;
use crate::transport::methods::{Handler, METHODS, Method};

/// A path that takes POST requests, and the gRPC method that serves it.
pub struct Route {
    pub path: &'static str,
    pub operation: &'static Operation,
    pub(super) handler: &'static Handler,
}

/// Every route. An export and a watch return the first message of their stream, which says where to continue.
pub static ROUTES: LazyLock<Vec<Route>> = LazyLock::new(|| {
    let route = |Method { operation, handler, .. }: &'static Method| {
        Some(Route { path: operation.http_path?, operation, handler })
    };
    METHODS.iter().filter_map(route).collect()
});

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
        self.operation.is::<pb::SearchBatchRequest>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_batch_search_takes_a_stream() {
        for route in &*ROUTES {
            let method = route.method();
            assert_eq!(method.is_client_streaming(), route.is_batch());
        }
    }

    #[test]
    fn every_unary_method_for_searches_alerts_and_hits_has_a_route() {
        for name in ["SearchService", "AlertService", "HitService"] {
            let service = CONTRACT.get_service_by_name(&format!("alertstore.v1.{name}")).unwrap();
            for method in service.methods().filter(|one| !one.is_client_streaming() && !one.is_server_streaming()) {
                assert!(
                    ROUTES.iter().any(|route| route.method() == method),
                    "give {} an HTTP path",
                    method.full_name()
                );
            }
        }
    }

    #[test]
    fn the_documentation_lists_every_path() {
        let page = include_str!("../../../../../docs/other-languages.md");
        for route in &*ROUTES {
            let (group, action) = route.path.rsplit_once('/').unwrap();
            let in_group = |row: &str| row.contains(&format!("`{group}/`")) && row.contains(&format!("`{action}`"));
            assert!(page.contains(&format!("`{}`", route.path)) || page.lines().any(in_group), "{}", route.path);
        }
    }
}
