//! All clocks are 200 days ahead for a while.

use std::{fs, path::Path, time::SystemTime};

use alert_harness::{
    process::{LocalCluster, not_run, wait_until},
    traffic::create,
};
use alert_synth::known;

use crate::{
    desk::{Desk, Form},
    stage::{LIMIT, bureau, three},
};

const FAKETIME: &str = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1";

async fn until_all_say(cluster: &LocalCluster, check: &str) {
    for node in cluster.nodes() {
        let says = || async { Ok(node.ops("/readyz").await?.body.contains(check).then_some(())) };
        wait_until(check, LIMIT, says).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_replicated_time_does_not_follow_and_an_operator_can_set_it() {
    if !Path::new(FAKETIME).exists() {
        return not_run("all clocks ahead", &format!("it needs Debian's package faketime ({FAKETIME})"));
    }
    let place = tempfile::tempdir().unwrap();
    let offset = place.path().join("offset");
    let set_clocks = |text: &str| {
        fs::write(offset.with_extension("new"), text).unwrap();
        fs::rename(offset.with_extension("new"), &offset).unwrap();
    };
    set_clocks("+0");
    let cluster = three()
        .environment("LD_PRELOAD", FAKETIME)
        .environment("FAKETIME_TIMESTAMP_FILE", offset.to_str().unwrap())
        .environment("FAKETIME_CACHE_DURATION", "1")
        .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    let cluster = cluster.start().await.unwrap();
    let (client, desk) = (bureau(&cluster), Desk::new(&cluster));
    let create_for_30_days = async |number| {
        let mut alert = known::numbered("clocks", number);
        let expiry = SystemTime::now() + std::time::Duration::from_secs(30 * 24 * 3600);
        alert.core.get_or_insert_default().requested_expiry = Some(expiry.into());
        create(&client, alert).await
    };
    let first = create_for_30_days(1).await.unwrap();

    set_clocks("+200d");
    until_all_say(&cluster, "[FAILED] time: the replicated time is held").await;
    create(&client, known::numbered("clocks", 2)).await.unwrap();
    assert_eq!(desk.run("operator", &["status"]).shows(&["is held"]).code, 5);
    set_clocks("+0");
    until_all_say(&cluster, "[ok] time").await;
    create_for_30_days(3).await.unwrap();
    desk.done("bureau", Form::Json, &["get", &first.alert_id]).shows(&["ALERT_STATE_ACTIVE"]);

    // An operator accepts the wrong time by mistake, and sets it back.
    let set_time = || {
        // Repeated, because the leader may still go by the followers' clocks of one heartbeat ago.
        wait_until("the leader to have heard the clocks", LIMIT, || async {
            let is_set = desk.run("operator", &["cluster", "set-time", "--yes"]).code == 0;
            let is_right = cluster.node(1)?.ops("/readyz").await?.body.contains("[ok] time");
            Ok((is_set && is_right).then_some(()))
        })
    };
    set_clocks("+200d");
    until_all_say(&cluster, "is held").await;
    desk.refused("operator", &["cluster", "set-time"], 2, "--yes");
    set_time().await.unwrap();
    until_all_say(&cluster, "[ok] time").await;
    set_clocks("+0");
    until_all_say(&cluster, "is ahead").await;
    create_for_30_days(4).await.unwrap_err();
    set_time().await.unwrap();
    until_all_say(&cluster, "[ok] time").await;
    create_for_30_days(5).await.unwrap();
}
