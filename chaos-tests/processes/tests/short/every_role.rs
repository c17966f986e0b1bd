//! Takes every role through its job, on a cluster with the generator's certificates, identity rules and options.

use crate::{
    desk::{Desk, Form, Ran, until_shown},
    stage::three,
};

const TABLE: &str = "Reference,Category,Surname,Forenames,Date of birth
M/1,missing,Tolliver,Maud,14/03/1944
M/2,missing,Penhallow,Corwin,02/07/1965
";
const SEARCH: &str = "search person Maud Tolliver --born 1944-03-14 --read-level linearizable";

#[track_caller]
fn run(desk: &Desk<'_>, caller: &str, command: &str, code: i32) -> Ran {
    let ran = desk.run(caller, &Vec::from_iter(command.split(' ')));
    assert_eq!(ran.code, code, "{ran:?}");
    ran
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_role_does_its_whole_job_on_a_generated_cluster() {
    let cluster = three().advised().start().await.unwrap();
    cluster.wait_for_added_callers().await.unwrap();
    let desk = Desk::new(&cluster);
    let done = |caller, command: &str| run(&desk, caller, command, 0);
    done("bureau", "whoami").shows(&["country      GB", "authority    nca", "role         bureau"]);
    done("partner-fr", "whoami").shows(&["country      FR", "role         partner"]);

    // The bureau loads the store. No file says who the owner is.
    desk.refused("bureau", &["sources", "loaded", "--yes"], 1, "--allow-empty");
    run(&desk, "search", SEARCH, 5).shows(&["NOT FULLY SEARCHED"]);
    desk.file("first.csv", TABLE);
    done("bureau", "import first.csv");
    desk.file("list.csv", TABLE.replace("M/", "L/").replace("Tolliver", "Harrowgill").replace("Penhallow", "Quill"));
    desk.done("bureau", Form::Table, &["sync", "list.csv", "--source", "WATCH-LIST", "--set", "Owner country=GB"]);
    let loaded = done("bureau", "sources loaded --yes");
    assert!(loaded.talk.contains("Active alerts that you can see: 4"), "{loaded:?}");

    until_shown(&desk, "operator", "status", "3 of 3 voters are ready").await;

    desk.file("agreement.json", include_str!("../../../../client/examples/agreement.json"));
    done("policy", "agreement put agreement.json");
    done("policy", "agreement list").shows(&["agreement-fr"]);
    desk.file("alert.json", include_str!("../../../../client/examples/missing-person.json"));
    let shared = done("bureau", "put alert.json -o json").value(Form::Json, "/alertId", "");

    // Each searcher finds an alert, reads it and reports the hit. The owner answers.
    let anna = "search person Anna Eriksson --born 1974-08-12 --read-level linearizable";
    for (caller, search) in [("search", SEARCH), ("search-open", SEARCH), ("partner-fr", anna)] {
        let found = done(caller, &format!("{search} -o json"));
        let [id, search_id] =
            ["/sources/0/candidates/0/alertId", "/searchId"].map(|it| found.value(Form::Json, it, ""));
        done(caller, &format!("get {id}"));
        let report = format!("hit report {id} --version 1 --search-id {search_id} --outcome confirmed --city Dover");
        let hit = done(caller, &report).value(Form::Table, "", "hit");
        done("bureau", &format!("hit answer {hit} Thanks"));
        done(caller, "search number X1234567").shows(&["NO HIT"]);
    }
    done("partner-fr", "copy copy.db --once");

    done("auditor", &format!("audit who-saw {shared}")).shows(&["partner-fr", "report-hit"]);
    done("auditor", "audit verify");
    done("subject-access", "subject-access --name Tolliver --born 1944-03-14 --to report");
    done("bureau", &format!("cancel {shared} --reason located --yes"));
    until_shown(&desk, "partner-fr", anna, "NO HIT").await;
    done("operator", "cluster expiries").shows(&["node3", "GB/nca/bureau", "partner-fr"]);
}
