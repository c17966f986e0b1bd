//! Exports this node's view of the members and of its links to them.

use std::collections::BTreeSet;

use alert_runtime::ops::metric;
use metrics::gauge;

use crate::cluster::Admin;

type Labels = [(&'static str, String); 3];

/// A gauge cannot be removed, so it reads NaN while there is nothing to report. No comparison in a rule matches NaN.
#[derive(Default)]
pub struct MemberGauges {
    exported: BTreeSet<Labels>,
}

impl MemberGauges {
    pub fn update(&mut self, admin: &Admin) {
        let (node, membership) = (&admin.node, admin.node.view().membership());
        let (own, voters) = (&node.options().node, BTreeSet::from_iter(membership.voter_ids()));
        gauge!(metric::NODE_INFO, "member" => own.name.clone(), "member_site" => own.data_centre.clone()).set(1);
        // A node that is cut off or removed would report every other member as missing.
        let is_witness = node.is_serving();
        let mut current = BTreeSet::new();
        for (id, member) in membership.nodes() {
            let kind = if voters.contains(id) { "voter" } else { "learner" };
            let labels = [
                ("member", member.name.clone()),
                ("member_site", member.data_centre.clone()),
                ("member_kind", kind.to_owned()),
            ];
            let link = node.peers().measured(*id).filter(|_| *id != node.id());
            let is_ready = match link {
                _ if *id == node.id() => admin.checks.is_ready(),
                Some(link) => link.condition.is_some_and(|it| it.is_ready),
                None => false,
            };
            export(&labels, is_witness.then_some(f64::from(is_ready)), link.map(|it| it.round_trip.as_secs_f64()));
            current.insert(labels);
        }
        self.exported.difference(&current).for_each(|gone| export(gone, None, None));
        self.exported = current;
    }
}

fn export(labels: &Labels, ready: Option<f64>, round_trip_s: Option<f64>) {
    gauge!(metric::MEMBER_READY, labels).set(ready.unwrap_or(f64::NAN));
    gauge!(metric::LINK_ROUND_TRIP, labels).set(round_trip_s.unwrap_or(f64::NAN));
}
