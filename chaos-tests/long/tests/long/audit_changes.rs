//! A change's audit record outlives the node that took the call.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use alert_harness::{
    process::{Ailment, SickDisk, not_run, wait_until},
    traffic::create,
};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::{
    desk::{Desk, Form},
    stage::{LIMIT, bureau, three},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn records_of_changes_survive_a_stalled_audit_disk_and_the_loss_of_the_leader() {
    if let Some(reason) = SickDisk::missing() {
        return not_run("changes with a stalled audit disk", &reason);
    }
    let cluster = three().start().await.unwrap();
    let (desk, client, count) = (Desk::new(&cluster), bureau(&cluster), AtomicU64::new(0));
    let created = wait_until("feature version 3", LIMIT, || async {
        let created = client
            .create(pb::CreateRequest {
                alert: Some(known::numbered("audited", count.fetch_add(1, Relaxed))),
                ..Default::default()
            })
            .await?;
        Ok(Some(created).filter(|it| it.answer.as_ref().unwrap().receipt.starts_with("change-")))
    })
    .await
    .unwrap();
    let (id, receipt) = (&created.alert_id, created.answer.unwrap().receipt);
    let lines = (1000..1300).map(|number| alert_client::json::to_string(&known::numbered("audited", number)) + "\n");
    let agreement = concat!(env!("CARGO_MANIFEST_DIR"), "/../../client/examples/agreement.json");
    let run = |client, words: &[&str]| desk.done(client, Form::Json, &[words, &["--case", "C-1", "--yes"]].concat());
    run("bureau", &["import", &desk.file("lines.jsonl", String::from_iter(lines))]);
    run("policy", &["agreement", "put", agreement]);
    // Each operation with the number of ids that it changed.
    let changes = |code| {
        let ran = desk.run("auditor", &["audit", "asked", "--for-case", "C-1", "-o", "json"]);
        assert_eq!(ran.code, code, "{}", ran.talk);
        let mut changes = std::collections::BTreeMap::new();
        for record in ran.json()["records"].as_array().unwrap() {
            let operation =
                ["import", "put-agreement", "cancel", "erase"].into_iter().find(|it| record["operation"] == *it);
            operation
                .into_iter()
                .for_each(|it| *changes.entry(it).or_insert(0) += record["disclosed"].as_array().map_or(0, Vec::len));
        }
        Vec::from_iter(changes)
    };
    assert_eq!(changes(0), [("import", 300), ("put-agreement", 0)]);
    let found = desk.done("auditor", Form::Json, &["audit", "receipt", &receipt]).json();
    assert!(found["records"][0]["attempts"].as_array().unwrap().len() == 1 && found["records"][1].is_null(), "{found}");

    let leader = cluster.node(client.admin().topology().await.unwrap().leader_id).unwrap();
    let stall =
        SickDisk::inject(leader.pid().unwrap(), &leader.audit_log_file().unwrap(), Ailment::StandsStill).await.unwrap();
    run("bureau", &["cancel", id, "--reason", "withdrawn"]);
    run("bureau", &["erase", id, "--ground", "court order"]);
    drop(stall);
    leader.kill().unwrap();
    leader.wipe().unwrap();
    create(&client, known::numbered("audited", 2000)).await.unwrap();
    assert_eq!(changes(5), [("cancel", 1), ("erase", 1), ("import", 300), ("put-agreement", 0)]);
    desk.run("auditor", &["audit", "who-saw", id]).shows(&[&receipt, "cancel", "erase"]);

    let others = Vec::from_iter(cluster.nodes().into_iter().filter(|node| node.id() != leader.id()));
    others[0].kill().unwrap();
    let alone = desk.run("auditor", &["audit", "who-saw", id, "--node", &others[1].client_address().unwrap()]);
    assert!(alone.code == 5 && alone.talk.contains("may lack the records of the latest writes"), "{alone:?}");
}
