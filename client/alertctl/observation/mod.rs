//! What the nodes have seen, put together for `alertctl cluster events`, `cluster links` and the console.
//!
//! * `timeline`: their events in one order
//! * `links`: the two ends of each link

pub mod links;
pub mod timeline;

use alert_client::{AlertClient, Error, pb};
use alert_proto::NodeNames;
use futures::future::join_all;
use jiff::{SignedDuration, Timestamp};

/// One node's answer.
#[derive(Clone)]
pub struct Observed {
    pub node_id: u64,
    pub answer: Result<pb::Observation, Error>,
    /// How far the node's clock is ahead of this machine's.
    pub clock_offset: SignedDuration,
}

impl Observed {
    /// Call it when the answer arrives.
    pub fn new(node_id: u64, answer: Result<pb::Observation, Error>) -> Self {
        let now = answer.as_ref().ok().and_then(|it| it.now).map(timestamp);
        Self { node_id, answer, clock_offset: now.map(|it| it.duration_since(Timestamp::now())).unwrap_or_default() }
    }
}

/// Asks each member directly, so no leader or quorum is needed.
pub async fn ask(
    client: &AlertClient,
    members: &[pb::TopologyNode],
    request: &pb::ObservationRequest,
) -> Vec<Observed> {
    let admin = client.admin();
    join_all(members.iter().map(async |it| Observed::new(it.node_id, admin.observation_of(it, request.clone()).await)))
        .await
}

pub fn names(members: &[pb::TopologyNode]) -> NodeNames {
    members.iter().map(|it| (it.node_id, &*it.name)).collect()
}

/// One sentence for each node that gave no answer.
pub fn unanswered(observed: &[Observed], names: &NodeNames) -> Vec<String> {
    let sentence = |it: &Observed| {
        let (error, name) = (it.answer.as_ref().err()?, names.of(it.node_id));
        Some(format!("{name} is left out: {}", names.in_text(&error.cause.as_deref().unwrap_or(error).message)))
    };
    observed.iter().filter_map(sentence).collect()
}

fn timestamp(time: prost_types::Timestamp) -> Timestamp {
    Timestamp::new(time.seconds, time.nanos).unwrap_or_default()
}
