//! `alertctl diag`: packs the status, configuration, metrics, events and log of every node for support.
//!
//! It uses only calls that are open to operators, so the archive cannot contain alerts or audit records.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{self, Write},
    path::PathBuf,
    time::Duration,
};

use alert_client::{AlertClient, Error, json, pb};
use clap::Args;
use futures::future::join_all;
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::{
    App,
    exit::{Exit, Failure},
    files::Replacement,
    output::say,
};

/// The default deadline of each call.
const DEADLINE: Duration = Duration::from_secs(5);

/// Arguments of `diag`.
#[derive(Args)]
pub struct Diag {
    /// The ZIP file to write.
    #[arg(long, value_name = "FILE", default_value = "alertstore-diag.zip")]
    to: PathBuf,
}

/// The content of the archive.
#[derive(Default)]
struct Bundle {
    files: BTreeMap<String, String>,
    problems: Vec<String>,
}

/// Collects what it can: support is needed most when nodes are down.
pub async fn run(app: &App, Diag { to }: Diag) -> Result<Exit, Failure> {
    let failed = |error: io::Error| Failure::failed(format!("{}: {error}", to.display()));
    let output = Replacement::of(&to).map_err(failed)?;
    let client = app.client.with_deadline(app.client.defaults().deadline.unwrap_or(DEADLINE));
    let mut bundle = Bundle::default();
    let mut addresses = BTreeSet::new();
    match client.admin().topology().await {
        Ok(topology) => {
            addresses.extend(topology.nodes.iter().map(|node| node.client_address.clone()));
            bundle.files.insert("topology.json".into(), json::to_string_pretty(&topology));
        }
        Err(error) => bundle.problems.push(format!("topology: {error}")),
    }
    if let Some(address) = &client.defaults().only_node {
        addresses = BTreeSet::from([address.clone()]);
    } else if addresses.is_empty() {
        addresses.extend(app.config.cluster.seeds.iter().cloned());
    }
    let responses = join_all(addresses.iter().map(|address| query(client.at_node(address)))).await;
    for (address, responses) in addresses.iter().zip(responses) {
        bundle.add_node(address, responses);
    }
    let about = format!(
        "alertctl {}\ncollected at {}\nseeds: {}\n",
        alert_cluster_config::build_info::version_and_commit(),
        jiff::Timestamp::now(),
        app.config.cluster.seeds.join(", ")
    );
    bundle.files.insert("about.txt".into(), about);
    bundle.files.insert("problems.txt".into(), bundle.problems.iter().map(|line| format!("{line}\n")).collect());
    output.writer().and_then(|file| bundle.write(file)).and_then(|()| output.take_place()).map_err(failed)?;

    let names: Vec<&String> = bundle.files.keys().collect();
    let value = serde_json::json!({ "file": to.display().to_string(), "files": names, "problems": bundle.problems });
    app.output.value(&value, || format!("{}: {} files", to.display(), names.len()))?;
    bundle.problems.iter().for_each(say);
    Ok(if bundle.problems.is_empty() { Exit::Ok } else { Exit::Partial })
}

struct Responses {
    status: Result<pb::StatusResponse, Error>,
    diagnostics: Result<pb::DiagnosticsResponse, Error>,
    events: Result<pb::Observation, Error>,
}

async fn query(node: AlertClient) -> Responses {
    let all = pb::ObservationRequest { context: None, events_max: u32::MAX, with_brief_events: true };
    let admin = node.admin();
    let (status, diagnostics, events) =
        tokio::join!(admin.status(), node.diagnostics(pb::DiagnosticsRequest::default()), admin.observation(all));
    Responses { status, diagnostics, events }
}

impl Bundle {
    fn add_node(&mut self, address: &str, Responses { status, diagnostics, events }: Responses) {
        let folder = address.replace(|letter: char| !letter.is_ascii_alphanumeric() && !".-".contains(letter), "_");
        let mut add = |name: &str, content| drop(self.files.insert(format!("nodes/{folder}/{name}"), content));
        match status {
            // The response's context holds a session token.
            Ok(status) => add("status.json", json::to_string_pretty(&pb::StatusResponse { answer: None, ..status })),
            Err(error) => self.problems.push(format!("status of {address}: {error}")),
        }
        match diagnostics {
            Ok(node) => {
                add("node.toml", node.configuration);
                add("health.txt", node.health);
                add("metrics.txt", node.metrics);
                add("machine.txt", node.machine);
                add("log.txt", node.log);
            }
            Err(error) => self.problems.push(format!("diagnostics of {address}: {error}")),
        }
        match events {
            Ok(events) => add("events.json", json::to_string_pretty(&pb::Observation { answer: None, ..events })),
            Err(error) => self.problems.push(format!("events of {address}: {error}")),
        }
    }

    fn write(&self, mut file: File) -> io::Result<()> {
        let mut archive = ZipWriter::new(io::Cursor::new(Vec::new()));
        for (name, content) in &self.files {
            archive.start_file(name, SimpleFileOptions::default())?;
            archive.write_all(content.as_bytes())?;
        }
        file.write_all(archive.finish()?.get_ref())
    }
}
