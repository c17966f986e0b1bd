//! Cluster administration: bootstrap, membership and leadership. Requires an operator certificate.

use std::sync::Arc;

use alert_proto::{Unary, v1 as pb};
use futures::{StreamExt, future::join_all, stream::FuturesUnordered};
use tonic::{Request, Response, Status, transport::Channel};

use crate::{
    AlertClient, Error,
    call::{Call, Kind, unary},
    codes, limits,
    routing::{is_same_cluster, separate_cluster},
};

/// Cluster administration. Changes go to the leader, or to the node set with [`Admin::at`]. They are retried only if
/// the earlier attempt cannot have taken effect. Each call is recorded in the audit log with the client's officer,
/// purpose and justification.
///
/// ```no_run
/// # async fn example(client: alert_client::AlertClient) -> Result<(), alert_client::Error> {
/// let status = client.admin().at("alerts-1.example:7001").status().await?;
/// println!("node {} is {} in term {}", status.node_id, status.role, status.term);
/// # Ok(())
/// # }
/// ```
#[derive(Clone)]
pub struct Admin {
    client: AlertClient,
}

impl Admin {
    pub(crate) fn new(client: AlertClient) -> Self {
        Self { client }
    }

    /// Returns a handle that sends every call to the node at `address` (host:port of its client port).
    #[must_use]
    pub fn at(&self, address: impl Into<String>) -> Self {
        Self { client: self.client.at_node(address) }
    }

    /// Bootstraps the cluster on the node set with [`Admin::at`]. If the cluster already exists, nothing changes and
    /// the response says so.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn init(&self) -> Result<pb::InitResponse, Error> {
        self.client.call(pb::InitRequest::default()).await
    }

    /// Returns one node's status. The leader also reports on the other members.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn status(&self) -> Result<pb::StatusResponse, Error> {
        self.client.call(pb::StatusRequest::default()).await
    }

    /// Returns the status of one member of a topology, through a seed if only that reaches it.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected, got no response, or reached another node.
    pub async fn status_of(&self, member: &pb::TopologyNode) -> Result<pb::StatusResponse, Error> {
        self.ask_member(member, pb::StatusRequest::default(), |status| status.node_id).await
    }

    /// Returns one node's build and feature versions.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn versions(&self) -> Result<pb::Versions, Error> {
        self.client.call(pb::GetVersionsRequest::default()).await
    }

    /// Returns the versions of one member of a topology, through a seed if only that reaches it.
    ///
    /// # Errors
    /// As [`Admin::versions`], or the call reached another node.
    pub async fn versions_of(&self, member: &pb::TopologyNode) -> Result<pb::Versions, Error> {
        self.ask_member(member, pb::GetVersionsRequest::default(), |versions| versions.node_id).await
    }

    /// Returns a member's shared settings, and its recent callers if asked.
    ///
    /// # Errors
    /// As [`Admin::versions_of`].
    pub async fn access_of(&self, member: &pb::TopologyNode, with_callers: bool) -> Result<pb::AccessReport, Error> {
        self.ask_member(member, pb::AccessReportRequest { context: None, with_callers }, |it| it.node_id).await
    }

    /// Returns one node's newest events, its links and its warnings.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn observation(&self, request: pb::ObservationRequest) -> Result<pb::Observation, Error> {
        self.client.call(request).await
    }

    /// Returns a member's newest events, its links and its warnings.
    ///
    /// # Errors
    /// As [`Admin::versions_of`].
    pub async fn observation_of(
        &self,
        member: &pb::TopologyNode,
        request: pb::ObservationRequest,
    ) -> Result<pb::Observation, Error> {
        self.ask_member(member, request, |it| it.node_id).await
    }

    async fn ask_member<C: Call>(
        &self,
        member: &pb::TopologyNode,
        request: C,
        node_id: fn(&C::Answer) -> u64,
    ) -> Result<C::Answer, Error> {
        let route = self.client.routing().route_to(member.node_id, &member.client_address);
        let address = route.as_ref().map_or(&*member.client_address, |node| node.address());
        let answer = self.client.at_node(address).call(request).await?;
        if node_id(&answer) == member.node_id {
            return Ok(answer);
        }
        let address = route.as_ref().map_or(address, |node| node.host_and_port());
        Err(Error::local(codes::CONNECTION, format!("{address} leads to node {} instead", node_id(&answer))))
    }

    /// Enables the feature version of the nodes' release, even if they hold it. Older releases then refuse the data.
    ///
    /// # Errors
    /// `ADMIN_REFUSED` if a member is unreachable or not upgraded; another [`Error`] if the call got no response.
    pub async fn finalise_upgrade(&self) -> Result<pb::FinaliseUpgradeResponse, Error> {
        self.client.call(pb::FinaliseUpgradeRequest::default()).await
    }

    /// Accepts a possible loss of writes, so that searches are complete again. `loss` is the detail of the status check
    /// of that name.
    ///
    /// # Errors
    /// `ADMIN_REFUSED` if the period has changed; another [`Error`] if the call got no response.
    pub async fn accept_loss(&self, loss: &str) -> Result<pb::AcceptLossResponse, Error> {
        self.client.call(pb::AcceptLossRequest { loss: loss.into(), context: None }).await
    }

    /// Says whether a quorum of ready voters remains without this node. With 0, it asks about the node that answers.
    ///
    /// # Errors
    /// The node is not a member, or there is no quorum.
    pub async fn may_stop(&self, node_id: u64) -> Result<pb::MayStopResponse, Error> {
        self.client.call(pb::MayStopRequest { node_id, context: None }).await
    }

    /// Says whether a quorum of ready voters remains without all members of `sites`, and without `node_ids`.
    ///
    /// # Errors
    /// A site or a node is unknown, or there is no quorum.
    pub async fn may_stop_together(
        &self,
        sites: &[String],
        node_ids: &[u64],
    ) -> Result<pb::MayStopTogetherResponse, Error> {
        self.client
            .call(pb::MayStopTogetherRequest { sites: sites.into(), node_ids: node_ids.into(), context: None })
            .await
    }

    /// Returns the status of `leader`, or of another member if no known address leads to the leader.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn status_near(&self, leader: &pb::TopologyNode) -> Result<pb::StatusResponse, Error> {
        match self.client.routing().route_to(leader.node_id, &leader.client_address) {
            Some(node) => self.at(node.address()).status().await,
            None => self.status().await,
        }
    }

    /// Adds the empty node at an address. The leader promotes it once it has caught up, unless it is a read replica.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn join(&self, node: pb::JoinRequest) -> Result<pb::JoinResponse, Error> {
        self.client.call(node).await
    }

    /// Adds an empty node as a learner, after an identity check. It stays one until [`Admin::promote`] is called.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn add_learner(&self, node: pb::AddLearnerRequest) -> Result<pb::MembershipResponse, Error> {
        self.client.call(node).await
    }

    /// Promotes a caught-up learner to voter. Does nothing if the node is a voter.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn promote(&self, node_id: u64) -> Result<pb::MembershipResponse, Error> {
        self.client.call(pb::PromoteRequest { node_id, context: None }).await
    }

    /// Makes a voter a read replica. Only [`promote`](Self::promote) gives it a vote again.
    ///
    /// # Errors
    /// `ADMIN_REFUSED` if it is the leader, or if no quorum would be left; another [`Error`] if the call got no response.
    pub async fn demote(&self, node_id: u64) -> Result<pb::MembershipResponse, Error> {
        self.client.call(pb::DemoteRequest { node_id, context: None }).await
    }

    /// Says what [`apply_layout`](Self::apply_layout) would change.
    ///
    /// # Errors
    /// [`Error`] if the layout is not valid, or if the call got no response.
    pub async fn preview_layout(&self, layout: pb::Layout) -> Result<pb::LayoutChanges, Error> {
        self.client.call(pb::PreviewLayoutRequest { layout: Some(layout), context: None }).await
    }

    /// Replaces the intended machines, the limits and the policy. The leader then changes the membership by itself.
    ///
    /// # Errors
    /// `ADMIN_REFUSED` if the changes are no longer those of `preview`; another [`Error`] if the call got no response.
    pub async fn apply_layout(
        &self,
        layout: pb::Layout,
        preview: &pb::LayoutChanges,
    ) -> Result<pb::LayoutChanges, Error> {
        let expected_changes = preview.changes.clone();
        self.client.call(pb::ApplyLayoutRequest { layout: Some(layout), expected_changes, context: None }).await
    }

    /// Removes a node from the cluster, or a missing machine from its layout. Its id can never be reused.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn remove(&self, node_id: u64) -> Result<pb::MembershipResponse, Error> {
        self.client.call(pb::RemoveRequest { node_id, context: None }).await
    }

    /// Transfers leadership to `to_node_id`, or to the most up-to-date voter if it is 0.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn transfer_leader(&self, to_node_id: u64) -> Result<pb::TransferLeaderResponse, Error> {
        self.client.call(pb::TransferLeaderRequest { to_node_id, context: None }).await
    }

    /// Sets the replicated time to the voters' clocks, forward or back. Alerts that are past their expiry then expire.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn set_time(&self) -> Result<pb::SetTimeResponse, Error> {
        self.client.call(pb::SetTimeRequest::default()).await
    }

    /// Makes a node build a snapshot now.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected or got no response.
    pub async fn trigger_snapshot(&self) -> Result<pb::TriggerSnapshotResponse, Error> {
        self.client.call(pb::TriggerSnapshotRequest::default()).await
    }

    /// Returns the node addresses and the leader. Any certificate may call it. The node list is empty if every known
    /// node, or the one set with [`Admin::at`], reports that it belongs to no cluster.
    ///
    /// # Errors
    /// [`Error`] if no cluster member responded and at least one node could not be queried, or if the seeds
    /// belong to separate clusters and none has a majority.
    pub async fn topology(&self) -> Result<pb::Topology, Error> {
        if self.client.defaults().only_node.is_some() {
            return self.client.call(pb::TopologyRequest {}).await;
        }
        // Each for itself: a node that lost its disk says that it is in no cluster, and the others know better.
        self.client.routing().hear_seeds(limits::TOPOLOGY_FIRST_WAIT).await?;
        let nodes = self.client.routing().known_nodes().into_iter();
        let mut asked: FuturesUnordered<_> = nodes.map(|node| self.topology_of(node.address().to_owned())).collect();
        let (mut answer, mut unheard) = (pb::Topology::default(), None);
        while let Some(answered) = asked.next().await {
            match answered {
                Ok(known) if !known.nodes.is_empty() => return Ok(known),
                Ok(none) => answer = none,
                Err(error) => unheard = Some(error),
            }
        }
        unheard.map_or(Ok(answer), Err)
    }

    /// Returns the seeds and members that belong to another cluster or epoch than `topology`. Nodes that do not respond
    /// are left out.
    pub async fn separate_nodes(&self, topology: &pb::Topology) -> Vec<String> {
        let nodes = self.client.routing().known_nodes();
        let asked = nodes.iter().filter(|node| node.address() == node.host_and_port()).map(|node| async move {
            let said = self.client.at_node(node.address()).call(pb::TopologyRequest {}).await.ok()?;
            let is_same = is_same_cluster(topology, &said) && said.epoch == topology.epoch;
            (!is_same && !said.nodes.is_empty()).then(|| node.address().to_owned())
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    async fn topology_of(&self, address: String) -> Result<pb::Topology, Error> {
        let routing = self.client.routing();
        let answer = self.client.at_node(&address).call(pb::TopologyRequest {}).await?;
        routing.check_cluster(&address, &answer)?;
        routing.learn(&address, answer.clone());
        if !answer.nodes.is_empty() && routing.is_foreign_topology(&answer) {
            return Err(separate_cluster(&address));
        }
        Ok(answer)
    }
}

macro_rules! admin_calls {
    ($( $kind:ident $name:literal $request:ident $(with $context:ident)?; )*) => {
        $(
            impl Call for pb::$request {
                type Answer = <Self as Unary>::Answer;
                const METHOD: &'static str = $name;
                const KIND: Kind = Kind::$kind;

                $(fn context_mut(&mut self) -> Option<&mut Option<pb::CallContext>> {
                    Some(&mut self.$context)
                })?

                async fn send(channel: Channel, request: Request<Arc<Self>>) -> Result<Response<Self::Answer>, Status> {
                    unary(channel, request).await
                }
            }
        )*
    };
}

admin_calls! {
    Admin "admin_init" InitRequest with context;
    AdminRead "admin_status" StatusRequest with context;
    Admin "admin_join" JoinRequest with context;
    Admin "admin_add_learner" AddLearnerRequest with context;
    Admin "admin_promote" PromoteRequest with context;
    Admin "admin_remove" RemoveRequest with context;
    Admin "admin_transfer_leader" TransferLeaderRequest with context;
    Admin "admin_preview_layout" PreviewLayoutRequest with context;
    Admin "admin_apply_layout" ApplyLayoutRequest with context;
    Admin "admin_set_time" SetTimeRequest with context;
    Admin "admin_trigger_snapshot" TriggerSnapshotRequest with context;
    AdminRead "admin_versions" GetVersionsRequest with context;
    AdminRead "admin_may_stop" MayStopRequest with context;
    AdminRead "admin_may_stop_together" MayStopTogetherRequest with context;
    Admin "admin_demote" DemoteRequest with context;
    AdminRead "admin_observe" ObservationRequest with context;
    AdminRead "admin_access" AccessReportRequest with context;
    Admin "admin_finalise_upgrade" FinaliseUpgradeRequest with context;
    Admin "admin_accept_loss" AcceptLossRequest with context;
    AdminRead "admin_get" TopologyRequest;
}
