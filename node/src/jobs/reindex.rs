//! Builds the next normaliser's index in the background on each node. The leader polls every member, including
//! learners, and proposes the switch once all have the index.

use std::time::Duration;

use alert_core::state::{IndexBuild, command::Command, read_rules};
use alert_raft::{
    RaftNode,
    transport::{peers::Peers, wire},
};
use alert_runtime::{
    health::{Condition, Duty, Round},
    seam::Lane,
};
use alert_storage::{
    state::{StateError, Worked},
    types::NodeId,
};
use futures::future::join_all;
use tokio::time::timeout;

/// Between two looks for work.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// How often the names of removed alerts are taken out of the name index in memory.
const PURGE_INTERVAL: Duration = Duration::from_secs(600);
/// The store is quiet if it has had fewer changes than this for so long.
const QUIET: (u64, Duration) = (500, Duration::from_secs(10));
/// Shortest pause between two pieces of work.
const PAUSE_MIN: Duration = Duration::from_millis(1);
/// How long a request waits for a connection to a member.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// How far this node is with the index of `normaliser`.
///
/// # Errors
/// The state cannot be read.
pub fn progress(node: &RaftNode, normaliser: u32) -> Result<wire::IndexReply, StateError> {
    if node.storage().state.normalisers().get(normaliser).is_none() {
        return Ok(wire::IndexReply::Lacking);
    }
    let build = IndexBuild::read(&node.storage().state.read()?)?.filter(|build| build.normaliser == normaliser);
    Ok(match build {
        Some(build) if build.complete => wire::IndexReply::Complete,
        _ => wire::IndexReply::Building,
    })
}

/// The normaliser that is to come into force; `None` while no change is under way.
fn wanted(node: &RaftNode) -> Result<Option<u32>, StateError> {
    let view = node.storage().state.read()?;
    let waits = alert_core::state::read_next_profile(&view)?.is_some();
    if waits { Ok(read_rules(&view)?.and_then(|rules| rules.next_normaliser())) } else { Ok(None) }
}

/// Builds, merges, and drops what is not used any more.
pub struct IndexWork {
    purged_at: Duration,
    /// The revision and the time from which changes are being counted.
    counted_from: (u64, Duration),
}

impl IndexWork {
    pub fn new(node: &RaftNode) -> Self {
        let now = node.host().clock.boot();
        Self { purged_at: now, counted_from: (0, now) }
    }
}

impl Duty<RaftNode> for IndexWork {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let (state, clock) = (node.storage().state.clone(), node.host().clock.clone());
        let purge = clock.boot() >= self.purged_at + PURGE_INTERVAL;
        if purge {
            self.purged_at = clock.boot();
        }
        let revision = state.position().borrow().revision;
        if revision.abs_diff(self.counted_from.0) >= QUIET.0 {
            self.counted_from = (revision, clock.boot());
        }
        let is_quiet = clock.boot() >= self.counted_from.1 + QUIET.1;
        let work = move || {
            state.merge_names(purge, is_quiet);
            let began = clock.boot();
            state.work_on_index().map(|worked| (worked, clock.boot().saturating_sub(began)))
        };
        let worked = node.host().run(Lane::Read, work).await;
        match worked.inspect_err(|error| tracing::error!(%error, "failed to build or drop a search index")).ok()? {
            (Worked::Nothing, _) => Some(LOOK_INTERVAL),
            // Half of the time is left to those who apply and search.
            (Worked::Built | Worked::Dropped, spent) => Some(spent.max(PAUSE_MIN)),
        }
    }
}

/// Lists the progress as a check, and proposes the switch while this node leads.
pub async fn switch(node: RaftNode) -> Round {
    match describe_and_switch(&node).await {
        Ok(None) => node.health().clear(Condition::NextIndexUnreadable),
        Ok(Some(detail)) => node.health().check(Condition::NextIndexUnreadable, None, &detail),
        Err(error) => node.health().set(Condition::NextIndexUnreadable, Some(error.to_string())),
    }
    Some(LOOK_INTERVAL)
}

async fn describe_and_switch(node: &RaftNode) -> Result<Option<String>, StateError> {
    let Some(version) = wanted(node)? else { return Ok(None) };
    let here = match progress(node, version)? {
        wire::IndexReply::Complete => "complete on this node",
        wire::IndexReply::Building => "being built on this node",
        wire::IndexReply::Lacking => "not in this node's release; upgrade this node before the switch",
    };
    let waiting_for = if node.view().leads() { try_switch(node, version).await } else { String::new() };
    Ok(Some(format!("the index of normaliser {version} is {here}{waiting_for}")))
}

/// Proposes the switch if every member is ready for it; otherwise says in words who is not.
async fn try_switch(node: &RaftNode, version: u32) -> String {
    let (cluster, peers) = (node.view(), node.peers());
    let members = cluster.membership();
    let ids: Vec<NodeId> = members.nodes().map(|(id, _)| *id).collect();
    let asked = ids.iter().map(|id| async move {
        let reply = if *id == cluster.own_id() {
            progress(node, version).map_err(|error| error.to_string())
        } else {
            ask(peers, *id, version).await
        };
        match reply {
            Ok(wire::IndexReply::Complete) => None,
            Ok(wire::IndexReply::Building) => Some(format!("node {id} is building it")),
            Ok(wire::IndexReply::Lacking) => Some(format!("node {id} runs a release without it")),
            Err(error) => Some(format!("node {id} does not respond: {error}")),
        }
    });
    let missing: Vec<String> = join_all(asked).await.into_iter().flatten().collect();
    // Who joined meanwhile was not asked.
    if missing.is_empty() && cluster.membership().nodes().map(|(id, _)| *id).eq(ids.iter().copied()) {
        tracing::info!(version, "every member has the index of the next normaliser: switching");
        node.commit("the normaliser switch", Command::SwitchNormaliser { version }).await;
    }
    if missing.is_empty() { String::new() } else { format!("; waiting: {}", missing.join(", ")) }
}

async fn ask(peers: &Peers, node: NodeId, normaliser: u32) -> Result<wire::IndexReply, String> {
    let answer = async {
        let mut client = peers.client(node, CONNECT_TIMEOUT).await?;
        let frame = wire::frame(&wire::IndexAsked { normaliser });
        let reply = client.next_index(frame).await.map_err(|status| status.message().to_owned())?;
        peers.note_contact(node);
        wire::decode(&reply.into_inner().payload).map_err(|error| error.to_string())
    };
    timeout(peers.reply_timeout(node), answer).await.unwrap_or_else(|_| Err("the request timed out".into()))
}
