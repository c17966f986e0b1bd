//! Replicates the id of a directory store. The leader may not have that store, so a follower sends the id to it.

use std::time::Duration;

use alert_core::{codec, pb, state::command::Command};
use alert_raft::RaftNode;
use tokio::time::timeout;

/// `ForwardRequest::method`; no method of the client port has this name.
pub(crate) const METHOD: &str = "/alertstore.internal/NoteStore";
const SEND_TIMEOUT: Duration = Duration::from_secs(1);

/// Makes one attempt. Only the state shows whether it took effect.
pub(crate) async fn note(node: &RaftNode, location: String, id: String) -> Option<()> {
    let message = codec::encode(&(&location, &id)).into();
    let command = Some(Command::NoteStore { location, id }).filter(|it| node.proposer().takes(it))?;
    if node.view().leads() {
        return node.commit("the identity of a store", command).await;
    }
    let mut leader = node.peers().client(node.view().leader_id()?, SEND_TIMEOUT).await.ok()?;
    let request = pb::ForwardRequest { method: METHOD.into(), message, ..Default::default() };
    timeout(SEND_TIMEOUT, leader.forward(request)).await.ok()?.ok().map(drop)
}

/// The leader's side.
pub(crate) async fn forwarded(node: &RaftNode, message: &[u8]) -> pb::ForwardResponse {
    if let Ok((location, id)) = codec::decode(message)
        && node.view().leads()
    {
        note(node, location, id).await;
    }
    pb::ForwardResponse::default()
}
