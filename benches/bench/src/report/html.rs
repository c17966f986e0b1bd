//! Renders a report as one self-contained HTML page, with no scripts or external resources.

use std::fmt::Write;

use super::{Cell, Report, Table};

const STYLE: &str = "body{font:15px/1.45 system-ui,sans-serif;max-width:62rem;margin:2rem auto;padding:0 1rem;\
color:#222}h1{font-size:1.4rem}h2{font-size:1.1rem;margin-top:2rem}table{border-collapse:collapse;margin:.5rem 0}\
th,td{padding:.25rem .7rem;border-bottom:1px solid #ddd;text-align:left}td.n{text-align:right;\
font-variant-numeric:tabular-nums}code,pre{background:#f4f4f4;padding:.1rem .3rem;white-space:pre-wrap}\
svg{max-width:100%;height:auto}";

/// The whole report.
pub(super) fn page(report: &Report) -> String {
    let mut out = String::new();
    let title = escaped(&report.title);
    let mut say = |text: String| {
        // Writing to a string does not fail.
        let _ = writeln!(out, "{text}");
    };
    say(format!(
        "<!doctype html><html lang=\"en-GB\"><head><meta charset=\"utf-8\"><title>{title}</title>\
         <style>{STYLE}</style></head><body><h1>{title}</h1>"
    ));
    say(format!("<pre>{}</pre><p>{}</p>", escaped(&report.command), escaped(&report.machine.to_string())));
    for table in &report.tables {
        say(format!("<h2>{}</h2>{}", escaped(&table.title), rows(table)));
    }
    for plot in &report.plots {
        if let Some(svg) = plot.svg() {
            say(svg);
        }
    }
    if !report.notes.is_empty() {
        let notes: String = report.notes.iter().map(|note| format!("<li>{}</li>", escaped(note))).collect();
        say(format!("<h2>Notes</h2><ul>{notes}</ul>"));
    }
    say("</body></html>".into());
    out
}

fn rows(table: &Table) -> String {
    let heads: String = table.columns.iter().map(|column| format!("<th>{}</th>", escaped(column))).collect();
    let number = |cell: &Cell| if let Cell::Number(number) = cell { *number } else { 0.0 };
    let most = table.bars.map_or(0.0, |at| table.rows.iter().map(|row| number(&row[at])).fold(0.0, f64::max));
    let cell = |(at, cell): (usize, &Cell)| match cell {
        Cell::Text(text) => format!("<td>{}</td>", escaped(text)),
        other if table.bars == Some(at) && most > 0.0 => {
            let share = 100.0 * number(other) / most;
            let bar = format!("background:linear-gradient(90deg,#cfe2f1 {share:.1}%,transparent {share:.1}%)");
            format!("<td class=\"n\" style=\"min-width:12rem;{bar}\">{}</td>", escaped(&other.shown()))
        }
        other => format!("<td class=\"n\">{}</td>", escaped(&other.shown())),
    };
    let row = |row: &Vec<Cell>| format!("<tr>{}</tr>", row.iter().enumerate().map(cell).collect::<String>());
    let rows: String = table.rows.iter().map(row).collect();
    format!("<table><thead><tr>{heads}</tr></thead><tbody>{rows}</tbody></table>")
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
