//! Drills on a cluster that the program did not start. The cluster file's commands send signals to its nodes.

use std::{fs, path::Path};

use alert_client::{AlertClient, pb};
use alert_drill::{drill_alerts, recording::Recording};
use alert_harness::{
    process::{LocalCluster, wait_until},
    traffic::create,
};
use alert_synth::known;

use crate::program::{ABORTED, HELD, INCONCLUSIVE, LIMIT, VIOLATED, Workspace, is_paused, scenario};

/// `pause` works. `replace` does nothing. `stop` pauses the node, and its heal command fails until a file exists.
/// `isolate` hangs in a child process.
const COMMANDS: &str = r#"
[faults.pause]
inject = ["sh", "-c", 'kill -STOP "$1"', "sh", "{pid}"]
heal = ["sh", "-c", 'kill -CONT "$1"', "sh", "{pid}"]
[faults.isolate]
inject = ["sh", "-c", 'sleep 600 & echo $! > child.new; mv child.new child; wait']
heal = ["true"]
[faults.replace]
inject = ["true"]
heal = ["true"]
[faults.stop]
inject = ["sh", "-c", 'kill -STOP "$1"', "sh", "{pid}"]
heal = ["sh", "-c", 'test -e repaired && kill -CONT "$1"', "sh", "{pid}"]
"#;
const RUN: &str = "run drill.toml --cluster cluster.toml --yes --out out";
const WATCH: &str = "watch --cluster cluster.toml --scenario drill.toml --yes --out out";

/// A running cluster, and its cluster file.
struct Fixture {
    cluster: LocalCluster,
    bureau: AlertClient,
    workspace: Workspace,
}

impl Fixture {
    async fn start() -> Self {
        let (cluster, workspace) = (LocalCluster::builder().start().await.unwrap(), Workspace::new());
        let cluster_id = cluster.client_config("operator").unwrap().cluster.cluster_id.unwrap();
        let mut file = format!("cluster_id = '{cluster_id}'\nauthority = 'nca'\n[clients]\n");
        for role in ["operator", "bureau", "search"] {
            file += &format!("{role} = '{}'\n", cluster.client_config_path(role).unwrap().display());
        }
        for node in cluster.nodes() {
            file += &format!("[[nodes]]\nid = {}\nvalues = {{ pid = '{}' }}\n", node.id(), node.pid().unwrap());
            file += &format!("ops = '{}'\n", node.config().unwrap().listen.ops);
        }
        workspace.write("cluster.toml", &(file + COMMANDS));
        Self { bureau: cluster.client("bureau").unwrap().with_deadline(LIMIT), cluster, workspace }
    }

    fn set_faults(&self, faults: &[(&str, &str, u32)]) {
        self.workspace.write("drill.toml", &scenario("", faults));
    }

    fn paused_nodes(&self) -> usize {
        let pids = self.cluster.nodes().into_iter().map(|node| node.pid().unwrap());
        pids.filter(|pid| is_paused(&Path::new("/proc").join(pid.to_string()))).count()
    }

    async fn all_alerts(&self) -> Vec<pb::AlertRecord> {
        self.bureau.list(pb::ListRequest::default()).await.unwrap().records
    }

    async fn assert_untouched(&self) {
        assert_eq!(self.paused_nodes(), 0);
        assert_eq!(self.all_alerts().await, []);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drill_needs_consent_and_an_effect_and_removes_only_its_own_alerts() {
    let fixture = Fixture::start().await;
    let workspace = &fixture.workspace;
    fixture.set_faults(&[("pause", "all", 4)]);
    workspace.run(RUN, ABORTED, "loses the quorum").await;
    fixture.set_faults(&[("kill", "node:2", 4)]);
    workspace.run(RUN, INCONCLUSIVE, "NOT RUN: cannot inject kill: the cluster file has no [faults.kill]").await;
    fixture.set_faults(&[("pause", "node:2", 4)]);
    workspace.run("run drill.toml --cluster cluster.toml", ABORTED, "pass --yes").await;
    let command = format!("inject: sh -c 'kill -STOP \"$1\"' sh {}", fixture.cluster.node(2).unwrap().pid().unwrap());
    workspace.run("plan drill.toml --cluster cluster.toml", HELD, &command).await;
    let file = fs::read_to_string(workspace.path("cluster.toml")).unwrap();
    workspace.write("other.toml", &file.replace("id = 3", "id = 4"));
    workspace.run("plan drill.toml --cluster other.toml", ABORTED, "but the members are {1, 2, 3}").await;
    fixture.assert_untouched().await;

    create(&fixture.bureau, known::numbered("real", 1)).await.unwrap();
    let draft = pb::CreateRequest { alert: Some(known::numbered("real", 2)), as_draft: true, context: None };
    fixture.bureau.create(draft).await.unwrap();
    let real = fixture.all_alerts().await;
    assert_eq!(real.len(), 2);
    workspace.run(RUN, HELD, "every target stayed down until healing").await;
    assert!(workspace.report()["alerts_removed"].as_u64().unwrap() > 0);
    let metrics = Recording::load(&workspace.path("out")).unwrap().metrics.unwrap();
    metrics.check_every_target_answered().unwrap();

    fixture.set_faults(&[("replace", "follower", 2)]);
    workspace.run(RUN, INCONCLUSIVE, "the fault 'replace follower' did not take effect").await;
    workspace.run("heal --cluster cluster.toml", HELD, "Drill alerts removed: 0.").await;
    assert_eq!((fixture.all_alerts().await, fixture.paused_nodes()), (real, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn faults_heal_on_ctrl_c_on_an_abort_condition_and_after_sigkill() {
    let fixture = Fixture::start().await;
    let workspace = &fixture.workspace;
    let start_and_pause = async || {
        let drill = workspace.start(RUN);
        drill.until("a paused node", || fixture.paused_nodes() == 1).await;
        drill
    };
    fixture.set_faults(&[("pause", "follower", 3000)]);
    let drill = start_and_pause().await;
    workspace.run("heal --cluster cluster.toml", ABORTED, "another drill is using").await;
    drill.signal(libc::SIGINT);
    drill.ends(ABORTED, "Verdict: aborted\n  - interrupted by a signal").await;
    fixture.assert_untouched().await;

    let outage = scenario("loses_quorum = true", &[("pause", "all", 3000)]);
    workspace.write("drill.toml", &outage.replace("write_gap_s = 180", "write_gap_s = 4"));
    let output = workspace.run(RUN, ABORTED, "Verdict: aborted\n  - no write succeeded for 4 s").await;
    assert!(output.contains("HEAL pause all"), "{output}");
    assert_eq!(fixture.paused_nodes(), 0);

    fixture.set_faults(&[("pause", "follower", 3000)]);
    let drill = start_and_pause().await;
    drill.signal(libc::SIGKILL);
    // The watchdog writes to the same output.
    drill.prints("Drill alerts removed").await;
    assert_eq!(fixture.paused_nodes(), 0);

    // An inject command that is still running could cause its fault after the healing.
    fixture.set_faults(&[("isolate", "follower", 3000)]);
    let (drill, child) = (workspace.start(RUN), workspace.path("child"));
    drill.until("the child of the inject command", || child.exists()).await;
    drill.signal(libc::SIGKILL);
    drill.prints("Drill alerts removed").await;
    let command_line = format!("/proc/{}/cmdline", std::fs::read_to_string(child).unwrap().trim());
    drill.until("the end of that child", || std::fs::read(&command_line).unwrap_or_default().is_empty()).await;

    // A heal command that fails stays in the journal, and blocks further drills until `heal` succeeds.
    fixture.set_faults(&[("stop", "follower", 3000)]);
    let drill = start_and_pause().await;
    drill.signal(libc::SIGKILL);
    drill.prints("fix the cause and run `alert-chaos heal`").await;
    fixture.set_faults(&[("pause", "node:1", 3000)]);
    workspace.run(RUN, ABORTED, "an earlier drill left faults in place").await;
    assert_eq!(fixture.paused_nodes(), 1);
    workspace.write("repaired", "");
    workspace.run("heal --cluster cluster.toml", HELD, "Faults to heal: 1.").await;
    fixture.assert_untouched().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_watch_measures_a_fault_of_someone_else_and_notices_lost_writes() {
    let fixture = Fixture::start().await;
    let (workspace, bureau) = (&fixture.workspace, &fixture.bureau);
    fixture.set_faults(&[]);
    let watch = workspace.start(WATCH);
    watch.prints("watching").await;
    workspace.run("heal --cluster cluster.toml", ABORTED, "a watch is using them").await;
    let leaders = || watch.output().matches(" leads in term ").count();
    let (before, leader) = (leaders(), fixture.cluster.node(fixture.cluster.wait_leader().await.unwrap()).unwrap());
    leader.kill().unwrap();
    watch.until("a new leader", || leaders() > before).await;
    leader.start().unwrap();
    watch.signal(libc::SIGINT);
    watch.ends(HELD, "observed, not injected").await;
    fixture.assert_untouched().await;

    let watch = workspace.start(WATCH);
    watch.prints("watching").await;
    let ids = drill_alerts(bureau, None).await.unwrap();
    let get = pb::GetRequest { alert_id: ids[0].clone(), ..Default::default() };
    let mut copy = bureau.get(get).await.unwrap().record.unwrap().alert.unwrap();

    // A search by the drill alerts' number finds an active copy of one, and none of the drill's own.
    (copy.id, copy.lifecycle) = (String::new(), None);
    copy.core.as_mut().unwrap().source = known::numbered("copy", 1).core.unwrap().source;
    let detail = copy.objects.as_ref().unwrap().objects[0].detail.clone();
    let Some(pb::object::Detail::NumberPlate(plate)) = detail else { panic!("{detail:?}") };
    let active = create(bureau, copy).await.unwrap().alert_id;
    for role in ["search", "bureau"] {
        let client = fixture.cluster.client(role).unwrap().with_deadline(LIMIT);
        let request = pb::SearchRequest::new(pb::Query { any_number: plate.number.clone(), ..Default::default() });
        let found = wait_until("the active copy", LIMIT, || async {
            let candidates = client.search(request.clone()).await?.sources.remove(0).candidates;
            Ok((!candidates.is_empty()).then_some(candidates))
        });
        let found: Vec<String> = found.await.unwrap().into_iter().map(|candidate| candidate.alert_id).collect();
        assert_eq!(found, [active.as_str()], "{role}");
    }

    // The planted loss: acknowledged writes vanish from the cluster behind the drill's back.
    for alert_id in ids {
        bureau.erase(pb::EraseRequest { alert_id, ground: "test".into(), context: None }).await.unwrap();
    }
    watch.signal(libc::SIGINT);
    watch.ends(VIOLATED, "Verdict: violated\n  - lost write at").await;
    assert!(workspace.report()["safety"]["writes_lost"].as_u64().unwrap() > 0);
}
