//! The state's column families and their key formats. This one file describes the layout on disk, and golden tests
//! detect any change to it.

use super::ViewError;
use crate::alert::{AlertId, attachment::ContentHash};

/// The storage layout of release 0.1.0, and the oldest one that can be migrated.
pub const FIRST_LAYOUT_VERSION: u32 = 5;
/// The storage layout that this release writes. Each migration adds one.
pub const LAYOUT_VERSION: u32 = FIRST_LAYOUT_VERSION + super::MIGRATIONS.len() as u32;

macro_rules! families {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, $primary:literal;)*) => {
        /// A column family of the state.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Family { $($(#[$doc])* $variant,)* }

        impl Family {
            /// Every family.
            pub const ALL: &[Family] = &[$(Family::$variant,)*];

            /// Its name on disk.
            pub const fn name(self) -> &'static str {
                match self { $(Family::$variant => $name,)* }
            }

            /// True when all of it counts in the state hash. Indexes do not: they follow from the alerts and are rebuilt
            /// under new normalisers at each node's own pace.
            pub const fn is_primary(self) -> bool {
                match self { $(Family::$variant => $primary,)* }
            }
        }
    };
}

families! {
    /// Alert id -> the current version of the record.
    Alerts = "alerts", true;
    /// What hangs on an alert: (alert id, 'l', link id) -> link; (link id) -> link; (parent id, 'c', child id) and
    /// (blocking id, 'w', waiting id) -> nothing.
    Links = "links", true;
    /// (alert id, version) -> a version that was superseded.
    History = "history", true;
    /// Revision -> when and what changed: the feed.
    Changes = "changes", true;
    /// (time, kind, alert id, discriminator) -> nothing: what falls due when.
    Expiry = "expiry", true;
    /// ('a', caller, session, sequence) -> the kept answer; ('f', caller, session) -> sequences that are closed;
    /// ('t', time, ...) -> when an answer may go; ('s', time, caller, session) -> when a session was last closed.
    Requests = "requests", true;
    /// Hash of (owner, source system, reference) -> alert id and source version; stays after a deletion.
    Sources = "sources", true;
    /// Hit id -> hit; (alert id, hit id) -> the country that reported it, nothing once it is answered; until then also
    /// (party, authority, hit id) -> nothing.
    Hits = "hits", true;
    /// Agreement id -> agreement.
    Agreements = "agreements", true;
    /// Rule kind -> the rules in force; (kind, 'n') -> those that wait for their index; 's' -> the source records.
    Rules = "rules", true;
    /// Identifier, with look-alikes folded.
    Number = "number", false;
    /// (normaliser, partition, alert id) -> the alert's names, from which the name index in memory is built.
    Names = "names", false;
    /// (alert id, content hash, chunk number) -> a chunk of an attachment; (alert id, content hash) -> that all of it is
    /// there.
    Attachments = "attachments", true;
    /// Single values: applied index, membership, revision, time, hash, counters, labels.
    Sys = "sys", false;
    /// Indexes and counters by label, and indexes of hits. See [`catalogue`](super::catalogue).
    Catalogue = "catalogue", false;
}

/// The column families of the name index of layout 5. Opening a database for writing drops them.
pub const RETIRED: &[&str] = &["born", "name_day", "name_pair", "name_one", "lexicon"];

/// Keys of [`Family::Sys`].
pub mod sys {
    /// The state machine's own counters (`state::Meta`), in each batch.
    pub const META: &[u8] = b"meta";
    /// What consensus needs (`applied`, membership), written by the node in the same batch.
    pub const RAFT: &[u8] = b"raft";
    /// Prefix: label id (4 bytes, big-endian) -> label.
    pub const LABEL_BY_ID: &[u8] = b"l/";
    /// Prefix: BLAKE3 of the label's bytes -> label id.
    pub const LABEL_BY_HASH: &[u8] = b"h/";
    /// Prefix: (agreement, caller) -> how far that caller's copy is.
    pub const FEED_ACK: &[u8] = b"f/";
    /// Prefix: node id -> the newest anchor of its audit log.
    pub const AUDIT_ANCHOR: &[u8] = b"a/";
    /// Prefix: (node id, replicated time) -> an anchor that is kept.
    pub const AUDIT_ANCHORS: &[u8] = b"A/";
    /// Prefix: erasure list, by revision; after a restore also (revision, alert id), for what that state never held.
    pub const ERASED: &[u8] = b"e/";
    /// With the revision of an erasure: the alert's id, and the labels of its versions.
    pub const ERASED_LABELS: &[u8] = b"E/";
    /// The level of commands that the store uses; absent = 0.
    pub const COMMAND_LEVEL: &[u8] = b"level";
    /// The epoch, written when the store is restored from a backup; absent = 1. It reaches other nodes with the snapshot
    /// that they join by.
    pub const EPOCH: &[u8] = b"epoch";
    /// Where this epoch left the one before. Written with [`EPOCH`], except by releases before 0.3.0.
    pub const FORK: &[u8] = b"fork";
    /// The period whose writes may be lost. Not in the state hash, because a restore writes it at any feature version.
    pub const LOSS: &[u8] = b"loss";
    /// How far this node has built the index of the next normaliser: a node's own, no part of what is replicated.
    pub const INDEX_BUILD: &[u8] = b"index";
    /// Prefix: id of a node that is or was a member (8 bytes, big-endian) -> incarnation of its data directory. Written
    /// by the node with each membership; never removed, so that no id is used twice.
    pub const USED_NODE_ID: &[u8] = b"n/";
    /// What restores and recoveries knew of members beyond the restored state. Not in the state hash.
    pub const LEFT_BEHIND: &[u8] = b"behind";

    /// The time before which audit records are retired.
    pub const AUDIT_RETIRED: &[u8] = b"retired";
    /// This node's state hash at the last `MarkHash`. Local to the node.
    pub const HASH_MARK: &[u8] = b"mark";
    /// Present while this node's last marked hash differs from the confirmed one. Local to the node.
    pub const DIVERGED: &[u8] = b"diverged";
    /// See `Command::DoubtHash`. Not in the state hash.
    pub const HASH_IN_DOUBT: &[u8] = b"doubt";
    /// Why this node's data is taken for corrupt. Local to the node.
    pub const CORRUPT: &[u8] = b"corrupt";
    /// The storage layout of this database; absent = [`FIRST_LAYOUT_VERSION`](super::FIRST_LAYOUT_VERSION). Every release
    /// must keep this key and its encoding.
    pub const LAYOUT: &[u8] = b"layout";
    /// The queues of the audit outbox. It is transient, and not in the state hash.
    pub const OUTBOX_QUEUES: &[u8] = b"outbox";
    /// Prefix: (node id, number) -> an item of the audit outbox. It sorts last, so no scan meets its tombstones.
    pub const OUTBOX_ITEM: &[u8] = b"z/";
    /// No key of `expiry` is lower. A scan from here skips the tombstones of a mass expiry. Not in the state hash.
    pub const DUE_FROM: &[u8] = b"due";
    /// Where an interrupted migration resumes.
    pub const MIGRATION: &[u8] = b"migration";

    /// Prefixes of what the commands of the log alone make.
    pub const REPLICATED: [&[u8]; 9] = [
        LABEL_BY_ID,
        LABEL_BY_HASH,
        FEED_ACK,
        AUDIT_ANCHOR,
        AUDIT_ANCHORS,
        ERASED,
        ERASED_LABELS,
        COMMAND_LEVEL,
        AUDIT_RETIRED,
    ];

    /// A key under [`USED_NODE_ID`].
    pub fn used_node_id(node_id: u64) -> Vec<u8> {
        [USED_NODE_ID, &node_id.to_be_bytes()].concat()
    }
}

/// True when an entry counts in the state hash: what follows from the log alone and from nothing else that counts.
pub fn is_hashed(family: Family, key: &[u8]) -> bool {
    family.is_primary() || (family == Family::Sys && sys::REPLICATED.iter().any(|prefix| key.starts_with(prefix)))
}

/// Joins parts into one key. Variable-length parts must be closed by [`text`].
pub fn key(parts: &[&[u8]]) -> Vec<u8> {
    parts.concat()
}

/// A variable-length text inside a key: closed by a zero byte, which texts must not contain (validation refuses it).
pub fn text(value: &str) -> Vec<u8> {
    let mut bytes: Vec<u8> = value.bytes().filter(|&byte| byte != 0).collect();
    bytes.push(0);
    bytes
}

/// [`Family::History`].
pub fn history(id: AlertId, version: u64) -> Vec<u8> {
    key(&[id.as_bytes(), &version.to_be_bytes()])
}

/// [`Family::Changes`]. One revision changes one alert.
pub fn change(revision: u64) -> Vec<u8> {
    revision.to_be_bytes().to_vec()
}

/// [`Family::Sources`]: the first 16 bytes of BLAKE3, so that nothing readable is left when an alert is erased.
/// The owner is its canonical party and its authority: each numbers its records as it likes.
pub fn source(party: &str, authority: &str, system: &str, reference: &str) -> Vec<u8> {
    blake3::hash(&key(&[&text(party), &text(authority), &text(system), &text(reference)])).as_bytes()[..16].to_vec()
}

/// What hangs on an alert in [`Family::Links`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Hanging {
    /// A link to another alert.
    Link = b'l',
    /// An alert that ends with this one.
    Child = b'c',
    /// An alert that the compatibility rules hold back because of this one.
    Waiting = b'w',
}

/// [`Family::Links`]: prefix of all that hangs on `id` in one way.
pub fn hanging_prefix(id: AlertId, how: Hanging) -> Vec<u8> {
    key(&[id.as_bytes(), &[how as u8]])
}

/// [`Family::Links`]: `other` hangs on `id`.
pub fn hanging(id: AlertId, how: Hanging, other: AlertId) -> Vec<u8> {
    key(&[id.as_bytes(), &[how as u8], other.as_bytes()])
}

/// [`Family::Links`]: the link itself.
pub fn link(id: AlertId) -> Vec<u8> {
    id.as_bytes().to_vec()
}

/// [`Family::Hits`]: the hit itself.
pub fn hit(id: AlertId) -> Vec<u8> {
    key(&[b"h", id.as_bytes()])
}

/// [`Family::Hits`]: hits of one alert.
pub fn hit_of_alert(alert: AlertId, hit: AlertId) -> Vec<u8> {
    key(&[b"a", alert.as_bytes(), hit.as_bytes()])
}

/// [`Family::Hits`]: prefix of the unanswered hits that an authority reported, or that are on its alerts.
pub fn unanswered_hits(party: &str, authority: &str) -> Vec<u8> {
    key(&[b"u", &text(party), &text(authority)])
}

/// [`Family::Attachments`]: prefix of one attachment, and the mark that it is complete.
pub fn attachment(alert: AlertId, hash: &ContentHash) -> Vec<u8> {
    key(&[alert.as_bytes(), hash])
}

/// [`Family::Attachments`]: a chunk.
pub fn attachment_chunk(alert: AlertId, hash: &ContentHash, number: u32) -> Vec<u8> {
    key(&[alert.as_bytes(), hash, &number.to_be_bytes()])
}

/// [`Family::Agreements`].
pub fn agreement(id: &str) -> Vec<u8> {
    text(id)
}

/// [`Family::Rules`]: `pb::RuleKind` as a number.
pub fn rules(kind: i32) -> Vec<u8> {
    vec![kind as u8]
}

/// [`Family::Rules`]: rules of one kind that are decided and not yet in force.
pub fn next_rules(kind: i32) -> Vec<u8> {
    vec![kind as u8, b'n']
}

/// [`Family::Rules`]: the code of the home party; absent = GB.
pub const HOME: &[u8] = b"home";

/// [`Family::Rules`]: all sources that agreements govern, as one value.
pub const RECEIVED_SOURCES: &[u8] = b"received";

/// [`Family::Rules`]: the key in [`Family::Alerts`] at which the erasure of ended sources continues; absent = the first.
pub const SWEEP: &[u8] = b"sweep";

/// [`Family::Rules`]: prefix of an agreement's counts of late changes. The hour since 1970 follows (8 bytes, big-endian).
pub fn late_changes(agreement: &str) -> Vec<u8> {
    key(&[b"overdue/", &text(agreement)])
}

/// [`Family::Rules`]: the key in [`Family::Alerts`] at which the relabelling for purposes continues; absent = done.
pub const RELABEL: &[u8] = b"relabel";

/// [`Family::Rules`]: all revoked certificates, as one value.
pub const REVOKED: &[u8] = b"revoked";

/// [`Family::Rules`]: `pb::ExchangeRules`.
pub const EXCHANGE_RULES: &[u8] = b"exchange";

/// [`Family::Rules`]: prefix of the states of the followed sources. See [`of_source`].
pub const FOLLOWING: &[u8] = b"following/";

/// [`Family::Sources`]: prefix of a followed source's alerts. The source and the partner's id of the alert follow.
pub const MIRRORED: &[u8] = b"mirrored alerts/";

/// In `Sources`, with a source and the partner's id: what outlasts the records of a followed alert.
pub const LINEAGE: &[u8] = b"lineage of alerts/";

/// In `Rules`, with a source: the terms that its owner has stated.
pub(super) const OWNER_TERMS: &[u8] = b"owner terms/";

/// In `Sources`, with a source and the partner's id: why that alert is not stored.
pub(super) const MISSING: &[u8] = b"missing alerts/";

/// In `Sources`, with a source, the partner's id of either end, and the link's id: the owner's `pb::Link`.
pub(super) const MIRRORED_LINKS: &[u8] = b"mirrored links/";

/// In `Sources`, with an alert id: the hashes of the attachments that came from its owner.
pub(super) const OWNERS_ATTACHMENTS: &[u8] = b"owner's attachments/";

/// In `Rules`, with a source: its last comparison, and its latest removals.
pub(super) const CHECKS: &[u8] = b"checks/";

/// In `Rules`, with an agreement and a holder: the `pb::Comparison` that the holder has reported.
pub(super) const COMPARISONS: &[u8] = b"comparisons/";

/// In `Hits`, with a hit's id: its officer, and whose turn it is.
pub(super) const HIT_STATUS: &[u8] = b"s";

/// In `Hits`, with the hash of a document's number, an alert's id and a hit's id: the hit's traveller has that document.
pub(super) const TRAVELLER_DOCUMENTS: &[u8] = b"n";

/// In `Hits`, with its id: a `pb::Finding` without its searches.
pub(super) const FINDINGS: &[u8] = b"f";
/// In `Hits`, with a finding's id, a time and a hash: a `pb::CheckedSearch`.
pub(super) const FINDING_SEARCHES: &[u8] = b"g";
/// In `Hits`, with its id: an open finding. The value is [`DOUBT`] for a doubt, and otherwise empty.
pub(super) const OPEN_FINDINGS: &[u8] = b"o";
pub(super) const DOUBT: &[u8] = b"d";
/// In `Hits`, with an alert's id and a finding's id: the finding has a query that matches the alert.
pub(super) const FINDINGS_OF_ALERT: &[u8] = b"e";

/// In `Sources`, with a source, a subject key and an alert id: the subject of a blocked alert.
pub(super) const BLOCKED_SUBJECTS: &[u8] = b"blocked subjects/";

/// In `Sources`, with an alert id: its keys under [`BLOCKED_SUBJECTS`].
pub(super) const BLOCKED_ALERTS: &[u8] = b"blocked alerts/";

/// In `Sources`, with an alert id: its entry in the register of restrictions.
pub(super) const RESTRICTIONS: &[u8] = b"restrictions of alerts/";

/// In `Sources`, with the hash of a reference or a subject: the ids of the entries that have it.
pub(super) const RESTRICTION_INDEX: &[u8] = b"restriction index/";

/// In `Sources`, with an owner and a source: one of their alerts has been restricted.
pub(super) const RESTRICTED_SCOPES: &[u8] = b"restricted scopes/";

/// In `Rules`: the key in `Alerts` at which the migration of restrictions continues; absent = done.
pub(super) const UNREGISTERED_RESTRICTIONS: &[u8] = b"unregistered restrictions";

/// In `Sources`, with an alert id: the bureau's decisions about it. The next four belong to the same register.
pub(super) const DECISIONS: &[u8] = b"decisions about/";
/// In `Sources`, with an alert id: its decisions include a restriction.
pub(super) const RESTRICTED_ALERTS: &[u8] = b"restricted alerts/";
/// In `Sources`, with the hash of a reference, a subject or an order: the alerts whose decisions have it.
pub(super) const DECISION_INDEX: &[u8] = b"decision index/";
/// In `Sources`, with an owner: the categories that its decisions have concerned.
pub(super) const DECIDED_CATEGORIES: &[u8] = b"decided categories/";
/// In `Sources`, with an alert id: the migration has registered it ahead of its turn.
pub(super) const REGISTERED_EARLY: &[u8] = b"registered early/";
/// In `Rules`: the key in `Alerts` at which that migration continues; absent = done.
pub(super) const UNREGISTERED_DECISIONS: &[u8] = b"unregistered decisions";
/// In `Rules`: the last revision before feature version 6.
pub(super) const REGISTER_REVISION: &[u8] = b"revision before the register";

/// In `Sources`, with an alert id: its open review.
pub(super) const REVIEWS: &[u8] = b"reviews of decisions/";

/// In `Sources`, with an authority and an id: a run. With a side and an inverted revision too: the end of that range.
pub(super) const RUNS: &[u8] = b"runs of changes/";

/// In `Sources`, with the inverted first revision of a run: its key.
pub(super) const RUN_STARTS: &[u8] = b"runs by revision/";

/// In `Sources`, with an alert id: what an undo needs beside its history.
pub(super) const UNDO_NOTES: &[u8] = b"notes for an undo/";

/// In `Sources`, with the ids of an alert and of a draft that changes it: the version that the draft is based on.
pub(super) const DRAFT_CHANGES: &[u8] = b"draft changes/";

/// In `Rules`: the categories that need two officers; absent = none.
pub(super) const APPROVAL_RULE: &[u8] = b"approval rule";

/// In `Rules`, before a name: its `pb::AddedCaller`.
pub(super) const ADDED_CALLERS: &[u8] = b"added callers/";
/// In `Rules`: `sites::Sites`.
pub(super) const SITES: &[u8] = b"sites";
/// In `rules`, before the version of their removal: the callers that operators have removed. Feature version 6.
pub(super) const REMOVED_CALLERS: &[u8] = b"removed callers/";
/// In `rules`: see `Command::AwaitLoad`.
pub(super) const AWAITS_LOAD: &[u8] = b"awaits its load";
/// In `Rules`: a list of `sites::Report`.
pub(super) const UNCHECKED_SEARCHES: &[u8] = b"unchecked searches";
/// In `Rules`: `warnings::Acknowledgements`.
pub(super) const ACKNOWLEDGED_WARNINGS: &[u8] = b"acknowledged warnings";
/// In `Rules`: `pb::OfficerPolicy`; absent = none.
pub(super) const OFFICER_POLICY: &[u8] = b"officer policy";
/// In `Rules`: the number of changes of those two; absent = 0.
pub(super) const CALLERS_VERSION: &[u8] = b"version of callers";

/// In `Rules`, before the hash of a gap: its `pb::AcceptedAuditGap`.
pub(super) const ACCEPTED_AUDIT_GAPS: &[u8] = b"accepted audit gaps/";
/// In `Rules`, before a node id and a time: that audit anchor is never thinned.
pub(super) const PINNED_ANCHORS: &[u8] = b"pinned anchors/";
/// In `Rules`, before an issuer, a zero byte and a subject: that officer's readable name.
pub(super) const OFFICER_NAMES: &[u8] = b"officer names/";

/// In `Rules`: the change limit; absent = none.
pub(super) const CHANGE_LIMIT: &[u8] = b"change limit";
/// In [`Family::Rules`], before the location of a directory store: its id.
pub(super) const STORE_ID: &[u8] = b"backup store/";
/// In `Rules`, with the id of an alert under review: how its submitter was verified.
pub(super) const SUBMITTERS: &[u8] = b"verified submitters/";
/// In `Rules`: the Raft ids of the removed members that must not rejoin, as one value.
pub(super) const BARRED: &[u8] = b"barred members";
/// In `Rules`: the machines and their settings. It replaces [`BARRED`].
pub(super) const LAYOUT: &[u8] = b"layout";
/// In `Rules`: the maintenance leases, as one value.
pub(super) const LEASES: &[u8] = b"leases";
/// In `Rules`, before the hash of a holder: its latest certificate.
pub(super) const CALLER_CERTIFICATES: &[u8] = b"latest certificate/";

/// In `Rules`: the alert at which the migration of decisions continues; absent = done.
pub(super) const UNBOUND_DECISIONS: &[u8] = b"unbound decisions";

/// [`Family::Hits`]: prefix of the hits whose exchange with a source is not finished. The source and the hit id follow.
pub const OPEN_DELIVERIES: &[u8] = b"p";

/// [`Family::Hits`]: prefix of the position in each source's list of changed hits.
pub const HIT_CURSOR: &[u8] = b"c";

/// A prefix, followed by the name of a live or followed source.
pub fn of_source(prefix: &[u8], source: &str) -> Vec<u8> {
    key(&[prefix, &text(&source.to_ascii_lowercase())])
}

/// [`Family::Hits`]: the delivery of a hit to the alert's owner.
pub fn delivery(hit: AlertId) -> Vec<u8> {
    key(&[DELIVERIES, hit.as_bytes()])
}

pub(super) const DELIVERIES: &[u8] = b"d";

/// [`Family::Rules`]: an agreement's [`ClusterQuota`](super::ClusterQuota).
pub(super) fn cluster_quota(agreement: &str) -> Vec<u8> {
    key(&[b"quota/", &text(agreement)])
}

/// [`Family::Rules`]: the registered copies under an agreement, as one value.
pub fn copies(agreement: &str) -> Vec<u8> {
    key(&[b"copies/", &text(agreement)])
}

/// [`Family::Rules`]: all source records, as one value.
pub const SOURCE_RECORDS: &[u8] = b"s";

/// What falls due; part of the key of [`Family::Expiry`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Due {
    /// A scheduled alert becomes active.
    Activate = 1,
    /// An active alert ends.
    Expire = 2,
    /// A restriction or a local effect begins or ends: another label may count, or another action.
    Restriction = 3,
    /// The history of a deleted alert goes.
    PurgeHistory = 4,
    /// A hit on the alert of a live source goes. The key has the hit's id.
    PurgeHit = 5,
    /// A closed finding goes. The key has the finding's id. Feature version 6.
    PurgeFinding = 6,
}

impl Due {
    fn from_byte(byte: u8) -> Option<Self> {
        [Self::Activate, Self::Expire, Self::Restriction, Self::PurgeHistory, Self::PurgeHit, Self::PurgeFinding]
            .into_iter()
            .find(|due| *due as u8 == byte)
    }
}

/// [`Family::Expiry`]: sorted by time.
pub fn due(at_ms: u64, due: Due, id: AlertId) -> Vec<u8> {
    key(&[&at_ms.to_be_bytes(), &[due as u8], id.as_bytes()])
}

/// What [`due`] made a key of.
pub fn parse_due(key: &[u8]) -> Result<(u64, Due, AlertId), ViewError> {
    let parsed = (|| {
        let (at_ms, rest) = key.split_first_chunk::<8>()?;
        let (due, id) = rest.split_first()?;
        Some((u64::from_be_bytes(*at_ms), Due::from_byte(*due)?, AlertId::from_slice(id)?))
    })();
    parsed.ok_or_else(|| ViewError("cannot parse a key in column family 'expiry'".into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_layout_on_disk_does_not_change() {
        let id = AlertId::from_bytes([7; 16]);
        assert_eq!(history(id, 258)[16..], [0, 0, 0, 0, 0, 0, 1, 2]);
        assert_eq!(source("GB", "met", "A", "b"), blake3::hash(b"GB\0met\0A\0b\0").as_bytes()[..16]);
        assert_eq!(hanging(id, Hanging::Child, id)[15..18], [7, b'c', 7]);
        assert_eq!(unanswered_hits("GB", "met"), b"uGB\0met\0");
        assert_eq!(due(1, Due::Expire, id)[..9], [0, 0, 0, 0, 0, 0, 0, 1, 2]);
        assert_eq!(parse_due(&due(1, Due::Expire, id)).unwrap(), (1, Due::Expire, id));
        let names: Vec<_> = Family::ALL.iter().map(|family| family.name()).collect();
        assert_eq!(
            names.join(" "),
            "alerts links history changes expiry requests sources hits agreements rules number names \
             attachments sys catalogue"
        );
    }
}
