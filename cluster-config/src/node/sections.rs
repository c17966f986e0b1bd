//! The fields of a node's configuration. Each field's type, default, bounds and documentation are defined here once.

use std::{net::SocketAddr, path::PathBuf};

use serde::{Deserialize, Serialize};

use super::{LiveSourceTls, NodeConfig};
use crate::{identity::IdentityRule, settings::settings};

settings! {
    /// The identity of this node and its cluster.
    required NodeSection {
        /// The cluster id. Nodes of another cluster are rejected. At most 63 lower-case letters, digits and hyphens.
        cluster_id: String;
        /// This node's id. Never reuse an id, either for another node or for this node on a new disk.
        /// With `alertd --rejoin` it stays the same, and the node derives a new Raft id from it.
        id: u64, 1 to 9_007_199_254_740_991;
        /// This node's name. At most 63 lower-case letters, digits, dots and hyphens. Do not change it later: the audit
        /// log is bound to it.
        name: String;
        /// This node's data centre. Clients prefer nodes in their own data centre. At most 63 lower-case letters,
        /// digits and hyphens.
        data_centre: String;
    }
}

settings! {
    /// Where this node listens: address and port.
    required ListenSection {
        /// For clients and operators (gRPC).
        client: SocketAddr;
        /// For other nodes only (gRPC).
        raft: SocketAddr;
        /// Liveness, readiness and metrics: plain HTTP, no personal data. Do not expose it outside the data centre. Its
        /// host may be a name of this machine.
        ops: String;
        /// The HTTP/JSON API: HTTPS with the same certificates as the client port. If unset: the API is off.
        http: Option<SocketAddr>, example "\"0.0.0.0:7105\"";
    }
}

settings! {
    /// The addresses (host:port) at which others reach this node, if they differ from the listen addresses. Required
    /// when the node listens on all interfaces (0.0.0.0).
    optional AdvertiseSection {
        /// For clients. If unset: the listen address.
        client: Option<String> = None, example "\"node1.alerts.example:7100\"";
        /// For other nodes. If unset: the listen address.
        raft: Option<String> = None, example "\"node1.alerts.example:7101\"";
    }
}

settings! {
    /// How the cluster forms, and where its leader runs. Use the same values on every node.
    optional ClusterSection {
        /// The Raft addresses (host:port) of the first voters, at least two. They form the cluster once all of them are
        /// running with empty directories. If empty: form the cluster with `alertd init`. A member also looks for
        /// unreachable members at these addresses. Example: ["node1.alerts.example:7101", "node2.alerts.example:7101"].
        initial_members: Vec<String> = Vec::new();
        /// The Raft addresses of further members, such as read replicas. With `alertd --rejoin`, an empty node asks there
        /// if no initial member knows a leader, as after a restore on a read replica.
        other_members: Option<Vec<String>> = None, example "[\"node4.alerts.example:7101\"]";
        /// Data centres for the leader, best first. Leadership moves to a healthy voter in a better one.
        preferred_data_centres: Vec<String> = Vec::new();
        /// How long that voter must be healthy before leadership moves, in seconds. The wait doubles each time that
        /// leadership does not stay there.
        preferred_after_s: u64 = 60, 1 to 86_400;
    }
}

settings! {
    /// Data directories and storage tuning. Each of the three directories may have its own disk; the log benefits most.
    /// No directory may be inside another. Relative paths are resolved against this file's directory.
    optional StorageSection {
        /// The Raft log and vote. Small; every write waits for an fsync here.
        log_directory: PathBuf = "/var/lib/alertstore/log".into();
        /// Alerts with their attachments, indexes, snapshots: large.
        state_directory: PathBuf = "/var/lib/alertstore/state".into();
        /// The audit log. Every response waits for an fsync here.
        audit_directory: PathBuf = "/var/lib/alertstore/audit".into();
        /// Retire audit records after this many days. The leader's value applies to all nodes. Without it, records are
        /// kept until `alertctl audit retire` is run.
        audit_retention_days: Option<u64> = None, 1 to 36_500, example "1096";
        /// A data directory with less free space than this, in MiB, is nearly full. While the quorum depends on such a
        /// node, new alerts are refused. If unset: a tenth of the file system, and at most 2048. 0 = no reserve.
        disk_reserve_mib: Option<u64> = None, 0 to 1_073_741_824, example "2048";
        /// Size of the state's RocksDB block cache, in MiB. Use half of the memory that the name index leaves.
        /// Under a control group's memory limit, the default is a quarter of the limit.
        block_cache_mib: u64 = 512, 8 to 1_048_576;
        /// Total size of the state's RocksDB write buffers (memtables) across all column families, in MiB.
        /// Under a control group's memory limit, the default is at most a sixteenth of the limit.
        write_buffer_mib: u64 = 128, 4 to 65_536;
        /// Rate limit for compaction and flush writes, in MiB per second, so that they do not delay the log's fsyncs.
        /// 0 = no limit.
        compaction_rate_mib_per_s: u64 = 64, 0 to 65_536;
        /// Take a snapshot when the log has grown by this many bytes since the last snapshot.
        snapshot_log_bytes: u64 = 268_435_456, 1_048_576 to 1_099_511_627_776;
        /// Take a snapshot when the last one is this many seconds old. Erased data is gone from all files after three
        /// days with the default, and after five days with the maximum.
        snapshot_age_max_s: u64 = 21_600, 60 to 86_400;
        /// Rate limit for sending a snapshot to one node, in MiB per second. 0 = no limit.
        snapshot_send_mib_per_s: u64 = 256, 0 to 65_536;
        /// Maximum bytes of log retained for a lagging member; beyond that it receives a snapshot. During the transfer
        /// the log may grow by the same amount again, or by 4 GiB if that is more. The log's disk needs room for this.
        log_keep_bytes_max: u64 = 1_073_741_824, 1_048_576 to 1_099_511_627_776;
        /// The leader compares the state hashes of all nodes this often, in seconds. A node that differs from the
        /// majority stops serving.
        hash_check_interval_s: u64 = 60, 1 to 86_400;
        /// Pause between two scrubs, in seconds. A scrub reads the whole state and recomputes its hash. A node that
        /// finds corrupt data stops serving.
        scrub_interval_s: u64 = 86_400, 1 to 2_592_000;
        /// Rate limit for a scrub, in MiB per second.
        scrub_mib_per_s: u64 = 8, 1 to 65_536;
    }
}

settings! {
    /// Raft timing. Set the round-trip time between voters; the timers are derived from it.
    optional RaftSection {
        /// Longest round trip between two voters, in milliseconds.
        round_trip_ms: u64 = 10, 1 to 1_000;
        /// Maximum election timeout, in milliseconds. If unset: 20 round trips, and at least 1000.
        election_timeout_max_ms: Option<u64> = None, 100 to 60_000, example "1000";
        /// Minimum election timeout, in milliseconds. At most a quarter of the maximum, because a higher value slows
        /// elections. If unset: a quarter of the maximum.
        election_timeout_min_ms: Option<u64> = None, 20 to 15_000, example "250";
        /// The leader's heartbeat interval, in milliseconds. If unset: a tenth of the maximum election timeout.
        heartbeat_ms: Option<u64> = None, 5 to 6_000, example "100";
        /// A follower starts an election when the leader has been silent for this many milliseconds, or after one missed
        /// heartbeat if its connection is closed. If unset: election_timeout_max_ms if that is set, otherwise 8 round
        /// trips, and at least 400.
        leader_timeout_ms: Option<u64> = None, 15 to 60_000, example "400";
    }
}

settings! {
    /// This node's certificate and the certificate authorities (CAs) that it trusts. Connections use mutual TLS 1.3.
    optional TlsSection {
        /// Disables TLS, for development. Allowed only if every address is a loopback address.
        plaintext: bool = false;
        /// This node's certificate (PEM, with its intermediates), issued by the cluster CA for server and client
        /// authentication. Its role (OU) is node. Its subject alternative names are the URI alertstore:node:ID and the
        /// hosts at which others reach the node.
        certificate: Option<PathBuf> = None, example "\"/etc/alertstore/tls/node.pem\"";
        /// This node's private key (PEM). Only the file's owner and group may have access to it.
        key: Option<PathBuf> = None, example "\"/etc/alertstore/tls/node.key\"";
        /// The cluster CA's certificate (PEM). Only this CA may issue certificates for nodes and operators. Every
        /// certificate in the file is a trust root: give the issuing CA, not its chain.
        cluster_ca: Option<PathBuf> = None, example "\"/etc/alertstore/tls/cluster-ca.pem\"";
        /// The cluster CA's certificate revocation list (CRL), in PEM or DER form.
        cluster_crl: Option<PathBuf> = None, example "\"/etc/alertstore/tls/cluster-ca.crl\"";
        /// Serial numbers (hexadecimal) of the cluster CA's certificates to reject.
        cluster_deny_serials: Option<Vec<String>> = None, example "[\"0a:1f\"]";
        /// Identity rules for the cluster CA, like `identities` of a client CA. The role node:ID binds a certificate to
        /// a node. The CA then admits only certificates to which a rule gives a role.
        cluster_identities: Option<Vec<IdentityRule>> = None,
            example "[{ subject = [\"O=Home Office\"], authority = \"home-office\" }]";
        /// The key that authenticates and encrypts the tokens and cursors returned to clients: 64 hexadecimal digits,
        /// the same on every node. Only the file's owner and group may have access to it. Further lines hold keys that are
        /// only accepted, for a rotation. A change takes effect on reload.
        token_key: Option<PathBuf> = None, example "\"/etc/alertstore/tls/token.key\"";
        /// Serial numbers (hexadecimal) of certificates to reject, whichever CA issued them. Two CAs can use the same
        /// number, so prefer the list of the issuing CA.
        deny_serials: Vec<String> = Vec::new();
        /// Certificates for calls to live sources. Each entry has the source's `name`, a client `certificate` and
        /// `key` that the source admits, and the `ca` of its servers. See docs/live-sources.md.
        live_sources: Option<Vec<LiveSourceTls>> = None,
            example "[{ name = \"FR\", certificate = \"fr.pem\", key = \"fr.key\", ca = \"fr-ca.pem\" }]";
        /// The CAs that issue client certificates, each with the identities that it may assert.
        client_cas: Vec<ClientCa> = Vec::new();
    }
}

settings! {
    /// A CA that issues client certificates. It is trusted only for the countries, roles and authorities listed here,
    /// and never for nodes or operators.
    required ClientCa {
        /// The CA's certificate (PEM). The file may hold several during a CA rotation. Each is a trust root: give the
        /// issuing CA, not its chain.
        path: PathBuf;
        /// Countries or organisations (C) that the CA may assert.
        countries: Vec<String>;
        /// Roles (OU) that the CA may grant: bureau, search, search-open, auditor, policy and subject-access for GB;
        /// partner for all other countries.
        roles: Vec<String>;
        /// Authorities (O) that the CA may assert. If unset: any.
        authorities: Option<Vec<String>>, example "[\"nca\", \"border-force\"]";
        /// The CA's certificate revocation list (CRL), in PEM or DER form. A PEM file may hold several.
        crl: Option<PathBuf>, example "\"/etc/alertstore/tls/uk-clients-ca.crl\"";
        /// Serial numbers (hexadecimal) of this CA's certificates to reject. If the CA's file holds several issuers,
        /// SERIAL@NAME selects the one with that common name.
        deny_serials: Option<Vec<String>>, example "[\"0a:1f\"]";
        /// Identity rules. The first rule whose `subject` attributes and SAN `uri` match a certificate sets its
        /// `country`, `authority`, `system` or `role`. The rest comes from C, O, CN and OU. See docs/certificates.md.
        identities: Option<Vec<IdentityRule>>,
            example "[{ subject = [\"O=National Crime Agency\", \"CN=bureau\"], authority = \"nca\", role = \"bureau\" }]";
    }
}

settings! {
    /// Admission limits. Beyond them the node returns RESOURCE_EXHAUSTED with a retry delay. Once
    /// `alertctl cluster apply` has run, the description replaces this section.
    optional LimitsSection {
        /// Maximum connections to the client port and the HTTP port together. Once half of the slots are in use, each
        /// caller is limited to a quarter of the slots, or to 64 if that is more.
        connections_max: u64 = 4_096, 1 to 1_000_000;
        /// Maximum calls in flight on one connection.
        calls_per_connection_max: u64 = 256, 1 to 10_000;
        /// Maximum writes waiting to be proposed.
        writes_waiting_max: u64 = 4_096, 1 to 1_000_000;
        /// Maximum reads waiting for the state to reach the requested freshness.
        linearizable_waiting_max: u64 = 4_096, 1 to 1_000_000;
        /// Maximum unary reads in flight. Also the maximum tasks of each class that wait for a worker thread.
        searches_waiting_max: u64 = 1_024, 1 to 1_000_000;
        /// Maximum open batch search streams.
        batches_open_max: u64 = 64, 1 to 10_000;
        /// Maximum open feed, export and attachment download streams.
        feeds_open_max: u64 = 256, 1 to 100_000;
        /// Sustained calls per second for one caller (country, authority, system).
        caller_calls_per_s: u64 = 2_000, 1 to 10_000_000;
        /// Burst size for one caller, in calls.
        caller_burst_calls: u64 = 4_000, 1 to 10_000_000;
        /// Longest deadline that a caller may request, in milliseconds. Longer deadlines are reduced to this value.
        deadline_max_ms: u64 = 60_000, 100 to 600_000;
    }
}

settings! {
    /// Policy decisions of the organisation that runs this cluster. Once `alertctl cluster apply` has run, the
    /// description replaces this section.
    optional PolicySection {
        /// While no quorum is reachable, serve reads from this node's local state and mark the responses accordingly.
        /// Applies to United Kingdom callers that set no read level or the session level, and never to partners.
        local_without_quorum: bool = false;
        /// Pad response times to multiples of 5 ms for the roles that see covert alerts, as is always done for partners
        /// and search-open. Timing then reveals nothing about open alerts that are restricted to other authorities,
        /// suspended or blocked. Each read takes at least 5 ms. Covert alerts never affect response times.
        national_answers_in_steps: bool = false;
        /// Staleness bound for searches when the caller sets none, in milliseconds.
        bounded_default_ms: u64 = 1_000, 10 to 1_000;
        /// The replicated time follows a forward jump of the clocks of at most this many seconds. After a larger jump it
        /// is held until the clocks are corrected or an operator runs `alertctl cluster set-time`.
        time_step_max_s: u64 = 7_200, 4_000 to 31_536_000;
        /// The same limit, in days, for the time that passed while all nodes were stopped.
        downtime_max_days: u64 = 45, 1 to 3_650;
    }
}

settings! {
    /// Logging, to standard error. A log line about a call includes the caller's system and the search id, which
    /// identify the audit record. No line contains a name, a number or any other data that was written or searched for.
    optional LogSection {
        /// "text" for people, "json" for machines.
        format: LogFormat = LogFormat::Text;
        /// The log filter: a level (error, warn, info, debug, trace), or comma-separated levels per module.
        /// A change needs no restart.
        filter: String = "info".to_owned();
    }
}

/// How messages are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// A line for people.
    Text,
    /// One JSON object a line.
    Json,
}

/// What the sample file shows: a node of a production cluster.
pub(super) fn sample() -> NodeConfig {
    let address = |port: u16| SocketAddr::from(([0, 0, 0, 0], port));
    let tls = |name: &str| PathBuf::from("/etc/alertstore/tls").join(name);
    let texts = |list: &[&str]| list.iter().map(|text| (*text).to_owned()).collect::<Vec<_>>();
    NodeConfig {
        node: NodeSection { cluster_id: "uk-alerts".into(), id: 1, name: "node1".into(), data_centre: "lon".into() },
        listen: ListenSection {
            client: address(7100),
            raft: address(7101),
            ops: "node1.alerts.example:7102".into(),
            http: None,
        },
        advertise: AdvertiseSection {
            client: Some("node1.alerts.example:7100".into()),
            raft: Some("node1.alerts.example:7101".into()),
        },
        cluster: ClusterSection::default(),
        storage: StorageSection::default(),
        backup: super::BackupSection {
            recipients: Some(texts(&["age1..."])),
            store: Some("/srv/alert-backups".into()),
            ..Default::default()
        },
        raft: RaftSection::default(),
        tls: TlsSection {
            certificate: Some(tls("node.pem")),
            key: Some(tls("node.key")),
            cluster_ca: Some(tls("cluster-ca.pem")),
            token_key: Some(tls("token.key")),
            client_cas: vec![
                ClientCa {
                    path: tls("uk-clients-ca.pem"),
                    countries: texts(&["GB"]),
                    roles: texts(&["bureau", "search", "search-open", "auditor", "policy"]),
                    authorities: None,
                    crl: None,
                    deny_serials: None,
                    identities: None,
                },
                ClientCa {
                    path: tls("partner-fr-ca.pem"),
                    countries: texts(&["FR"]),
                    roles: texts(&["partner"]),
                    authorities: None,
                    crl: None,
                    deny_serials: None,
                    identities: None,
                },
            ],
            ..TlsSection::default()
        },
        limits: LimitsSection::default(),
        policy: PolicySection::default(),
        log: LogSection::default(),
    }
}
