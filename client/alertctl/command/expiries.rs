//! `alertctl cluster expiries`.

use std::collections::BTreeMap;

use alert_base::time::field_ms;
use alert_client::{pb, present};
use futures::future::join_all;

use super::cluster::{NO_CLUSTER, STATUS_PATIENCE};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{say, table},
};

/// Joins the lists of all members.
pub async fn run(app: &App) -> Result<Exit, Failure> {
    let nodes = app.client.admin().topology().await?.nodes;
    let client = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE));
    let ask = async |node: &pb::TopologyNode| client.at_node(&node.client_address).expiries(Default::default()).await;
    let mut lists = join_all(nodes.iter().map(ask)).await;
    if lists.iter().all(Result::is_err) {
        let no_cluster = Failure { exit: Exit::Unavailable, message: NO_CLUSTER.into() };
        return Err(lists.pop().and_then(Result::err).map_or(no_cluster, Failure::from));
    }
    let all = lists.iter().flatten().flat_map(|it| &it.expiries);
    let distinct = BTreeMap::from_iter(all.map(|it| ((field_ms(&it.expires_at), &it.kind, &it.name), it)));
    let joined = pb::Expiries { answer: None, expiries: distinct.into_values().cloned().collect() };
    app.output.message(&joined, |joined| {
        let row = |it: &pb::Expiry| {
            [
                it.expires_at.as_ref().map(present::time).unwrap_or_default(),
                it.kind.clone(),
                it.name.clone(),
                it.warning.clone(),
            ]
        };
        table(["EXPIRES", "KIND", "NAME", "WARNING"], joined.expiries.iter().map(row))
    })?;
    for (node, error) in nodes.iter().zip(&lists).filter_map(|(node, it)| Some((node, it.as_ref().err()?))) {
        say(format_args!("MISSING: the list of {}: {error}", node.name));
    }
    Ok(if lists.iter().all(Result::is_ok) { Exit::Ok } else { Exit::Partial })
}
