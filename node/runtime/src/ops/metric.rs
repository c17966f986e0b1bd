//! Every metric of the node, by name. Dashboards and alert rules are checked against this list.

macro_rules! metrics {
    ($($(#[doc = $doc:literal])+ $constant:ident: $kind:ident = $name:literal;)*) => {
        $($(#[doc = $doc])+ pub const $constant: &str = $name;)*

        /// Name, kind and meaning of every metric.
        pub const ALL: &[(&str, &str, &str)] = &[$(($name, stringify!($kind), concat!($($doc),+)),)*];

        #[cfg(test)]
        const CONSTANTS: &[&str] = &[$(stringify!($constant)),*];

        /// Tells the recorder what each metric means.
        pub fn describe() {
            $(describe::$kind!($name, concat!($($doc),+));)*
        }
    };
}

/// `metrics` describes by macros of other names than it records with.
mod describe {
    pub use metrics::{describe_counter as counter, describe_gauge as gauge, describe_histogram as histogram};
}

metrics! {
    /// Public calls, by method and gRPC code.
    CALLS: counter = "alertstore_calls_total";
    /// Latency of public calls, from arrival to response, in seconds, by method.
    CALL_SECONDS: histogram = "alertstore_call_seconds";
    /// Histogram of the latency of public calls, in seconds, by method.
    CALL_DURATION: histogram = "alertstore_call_duration_seconds";
    /// Public calls rejected, by method and error code (see docs/errors.md).
    REFUSALS: counter = "alertstore_refusals_total";
    /// Calls whose officer's token was valid.
    TOKENS_VERIFIED: counter = "alertstore_officer_tokens_verified_total";
    /// Searches, by outcome: "complete"; "older" (from older data that the caller accepted); "incomplete" (a gap, a
    /// source that did not answer, or no quorum); "truncated" (too broad, or for a source closed to the caller);
    /// "failed" (an error of the store); "unready" (NODE_NOT_READY or STOPPING); "rejected" (bad input, no right, a
    /// quota, or a partner's overload). Each query of a batch and each retry counts.
    SEARCHES: counter = "alertstore_searches_total";
    /// Histogram of the latency of answered searches, in seconds, without batches and partners.
    SEARCH_DURATION: histogram = "alertstore_search_duration_seconds";
    /// Connections whose TLS handshake failed, by port.
    HANDSHAKE_FAILURES: counter = "alertstore_handshake_failures_total";
    /// Calls received on multiplexed streams.
    MULTIPLEXED_CALLS: counter = "alertstore_multiplexed_calls_total";
    /// Frames received on multiplexed streams.
    MULTIPLEXED_FRAMES: counter = "alertstore_multiplexed_frames_total";
    /// Configured limits, by name.
    LIMIT: gauge = "alertstore_limit";
    /// Calls in flight, by class.
    UNDER_WAY: gauge = "alertstore_calls_under_way";
    /// Memory reserved for large requests, in bytes.
    REQUEST_BYTES: gauge = "alertstore_request_bytes";
    /// Jobs waiting for a thread, by class.
    WORK_WAITING: gauge = "alertstore_work_waiting";
    /// Calls and connections rejected because the node is overloaded, by class.
    OVERLOADS: counter = "alertstore_overloads_total";
    /// Calls rejected because a quota is exhausted, by quota ("caller" or "agreement").
    QUOTA_REFUSALS: counter = "alertstore_quota_refusals_total";
    /// The used part of an agreement's daily quota, from 0 to 1: this node's or the cluster's, whichever is higher.
    QUOTA_USED: gauge = "alertstore_quota_used_ratio";
    /// ReadIndex requests sent for reads and to bound this node's staleness; one serves all waiting reads.
    READ_PROBES: counter = "alertstore_read_probes_total";
    /// Last log index applied on this node.
    APPLIED_INDEX: gauge = "alertstore_applied_index";
    /// Revision of the state machine.
    REVISION: gauge = "alertstore_revision";
    /// 1 while this node does not serve because its state is corrupt or differs from the majority's.
    STATE_DAMAGED: gauge = "alertstore_state_damaged";
    /// 1 on the leader while the voters' state hashes differ and none has a majority.
    HASH_DISAGREEMENT: gauge = "alertstore_state_hash_disagreement";
    /// Scrubs of the whole state that found no damage.
    SCRUBS: counter = "alertstore_scrubs_total";
    /// 1 while the replicated time is held after a clock jump, or is ahead of this node's clock.
    TIME_WRONG: gauge = "alertstore_replicated_time_wrong";
    /// Current term.
    TERM: gauge = "alertstore_term";
    /// 1 while this node is the leader.
    IS_LEADER: gauge = "alertstore_is_leader";
    /// Records, by state.
    ALERTS: gauge = "alertstore_alerts";
    /// Unanswered hits whose deadline has passed.
    HITS_OVERDUE: gauge = "alertstore_hits_overdue";
    /// Unanswered hits on foreign alerts that have not reached their owner.
    HITS_UNDELIVERED: gauge = "alertstore_hits_undelivered";
    /// Followed sources that searches report as incomplete.
    FOLLOWED_INCOMPLETE: gauge = "alertstore_followed_sources_incomplete";
    /// Tokens, cursors and receipts that were accepted under another token key than the first.
    OLD_TOKENS: counter = "alertstore_old_tokens_total";
    /// 1 from 30 days before an agreement's validity ends, until its renewal, its end or its purge deadline.
    AGREEMENT_LAPSING: gauge = "alertstore_agreement_lapsing";
    /// Followed alerts that a new export of their source no longer had, until a day after the latest.
    FOLLOWED_DROPPED: gauge = "alertstore_followed_alerts_dropped";
    /// Foreign alerts whose certificates or restrictions the gateway bureau must review.
    DECISIONS_TO_REVIEW: gauge = "alertstore_decisions_to_review";
    /// Copies for which a change has waited longer than the sharing timescale, by agreement.
    COPIES_LATE: gauge = "alertstore_copies_late";
    /// 1 while the proof of purge of an ended agreement or of a copy is overdue, by agreement.
    PURGE_OVERDUE: gauge = "alertstore_purge_overdue";
    /// Time of a source's last complete sync, in seconds since the Unix epoch, by source and authority.
    SOURCE_SYNCED: gauge = "alertstore_source_synced_seconds";
    /// Age at which a source is stale, in seconds, by source and authority; 0 = never.
    SOURCE_MAX_AGE: gauge = "alertstore_source_max_age_seconds";
    /// Calls to live sources, by source and outcome (see docs/live-sources.md).
    LIVE_SOURCE_CALLS: counter = "alertstore_live_source_calls_total";
    /// Histogram of the latency of calls to live sources, in seconds, by source.
    LIVE_SOURCE_DURATION: histogram = "alertstore_live_source_duration_seconds";
    /// Sequence number of the last durable audit record.
    AUDIT_SEQUENCE: gauge = "alertstore_audit_sequence";
    /// Upper bound on the staleness of this node's state, in seconds; infinite if no quorum has confirmed it.
    STATE_AGE: gauge = "alertstore_state_age_seconds";
    /// Replication lag in log entries, by member name; 0 on a node that is not the leader.
    MEMBER_LAG: gauge = "alertstore_member_lag_entries";
    /// 1 if a member is ready and this node reaches it, by member, member_site and member_kind ("voter", "learner").
    /// NaN while no quorum confirms this node, and for a former member.
    MEMBER_READY: gauge = "alertstore_member_ready";
    /// Round trip to a member, in seconds, by member, member_site and member_kind; NaN without a link.
    LINK_ROUND_TRIP: gauge = "alertstore_link_round_trip_seconds";
    /// Time for which the oldest write proposed here has waited to be committed and applied, in seconds; 0 while no
    /// quorum confirms this node.
    COMMIT_WAIT: gauge = "alertstore_commit_wait_seconds";
    /// Duration of an fsync of the Raft log, in seconds.
    LOG_SYNC_SECONDS: histogram = "alertstore_log_sync_seconds";
    /// Histogram of the duration of an fsync of the Raft log, in seconds.
    LOG_SYNC_DURATION: histogram = "alertstore_log_sync_duration_seconds";
    /// Duration of an fsync of the audit log, in seconds.
    AUDIT_SYNC_SECONDS: histogram = "alertstore_audit_sync_seconds";
    /// Histogram of the duration of an fsync of the audit log, in seconds.
    AUDIT_SYNC_DURATION: histogram = "alertstore_audit_sync_duration_seconds";
    /// Time spent so far on the current disk operation, in seconds, by log ("log", "state", "audit").
    DISK_WAIT: gauge = "alertstore_disk_wait_seconds";
    /// Free disk space, in bytes, by directory ("log", "state", "audit").
    DISK_FREE: gauge = "alertstore_disk_free_bytes";
    /// Free inodes, by directory; absent if the file system has no limit.
    DISK_FREE_INODES: gauge = "alertstore_disk_free_inodes";
    /// Free space below which a disk counts as nearly full, in bytes, by directory.
    DISK_RESERVE: gauge = "alertstore_disk_reserve_bytes";
    /// 1 while a disk is nearly full, by directory.
    DISK_LOW: gauge = "alertstore_disk_low";
    /// 1 on the leader while it refuses new alerts for lack of disk space.
    NEW_ALERTS_REFUSED: gauge = "alertstore_new_alerts_refused";
    /// File descriptors in use.
    OPEN_FILES: gauge = "alertstore_open_files";
    /// Limit on file descriptors.
    OPEN_FILES_MAX: gauge = "alertstore_open_files_max";
    /// Resident memory of the process, in bytes.
    MEMORY: gauge = "alertstore_memory_bytes";
    /// Memory of the machine, or the lower limit of the process's control group, in bytes.
    MEMORY_MAX: gauge = "alertstore_memory_max_bytes";
    /// Estimated memory of the name index, in bytes.
    NAME_INDEX_BYTES: gauge = "alertstore_name_index_bytes";
    /// Size of the state's files, in bytes.
    STATE_BYTES: gauge = "alertstore_state_bytes";
    /// Bytes of the state that compaction has yet to rewrite.
    COMPACTION_PENDING: gauge = "alertstore_compaction_pending_bytes";
    /// Expiry time of each certificate, CA, CRL and agreement, in seconds since the Unix epoch, by kind and name. Of
    /// the callers it has only the earliest.
    EXPIRES: gauge = "alertstore_expires_seconds";
    /// Expiry time of this node's certificate, in seconds since the Unix epoch.
    CERTIFICATE_EXPIRES: gauge = "alertstore_certificate_expires_seconds";
    /// Earliest expiry time in a CA's file, in seconds since the Unix epoch, by CA.
    CA_EXPIRES: gauge = "alertstore_ca_expires_seconds";
    /// Time at which a CA's CRL is due for an update, in seconds since the Unix epoch, by CA; infinite without a CRL.
    CRL_NEXT_UPDATE: gauge = "alertstore_crl_next_update_seconds";
    /// 1 if a CA's file also trusts the siblings of the issuing CA, as a chain file does, by CA.
    CA_TRUSTS_SIBLINGS: gauge = "alertstore_ca_trusts_siblings";
    /// 1 if the last reload failed, so that new certificates and revocations are not in force.
    RELOAD_FAILED: gauge = "alertstore_reload_failed";
    /// The state of each check of `/readyz`: 0 = passes or no longer applies, 1 = warning, 2 = fails.
    CHECK: gauge = "alertstore_check";
    /// Log lines lost because standard error was blocked or broken.
    STDERR_DROPPED: counter = "alertstore_stderr_dropped_lines_total";
    /// Repeated log lines that were counted in a summary instead of written.
    STDERR_SUPPRESSED: counter = "alertstore_stderr_suppressed_lines_total";
    /// Always 1; the labels member and member_site are this node's name and site.
    NODE_INFO: gauge = "alertstore_node_info";
    /// Always 1; the labels are the version and commit of alertd.
    BUILD_INFO: gauge = "alertstore_build_info";
    /// The cluster feature version in this node's state.
    FEATURE_VERSION: gauge = "alertstore_feature_version";
    /// The highest cluster feature version that this release supports.
    FEATURE_VERSION_SUPPORTED: gauge = "alertstore_feature_version_supported";
    /// Start time of the process, in seconds since the Unix epoch.
    START_TIME: gauge = "alertstore_start_time_seconds";
    /// Age of this node's last stored backup, in seconds, by kind ("scheduled", "remote"); infinite if there is none.
    BACKUP_AGE: gauge = "alertstore_backup_age_seconds";
    /// Time since the audit log was last copied completely to its store, in seconds; infinite before the first copy.
    AUDIT_ARCHIVE_AGE: gauge = "alertstore_audit_archive_age_seconds";
    /// Seconds of acknowledged writes that a restore from the backup store could lose now; infinite without a backup.
    RESTORE_LOSS: gauge = "alertstore_restore_loss_seconds";
    /// 1 while the store may have lost writes, and no operator has accepted that.
    POSSIBLE_LOSS: gauge = "alertstore_possible_loss";
    /// Failed attempts, by task ("backup", "log", "verify", "retention", "audit").
    BACKUP_FAILURES: counter = "alertstore_backup_failures_total";
    /// fsyncs of the Raft log.
    LOG_SYNCS: counter = "alertstore_log_syncs_total";
    /// Entries appended to the Raft log.
    LOG_ENTRIES: counter = "alertstore_log_entries_total";
    /// fsyncs of the audit log.
    AUDIT_SYNCS: counter = "alertstore_audit_syncs_total";
    /// 1 while /readyz reports ready.
    READY: gauge = "alertstore_ready";
    /// 2 = the node serves fresh data, 1 = only older data, 0 = no searches.
    READINESS: gauge = "alertstore_readiness";
    /// Search requests that were answered from older data. A message of a batch counts once.
    OLDER_SEARCHES: counter = "alertstore_older_searches_total";
    /// Searches of older data that were checked again, by result ("clear", "missed", "withdrawn", "changed",
    /// "unchecked").
    RECHECKS: counter = "alertstore_rechecks_total";
    /// 1 if this node has no vote, or if the other ready voters are a quorum.
    MAY_STOP: gauge = "alertstore_may_stop";
    /// Voters in the membership.
    VOTERS: gauge = "alertstore_voters";
    /// Time since the last successful round of a background task, in seconds, by task.
    TASK_SUCCESS_AGE: gauge = "alertstore_task_success_age_seconds";
}

#[cfg(test)]
mod tests {
    use std::{fs, path::Path};

    /// The text of every Rust file below `directory` but this one.
    fn code_below(directory: &Path) -> String {
        let paths = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
        paths.fold(String::new(), |text, path| {
            if path.is_dir() {
                text + &code_below(&path)
            } else if path.extension().is_some_and(|extension| extension == "rs") && !path.ends_with("ops/metric.rs") {
                text + &fs::read_to_string(path).unwrap()
            } else {
                text
            }
        })
    }

    #[test]
    fn every_metric_is_recorded_somewhere() {
        let folders = ["src", "../src", "../api/src", "../raft/src", "../storage/src"];
        let code = folders.map(|folder| code_below(Path::new(folder))).concat();
        for constant in super::CONSTANTS {
            let recorded = ["!(metric::", "!("].iter().any(|macro_end| {
                code.contains(&format!("{macro_end}{constant},")) || code.contains(&format!("{macro_end}{constant})"))
            });
            assert!(recorded, "nobody records {constant}");
        }
    }

    #[test]
    fn dashboard_and_alert_rules_name_metrics_that_there_are() {
        let deploy = Path::new("../../cluster-config/deploy");
        for file in ["prometheus-rules.yml", "grafana-dashboard.json"] {
            let text = fs::read_to_string(deploy.join(file)).unwrap();
            let is_part = |letter: char| letter.is_ascii_lowercase() || letter == '_';
            let named = text.match_indices("alertstore_").map(|(at, _)| {
                let name = &text[at..];
                let name = &name[..name.find(|letter| !is_part(letter)).unwrap_or(name.len())];
                name.trim_end_matches("_bucket").trim_end_matches("_count")
            });
            let mut count = 0;
            for name in named {
                assert!(super::ALL.iter().any(|(known, ..)| *known == name), "{file} names {name}");
                count += 1;
            }
            assert!(count > 10, "{file} names {count} metrics");
        }
    }

    /// Grafana's `$__rate_interval` is at least four times a query's `interval`, and a rate needs two samples.
    #[test]
    fn each_rate_of_the_dashboard_spans_two_scrapes_a_minute_apart() {
        let text = fs::read_to_string("../../cluster-config/deploy/grafana-dashboard.json").unwrap();
        for query in text.lines().filter(|it| it.contains("rate(")) {
            assert!(!query.contains("[1m]") && !query.contains("s])"), "{query}");
            assert!(!query.contains("$__rate_interval") || query.contains(r#""interval": "30s""#), "{query}");
        }
    }

    fn reference() -> String {
        let mut rows = Vec::from_iter(super::ALL.iter().map(|(name, kind, meaning)| {
            let is_summary = *kind == "histogram" && !name.ends_with(crate::ops::server::HISTOGRAM_SUFFIX);
            format!("| `{name}` | {} | {} |\n", if is_summary { "summary" } else { kind }, meaning.trim())
        }));
        rows.sort();
        format!(
            "# Metrics\n\n<!-- Generated from node/runtime/src/ops/metric.rs. Do not edit. -->\n\n\
             A node serves these at `/metrics`; see [monitoring](monitoring.md). A series with labels may appear only \
             with its first\nevent. Unlike a histogram, a summary cannot be aggregated across nodes.\n\n\
             | Metric | Type | Meaning |\n|---|---|---|\n{}",
            rows.concat()
        )
    }

    #[test]
    fn the_reference_page_is_up_to_date() {
        let (file, text) = ("../../docs/metrics.md", reference());
        if std::env::var_os("UPDATE_REFERENCE").is_some() {
            fs::write(file, &text).unwrap();
        }
        assert!(
            fs::read_to_string(file).is_ok_and(|published| published == text),
            "docs/metrics.md is out of date; run: \
             UPDATE_REFERENCE=1 .ci/cargo test -p alert-runtime -p workspace-features --lib reference"
        );
    }

    #[test]
    fn every_metric_has_a_name_of_its_own_and_a_meaning() {
        let mut names: Vec<_> = super::ALL
            .iter()
            .map(|(name, _, meaning)| {
                assert!(name.starts_with("alertstore_") && meaning.len() > 10, "{name}");
                *name
            })
            .collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), super::ALL.len());
    }
}
