//! The officer behind a call: claimed by the caller, or verified under the node's policy.

use std::fmt;

use alert_core::{alert::Caller, operations::Operation};
use alert_runtime::backend::BoxFuture;
use tonic::Request;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::api::Api,
};

/// Decides how each caller's officers are verified.
pub trait OfficerPolicy: Send + Sync {
    /// Returns `None` if this caller may claim its officer. `token` is empty if the call has none.
    fn verify<'a>(&'a self, caller: &'a Caller, token: &'a str) -> BoxFuture<'a, ApiResult<Option<Verified>>>;

    /// True if only verified officers may submit and approve alerts.
    fn guards_reviews(&self) -> bool;
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Verified {
    pub name: String,
    /// "certificate", or the issuer of a token and its claim.
    pub by: String,
    /// The application that the name is specific to; empty if the officer has this name in all of them.
    pub application: String,
    pub is_machine: bool,
    /// The token's name for people to read, which its holder may have chosen; empty if it has none.
    pub readable_name: String,
}

/// The evidence for a call's officer. A node appends it to a request that it forwards. It is never decoded from a
/// client's message.
#[derive(Clone, prost::Message)]
#[prost(skip_debug)]
pub struct Officer {
    /// Kept until it is verified, because the leader may get its policy before this node does.
    #[prost(string, tag = "2044")]
    token: String,
    /// Empty while the officer is only claimed.
    #[prost(string, tag = "2045")]
    pub verified_by: String,
    /// See [`Verified::application`].
    #[prost(string, tag = "2043")]
    application: String,
}

impl fmt::Debug for Officer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Officer").field("verified_by", &self.verified_by).finish_non_exhaustive()
    }
}

impl Officer {
    pub const HEADER: &str = "authorization";

    pub fn of<M>(request: &Request<M>) -> Self {
        let header = request.metadata().get(Self::HEADER).and_then(|it| it.to_str().ok()?.split_once(' '));
        let token = header.filter(|it| it.0.eq_ignore_ascii_case("bearer")).map_or("", |it| it.1.trim());
        Self { token: token.into(), ..Self::default() }
    }

    pub(crate) fn has_token(&self) -> bool {
        !self.token.is_empty()
    }

    pub fn is_verified(&self) -> bool {
        !self.verified_by.is_empty()
    }

    /// Two names are two persons only if this is equal for both. The state machine compares it at an approval.
    pub fn namespace(&self) -> String {
        format!("{}{}", self.verified_by, self.application)
    }
}

impl Api {
    /// Returns the name that replaces the claimed one, and the readable name.
    pub(crate) async fn verify_officer(
        &self,
        operation: &Operation,
        caller: &Caller,
        officer: &mut Officer,
    ) -> ApiResult<Option<(String, String)>> {
        let Some(policy) = self.officer_policy().get().filter(|_| !officer.is_verified()) else { return Ok(None) };
        let verified = policy.verify(caller, &officer.token).await?;
        if operation.review && policy.guards_reviews() {
            let refuse = |why| {
                Err(ApiError::new(ErrorCode::OfficerUnverified, format!("a review needs verified officers, but {why}")))
            };
            if verified.is_none() {
                return refuse("the officer policy does not verify this caller");
            }
            if verified.as_ref().is_some_and(|it| it.is_machine) {
                return refuse("the token is a machine's; send the token of an officer who has signed in");
            }
        }
        Ok(verified.map(|Verified { name, by, application, readable_name, .. }| {
            *officer = Officer { token: String::new(), verified_by: by, application };
            (name, readable_name)
        }))
    }
}
