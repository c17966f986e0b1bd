//! The HTML page. It has no scripts and loads nothing.

use super::{
    chart, escape,
    tables::{self, Table},
};
use crate::{judge::Report, recording::Service};

const STYLE: &str = include_str!("style.css");

pub(super) fn page(report: &Report) -> String {
    let [name, description, cluster, started_at, repeat] =
        [&report.name, &report.scenario.description, &report.cluster, &report.started_at, &report.repeat]
            .map(|text| escape(text));
    let (verdict, summary, removed) = (report.verdict, escape(&tables::summary(report)), report.alerts_removed);
    let reasons: String = report.reasons.iter().map(|reason| format!("<li>{}</li>", escape(reason))).collect();
    let [guarantees, objectives, faults, surges, services, rules] =
        [tables::guarantees, tables::objectives, tables::faults, tables::surges, tables::services, tables::rules]
            .map(|of| table(&of(report)));
    let rules_note = escape(&report.rules.note);
    let (timeline, usage) = (chart::timeline(report), chart::usage(report));
    let plots = [chart::availability, chart::latency]
        .map(|plot| plot(report, Service::Write) + &plot(report, Service::Search))
        .concat()
        + &chart::quality(report);
    let sites = report.services.iter().filter(|site| site.service == Service::Search).enumerate();
    let legend: String = sites
        .map(|(index, site)| {
            format!(r#"<b style="color:{}">&#9632; {}</b> "#, chart::colour(index), escape(&site.site))
        })
        .collect();
    let (deadline_ms, sent) = (report.scenario.load.deadline_ms, report.load_sent_percent);
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Drill {name}: {verdict}</title>
<style>{STYLE}</style>
</head>
<body>
<h1>Drill {name} <span id="verdict" class="{verdict}">{verdict}</span></h1>
<p>{description} <b>{summary}</b></p>
<p class="note">On {cluster}. Started at {started_at}. Load sent: {sent:.0} %. Drill alerts removed: {removed}.</p>
<ul>{reasons}</ul>
<div class="columns">{guarantees}{objectives}</div>
<h2>Timeline</h2>
{timeline}
{faults}
<p class="note">Detected and New leader count from the start of the fault. Recovered counts from the start of healing
until every node is healthy. A gap is the longest time without a successful call at any one site.</p>
{surges}
<h2>Who would have been paged</h2>
{rules}
<p class="note">{rules_note}</p>
<h2>Service by site</h2>
<p class="note">{legend} Calls are plotted at their start. A call fails after {deadline_ms} ms, retries included.
Latency is that of the successful calls.</p>
<div class="columns">{plots}</div>
{services}
{usage}
<h2>Repeat this drill</h2>
<pre>{repeat}</pre>
</body>
</html>
"#
    )
}

fn table(table: &Table) -> String {
    if table.rows.is_empty() {
        return String::new();
    }
    let cell = |text: &String| match text.as_str() {
        "held" | "violated" | "inconclusive" => format!(r#"<td class="{text}">{text}</td>"#),
        _ => format!("<td>{}</td>", escape(text)),
    };
    let header: String = table.header.iter().map(|title| format!("<th>{title}</th>")).collect();
    let rows: String =
        table.rows.iter().map(|row| format!("<tr>{}</tr>\n", row.iter().map(cell).collect::<String>())).collect();
    format!("<table><tr>{header}</tr>\n{rows}</table>")
}

#[cfg(test)]
mod tests {
    use crate::{judge::judge, recording::Recording};

    #[test]
    fn text_from_files_and_nodes_is_escaped() {
        let text = || "<i>&".to_owned();
        let recording = Recording {
            name: text(),
            repeat: text(),
            sites: vec![text()],
            problems: vec![text()],
            ..Default::default()
        };
        let page = super::page(&judge(&recording));
        assert!(page.contains("&lt;i&gt;&amp;") && !page.contains("<i>"), "{page}");
    }
}
