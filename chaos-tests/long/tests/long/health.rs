//! Health checks, metrics, logging and signals of real nodes, and the refusal of new alerts on a nearly full disk.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Write,
    net::{Shutdown, TcpStream},
    process::{Child, Command, Stdio},
    time::{Duration, SystemTime},
};

use alert_client::codes;
use alert_cluster_config::dev_ca::Holder;
use alert_harness::{
    process::{
        Ailment, Binaries, FakeClock, LocalCluster, LoopDisk, NodeProcess, SickDisk, get, not_run, signal, spawn,
        wait_until,
    },
    traffic::create,
};
use alert_proto::v1 as pb;
use alert_synth::{codes::some_code, known};

use crate::{
    desk::Desk,
    probes::{bring_up, metric, search, until_metric, until_readyz},
    stage::{LIMIT, bureau, ours, searcher, three},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_expired_certificate_and_a_stalled_disk_fail_readiness_until_they_are_fixed() {
    if let Some(reason) = FakeClock::missing().or_else(SickDisk::missing) {
        return not_run("readiness with an expired certificate and a stalled disk", &reason);
    }
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let node = cluster.node(1).unwrap();
    let ca = cluster.ca().unwrap();
    let install = |minutes: u64| {
        let not_after = SystemTime::now() + Duration::from_secs(minutes * 60);
        let holder = Holder { not_after, ..cluster.node_holder(1).unwrap() };
        ca.issue(&holder).unwrap().write(&cluster.directory().join("tls"), "node1").unwrap();
    };
    install(30);
    let clock = FakeClock::of(&node).unwrap();
    bring_up(&cluster).await;
    until_readyz(&node, 200, "[ok] certificate: valid until").await;

    clock.set_offset(3600).unwrap();
    until_readyz(&node, 503, "has expired; renew it and reload").await;
    until_metric(&node, "alertstore_ready", |ready| ready == 0.0).await;
    assert_eq!(node.ops("/livez").await.unwrap().status, 200, "a restart would not help");
    install(600);
    node.reload().unwrap();
    until_readyz(&node, 200, "[ok] certificate").await;

    let client = searcher(&cluster);
    search(&client).await.unwrap();
    let [.., audit] = node.directories().unwrap();
    let audit_files = node.files().unwrap().into_iter().filter(|file| file.path.starts_with(&audit));
    let written = audit_files.max_by_key(|file| file.bytes).unwrap().path;
    let stall = SickDisk::inject(node.pid().unwrap(), &written, Ailment::StandsStill).await.unwrap();
    search(&client.with_deadline(Duration::from_secs(2))).await.unwrap_err();
    until_readyz(&node, 503, "[FAILED] disks: the disk of the audit directory has stalled").await;
    drop(stall);
    until_readyz(&node, 200, "[ok] disks").await;
    search(&client).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn limits_and_latencies_are_exported_and_the_log_stays_short() {
    const REFUSED: usize = 200;
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    bring_up(&cluster).await;
    let node = cluster.node(1).unwrap();
    create(&bureau(&cluster), known::numbered("metrics", 1)).await.unwrap();
    let version = format!("alertstore_build_info{{version=\"{}\",commit=", env!("CARGO_PKG_VERSION"));
    for series in [
        version.as_str(),
        "alertstore_start_time_seconds",
        "alertstore_ca_expires_seconds{ca=\"partner-fr\"}",
        "alertstore_expires_seconds{kind=\"ca\"",
        "alertstore_open_files ",
        "alertstore_open_files_max",
        "alertstore_memory_bytes",
        "alertstore_memory_max_bytes",
        "alertstore_disk_reserve_bytes{directory=\"state\"}",
        "alertstore_log_sync_duration_seconds_bucket{le=\"+Inf\"}",
        "alertstore_audit_sync_duration_seconds_bucket{le=\"+Inf\"}",
        "alertstore_call_duration_seconds_count",
    ] {
        until_metric(&node, series, |value| value >= 1.0).await;
    }
    let metrics = node.ops("/metrics").await.unwrap().body;
    for latency in ["call", "log_sync", "audit_sync"] {
        assert!(metrics.contains(&format!("# TYPE alertstore_{latency}_seconds summary")), "{metrics}");
        assert!(metrics.contains(&format!("# TYPE alertstore_{latency}_duration_seconds histogram")), "{metrics}");
    }

    // A load balancer's TCP checks, and then a caller that speaks no TLS.
    let listen = node.config().unwrap().listen;
    let call = |address, request: &[u8]| {
        let mut stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        stream.write_all(request).unwrap();
        // The node may have closed the connection already.
        let _ = stream.shutdown(Shutdown::Write);
        let _ = std::io::copy(&mut stream, &mut std::io::sink());
    };
    for address in [listen.client, listen.raft, listen.ops.parse().unwrap()] {
        (0..20).for_each(|_| call(address, b""));
    }
    (0..REFUSED).for_each(|_| call(listen.client, b"GET / HTTP/1.0\r\n\r\n"));
    assert!(node.terminate(LIMIT).await.unwrap().success());
    let log = fs::read_to_string(node.log_path()).unwrap();
    let (summaries, written): (Vec<&str>, Vec<&str>) =
        log.lines().filter(|line| line.contains("connection refused")).partition(|line| line.contains("suppressed"));
    let count = |line: &&str| line.split_once("count=")?.1.split(' ').next()?.parse::<usize>().ok();
    assert_eq!(written.len() + summaries.iter().filter_map(count).sum::<usize>(), REFUSED, "{log}");
    assert!(written.len() < REFUSED / 4, "{log}");

    // Limits that this configuration would reach are reported before it does.
    node.configure(|config| config.storage.block_cache_mib = 1_048_576).unwrap();
    let mut check = Command::new("sh");
    check.args(["-c", "ulimit -n 256 && ulimit -f 4096 && exec \"$0\" --check --config \"$1\""]);
    let checked = check.arg(Binaries::find().unwrap().alertd).arg(node.config_path()).output().unwrap();
    let said = String::from_utf8(checked.stderr).unwrap();
    assert!(checked.status.success(), "{said}");
    for warning in ["may open 256 files", "lower storage.block_cache_mib", "remove the file size limit"] {
        assert!(said.contains(warning), "{said}");
    }
}

/// A node whose standard error is a pipe that nobody reads.
struct Unread(Child);

impl Unread {
    fn start(node: &NodeProcess) -> Self {
        let mut command = Command::new(Binaries::find().unwrap().alertd);
        command.arg("--config").arg(node.config_path()).stdin(Stdio::null()).stderr(Stdio::piped());
        Self(spawn(command, false).unwrap())
    }

    async fn terminate(&mut self) -> Option<i32> {
        signal(&self.0, libc::SIGTERM).unwrap();
        wait_until("the node to exit", LIMIT, || std::future::ready(self.0.try_wait().map_err(Into::into)))
            .await
            .unwrap()
            .code()
    }
}

impl Drop for Unread {
    fn drop(&mut self) {
        // It has usually exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn early_signals_and_a_blocked_standard_error_do_not_stop_a_node() {
    let cluster = LocalCluster::builder().nodes(1).log_filter("trace").write().unwrap();
    let node = cluster.node(1).unwrap();
    let (path, ops) = (node.config_path(), node.config().unwrap().listen.ops.parse().unwrap());
    // With a named pipe as its configuration, the node waits in its first step. Opening the pipe waits for the node.
    let kept = path.with_extension("kept");
    fs::rename(path, &kept).unwrap();
    assert!(Command::new("mkfifo").arg(path).status().unwrap().success());
    let mut process = Unread::start(&node);
    let pipe = File::create(path).unwrap();
    assert_eq!(process.terminate().await, Some(0));
    drop(pipe);

    let mut process = Unread::start(&node);
    let mut pipe = File::create(path).unwrap();
    for number in [libc::SIGHUP, libc::SIGUSR1, libc::SIGUSR2] {
        signal(&process.0, number).unwrap();
    }
    fs::rename(&kept, path).unwrap();
    pipe.write_all(&fs::read(path).unwrap()).unwrap();
    drop(pipe);
    let started = || async { Ok(get(ops, "/readyz", LIMIT).await.ok().filter(|is| is.body.contains("[ok] started"))) };
    wait_until("the node to start", LIMIT, started).await.unwrap();
    let formed = node.run_verb(&["init"]).unwrap();
    assert!(formed.status.success(), "{formed:?}");

    let client = searcher(&cluster);
    wait_until("the pipe and the queue to be full", LIMIT, || async {
        search(&client).await?;
        Ok(metric(&node, "alertstore_stderr_dropped_lines_total").await.filter(|dropped| *dropped > 0.0))
    })
    .await
    .unwrap();
    create(&bureau(&cluster), known::numbered("blocked", 1)).await.unwrap();
    until_readyz(&node, 200, "ok").await;
    assert_eq!(process.terminate().await, Some(0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_nearly_full_disk_refuses_new_alerts_while_searches_and_cancellations_go_on() {
    if let Some(reason) = LoopDisk::missing() {
        return not_run("a nearly full disk", &reason);
    }
    let disks: BTreeMap<u64, LoopDisk> = (1..=3).map(|id| (id, LoopDisk::create(64).unwrap())).collect();
    let paths: BTreeMap<u64, _> = disks.iter().map(|(id, disk)| (*id, disk.path())).collect();
    let builder =
        three().configure(move |config| config.storage.audit_directory = paths[&config.node.id].join("audit"));
    let cluster = builder.write().unwrap();
    bring_up(&cluster).await;
    let (writer, reader, desk) = (bureau(&cluster), searcher(&cluster), Desk::new(&cluster));
    let wanted = known::wanted_holder();
    let keyed = pb::CreateRequest {
        context: Some(pb::CallContext {
            request_id: Some(pb::RequestId { session: vec![7; 16], sequence: 1 }),
            ..Default::default()
        }),
        alert: Some(ours(wanted.alert, "before")),
        ..Default::default()
    };
    let alert_id = writer.create(keyed.clone()).await.unwrap().alert_id;

    let ballast = |id: u64| disks[&id].path().join("ballast");
    let fill = async |id: u64| {
        let node = cluster.node(id).unwrap();
        let free = metric(&node, "alertstore_disk_free_bytes{directory=\"audit\"}").await.unwrap() as u64;
        let length = (free - (2 << 20)).to_string();
        assert!(Command::new("fallocate").args(["-l", &length]).arg(ballast(id)).status().unwrap().success());
        until_readyz(&node, 200, "[FAILED] space: the audit directory is nearly full").await;
        until_metric(&node, "alertstore_disk_low{directory=\"audit\"}", |low| low == 1.0).await;
    };
    let free = async |id: u64| {
        fs::remove_file(ballast(id)).unwrap();
        until_metric(&cluster.node(id).unwrap(), "alertstore_disk_low{directory=\"audit\"}", |low| low == 0.0).await;
    };
    let until_refusing = async |is_refusing: bool| {
        wait_until("the leader to see the disks", LIMIT, || async {
            let leader = cluster.node(cluster.wait_leader().await?)?;
            Ok(metric(&leader, "alertstore_new_alerts_refused").await.filter(|value| (*value == 1.0) == is_refusing))
        })
        .await
        .unwrap();
    };

    // One node is a minority, even the leader. With two, the quorum depends on one of them.
    let leader = cluster.wait_leader().await.unwrap();
    let followers: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    fill(leader).await;
    create(&writer, known::numbered("accepted", 1)).await.unwrap();
    fill(followers[0]).await;
    until_refusing(true).await;
    for node in cluster.nodes() {
        let writer = writer.at_node(node.client_address().unwrap());
        let error = create(&writer, known::numbered("refused", node.id())).await.unwrap_err();
        assert_eq!((error.code.as_str(), error.maybe_applied), (codes::DISK_FULL, false), "{error}");
        assert!(error.message.contains(&format!("node {}", followers[0])), "{error}");
    }

    let record = alert_client::json::to_string(&known::numbered("imported", 1));
    let imported = desk.run("bureau", &["import", &desk.file("new.ndjson", record)]);
    assert!(imported.code != 0 && imported.talk.contains("nearly full"), "{imported:?}");
    assert_eq!(desk.run("operator", &["status"]).shows(&["nearly full"]).code, 5);
    let repeated = writer.create(keyed).await.unwrap();
    assert_eq!((&repeated.alert_id, repeated.repeated_request), (&alert_id, true), "a retry keeps its result");

    let reader = reader.with_read_level(pb::ReadLevel::Linearizable);
    let is_found = async || {
        let request = pb::SearchRequest { query: Some(wanted.query.clone()), ..Default::default() };
        format!("{:?}", reader.search(request).await.unwrap()).contains(&alert_id)
    };
    assert!(is_found().await);
    let reason = some_code("deletion-reason", "located");
    writer.cancel(pb::CancelRequest { alert_id: alert_id.clone(), reason, ..Default::default() }).await.unwrap();
    assert!(!is_found().await);

    free(leader).await;
    until_refusing(false).await;
    // Leadership leaves a nearly full disk, and the new leader's metric may not be set yet.
    wait_until("a new alert to be accepted", LIMIT, || async {
        match create(&writer, known::numbered("accepted", 2)).await {
            Err(error) if error.code == codes::DISK_FULL => Ok(None),
            result => Ok(Some(result?)),
        }
    })
    .await
    .unwrap();
    // Without the third node, the quorum needs the one that is still nearly full.
    cluster.node(followers[1]).unwrap().kill().unwrap();
    until_refusing(true).await;
}
