//! The state machine: `apply(view, batch) -> effects`, the same on every node.
//!
//! * [`family`]: the column families and their keys
//! * [`View`]: read access to them
//! * [`command`]: the commands in the Raft log
//! * [`apply`]: executes commands; the handlers are in `commands`
//! * [`read_agreement`] and similar functions: typed reads for the rest of the node

mod alerts;
mod apply;
pub mod approval;
mod audit;
pub mod audit_review;
pub mod caller_certificates;
pub mod callers;
pub mod catalogue;
pub mod command;
mod commands;
mod context;
mod decisions;
mod due;
mod erasures;
pub mod exchange;
pub mod family;
mod feed;
pub mod findings;
mod hash_check;
mod held;
mod indexing;
pub mod layout;
pub mod leases;
mod level;
mod loss;
mod meta;
mod migration;
mod origin;
pub mod outbox;
pub mod prepared;
pub mod preview;
mod purposes;
mod quota;
pub mod register;
pub mod repeat;
mod requests;
mod restrictions;
mod revocations;
pub mod rewind;
mod rules;
pub mod runs;
mod sharing;
pub mod sites;
mod stores;
mod submitters;
#[cfg(test)]
mod tests;
mod view;
pub mod warnings;
mod writer;

pub use alerts::read_version;
pub(crate) use alerts::scan_versions;
pub use apply::{Effects, apply};
pub use audit::{Retirement, read_anchored_nodes, read_audit_anchors, read_first_audit_anchor, read_retirement};
pub use commands::{
    amend::PARENT_EXTENDED,
    attachments::{read_attachment, read_attachment_chunk},
    hit_notices::Notified,
    hit_status::HitStatus,
    hits::{Hits, count_overdue_hits, hit_subject, hits_with_document, is_cleared, is_overdue, read_hit, scan_hits},
    links::read_links_of,
    notice_messages::is_same_message,
    policy::{read_agreement, read_agreements},
    purge::purge_order,
    received::read_received_sources,
    sources::{awaits_load, read_source_records},
    upsert::read_source,
};
pub use decisions::{Review, scan_reviews};
pub use due::{next_due_ms, urgent_items};
pub use erasures::{Erasure, erase_again, read_erasures, read_erasures_after, scan_erased_labels};
pub use feed::{
    Acknowledgement, Change, FeedEntries, FeedEntry, compactable_before, read_acknowledgement, read_acknowledgements,
};
pub use hash_check::{Divergence, HashMark, is_hash_in_doubt, read_divergence, read_hash_mark};
pub use indexing::{IndexBuild, IndexWork, index_families, index_work, normaliser_in_force};
pub use level::{
    AGREEMENT_DUTIES_LEVEL, APPROVAL_LEVEL, AUDIT_GROUPS_LEVEL, AUDIT_REVIEW_LEVEL, CALLERS_LEVEL, CLUSTER_QUOTA_LEVEL,
    COMMAND_LEVEL, DIFFERENCES_LEVEL, EXCHANGE_LEVEL, FINDINGS_LEVEL, FLOOR_LEVEL, LAYOUT_LEVEL, LIST_WATCH_LEVEL,
    MACHINE_ID_LEVEL, OUTBOX_LEVEL, OWNERS_RECORD_LEVEL, REGISTER_LEVEL, RESTRICTIONS_LEVEL, REVERT_LEVEL, RUNS_LEVEL,
    SAVED_EVENTS_LEVEL, SITES_LEVEL, SOURCE_GAPS_LEVEL, SOURCE_RECORDS_LEVEL, WARNINGS_LEVEL, read_command_level,
};
pub use loss::{Loss, has_changed_after, read_loss};
pub use meta::Meta;
pub use migration::{MIGRATIONS, Migration, MigrationStep, estimate_name_entries, read_layout};
pub use origin::{Origin, read_reference};
pub use quota::ClusterQuota;
pub use requests::done_before;
pub use restrictions::is_migrating as is_registering_restrictions;
pub use revocations::{Revoked, read_barred, read_revoked};
pub use rules::{
    RULE_KINDS, RuleCache, founding, founding_for, is_founded, read_home, read_next_profile, read_rule_document,
    read_rules, rule_kind,
};
pub use sharing::{count_late_copies, read_late_changes};
pub use stores::read_store_id;
pub use view::{Cursor, MemoryView, Overlay, View, ViewError, Write, scan_from, scan_prefix};
pub use writer::{Caches, entry_hash, full_hash, read_label};

/// The length of the UTC days that counters and quotas use.
pub const DAY_MS: u64 = 86_400_000;
