//! The timeline and the plots, as inline SVG.

use std::{collections::BTreeSet, ops::Range};

use super::{escape, tables::time};
use crate::{
    judge::{Figures, Report},
    progress::seconds,
    recording::{Service, Usage},
};

/// One for each site. They are distinguishable with colour blindness.
const COLOURS: [&str; 7] = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#555555"];
const LEFT: f64 = 84.0;
const RIGHT: f64 = 14.0;
const TOP: f64 = 8.0;
const BOTTOM: f64 = 22.0;
const ROW_HEIGHT: f64 = 24.0;
const PLOT_HEIGHT: f64 = 110.0;

pub(super) fn colour(site: usize) -> &'static str {
    COLOURS[site % COLOURS.len()]
}

/// An SVG image with a time axis and a band for each fault.
struct Canvas {
    width: f64,
    /// Of the area inside the axes.
    height: f64,
    duration_s: f64,
    shapes: Vec<String>,
}

impl Canvas {
    fn new(report: &Report, width: f64, height: f64) -> Self {
        let mut canvas = Self { width, height, duration_s: seconds(report.duration_us).max(1.0), shapes: Vec::new() };
        for fault in &report.faults {
            canvas.bar("band", (fault.started_us, fault.ended_us), (TOP, height), "");
        }
        let steps = [1.0, 2.0, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1800.0, 3600.0];
        let step =
            steps.into_iter().find(|step| canvas.duration_s / step <= width / 60.0).unwrap_or(canvas.duration_s / 4.0);
        for tick in 0..=(canvas.duration_s / step) as u32 {
            let at_s = f64::from(tick) * step;
            let x = canvas.x(at_s);
            canvas.shapes.push(format!(r#"<path class="grid" d="M{x:.1} {TOP}v{height}"/>"#));
            canvas.text(x, TOP + height + 15.0, "middle", &format!("{at_s:.0} s"));
        }
        canvas
    }

    fn x(&self, at_s: f64) -> f64 {
        LEFT + (at_s / self.duration_s).min(1.0) * (self.width - LEFT - RIGHT)
    }

    fn text(&mut self, x: f64, y: f64, anchor: &str, text: &str) {
        self.shapes.push(format!(r#"<text x="{x:.1}" y="{y:.1}" text-anchor="{anchor}">{}</text>"#, escape(text)));
    }

    /// A label of the vertical axis.
    fn label(&mut self, y: f64, text: &str) {
        self.text(LEFT - 6.0, y + 4.0, "end", text);
    }

    /// A rectangle over a span of time. Its label is a tooltip, and is also printed if it fits.
    fn bar(&mut self, class: &str, (from_us, until_us): (u64, u64), (y, height): (f64, f64), label: &str) {
        let x = self.x(seconds(from_us));
        let (width, title) = ((self.x(seconds(until_us)) - x).max(1.0), escape(label));
        let place = format!(r#"x="{x:.1}" y="{y:.1}" width="{width:.1}" height="{height}""#);
        self.shapes.push(format!(r#"<rect class="{class}" {place}><title>{title}</title></rect>"#));
        if !label.is_empty() && width > 6.5 * label.len() as f64 + 8.0 {
            self.text(x + width / 2.0, y + height / 2.0 + 4.0, "middle", label);
        }
    }

    fn finish(self, title: &str) -> String {
        let (width, height, shapes) = (self.width, TOP + self.height + BOTTOM, self.shapes.concat());
        let svg = format!(r#"<svg role="img" aria-label="{title}" viewBox="0 0 {width} {height}">{shapes}</svg>"#);
        format!("<figure><figcaption>{title}</figcaption>{svg}</figure>")
    }
}

/// Rows for the faults, so that none hides another, and one for each node with its leadership and outages.
pub(super) fn timeline(report: &Report) -> String {
    let rows = fault_rows(report.faults.iter().map(|fault| fault.started_us..fault.ended_us));
    let fault_rows = rows.iter().max().map_or(1, |last| last + 1);
    let mut canvas = Canvas::new(report, 1040.0, ROW_HEIGHT * (report.members.len() + fault_rows) as f64);
    let row = |index: usize| (TOP + ROW_HEIGHT * index as f64 + 3.0, ROW_HEIGHT - 6.0);
    canvas.label(TOP + ROW_HEIGHT / 2.0, "faults");
    for (fault, index) in report.faults.iter().zip(rows) {
        canvas.bar("fault", (fault.started_us, fault.ended_us), row(index), &fault.fault);
    }
    for (member, index) in report.members.iter().zip(fault_rows..) {
        canvas.label(row(index).0 + row(index).1 / 2.0, &format!("node {} {}", member.id, member.site));
        for leader in report.leaders.iter().filter(|leader| leader.node == member.id) {
            canvas.bar(
                "leader",
                (leader.from_us, leader.until_us),
                row(index),
                &format!("leader, term {}", leader.term),
            );
        }
        for outage in report.outages.iter().filter(|outage| outage.node == member.id) {
            canvas.bar("outage", (outage.from_us, outage.until_us), row(index), "unavailable");
        }
    }
    canvas.finish("Faults and leaders")
}

/// The first free row for each span. They are ordered by their start.
fn fault_rows(spans: impl Iterator<Item = Range<u64>>) -> Vec<usize> {
    let mut ends = Vec::new();
    let place = |span: Range<u64>| {
        let row = ends.iter().position(|end| *end <= span.start).unwrap_or(ends.len());
        ends.resize(ends.len().max(row + 1), 0);
        ends[row] = span.end;
        row
    };
    spans.map(place).collect()
}

fn percent(report: &Report, service: Service, title: &str, of: fn(&Figures) -> Option<f64>) -> String {
    let ticks = [0.0, 0.5, 1.0].map(|share| (share, format!("{} %", share * 100.0)));
    plot(report, service, title, &ticks, &|figures| Some(of(figures)? / 100.0))
}

pub(super) fn availability(report: &Report, service: Service) -> String {
    percent(report, service, &format!("{service:?} availability"), |it| it.availability_percent)
}

/// Nothing if every answer was complete and fresh.
pub(super) fn quality(report: &Report) -> String {
    if report.services.iter().all(|site| site.total.fresh_percent == site.total.availability_percent) {
        return String::new();
    }
    percent(report, Service::Search, "Searches with a complete answer", |it| it.complete_percent)
        + &percent(report, Service::Search, "Searches with a complete answer from fresh data", |it| it.fresh_percent)
}

/// The scale is logarithmic, from 1 ms to a power of ten that covers the deadline.
pub(super) fn latency(report: &Report, service: Service) -> String {
    let decades = f64::from(report.scenario.load.deadline_ms).log10().ceil().max(1.0);
    let tick = |decade: i32| (f64::from(decade) / decades, time(Some(10f64.powi(decade))));
    let ticks: Vec<_> = (0..=decades as i32).map(tick).collect();
    let share = |figures: &Figures| Some(figures.p99_ms?.log10() / decades);
    plot(report, service, &format!("{service:?} latency, p99"), &ticks, &share)
}

/// Memory, threads and disk space, with one line for each node.
pub(super) fn usage(report: &Report) -> String {
    let nodes = BTreeSet::from_iter(report.usage.iter().map(|usage| usage.node));
    let of = |title, value: fn(&Usage) -> u64| {
        let top = report.usage.iter().map(value).max().unwrap_or(0).max(1).next_multiple_of(10) as f64;
        let line = |node: &u64| {
            let own = report.usage.iter().filter(|usage| usage.node == *node);
            (format!("node {node}"), own.map(|usage| (seconds(usage.at_us), Some(value(usage) as f64 / top))).collect())
        };
        lines(
            report,
            title,
            &[0.0, 0.5, 1.0].map(|share| (share, (share * top).to_string())),
            nodes.iter().map(line).collect(),
        )
    };
    let plots =
        of("Memory, MiB", |it| it.memory_mib) + &of("Threads", |it| it.threads) + &of("Disk, MiB", |it| it.disk_mib);
    let legend = String::from_iter(
        nodes
            .iter()
            .enumerate()
            .map(|(index, node)| format!(r#"<b style="color:{}">&#9632; node {node}</b> "#, colour(index))),
    );
    if nodes.is_empty() {
        return String::new();
    }
    format!(r#"<h2>Resources by node</h2><p class="note">{legend}</p><div class="columns">{plots}</div>"#)
}

/// One line for each site.
fn plot(
    report: &Report,
    service: Service,
    title: &str,
    ticks: &[(f64, String)],
    share: &dyn Fn(&Figures) -> Option<f64>,
) -> String {
    let sites = report.services.iter().filter(|site| site.service == service);
    let all =
        sites.map(|site| (site.site.clone(), site.series.iter().map(|it| (it.at_s, share(&it.figures))).collect()));
    lines(report, title, ticks, all.collect())
}

/// A name, and heights from 0 to 1 by the second. It breaks where there is no value.
type Line = (String, Vec<(f64, Option<f64>)>);

fn lines(report: &Report, title: &str, ticks: &[(f64, String)], all: Vec<Line>) -> String {
    let mut canvas = Canvas::new(report, 510.0, PLOT_HEIGHT);
    let y = |share: f64| TOP + (1.0 - share.clamp(0.0, 1.0)) * PLOT_HEIGHT;
    for (share, label) in ticks {
        canvas.shapes.push(format!(r#"<path class="grid" d="M{LEFT} {:.1}H{}"/>"#, y(*share), canvas.width - RIGHT));
        canvas.label(y(*share), label);
    }
    for (index, (name, points)) in all.into_iter().enumerate() {
        let (mut path, mut is_drawing) = (String::new(), false);
        for (at_s, value) in points {
            if let Some(value) = value {
                // "h0" makes a single point visible as a dot.
                path += &format!("{}{:.1} {:.1}h0", if is_drawing { 'L' } else { 'M' }, canvas.x(at_s), y(value));
            }
            is_drawing = value.is_some();
        }
        let (stroke, name) = (colour(index), escape(&name));
        canvas
            .shapes
            .push(format!(r#"<path class="series" stroke="{stroke}" d="{path}"><title>{name}</title></path>"#));
    }
    canvas.finish(title)
}

#[cfg(test)]
mod tests {
    #[test]
    fn overlapping_faults_get_rows_of_their_own() {
        assert_eq!(super::fault_rows([0..10, 2..4, 3..12, 4..6, 10..11].into_iter()), [0, 1, 2, 1, 0]);
    }
}
