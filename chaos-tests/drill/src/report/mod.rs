//! Presents a report as text, JSON and one self-contained HTML page.

mod chart;
mod html;
mod tables;

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::Context;

use crate::judge::Report;

/// Writes `report.json` and `report.html`, and returns the path of the page.
pub fn write(report: &Report, directory: &Path) -> anyhow::Result<PathBuf> {
    let (json, page) = (directory.join("report.json"), directory.join("report.html"));
    for (path, content) in [(&json, serde_json::to_string_pretty(report)?), (&page, html::page(report))] {
        fs::write(path, content).with_context(|| format!("failed to write {}", path.display()))?;
    }
    Ok(page)
}

/// The summary for the terminal. It ends with the verdict and its reasons.
pub fn text(report: &Report) -> String {
    let tables =
        [tables::faults, tables::surges, tables::guarantees, tables::objectives, tables::rules].map(|of| of(report));
    let tables: String =
        tables.iter().filter(|table| !table.rows.is_empty()).map(|table| format!("\n{table}")).collect();
    let reasons: String = report.reasons.iter().map(|reason| format!("\n  - {reason}")).collect();
    format!("{tables}\n{}\n\n{}\nVerdict: {}{reasons}", report.rules.note, tables::summary(report), report.verdict)
}

/// Escapes text for HTML and SVG.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
