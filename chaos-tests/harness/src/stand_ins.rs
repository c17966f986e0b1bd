//! Stand-ins for live sources: the example CSV adapter, and a second cluster as a partner. Neither is a real system.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use alert_cluster_config::{
    dev_ca::{DevCa, Holder},
    identity::roles,
    node::LiveSourceTls,
};
use alert_proto::v1 as pb;
use anyhow::Context;

use crate::{
    process::{Keep, LocalCluster, find_example, spawn},
    states,
};

/// The name of the source that the CSV adapter serves.
pub const CSV: &str = "STAND-IN-CSV";
/// The name of the source that the second cluster serves.
pub const PARTNER: &str = "STAND-IN-PARTNER";
/// The passport of a wanted person. The CSV file and the second cluster each have an alert with it.
pub const PASSPORT: &str = "ZX4410027";

const ALERTS: &str = include_str!("../../../client/examples/csv_source/alerts.csv");
/// The only name in the adapter's certificate.
const ADAPTER_HOST: &str = "csv.stand-in.example";

/// Both sources. Dropping it stops them and removes their files.
pub struct StandIns {
    adapter: Adapter,
    /// The Netherlands' cluster, of one node.
    pub partner: LocalCluster,
}

impl StandIns {
    /// Starts them.
    pub async fn start() -> anyhow::Result<Self> {
        let partner = states::netherlands().nodes(1).keep(Keep::Nothing).start().await?;
        states::agree(&partner, "GB").await?;
        partner.client("bureau")?.create(pb::CreateRequest::new(states::owned_by(&partner, wanted()))).await?;
        Ok(Self { adapter: Adapter::start(&partner.directory().join("adapter"))?, partner })
    }

    /// Gives the running nodes of `home` their certificates, and puts the rules that name both sources.
    pub async fn connect(&self, home: &LocalCluster) -> anyhow::Result<()> {
        let at_partner = states::certificates(home, &self.partner, PARTNER)?;
        states::trust(home, vec![self.adapter.tls.clone(), at_partner]).await?;
        let mut csv = states::live_source(CSV, "PT", vec![self.adapter.address.clone()]);
        (csv.server_name, csv.agreement_id) = (ADAPTER_HOST.into(), String::new());
        csv.legs.retain(|leg| *leg != pb::Leg::Object as i32);
        let partner = states::live_source(PARTNER, "NL", states::addresses(&self.partner)?);
        states::put_live_sources(home, vec![csv, partner]).await
    }

    /// Removes both sources from the rules and the configuration of `home`.
    pub async fn disconnect(&self, home: &LocalCluster) -> anyhow::Result<()> {
        states::put_live_sources(home, Vec::new()).await?;
        home.nodes().iter().try_for_each(|node| node.configure(|config| config.tls.live_sources = None))
    }

    /// The file to which the adapter appends hit reports.
    pub fn adapter_hits(&self) -> &Path {
        &self.adapter.hits
    }

    /// Kills the adapter.
    pub fn kill_adapter(&mut self) {
        self.adapter.kill();
    }
}

/// The second cluster's alert on the holder of [`PASSPORT`].
fn wanted() -> pb::Alert {
    let mut identity = pb::Identity::new("confirmed", pb::NameForm::new("Ludovico", "Marrazinho"))
        .born(pb::PartialDate::ymd(1983, 4, 9));
    identity.documents.push(pb::IdentityDocument::new("passport", "PT", PASSPORT));
    let mut alert = alert_synth::plain::person(1, "SYN-2001".into());
    alert.identities.get_or_insert_default().identities = vec![identity];
    alert
}

struct Adapter {
    process: Child,
    address: String,
    tls: LiveSourceTls,
    hits: PathBuf,
}

impl Adapter {
    fn start(directory: &Path) -> anyhow::Result<Self> {
        fs::create_dir_all(directory)?;
        fs::write(directory.join("alerts.csv"), ALERTS)?;
        let ca = DevCa::open_or_create(directory, "ca")?;
        let holder = |system| Holder::client(roles::PARTNER, roles::HOME_COUNTRY, "stand-in", system);
        ca.issue(&Holder { hosts: vec![ADAPTER_HOST.into()], ..holder("adapter") })?.write(directory, "server")?;
        let (certificate, key) = ca.issue(&holder("uk-alert-store"))?.write(directory, "caller")?;
        let mut command = Command::new(find_example("csv_source", "alert-client")?);
        command.current_dir(directory).stdin(Stdio::null()).stdout(Stdio::piped());
        command.args(["alerts.csv", "--listen", "127.0.0.1:0", "--hits", "hits.jsonl"]);
        command.args(["--certificate", "server.pem", "--key", "server.key", "--client-ca", "ca.pem"]);
        command.stderr(fs::File::create(directory.join("adapter.log"))?);
        let tls = LiveSourceTls { name: CSV.into(), certificate, key, ca: directory.join("ca.pem") };
        let process = spawn(command, false)?;
        let mut adapter = Self { process, address: String::new(), tls, hits: directory.join("hits.jsonl") };
        let mut line = String::new();
        BufReader::new(adapter.process.stdout.as_mut().context("its output is piped")?).read_line(&mut line)?;
        let log = || fs::read_to_string(directory.join("adapter.log")).unwrap_or_default();
        let address = line.trim().strip_prefix("listening on ");
        adapter.address = address.with_context(|| format!("the adapter did not start: {}", log()))?.to_owned();
        Ok(adapter)
    }

    fn kill(&mut self) {
        // Both fail only if it has ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for Adapter {
    fn drop(&mut self) {
        self.kill();
    }
}
