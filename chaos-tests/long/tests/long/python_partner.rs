//! The Python example behind the shipped HAProxy settings, while leaders die or freeze and the nodes restart in turn.

use std::{
    collections::BTreeSet,
    env,
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use alert_client::pb;
use alert_harness::{
    demo::{partner_agreement, partner_name},
    process::{Balancer, LocalCluster, not_run, wait_until},
};
use alert_synth::plain;
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines},
    process::{Child, ChildStdout, Command},
    sync::watch,
    time::sleep,
};

use crate::stage::{LIMIT, bureau, tell, three};

/// The example's queries per stream.
const QUERIES: u64 = 500;

struct Program(Child, Lines<BufReader<ChildStdout>>);

impl Program {
    fn start(prefix: &Path, arguments: &[&str]) -> Self {
        let mut command = Command::new(prefix.join("bin/python"));
        command.env_clear().env("PYTHONPATH", prefix.join("stubs")).arg("-B").args(arguments);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn().unwrap();
        let lines = BufReader::new(child.stdout.take().unwrap()).lines();
        Self(child, lines)
    }

    async fn write(&mut self, line: &Value) {
        self.0.stdin.as_mut().unwrap().write_all(format!("{line}\n").as_bytes()).await.unwrap();
    }

    async fn read(&mut self) -> String {
        self.1.next_line().await.unwrap().expect("the program has failed")
    }
}

/// Searches for one wanted person among many, and returns the id of the reported hit.
async fn screen(search: &mut Program, report: &mut Program) -> String {
    for number in 0..QUERIES {
        search.write(&json!({"anyNumber": plain::passport(number * 10_000)})).await;
    }
    let mut keys = BTreeSet::new();
    for _ in 0..QUERIES {
        let result: Value = serde_json::from_str(&search.read().await).unwrap();
        let line: u64 = result["key"].as_str().unwrap().parse().unwrap();
        assert!(keys.insert(line));
        assert_eq!(result["verdict"], if line % QUERIES == 1 { "CANDIDATES" } else { "NO_HIT" }, "{result}");
        report.write(&result).await;
    }
    report.read().await
}

async fn faults(cluster: &LocalCluster, mut rounds: watch::Receiver<u64>) {
    let mut served = async || {
        let before = *rounds.borrow();
        rounds.wait_for(|rounds| *rounds >= before + 2).await.map(drop).unwrap();
    };
    served().await;
    let leader = cluster.node(cluster.wait_leader().await.unwrap()).unwrap();
    leader.kill().unwrap();
    served().await;
    leader.start().unwrap();
    cluster.wait_all_ready().await.unwrap();
    let frozen = cluster.node(cluster.wait_leader().await.unwrap()).unwrap();
    frozen.pause().unwrap();
    served().await;
    frozen.resume().unwrap();
    for node in cluster.nodes() {
        cluster.wait_all_ready().await.unwrap();
        assert!(node.terminate(LIMIT).await.unwrap().success());
        node.start().unwrap();
    }
    served().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_search_hit_or_change_is_lost() {
    let prefix = env::var_os("EXAMPLE_PYTHON_PREFIX").map(PathBuf::from).filter(|it| it.join("stubs").exists());
    let (Some(prefix), None) = (prefix, Balancer::missing()) else {
        return not_run("the Python example", "it needs haproxy and `make test-deps`");
    };
    let cluster = three().write().unwrap();
    cluster.nodes().iter().for_each(|node| node.unset_environment("ALERTD_DRAIN_S"));
    cluster.bring_up().await.unwrap();
    let (bureau, policy, agreement) =
        (bureau(&cluster), cluster.client("policy").unwrap(), partner_agreement(&cluster).unwrap());
    let agreement_id = agreement.id.clone();
    policy.put_agreement(pb::PutAgreementRequest { agreement: Some(agreement), ..Default::default() }).await.unwrap();
    let quota = pb::PutClusterQuotaRequest { context: None, agreement_id: agreement_id.clone(), per_day: 10_000_000 };
    wait_until("feature version 4", LIMIT, || async { Ok(policy.put_cluster_quota(quota.clone()).await.ok()) })
        .await
        .unwrap();
    let create = async |number| {
        bureau.create(pb::CreateRequest::new(plain::person(number, format!("P-{number}")))).await.unwrap().alert_id
    };
    let wanted = create(0).await;
    cluster.wait_same_state().await.unwrap();

    let balancer = Balancer::start_shipped(&cluster).await.unwrap();
    let (address, file) =
        (format!("--address=localhost:{}", balancer.grpc.port()), cluster.directory().join("copy.db"));
    let (config, file) =
        (cluster.client_config_path(&partner_name()).unwrap().to_str().unwrap(), file.to_str().unwrap());
    let [mut search, mut report, mut copy] =
        [&["search"][..], &["report", &wanted, "Calais"], &["copy", file]].map(|command| {
            Program::start(&prefix, &[&["../../client/examples/python/partner.py", config, &address], command].concat())
        });
    let ((rounds, watched), mut hits, mut active) = (watch::channel(0), BTreeSet::new(), BTreeSet::from([wanted]));
    tokio::join!(faults(&cluster, watched), async {
        for round in (1..).take_while(|round| rounds.send(*round).is_ok()) {
            assert!(hits.insert(screen(&mut search, &mut report).await));
            let alert_id = create(round).await;
            if round % 2 == 0 {
                active.insert(alert_id);
            } else {
                let reason = Some(pb::Code::new("deletion-reason", "executed"));
                bureau.cancel(pb::CancelRequest { alert_id, reason, ..Default::default() }).await.unwrap();
            }
            sleep(Duration::from_millis(100)).await;
        }
    });
    tell(&format!("the Python partner made {} searches and {} reports", hits.len() as u64 * QUERIES, hits.len()));
    let stored = bureau.collect_pages(pb::ListHitsRequest::default(), 10_000).await.unwrap().hits;
    assert_eq!(BTreeSet::from_iter(stored.into_iter().map(|hit| hit.id)), hits);

    let select = async |query| {
        let script =
            "import sqlite3, sys; print(*(row[0] for row in sqlite3.connect(sys.argv[1], 60).execute(sys.argv[2])))";
        Program::start(&prefix, &["-c", script, file, query]).read().await
    };
    let active = Vec::from_iter(active).join(" ");
    let is_exact = || async {
        Ok((select("SELECT id FROM alerts, status WHERE is_current ORDER BY id").await == active).then_some(()))
    };
    wait_until("an exact copy", LIMIT, is_exact).await.unwrap();
    policy
        .end_agreement(pb::EndAgreementRequest { agreement_id: agreement_id.clone(), ..Default::default() })
        .await
        .unwrap();
    assert!(copy.0.wait().await.unwrap().success());
    assert_eq!(select("SELECT id FROM records").await, "");
    let ended = policy.agreement(pb::GetAgreementRequest { agreement_id, ..Default::default() }).await.unwrap();
    assert!(ended.agreement.unwrap().purge_proof.is_some());
}
