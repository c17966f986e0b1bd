//! `alertctl diag` packs what support needs, without personal data or secrets.

use std::{collections::BTreeMap, fs, io::Read};

use alert_cluster_config::identity::IdentityRule;
use alert_harness::traffic;
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::{
    desk::{Desk, Form},
    stage::{bureau, form_when_serving, ours, searcher, three},
};

fn unpack(desk: &Desk) -> BTreeMap<String, String> {
    let mut archive = zip::ZipArchive::new(fs::File::open(desk.path("alertstore-diag.zip")).unwrap()).unwrap();
    let names: Vec<String> = archive.file_names().map(|name| name.unwrap().into_owned()).collect();
    let read = |name: String| {
        let mut text = String::new();
        archive.by_name(&name).unwrap().read_to_string(&mut text).unwrap();
        (name, text)
    };
    names.into_iter().map(read).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn diag_packs_every_reachable_node_and_no_personal_data() {
    let cluster = three().nodes(2).write().unwrap();
    let node = cluster.node(1).unwrap();
    node.configure(|config| {
        for rules in [&mut config.tls.cluster_identities, &mut config.tls.client_cas[0].identities] {
            let rules = rules.as_mut().unwrap();
            rules.push(IdentityRule { subject: vec!["CN=Named Person".into()], ..rules.last().unwrap().clone() });
        }
    })
    .unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    let desk = Desk::new(&cluster);
    let known = known::misspelt();
    let reference = "PERSONAL-REFERENCE";
    let created = traffic::create(&bureau(&cluster), ours(known.alert, reference)).await.unwrap();
    searcher(&cluster).search(pb::SearchRequest { query: Some(known.query), ..Default::default() }).await.unwrap();

    desk.done("operator", Form::Table, &["diag", "--officer", "officer-in-person", "--deadline", "30s"]);
    let files = unpack(&desk);
    for (name, content) in [
        ("status.json", "stateHash"),
        ("node.toml", "cluster_id"),
        ("health.txt", "quorum"),
        ("metrics.txt", "alertstore_applied_index"),
        ("machine.txt", "MemTotal"),
        ("events.json", "is the leader in term"),
        ("log.txt", "alert_node::events"),
    ] {
        assert_eq!(files.iter().filter(|(path, text)| path.ends_with(name) && text.contains(content)).count(), 2);
    }
    let token_key = fs::read_to_string(cluster.node(1).unwrap().config().unwrap().tls.token_key.unwrap()).unwrap();
    let all = files.into_values().collect::<String>().to_lowercase();
    assert!(!all.contains("named person"), "identity rules are left out");
    let logged = fs::read_to_string(cluster.node(1).unwrap().log_path()).unwrap();
    assert!(logged.contains(" security: ") && !all.contains(" security: ") && !all.contains("caller="), "{logged}");
    for secret in [reference, &created.alert_id, "officer-in-person", token_key.trim(), "PRIVATE KEY", "\"token\""] {
        assert!(!all.contains(&secret.to_lowercase()), "{secret}");
    }

    // The events of a stop are saved too.
    node.terminate(crate::stage::LIMIT).await.unwrap();
    node.start().unwrap();
    node.wait_live().await.unwrap();
    cluster.wait_leader().await.unwrap();
    desk.done("operator", Form::Table, &["diag", "--deadline", "30s"]);
    let folder = node.client_address().unwrap().replace(':', "_");
    let events = unpack(&desk).remove(&format!("nodes/{folder}/events.json")).unwrap();
    assert!(events.matches("\"starting\"").count() == 2 && events.contains("stopping"), "{events}");

    // Without a quorum, the survivor is still described. Other roles get nothing from it.
    cluster.node(2).unwrap().kill().unwrap();
    for (client, nodes) in [("operator", 1), ("bureau", 0)] {
        assert_eq!(desk.run(client, &["diag", "--deadline", "3s"]).code, 5);
        let files = unpack(&desk);
        assert_eq!(files.keys().filter(|path| path.ends_with("metrics.txt")).count(), nodes, "{client}");
        assert!(files["problems.txt"].contains(&cluster.node(2).unwrap().client_address().unwrap()));
    }
}
