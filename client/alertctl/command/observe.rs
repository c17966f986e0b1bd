//! `alertctl cluster events`, `links` and `acknowledge`.

use std::collections::BTreeSet;

use alert_client::{pb, present};
use alert_proto::NodeNames;
use clap::Args;
use serde_json::json;

use super::cluster::{NO_CLUSTER, STATUS_PATIENCE};
use crate::{
    App,
    exit::{Exit, Failure},
    observation::{self, Observed, links, timeline},
    output::{say, table},
};

/// Arguments of `cluster events`.
#[derive(Args)]
pub struct Events {
    /// How many of the newest events to show. Each node keeps 1,000.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Also show the brief events: warnings, and the failures of any start or failover, that ended within 5 seconds.
    #[arg(long)]
    all: bool,
}

/// Arguments of `cluster acknowledge`.
#[derive(Args)]
pub struct Acknowledge {
    /// The name of the check, as `status` shows it.
    check: String,
    /// Why the risk is accepted. `status` shows it.
    #[arg(long, required_unless_present = "undo")]
    reason: Option<String>,
    /// The check warns again after this many days, at most 366.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..=366))]
    days: u32,
    /// End the acknowledgement now.
    #[arg(long, conflicts_with_all = ["reason", "days"])]
    undo: bool,
}

/// The members, and the answers of those that were asked.
struct Survey {
    members: Vec<pb::TopologyNode>,
    names: NodeNames,
    observed: Vec<Observed>,
}

impl Survey {
    /// Asks every member, or the node of `--node`. Fails if none answers.
    async fn take(app: &App, request: pb::ObservationRequest) -> Result<Self, Failure> {
        let members = app.client.admin().topology().await?.nodes;
        let client = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(STATUS_PATIENCE));
        let observed = if client.defaults().only_node.is_some() {
            let answer = client.admin().observation(request).await?;
            vec![Observed::new(answer.node_id, Ok(answer))]
        } else {
            observation::ask(&client, &members, &request).await
        };
        if observed.iter().all(|it| it.answer.is_err()) {
            let error = observed.into_iter().find_map(|it| it.answer.err());
            return Err(error.map_or(Failure { exit: Exit::Unavailable, message: NO_CLUSTER.into() }, Into::into));
        }
        Ok(Self { names: observation::names(&members), members, observed })
    }

    fn unanswered(&self) -> Vec<String> {
        observation::unanswered(&self.observed, &self.names)
    }
}

fn finish(unanswered: &[String]) -> Exit {
    unanswered.iter().for_each(|it| say(present::one_line(it)));
    if unanswered.is_empty() { Exit::Ok } else { Exit::Partial }
}

pub async fn events(app: &App, Events { limit, all }: Events) -> Result<Exit, Failure> {
    let request = pb::ObservationRequest {
        events_max: limit.saturating_add(timeline::SPARE_EVENTS),
        with_brief_events: all,
        context: None,
    };
    let survey = Survey::take(app, request).await?;
    let (timeline, unanswered) =
        (timeline::merge(&survey.observed, &survey.names, limit as usize), survey.unanswered());
    let events = Vec::from_iter(timeline.entries.iter().map(|it| {
        let (time, kind) = (it.time.to_string(), it.kind.as_str_name());
        json!({ "time": time, "nodes": it.nodes, "kind": kind, "check": it.check, "summary": it.summary, "causes": it.causes })
    }));
    let value = json!({ "events": events, "notes": timeline.notes, "unanswered": unanswered });
    app.output
        .value(&value, || table(["TIME (UTC)", "SEEN BY", "EVENT"], timeline.entries.iter().map(|it| it.cells())))?;
    timeline.notes.iter().for_each(|it| say(present::one_line(it)));
    Ok(finish(&unanswered))
}

pub async fn links(app: &App) -> Result<Exit, Failure> {
    let survey = Survey::take(app, Default::default()).await?;
    let (mut all, unanswered) = (links::all(&survey.members, &survey.observed, &survey.names), survey.unanswered());
    if app.client.defaults().only_node.is_some() {
        all.retain(|it| it.state != links::State::Unknown);
    }
    let rows = Vec::from_iter(all.iter().map(|it| {
        let (state, problem) = match &it.state {
            links::State::Works => ("works", None),
            links::State::Broken(reason) => ("broken", Some(reason)),
            links::State::Unknown => ("unknown", None),
        };
        let round_trip_ms = it.round_trip.map(|it| it.as_secs_f64() * 1000.0);
        json!({ "nodes": it.ends, "sites": it.sites, "roundTripMs": round_trip_ms, "state": state, "problem": problem })
    }));
    app.output.value(&json!({ "links": rows, "unanswered": unanswered }), || {
        let summary = links::summary(&all);
        format!("{}\n\n{}", present::one_line(&summary), table(links::HEAD, all.iter().map(links::Link::cells)))
    })?;
    let exit = finish(&unanswered);
    Ok(if all.iter().all(|it| it.state == links::State::Works) { exit } else { Exit::Partial })
}

pub async fn acknowledge(app: &App, Acknowledge { check, reason, days, undo }: Acknowledge) -> Result<Exit, Failure> {
    let (mut texts, mut unanswered) = (BTreeSet::new(), Vec::new());
    if check == "settings" {
        return Err(Failure::usage("settings that differ cannot be acknowledged; make them equal on all nodes"));
    }
    if !undo {
        let survey = Survey::take(app, Default::default()).await?;
        let warnings = || survey.observed.iter().flat_map(|it| &it.answer).flat_map(|it| &it.warnings);
        texts.extend(warnings().filter(|it| it.check == check).map(|it| it.text.clone()));
        if texts.is_empty() {
            let warning = Vec::from_iter(BTreeSet::from_iter(warnings().map(|it| &*it.check))).join(", ");
            let warning = if warning.is_empty() { "none" } else { &warning };
            return Err(Failure::usage(format!(
                "the check '{check}' gives no warning, and a failure cannot be acknowledged; checks that warn: {warning}"
            )));
        }
        unanswered = survey.unanswered();
        let listed = String::from_iter(texts.iter().map(|it| format!("\n  {}", present::one_line(it))));
        app.confirm(&survey.names.in_text(&format!(
            "For {days} days, 'status --strict' and the alert rules will pass over this warning of '{check}':{listed}"
        )))?;
    }
    let (texts, reason, days) = (texts.into_iter().collect(), reason.unwrap_or_default(), if undo { 0 } else { days });
    let request = pb::AcknowledgeWarningsRequest { check: check.clone(), texts, days, reason, context: None };
    app.output.message(&app.client.acknowledge_warnings(request).await?, |answer| match &answer.until {
        Some(until) => format!("the warning of '{check}' is acknowledged until {}", present::time(until)),
        None => format!("no warning of '{check}' is acknowledged"),
    })?;
    Ok(finish(&unanswered))
}
