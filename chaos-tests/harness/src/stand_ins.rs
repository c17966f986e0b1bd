//! Stand-ins for live sources: the example CSV adapter, and a second cluster as a partner. Neither is a real system.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::Duration,
};

use alert_cluster_config::{
    dev_ca::{DevCa, Holder},
    identity::roles,
    node::LiveSourceTls,
};
use alert_proto::v1 as pb;
use anyhow::Context;

use crate::{
    demo::{partner_agreement, partner_name},
    process::{Keep, LocalCluster, find_example, spawn, wait_until},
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
const DEADLINE_MS: u32 = 700;
const WAIT_LIMIT: Duration = Duration::from_secs(60);

/// Both sources. Dropping it stops them and removes their files.
pub struct StandIns {
    adapter: Adapter,
    /// The second cluster, of one node.
    pub partner: LocalCluster,
}

impl StandIns {
    /// Starts them.
    pub async fn start() -> anyhow::Result<Self> {
        let partner = LocalCluster::builder().nodes(1).keep(Keep::Nothing).start().await?;
        let manager =
            |name| anyhow::Ok(partner.client(name)?.with_defaults(|it| it.purpose = "alert-management".into()));
        // Every cluster of this release takes GB for its home, so it admits us under the demo partner's code.
        let agreement = Some(partner_agreement(&partner)?);
        manager("policy")?.put_agreement(pb::PutAgreementRequest { agreement, ..Default::default() }).await?;
        manager("bureau")?.create(pb::CreateRequest::new(wanted())).await?;
        Ok(Self { adapter: Adapter::start(&partner.directory().join("adapter"))?, partner })
    }

    /// Gives the running nodes of `home` their certificates, and puts the rules that name both sources.
    pub async fn connect(&self, home: &LocalCluster) -> anyhow::Result<()> {
        let client = self.partner.client_config(&partner_name())?;
        let at_partner = LiveSourceTls {
            name: PARTNER.into(),
            certificate: client.tls.certificate.context("the partner's client has a certificate")?,
            key: client.tls.key.context("the partner's client has a key")?,
            ca: client.tls.cluster_ca.context("the partner's client has a CA")?,
        };
        for node in home.nodes() {
            node.configure(|config| {
                config.tls.live_sources = Some(vec![self.adapter.tls.clone(), at_partner.clone()])
            })?;
            node.reload()?;
            node.wait_for_log("certificates reloaded").await?;
        }
        let source = |name: &str, party: &str, addresses, legs: &[pb::Leg]| pb::LiveSource {
            name: name.into(),
            party: Some(pb::Party::new(party)),
            addresses,
            roles: [roles::BUREAU, roles::SEARCH, roles::SEARCH_OPEN].map(Into::into).into(),
            purposes: vec!["border-control".into(), "police-check".into()],
            legs: legs.iter().map(|leg| *leg as i32).collect(),
            deadline_ms: DEADLINE_MS,
            ..Default::default()
        };
        let legs = [pb::Leg::Document, pb::Leg::Person, pb::Leg::Vehicle, pb::Leg::Object];
        let csv = source(CSV, "PT", vec![self.adapter.address.clone()], &legs[..3]);
        let partner = source(PARTNER, "NL", client.cluster.seeds, &legs);
        let agreement_id = client.caller.agreement_id.unwrap_or_default();
        let sources = vec![
            pb::LiveSource { server_name: ADAPTER_HOST.into(), ..csv },
            pb::LiveSource { agreement_id, ..partner },
        ];
        put_rules(home, sources).await
    }

    /// Removes both sources from the rules and the configuration of `home`.
    pub async fn disconnect(&self, home: &LocalCluster) -> anyhow::Result<()> {
        put_rules(home, Vec::new()).await?;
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

/// Returns when every node has the new rules.
async fn put_rules(home: &LocalCluster, sources: Vec<pb::LiveSource>) -> anyhow::Result<()> {
    let policy = home.client("policy")?;
    // Source records need the same cluster feature version, and their list says when it is enabled.
    wait_until("the cluster feature version", WAIT_LIMIT, || async {
        Ok(policy.sources(pb::ListSourcesRequest::default()).await?.is_enabled.then_some(()))
    })
    .await?;
    let current = policy.rules(pb::GetRulesRequest { kind: pb::RuleKind::LiveSources as i32, ..Default::default() });
    let expected_version = current.await?.rules.unwrap_or_default().version;
    let rules = pb::Rules { version: 0, rules: Some(pb::rules::Rules::LiveSources(pb::LiveSources { sources })) };
    policy.put_rules(pb::PutRulesRequest { context: None, rules: Some(rules), expected_version }).await?;
    home.wait_same_state().await.map(drop)
}

/// The second cluster's alert on the holder of [`PASSPORT`].
fn wanted() -> pb::Alert {
    let mut identity = pb::Identity::new("confirmed", pb::NameForm::new("Ludovico", "Marrazinho"))
        .born(pb::PartialDate::ymd(1983, 4, 9));
    identity.documents.push(pb::IdentityDocument::new("passport", "PT", PASSPORT));
    let mut alert = alert_synth::plain::person(1, "SYN-2001".into());
    alert.identities.get_or_insert_default().identities = vec![identity];
    let owner = alert.core.get_or_insert_default().owner.get_or_insert_default();
    owner.contact = Some(pb::Contact::staffed_24h("Stand-in partner's desk", "+31 00 000 0000"));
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
