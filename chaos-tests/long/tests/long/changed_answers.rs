//! Callers learn through `alertctl` that an answer has changed: lists under watch, notices, findings and clearances.

use std::{
    fs::{self, File},
    process::Child,
};

use alert_harness::process::{LocalCluster, wait_until};
use serde_json::{Value, json};

use crate::{
    desk::{Desk, Ran, until_shown},
    stage::{LIMIT, three},
};

const FLIGHT: &str = "Surname,Forenames,Date of birth,Passport number\n\
    Okafor,Daniel,05/01/1990,700100200\nHarrowgill,Pat,09/05/1983,700100301\n";
const PAT: &str = "search person Pat Harrowgill --born 1983-05-09";

#[track_caller]
fn done(desk: &Desk<'_>, role: &str, command: &str) -> Ran {
    let ran = desk.run(role, &Vec::from_iter(command.split(' ')));
    assert_eq!(ran.code, 0, "{ran:?}");
    ran
}

/// Waits until the leader has enabled the feature version.
pub async fn until_enabled(cluster: &LocalCluster) {
    let bureau = cluster.client("bureau").unwrap();
    let is_enabled = async || Ok(bureau.sources(Default::default()).await?.is_enabled.then_some(()));
    wait_until("the feature version", LIMIT, is_enabled).await.unwrap();
}

/// Stores an alert on the second traveller of [`FLIGHT`], and returns its id.
fn list_pat(desk: &Desk<'_>) -> String {
    let head = "Reference,Category,Surname,Forenames,Date of birth,Contact phone";
    desk.file("alerts.csv", format!("{head}\nM/1,missing,Harrowgill,Pat,09/05/1983,+44 20 7946 0100\n"));
    done(desk, "bureau", "import alerts.csv");
    done(desk, "bureau", "list -o json").json()["records"][0]["info"]["id"].as_str().unwrap().to_owned()
}

/// `alertctl screen --watch-until` in the background.
struct Watching<'a>(&'a Desk<'a>, Child, &'static str);

impl<'a> Watching<'a> {
    async fn start(desk: &'a Desk<'a>, format: &'static str, options: &[&str]) -> Self {
        let mut command = desk.command("search", &[&["screen", "flight.csv", "-o", format], options].concat());
        let watching = Self(desk, command.stdout(File::create(desk.path(format)).unwrap()).spawn().unwrap(), format);
        watching.until_shown("Harrowgill").await;
        watching
    }

    fn output(&self) -> String {
        fs::read_to_string(self.0.path(self.2)).unwrap()
    }

    async fn until_shown(&self, text: &str) {
        let is_shown = async || Ok(self.output().contains(text).then_some(()));
        wait_until(text, LIMIT, is_shown).await.unwrap_or_else(|error| panic!("{error}: {}", self.output()));
    }

    async fn exit_code(&mut self) -> Option<i32> {
        wait_until("the exit", LIMIT, || std::future::ready(Ok(self.1.try_wait().unwrap()))).await.unwrap().code()
    }
}

impl Drop for Watching<'_> {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.1.kill().and_then(|()| self.1.wait());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_list_under_watch_gets_each_change_once_although_every_node_is_killed() {
    let cluster = three().start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_enabled(&cluster).await;
    // More queries than one stream takes.
    let others = String::from_iter((0..2100).map(|number| format!("Quillfeather,Ansel,01/02/1970,8{number:08}\n")));
    let (head, rows) = FLIGHT.split_once('\n').unwrap();
    desk.file("flight.csv", format!("{head}\n{others}{rows}"));
    let watching = Watching::start(&desk, "json", &["--watch-until", "1h"]).await;
    let id = list_pat(&desk);
    watching.until_shown("ANSWER_DIFFERENCE_NEW_CANDIDATE").await;
    cluster.kill_all().unwrap();
    cluster.start_all().unwrap();
    cluster.wait_all_ready().await.unwrap();
    done(&desk, "bureau", &format!("cancel {id} --reason revoked --yes"));
    watching.until_shown("ANSWER_DIFFERENCE_GONE").await;

    let lines = Vec::from_iter(watching.output().lines().map(|line| serde_json::from_str::<Value>(line).unwrap()));
    assert_eq!([&lines[0]["event"], &lines[0]["verdict"]], ["screened", "NO_HIT"]);
    let change = |it: &Value| json!([it["traveller"]["number"], it["traveller"]["verdict"], it["changes"]]);
    let expected = |verdict, difference| json!([2102, verdict, [{ "alertId": id, "differences": [difference] }]]);
    assert_eq!(
        Vec::from_iter(lines.iter().filter(|it| it["event"] == "changed").map(change)),
        [expected("CANDIDATES", "ANSWER_DIFFERENCE_NEW_CANDIDATE"), expected("NO_HIT", "ANSWER_DIFFERENCE_GONE")]
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_watch_that_reaches_its_end_without_a_gap_exits_with_0() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_enabled(&cluster).await;
    desk.file("flight.csv", FLIGHT);
    let ended = done(&desk, "search", "screen flight.csv --watch-until 2s").shows(&["NO HIT", "WATCH ENDED"]);
    let search_id = ended.talk.lines().find_map(|line| line.strip_prefix("search id ")).unwrap();
    let audit = done(&desk, "auditor", "audit asked --by search-desk -o json").shows(&["watch-list", "Harrowgill"]);
    assert!(audit.data.contains(search_id), "{audit:?}");
    desk.refused("search", &["screen", "flight.csv", "--watch-until", "4d"], 1, "until");

    let mut with_gap = Watching::start(&desk, "csv", &["--watch-until", "15s"]).await;
    let mut failing = Watching::start(&desk, "table", &["--watch-until", "1h", "--deadline", "2s"]).await;
    desk.file("list.csv", "Reference,Category,Surname,Forenames,Date of birth\nL/1,missing,Okafor,Daniel,05/01/1990\n");
    let owner = ["--set", "Owner country=GB", "--set", "Contact phone=+44 20 7946 0100"];
    let sync = [&["sync", "list.csv", "--source", "WATCH-LIST", "--max-age", "2s"][..], &owner].concat();
    assert_eq!(desk.run("bureau", &sync).code, 0);
    assert_eq!(with_gap.exit_code().await, Some(5));
    let rows = with_gap.output();
    assert!(rows.contains(": new candidate") && rows.contains(r#""gaps""#), "{rows}");
    assert!(rows.lines().last().unwrap().starts_with(r#""NOT_FULLY_SEARCHED""#), "{rows}");

    cluster.kill_all().unwrap();
    assert_eq!(failing.exit_code().await, Some(4));
    let text = failing.output();
    assert!(["new candidate", "NOT FULLY WATCHED", "WATCH FAILED"].iter().all(|it| text.contains(it)), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_traveller_has_a_hit_and_a_cleared_one_is_remembered() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_enabled(&cluster).await;
    let id = list_pat(&desk);
    let report = format!("hit report {id} --version 1 --search-id {id} --outcome not-the-subject --list ZZ12");
    let cleared = format!("{report} --position 2 --name Harrowgill --born 1983-05-09 --document GB:700100301");
    done(&desk, "search", &cleared).shows(&["Harrowgill, born 1983-05-09, document 700100301 of GB", "no. 2 of ZZ12"]);
    assert!(done(&desk, "search", &cleared).talk.contains("already stored"));
    done(&desk, "search", &format!("{report} --position 3"));
    let listed = done(&desk, "bureau", "hit list").shows(&["no. 2 of ZZ12", "no. 3 of ZZ12"]);
    assert_eq!(listed.data.lines().count(), 3, "{listed:?}");

    desk.file("flight.csv", FLIGHT);
    let screen = || done(&desk, "search", "screen flight.csv --read-level linearizable").shows(&["CANDIDATES"]).data;
    assert!(screen().contains("CLEARED BEFORE") && screen().contains("the holder of document 700100301"));
    done(&desk, "subject-access", "subject-access --number 700100301 --to out");
    let [report, restricted] = crate::subject_access::files(&desk, "out");
    assert_eq!((&report["hits"], &restricted["hits"][0]["traveller"]["position"]), (&Value::Null, &json!("2")));
    desk.file("flight.csv", FLIGHT.replace("700100301", "700100302"));
    assert!(!screen().contains("CLEARED"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_notice_stays_unread_until_its_reporter_names_it() {
    let cluster = LocalCluster::builder().nodes(1).partners(&["FR"]).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_enabled(&cluster).await;
    let id = list_pat(&desk);
    let agreement = include_str!("../../../../client/examples/agreement.json");
    desk.file("wide.json", agreement);
    desk.file("narrow.json", agreement.replace(r#""missing", "#, ""));
    done(&desk, "policy", "agreement put wide.json").shows(&["may watch lists    no"]);
    until_shown(&desk, "partner-fr", PAT, "CANDIDATE").await;
    desk.refused(
        "partner-fr",
        &["screen", &desk.file("flight.csv", FLIGHT), "--watch-until", "1h"],
        1,
        "NOT_PERMITTED",
    );
    let report = format!("hit report {id} --version 1 --search-id {id} --outcome confirmed --city Dover -o json");
    let [ours, theirs] = ["search", "partner-fr"].map(|role| done(&desk, role, &report).json()["hit"]["id"].take());
    let (ours, theirs) = (ours.as_str().unwrap(), theirs.as_str().unwrap());
    let narrowed = done(&desk, "policy", "agreement put narrow.json --expected-version 1");
    assert!(narrowed.talk.contains(&format!("OPEN HIT {theirs}: confirmed")), "{narrowed:?}");
    until_shown(&desk, "partner-fr", "hit list", "UNREAD NOTICE").await;

    done(&desk, "bureau", &format!("cancel {id} --reason revoked --yes"));
    let said = done(&desk, "search", &format!("hit say {ours} holding")).shows(&["ended or no longer available"]);
    assert!(said.data.starts_with("UNREAD NOTICE") && done(&desk, "search", "hit list").data.starts_with("UNREAD"));
    let read = said.data.lines().find_map(|line| line.split_once("with: alertctl ")).unwrap().1;
    for (role, command) in [("bureau", read), ("search", &format!("hit read {ours} 1"))] {
        assert_eq!(desk.run(role, &Vec::from_iter(command.split(' '))).code, 1, "{command}");
    }
    assert!(!done(&desk, "search", read).shows(&["has ended"]).data.contains("UNREAD"));

    done(&desk, "bureau", &format!("erase {id} --ground order --yes"));
    let discarded = desk.run("partner-fr", &["hit", "say", theirs, "released"]);
    assert!(discarded.code == 5 && discarded.talk.contains("NOT STORED"), "{discarded:?}");
}

/// Node 3 restarts while it is cut off, and shows an alert that has been cancelled. Returns the id of the finding.
pub async fn show_a_cancelled_alert(desk: &Desk<'_>) -> String {
    let (cluster, port) = (desk.cluster, desk.cluster.node(3).unwrap());
    until_enabled(cluster).await;
    let id = list_pat(desk);
    done(desk, "policy", "site max-age edi 30m --yes");
    cluster.wait_same_state().await.unwrap();
    let age_file = port.directories().unwrap()[0].join("confirmed-at");
    wait_until("the port has saved the age of its data", LIMIT, async || Ok(age_file.exists().then_some(())))
        .await
        .unwrap();
    port.terminate(LIMIT).await.unwrap();
    done(desk, "bureau", &format!("cancel {id} --reason revoked --yes"));
    cluster.kill_all().unwrap();
    port.start().unwrap();
    until_shown(desk, "search", &format!("{PAT} --accept-age 30m"), "1 CANDIDATE").await;
    done(desk, "search", &format!("get {id} --read-level local")).shows(&["Harrowgill"]);
    [1, 2].into_iter().for_each(|voter| cluster.node(voter).unwrap().start().unwrap());
    let listed = until_shown(desk, "bureau", "finding list", "wrongly shown").await.data;
    listed.lines().find(|it| it.contains("wrongly shown")).unwrap().split(' ').next().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_finding_is_listed_below_the_hits_until_the_bureau_closes_it() {
    let cluster = three().start().await.unwrap();
    let desk = Desk::new(&cluster);
    let finding = show_a_cancelled_alert(&desk).await;
    done(&desk, "search", "hit list").shows(&["OPEN FINDINGS", &finding]);
    done(&desk, "bureau", &format!("finding get {finding}")).shows(&["wrongly shown", "Harrowgill", "search-desk"]);
    desk.refused("search", &["finding", "close", &finding, "--note", "released"], 1, "NOT_PERMITTED");
    done(&desk, "bureau", &format!("finding close {finding} --note released")).shows(&["released"]);
    for (command, is_listed) in [("hit list", false), ("finding list", false), ("finding list --all", true)] {
        assert_eq!(done(&desk, "bureau", command).data.contains(&finding), is_listed, "{command}");
    }
    assert_eq!(desk.run("bureau", &["finding", "get", "0190a7c8-0000-7000-8000-000000000001"]).code, 3);
}
