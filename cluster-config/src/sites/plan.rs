//! Derives the configuration of the nodes and callers from a description. It writes nothing.

use std::{
    collections::BTreeMap,
    net::IpAddr,
    path::{Path, PathBuf},
};

use rustls_pki_types::CertificateDer;
use toml::{Table, Value, toml};

use super::{
    Result,
    description::{Bounds, CLIENT_PORT, Caller, Node, Sites, Target},
    read, require,
};
use crate::{
    ClientConfig, Config, NodeConfig,
    identity::{IdentityRule, parse_certificate, roles},
    node::{ClientCa, NO_STORE},
    officer_policy::PolicyFile,
    signing_request::{CALLER_FILES, common_name},
    tls::{read_certificates, to_pem},
};

pub const CLUSTER_CA: &str = CALLER_FILES[2];
/// The files of another CA are named after its first caller.
pub const CALLER_CA_PREFIX: &str = "ca-of-";
pub const TOKEN_KEY: &str = "token.key";
pub const OFFICER_POLICY: &str = "officers.toml";

/// The sections in which one node may differ from the others.
const OWN_SECTIONS: [&str; 3] = ["storage", "limits", "log"];

pub struct Plan {
    pub sites: Sites,
    pub target: Target,
    pub nodes: Vec<Node>,
    /// The part of node.toml that all nodes share. Its files are `tls/NAME`.
    pub shared: Table,
    /// The content of those files, by name.
    pub files: BTreeMap<String, Vec<u8>>,
    pub warnings: Vec<String>,
    sources: BTreeMap<String, PathBuf>,
    /// That of the description.
    pub directory: PathBuf,
}

/// Adds generated keys to the operator's own.
fn merge(into: &mut Table, generated: Table) -> Result<()> {
    for (name, keys) in generated {
        let section = into.entry(&name).or_insert(Table::new().into()).as_table_mut();
        let section = section.ok_or(format!("settings.{name} must be a table"))?;
        for (key, value) in keys.try_into::<Table>()? {
            let message = format!("settings.{name}.{key} follows from the description; remove it");
            require(section.insert(key, value).is_none(), message)?;
        }
    }
    Ok(())
}

impl Bounds {
    /// Lets the entry of the cluster's own CA allow the national callers within these bounds.
    fn widen(&self, entry: &mut ClientCa) {
        let add = |list: &mut Vec<String>, more: &[String]| {
            let new = Vec::from_iter(more.iter().filter(|it| !list.contains(it)).cloned());
            list.extend(new);
        };
        let mut national = self.roles.clone();
        national.retain(|it| it != roles::OPERATOR && it != roles::PARTNER);
        add(&mut entry.roles, &national);
        match &self.authorities {
            Some(authorities) => add(entry.authorities.get_or_insert_default(), authorities),
            None => entry.authorities = None,
        }
    }
}

impl Plan {
    pub fn read(path: &Path) -> Result<Self> {
        let (text, directory) = (read(path)?, std::path::absolute(path)?.with_file_name(""));
        Self::parse(&text, directory).map_err(|error| format!("{}: {error}", path.display()).into())
    }

    pub fn parse(text: &[u8], directory: PathBuf) -> Result<Self> {
        let mut sites: Sites = toml::from_slice(text)?;
        let target = match (sites.package.take(), sites.chart.take()) {
            (Some(package), None) => Target::Package(package),
            (None, Some(chart)) => Target::Chart(chart),
            _ => return Err("it needs either [package] or [chart]".into()),
        };
        for caller in &mut sites.callers {
            for (own, default) in [(&mut caller.authority, &sites.authority), (&mut caller.country, &sites.country)] {
                if own.is_empty() {
                    own.clone_from(default);
                }
            }
        }
        let (nodes, (shared, files, warnings, sources)) = (target.nodes(), Default::default());
        let mut plan = Self { sites, target, nodes, shared, files, warnings, sources, directory };
        plan.check()?;
        plan.add_settings()?;
        plan.add_trust()?;
        plan.add_officer_policy()?;
        for node in &plan.nodes {
            NodeConfig::parse(&toml::to_string(&plan.node_config(node)?)?, "").map_err(|error| {
                let faults = error.faults().iter().map(|it| format!("\n  {}: {}", it.path, it.message));
                format!("the configuration of {} would be invalid:{}", node.name, String::from_iter(faults))
            })?;
        }
        Ok(plan)
    }

    /// Gives every node a copy of a file, and returns its path there.
    fn carry(&mut self, source: &Path, name: &str) -> Result<String> {
        let source = self.directory.join(source);
        let content = read(&source)?;
        // Only a live source's files may hold a key. The cluster's CA file even goes to partners.
        let leaks = !name.starts_with("source-") && String::from_utf8_lossy(&content).contains("PRIVATE KEY");
        require(!leaks, format!("{} holds a private key; use a copy without it", source.display()))?;
        // Callers' tools, such as curl, read only PEM.
        let der = CertificateDer::from(&*content);
        let content = if parse_certificate(&der).is_ok() { to_pem(&[der]).into() } else { content };
        self.files.insert(name.into(), content);
        self.sources.insert(name.into(), source);
        Ok(format!("tls/{name}"))
    }

    /// The certificates in those carried files whose name is `wanted`.
    fn certificates(&self, wanted: impl Fn(&str) -> bool) -> Vec<CertificateDer<'static>> {
        let files = self.files.iter().filter(|it| wanted(it.0));
        files.flat_map(|it| read_certificates(it.1).unwrap_or_default()).collect()
    }

    fn carry_value(&mut self, path: Option<&mut Value>, name: &str) -> Result<()> {
        if let Some(Value::String(path)) = path {
            *path = self.carry(Path::new(path), name)?;
        }
        Ok(())
    }

    /// Makes a message name the operator's files instead of their copies.
    pub fn with_source_names(&self, message: String, copies: &Path) -> String {
        let copies = std::path::absolute(copies).unwrap_or_default();
        self.sources.iter().fold(message, |message, (name, source)| {
            message.replace(&*copies.join(name).to_string_lossy(), &source.to_string_lossy())
        })
    }

    fn add_settings(&mut self) -> Result<()> {
        let mut settings = self.sites.settings.clone();
        let backup = settings.get_mut("backup").and_then(Value::as_table_mut).filter(|it| it.contains_key("store"));
        let backup = backup.ok_or(
            "settings.backup.store is required; set it to \"none\" to run without backups and an audit archive",
        )?;
        let store = backup["store"].clone();
        backup.entry("audit_store").or_insert(store);
        for key in ["store", "audit_store"] {
            let store = backup[key].as_str().unwrap_or_default();
            let is_shared = store == NO_STORE
                || store.contains("://")
                || store.starts_with('/') && matches!(self.target, Target::Package(_));
            require(
                is_shared,
                format!("settings.backup.{key} must be in S3 or Azure or, for the package, an absolute path"),
            )?;
        }
        let keys = |name| backup.get(name).and_then(Value::as_array).cloned();
        let for_backups = keys("recipients").unwrap_or_default();
        if backup["audit_store"].as_str() != Some(NO_STORE)
            && keys("audit_recipients").is_none_or(|all| all.iter().all(|it| for_backups.contains(it)))
        {
            self.warnings.push(
                "auditors would need a key that also opens the backups; add a key of their own to \
                 settings.backup.audit_recipients"
                    .into(),
            );
        }
        self.carry_value(backup.get_mut("s3_credentials_file"), "s3-credentials")?;
        self.carry_value(backup.get_mut("s3_ca_file"), "s3-ca.pem")?;
        let sources = settings.get_mut("tls").and_then(|it| it.get_mut("live_sources")?.as_array_mut());
        for (source, number) in sources.into_iter().flatten().zip(1..) {
            for key in ["certificate", "key", "ca"] {
                self.carry_value(source.get_mut(key), &format!("source-{number}-{key}.pem"))?;
            }
        }
        self.shared = settings;
        Ok(())
    }

    fn add_trust(&mut self) -> Result<()> {
        let ca = self.sites.ca.clone();
        let (cluster_ca, token_key) = (self.carry(&ca, CLUSTER_CA)?, format!("tls/{TOKEN_KEY}"));
        let cluster_crl = self.sites.crl.clone().map(|it| self.carry(&it, "cluster-ca.crl")).transpose()?;
        let rule = |subject, country: &str, authority: &str, system, role| {
            let (country, authority) = (Some(country.into()), Some(authority.into()));
            IdentityRule { subject, country, authority, system, role: Some(role), uri: None }
        };
        let mut cluster_rules = Vec::from_iter(self.nodes.iter().map(|it| {
            let subject = format!("{}={}", if it.host.parse::<IpAddr>().is_ok() { "CN" } else { "DNS" }, it.host);
            rule(
                vec![subject],
                &self.sites.country,
                &self.sites.authority,
                Some(it.name.clone()),
                format!("node:{}", it.id),
            )
        }));
        let (mut entries, mut callers) = (BTreeMap::new(), self.sites.callers.clone());
        // The rule of one certificate precedes those of groups.
        callers.sort_by_key(|it| it.subject.is_some());
        for it in callers {
            let subject = self.subject(&it);
            let rule = rule(
                subject,
                &it.country,
                &it.authority,
                it.subject.is_none().then(|| it.name.clone()),
                it.role.clone(),
            );
            if it.role == roles::OPERATOR {
                cluster_rules.push(rule);
                continue;
            }
            let source = it.ca.unwrap_or(ca.clone());
            if !entries.contains_key(&source) {
                let (path, crl) = match source == ca {
                    true => (cluster_ca.clone(), cluster_crl.clone()),
                    false => (
                        self.carry(&source, &format!("{CALLER_CA_PREFIX}{}.pem", it.name))?,
                        it.crl
                            .map(|crl| self.carry(&crl, &format!("{CALLER_CA_PREFIX}{}.crl", it.name)))
                            .transpose()?,
                    ),
                };
                let (countries, roles, authorities, identities) = Default::default();
                let (path, crl, deny_serials) = (path.into(), crl.map(PathBuf::from), it.deny_serials);
                entries.insert(
                    source.clone(),
                    ClientCa { path, crl, countries, roles, authorities, deny_serials, identities },
                );
            }
            let entry = entries.get_mut(&source).expect("it was inserted");
            let authorities = entry.authorities.get_or_insert_default();
            for (list, value) in
                [(&mut entry.countries, it.country), (&mut entry.roles, it.role), (authorities, it.authority)]
            {
                if !list.contains(&value) {
                    list.push(value);
                }
            }
            entry.identities.get_or_insert_default().push(rule);
        }
        if let Some(bounds) = &self.sites.added_callers {
            let (countries, roles, authorities) = (vec![self.sites.country.clone()], Vec::new(), Some(Vec::new()));
            let (path, crl) = (cluster_ca.clone().into(), cluster_crl.clone().map(PathBuf::from));
            let unused = ClientCa { path, crl, countries, roles, authorities, deny_serials: None, identities: None };
            bounds.widen(entries.entry(ca).or_insert(unused));
            entries.retain(|_, it| !it.roles.is_empty());
            let partners = entries.values_mut().filter(|it| !it.is_national());
            partners
                .filter(|_| bounds.roles.iter().any(|it| it == roles::PARTNER))
                .for_each(|it| it.authorities = None);
        }
        let with_cas = entries.into_values().map(|it| (it.clone(), self.certificates(|name| it.path.ends_with(name))));
        let entries = super::order::order(with_cas.collect(), &self.certificates(|_| true));
        let (rules, entries) = (Value::try_from(cluster_rules)?, Value::try_from(entries)?);
        let mut tls = toml! {
            cluster_ca = cluster_ca
            token_key = token_key
            cluster_identities = rules
            client_cas = entries
        };
        tls.extend(cluster_crl.map(|it| ("cluster_crl".into(), it.into())));
        let cluster_id = &*self.sites.cluster_id;
        merge(
            &mut self.shared,
            toml! {
                node = { cluster_id = cluster_id }
                tls = tls
            },
        )
    }

    fn add_officer_policy(&mut self) -> Result<()> {
        let Some(path) = self.sites.officer_policy.as_ref().map(|it| self.directory.join(it)) else { return Ok(()) };
        let text = String::from_utf8_lossy(&read(&path)?).into_owned();
        self.warnings
            .extend(PolicyFile::parse(&text).map_err(|error| format!("{}: {error}", path.display()))?.warnings());
        let mut policy: Table = text.parse()?;
        for ((_, provider), number) in
            policy.get_mut("providers").and_then(Value::as_table_mut).into_iter().flatten().zip(1..)
        {
            if let Some(Value::String(ca)) = provider.get_mut("ca") {
                let name = format!("provider-{number}-ca.pem");
                self.carry(&path.with_file_name("").join(&*ca), &name)?;
                *ca = name;
            }
        }
        self.files.insert(OFFICER_POLICY.into(), toml::to_string(&policy)?.into());
        Ok(())
    }

    pub fn common_name(&self, caller: &Caller) -> String {
        common_name(&caller.name, &self.sites.cluster_id)
    }

    /// The attributes by which a caller's certificates are known.
    pub fn subject(&self, caller: &Caller) -> Vec<String> {
        caller.subject.clone().unwrap_or_else(|| vec![format!("CN={}", self.common_name(caller))])
    }

    /// The environment variables of `alertd` for both targets.
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        let Sites { proxy, no_proxy, .. } = &self.sites;
        let all = [("HTTP_PROXY", proxy), ("HTTPS_PROXY", proxy), ("NO_PROXY", no_proxy)];
        all.into_iter().filter_map(|(name, value)| Some((name, value.clone()?))).collect()
    }

    /// The address of the port that is `offset` above the client port.
    pub fn address(&self, host: &str, offset: u32) -> String {
        let port = u32::from(if let Target::Package(it) = &self.target { it.port } else { CLIENT_PORT }) + offset;
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }

    pub fn ops_address(&self, node: &Node) -> String {
        self.address(node.ops_host.as_ref().unwrap_or(&node.host), 2)
    }

    /// The options of `alertd` for both targets. The shared files are in `directory`.
    pub fn options(&self, directory: &str) -> Vec<(&'static str, Option<String>)> {
        let mut all = vec![("home-country", Some(self.sites.country.clone()))];
        // Long enough that the handshakes cost little.
        all.push(("connection-age-s", Some("120".into())));
        if self.sites.officer_policy.is_some() {
            all.push(("officer-policy", Some(format!("{directory}/{OFFICER_POLICY}"))));
        }
        let bounds = self.sites.added_callers.iter().filter(|it| !it.roles.is_empty());
        all.extend(bounds.map(|it| ("caller-roles", Some(it.roles.join(",")))));
        all
    }

    pub fn node_config(&self, node: &Node) -> Result<Table> {
        let interface = match node.host.parse::<IpAddr>() {
            Ok(ip) if ip.is_loopback() => &node.host,
            Ok(IpAddr::V6(_)) => "::",
            _ => "0.0.0.0",
        };
        let ([client, raft, http], ops) =
            ([0, 1, 5].map(|offset| self.address(interface, offset)), self.ops_address(node));
        let [for_clients, for_nodes] = [0, 1].map(|offset| self.address(&node.host, offset));
        let [voters, replicas] = [false, true].map(|read_replica| {
            let nodes = self.nodes.iter().filter(|it| it.read_replica == read_replica);
            Vec::from_iter(nodes.map(|it| self.address(&it.host, 1)))
        });
        let (id, name, site, mut config) = (node.id as i64, &*node.name, &*node.site, self.shared.clone());
        for (name, keys) in node.settings.clone() {
            require(
                OWN_SECTIONS.contains(&&*name),
                format!("a node's own settings take only {}", OWN_SECTIONS.join(", ")),
            )?;
            let section = config.entry(&name).or_insert(Table::new().into()).as_table_mut();
            section.ok_or(format!("settings.{name} must be a table"))?.extend(keys.try_into::<Table>()?);
        }
        merge(
            &mut config,
            toml! {
                node = { id = id, name = name, data_centre = site }
                listen = { client = client, raft = raft, ops = ops, http = http }
                advertise = { client = for_clients, raft = for_nodes }
                cluster = { initial_members = voters }
                tls = { certificate = "tls/node.pem", key = "tls/node.key" }
            },
        )?;
        if !replicas.is_empty() {
            merge(&mut config, toml! { cluster = { other_members = replicas } })?;
        }
        if let Target::Package(package) = &self.target {
            let [log, state, audit] = package.data_directories(node)?;
            merge(
                &mut config,
                toml! { storage = { log_directory = log, state_directory = state, audit_directory = audit } },
            )?;
        }
        Ok(config)
    }

    pub fn client_config(&self, caller: &Caller) -> ClientConfig {
        // The other roles ask each node for its status or its audit log.
        let is_balanced = [roles::BUREAU, roles::SEARCH, roles::SEARCH_OPEN, roles::PARTNER].contains(&&*caller.role);
        let at_home = self.nodes.iter().filter(|it| Some(&it.site) == caller.site.as_ref());
        // A caller at a port must reach its own node while the port is cut off, so that one comes first.
        let mut hosts = Vec::from_iter(at_home.filter(|it| self.is_at_port(it)).map(|it| &it.host));
        let others = self.nodes.iter().map(|it| &it.host).filter(|it| !hosts.contains(it)).collect();
        hosts.extend(self.sites.load_balancer.as_ref().filter(|_| is_balanced).map_or(others, |it| vec![it]));
        let seeds = hosts.into_iter().map(|host| self.address(host, 0)).collect();
        let mut config =
            ClientConfig::of_caller(&self.sites.cluster_id, seeds, &caller.name, &caller.role, &caller.country);
        config.cluster.data_centre.clone_from(&caller.site);
        config
    }

    /// A port is a site without voters. It may be behind a thin link.
    pub fn is_at_port(&self, node: &Node) -> bool {
        self.nodes.iter().all(|it| it.read_replica || it.site != node.site)
    }
}
