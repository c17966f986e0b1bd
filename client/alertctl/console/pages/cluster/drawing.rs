//! The picture of the cluster and the plots, as inline SVG.

use std::fmt::Write;

use alert_client::present::one_line;
use maud::{Markup, html};

use super::{
    metrics::Load,
    monitor::{Node, Sample},
    state,
};
use crate::output::shortened;

/// The width of a node's column in the picture, and the number of columns that fill the page.
const COLUMN: usize = 340;
const COLUMNS_MIN: usize = 3;
/// The top of the nodes' boxes. The leader's links run above it.
const NODE_TOP: usize = 56;
const NAME_CHARACTERS_MAX: usize = 22;
/// The size of a plot, without its labels.
const PLOT_WIDTH: f64 = 270.0;
const PLOT_HEIGHT: f64 = 60.0;

/// One box for each node, grouped by data centre, with a link from the leader to each other member.
pub fn picture(sample: &Sample) -> Markup {
    let column = |id| sample.nodes.iter().position(|node| node.member.node_id == id).unwrap_or_default() * COLUMN;
    let width = sample.nodes.len().max(COLUMNS_MIN) * COLUMN;
    let leader = sample.leader();
    html! {
        svg.picture viewBox={ "0 0 " (width) " 190" } role="img" aria-label="The nodes, as listed in the table below" {
            @for centre in sample.nodes.chunk_by(|a, b| a.member.data_centre == b.member.data_centre) {
                @let x = column(centre[0].member.node_id);
                rect.centre x=(x + 6) y=(NODE_TOP - 14) width=(centre.len() * COLUMN - 12) height="146" {}
                text x=(x + 20) y=(NODE_TOP + 121) {
                    "Data centre " tspan.strong { (name(&centre[0].member.data_centre)) }
                }
            }
            @if let Some(leader) = leader {
                @for member in leader.members.iter().filter(|member| member.node_id != leader.node_id) {
                    @let [from, to] = [leader.node_id, member.node_id].map(|id| column(id) + COLUMN / 2);
                    @let top = if from.abs_diff(to) > COLUMN { -12 } else { 14 };
                    path.link.broken[!member.reachable]
                        d=(format!("M{from} {NODE_TOP}C{from} {top} {to} {top} {to} {NODE_TOP}")) {}
                }
            }
            @for node in &sample.nodes {
                @let (tone, role, health) = state(sample, node);
                @let is_leader = leader.is_some_and(|leader| leader.node_id == node.member.node_id);
                @let place = format!("translate({} {NODE_TOP})", column(node.member.node_id) + 20);
                g.node.(tone.class()).leader[is_leader] transform=(place) {
                    rect width=(COLUMN - 40) height="98" {}
                    g.icon transform="translate(14 12)" { (tone.shape()) }
                    text.strong x="48" y="31" { (name(&node.member.name)) }
                    text.strong[is_leader] x="48" y="57" { (role) @if !role.is_empty() { " · " } (health) }
                    @if let Some(lag) = sample.lag(node) { text x="48" y="82" { "Replication lag: " (lag) } }
                }
            }
        }
    }
}

fn name(text: &str) -> String {
    shortened(&one_line(text), NAME_CHARACTERS_MAX)
}

/// One plot for each node, all on the same scale.
pub fn plots(sample: &Sample, unit: &str, value: fn(&Load) -> Option<f64>) -> Markup {
    let loads = sample.nodes.iter().flat_map(|node| &node.history).filter_map(|(_, load)| load.as_ref());
    let top = round_up(loads.filter_map(value).fold(1.0, f64::max));
    // The time axis grows with the history, by whole minutes.
    let oldest = sample.nodes.iter().filter_map(|node| node.history.front()).map(|(at, _)| sample.at - *at).max();
    let minutes = oldest.unwrap_or_default().as_secs().div_ceil(60).max(1);
    html! {
        div.plots { @for node in &sample.nodes {
            @let latest = node.history.back().and_then(|(_, load)| value(load.as_ref()?));
            figure {
                figcaption {
                    strong { (name(&node.member.name)) } " "
                    @if let Some(latest) = latest { (format!("{latest:.1} {unit}")) } @else { "no current figure" }
                }
                svg viewBox="-48 -8 326 88" aria-hidden="true" {
                    path.axis d=(format!("M0 0H{PLOT_WIDTH}M0 {PLOT_HEIGHT}H{PLOT_WIDTH}")) {}
                    text x="-6" y="4" text-anchor="end" { (top) }
                    text x="-6" y=(PLOT_HEIGHT + 4.0) text-anchor="end" { "0" }
                    text x="0" y=(PLOT_HEIGHT + 16.0) { (minutes) " min ago" }
                    text x=(PLOT_WIDTH) y=(PLOT_HEIGHT + 16.0) text-anchor="end" { "now" }
                    path.series d=(series(sample, node, minutes, top, value)) {}
                }
            }
        } }
    }
}

/// The line of one node. A gap in the data is a gap in the line.
fn series(sample: &Sample, node: &Node, minutes: u64, top: f64, value: fn(&Load) -> Option<f64>) -> String {
    let (mut path, mut is_drawing) = (String::new(), false);
    for (at, load) in &node.history {
        let value = load.as_ref().and_then(value);
        if let Some(value) = value {
            let x = PLOT_WIDTH * (1.0 - (sample.at - *at).as_secs_f64() / (minutes * 60) as f64).max(0.0);
            let y = PLOT_HEIGHT * (1.0 - value / top);
            // "h0" draws a single point as a dot.
            write!(path, "{}{x:.1} {y:.1}h0", if is_drawing { 'L' } else { 'M' }).expect("a string takes any text");
        }
        is_drawing = value.is_some();
    }
    path
}

/// The next value of the series 1, 2, 5, 10, 20...
fn round_up(value: f64) -> f64 {
    let decade = 10_f64.powf(value.log10().floor());
    [1.0, 2.0, 5.0].map(|step| step * decade).into_iter().find(|step| *step >= value).unwrap_or(10.0 * decade)
}
