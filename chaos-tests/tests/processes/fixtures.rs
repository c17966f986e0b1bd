//! This build opens and restores the data of every release, from `chaos-tests/fixtures`.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use alert_core::state::family::{FIRST_LAYOUT_VERSION, LAYOUT_VERSION};
use alert_harness::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic::create,
    upgrade::fixture::{DIRECTORIES, Expected},
};
use alert_synth::known;

use crate::{
    desk::Desk,
    stage::{LIMIT, bureau},
};

/// Every layout must have a fixture.
fn fixtures() -> impl Iterator<Item = PathBuf> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures");
    (FIRST_LAYOUT_VERSION..=LAYOUT_VERSION).map(move |layout| directory.join(format!("layout-{layout}.tar.gz")))
}

fn cluster(nodes: u64) -> LocalCluster {
    LocalCluster::builder().nodes(nodes).configure(|config| config.storage.scrub_interval_s = 1).write().unwrap()
}

async fn assert_has_everything(cluster: &LocalCluster, node: &NodeProcess, expected: &Expected) {
    node.start().unwrap();
    node.wait_ready().await.unwrap();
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
        for (name, directory) in DIRECTORIES.iter().zip(node.directories().unwrap()) {
            fs::create_dir_all(&directory).unwrap();
            let copy = Command::new("cp").arg("-a").arg(place.path().join(name).join(".")).arg(directory).status();
            assert!(copy.unwrap().success());
        }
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
async fn the_backup_of_every_release_restores_whole() {
    for fixture in fixtures() {
        let (cluster, place) = (cluster(2), tempfile::tempdir().unwrap());
        let (expected, node) = (Expected::unpack(&fixture, place.path()).unwrap(), cluster.node(2).unwrap());
        let backup = place.path().join("backup");
        let restored =
            node.run_verb(&["restore", "--from", backup.to_str().unwrap(), "--erased-may-come-back"]).unwrap();
        assert!(restored.status.success(), "{restored:?}");
        assert_has_everything(&cluster, &node, &expected).await;
    }
}
