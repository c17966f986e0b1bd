//! Agreements with real nodes and the real `alertctl`: the manual's commands, a national copy, and the erasure of
//! received data.

use std::{
    fs::{self, File},
    os::unix::fs::symlink,
    path::Path,
    process::{Child, Command},
};

use alert_client::{AlertClient, json};
use alert_harness::process::{LocalCluster, find, wait_until};
use alert_proto::v1 as pb;
use alert_synth::{codes::some_code, plain};
use rusqlite::{Connection, types::FromSql};

use crate::{
    desk::{Desk, Form, Ran},
    stage::{LIMIT, bureau, three},
};

const ID: &str = "agreement-fr";
const PARTNER: &str = "partner-fr";
/// Part of every synthetic person's surname.
const NAME: &str = "Synthetic";

async fn until(what: &str, mut is_so: impl FnMut() -> bool) {
    wait_until(what, LIMIT, || std::future::ready(Ok(is_so().then_some(())))).await.unwrap();
}

/// Waits until the leader has enabled the feature version.
async fn until_enabled(cluster: &LocalCluster) {
    let policy = cluster.client("policy").unwrap();
    let is_enabled = || async { Ok(policy.sources(pb::ListSourcesRequest::default()).await?.is_enabled.then_some(())) };
    wait_until("the feature version", LIMIT, is_enabled).await.unwrap();
}

/// Stores the shipped agreement, with a change.
async fn agree(desk: &Desk<'_>, change: impl FnOnce(&mut pb::Agreement)) {
    until_enabled(desk.cluster).await;
    let mut agreement = json::from_str(include_str!("../../../../client/examples/agreement.json")).unwrap();
    change(&mut agreement);
    desk.done("policy", Form::Table, &["agreement", "put", &desk.file("agreement.json", json::to_string(&agreement))]);
}

async fn create(bureau: &AlertClient, number: u64) -> String {
    let alert = Some(plain::person(number, format!("REF-{number}")));
    bureau.create(pb::CreateRequest { alert, ..Default::default() }).await.unwrap().alert_id
}

async fn until_metric(cluster: &LocalCluster, line: &str) {
    let node = cluster.node(1).unwrap();
    let has_line = || async { Ok(node.ops("/metrics").await?.body.lines().any(|it| it == line).then_some(())) };
    wait_until(line, LIMIT, has_line).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn either_daily_quota_warns_the_owner_before_it_refuses_the_partner() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    crate::probes::bring_up(&cluster).await;
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    // Quotas start again at midnight.
    let is_early = || async { Ok((std::time::UNIX_EPOCH.elapsed()?.as_secs() % 86_400 < 86_280).then_some(())) };
    wait_until("midnight to pass", std::time::Duration::from_secs(180), is_early).await.unwrap();
    agree(&desk, |it| it.quota = Some(pb::Quota { per_day: 10, ..Default::default() })).await;
    let search = || desk.run(PARTNER, &["search", "document", "X1234567", "--node", &node.client_address().unwrap()]);
    until_metric(&cluster, "alertstore_quota_used_ratio{agreement=\"agreement-fr\"} 0").await;
    (0..8).for_each(|_| assert_eq!(search().code, 0));
    crate::probes::until_readyz(&node, 200, "has used 8 of its 10 calls a day on one node").await;

    desk.done("policy", Form::Table, &["agreement", "quota", ID, "--per-day", "1"]);
    assert_eq!(search().code, 0);
    crate::probes::until_readyz(&node, 200, "has used 1 of its 1 calls a day for the cluster").await;
    let refused = search();
    assert!(refused.code == 4 && refused.talk.contains("QUOTA_EXCEEDED: the agreement's quota is"), "{refused:?}");
    desk.done(PARTNER, Form::Table, &["hit", "list"]);
}

/// `alertctl` in the background. Dropping it sends SIGKILL.
struct Running(Child);

impl Running {
    fn start(desk: &Desk, arguments: &[&str], name: &str) -> Self {
        let file = |suffix| File::create(desk.path(&format!("{name}.{suffix}"))).unwrap();
        Self(desk.command(PARTNER, arguments).stdout(file("out")).stderr(file("err")).spawn().unwrap())
    }

    async fn exit_code(mut self) -> Option<i32> {
        until("the exit", || self.0.try_wait().unwrap().is_some()).await;
        self.0.wait().unwrap().code()
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn select<T: FromSql>(desk: &Desk, query: &str) -> Option<T> {
    Connection::open(desk.path("copy.db")).ok()?.query_row(query, [], |row| row.get(0)).ok()
}

fn visible(desk: &Desk) -> Option<i64> {
    select(desk, "SELECT count(*) FROM alerts")
}

fn files_hold_alerts(desk: &Desk) -> bool {
    let read = |suffix| fs::read(desk.path(&format!("copy.db{suffix}"))).unwrap_or_default();
    ["", "-wal", "-shm", "-journal"].map(read).iter().any(|bytes| String::from_utf8_lossy(bytes).contains(NAME))
}

fn text(desk: &Desk, name: &str) -> String {
    fs::read_to_string(desk.path(name)).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_commands_of_the_manual_lead_to_a_first_search_and_to_the_end() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    until_enabled(&cluster).await;
    let desk = Desk::new(&cluster);
    symlink(cluster.client_config_path("policy").unwrap().parent().unwrap(), desk.path("dev")).unwrap();
    symlink(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../client"), desk.path("client")).unwrap();
    let programs = find("alertctl", "alert-client").unwrap().parent().unwrap().to_owned();
    let mut output = String::new();
    for block in include_str!("../../../../docs/agreements.md").split("```sh\n").skip(1) {
        let script = block.split("```").next().unwrap();
        let mut shell = Command::new("/bin/sh");
        shell.args(["-ec", script]).env("PATH", &programs).current_dir(desk.path(""));
        let ran = Ran::new(&[script], &shell.output().unwrap());
        assert_eq!(ran.code, 0, "{ran:?}");
        output += &ran.data;
    }
    let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
    for words in [
        "sharing timescale 15m",
        "1 CANDIDATE: fully searched",
        "searches 1 candidates disclosed 1 records disclosed 0",
        "WITHIN TIMESCALE police/partner-fr",
        "proof of purge awaited",
        "by Liaison officer, Paris: All copies",
    ] {
        assert!(output.contains(words), "{words}: {output}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_survives_kills_resyncs_stops_on_suspension_and_purges_at_the_end() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, bureau) = (Desk::new(&cluster), bureau(&cluster));
    let second = Some(std::time::Duration::from_secs(1).try_into().unwrap());
    agree(&desk, |agreement| (agreement.purge_within, agreement.sharing_timescale) = (second, second)).await;
    let policy = |arguments: &[&str]| desk.done("policy", Form::Json, &[&["agreement"], arguments].concat());
    let start = || Running::start(&desk, &["copy", "copy.db"], "copy");

    let watch = Running::start(&desk, &["watch", "--limit", "1"], "watch");
    until("the watch", || text(&desk, "watch.err").contains("watching")).await;
    let first = create(&bureau, 1).await;
    assert_eq!(watch.exit_code().await, Some(0));
    assert!(text(&desk, "watch.out").starts_with(&format!("upsert   {first}  version 1  active  arrest")));
    let cursor = text(&desk, "watch.err").split_whitespace().last().unwrap().to_owned();

    let mut copy = start();
    until("the export", || visible(&desk) == Some(1)).await;
    desk.refused(PARTNER, &["copy", "copy.db"], 2, "another `alertctl copy`");
    let reason = some_code("deletion-reason", "located");
    bureau.cancel(pb::CancelRequest { alert_id: first.clone(), reason, ..Default::default() }).await.unwrap();
    let removal = desk.done(PARTNER, Form::Json, &["watch", "--limit", "1", "--cursor", &cursor]).json();
    assert!(removal["alertId"] == *first && removal["removal"].is_object(), "{removal}");
    // Each kill comes right after a write, while the copy applies or acknowledges it.
    let mut ids = Vec::new();
    for number in 2..=13 {
        ids.push(create(&bureau, number).await);
        if number % 3 == 0 {
            drop(copy);
            copy = start();
        }
    }
    ids.sort();
    let held = || select(&desk, "SELECT group_concat(id) FROM (SELECT id FROM alerts ORDER BY id)");
    until("an exact copy", || held() == Some(ids.join(","))).await;
    assert!(!text(&desk, "copy.err").contains("exported"), "it resumed from its cursor");

    // A new version of the agreement needs a new export. Readers never see a part of it.
    let current = desk.file("current.json", policy(&["get", ID]).data);
    json::from_str::<pb::Agreement>(&text(&desk, "current.json")).unwrap();
    assert!(policy(&["get", ID, "--status"]).data.contains("withinTimescale"));
    policy(&["put", &current]);
    until("the new export", || {
        assert_eq!(visible(&desk), Some(12));
        text(&desk, "copy.err").contains("exported 12 alerts")
    })
    .await;

    policy(&["suspend", ID, "--reason", "review"]);
    assert_eq!(copy.exit_code().await, Some(7));
    assert!(visible(&desk) == Some(0) && files_hold_alerts(&desk));
    desk.refused(PARTNER, &["watch"], 7, "suspended");
    policy(&["resume", ID]);
    assert_eq!(desk.run(PARTNER, &["copy", "copy.db", "--once"]).code, 0);
    assert_eq!(visible(&desk), Some(12));

    // No error other than the order purges, and no other file is touched.
    desk.refused(PARTNER, &["copy", "copy.db", "--purpose", "immigration"], 1, "PURPOSE_NOT_ALLOWED");
    desk.refused(PARTNER, &["copy", "copy.db", "--agreement", "other"], 2, "is the copy for agreement");
    desk.refused(PARTNER, &["copy", &current], 2, "not a database");
    assert!(visible(&desk) == Some(12) && text(&desk, "current.json").contains(ID));

    // With the copy stopped, the deadlines pass.
    alert_harness::states::change_rules(&cluster, |rules| rules.urgent_hit_deadline = second).await.unwrap();
    let alert = create(&bureau, 14).await;
    let report = ["hit", "report", &alert, "--version", "1", "--search-id", &alert, "--outcome", "not-the-subject"];
    desk.done(PARTNER, Form::Table, &report);
    until_metric(&cluster, "alertstore_hits_overdue 1").await;
    desk.done("bureau", Form::Table, &["hit", "list", "--overdue"]).shows(&[&alert]);
    until_metric(&cluster, r#"alertstore_copies_late{agreement="agreement-fr"} 1"#).await;
    policy(&["end", ID, "--yes"]);
    until_metric(&cluster, r#"alertstore_purge_overdue{agreement="agreement-fr"} 1"#).await;

    assert_eq!(desk.run(PARTNER, &["copy", "empty.db"]).code, 8);

    // An open read transaction keeps the old pages in the file, so no proof is sent until it ends.
    let reader = Connection::open(desk.path("copy.db")).unwrap();
    reader.execute_batch("BEGIN").unwrap();
    assert_eq!(reader.query_row("SELECT count(*) FROM alerts", [], |row| row.get(0)), Ok(12));
    let copy = start();
    until("the blocked purge", || text(&desk, "copy.err").contains("another program is reading")).await;
    drop(copy);
    desk.done("policy", Form::Table, &["agreement", "get", ID]).shows(&["OVERDUE"]);
    reader.execute_batch("COMMIT").unwrap();
    assert_eq!(start().exit_code().await, Some(8), "{}", text(&desk, "copy.err"));
    assert!(!files_hold_alerts(&desk));
    let ended = policy(&["get", ID, "--status"]).json();
    assert!(ended["agreement"]["purgeProof"]["statement"].as_str().unwrap().contains("deleted 12 alerts"), "{ended}");
    assert!(ended["purgeOrder"]["isOverdue"].is_null(), "{ended}");
    assert_eq!(desk.run(PARTNER, &["copy", "copy.db"]).code, 8);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn received_alerts_are_withheld_and_their_erasure_survives_the_leader() {
    const MANY: u64 = 400;
    let cluster = three().start().await.unwrap();
    let desk = Desk::new(&cluster);
    agree(&desk, |_| {}).await;
    let french = (1..=MANY).map(|number| {
        let mut alert = plain::person(number, format!("REF-{number}"));
        let core = alert.core.as_mut().unwrap();
        core.source.as_mut().unwrap().system = "FR-ALERTS".into();
        core.owner.as_mut().unwrap().party = Some(pb::Party::new("FR"));
        json::to_string(&alert) + "\n"
    });
    desk.done("bureau", Form::Json, &["import", &desk.file("french.ndjson", french.collect::<String>())]);
    create(&bureau(&cluster), 1000).await;
    let search = || desk.run("search", &["search", "number", "500000001", "--read-level", "linearizable"]);
    search().shows(&["1 CANDIDATE: fully searched"]);
    for _ in 0..5 {
        desk.done(PARTNER, Form::Table, &["search", "number", "500001000"]);
    }
    let report = desk.done("policy", Form::Json, &["agreement", "report", ID]).json();
    assert!(report["searches"] == 5 && report["candidatesDisclosed"] == 5, "{report}");

    desk.done("policy", Form::Table, &["agreement", "suspend", ID, "--reason", "review"]);
    assert_eq!(search().shows(&["NOT FULLY SEARCHED because FR-ALERTS is unavailable"]).code, 5);
    let sync = desk.run("bureau", &["sync", "--source", "FR-ALERTS", "french.ndjson", "--dry-run"]);
    assert!(sync.code == 5 && sync.talk.contains("the source's alerts cannot be listed"), "{}", sync.talk);

    let leader = cluster.node(cluster.wait_leader().await.unwrap()).unwrap();
    let end = pb::EndAgreementRequest { agreement_id: ID.into(), ..Default::default() };
    cluster.client("policy").unwrap().end_agreement(end).await.unwrap();
    leader.kill().unwrap();
    let is_erased =
        || desk.run("policy", &["agreement", "get", ID]).data.lines().any(|line| line.ends_with(" complete"));
    until("the erasure", is_erased).await;
    assert_eq!(desk.run("policy", &["agreement", "report", ID]).code, 5, "one audit log is out of reach");
    leader.start().unwrap();
    leader.wait_ready().await.unwrap();
    cluster.wait_same_state().await.unwrap();
    assert_eq!(cluster.status(leader.id()).await.unwrap().alerts, 1);
    search().shows(&["NO HIT: fully searched"]);
    assert_eq!(desk.run("bureau", &["import", "french.ndjson"]).code, 5);
    assert!(text(&desk, "french.ndjson.rejected.ndjson").contains("agreement agreement-fr has ended"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_drops_an_erased_name_and_ends_when_its_authority_is_removed() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, bureau) = (Desk::new(&cluster), bureau(&cluster));
    agree(&desk, |_| {}).await;
    let erased = create(&bureau, 1).await;
    let copy = Running::start(&desk, &["copy", "copy.db", "--max-age", "5s"], "copy");
    until("the export", || visible(&desk) == Some(1)).await;
    bureau.erase(pb::EraseRequest { alert_id: erased, ground: "error".into(), ..Default::default() }).await.unwrap();
    until("the erasure", || !files_hold_alerts(&desk)).await;
    create(&bureau, 2).await;
    until("the next alert", || visible(&desk) == Some(1)).await;
    drop(copy);
    until("the age", || select(&desk, "SELECT state FROM status") == Some("stale".to_owned())).await;

    for option in ["--once", "--purge"] {
        assert_eq!(desk.run(PARTNER, &["copy", "spare.db", option, "--yes"]).code, 0);
    }
    agree(&desk, |it| (it.version, it.authorities) = (1, vec![pb::Code::new("authority", "douane")])).await;
    let copies = || desk.done("policy", Form::Table, &["agreement", "copies", ID]);
    copies().shows(&["purge awaited", "purged"]);
    assert_eq!(desk.run(PARTNER, &["copy", "copy.db", "--once"]).code, 8);
    assert!(visible(&desk) == Some(0) && !files_hold_alerts(&desk) && !copies().data.contains("awaited"));
}
