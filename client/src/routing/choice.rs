//! Node selection: the healthy node with the lowest cost.

use std::{sync::Arc, time::Duration};

use tokio::time::Instant;

use super::{
    Routing, TopologyView,
    cost::{JITTER, Site},
    node::Node,
    reach::Route,
    standing::{Favour, Trouble},
};
use crate::{error::Error, limits};

/// How much farther than every voter a read replica may be, and still serve other sites.
const REPLICA_MARGIN: Duration = Duration::from_millis(2);

/// The client's current view of a node.
#[derive(Debug, Clone, PartialEq)]
pub struct NodeView {
    /// Host and port of its client port.
    pub address: String,
    /// The node's data centre, or empty if it is not known yet.
    pub data_centre: String,
    /// True for the leader.
    pub leads: bool,
    /// Why the node is ejected, or `None` if it is healthy. An ejected node gets calls only if no healthy node is left.
    pub trouble: Option<Trouble>,
    /// This client's unary calls in flight on the node.
    pub calls_under_way: usize,
    /// Moving average of the node's read latency. `None` until there is a sample.
    pub latency: Option<Duration>,
}

struct Candidate {
    node: Arc<Node>,
    cost: Duration,
    /// It gets calls only if no other node is left.
    is_reserve: bool,
    favour: Favour,
    /// It refuses connections, or says nothing.
    is_unreachable: bool,
}

impl Candidate {
    /// Its time out of favour is over. Whether a silent node is back, the watcher finds out: no call has to wait for it.
    fn may_be_tried(&self) -> bool {
        self.favour == Favour::Trial && !self.is_unreachable
    }
}

impl Routing {
    /// A node to read from, and not one of `tried` while there is another. If every node is ejected, one that
    /// responds comes before a silent one, and then the one that returns soonest. So a wrong ejection refuses no call.
    pub fn pick(&self, tried: &[Arc<Node>]) -> Arc<Node> {
        self.pick_among(self.for_reads(&self.view()), tried)
    }

    /// The same for a call that reads no alerts, and so may leave home.
    pub fn pick_any(&self, tried: &[Arc<Node>]) -> Arc<Node> {
        self.pick_among(self.usable(&self.view()), tried)
    }

    fn pick_among(&self, routes: Vec<Route<'_>>, tried: &[Arc<Node>]) -> Arc<Node> {
        self.note_use();
        let now = Instant::now();
        let mut candidates = self.candidates_among(routes, now);
        if let Some(node) = self.pick_in_favour(&candidates, tried, now) {
            return node;
        }
        candidates.sort_by_key(|candidate| {
            let returns_at = match candidate.favour {
                Favour::Out(until) => until,
                Favour::Good | Favour::Trial => now,
            };
            (is_among(tried, &candidate.node), candidate.is_unreachable, returns_at)
        });
        candidates.swap_remove(0).node
    }

    /// The same, `None` when only nodes out of favour are left.
    pub fn pick_another(&self, tried: &[Arc<Node>]) -> Option<Arc<Node>> {
        let now = Instant::now();
        self.pick_in_favour(&self.candidates(now), tried, now)
    }

    /// The nearest node that responds, but has no fresh data.
    pub fn pick_stale(&self, except: &[Arc<Node>]) -> Option<Arc<Node>> {
        let mut candidates = self.candidates(Instant::now());
        candidates.retain(|it| it.node.trouble() == Some(Trouble::NotServing) && !is_among(except, &it.node));
        candidates.into_iter().min_by_key(|it| it.cost).map(|it| it.node)
    }

    /// True if the nodes that are not among `tried` are all unreachable, while one of `tried` is not.
    pub fn has_only_unreachable_left(&self, tried: &[Arc<Node>]) -> bool {
        let candidates = self.candidates(Instant::now());
        let mut reachable = candidates.iter().filter(|candidate| !candidate.is_unreachable).peekable();
        reachable.peek().is_some() && reachable.all(|candidate| is_among(tried, &candidate.node))
    }

    fn pick_in_favour(&self, candidates: &[Candidate], tried: &[Arc<Node>], now: Instant) -> Option<Arc<Node>> {
        // Only a first attempt may try a node whose ejection is over. It does so at any cost, or a distant node would
        // stay ejected.
        let is_fit = |it: &&Candidate| it.favour == Favour::Good || tried.is_empty() && it.may_be_tried();
        let fit = candidates.iter().filter(is_fit).filter(|it| !is_among(tried, &it.node));
        let chosen = fit.min_by_key(|it| {
            (it.is_reserve, it.favour != Favour::Trial, it.cost + self.random.jitter(JITTER, 0.0..1.0))
        })?;
        if chosen.favour == Favour::Trial {
            chosen.node.begin_trial(now);
        }
        Some(chosen.node.clone())
    }

    fn candidates(&self, now: Instant) -> Vec<Candidate> {
        let view = self.view();
        let routes = self.for_reads(&view);
        if routes.is_empty() { Vec::new() } else { self.candidates_among(routes, now) }
    }

    /// If there are no routes, it takes the members all the same, whose responses are then discarded.
    fn candidates_among(&self, routes: Vec<Route<'_>>, now: Instant) -> Vec<Candidate> {
        let view = self.view();
        let routes = if routes.is_empty() { self.direct(&view) } else { routes };
        let distance = |route: &Route<'_>| route.node.measured().distance(self.site_of(route));
        // A site without a voter may be a port. A health check over its thin link takes longer than one to any voter.
        let is_outpost = |route: &Route<'_>| {
            let voters = || routes.iter().filter(|it| it.member.is_some_and(|it| it.voter));
            route.member.is_some_and(|it| !view.has_voter_in(&it.data_centre))
                && self.site_of(route) != Site::Home
                && voters().filter(|it| it.node.responds()).all(|it| distance(route) > distance(it) + REPLICA_MARGIN)
        };
        let candidate = |route: &Route<'_>| {
            let Route { node, member } = route;
            let leads = view.leader_address() == Some(member.map_or(node.address(), |it| &it.client_address));
            Candidate {
                node: node.clone(),
                cost: node.measured().cost(self.site_of(route), leads, node.work_in_flight(), now),
                is_reserve: is_outpost(route),
                favour: node.favour(now),
                is_unreachable: node.trouble() == Some(Trouble::Unreachable),
            }
        };
        routes.iter().map(candidate).collect()
    }

    fn site_of(&self, route: &Route<'_>) -> Site {
        match (&self.cluster.data_centre, route.member) {
            (Some(own), Some(member)) if *own == member.data_centre => Site::Home,
            (Some(_), _) => Site::Away,
            (None, _) => Site::Any,
        }
    }

    /// The routes that a read may take. One that must stay at home takes no gateway, which can lead anywhere.
    pub(super) fn for_reads<'a>(&self, view: &'a TopologyView) -> Vec<Route<'a>> {
        if !self.cluster.reads_only_at_home {
            return self.usable(view);
        }
        self.direct(view).into_iter().filter(|it| self.site_of(it) == Site::Home).collect()
    }

    /// Fails if reads must stay at home, and this client's set-up makes that impossible.
    pub fn check_home(&self) -> Result<(), Error> {
        let Some(home) = self.cluster.data_centre.as_ref().filter(|_| self.cluster.reads_only_at_home) else {
            return Ok(());
        };
        let view = self.view();
        let why = if self.for_reads(&view).is_empty() {
            "which has no node"
        } else if self.is_behind_gateway(&view) && self.other_seeds(&view).iter().any(|it| it.responds()) {
            "but only a load balancer or tunnel is reachable, which can lead to any node"
        } else {
            return Ok(());
        };
        Err(Error::configuration(format!("reads must stay in the data centre '{home}', {why}")))
    }

    /// Ejects a node that is much slower than the others, apart from its distance and this client's own load.
    pub fn judge_pace(&self, node: &Arc<Node>) {
        let Some(own) = node.pace() else { return };
        let now = Instant::now();
        let is_slow =
            own.ratio_at(now) > limits::SLOW_FACTOR && own.latency >= node.distance() + limits::SLOW_LATENCY_MIN;
        if !is_slow {
            return node.keeps_pace();
        }
        let mut others: Vec<f64> = self
            .candidates(now)
            .iter()
            .filter(|one| !Arc::ptr_eq(&one.node, node) && one.favour == Favour::Good)
            .filter_map(|one| Some(one.node.pace()?.ratio_at(now)))
            .collect();
        others.sort_by(f64::total_cmp);
        match others.get(others.len().saturating_sub(1) / 2) {
            Some(usual) if own.ratio_at(now) > usual * limits::SLOW_FACTOR => node.fall(Trouble::Slow, Duration::ZERO),
            Some(_) => node.keeps_pace(),
            None => {}
        }
    }

    /// All nodes, as they stand now.
    pub fn nodes_now(&self) -> Vec<NodeView> {
        let view = self.view();
        view.addresses(&self.cluster.seeds)
            .into_iter()
            .map(|(address, data_centre)| {
                let id = view.members().iter().find(|it| it.client_address == address).map_or(0, |it| it.node_id);
                let node = self.route_to(id, address).unwrap_or_else(|| self.node(address));
                NodeView {
                    address: address.to_owned(),
                    data_centre: data_centre.unwrap_or_default().to_owned(),
                    leads: view.leader_address() == Some(address),
                    trouble: node.trouble(),
                    calls_under_way: node.calls_under_way(),
                    latency: node.pace().map(|pace| pace.latency),
                }
            })
            .collect()
    }
}

fn is_among(nodes: &[Arc<Node>], node: &Arc<Node>) -> bool {
    nodes.iter().any(|other| Arc::ptr_eq(other, node))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use alert_proto::v1 as pb;

    use super::*;
    use crate::{
        connector::PlaintextLoopback,
        random::Random,
        routing::{Cluster, ConnectionSettings, Expected},
    };

    const EXPECTED: Expected = Expected {
        floor: Duration::from_millis(10),
        median: Duration::from_millis(10),
        hedge_after: Duration::from_millis(30),
    };
    const MS: Duration = Duration::from_millis(1);

    /// Nodes "n1:1" to "n5:1", the first of them leading; 1 to 3 stand in "lon", 4 and 5 in "edi"; 5 is
    /// a learner.
    fn five_nodes(own_data_centre: Option<&str>) -> Routing {
        cluster(own_data_centre, &[("lon", 0), ("lon", 0), ("lon", 0), ("edi", 0), ("edi", 0)], 4)
    }

    /// Each node has a site, and a round trip in milliseconds.
    fn cluster(own_data_centre: Option<&str>, nodes: &[(&str, u32)], voters: u64) -> Routing {
        let settings = ConnectionSettings {
            connector: Arc::new(PlaintextLoopback::default()),
            connections_per_node: 1,
            multiplexes: true,
            connect_timeout: limits::CONNECT_TIMEOUT,
        };
        let cluster = Cluster {
            seeds: vec!["seed:1".to_owned()],
            data_centre: own_data_centre.map(str::to_owned),
            cluster_id: None,
            reads_only_at_home: false,
        };
        let routing = Routing::new(settings, cluster, Random::new(Some(7)));
        let node = |id: u64| pb::TopologyNode {
            node_id: id,
            client_address: format!("n{id}:1"),
            data_centre: nodes[id as usize - 1].0.to_owned(),
            voter: id <= voters,
            ..Default::default()
        };
        let topology = pb::Topology {
            cluster_id: "c".to_owned(),
            leader_id: 1,
            term: 1,
            answered_by: 1,
            nodes: (1..=nodes.len() as u64).map(node).collect(),
            ..Default::default()
        };
        routing.learn("n1:1", topology);
        for (id, (_, ms)) in (1..).zip(nodes) {
            let node = routing.node(&format!("n{id}:1"));
            node.heard();
            [4, 1].into_iter().for_each(|round_trips| node.note_check(round_trips * ms * MS, id));
        }
        routing
    }

    /// How often each node is picked, its call being answered before the next.
    fn picks(routing: &Routing, count: usize) -> BTreeMap<String, usize> {
        let mut picks = BTreeMap::new();
        for _ in 0..count {
            *picks.entry(routing.pick(&[]).address().to_owned()).or_default() += 1;
        }
        picks
    }

    async fn answers_in(node: &Arc<Node>, latency: Duration) {
        let call = node.begin().timed(Some(EXPECTED));
        tokio::time::advance(latency).await;
        call.answered();
    }

    #[tokio::test(start_paused = true)]
    async fn reads_are_spread_over_followers_and_learners_and_reach_the_leader_when_those_are_busy() {
        let routing = five_nodes(None);
        let idle = picks(&routing, 400);
        assert_eq!(idle.get("n1:1"), None, "the leader has the writes to do");
        assert!((2..=5).all(|id| idle[&format!("n{id}:1")] > 50), "{idle:?}");
        let _busy: Vec<_> =
            (2..=5).flat_map(|id| vec![routing.node(&format!("n{id}:1")); 40]).map(|n| n.begin()).collect();
        assert!(picks(&routing, 100).contains_key("n1:1"));
    }

    #[tokio::test(start_paused = true)]
    async fn the_own_data_centre_comes_first_and_another_one_when_it_is_out_of_favour() {
        let routing = five_nodes(Some("edi"));
        let near = picks(&routing, 100);
        assert_eq!(near.keys().collect::<Vec<_>>(), ["n4:1", "n5:1"]);
        for address in ["n4:1", "n5:1"] {
            routing.node(address).fall(Trouble::NotServing, Duration::ZERO);
        }
        let far = picks(&routing, 100);
        assert!(far.keys().all(|address| !near.contains_key(address)), "{far:?}");
    }

    /// Each node's reads in two seconds. It serves one each millisecond, and each caller has one in flight.
    async fn served(routing: &Routing, callers: usize) -> Vec<usize> {
        let nodes = Vec::from_iter(routing.nodes_now().iter().map(|_| tokio::sync::Mutex::new(0)));
        let until = Instant::now() + 2000 * MS;
        let caller = async |_| {
            while Instant::now() < until {
                let node = routing.pick(&[]);
                let call = node.begin().timed(Some(Expected { floor: MS, ..EXPECTED }));
                tokio::time::sleep(node.distance()).await;
                let mut count = nodes[node.address()[1..2].parse::<usize>().unwrap() - 1].lock().await;
                tokio::time::sleep(MS).await;
                *count += 1;
                call.answered();
                routing.judge_pace(&node);
                assert_eq!(node.trouble(), None, "a busy node is not slow");
            }
        };
        futures::future::join_all((0..callers).map(caller)).await;
        nodes.into_iter().map(|it| it.into_inner()).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn an_idle_home_node_answers_and_a_busy_one_shares_its_load() {
        for (home, index) in [("lon", 0), ("man", 1)] {
            let sites = ["lon", "man", "edi"].map(|site| (site, if site == home { 0 } else { 10 }));
            let mut routing = cluster(Some(home), &sites, 3);
            let busy = served(&routing, 96).await;
            assert!(busy.iter().all(|count| *count > 1700), "{home}: {busy:?}");
            tokio::time::advance(1000 * MS).await;
            let idle = served(&routing, 2).await;
            assert_eq!(idle.iter().sum::<usize>(), idle[index], "{home}: {idle:?}");
            routing.cluster.reads_only_at_home = true;
            let strict = served(&routing, 96).await;
            assert_eq!(strict.iter().sum::<usize>(), strict[index], "{home}: {strict:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_busy_leader_gives_way_before_a_busy_follower() {
        let at_home = async |home, sites: [(&str, u32); 3], index: usize| {
            let counts = served(&cluster(Some(home), &sites, 3), 10).await;
            counts[index] == counts.iter().sum::<usize>()
        };
        assert!(at_home("man", [("lon", 10), ("man", 0), ("edi", 10)], 1).await);
        assert!(!at_home("lon", [("lon", 0), ("man", 10), ("edi", 10)], 0).await);
    }

    #[tokio::test(start_paused = true)]
    async fn a_replica_behind_a_thin_link_serves_only_its_own_site_while_another_node_can() {
        let routing = cluster(Some("lon"), &[("lon", 0), ("man", 10), ("edi", 10), ("dover", 25), ("cdf", 10)], 3);
        let counts = served(&routing, 300).await;
        assert!(counts[3] == 0 && counts[4] > 1700, "{counts:?}");
        for id in [1, 2, 3, 5] {
            routing.node(&format!("n{id}:1")).fall(Trouble::NotServing, Duration::ZERO);
        }
        assert_eq!(routing.pick(&[]).address(), "n4:1");
        let at_port = cluster(Some("dover"), &[("lon", 25), ("man", 35), ("edi", 35), ("dover", 0)], 3);
        assert_eq!(served(&at_port, 4).await[..3], [0; 3]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_is_much_slower_than_the_others_is_left_alone_and_tried_again_by_one_call() {
        let routing = five_nodes(None);
        for id in [2, 3, 4] {
            answers_in(&routing.node(&format!("n{id}:1")), Duration::from_millis(10)).await;
        }
        let slow = routing.node("n5:1");
        answers_in(&slow, Duration::from_millis(400)).await;
        routing.judge_pace(&slow);
        assert_eq!(slow.trouble(), Some(Trouble::Slow));
        assert_eq!(picks(&routing, 100).get("n5:1"), None);
        tokio::time::advance(limits::EJECTION_MIN).await;
        assert_eq!(picks(&routing, 100)["n5:1"], 1, "one call tries it");
        answers_in(&slow, Duration::from_millis(10)).await;
        routing.judge_pace(&slow);
        assert_eq!(slow.trouble(), None);
    }

    #[tokio::test(start_paused = true)]
    async fn an_ejected_node_gets_its_trial_although_it_is_not_the_cheapest() {
        let routing = five_nodes(Some("edi"));
        routing.node("n2:1").fall(Trouble::Failing, Duration::ZERO);
        tokio::time::advance(limits::EJECTION_MIN).await;
        assert_eq!(picks(&routing, 100)["n2:1"], 1);
    }

    #[tokio::test(start_paused = true)]
    async fn a_far_node_is_not_slow_for_being_far() {
        let routing = cluster(None, &[("lon", 0), ("lon", 0), ("lon", 0), ("edi", 200), ("edi", 200)], 5);
        for (id, millis) in [(2, 10), (3, 10), (4, 210), (5, 210)] {
            answers_in(&routing.node(&format!("n{id}:1")), Duration::from_millis(millis)).await;
        }
        let far = routing.node("n5:1");
        routing.judge_pace(&far);
        assert_eq!(far.trouble(), None);
    }

    #[tokio::test(start_paused = true)]
    async fn with_every_node_out_of_favour_the_one_that_returns_soonest_is_asked() {
        let routing = five_nodes(None);
        for id in 1..=5 {
            let pause = Duration::from_secs(if id == 3 { 1 } else { 5 });
            routing.node(&format!("n{id}:1")).fall(Trouble::NotServing, pause);
        }
        assert_eq!(routing.pick_another(&[]).map(|node| node.address().to_owned()), None);
        assert_eq!(routing.pick(&[]).address(), "n3:1");
    }

    #[tokio::test(start_paused = true)]
    async fn with_every_node_out_of_favour_one_that_answers_is_asked_before_the_silent_ones() {
        let routing = five_nodes(None);
        for id in 1..=5 {
            let (trouble, seconds) = if id == 3 { (Trouble::NotServing, 5) } else { (Trouble::Unreachable, 1) };
            routing.node(&format!("n{id}:1")).fall(trouble, Duration::from_secs(seconds));
        }
        let answering = routing.pick(&[]);
        assert_eq!(answering.address(), "n3:1");
        assert_ne!(routing.pick(&[answering]).address(), "n3:1", "it was asked");
    }

    #[tokio::test(start_paused = true)]
    async fn no_call_tries_a_silent_node_while_another_will_do() {
        let routing = five_nodes(None);
        for id in 2..=4 {
            routing.node(&format!("n{id}:1")).fall(Trouble::Unreachable, Duration::ZERO);
        }
        tokio::time::advance(limits::EJECTION_MIN).await;
        assert_eq!(picks(&routing, 50), BTreeMap::from([("n5:1".to_owned(), 50)]));
    }
}
