//! Answers `ObservationService.Get`.

use alert_core::pb;

use super::Admin;

impl Admin {
    pub(super) fn observation(&self, asked: &pb::ObservationRequest) -> pb::Observation {
        self.detect();
        let (node, links) = (&self.node, self.node.links());
        let link = |node_id| {
            let measured = node.peers().measured(node_id).filter(|_| !links.disconnected.contains(&node_id));
            let problem = match (measured, node.peers().last_fault(node_id)) {
                (Some(_), _) if links.starved.contains(&node_id) => "it drops large packets".into(),
                (Some(_), _) if links.lossy.contains(&node_id) => "it loses many packets".into(),
                (Some(_), _) => String::new(),
                (None, fault) if fault.is_empty() => "pings get no answer".into(),
                (None, fault) => fault,
            };
            pb::NodeLink { node_id, round_trip: measured.and_then(|it| it.round_trip.try_into().ok()), problem }
        };
        pb::Observation {
            node_id: node.id(),
            links: node.other_members().into_iter().map(link).collect(),
            ..node.health().observation(node.host().clock.wall_ms(), asked)
        }
    }
}
