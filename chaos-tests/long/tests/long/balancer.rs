//! Callers behind HAProxy leave a node that is cut off or silent, and lose no call when the nodes restart in turn or
//! their connections reach the maximum age.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use alert_client::{ClientTls, pb};
use alert_harness::process::{Balancer, Links, LocalCluster, not_run, wait_until};
use parking_lot::Mutex;
use tokio::{task::JoinSet, time::sleep};

use crate::stage::{LIMIT, three};

/// What one caller with a lasting connection has seen.
#[derive(Default)]
struct Seen {
    in_a_row: AtomicU64,
    errors: Mutex<Vec<String>>,
}

#[derive(Default)]
struct Callers {
    seen: Vec<Arc<Seen>>,
    tasks: JoinSet<()>,
}

impl Callers {
    fn add<F: Future<Output = anyhow::Result<()>> + Send>(&mut self, search: impl Fn() -> F + Send + 'static) {
        let seen = Arc::<Seen>::default();
        self.seen.push(seen.clone());
        self.tasks.spawn(async move {
            loop {
                match search().await {
                    Ok(()) => drop(seen.in_a_row.fetch_add(1, Relaxed)),
                    Err(error) => {
                        seen.in_a_row.store(0, Relaxed);
                        seen.errors.lock().push(format!("{error:#}"));
                    }
                }
                sleep(Duration::from_millis(50)).await;
            }
        });
    }

    /// Waits until each caller has had this many more answers in a row.
    async fn until_served(&self, count: u64) {
        self.seen.iter().for_each(|seen| seen.in_a_row.store(0, Relaxed));
        let is_served =
            || async { Ok(self.seen.iter().all(|seen| seen.in_a_row.load(Relaxed) >= count).then_some(())) };
        wait_until("answers for every caller", LIMIT, is_served)
            .await
            .unwrap_or_else(|_| panic!("{:?}", self.take_errors()));
    }

    fn take_errors(&self) -> Vec<String> {
        self.seen.iter().flat_map(|seen| std::mem::take(&mut *seen.errors.lock())).collect()
    }
}

/// hyper cancels a request that is still queued when a GOAWAY arrives, and tonic lacks gRPC's transparent retry.
fn was_never_sent(error: &anyhow::Error) -> bool {
    error.chain().filter_map(|it| it.downcast_ref()).any(hyper::Error::is_canceled)
}

fn search_request() -> pb::SearchRequest {
    let context = pb::CallContext {
        search_id: "01890000-0000-7000-8000-000000000001".into(),
        officer_ref: "desk".into(),
        purpose: Some(pb::Code::new("purpose", "border-control")),
        ..Default::default()
    };
    pb::SearchRequest { context: Some(context), ..pb::SearchRequest::new(pb::Query::document("QK7730415")) }
}

fn rust_callers(cluster: &LocalCluster, balancer: &Balancer) -> Callers {
    let mut callers = Callers::default();
    for _ in 0..3 {
        let client = balancer.client(cluster.client_config("search").unwrap()).unwrap().build().unwrap();
        callers.add(move || {
            let client = client.clone();
            async move { Ok(client.search(search_request()).await.map(drop)?) }
        });
    }
    callers
}

/// gRPC and HTTP/1.1 without retries. There are three of each, so that every node gets one.
async fn other_callers(cluster: &LocalCluster, balancer: &Balancer) -> Callers {
    let (config, request, mut callers) =
        (cluster.client_config("search").unwrap(), search_request(), Callers::default());
    for _ in 0..3 {
        let (connector, front) = (balancer.connector(&config).unwrap(), balancer.grpc.to_string());
        let connect = tower::service_fn(move |_| {
            futures::TryFutureExt::map_ok(connector.connect(&front), hyper_util::rt::TokioIo::new)
        });
        let channel = tonic::transport::Endpoint::from_static("http://balancer").connect_with_connector(connect).await;
        let both = (pb::search_service_client::SearchServiceClient::new(channel.unwrap()), request.clone());
        callers.add(move || {
            let (mut client, request) = both.clone();
            async move {
                match client.search(request.clone()).await.map_err(anyhow::Error::from) {
                    Err(error) if was_never_sent(&error) => Ok(client.search(request).await.map(drop)?),
                    result => result.map(drop),
                }
            }
        });
    }
    for _ in 0..3 {
        let mut tls = (*ClientTls::open(&config.tls).unwrap().config()).clone();
        tls.alpn_protocols.clear();
        let http = reqwest::Client::builder().no_proxy().http1_only().use_preconfigured_tls(tls).build().unwrap();
        let post = http
            .post(format!("https://localhost:{}/v1/search", balancer.http.port()))
            .header("content-type", "application/json")
            .body(alert_client::json::to_string(&request));
        callers.add(move || {
            let sent = post.try_clone().unwrap().send();
            async { Ok(sent.await?.error_for_status()?.bytes().await.map(drop)?) }
        });
    }
    callers
}

async fn restart_in_turn(cluster: &LocalCluster) {
    for node in cluster.nodes() {
        cluster.wait_all_ready().await.unwrap();
        assert!(node.terminate(LIMIT).await.unwrap().success());
        node.start().unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callers_of_the_shipped_file_return_to_a_restarted_node_without_a_failed_call_and_leave_a_silent_one() {
    if let Some(why) = Balancer::missing() {
        return not_run("callers behind a load balancer", &why);
    }
    let cluster = three().http().write().unwrap();
    for node in cluster.nodes() {
        node.unset_environment("ALERTD_DRAIN_S");
        node.set_environment("ALERTD_CONNECTION_AGE_S", "2");
    }
    cluster.bring_up().await.unwrap();
    let balancer = Balancer::start_shipped(&cluster).await.unwrap();
    let (rust, others) = (rust_callers(&cluster, &balancer), other_callers(&cluster, &balancer).await);
    others.until_served(5).await;
    restart_in_turn(&cluster).await;
    rust.until_served(60).await;
    assert_eq!(rust.take_errors(), [""; 0]);
    drop(rust);

    // Only the maximum age moves these callers to the node that was restarted last.
    let last = cluster.node(3).unwrap();
    let searches = async || {
        let page = last.ops("/metrics").await.unwrap().body;
        let lines = page.lines().filter(|it| it.starts_with("alertstore_calls_total{") && it.contains(r#""search""#));
        lines.map(|it| it.rsplit(' ').next().unwrap().parse::<u64>().unwrap()).sum::<u64>()
    };
    let before = searches().await;
    let has_callers = || async { Ok((searches().await > before + 100).then_some(())) };
    wait_until("searches on the restarted node", LIMIT, has_callers).await.unwrap();
    assert_eq!(others.take_errors(), [""; 0]);

    // These callers have neither a deadline nor pings, so only the balancer can end their calls.
    last.pause().unwrap();
    others.until_served(60).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callers_lose_no_call_in_a_rolling_restart_and_leave_a_node_that_is_cut_off() {
    if let Some(why) = Balancer::missing() {
        return not_run("callers behind a load balancer", &why);
    }
    let cluster = three().http().write().unwrap();
    let links = Links::of(&cluster).await.unwrap();
    cluster.nodes().iter().for_each(|node| node.unset_environment("ALERTD_DRAIN_S"));
    cluster.bring_up().await.unwrap();
    let balancer = Balancer::start(&cluster).await.unwrap();
    let (callers, rust) = (other_callers(&cluster, &balancer).await, rust_callers(&cluster, &balancer));
    tokio::join!(callers.until_served(5), rust.until_served(5));

    links.part_from_nodes(3);
    crate::probes::until_metric(&cluster.node(3).unwrap(), "alertstore_ready", |ready| ready == 0.0).await;
    tokio::join!(callers.until_served(20), rust.until_served(20));
    assert!(!callers.take_errors().is_empty(), "no caller was on node 3");
    links.heal();
    restart_in_turn(&cluster).await;
    tokio::join!(callers.until_served(5), rust.until_served(5));
    assert_eq!(rust.take_errors(), [""; 0]);
    assert_eq!(callers.take_errors(), [""; 0]);
}
