//! Waits until every node has put a replicated change of access into force.

use std::time::Duration;

use alert_client::{AlertClient, pb};
use futures::future::join_all;
use tokio::time::{sleep, timeout};

use crate::{App, exit::Exit, output::say};

/// How long each node has.
const WAIT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(100);

/// The names of the nodes of which `is_in_force` has not said so in time.
pub async fn late_nodes<'a>(
    app: &App,
    nodes: &'a [pb::TopologyNode],
    is_in_force: impl AsyncFn(&AlertClient) -> bool,
) -> Vec<&'a String> {
    let confirm = async |node: &pb::TopologyNode| {
        let client = app.client.at_node(&node.client_address);
        while !is_in_force(&client).await {
            sleep(POLL).await;
        }
    };
    let confirmed = join_all(nodes.iter().map(async |node| timeout(WAIT, confirm(node)).await.is_ok())).await;
    nodes.iter().zip(confirmed).filter(|(_, is_confirmed)| !is_confirmed).map(|(node, _)| &node.name).collect()
}

pub fn report(late: &[&String]) -> Exit {
    late.iter().for_each(|name| say(format_args!("{name} has not confirmed it, and applies it when it catches up")));
    if late.is_empty() { Exit::Ok } else { Exit::Partial }
}

/// Waits for this version of the callers and the officer policy, and names each node whose files refuse `caller`.
pub async fn of_version(app: &App, nodes: &[pb::TopologyNode], version: u64, caller: Option<&str>) -> Exit {
    let refusals = std::cell::RefCell::new(Vec::new());
    let is_in_force = async |client: &AlertClient| {
        let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
        let list = client.added_callers(pb::ListCallersRequest { context: None, read }).await.unwrap_or_default();
        let (node, is_in_force) = (list.answer.unwrap_or_default().node, list.enforced_version >= version);
        let refusal = caller.filter(|_| is_in_force).and_then(|name| list.out_of_bounds.get(name));
        refusals.borrow_mut().extend(refusal.map(|why| format!("{node} refuses this caller: {why}")));
        is_in_force
    };
    let exit = report(&late_nodes(app, nodes, is_in_force).await);
    refusals.borrow().iter().for_each(say);
    if refusals.borrow().is_empty() { exit } else { Exit::Partial }
}
