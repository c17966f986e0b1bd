//! The tables that the terminal and the HTML page share.

use std::fmt;

use crate::{
    judge::{Report, Safety},
    progress::seconds,
    recording::Service,
    rules::Fired,
    scenario::Kind,
};

pub(super) struct Table {
    pub header: &'static [&'static str],
    pub rows: Vec<Vec<String>>,
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let header: Vec<String> = self.header.iter().map(|title| (*title).to_owned()).collect();
        let lines = || std::iter::once(&header).chain(&self.rows);
        let widths: Vec<usize> =
            (0..header.len()).map(|at| lines().map(|row| row[at].len()).max().unwrap_or(0)).collect();
        for row in lines() {
            let cells: String = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:width$}  ")).collect();
            writeln!(f, "{}", cells.trim_end())?;
        }
        Ok(())
    }
}

/// A time in milliseconds or seconds, or a dash if there is none.
pub(super) fn time(milliseconds: Option<f64>) -> String {
    match milliseconds {
        None => "-".to_owned(),
        Some(ms) if ms < 10.0 => format!("{ms:.1} ms"),
        Some(ms) if ms < 1000.0 => format!("{ms:.0} ms"),
        Some(ms) => format!("{:.2} s", ms / 1000.0),
    }
}

/// The lines that stand beside the verdict.
pub(super) fn summary(report: &Report) -> String {
    let [writes, searches] = [Service::Write, Service::Search].map(|service| {
        let sites = report.services.iter().filter(|site| site.service == service && site.total.calls > 0);
        sites.map(|site| site.longest_gap_ms).reduce(f64::max).map_or_else(|| "unknown".to_owned(), |ms| time(Some(ms)))
    });
    let mut lines =
        vec![durability(report), format!("Longest outage at any site: writes {writes}, searches {searches}.")];
    lines.extend(report.incomplete.iter().map(|(why, count)| format!("Incomplete searches: {count} ({why}).")));
    if !report.safety.unknown.is_empty() {
        lines.push(format!("Unknown, because the drill wrote only drafts: {}.", report.safety.unknown.join("; ")));
    }
    lines.join("\n")
}

fn durability(report: &Report) -> String {
    let Safety { writes_acknowledged, writes_lost, writes_lost_to_restore, writes_unknown, .. } = report.safety;
    let unread = format!("{writes_unknown} of {writes_acknowledged} were not read back");
    let line = match (writes_lost, writes_unknown) {
        (_, 0) => format!("Acknowledged writes lost: {writes_lost} of {writes_acknowledged}."),
        (0, _) => format!("Acknowledged writes lost: unknown; {unread}."),
        _ => format!("Acknowledged writes lost: at least {writes_lost}; {unread}."),
    };
    let Safety { restore_lost_ms: Some(lost_ms), restore_served_ms, .. } = report.safety else { return line };
    let (lost, served) = (time(Some(lost_ms).filter(|_| writes_unknown == 0)), time(restore_served_ms));
    let what = if report.scenario.uses(|kind| kind == Kind::SiteLoss) { "recovery" } else { "restore" };
    format!(
        "{line}\nThe {what} lost the last {lost} ({writes_lost_to_restore} writes), and served again after {served}."
    )
}

pub(super) fn faults(report: &Report) -> Table {
    let rows = report.faults.iter().map(|fault| {
        let nodes: Vec<String> = fault.nodes.iter().map(u64::to_string).collect();
        let mut row = vec![fault.fault.clone(), nodes.join(", "), format!("{:.1} s", seconds(fault.started_us))];
        let gaps = [fault.write_gap_ms, fault.search_gap_ms].map(Some);
        row.extend([fault.detect_ms, fault.new_leader_ms, gaps[0], gaps[1], fault.recover_ms].map(time));
        row.push(fault.evidence.clone());
        row
    });
    let header = &["Fault", "Nodes", "At", "Detected", "New leader", "Write gap", "Search gap", "Recovered", "Effect"];
    Table { header, rows: rows.collect() }
}

pub(super) fn surges(report: &Report) -> Table {
    let rows = report.surges.iter().map(|surge| {
        let mut row = vec![format!("{:.1} s", seconds(surge.started_us))];
        row.extend([surge.usual_per_s, surge.offered_per_s, surge.answers_per_s].map(|rate| format!("{rate:.0}/s")));
        row.push(surge.answers_percent.map_or("-".to_owned(), |percent| format!("{percent:.0} %")));
        row.push(surge.attempts_per_failed_search.map_or("-".to_owned(), |attempts| format!("{attempts:.2}")));
        row.extend([format!("{} of {}", surge.dated_failed, surge.dated), time(surge.dated_p99_ms)]);
        row
    });
    let header =
        &["Surge at", "Usual", "Offered", "Answered", "Of usual", "Attempts per failure", "Dated failed", "Dated p99"];
    Table { header, rows: rows.collect() }
}

pub(super) fn guarantees(report: &Report) -> Table {
    let rows = report.safety.checks.iter().map(|check| {
        vec![check.name.to_owned(), check.findings.checked.to_string(), format!("{:?}", check.verdict).to_lowercase()]
    });
    Table { header: &["Guarantee", "Checked", "Result"], rows: rows.collect() }
}

pub(super) fn objectives(report: &Report) -> Table {
    let rows = report.objectives.iter().map(|objective| {
        let measured = objective.measured.map_or("-".to_owned(), |value| ((value * 100.0).round() / 100.0).to_string());
        let result = objective.met.map_or("inconclusive", |met| if met { "held" } else { "violated" });
        vec![objective.name.to_owned(), objective.limit.to_string(), measured, result.to_owned()]
    });
    Table { header: &["Objective", "Limit", "Measured", "Result"], rows: rows.collect() }
}

pub(super) fn rules(report: &Report) -> Table {
    let list = |names: Vec<String>| if names.is_empty() { "none".to_owned() } else { names.join(", ") };
    let page = |Fired { rule, after_s, alerts }: &Fired| match alerts {
        1 => format!("{rule} after {after_s:.0} s"),
        _ => format!("{alerts} of {rule} after {after_s:.0} s"),
    };
    let rows = report.rules.replays.iter().map(|replay| {
        let tickets = replay.tickets.iter().map(|it| it.rule.trim_start_matches("AlertStore").to_owned());
        vec![replay.name.clone(), list(replay.pages.iter().map(page).collect()), list(tickets.collect())]
    });
    Table { header: &["Alert rules", "Pages", "Tickets (AlertStore...)"], rows: rows.collect() }
}

pub(super) fn services(report: &Report) -> Table {
    let rows = report.services.iter().map(|site| {
        let errors: Vec<String> = site.errors.iter().map(|(code, count)| format!("{count} {code}")).collect();
        let percent = |share: Option<f64>| share.map_or("-".to_owned(), |percent| format!("{percent:.2} %"));
        let mut row = vec![format!("{:?}", site.service), site.site.clone(), site.total.calls.to_string()];
        row.push(percent(site.total.availability_percent));
        let shares = [site.total.complete_percent, site.total.fresh_percent];
        row.extend(shares.map(|share| percent(share.filter(|_| site.service == Service::Search))));
        row.extend([site.total.p50_ms, site.total.p99_ms, Some(site.longest_gap_ms)].map(time));
        row.push(errors.join(", "));
        row
    });
    Table {
        header: &["Call", "Site", "Calls", "Availability", "Complete", "Fresh", "p50", "p99", "Longest gap", "Errors"],
        rows: rows.collect(),
    }
}
