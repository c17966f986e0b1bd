//! One command answers a subject access request.

use alert_harness::{process::LocalCluster, traffic::create};
use alert_proto::v1 as pb;
use alert_synth::known;
use serde_json::{Value, json};

use crate::{
    desk::{Desk, Form},
    stage::{bureau, ours},
    tool::with_victim,
};

fn person(surname: &str) -> pb::Alert {
    alert_client::json::from_str(
        &include_str!("../../../../client/examples/missing-person.json").replace("Eriksson", surname),
    )
    .unwrap()
}

pub fn files(desk: &Desk<'_>, directory: &str) -> [Value; 2] {
    ["report.json", "restricted.json"]
        .map(|name| serde_json::from_slice(&std::fs::read(desk.path(directory).join(name)).unwrap()).unwrap())
}

fn column(list: &Value, key: &str) -> Vec<Value> {
    list.as_array().unwrap().iter().map(|row| row[key].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_report_has_cancelled_alerts_and_searches_and_nothing_of_covert_alerts_or_other_persons() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, client) = (Desk::new(&cluster), bureau(&cluster));
    let put = async |alert, reference| create(&client, ours(alert, reference)).await.unwrap().alert_id;
    let cancelled = put(person("Eriksson"), "open").await;
    // More than one step of the scan.
    futures::future::try_join_all((0..200).map(|number| create(&client, known::numbered("other", number))))
        .await
        .unwrap();
    let similar = put(person("Erikson"), "similar").await;
    let covert = put(pb::Alert { identities: person("Eriksson").identities, ..known::covert().alert }, "covert").await;
    for (officer, words) in [
        ("dated", &["person", "Eriksson Anna", "--born", "1974-08-12"][..]),
        ("undated", &["person", "Anna Eriksson"]),
        ("namesake", &["person", "Anna Eriksson", "--born", "1990-01-02"]),
        ("twin", &["person", "Ann Maria Eriksson", "--born", "1974-08-12"]),
        ("by-number", &["document", "L898902C3"]),
    ] {
        desk.done(
            "search",
            Form::Table,
            &[&["search"], words, &["--officer", officer, "--justification", "Op Heron"]].concat(),
        );
    }
    let (mut stranger, mut alias) = (person("Quellmarsh"), person("Eriksson"));
    let identity = &mut stranger.identities.as_mut().unwrap().identities[0];
    identity.birth_dates[0].year = Some(1955);
    identity.names[0].parts[0].text = "Tobren".into();
    alias
        .identities
        .as_mut()
        .unwrap()
        .identities
        .push(pb::Identity { kind: Some(pb::Code::new("identity-kind", "alias-low")), ..identity.clone() });
    identity.documents = known::wanted_holder().alert.identities.unwrap().identities.remove(0).documents;
    identity.documents.resize_with(1, Default::default);
    identity.documents[0].number = "L898902C3".into();
    put(stranger, "stranger").await;
    put(alias, "alias").await;
    let (outcome, search_id) = (Some(pb::Code::new("hit-outcome", "not-the-subject")), cancelled.clone());
    let hit = Some(pb::Hit { alert_id: cancelled.clone(), version_seen: 1, search_id, outcome, ..Default::default() });
    client.report_hit(pb::ReportHitRequest { context: None, hit }).await.unwrap();
    desk.done("bureau", Form::Table, &["cancel", &cancelled, "--reason", "withdrawn", "--yes"]);

    let words = [
        "subject-access",
        "--name",
        "Anna Maria Eriksson",
        "--born",
        "12/08/1974",
        "--number",
        "l898902c3",
        "--to",
        "out",
    ];
    ["auditor", "bureau", "search", "operator"]
        .into_iter()
        .for_each(|role| desk.refused(role, &words, 1, "NOT_PERMITTED"));
    desk.refused("subject-access", &["audit", "asked", "--by", "dated"], 1, "NOT_PERMITTED");
    assert_eq!(desk.done("subject-access", Form::Json, &words).json()["scanned"], 5);
    desk.refused("subject-access", &words, 2, "exists");

    let [report, restricted] = files(&desk, "out");
    assert_eq!([&report, &restricted].map(|it| it.to_string().contains("not-the-subject")), [false, true]);
    assert_eq!(column(&report["alerts"], "id"), [json!(cancelled)], "{restricted:#}");
    assert_eq!(
        (&report["alerts"][0]["state"], &report["coverage"]["complete"]),
        (&json!("ALERT_STATE_DELETED"), &json!(true))
    );
    assert!(column(&report["accesses"], "officer").contains(&json!("dated")));
    assert_eq!(column(&report["searches"], "officer"), ["dated", "by-number"]);
    assert_eq!(column(&restricted["searches"], "officer"), ["undated", "twin"]);
    assert_eq!(
        column(&restricted["alerts"], "because"),
        [
            json!(["full-record"]),
            json!(["inexact-match"]),
            json!(["covert"]),
            json!(["other-name"]),
            json!(["other-identities"])
        ]
    );
    [&covert, &similar, "Heron", "covert", "Quellmarsh"]
        .into_iter()
        .for_each(|secret| assert!(!report.to_string().contains(secret), "{secret}"));
    desk.done("auditor", Form::Table, &["audit", "who-saw", &covert]).shows(&["subject-access"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn earlier_versions_victims_and_mrz_spellings_are_found_but_not_another_century() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, client) = (Desk::new(&cluster), bureau(&cluster));
    let ask = |name, born| {
        desk.done("subject-access", Form::Json, &["subject-access", "--name", name, "--born", born, "--to", born]);
        files(&desk, born)
    };

    let id = create(&client, ours(person("Eriksson"), "corrected")).await.unwrap().alert_id;
    let mut corrected = pb::Alert { id, ..ours(person("Quellmarsh"), "corrected") };
    corrected.identities.as_mut().unwrap().identities[0].names[0].parts[0].text = "Tobren".into();
    client.update(pb::UpdateRequest { alert: Some(corrected), expected_version: 1, context: None }).await.unwrap();
    let [report, restricted] = ask("Anna Maria Eriksson", "1974-08-12");
    assert_eq!((&report["alerts"], &report["accesses"]), (&json!([]), &json!([])));
    assert_eq!(column(&restricted["alerts"], "because"), [json!(["earlier-version"])]);

    let mut misused = with_victim("subject");
    misused.victims.as_mut().unwrap().victims[0].identity.as_mut().unwrap().names[0].full_text =
        "Wenna Tregarthick".into();
    create(&client, misused).await.unwrap();
    let [report, restricted] = ask("Wenna Tregarthick", "1980-03-04");
    assert_eq!(report["alerts"], json!([]));
    assert!(restricted["alerts"][0]["because"].to_string().contains("victim"), "{restricted:#}");

    let mrz = "P<UTOGRUENHOLT<<JOERN<<<<<<<<<<<<<<<<<<<<<<<\nX123456785UTO2405067M3401011<<<<<<<<<<<<<<04";
    for (officer, words) in [
        ("mrz", &["mrz", mrz][..]),
        ("child", &["person", "Jörn Grünholt", "--born", "2024-05-06"]),
        ("ancestor", &["person", "Jörn Grünholt", "--born", "1924-05-06"]),
    ] {
        desk.run("search", &[&["search"], words, &["--officer", officer]].concat());
    }
    let [report, restricted] = ask("Jörn Grünholt", "2024-05-06");
    assert_eq!(column(&report["searches"], "officer"), ["mrz", "child"]);
    assert_eq!(restricted["searches"], json!([]));
}
