//! A node whose files were deleted or corrupted says so, and gives no wrong answer.

use std::{fs, path::PathBuf};

use alert_harness::{
    process::{NodeProcess, wait_until},
    traffic::create,
};
use alert_proto::v1 as pb;
use alert_synth::known;

use crate::{
    desk::Desk,
    stage::{LIMIT, bureau, ours, searcher, three},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_whose_log_files_were_deleted_refuse_to_start() {
    let cluster = three().start().await.unwrap();
    create(&bureau(&cluster), known::numbered("acknowledged", 1)).await.unwrap();
    cluster.wait_same_state().await.unwrap();
    cluster.kill_all().unwrap();
    // Under both data directories, under the log's alone, and under the state's alone.
    for (node, directories) in cluster.nodes().into_iter().zip([0..2, 0..1, 1..2]) {
        let directories = &node.directories().unwrap()[directories];
        let mut files: Vec<_> = node.files().unwrap().into_iter().map(|file| file.path).collect();
        files.retain(|file| {
            file.extension().is_some_and(|found| found == "log")
                && directories.iter().any(|above| file.starts_with(above))
        });
        assert!(!files.is_empty());
        files.iter().for_each(|file| fs::remove_file(file).unwrap());
        node.start().unwrap();
        assert!(!node.wait_ended(LIMIT).await.unwrap().success());
        let said = node.log_tail(3);
        assert!(said.contains("(*.log) are missing") && said.contains("under a new id"), "{said}");
    }
}

/// The only SST file of the number index, once a compaction has zeroed its sequence numbers.
fn compacted_number_index(node: &NodeProcess) -> Option<PathBuf> {
    let mut files: Vec<_> = node.files().ok()?.into_iter().map(|file| file.path).collect();
    // An SST file has the name of its column family among its properties.
    files.retain(|file| {
        file.extension().is_some_and(|found| found == "sst")
            && fs::read(file).is_ok_and(|bytes| bytes.windows(10).any(|at| at == b"namenumber"))
    });
    files.retain(|file| !file.to_string_lossy().contains("checkpoints"));
    let [file] = <[PathBuf; 1]>::try_from(files).ok()?;
    fs::read(&file).ok()?.windows(14).any(|at| at == b"largest.seqno\0").then_some(file)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_a_corrupt_sst_file_stops_serving_and_says_so() {
    let cluster = three().start().await.unwrap();
    let van = known::stolen_van();
    create(&bureau(&cluster), ours(van.alert, "van")).await.unwrap();
    let node = cluster.node(3).unwrap();
    let address = node.client_address().unwrap();
    let operator = cluster.client("operator").unwrap();
    cluster.wait_same_state().await.unwrap();
    operator.admin().at(&address).trigger_snapshot().await.unwrap();
    // RocksDB rewrites a flushed file once, after a later write. Corruption that a compaction meets makes the node exit.
    let file = wait_until("the number index to be compacted", LIMIT, || async {
        let written = operator.admin().set_time().await;
        Ok(written.ok().and_then(|_| compacted_number_index(&node)))
    });
    let file = file.await.unwrap();
    node.terminate(LIMIT).await.unwrap();
    // An SST file begins with a data block.
    let mut bytes = fs::read(&file).unwrap();
    bytes[4] ^= 1;
    // The snapshot may have a hard link to it.
    fs::remove_file(&file).unwrap();
    fs::write(&file, bytes).unwrap();
    node.start().unwrap();
    // Not ready: a background task may read the file before the search does.
    node.wait_live().await.unwrap();

    let (client, request) = (searcher(&cluster), pb::SearchRequest::new(van.query));
    client.at_node(&address).search(request.clone()).await.unwrap_err();
    let not_ready = || {
        wait_until("/readyz to name the corruption", LIMIT, || async {
            let Ok(answer) = node.ops("/readyz").await else { return Ok(None) };
            Ok((answer.status == 503 && answer.body.contains("[FAILED] state: the state is corrupt")).then_some(()))
        })
    };
    not_ready().await.unwrap();
    node.wait_for_log("check 'state' fails: the state is corrupt").await.unwrap();
    assert_eq!(Desk::new(&cluster).run("operator", &["status"]).shows(&["the state is corrupt"]).code, 5);
    assert!(node.ops("/metrics").await.unwrap().body.contains("alertstore_state_damaged 1"));
    for _ in 0..10 {
        assert_eq!(client.search(request.clone()).await.unwrap().sources[0].candidates.len(), 1);
    }
    node.terminate(LIMIT).await.unwrap();
    node.start().unwrap();
    not_ready().await.unwrap();
}
