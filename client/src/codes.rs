//! The values of [`ErrorInfo::code`](crate::ErrorInfo::code). `docs/errors.md` says what to do about each. A later
//! release can add codes.

macro_rules! codes {
    ($($(#[$doc:meta])* $code:ident,)*) => {
        $($(#[$doc])* pub const $code: &str = stringify!($code);)*

        /// Every code: first those of the cluster, then [`OWN`].
        pub const ALL: &[&str] = &[$($code),*];
    };
}

codes! {
    /// The connection has no client certificate that the node trusts.
    UNAUTHENTICATED,
    /// The call needs a verified officer, and has no valid token.
    OFFICER_UNVERIFIED,
    /// The node lacks the token's key, and cannot reach its provider.
    OFFICER_UNVERIFIABLE,
    /// The call context is missing or incomplete; `faults` lists every invalid field.
    CONTEXT_INVALID,
    /// A request field is missing or invalid; `faults` lists every invalid field.
    REQUEST_INVALID,
    /// The record violates the current rules; `faults` lists every invalid field.
    RECORD_INVALID,
    /// The query is invalid; `faults` lists every invalid field.
    QUERY_INVALID,
    /// A code is not in the current code lists, or was withdrawn.
    UNKNOWN_CODE,
    /// The role in the caller's certificate does not permit this call.
    NOT_PERMITTED,
    /// No agreement with that id covers this caller.
    AGREEMENT_UNKNOWN,
    /// The agreement is suspended, has ended, or is outside its validity period.
    AGREEMENT_NOT_IN_FORCE,
    /// The agreement does not allow the purpose of this call.
    PURPOSE_NOT_ALLOWED,
    /// The caller may not use this read level.
    LEVEL_NOT_ALLOWED,
    /// The caller can see the alert but does not own it.
    NOT_OWNER,
    /// The record does not exist, or is not visible to the caller.
    NOT_FOUND,
    /// The id is already in use.
    ALREADY_EXISTS,
    /// The source system and reference belong to another alert of that owner, or to one that was transferred to
    /// another owner.
    DUPLICATE_SOURCE,
    /// The current version is not the expected version.
    VERSION_CONFLICT,
    /// The store holds a newer version from the same source.
    OLDER_SOURCE,
    /// The record's state does not allow this operation.
    WRONG_STATE,
    /// A limit on the record, or on its unanswered hits, has been reached.
    LIMIT_REACHED,
    /// The request id was already used for a different request.
    REQUEST_ID_REUSED,
    /// The request id is outside the deduplication window, so an earlier attempt may have been applied.
    REQUEST_EXPIRED,
    /// A token or cursor was not issued by this cluster for this use, or was altered.
    TOKEN_INVALID,
    /// The token was issued before the store was restored from a backup.
    TOKEN_EPOCH,
    /// The token refers to a revision that the cluster has not reached.
    TOKEN_FROM_FUTURE,
    /// No leader was found before the deadline. Nothing was written. If this persists, there is no quorum; see
    /// docs/operating.md#lost-quorum.
    NO_LEADER,
    /// This node is not the leader and could not forward the request. Nothing was written.
    NOT_LEADER,
    /// The rules changed while the write was in flight, and the deadline left no time to retry. Nothing was written.
    RULES_CHANGED,
    /// The outcome of the write is unknown.
    MAYBE_APPLIED,
    /// The deadline passed before the response was ready. A write may have been applied if `maybe_applied` is set.
    DEADLINE_EXCEEDED,
    /// A queue on the node is full. Nothing was written.
    OVERLOADED,
    /// The quota of the caller or the agreement is exhausted. Nothing was written.
    QUOTA_EXCEEDED,
    /// A disk of the cluster is nearly full, so new alerts, imports and attachments are refused.
    DISK_FULL,
    /// The node is not ready: no quorum has confirmed its state since it started, it is installing a snapshot, or it
    /// is not in a cluster.
    NODE_NOT_READY,
    /// The node is too far behind for the requested freshness.
    BEHIND,
    /// The requested freshness cannot be confirmed because no quorum is reachable.
    NO_QUORUM,
    /// The node is stopping. Nothing was written.
    STOPPING,
    /// The audit record could not be made durable, so the response was withheld. A write may have been applied if
    /// `maybe_applied` is set.
    AUDIT_UNAVAILABLE,
    /// The live source that holds the alert gave no usable response. A hit report or message may have reached it if
    /// `maybe_applied` is set.
    SOURCE_UNAVAILABLE,
    /// The live source that holds the alert refused the call, or does not support it.
    SOURCE_REFUSED,
    /// The cluster's state does not allow this administrative action.
    ADMIN_REFUSED,
    /// The leader's release does not support this call.
    UNIMPLEMENTED,
    /// The node had an internal error.
    INTERNAL,
    /// The connection to the node failed or was lost. The client tries other nodes until the deadline.
    CONNECTION,
    /// The node or the client does not trust the other's certificate; the message says which and why.
    CERTIFICATE,
    /// A gRPC error without details. It comes from the transport or a proxy, not from a service of the store.
    STATUS,
    /// Every seed, or the node that the request names, belongs to a different cluster than the configured one; or the
    /// seeds belong to [separate clusters](operating.md#separate-clusters).
    OTHER_CLUSTER,
    /// The client's settings are invalid.
    CONFIGURATION,
    /// A response violates the protocol, for example a stream that ends early.
    PROTOCOL,
    /// The request cannot be sent, for example because an attachment is too large.
    REQUEST,
    /// A stream with pending work made no progress for too long.
    STALLED,
    /// An earlier attempt of a repeated write was applied, but a later write has followed it.
    SUPERSEDED,
}

/// The codes that only the client produces.
pub const OWN: [&str; 9] =
    [CONNECTION, CERTIFICATE, STATUS, OTHER_CLUSTER, CONFIGURATION, PROTOCOL, REQUEST, STALLED, SUPERSEDED];

#[cfg(test)]
mod tests {
    use super::*;

    /// A test of the node compares its codes with the same document.
    #[test]
    fn every_documented_code_has_a_constant() {
        fn codes(text: &str) -> Vec<&str> {
            let cells = text.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
            cells.filter(|cell| cell.starts_with(char::is_uppercase)).collect()
        }
        let document = include_str!("../../docs/errors.md");
        assert_eq!(codes(document), ALL);
        assert_eq!(codes(document.split_once("## Errors of the client").unwrap().1), OWN);
    }
}
