//! This build opens and restores the data of every release, from `chaos-tests/fixtures`.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::Arc,
};

use alert_client::{AlertClient, codes};
use alert_core::{
    alert::StoredAlert,
    codec,
    state::{
        self, COMMAND_LEVEL, Caches, MemoryView, Meta, View,
        command::{self, Batch},
        family::{FIRST_LAYOUT_VERSION, Family, LAYOUT_VERSION},
        findings,
    },
};
use alert_harness::{
    audit_log,
    process::{LocalCluster, NodeProcess, wait_until},
    traffic::create,
    upgrade::{
        decisions::{BLOCKED_TWICE, LISTED, OUTRANKED, SCHEDULED},
        exchange::{self, BLOCKED, CERTIFIED, THEIRS},
        fixture::{BARRED_NODE, DIRECTORIES, Expected},
        runs::{MISTAKEN, OVERWRITTEN},
        trust,
    },
};
use alert_proto::v1 as pb;
use alert_runtime::seam::Host;
use alert_storage::{
    Stopped,
    data_directory::DirectoryOptions,
    engine::{
        Engines,
        rocks::{RocksEngines, RocksSettings},
    },
    inspect,
};
use alert_synth::{known, plain};
use prost::Message;

use crate::{
    desk::{Desk, Form, until_shown},
    probes::until_readyz,
    stage::{LIMIT, bureau},
};

/// The storage layout and feature version of each fixture: releases 0.1.0, 0.2.0, 0.3.0, none, 0.4.0, 0.5.0 and 0.6.0.
const FORMATS: [(u32, u32); 7] = [(5, 0), (5, 2), (6, 3), (7, 3), (8, 4), (8, 5), (8, 6)];
/// The key prefix of the register of restrictions in feature version 5. An alert id follows.
const REGISTER: &str = "restrictions of alerts/";

fn fixtures() -> impl Iterator<Item = PathBuf> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../fixtures");
    FORMATS.into_iter().map(move |(layout, level)| directory.join(format!("layout-{layout}-features-{level}.tar.gz")))
}

/// Release 0.1.0 has no intent records, encrypted backups, audit archives or national copies.
fn fixtures_since_0_2_0() -> impl Iterator<Item = PathBuf> {
    fixtures().skip(1)
}

#[test]
fn every_layout_and_the_current_feature_version_have_a_fixture() {
    assert!((FIRST_LAYOUT_VERSION..=LAYOUT_VERSION).all(|layout| FORMATS.iter().any(|format| format.0 == layout)));
    assert!(FORMATS.contains(&(LAYOUT_VERSION, COMMAND_LEVEL)));
}

fn cluster(nodes: u64) -> LocalCluster {
    LocalCluster::builder().nodes(nodes).configure(|config| config.storage.scrub_interval_s = 1).write().unwrap()
}

/// A drill, because another test may be using the fixture's old addresses.
fn restore(node: &NodeProcess, arguments: &[&str]) -> String {
    let restored = node.run_verb(&[&["restore", "--drill", "--erased-may-come-back"], arguments].concat()).unwrap();
    assert!(restored.status.success(), "{restored:?}");
    String::from_utf8(restored.stdout).unwrap()
}

fn copy_directories(place: &Path, node: &NodeProcess) {
    for (name, directory) in DIRECTORIES.iter().zip(node.directories().unwrap()) {
        fs::create_dir_all(&directory).unwrap();
        let copy = Command::new("cp").arg("-a").arg(place.join(name).join(".")).arg(directory).status();
        assert!(copy.unwrap().success());
    }
}

async fn assert_has_everything(cluster: &LocalCluster, node: &NodeProcess, expected: &Expected) {
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    let operator = cluster.client("operator").unwrap().at_node(node.client_address().unwrap());
    operator.admin().finalise_upgrade().await.unwrap();
    assert!(expected.check(cluster, node).await.unwrap() > 25);
    wait_until("a scrub to find every entry of the state hash", LIMIT, || async {
        Ok(node.ops("/metrics").await?.body.contains("\nalertstore_scrubs_total").then_some(()))
    })
    .await
    .unwrap();
    create(&bureau(cluster).at_node(node.client_address().unwrap()), known::numbered("later", 1)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_data_directory_and_the_audit_log_of_every_release_open_whole() {
    for fixture in fixtures() {
        let (cluster, place) = (cluster(1), tempfile::tempdir().unwrap());
        let (expected, node) = (Expected::unpack(&fixture, place.path()).unwrap(), cluster.node(1).unwrap());
        copy_directories(place.path(), &node);
        assert_has_everything(&cluster, &node, &expected).await;

        let (desk, address) = (Desk::new(&cluster), node.client_address().unwrap());
        for (verb, shown) in [
            (&["verify"][..], "intact"),
            (&["who-saw", &expected.disclosed], &expected.receipt),
            (&["receipt", &expected.receipt], "search"),
        ] {
            let ran = desk.run("auditor", &[&["audit"], verb, &["--node", &address]].concat()).shows(&[shown]);
            assert_eq!(ran.code, 0, "{ran:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_sealed_audit_files_and_the_followed_source_of_0_3_0_open_whole() {
    let cluster = cluster(1);
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let expected = Expected::unpack(&fixtures().nth(2).unwrap(), &desk.path("")).unwrap();
    assert!(expected.written_by.starts_with("alertd 0.3.0 (3428bca"), "{}", expected.written_by);
    assert_eq!(["sealed", "index"].map(|kind| audit_log::files(&desk.path("audit"), kind).unwrap().len()), [1, 1]);
    copy_directories(&desk.path(""), &node);
    assert_has_everything(&cluster, &node, &expected).await;

    let address = node.client_address().unwrap();
    for scope in [&["--node", &address][..], &["--offline", "--archive", "audit"]] {
        let found = desk.done("auditor", Form::Json, &[&["audit", "who-saw", audit_log::ALERT], scope].concat()).json();
        assert_eq!(found["records"].as_array().unwrap().len() as u64, audit_log::SIGHTINGS);
    }
    // The partner is gone, so a search must not be complete.
    let search = format!("search number 999999999 --node {address}");
    until_shown(&desk, "search", &search, "DE-ALERTS is out of date").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_runs_decisions_audit_archive_and_trust_history_of_0_4_0_are_in_force() {
    let cluster = cluster(1);
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let expected = Expected::unpack(&fixtures().nth(4).unwrap(), &desk.path("")).unwrap();
    assert!(expected.written_by.starts_with("alertd 0.4.0 (938f1ec"), "{}", expected.written_by);
    copy_directories(&desk.path(""), &node);
    let cas = desk.path("trust");
    trust::configure(&node, &cas, &cas.join(trust::LATEST_CRL)).unwrap();
    assert_has_everything(&cluster, &node, &expected).await;

    let bureau = bureau(&cluster).at_node(node.client_address().unwrap());
    let [officer, revoked] = [trust::VALID, trust::REVOKED].map(|it| trust::client(&cluster, &node, &cas, it).unwrap());
    assert_decisions_hold(&bureau, &officer).await;
    assert_run_can_be_undone(&bureau, &officer).await;

    // Most of these records are in a sealed file.
    let [store, identity] = ["store", "identity"].map(|name| desk.path(name).display().to_string());
    let who_saw = ["audit", "who-saw", audit_log::ALERT, "--offline", "--store", &store, "--identity", &identity];
    let found = desk.run("auditor", &[&who_saw[..], &["-o", "json"]].concat()).json();
    assert_eq!(found["records"].as_array().unwrap().len() as u64, audit_log::SIGHTINGS);

    // The CRL that lists this certificate is in no file, only in the history. The officer has the same CA.
    wait_until("the revoked certificate to be refused", LIMIT, || async {
        let error = revoked.search(exchange::search(THEIRS)).await.expect_err("the certificate is revoked");
        Ok((error.code == codes::CERTIFICATE).then_some(()))
    })
    .await
    .unwrap();
    node.kill().unwrap();
    trust::configure(&node, &cas, &cas.join(trust::EARLIER_CRL)).unwrap();
    node.start().unwrap();
    assert_eq!(node.wait_ended(LIMIT).await.unwrap().code(), Some(1));
    assert!(node.log_tail(1).contains("is older than one that was in force"), "{}", node.log_tail(1));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_blocks_of_feature_versions_4_and_5_are_in_the_register() {
    for fixture in fixtures().skip(4) {
        let (cluster, place) = (cluster(1), tempfile::tempdir().unwrap());
        let (expected, node) = (Expected::unpack(&fixture, place.path()).unwrap(), cluster.node(1).unwrap());
        copy_directories(place.path(), &node);
        assert_has_everything(&cluster, &node, &expected).await;
        let bureau = bureau(&cluster).at_node(node.client_address().unwrap());
        let list = || async { Ok(bureau.restrictions(Default::default()).await.ok()) };
        let alerts = wait_until("the migration", LIMIT, list).await.unwrap().alerts;
        assert_eq!(alerts.iter().filter(|it| it.source == "DE-ALERTS").count(), 2, "{alerts:?}");
    }
}

/// Opens the directories of a node that is not running.
fn stopped(node: &NodeProcess) -> Stopped {
    let ([log, state, _], cluster_id) = (node.directories().unwrap(), node.config().unwrap().node.cluster_id);
    let engines: Arc<dyn Engines> = Arc::new(RocksEngines::new(RocksSettings::default()));
    Stopped::open(&Host::real(), &engines, &DirectoryOptions { log, state, cluster_id, node_id: node.id() }).unwrap()
}

/// The data directories of a fixture, as the release left them.
fn open(fixture: &Path) -> (LocalCluster, Expected, Stopped) {
    let (cluster, place) = (cluster(1), tempfile::tempdir().unwrap());
    let (expected, node) = (Expected::unpack(fixture, place.path()).unwrap(), cluster.node(1).unwrap());
    copy_directories(place.path(), &node);
    (cluster, expected, stopped(&node))
}

/// The batches of the Raft log, from its first entry to the last one that the state has applied.
async fn applied_batches(node: &Stopped) -> Vec<Batch> {
    let applied = node.state().unwrap().read().unwrap().position().applied_index().unwrap();
    let entries = inspect::entries(&node.log().unwrap(), 0, applied + 1).await.unwrap();
    assert_eq!(entries.last().unwrap().log_id.index, applied);
    entries.iter().filter_map(inspect::batch_of).map(|bytes| codec::decode(bytes).unwrap()).collect()
}

/// Adds the name of `command` and of each command inside it.
fn add_names(command: &command::Command, names: &mut BTreeSet<String>) {
    use command::Command::{Audited, Group, InRun, Ordered, Prepared, PreparedWithKeys};
    let name = format!("{command:?}").replace("Site(", "Site.");
    names.insert(name.chars().take_while(|it| it.is_alphabetic() || *it == '.').collect());
    match command {
        Audited { command, .. }
        | InRun { command, .. }
        | Ordered { command, .. }
        | Prepared { command, .. }
        | PreparedWithKeys { command, .. } => add_names(command, names),
        Group { commands } => commands.iter().for_each(|it| add_names(it, names)),
        _ => {}
    }
}

async fn assert_has_commands(node: &Stopped, commands: &str) {
    let mut names = BTreeSet::new();
    for proposal in applied_batches(node).await.iter().flat_map(|it| &it.proposals) {
        add_names(&proposal.command, &mut names);
    }
    for command in commands.split(' ') {
        assert!(names.contains(command), "the log has no {command}: {names:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_fixture_of_feature_version_6_has_its_commands_its_register_and_its_findings() {
    let (_cluster, _, node) = open(&fixtures().nth(6).unwrap());
    let commands = "RestrictAll Revive NoteSync Ordered PreparedWithKeys AcknowledgeNotices Site.ReportFinding \
        Site.CloseFinding Layout TakeLease EndLease NoteCertificates";
    assert_has_commands(&node, commands).await;
    let view = node.state().unwrap().read().unwrap();
    for prefix in ["decisions about/", "restricted alerts/", "decision index/", "decided categories/"] {
        assert!(!entries(&view, Family::Sources, prefix).is_empty(), "the state has no key '{prefix}'");
    }
    let all = findings::ids(&view, true).unwrap().into_iter().map(|id| findings::read(&view, id).unwrap().unwrap());
    let kinds = BTreeSet::from_iter(all.map(|it| (it.doubt.is_empty(), it.closed_at.is_some())));
    let [open, closed, doubt] = [(true, false), (true, true), (false, false)];
    assert_eq!(kinds, [open, closed, doubt].into());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_fixture_of_0_5_0_has_every_command_and_key_of_feature_version_5() {
    let (_cluster, expected, node) = open(&fixtures().nth(5).unwrap());
    assert_eq!(expected.written_by, "alertd 0.5.0 (d983697)");

    let commands = "Revert PutApprovalRule DraftChange PutCaller PutOfficerPolicy AcknowledgeWarnings Prepared Group \
        AcceptAuditGap NameOfficer Site.PutMaxAge Site.Drain Site.Demote Site.ReportRecheck Site.ReportUnchecked";
    assert_has_commands(&node, commands).await;

    // The key "unregistered restrictions" exists only while a state of feature version 4 is migrated.
    let sources = [REGISTER, "restriction index/", "restricted scopes/", "draft changes/"];
    let rules = [
        "approval rule",
        "added callers/",
        "officer policy",
        "version of callers",
        "sites",
        "unchecked searches",
        "acknowledged warnings",
        "accepted audit gaps/",
        "pinned anchors/",
        "officer names/",
    ];
    let view = node.state().unwrap().read().unwrap();
    for (family, prefixes) in [(Family::Sources, &sources[..]), (Family::Rules, &rules)] {
        for prefix in prefixes {
            assert!(!entries(&view, family, prefix).is_empty(), "the state has no key '{prefix}'");
        }
    }
}

/// The keys with this prefix, and their values.
fn entries(view: &dyn View, family: Family, prefix: &str) -> Vec<(Vec<u8>, Vec<u8>)> {
    let mut entries = Vec::new();
    state::scan_prefix(view, family, prefix.as_bytes(), |key, value| {
        entries.push((key.to_vec(), value.to_vec()));
        Ok(true)
    })
    .unwrap();
    entries
}

/// The current version of each alert on a synthetic person, with its state.
fn alerts_of(view: &dyn View, person: u64) -> Vec<(pb::AlertState, pb::Alert)> {
    let decode = |value: &[u8]| {
        let StoredAlert { header, alert } = StoredAlert::decode(value).unwrap();
        (header.state.try_into().unwrap(), pb::Alert::decode(&alert[..]).unwrap())
    };
    // An ended alert has its content only in the history, whose keys start with the alert's id.
    let [current, history] = [Family::Alerts, Family::History].map(|family| entries(view, family, ""));
    let is_on_person = |value: &[u8]| format!("{:?}", decode(value).1.identities).contains(&plain::passport(person));
    let versions = Vec::from_iter(current.iter().chain(&history).filter(|(_, value)| is_on_person(value)));
    let alerts = current.iter().filter(|(id, _)| versions.iter().any(|(key, _)| key.starts_with(id)));
    alerts.map(|(_, value)| decode(value)).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_fixture_of_0_5_0_has_waiting_scheduled_restricted_and_decided_alerts() {
    use pb::AlertState::{Active, Deleted, Scheduled, Waiting};
    let (_cluster, _, node) = open(&fixtures().nth(5).unwrap());
    let view = node.state().unwrap().read().unwrap();
    let [narrowed, cancelled, erased, untouched] = LISTED;
    for (person, expected) in [
        (OUTRANKED, &[(Waiting, 0), (Active, 0)][..]),
        (SCHEDULED, &[(Scheduled, 0)]),
        (BLOCKED_TWICE, &[(Active, 1), (Active, 1)]),
        (narrowed, &[(Active, 0)]),
        (cancelled, &[(Deleted, 0)]),
        (erased, &[]),
        (untouched, &[(Active, 0)]),
    ] {
        let summary = |(state, alert): (_, pb::Alert)| (state, alert.lifecycle.unwrap().restrictions.len());
        let mut found = Vec::from_iter(alerts_of(&view, person).into_iter().map(summary));
        found.sort();
        assert_eq!(found, expected, "the states and numbers of restrictions of person {person}");
    }
    // The restrictions of ended and erased alerts are only in the register.
    let state_of = |(key, _): (Vec<u8>, _)| {
        let stored = view.get(Family::Alerts, &key[REGISTER.len()..]).unwrap();
        stored.map(|it| StoredAlert::decode(&it).unwrap().header.state.try_into().unwrap())
    };
    let restricted = BTreeSet::from_iter(entries(&view, Family::Sources, REGISTER).into_iter().map(state_of));
    assert_eq!(restricted, [None, Some(Active), Some(Deleted)].into());

    let narrowed = alerts_of(&view, narrowed).remove(0).1;
    assert!(format!("{narrowed:?}").contains("\"sync:"), "{narrowed:?}");
    assert_eq!(narrowed.core.unwrap().distribution.unwrap().deny, [pb::Party::new("FR")]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_whole_log_of_every_release_since_0_4_0_replays_to_its_state_hash() {
    for fixture in fixtures().skip(4) {
        let (_cluster, _, node) = open(&fixture);
        let (mut view, mut caches) = (MemoryView::default(), Caches::default());
        for batch in applied_batches(&node).await {
            view.write(state::apply(&view, &mut caches, &[batch]).unwrap().writes);
        }
        assert_eq!(Meta::read(&view).unwrap(), **node.state().unwrap().read().unwrap().meta(), "{fixture:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_shipped_log_of_every_release_since_0_5_0_replays_to_its_state_hash() {
    for fixture in fixtures().skip(5) {
        let (cluster, place) = (cluster(2), tempfile::tempdir().unwrap());
        let (expected, node) = (Expected::unpack(&fixture, place.path()).unwrap(), cluster.node(2).unwrap());
        let [store, identity] = ["store", "identity"].map(|name| place.path().join(name).display().to_string());
        node.configure(|config| config.tls.token_key = Some(place.path().join("token.key"))).unwrap();
        restore(&node, &["--from", &store, "--identity", &identity]);
        // The mark is the hash that this build had when it replayed the last `MarkHash`.
        let mark = state::read_hash_mark(&stopped(&node).state().unwrap().read().unwrap()).unwrap().unwrap();
        assert_eq!(format!("{:032x}", mark.hash), expected.shipped_hash, "{fixture:?}");
    }
}

/// The candidates for the passport of a synthetic person, after every acknowledged write.
async fn candidates(officer: &AlertClient, person: u64) -> Vec<pb::Candidate> {
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
    let found = officer.search(pb::SearchRequest { read, ..exchange::search(person) }).await.unwrap();
    found.sources.into_iter().flat_map(|source| source.candidates).collect()
}

async fn assert_decisions_hold(bureau: &AlertClient, officer: &AlertClient) {
    for (person, action) in [(CERTIFIED, "arrest"), (THEIRS, "locate-and-report")] {
        assert_eq!(candidates(officer, person).await[0].action, Some(pb::Code::new("action", action)));
    }
    assert_eq!(candidates(officer, BLOCKED).await, []);
    let reviews = bureau.decision_reviews(Default::default()).await.unwrap().reviews;
    assert!(matches!(&reviews[..], [review] if !review.blocked_like.is_empty()), "{reviews:?}");

    // The alert that the block has caught is released, and the first one stays blocked.
    let caught = reviews[0].record.clone().unwrap().info.unwrap().id;
    let lift = pb::LiftRestrictionRequest { alert_id: caught.clone(), restriction_number: 1, ..Default::default() };
    bureau.lift_restriction(lift).await.unwrap();
    assert_eq!(Vec::from_iter(candidates(officer, BLOCKED).await.into_iter().map(|it| it.alert_id)), [caught]);
    assert_eq!(bureau.decision_reviews(Default::default()).await.unwrap().reviews, []);
}

async fn assert_run_can_be_undone(bureau: &AlertClient, officer: &AlertClient) {
    let runs = bureau.runs(Default::default()).await.unwrap().runs;
    let counts = runs.iter().flat_map(|run| &run.counts).map(|it| (it.created, it.overwritten));
    assert_eq!(Vec::from_iter(counts), [(1, 1), (1, 0), (1, 0)]);
    let persons = [OVERWRITTEN, MISTAKEN[0], MISTAKEN[1]];
    for (person, count) in persons.into_iter().zip([0, 1, 1]) {
        assert_eq!(candidates(officer, person).await.len(), count, "person {person} before the undo");
    }
    let undone = bureau.undo(pb::UndoRequest { run_id: runs[0].id.clone(), ..Default::default() }).await.unwrap();
    let mut statuses = Vec::from_iter(undone.outcomes.iter().map(pb::UndoOutcome::status));
    statuses.sort();
    assert_eq!(statuses, [pb::UndoStatus::Cancelled, pb::UndoStatus::Restored]);
    for (person, count) in persons.into_iter().zip([1, 0, 0]) {
        assert_eq!(candidates(officer, person).await.len(), count, "person {person} after the undo");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_0_4_0_barred_does_not_rejoin() {
    let (cluster, place) = (cluster(BARRED_NODE), tempfile::tempdir().unwrap());
    let [node, barred] = [1, BARRED_NODE].map(|id| cluster.node(id).unwrap());
    let expected = Expected::unpack(&fixtures().nth(4).unwrap(), place.path()).unwrap();
    copy_directories(place.path(), &node);
    let seeds = Vec::from_iter(cluster.nodes().iter().map(|it| it.config().unwrap().raft_address()));
    for it in [&node, &barred] {
        it.configure(|config| config.cluster.initial_members = seeds.clone()).unwrap();
        it.set_environment("ALERTD_REJOIN", "true");
    }
    assert_has_everything(&cluster, &node, &expected).await;
    barred.start().unwrap();
    until_readyz(&barred, 503, "an operator has removed this node").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_backup_of_every_release_restores_whole() {
    for fixture in fixtures() {
        let (cluster, place) = (cluster(2), tempfile::tempdir().unwrap());
        let (expected, node) = (Expected::unpack(&fixture, place.path()).unwrap(), cluster.node(2).unwrap());
        let backup = place.path().join("backup");
        restore(&node, &["--from", backup.to_str().unwrap()]);
        assert_has_everything(&cluster, &node, &expected).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_encrypted_backup_and_the_audit_archive_of_every_release_open_whole() {
    for fixture in fixtures_since_0_2_0() {
        let cluster = cluster(2);
        let (desk, node) = (Desk::new(&cluster), cluster.node(2).unwrap());
        let expected = Expected::unpack(&fixture, &desk.path("")).unwrap();
        let [store, identity] = ["store", "identity"].map(|name| desk.path(name).display().to_string());
        node.configure(|config| config.tls.token_key = Some(desk.path("token.key"))).unwrap();
        let mut arguments = vec!["--from", &store, "--identity", &identity];
        if fixture.ends_with("layout-5-features-2.tar.gz") {
            let unsigned = node.run_verb(&[&["restore", "--drill", "--erased-may-come-back"], &arguments[..]].concat());
            assert!(String::from_utf8(unsigned.unwrap().stderr).unwrap().contains("is not signed"));
            arguments.extend(["--signatures", "ignore"]);
        }
        let said = restore(&node, &arguments);
        assert_eq!(said.contains(" 0 log entries"), !desk.path("store/log").exists(), "{said}");
        assert_has_everything(&cluster, &node, &expected).await;
        let shipped = pb::SearchRequest::new(alert_synth::query_for(&known::numbered("shipped", 7)).unwrap());
        let found = bureau(&cluster).at_node(node.client_address().unwrap()).search(shipped).await.unwrap();
        assert_eq!(found.sources[0].candidates.len(), usize::from(desk.path("store/log").exists()));

        let fetch = ["backup", "fetch-audit", &store, "--identity", &identity, "--to", "fetched"];
        let archive = desk.done("auditor", Form::Json, &fetch).value(Form::Json, "/logs/0/directory", "");
        desk.done("auditor", Form::Table, &["audit", "verify", &archive]).shows(&["intact"]);
        let log = fs::read(desk.path(&archive).join("audit-00000000000000000001.log")).unwrap();
        if fixture.ends_with("layout-5-features-2.tar.gz") {
            assert!(String::from_utf8_lossy(&log).contains("Proposed"), "the log has intent records");
        }
        let who_saw = ["audit", "who-saw", &expected.disclosed, "--offline", "--archive", &archive, "-o", "json"];
        let found = desk.run("auditor", &who_saw).shows(&[&expected.receipt]).json();
        let from_store = [&who_saw[..4], &["--store", &store, "--identity", &identity, "-o", "json"]].concat();
        assert_eq!(desk.run("auditor", &from_store).json()["records"], found["records"]);
        let creates: Vec<_> =
            found["records"].as_array().unwrap().iter().filter(|record| record["operation"] == "create").collect();
        assert!(matches!(creates[..], [record] if record["outcome"] == "Ok"), "intent and outcome merge: {found}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_national_copy_of_every_release_resumes_from_its_cursor() {
    for fixture in fixtures_since_0_2_0() {
        let cluster = cluster(1);
        let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
        let expected = Expected::unpack(&fixture, &desk.path("")).unwrap();
        let records = || -> Vec<String> {
            let copy = rusqlite::Connection::open(desk.path("copy.sqlite")).unwrap();
            let mut select = copy.prepare("SELECT record FROM alerts").unwrap();
            select.query_map([], |row| row.get(0)).unwrap().map(Result::unwrap).collect()
        };
        let before = records();
        copy_directories(&desk.path(""), &node);
        node.configure(|config| config.tls.token_key = Some(desk.path("token.key"))).unwrap();
        assert_has_everything(&cluster, &node, &expected).await;

        let ran = desk.run("partner-fr", &["copy", "--once", "copy.sqlite", "--node", &node.client_address().unwrap()]);
        assert!(ran.code == 0 && !ran.talk.contains("cannot resume"), "{ran:?}");
        let after = records();
        assert!(before.len() > 5 && before.iter().all(|record| after.contains(record)));
        assert_eq!(after.len(), before.len() + 1);
    }
}
