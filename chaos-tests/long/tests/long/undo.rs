//! Previews, the change limit and the undo, through `alertctl`.

use alert_harness::process::LocalCluster;

use crate::desk::{Desk, Ran, until_shown};

fn list(desk: &Desk<'_>, rows: &[(u32, &str)]) -> String {
    let rows = rows.iter().map(|(number, name)| format!("M/{number},missing,{name},Pat,09/05/1983,+44 20 7946 0100\n"));
    desk.file(
        "list.csv",
        format!("Reference,Category,Surname,Forenames,Date of birth,Contact phone\n{}", String::from_iter(rows)),
    )
}

#[track_caller]
fn says(ran: Ran, code: i32, text: &str) -> Ran {
    assert!(ran.code == code && ran.talk.contains(text), "{text}: {ran:?}");
    ran
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mistaken_import_or_sync_is_shown_limited_and_undone_through_a_follower() {
    let cluster = LocalCluster::builder().start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_shown(&desk, "bureau", "undo", "RUN").await;
    let leader = cluster.client("operator").unwrap().admin().status().await.unwrap().leader_id;
    let follower = cluster.node(leader % 3 + 1).unwrap().client_address().unwrap();
    let bureau = |arguments: &[&str]| desk.run("bureau", &[arguments, &["--node", &follower]].concat());
    let run_of = |ran: Ran| says(ran, 0, "To undo this run").talk.split_whitespace().last().unwrap().to_owned();
    let names = || {
        let all = bureau(&["export"]).data;
        ["Harrowgill", "Sampleton", "Oxenbourne", "Quillfeather"].map(|name| all.contains(name))
    };

    bureau(&["import", &list(&desk, &[(1, "Harrowgill")])]);
    let mistaken = list(&desk, &[(1, "Sampleton"), (2, "Sampleton")]);
    says(bureau(&["import", "--check", &mistaken]), 0, "CHANGED SUBJECT M/1");
    let run = run_of(says(bureau(&["import", &mistaken]), 0, "the subject of 1 alerts has changed"));
    bureau(&["import", &list(&desk, &[(3, "Oxenbourne")])]);
    says(bureau(&["undo", &run, "--dry-run"]), 0, "Harrowgill");
    assert_eq!(names(), [false, true, true, false]);
    for expected in [[1, 1, 0], [0, 0, 2]] {
        let done = bureau(&["undo", &run, "--yes", "-o", "json"]).json();
        assert_eq!(["cancelled", "restored", "alreadyUndone"].map(|it| done[it].as_u64().unwrap()), expected);
    }
    assert_eq!(names(), [true, false, true, false]);
    desk.run("auditor", &["audit", "asked", "--authority", "nca"]).shows(&["  undo "]);

    // A file that reuses the references of other subjects is no plain success.
    let replaced = says(bureau(&["import", &list(&desk, &[(1, "Sampleton"), (3, "Sampleton")])]), 5, "former subjects");
    let run = replaced.talk.split("To undo this run: alertctl undo ").nth(1).unwrap().lines().next().unwrap();
    assert_eq!(bureau(&["undo", run, "--yes"]).code, 0);

    let erased = desk.file("erased", alert_client::json::to_string(&alert_synth::plain::person(1, "V1".to_owned())));
    bureau(&["import", &erased]);
    let found =
        bureau(&["search", "number", &alert_synth::plain::passport(1), "--read-level", "linearizable", "-o", "json"])
            .json();
    crate::encrypted_backup::erase(&cluster, found["sources"][0]["candidates"][0]["alertId"].as_str().unwrap()).await;
    says(bureau(&["import", "--check", &erased]), 0, "an import would REJECT");

    // A sync cancels only what a sync has written.
    bureau(&["sync", &list(&desk, &[(1, "Harrowgill"), (3, "Oxenbourne")]), "--source", "UK"]).shows(&["updated"]);
    let sync = ["sync", &list(&desk, &[(4, "Quillfeather")]), "--source", "UK", "--yes"];
    desk.run("policy", &["rules", "limit", "1"]);
    says(bureau(&[&sync[..], &["--dry-run"]].concat()), 0, "would be REFUSED");
    says(bureau(&sync), 1, "the change limit is 1; nothing changed");
    let agreement = desk.file("terms.json", include_str!("../../../../client/examples/agreement.json"));
    let preview = desk.run("policy", &["agreement", "put", &agreement, "--dry-run", "-o", "json"]);
    assert_eq!(preview.json()["disclosed"], "2");
    desk.refused("policy", &["agreement", "put", &agreement], 1, "the change limit is 1");
    desk.run("policy", &["rules", "limit", "0"]);
    let run = run_of(bureau(&sync));
    assert_eq!(names(), [false, false, false, true]);
    assert_eq!(bureau(&["undo", &run, "--yes"]).code, 0);
    assert_eq!(names(), [true, false, true, false]);
}

fn only_id(desk: &Desk<'_>) -> String {
    desk.run("bureau", &["list", "-o", "json"]).json()["records"][0]["info"]["id"].as_str().unwrap().to_owned()
}

fn block(desk: &Desk<'_>, id: &str) {
    let ran =
        desk.run("bureau", &["restrict", id, "--kind", "blocked", "--requested-by", "Court", "--decision", "Order"]);
    assert_eq!(ran.code, 0, "{ran:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_undo_names_the_alert_that_it_spares_and_the_command_that_repairs_it() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_shown(&desk, "bureau", "restrictions", "RESTRICTION").await;
    let bureau = |arguments: &[&str]| desk.run("bureau", arguments);
    bureau(&["import", &list(&desk, &[(1, "Harrowgill")])]);
    let mistaken = bureau(&["import", &list(&desk, &[(1, "Sampleton")])]).talk;
    block(&desk, &only_id(&desk));
    let undone = bureau(&["undo", mistaken.split_whitespace().last().unwrap(), "--yes"]);
    let undone = undone.shows(&["M/1: ", "Sampleton", "before the run: ", "Harrowgill"]);
    let command = Vec::from_iter(undone.data.split_once("alertctl ").unwrap().1.split_whitespace());
    assert_eq!(undone.code, 5);
    says(bureau(&command), 5, "HELD_BACK");
    bureau(&["get", &only_id(&desk)]).shows(&["Harrowgill", "BLOCKED"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_entry_that_is_off_its_list_for_a_day_stays_blocked_until_the_bureau_lifts_that() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_shown(&desk, "bureau", "restrictions", "RESTRICTION").await;
    let sync = |rows, flag| desk.run("bureau", &["sync", &list(&desk, rows), "--source", "UK", "-o", "json", flag]);
    let is_shown = || desk.run("search", &["list", "-o", "json"]).data.contains("Harrowgill");
    sync(&[(1, "Harrowgill")], "--yes");
    block(&desk, &only_id(&desk));
    assert_eq!(sync(&[(2, "Sampleton")], "--yes").json()["cancelled"], 1);
    says(desk.run("bureau", &["import", "--check", &list(&desk, &[(3, "Harrowgill")])]), 0, "hold back 1 of");
    for flag in ["--dry-run", "--yes"] {
        let ran = says(sync(&[(1, "Harrowgill"), (2, "Sampleton")], flag), 5, "hold back 1 of");
        assert_eq!(ran.json()["references"]["hidden"][0], "M/1");
    }
    assert!(!is_shown());
    let listed = desk.run("bureau", &["restrictions"]).shows(&["M/1", "Harrowgill", "Order"]).data;
    let row = Vec::from_iter(listed.lines().last().unwrap().split_whitespace());
    assert_eq!((desk.run("bureau", &["lift", row[0], row[1]]).code, is_shown()), (0, true));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_undo_first_lists_the_open_hits_whose_reporters_it_notifies() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_shown(&desk, "bureau", "restrictions", "RESTRICTION").await;
    let run = |role, line: &str| desk.run(role, &Vec::from_iter(line.split_whitespace()));
    let imported = run("bureau", &format!("import {}", list(&desk, &[(1, "Harrowgill")]))).talk;
    let (run_id, id) = (imported.split_whitespace().last().unwrap(), only_id(&desk));
    assert!(!run("bureau", &format!("undo {run_id} --dry-run")).talk.contains("open hits"));
    run("search", &format!("hit report {id} --version 1 --search-id {id} --outcome not-possible --reason left"));
    for flag in ["--dry-run", "--yes"] {
        let ran = says(run("bureau", &format!("undo {run_id} {flag}")), 0, "1 of these alerts have open hits");
        says(ran, 0, &format!(" on {id}: not-possible"));
    }
    assert!(!run("bureau", &format!("undo {run_id} --yes")).talk.contains("open hits"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_block_on_the_old_id_of_a_renumbered_entry_reaches_the_new_one_and_naming_it_is_audited() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    until_shown(&desk, "bureau", "restrictions", "RESTRICTION").await;
    let [old, new] = [1, 2].map(|reference| {
        desk.run("bureau", &["sync", &list(&desk, &[(reference, "Harrowgill")]), "--source", "UK", "--yes"]);
        let all = desk.run("bureau", &["list", "-o", "json"]).json();
        all["records"][reference as usize - 1]["info"]["id"].as_str().unwrap().to_owned()
    });
    let restrict = ["restrict", &old, "--kind", "blocked", "--requested-by", "Court", "--decision", "Order"];
    says(desk.run("bureau", &restrict), 0, &format!("{new} (ALSO_RESTRICTED)"));
    desk.run("auditor", &["audit", "who-saw", &new]).shows(&["  restrict "]);
    desk.run("bureau", &["get", &new]).shows(&["BLOCKED"]);
}
