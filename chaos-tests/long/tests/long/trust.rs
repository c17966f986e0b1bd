//! Trust changes take effect without a signal, and `status` names what differs or fails.

use std::{fs, os::unix::fs::symlink};

use alert_cluster_config::dev_ca::Holder;
use alert_harness::process::{LocalCluster, wait_until};
use rustls_pki_types::{CertificateRevocationListDer, pem::PemObject};

use crate::{
    desk::{Desk, Form},
    encrypted_backup::keygen,
    pki::{client, until_refused, write_crl},
    probes::{bring_up, search, until_metric, until_readyz},
    stage::{LIMIT, searcher, three},
};

async fn until_status(desk: &Desk<'_>, code: i32, text: &str) {
    wait_until(text, LIMIT, || async {
        let ran = desk.run("operator", &["status"]);
        Ok((ran.code == code && ran.data.contains(text)).then_some(()))
    })
    .await
    .unwrap_or_else(|error| panic!("{error}: {}", desk.run("operator", &["status"]).data));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn swapped_crls_load_by_themselves_and_an_older_one_never_does() {
    let cluster = three().write().unwrap();
    let (desk, first) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let ca = cluster.ca().unwrap();
    write_crl(&desk.path("old"), &ca, &[]);
    write_crl(&desk.path("new"), &ca, &[7]);
    let der = |name| CertificateRevocationListDer::from_pem_file(desk.path(name)).unwrap().to_vec();
    desk.file("both", [der("old"), der("new")].concat());
    let swap = |id: u64, target| {
        symlink(target, desk.path("link")).unwrap();
        fs::rename(desk.path("link"), desk.path(&id.to_string())).unwrap();
    };
    for node in cluster.nodes() {
        swap(node.id(), "old");
        node.configure(|config| config.tls.client_cas[0].crl = Some(desk.path(&node.id().to_string()))).unwrap();
    }
    bring_up(&cluster).await;
    until_status(&desk, 0, "3 of 3 voters are ready, and 1 more may fail").await;
    let caller =
        client(&cluster, &ca, &Holder { serial: Some(7), ..cluster.caller_holder("search").unwrap() }, "seven");
    search(&caller).await.unwrap();

    swap(1, "both");
    swap(2, "new");
    until_refused(&caller).await;
    until_status(&desk, 5, "revocations are different on node1, node2").await;
    until_metric(&first, "alertstore_check{check=\"trust settings\"}", |state| state == 2.0).await;
    swap(3, "new");
    until_status(&desk, 0, "may fail").await;

    first.configure(|config| config.tls.client_cas[0].crl = None).unwrap();
    until_status(&desk, 5, "or is missing").await;
    until_refused(&caller).await;
    first.configure(|config| config.tls.client_cas[0].crl = Some(desk.path("1"))).unwrap();
    until_status(&desk, 0, "may fail").await;
    swap(1, "old");
    until_status(&desk, 5, "is older than one that was in force").await;
    until_refused(&caller).await;
    first.restart().unwrap();
    assert_eq!(first.wait_ended(LIMIT).await.unwrap().code(), Some(1));
    assert!(first.log_tail(1).contains("is older than one"));

    let key = desk.path("token.key");
    fs::copy(first.config().unwrap().tls.token_key.unwrap(), &key).unwrap();
    fs::write(&key, "0".repeat(64)).unwrap();
    cluster.node(3).unwrap().configure(|config| config.tls.token_key = Some(key)).unwrap();
    until_readyz(&cluster.node(2).unwrap(), 200, "[FAILED] token key: the token key is different on node 3").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_revokes_a_certificate_also_on_a_node_that_was_down() {
    let cluster = three().start().await.unwrap();
    let (desk, third) = (Desk::new(&cluster), cluster.node(3).unwrap());
    let at = |id| searcher(&cluster).at_node(cluster.node(id).unwrap().client_address().unwrap());
    let file = |name| cluster.directory().join(name).display().to_string();
    until_metric(&third, "alertstore_feature_version", |version| version >= 3.0).await;
    fs::write(file("two.pem"), ["tls/policy.pem", "tls/search.pem"].map(|it| fs::read(file(it)).unwrap()).concat())
        .unwrap();
    for (name, code, why) in [
        ("two.pem", 2, "one at a time"),
        ("tls/operator.pem", 1, "your own"),
        ("tls/node2.pem", 1, "node2 uses"),
        ("ca/cluster.pem", 2, "of a CA"),
    ] {
        desk.refused("operator", &["cluster", "revoke", &file(name), "--yes"], code, why);
    }
    let (connected, words) = (at(1), ["cluster", "revoke", &file("tls/search.pem"), "--yes"]);
    desk.refused("bureau", &words, 1, "NOT_PERMITTED");
    search(&connected).await.unwrap();
    third.kill().unwrap();
    assert_eq!(desk.run("operator", &words).shows(&["revoked on 2 of 3 nodes"]).code, 5);
    search(&connected).await.unwrap_err();
    third.start().unwrap();
    until_refused(&at(3)).await;
    desk.done("operator", Form::Table, &["cluster", "revocations"]).shows(&["one CA"]);
    desk.done("operator", Form::Table, &[&words[..], &["--undo"]].concat());
    search(&at(2)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn status_warns_of_one_site_and_no_backups_and_fails_for_a_failing_store() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    desk.done("operator", Form::Table, &["status"]).shows(&["no site may fail", "warning: sites", "warning: backups"]);
    assert_eq!(desk.run("operator", &["status", "--strict"]).code, 5);
    let (store, recipient) = (desk.file("store", "a file"), keygen(&desk, "key").1);
    node.configure(|config| {
        (config.backup.store, config.backup.recipients) = (Some(store.clone()), Some(vec![recipient]))
    })
    .unwrap();
    node.restart().unwrap();
    until_readyz(&node, 200, "[FAILED] backups").await;
    until_status(&desk, 5, "backups").await;
    fs::remove_file(store).unwrap();
    until_status(&desk, 0, "may fail").await;
}
