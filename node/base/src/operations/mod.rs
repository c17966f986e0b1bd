//! The public operations. Nodes route, authorise and audit calls by this table, and clients read audit records by it.

mod table;

use crate::{operation_table, pb, role::Role, row_message};

/// What a call does to the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A read that is linearizable unless the caller names another level.
    Read,
    /// A read with bounded staleness unless the caller names another level.
    BoundedRead,
    /// Changes the store under a request id.
    Write,
    /// Changes the store or the cluster, keyed by its content: no request id.
    KeyedWrite,
}

/// One row of the table.
#[derive(Debug)]
pub struct Operation {
    /// The gRPC path.
    pub method: &'static str,
    /// The name of the request message.
    pub request: &'static str,
    /// The name in the audit log, in spans and in metrics.
    pub name: &'static str,
    /// Whether it reads or writes.
    pub kind: Kind,
    /// The roles that may call it.
    pub roles: &'static [Role],
    /// The path that takes it as a POST request.
    pub http_path: Option<&'static str>,
    /// It searches alerts for a caller.
    pub search: bool,
    /// It is a step of a review, for which an officer policy may demand a verified person.
    pub review: bool,
    /// It reads alerts in bulk.
    pub bulk: bool,
    /// A partner's store calls it for every purpose of its agreement, and enforces each alert's purposes itself.
    pub any_purpose: bool,
    /// An agreement's quota does not count it, so a partner can always learn of withdrawals and handle hits.
    pub quota_free: bool,
    /// The same, but only if a partner's store calls it.
    pub quota_free_if_relayed: bool,
    /// A partner may call it while its agreement is not in force. It discloses no alert.
    pub outlives_agreement: bool,
    /// A read whose result no missing alert can change.
    pub no_gaps: bool,
    /// A read that reports the gaps of the store as a whole, but not those of single sources.
    pub store_gaps: bool,
    /// An administrative action whose audit record is committed before it, because its own log entry cannot carry one.
    pub announced: bool,
    /// The multiplexed stream carries it. Only for small messages: a large one would delay every result behind it.
    pub multiplexed: bool,
}

/// The request message of an operation.
pub trait Declared {
    /// Its row of the table.
    const OPERATION: &'static Operation;
    /// The response message.
    type Reply: prost::Message + Default + 'static;
}

impl Operation {
    /// An operation without an HTTP path and properties.
    pub const fn new(method: &'static str, name: &'static str, kind: Kind, roles: &'static [Role]) -> Self {
        Self {
            method,
            request: "",
            name,
            kind,
            roles,
            http_path: None,
            search: false,
            review: false,
            bulk: false,
            any_purpose: false,
            quota_free: false,
            quota_free_if_relayed: false,
            outlives_agreement: false,
            no_gaps: false,
            store_gaps: false,
            announced: false,
            multiplexed: false,
        }
    }

    /// True for the operation of the request `M`.
    pub fn is<M: Declared>(&self) -> bool {
        self.method == M::OPERATION.method
    }

    /// True if it changes nothing.
    pub fn is_read(&self) -> bool {
        matches!(self.kind, Kind::Read | Kind::BoundedRead)
    }

    /// True if the call carries a request id.
    pub fn needs_request_id(&self) -> bool {
        self.kind == Kind::Write
    }

    /// The number of calls that it counts as under an agreement's quota.
    pub fn counts_as(&self, is_relayed: bool) -> u32 {
        u32::from(!(self.quota_free || is_relayed && self.quota_free_if_relayed))
    }

    /// True for a write that may have taken effect though its call broke off, and whose author only the audit log names.
    /// Hits and feed positions, which partners write too, name their caller themselves.
    pub fn may_have_changed(&self) -> bool {
        !self.is_read() && !self.roles.contains(&Role::Partner)
    }
}

const READERS: &[Role] = &[Role::Bureau, Role::Search, Role::SearchOpen, Role::Partner];
const DOMESTIC: &[Role] = &[Role::Bureau, Role::Search, Role::SearchOpen];
const BUREAU: &[Role] = &[Role::Bureau];
const POLICY: &[Role] = &[Role::Policy];
const PARTNER: &[Role] = &[Role::Partner];
const PURGERS: &[Role] = &[Role::Partner, Role::Policy];
const SUBJECT_ACCESS: &[Role] = &[Role::SubjectAccess];
const AUDIT_READERS: &[Role] = &[Role::Auditor, Role::SubjectAccess];
const LOG_READERS: &[Role] = &[Role::Auditor, Role::SubjectAccess, Role::Policy];
const AUDITOR: &[Role] = &[Role::Auditor];
const RULE_READERS: &[Role] = &[Role::Policy, Role::Bureau, Role::Search, Role::SearchOpen];
const SOURCE_READERS: &[Role] = &[Role::Policy, Role::Operator, Role::Bureau, Role::Search, Role::SearchOpen];
const CLOSERS: &[Role] = &[Role::Policy, Role::Operator, Role::Bureau];
const OPERATOR: &[Role] = &[Role::Operator];
/// Every role but that of a node.
pub const CALLERS: &[Role] = &[
    Role::Operator,
    Role::Bureau,
    Role::Search,
    Role::SearchOpen,
    Role::Partner,
    Role::Auditor,
    Role::Policy,
    Role::SubjectAccess,
];
const COUNTERS: &[Role] = &[Role::Bureau, Role::Policy];

macro_rules! declare {
    ($($service:ident {
        $($method:ident($request:tt) -> $reply:tt = $handler:ident, $name:literal, $kind:ident, $roles:ident
            $(, $path:literal)? $([$($property:ident),+])?;)*
    })*) => {
        $($(impl Declared for row_message!($request) {
            const OPERATION: &'static Operation = &Operation {
                request: row_message!(name of $request),
                $(http_path: Some($path),)?
                $($($property: true,)+)?
                ..Operation::new(
                    concat!("/alertstore.v1.", stringify!($service), "/", stringify!($method)),
                    $name,
                    Kind::$kind,
                    $roles,
                )
            };
            type Reply = row_message!($reply);
        })*)*

        /// Every operation.
        pub static ALL: &[&Operation] = &[$($(<row_message!($request)>::OPERATION,)*)*];
    };
}

operation_table!(declare);

/// The name of the message in an audit record's `asked`. `None` for a record of the node's own work, and for an
/// operation of a later release.
pub fn audited_request(record: &pb::AuditRecord) -> Option<&'static str> {
    // A call to another store has the request of the operation that it calls there.
    let name = record.operation.strip_prefix("live-").unwrap_or(&record.operation);
    // Operations that share a name store the request of the first.
    let operation = ALL.iter().find(|operation| operation.name == name)?;
    if operation.is::<pb::PutSourceRequest>() && is_source_gap(&record.asked) {
        return Some(pb::PutSourceGapRequest::OPERATION.request);
    }
    Some(operation.request)
}

/// Records of releases 0.4.0 and 0.5.0 name a `PutSourceGapRequest` "put-source" too. A `PutSourceRequest` cannot hold
/// its fields `missing`, `entries` and `sync`, and a gap request has `missing` or `sync`.
fn is_source_gap(asked: &[u8]) -> bool {
    <pb::PutSourceGapRequest as prost::Message>::decode(asked).is_ok_and(|gap| gap.missing > 0 || gap.sync.is_some())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use prost::Message;

    use super::*;

    #[test]
    fn the_table_has_every_public_method_of_the_contract_with_its_request() {
        // These have no context: nodes call the first two, clients find nodes with the third, and the last only carries
        // other calls.
        let apart = ["RaftService", "PeerLinkService", "TopologyService", "MultiplexService"];
        let contract = prost_types::FileDescriptorSet::decode(alert_proto::DESCRIPTOR_SET).unwrap();
        let messages = Vec::from_iter(contract.file.iter().flat_map(|file| &file.message_type));
        let name = |qualified: &str| qualified.rsplit('.').next().unwrap().to_owned();
        let mut declared = BTreeSet::new();
        for service in contract.file.iter().flat_map(|file| &file.service).filter(|it| !apart.contains(&it.name())) {
            for method in &service.method {
                let path = format!("/alertstore.v1.{}/{}", service.name(), method.name());
                let reply = messages.iter().find(|it| it.name() == name(method.output_type())).unwrap();
                let is_answer = |field: &&prost_types::FieldDescriptorProto| field.name() == "answer";
                assert_eq!(reply.field.iter().find(is_answer).unwrap().type_name(), ".alertstore.v1.AnswerContext");
                declared.insert((path, name(method.input_type())));
            }
        }
        assert_eq!(declared, ALL.iter().map(|it| (it.method.to_owned(), it.request.to_owned())).collect());
    }

    #[test]
    fn an_operator_an_auditor_and_a_node_open_no_call_on_alerts() {
        for operation in ALL.iter().filter(|operation| operation.method.contains("AlertService")) {
            for role in [Role::Operator, Role::Auditor, Role::Node, Role::Policy, Role::SubjectAccess] {
                assert!(!operation.roles.contains(&role), "{} {role:?}", operation.name);
            }
        }
    }

    #[test]
    fn partners_open_what_they_may_and_no_more() {
        let open = ALL.iter().filter(|it| it.roles.contains(&Role::Partner)).map(|it| it.name);
        let expected = "get list export get-attachment search search-batch watch-list watch acknowledge-feed report-hit \
            converse-hit get-hit list-hits get-purge-order confirm-purge get-terms get-digest get-links \
            report-comparison get-inbox list-erasures list-hit-changes list-recent-hits get-hit-deliveries \
            register-copy confirm-copy-purge who-am-i";
        assert_eq!(BTreeSet::from_iter(open), expected.split(' ').collect());
    }

    #[test]
    fn no_call_about_hits_counts_against_an_agreement() {
        let of_partners = ALL.iter().filter(|it| it.roles.contains(&Role::Partner));
        let about_hits = of_partners.filter(|it| it.name.contains("hit") || it.name.contains("inbox"));
        assert_eq!(Vec::from_iter(about_hits.map(|it| it.counts_as(false))), [0; 8]);
    }

    #[test]
    fn of_a_change_that_broke_off_the_audit_log_tells_unless_partners_make_it() {
        let may_have_changed = |name| ALL.iter().find(|it| it.name == name).unwrap().may_have_changed();
        assert!(["create", "import", "put-rules", "put-agreement"].into_iter().all(may_have_changed));
        assert!(!["search", "export", "report-hit", "acknowledge-feed"].into_iter().any(may_have_changed));
    }
}
