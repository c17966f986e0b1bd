//! Limits on the files that `alertctl` reads. Together with those of `alert-formats` they keep it below 200 MB.

const KIB: usize = 1024;
const MIB: usize = 1024 * KIB;

/// The limits of a file with one JSON message.
#[derive(Clone, Copy)]
pub struct Document {
    pub bytes_max: usize,
    /// List entries in total.
    pub entries_max: usize,
}

/// An alert, an agreement or a hit report. The store takes 256 KiB of each, encoded.
pub const RECORD: Document = Document { bytes_max: 16 * MIB, entries_max: 32 * 1024 };
/// One kind of rules. The store takes 1 MiB, encoded.
pub const RULES: Document = Document { bytes_max: 16 * MIB, entries_max: 256 * 1024 };
/// Audit anchors: one per node and hour, for four years.
pub const ANCHORS: Document = Document { bytes_max: 40 * MIB, entries_max: 256 * 1024 };
/// A file of an audit log. A node starts a new file after 64 MiB.
pub const AUDIT_FILE_BYTES_MAX: usize = 128 * MIB;
/// A configuration file, certificate, key or node identity.
pub const SETTINGS_BYTES_MAX: usize = MIB;

/// Estimated memory of the import records that have been read and not yet reported.
pub const IMPORT_IN_FLIGHT_BYTES: usize = 32 * MIB;
/// Estimated memory of one import record, apart from its text and list entries.
pub const IMPORT_RECORD_BYTES: usize = 4 * KIB;
/// Estimated memory of one list entry.
pub const IMPORT_ENTRY_BYTES: usize = KIB;
/// Alerts that are queued for the cluster.
pub const IMPORT_READ_AHEAD: usize = 1024;
/// Concurrent previews of `import --check`, so that the node works while the next is read and sent.
pub const CHECK_BATCHES_IN_FLIGHT: usize = 3;
/// Concurrent validation calls of `import --check`.
pub const CHECK_CALLS_IN_FLIGHT: usize = 32;
/// Concurrent calls of `sync` that renew, cancel or revive an alert.
pub const SYNC_CALLS_IN_FLIGHT: usize = 32;
/// Further attempts of `sync` to write an entry, each without the fields that the store rejected.
pub const SYNC_REPAIRS_MAX: usize = 4;
/// Rejected entries that a sync prints.
pub const SYNC_REJECTIONS_SHOWN_MAX: usize = 100;
/// An import stops if it has rejected this many records and accepted none.
pub const REJECTED_AT_START_MAX: u64 = 100;
/// Errors or warnings of one kind that an import prints.
pub const SHOWN_PER_KIND_MAX: u64 = 10;
/// Kinds of errors and warnings that an import prints.
pub const SHOWN_KINDS_MAX: usize = 100;

/// References beyond this size are kept, as hashes, in an anonymous temporary file.
pub const REFERENCES_IN_MEMORY_BYTES: usize = 4 * MIB;
/// Deeper JSON is written to the rejects file as a string, because JSON parsers limit the depth.
pub const REJECT_DEPTH_MAX: usize = 64;
/// Keys of one entry of a rejects file, or of its row.
pub const REJECT_KEYS_MAX: usize = 32 * 1024;
