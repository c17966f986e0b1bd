//! Gathers the facts about an audit answer, and reports the verdict of `alert_audit::completeness` on them.

use alert_audit::completeness::{Assessment, Facts, Gap, GapKind, Scope};
use alert_base::time::{field_ms, iso_text};
use alert_client::{Timestamp, json, pb, present::one_line};
use alert_cluster_config::identity::first_id;

use super::{copy::LogCopy, names::describe};
use crate::{
    App,
    exit::Exit,
    output::{Output, say},
};

/// Collected while the nodes and archives are read.
#[derive(Default)]
pub struct Coverage {
    pub facts: Facts,
    /// The addresses of the nodes that did not answer.
    pub unreachable: Vec<String>,
    /// The present members, for their names. Set only if there is a gap.
    members: Vec<pb::TopologyNode>,
    /// The command was given any archive. It may have needed none of their logs.
    has_archives: bool,
}

/// A gap in words.
pub struct Explained {
    pub is_accepted: bool,
    /// Whose records, and of which period.
    pub extent: String,
    pub reason: String,
    /// The acceptance, or else the remedy.
    pub sequel: String,
}

/// The short name of a gap, for `audit accept`.
pub fn gap_id(gap: &Gap) -> String {
    gap.hash().to_hex()[..8].into()
}

impl Coverage {
    /// Without `app`, no node is asked.
    pub fn new(app: Option<&App>, copies: &[LogCopy], from: &Option<Timestamp>, until: &Option<Timestamp>) -> Self {
        let scope = match app.map(|app| &app.client.defaults().only_node) {
            None => Scope::Archives,
            Some(Some(_)) => Scope::OneNode,
            Some(None) => Scope::Cluster,
        };
        let period_ms = field_ms(from).unwrap_or(0)..field_ms(until).unwrap_or(u64::MAX);
        let mut facts = Facts::new(scope, period_ms);
        facts
            .stored_logs
            .extend(copies.iter().filter(|it| it.reader.is_some() || it.is_fetched).map(|it| it.log_id.clone()));
        Self { facts, has_archives: !copies.is_empty(), ..Self::default() }
    }

    /// Adds the coverage of another query of the same logs and time range.
    pub fn merge(&mut self, later: Self) {
        let earlier = std::mem::replace(self, later);
        self.facts.add_earlier(earlier.facts);
        self.unreachable.extend(earlier.unreachable);
        self.members.extend(earlier.members);
    }

    pub fn add_unreachable(&mut self, address: &str, why: &str) {
        self.unreachable.push(address.into());
        self.facts.add_unreachable(address, why);
    }

    /// If there are gaps, asks the cluster which are accepted, and when the alert of the query was created. Without an
    /// answer, every gap counts.
    pub async fn add_review(&mut self, app: &App, context: Option<pb::CallContext>, alert_id: Option<&str>) {
        if self.facts.assess().gaps.is_empty() {
            return;
        }
        let alert_ids = Vec::from_iter(alert_id.map(str::to_owned));
        let described = describe(app, pb::DescribeAuditRequest { context, alert_ids, ..Default::default() }).await;
        self.facts.alert_created_ms = described.alerts.first().and_then(|alert| field_ms(&alert.created_at));
        self.facts.accepted = described.accepted_gaps;
        self.members = app.client.admin().topology().await.map(|it| it.nodes).unwrap_or_default();
    }

    pub fn assess(&self) -> Assessment {
        self.facts.assess()
    }

    pub fn covered(&self) -> impl Iterator<Item = pb::AuditCoverage> {
        self.facts.nodes().iter().cloned().chain(self.facts.archives().iter().map(|it| it.period()))
    }

    /// Adds the keys "covered" and "missing" to a JSON answer, and "accepted" if a gap is.
    pub fn add_to(&self, answer: &mut serde_json::Value) {
        let (gaps, acceptances): (Vec<_>, Vec<_>) = self.assess().gaps.into_iter().unzip();
        answer["covered"] = self.covered().map(|node| json::to_value(&node)).collect();
        answer["missing"] = gaps.into_iter().map(|gap| json::to_value(&pb::AuditGap::from(gap))).collect();
        let mut accepted = Vec::from_iter(acceptances.iter().flatten().map(json::to_value));
        accepted.dedup();
        if !accepted.is_empty() {
            answer["accepted"] = accepted.into();
        }
    }

    /// The name of the node with this Raft id, and whether that node has a later id now.
    fn node_name(&self, id: u64) -> (String, bool) {
        let answering = self.facts.nodes().iter().map(|it| (it.node_id, &it.node));
        let present = Vec::from_iter(answering.chain(self.members.iter().map(|it| (it.node_id, &it.name))));
        let is_replaced = present.iter().any(|(other, _)| *other > id && first_id(*other) == first_id(id));
        let archived = self.facts.archives().iter().map(|it| (it.node_id, &it.node));
        let named = present.into_iter().chain(archived).find(|(other, _)| first_id(*other) == first_id(id));
        (named.map_or(format!("the former node {}", first_id(id)), |(_, name)| name.clone()), is_replaced)
    }

    pub fn explain(&self, gap: &Gap, acceptance: Option<&pb::AcceptedAuditGap>) -> Explained {
        let (name, is_replaced) = self.node_name(gap.node_id);
        let from = gap.from_ms.map_or("its start".into(), iso_text);
        let until = gap.until_ms.map_or("its end".into(), |ms| if ms > now_ms() { "now".into() } else { iso_text(ms) });
        let unreachable = self.members.iter().find(|it| gap.reason.starts_with(&format!("{}: ", it.client_address)));
        let extent = match (gap.kind, gap.node_id) {
            (GapKind::Unreachable, _) => unreachable.map_or("a node's log".into(), |node| node.name.clone()),
            (GapKind::EarlierId, _) => "the records under an earlier id".into(),
            (_, 0) => format!("a log from {from} to {until}"),
            _ if is_replaced => format!("an earlier log of {name} from {from} to {until}"),
            _ => format!("{name} from {from} to {until}"),
        };
        let reason = match gap.kind {
            GapKind::Removed if is_replaced => "the node began a new log at a rejoin or restore".into(),
            _ => gap.reason.clone(),
        };
        let sequel = acceptance.map_or_else(|| self.remedy(gap), accepted_by);
        Explained { is_accepted: acceptance.is_some(), extent, reason, sequel }
    }

    pub fn how_to_read_the_store(&self) -> &'static str {
        if self.facts.stored_logs.is_empty() {
            return "The nodes have an archive. Ask again with --store and --identity, for their audit_store.";
        }
        "That store lacks a node's current log. Give the nodes' audit_store itself, and no copy. If they have several, \
         fetch the others, and add them with --archive."
    }

    fn remedy(&self, gap: &Gap) -> String {
        let (remedy, may_be_lost) = match gap.kind {
            GapKind::Unreachable => ("Ask again when the node answers.", false),
            GapKind::NoQuorum => ("Ask again when the node has a quorum.", false),
            GapKind::NotCompared => ("Ask again when the node has reached its audit_store.", false),
            GapKind::EarlierId => ("", false),
            GapKind::Unknown => ("Upgrade alertctl, which does not know this kind of gap.", false),
            GapKind::OpenEnd if self.facts.scope == Scope::Archives => {
                ("Ask the nodes too, or end the period earlier with --until.", false)
            }
            GapKind::OpenEnd if self.facts.archives().iter().any(|it| it.is_abandoned && it.name == gap.log_id) => {
                ("Its audit disk was rolled back then, so no log has later records.", true)
            }
            GapKind::UnreadableFile => (
                "Add a good copy of the whole file with --store or --archive; the store has that only once the node \
                 has closed the file. Without a copy, move the file away as evidence, and ask again.",
                false,
            ),
            GapKind::OpenEnd => {
                ("If its audit disk survives, run `audit close` there and add it with --archive.", true)
            }
            GapKind::Overwritten => ("No archive can prove that it has these records.", true),
            _ if self.facts.has_skipped_store() => (self.how_to_read_the_store(), false),
            _ if !self.facts.stored_logs.is_empty() => {
                ("The store lacks these records. If a copy has them, add it with --archive.", true)
            }
            _ => ("If an archive has these records, add it with --store or --archive.", true),
        };
        match gap.check_acceptable(now_ms()) {
            _ if !may_be_lost || self.facts.scope == Scope::Archives => remedy.into(),
            _ if self.facts.has_skipped_store() => format!("{remedy}\n{}", self.how_to_read_the_store()),
            Err(why) => format!("{remedy}\nThe gap cannot be accepted while {why}."),
            Ok(()) => {
                let options = if self.has_archives { ", with the same archives" } else { "" };
                format!(
                    "{remedy}\nIf the records are lost, an auditor can run `audit accept {}`{options}.",
                    gap_id(gap)
                )
            }
        }
    }

    /// Says on standard error what is covered and what is missing, and returns the exit code for it.
    pub fn report(&self, output: Output) -> Exit {
        let time = |time: &Option<Timestamp>| field_ms(time).map(iso_text).unwrap_or_default();
        for node in self.covered().filter(|_| !output.is_json()) {
            let period = match node.from {
                Some(_) => format!("from {} to {}", time(&node.from), time(&node.until)),
                None => "with no records".to_owned(),
            };
            let retired =
                field_ms(&node.retired_before).map(|ms| format!("; records before {} are retired", iso_text(ms)));
            say(format_args!("covered: {} {period}{}", node.node, retired.unwrap_or_default()));
        }
        if self.facts.scope == Scope::Archives {
            for name in self.facts.archives().iter().filter(|it| !it.is_closed).map(|it| &it.name) {
                say(format_args!("open-ended: {name} has no closing record, so its node may have later records"));
            }
            say("No node was asked, so a log that these archives lack may not be reported.");
        }
        let assessment = self.assess();
        assessment.gaps.iter().for_each(|(gap, acceptance)| self.explain(gap, acceptance.as_ref()).say());
        if assessment.has_unaccepted_gap() { Exit::Partial } else { Exit::Ok }
    }
}

impl Explained {
    pub fn say(&self) {
        let Self { is_accepted, extent, reason, sequel } = self;
        say(format_args!("{}: {}", if *is_accepted { "ACCEPTED GAP" } else { "MISSING" }, one_line(extent)));
        // A reason stays on one line, where a program can find it.
        say(format_args!("  {}", one_line(reason)));
        sequel.lines().flat_map(super::table::indented).for_each(say);
    }
}

pub fn accepted_by(acceptance: &pb::AcceptedAuditGap) -> String {
    let pb::AcceptedAuditGap { at, caller, officer_ref, officer_verified_by, justification, .. } = acceptance;
    let (caller, at) = (super::table::caller(caller), field_ms(at).map(iso_text).unwrap_or_default());
    let verified = if officer_verified_by.is_empty() { "" } else { ", verified" };
    one_line(&format!("Accepted at {at} by {officer_ref} ({caller}{verified}): {justification}")).into()
}

pub fn now_ms() -> u64 {
    jiff::Timestamp::now().as_millisecond().unsigned_abs()
}
