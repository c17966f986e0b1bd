//! Runs `alertctl` as a process against a fake cluster on loopback.

mod import;

use std::{
    path::{Path, PathBuf},
    process::{Output, Stdio},
    time::Duration,
};

use alert_client::{json, pb};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::Command;

use crate::fake::{FakeCluster, passport};

struct Desk {
    cluster: FakeCluster,
    directory: TempDir,
}

impl Desk {
    async fn new() -> Self {
        let desk = Self { cluster: FakeCluster::on_loopback(3).await, directory: TempDir::new().unwrap() };
        let seeds: Vec<_> = desk.cluster.addresses().iter().map(|address| format!("{address:?}")).collect();
        let config = format!(
            "[cluster]\nseeds = [{}]\n[caller]\nofficer = \"officer-1\"\npurpose = \"border-control\"\n\
             [tls]\nplaintext = true\n",
            seeds.join(", ")
        );
        std::fs::write(desk.path("client.toml"), config).unwrap();
        desk
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn write(&self, name: &str, text: &str) -> String {
        std::fs::write(self.path(name), text).unwrap();
        self.path(name).display().to_string()
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_alertctl"));
        command
            .args(arguments)
            .env("ALERTCTL_CONFIG", self.path("client.toml"))
            .current_dir(self.directory.path())
            .stdin(Stdio::null())
            .kill_on_drop(true);
        command
    }

    async fn run(&self, arguments: &[&str]) -> Ran {
        Ran::new(&self.command(arguments).output().await.unwrap(), self)
    }

    /// One alert through the tool; its id.
    async fn put(&self, reference: &str) -> String {
        let file = self.write("one.json", &json::to_string(&passport(reference, 1)));
        let ran = self.run(&["put", &file, "-o", "json"]).await;
        assert_eq!(ran.code, 0, "{}", ran.talk);
        ran.json()["alertId"].as_str().unwrap().to_owned()
    }
}

struct Ran {
    code: i32,
    data: String,
    talk: String,
}

impl Ran {
    /// Addresses and paths of this run are replaced, so that texts can be compared.
    fn new(output: &Output, desk: &Desk) -> Self {
        let text = |bytes: &[u8]| {
            let mut text = String::from_utf8(bytes.to_vec()).unwrap();
            for id in 1..=3 {
                text = text.replace(&desk.cluster.address(id), &format!("ADDRESS{id}"));
            }
            text.replace(&desk.directory.path().display().to_string(), "DIR")
        };
        Self { code: output.status.code().unwrap(), data: text(&output.stdout), talk: text(&output.stderr) }
    }

    fn json(&self) -> Value {
        serde_json::from_str(&self.data).unwrap_or_else(|error| panic!("{error}: {}", self.data))
    }
}

fn golden(name: &str, text: &str) {
    let path = Path::new("tests/golden").join(name);
    if std::env::var("ALERT_GOLDEN").is_ok_and(|value| value == "write") {
        std::fs::write(&path, text).unwrap();
    }
    assert_eq!(text, std::fs::read_to_string(&path).unwrap_or_default(), "differs from {}", path.display());
}

#[tokio::test]
async fn an_alert_is_put_shown_listed_updated_and_cancelled() {
    let desk = Desk::new().await;
    let id = desk.put("1").await;
    let shown = desk.run(&["get", &id]).await;
    assert_eq!(shown.code, 0, "{}", shown.talk);
    golden("get.txt", &shown.data);
    golden("list.txt", &desk.run(&["list"]).await.data);

    let mut alert = passport("1", 2);
    alert.id.clone_from(&id);
    let file = desk.write("update.json", &json::to_string(&alert));
    let unsaid = desk.run(&["put", &file]).await;
    assert_eq!(unsaid.code, 2);
    assert!(unsaid.talk.contains("--expected-version"), "{}", unsaid.talk);
    let draft = desk.run(&["put", &file, "--expected-version", "1", "--draft"]).await;
    assert!(draft.code != 0 && draft.talk.contains("finish the upgrade"), "the fake lacks the call: {}", draft.talk);
    let new = desk.write("new.json", &json::to_string(&passport("2", 1)));
    let versioned = desk.run(&["put", &new, "--expected-version", "1"]).await;
    assert!(versioned.code == 2 && versioned.talk.contains("--expected-version"), "{}", versioned.talk);
    let stale = desk.run(&["put", &file, "--expected-version", "7"]).await;
    assert_eq!(stale.code, 1);
    assert!(stale.talk.contains("VERSION_CONFLICT: version 1 is current"), "{}", stale.talk);
    let updated = desk.run(&["put", &file, "--expected-version", "1", "-o", "json"]).await;
    assert_eq!(updated.json()["version"], "2");

    let cancelled = desk.run(&["cancel", &id, "--reason", "located"]).await;
    assert_eq!(cancelled.code, 0, "{}", cancelled.talk);
    assert!(cancelled.data.contains("deleted"), "{}", cancelled.data);
}

#[tokio::test]
async fn nothing_that_others_wrote_steers_the_terminal() {
    let desk = Desk::new().await;
    let (written, shown) = ("1\u{1b}[2J\u{9b}31m\u{202e}", r"1\u001b[2J\u009b31m\u202e");
    let id = desk.put(written).await;
    let id = id.as_str();
    for arguments in [&["get", id][..], &["get", id, "-o", "json"], &["list"], &["export"]] {
        let ran = desk.run(arguments).await;
        assert!(ran.data.contains(shown), "{arguments:?}: {:?}", ran.data);
    }
    let same = desk.run(&["get", id, "-o", "json"]).await.json();
    assert_eq!(same["record"]["alert"]["core"]["source"]["reference"], written);
    let asked = desk.run(&["cancel", id, "other", "--reason", written]).await;
    assert!(asked.talk.contains(shown), "{:?}", asked.talk);
}

#[tokio::test]
async fn a_line_feed_in_stored_text_adds_no_row() {
    let desk = Desk::new().await;
    let id = desk.put("1\nFORGED").await;
    for arguments in [&["get", &id][..], &["list"]] {
        let shown = desk.run(arguments).await.data;
        assert!(shown.contains(r"1\nFORGED") && !shown.contains("\nFORGED"), "{shown}");
    }
}

#[tokio::test]
async fn a_search_in_json_has_its_verdict_and_id() {
    use pb::SourceStatus::{Complete, TimedOut};
    let desk = Desk::new().await;
    for (status, count, coincidences, verdict, code) in [
        (Complete, 0, 0, "NO_HIT", 0),
        (Complete, 0, 1, "PERSONS_LEFT_OUT", 0),
        (Complete, 1, 1, "CANDIDATES", 0),
        (TimedOut, 1, 0, "NOT_FULLY_SEARCHED", 5),
    ] {
        let candidates = vec![pb::Candidate::default(); count];
        desk.cluster.state().search_answer.sources =
            vec![pb::SourceAnswer { status: status as i32, candidates, coincidences, ..Default::default() }];
        let ran = desk.run(&["search", "number", "123", "--json"]).await;
        assert_eq!((ran.code, ran.json()["verdict"].as_str()), (code, Some(verdict)));
        let id = ran.json()["searchId"].as_str().unwrap().to_owned();
        assert!(ran.talk.starts_with(&format!("search id {id}\n")), "{}", ran.talk);
    }
}

#[tokio::test]
async fn countries_are_echoed_by_name_and_a_misleading_territory_needs_confirmation() {
    let desk = Desk::new().await;
    let plate = desk.run(&["search", "vehicle", "--plate", "ABZ 1234", "--country", "ni"]).await.data;
    assert!(plate.contains("country NI is Nicaragua, not Northern Ireland: use GB-NIR"), "{plate}");
    let person = desk.run(&["search", "person", "Ida", "--nationality", "IR", "--nationality", "ireland"]).await.data;
    assert!(person.contains("nationality IR is Iran\n") && person.contains("nationality ireland is IE\n"), "{person}");

    let id = desk.put("1").await;
    let effects = desk.cluster.state().effects;
    let options = ["--kind", "SUSPENDED", "--territory", "NI", "--requested-by", "court", "--decision", "order"];
    let refused = desk.run(&[&["restrict", &id][..], &options].concat()).await;
    assert!(refused.code == 2 && refused.talk.starts_with("territory NI is Nicaragua"), "{}", refused.talk);
    assert_eq!(desk.cluster.state().effects, effects);
}

#[tokio::test]
async fn the_exit_code_says_what_went_wrong() {
    let desk = Desk::new().await;
    assert_eq!(desk.run(&["get", "no-such-alert"]).await.code, 3);
    assert_eq!(desk.run(&["no-such-verb"]).await.code, 2);
    assert_eq!(desk.run(&["--config", "missing.toml", "status"]).await.code, 2);
    let file = desk.write("bad.json", r#"{"core":{"subjectKint":1}}"#);
    let misspelt = desk.run(&["put", &file]).await;
    assert_eq!(misspelt.code, 2);
    assert!(misspelt.talk.contains("subjectKint"), "{}", misspelt.talk);
    let file = desk.write("empty.json", "{}");
    let refused = desk.run(&["put", &file]).await;
    assert_eq!(refused.code, 1);
    assert!(refused.talk.contains("fault: core.category: is missing (REQUIRED)"), "{}", refused.talk);
    for id in 1..=3 {
        desk.cluster.behave(id, |node| node.is_down = true);
    }
    assert_eq!(desk.run(&["get", "x", "--deadline", "1s"]).await.code, 4);
    for id in 1..=3 {
        desk.cluster.behave(id, |node| {
            node.is_down = false;
            node.loses_answers = 100;
        });
    }
    let file = desk.write("one.json", &json::to_string(&passport("9", 1)));
    assert_eq!(desk.run(&["put", &file, "--deadline", "1s"]).await.code, 6);
}

#[tokio::test]
async fn a_search_is_printed_for_people_and_for_programs() {
    let desk = Desk::new().await;
    let source = |status: pb::SourceStatus| pb::SourceAnswer {
        source: "UK".into(),
        status: status as i32,
        ..Default::default()
    };
    desk.cluster.state().search_answer.sources = vec![source(pb::SourceStatus::Complete)];
    let clear = desk.run(&["search", "person", "Anna", "Berg", "--born", "17 May 1990"]).await;
    assert_eq!(clear.code, 0, "{}", clear.talk);
    assert!(clear.data.starts_with("NO HIT: fully searched (UK)\n"), "{}", clear.data);
    assert!(clear.talk.starts_with("search id 0"), "a report of a hit names it: {}", clear.talk);
    let program = desk.run(&["search", "number", "123", "-o", "json"]).await;
    assert_eq!(program.json()["sources"][0]["status"], "SOURCE_STATUS_COMPLETE");

    desk.cluster.state().search_answer.sources = vec![source(pb::SourceStatus::TimedOut)];
    let partial = desk.run(&["search", "vehicle", "--plate", "AB12 CDE", "--country", "GB"]).await;
    assert_eq!(partial.code, 5, "an incomplete search is not a clean one");
    assert!(partial.data.starts_with("NOT FULLY SEARCHED because UK did not answer in time"), "{}", partial.data);

    assert_eq!(desk.run(&["search", "vehicle"]).await.code, 2);
    let ambiguous = desk.run(&["search", "person", "Anna", "--born", "17.5.90"]).await;
    assert!(ambiguous.code == 2 && ambiguous.talk.contains("four digits"), "{}", ambiguous.talk);
}

#[tokio::test]
async fn an_import_goes_on_after_bad_lines_and_adds_nothing_twice() {
    let desk = Desk::new().await;
    let mut lines: Vec<String> = (1..=300).map(|n| json::to_string(&passport(&n.to_string(), 1))).collect();
    lines.insert(10, "this is no JSON".to_owned());
    lines.insert(20, r#"{"core":{"unknownField":1}}"#.to_owned());
    lines.insert(30, "{}".to_owned());
    lines.insert(40, String::new());
    let internal = pb::InternalSection { note: "x".repeat(4 * 1024 * 1024 - 4096), ..Default::default() };
    lines.insert(50, json::to_string(&pb::Alert { internal: Some(internal), ..passport("large", 1) }));
    let file = desk.write("alerts.ndjson", &lines.join("\n"));
    desk.cluster.behave(1, |node| node.breaks_streams_after = Some(1));
    let first = desk.run(&["import", &file, "-o", "json"]).await;
    assert_eq!(first.code, 5, "{}", first.talk);
    let counts = first.json();
    assert_eq!(counts["rejected"], 4);
    assert_eq!(counts["created"].as_u64().unwrap() + counts["unchanged"].as_u64().unwrap(), 300);
    assert_eq!(desk.cluster.state().alerts.len(), 300);

    let rejected = std::fs::read_to_string(desk.path("alerts.ndjson.rejected.ndjson")).unwrap();
    let mut rejected: Vec<Value> = rejected.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    rejected.sort_by_key(|entry| entry["line"].as_u64());
    assert_eq!(rejected[0]["line"], 11);
    assert_eq!(rejected[0]["text"], "this is no JSON");
    assert!(rejected[1]["faults"][0]["message"].as_str().unwrap().contains("unknownField"));
    assert_eq!(rejected[2]["faults"][0]["fieldPath"], "core.source");
    assert_eq!(rejected[3]["line"], 51);
    assert_eq!(rejected[3]["faults"][0]["code"], "TOO_LARGE");

    let again = desk.run(&["import", &file]).await;
    golden("import-again.txt", &again.data);
    assert_eq!(desk.cluster.state().effects, 300);
}

#[tokio::test]
async fn a_byte_order_mark_before_an_alert_is_no_part_of_it() {
    let desk = Desk::new().await;
    let marked = |number: &str| format!("\u{feff}{}\n", json::to_string(&passport(number, 1)));
    let file = desk.write("marked.ndjson", &(marked("1") + &json::to_string(&passport("2", 1))));
    let imported = desk.run(&["import", &file, "-o", "json"]).await;
    assert_eq!((imported.code, &imported.json()["created"]), (0, &Value::from(2)), "{}", imported.talk);
    let file = desk.write("marked.json", &marked("3"));
    let put = desk.run(&["put", &file]).await;
    assert_eq!(put.code, 0, "{}", put.talk);
}

#[tokio::test]
async fn what_is_exported_can_be_imported() {
    let desk = Desk::new().await;
    for number in 1..=5 {
        desk.put(&number.to_string()).await;
    }
    let exported = desk.run(&["export"]).await;
    assert_eq!(exported.data.lines().count(), 5, "{}", exported.talk);
    let file = desk.write("again.ndjson", &exported.data);
    let imported = desk.run(&["import", &file, "-o", "json"]).await;
    assert_eq!(imported.json()["created"], 5);
    for id in 1..=3 {
        desk.cluster.behave(id, |node| node.is_cut_off = true);
    }
    let old = desk.run(&["export"]).await;
    assert_eq!((old.code, old.data.lines().count()), (5, 10), "{}", old.talk);
    assert!(old.talk.contains("the node had no quorum"), "{}", old.talk);
    let unsure = desk.run(&["-o", "json", "search", "number", "999999999"]).await;
    assert_eq!((unsure.code, &unsure.json()["verdict"]), (5, &"NOT_FULLY_SEARCHED".into()));
}

#[tokio::test]
async fn an_export_leaves_out_what_an_import_would_wrongly_put_into_force() {
    let desk = Desk::new().await;
    let id = desk.put("1").await;
    desk.put("2").await;
    desk.cluster.state().alerts.get_mut(&id).unwrap().info.as_mut().unwrap().state = pb::AlertState::Draft as i32;
    let exported = desk.run(&["export"]).await;
    assert_eq!(exported.data.lines().count(), 1, "{}", exported.data);
    assert!(exported.talk.contains("1 left out"), "{}", exported.talk);
    let whole = desk.run(&["export", "--records"]).await;
    assert_eq!(whole.data.lines().count(), 2, "{}", whole.data);
}

#[tokio::test]
async fn files_with_alerts_are_their_owners_alone_and_an_export_that_fails_leaves_the_last_one() {
    use std::os::unix::fs::PermissionsExt;
    let desk = Desk::new().await;
    desk.put("1").await;
    let copy = desk.write("all.ndjson", "the last good copy");
    for id in 1..=3 {
        desk.cluster.behave(id, |node| node.is_down = true);
    }
    let failed = desk.run(&["export", "--to", &copy, "--deadline", "1s"]).await;
    assert_eq!(failed.code, 4, "{}", failed.talk);
    assert_eq!(std::fs::read_to_string(&copy).unwrap(), "the last good copy");
    for id in 1..=3 {
        desk.cluster.behave(id, |node| node.is_down = false);
    }
    let exported = desk.run(&["export", "--to", &copy]).await;
    assert_eq!(exported.code, 0, "{}", exported.talk);
    assert!(json::from_str::<pb::Alert>(&std::fs::read_to_string(&copy).unwrap()).is_ok());

    let bad = desk.write("bad.ndjson", "no alert");
    desk.write("bad.ndjson.rejected.ndjson", "of an earlier run");
    assert_eq!(desk.run(&["import", &bad]).await.code, 5);
    let photo = desk.path("photo.jpg").display().to_string();
    let fetched = desk.run(&["attachment", "get", "an-alert", "a-hash", "--to", &photo]).await;
    assert_eq!(fetched.code, 0, "{}", fetched.talk);
    for name in ["all.ndjson", "bad.ndjson.rejected.ndjson", "photo.jpg"] {
        let mode = std::fs::metadata(desk.path(name)).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "{name}");
    }
    let names = std::fs::read_dir(desk.directory.path()).unwrap().map(|entry| entry.unwrap().file_name());
    let is_left = |name: &str| name.starts_with('.') || name.ends_with(".part");
    let left: Vec<_> = names.filter(|name| is_left(&name.to_string_lossy())).collect();
    assert!(left.is_empty(), "{left:?}");
}

#[tokio::test]
async fn an_export_that_cannot_be_written_says_where() {
    let desk = Desk::new().await;
    desk.put("1").await;
    let failed = desk.run(&["export", "--to", "/dev/full"]).await;
    assert!(failed.code == 1 && failed.talk.contains("/dev/full: "), "{}: {}", failed.code, failed.talk);
}

#[tokio::test]
async fn what_a_killed_export_leaves_is_removed_by_the_next_one() {
    let desk = Desk::new().await;
    desk.put("1").await;
    let hang = |hangs| (1..=3).for_each(|id| desk.cluster.behave(id, |node| node.hangs = hangs));
    let (copy, part) = (desk.path("all.ndjson").display().to_string(), desk.path("all.ndjson.part"));
    hang(true);
    let mut killed = desk.command(&["export", "--to", &copy]).spawn().unwrap();
    while !part.exists() {
        assert_eq!(killed.try_wait().unwrap(), None, "it waits for the nodes");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let second = desk.run(&["export", "--to", &copy]).await;
    assert_eq!(second.code, 1);
    assert!(second.talk.contains("another process is writing this file"), "{}", second.talk);
    killed.kill().await.unwrap();
    assert!(part.exists());
    hang(false);
    let exported = desk.run(&["export", "--to", &copy]).await;
    assert_eq!(exported.code, 0, "{}", exported.talk);
    assert!(!part.exists() && Path::new(&copy).exists());
}

#[tokio::test]
async fn an_export_goes_into_a_file_whose_directory_takes_no_other() {
    use std::{fs::Permissions, os::unix::fs::PermissionsExt};
    let desk = Desk::new().await;
    desk.put("1").await;
    std::fs::create_dir(desk.path("closed")).unwrap();
    let copy = desk.write("closed/all.ndjson", &"the last good copy\n".repeat(1000));
    let allow = |mode| std::fs::set_permissions(desk.path("closed"), Permissions::from_mode(mode)).unwrap();
    allow(0o500);
    let exported = desk.run(&["export", "--to", &copy]).await;
    allow(0o700);
    assert_eq!(exported.code, 0, "{}", exported.talk);
    assert!(json::from_str::<pb::Alert>(&std::fs::read_to_string(&copy).unwrap()).is_ok());
}

#[tokio::test]
async fn dangerous_verbs_show_what_they_do_to_the_quorum_and_ask() {
    let desk = Desk::new().await;
    let id = desk.put("1").await;
    let asked = desk.run(&["cluster", "remove", "3"]).await;
    assert_eq!(asked.code, 2, "no terminal to prompt on");
    golden("remove.txt", &asked.talk);
    assert!(desk.cluster.state().removed.is_empty());
    let erase = desk.run(&["erase", &id, "--ground", "court order"]).await;
    assert_eq!(erase.code, 2);
    assert!(erase.talk.contains("cannot be undone"));
    let many = desk.run(&["cancel", &id, "other", "--reason", "located"]).await;
    assert_eq!(many.code, 2);
    assert_eq!(desk.cluster.state().effects, 1);

    let done = desk.run(&["cluster", "remove", "3", "--yes"]).await;
    assert_eq!(done.code, 0, "{}", done.talk);
    let moved = desk.run(&["cluster", "transfer-leader", "2", "--yes"]).await;
    assert_eq!(moved.data, "node-2 is the leader in term 2\n");
    let many = desk.run(&["cancel", &id, "other", "--reason", "located", "--yes"]).await;
    assert_eq!(many.code, 3, "the one that is missing shows in the exit code");
    assert!(many.data.contains("FAILED") && many.data.contains("deleted"), "{}", many.data);
    assert_eq!(desk.run(&["erase", &id, "--ground", "court order", "--yes"]).await.code, 0);
    assert!(desk.cluster.state().alerts.is_empty());
}

#[tokio::test]
async fn the_status_shows_every_node_and_those_that_do_not_answer() {
    let desk = Desk::new().await;
    let whole = desk.run(&["status"]).await;
    assert_eq!(whole.code, 0, "{}", whole.talk);
    golden("status.txt", &whole.data);
    desk.cluster.behave(3, |node| node.is_down = true);
    let partial = desk.run(&["cluster", "status", "-o", "json", "--deadline", "500ms"]).await;
    assert_eq!(partial.code, 5);
    assert_eq!(partial.json()["nodes"][0]["role"], "leader");
    assert_eq!(partial.json()["nodes"][2]["nodeId"], "3");
    let address = desk.cluster.address(2);
    let one = desk.run(&["status", "--node", &address]).await;
    assert!(one.data.starts_with("node             node-2 at ADDRESS2\n"), "{}", one.data);
    assert_eq!(desk.run(&["cluster", "init"]).await.code, 2);
    let again = desk.run(&["cluster", "init", "--node", &address]).await;
    assert_eq!(again.data, "cluster fake is already initialised; nothing changed\n");
}

#[tokio::test]
async fn what_is_not_well_with_a_node_that_serves_stands_below_the_status_and_in_the_exit_code() {
    let desk = Desk::new().await;
    let check = |name: &str, ok, detail: &str| pb::Check { name: name.into(), ok, detail: detail.into() };
    let checks = vec![check("quorum", true, ""), check("snapshot", false, "000012.sst is damaged")];
    desk.cluster.behave(2, |node| node.checks = checks);
    let whole = desk.run(&["status"]).await;
    assert_eq!(whole.code, 5, "{}", whole.talk);
    assert!(whole.data.starts_with("DEGRADED: 3 of 3 nodes are ready, but a check fails."), "{}", whole.data);
    let below = "\n\nFAILING CHECK  ON      DETAIL\nsnapshot       node-2  000012.sst is damaged\n";
    assert!(whole.data.contains(below), "{}", whole.data);
    for (id, code) in [(1, 0), (2, 5)] {
        assert_eq!(desk.run(&["status", "--node", &desk.cluster.address(id)]).await.code, code, "node {id}");
    }
}

#[tokio::test]
async fn the_status_has_the_same_verdict_in_json_in_text_and_in_the_exit_code() {
    let desk = Desk::new().await;
    let expect = async |options: &[&str], verdict: &str, code, reasons: &[&str]| {
        let text = desk.run(&[&["status"], options].concat()).await;
        let program = desk.run(&[&["status", "-o", "json"], options].concat()).await;
        assert!(options.contains(&"--node") || text.data.starts_with(&format!("{verdict}: ")), "{}", text.data);
        assert_eq!((text.code, program.code), (code, code), "{}", text.talk);
        assert_eq!((&program.json()["verdict"], &program.json()["reasons"]), (&verdict.into(), &reasons.into()));
    };
    let check = |ok, detail: &str| vec![pb::Check { name: "backup".into(), ok, detail: detail.into() }];
    expect(&["--strict"], "HEALTHY", 0, &[]).await;
    desk.cluster.behave(2, |node| node.checks = check(true, "warning: there is none"));
    expect(&[], "HEALTHY", 0, &[]).await;
    expect(&["--strict"], "DEGRADED", 5, &["the check backup warns on node-2: there is none"]).await;
    desk.cluster.behave(2, |node| node.checks = check(false, "it is damaged"));
    let failing = "the check backup fails on node-2: it is damaged";
    expect(&["--node", &desk.cluster.address(1)], "HEALTHY", 0, &[]).await;
    expect(&["--node", &desk.cluster.address(2)], "DEGRADED", 5, &[failing]).await;
    desk.cluster.behave(3, |node| node.is_down = true);
    expect(&["--deadline", "1s"], "DEGRADED", 5, &["there is no status from node-3", failing]).await;
}

#[tokio::test]
async fn a_call_that_the_node_lacks_is_an_error_and_never_an_empty_result() {
    let desk = Desk::new().await;
    for command in
        ["hit list", "undo 0190a7c8-0000-7000-8000-000000000001", "audit who-saw 0190a7c8-0000-7000-8000-000000000001"]
    {
        let ran = desk.run(&Vec::from_iter(command.split(' '))).await;
        assert_eq!((ran.code, ran.data.as_str()), (1, ""), "{command}: {}", ran.talk);
        assert!(ran.talk.contains("does not have this call"), "{command}: {}", ran.talk);
    }
}

#[tokio::test]
async fn a_node_that_lost_its_disk_does_not_hide_the_cluster_from_operators_and_auditors() {
    let desk = Desk::new().await;
    for id in [2, 3] {
        desk.cluster.behave(id, |node| node.is_new = true);
    }
    for _ in 0..3 {
        golden("remove.txt", &desk.run(&["cluster", "remove", "3"]).await.talk);
        golden("audit-nodes.txt", &desk.run(&["audit", "verify"]).await.data);
    }
    // Now there really is none.
    desk.cluster.behave(1, |node| node.is_new = true);
    for verb in [&["status"][..], &["cluster", "remove", "3"]] {
        let refused = desk.run(verb).await;
        assert_eq!((refused.code, refused.data.as_str()), (4, ""), "{}", refused.talk);
        assert!(refused.talk.contains("'cluster init'"), "{}", refused.talk);
    }
    for verb in [&["audit", "verify"][..], &["audit", "who-saw", "01a2bf20-2061-7ec1-b3a4-91044a1be2b3"]] {
        let refused = desk.run(verb).await;
        assert_eq!((refused.code, refused.data.as_str()), (4, ""), "nobody was asked: {}", refused.talk);
    }
    let address = desk.cluster.address(1);
    assert_eq!(desk.run(&["status", "--node", &address]).await.code, 0);
    assert_eq!(desk.run(&["cluster", "init", "--node", &address]).await.code, 0);
}

#[tokio::test]
async fn agreements_are_put_listed_and_suspended() {
    let desk = Desk::new().await;
    let file = desk.write(
        "agreement.json",
        r#"{"id":"agreement-fr","partner":{"code":"FR"},"categories":[{"list":"category","value":"arrest"}]}"#,
    );
    assert_eq!(desk.run(&["agreement", "put", &file]).await.code, 0);
    golden("agreements.txt", &desk.run(&["agreement", "list"]).await.data);
    let suspended = desk.run(&["agreement", "suspend", "agreement-fr", "--reason", "review", "-o", "json"]).await;
    assert_eq!(suspended.json()["state"], "AGREEMENT_STATE_SUSPENDED");
    assert_eq!(desk.run(&["agreement", "suspend", "agreement-xx", "--reason", "review"]).await.code, 3);
}

#[tokio::test]
async fn an_audit_log_is_checked_on_running_nodes_and_in_files() {
    use alert_base::audit::{Chain, file_name};
    let desk = Desk::new().await;
    let nodes = desk.run(&["audit", "verify"]).await;
    assert_eq!(nodes.code, 1, "node 3 is damaged: {}", nodes.talk);
    golden("audit-nodes.txt", &nodes.data);
    let anchors = desk.run(&["audit", "anchors", "-o", "json"]).await.json();
    let nodes = anchors["anchors"].as_array().unwrap().iter().map(|anchor| anchor["nodeId"].as_str().unwrap());
    assert_eq!(nodes.collect::<Vec<_>>(), ["1", "2", "3"]);

    let mut chain = Chain::new("uk", "lon-1");
    let mut frames = Vec::new();
    for operation in ["search", "get", "search"] {
        let mut record = pb::AuditRecord { operation: operation.into(), ..Default::default() };
        let mut frame = Vec::new();
        chain.append(&mut record, &mut frame);
        frames.push(frame);
    }
    std::fs::create_dir(desk.path("audit")).unwrap();
    let log = desk.path("audit").join(file_name(1));
    std::fs::write(&log, frames.concat()).unwrap();
    std::fs::write(desk.path("audit").join("identity.json"), "{}").unwrap();
    let directory = desk.path("audit").display().to_string();
    let intact = desk.run(&["audit", "verify", &directory, "--cluster", "uk", "--name", "lon-1"]).await;
    assert_eq!(intact.code, 0, "{}", intact.talk);
    assert!(intact.data.starts_with("log            intact\nfiles          1\nrecords        3\n"), "{}", intact.data);
    frames.remove(1);
    std::fs::write(&log, frames.concat()).unwrap();
    let missing = desk.run(&["audit", "verify", &directory]).await;
    assert_eq!(missing.code, 1);
    assert!(missing.data.contains("records 2 to 2 are missing"), "{}", missing.data);
}
