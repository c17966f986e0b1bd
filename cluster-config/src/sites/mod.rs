//! Generates the files of a production cluster from a short description of its sites.
//!
//! * `description`: the input; `checks`: its validation; `plan`: the configuration that follows from it
//! * `intent`: what a running cluster is compared with
//! * `order`: the order of its client CAs
//! * `requests`: keys and signing requests; `issued`: the record of their certificates
//! * `own_keys`: the files of holders that make their own keys
//! * `rehearsal`: the same trust settings for a cluster on one machine
//! * `package`, `chart`: the files that only one target needs

mod chart;
mod checks;
mod description;
pub mod intent;
mod issued;
mod order;
mod own_keys;
mod package;
mod plan;
pub mod rehearsal;
mod requests;

use std::{
    collections::BTreeSet,
    ffi::OsString,
    fs,
    path::{Path, PathBuf},
};

use rustls_pki_types::UnixTime;

use self::{
    description::Target,
    issued::IssuedCertificates,
    plan::{Plan, TOKEN_KEY},
    requests::{Credentials, Signer},
};
use crate::{
    Config, NodeConfig,
    dev_ca::{private_directory, write_private, write_token_key},
    expiry::{End, Expiry, Kind},
    identity::History,
    tls::{NodeTls, Trust},
};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// A description with every key explained.
pub const SAMPLE: &str = include_str!("../../examples/sites.toml");
const TO_REPLACE: &str = "To replace a certificate, as for another host, delete it in signed/ and its key in keys/.";
const NOTICE: &str = "# Written by `alert-config generate`, which overwrites it. Change the description instead.\n";

/// Validates a description, and reads the files that it names.
pub fn check(description: &Path) -> Result<()> {
    Plan::read(description).map(drop)
}

/// Writes a signing request for each missing certificate. Once none is missing, it checks them as a node would, and
/// writes all configuration. With `own_keys`, it writes that at once. Returns the operator's next step.
pub fn generate(description: &Path, out: &Path) -> Result<String> {
    generate_and_sign(description, out, &[])
}

/// [`generate`], which also signs the requests for the CAs whose private keys are in the files `ca_keys`.
pub fn generate_and_sign(description: &Path, out: &Path, ca_keys: &[PathBuf]) -> Result<String> {
    let mut plan = Plan::read(description)?;
    let signers = ca_keys.iter().map(|it| Signer::read(&plan, it)).collect::<Result<Vec<_>>>()?;
    claim(out, &format!("{} in {}", plan.sites.cluster_id, plan.sites.country))?;
    plan.files.insert(TOKEN_KEY.into(), read(&out.join("keys").join(TOKEN_KEY))?);
    let mut issued = IssuedCertificates::read(out)?;
    let unsigned = if plan.sites.own_keys { Vec::new() } else { requests::write(&plan, out, &issued, &signers)? };
    if !unsigned.is_empty() {
        return Ok(format!(
            "Have your CA sign these requests in {0}/requests: {1}.\n\
             Save each certificate as {0}/signed/NAME.pem, and run this command again to write the configuration.",
            out.display(),
            unsigned.join(", ")
        ));
    }
    let apply = match out.join("callers").exists() {
        true => format!("\nIf the cluster is running, also run 'alertctl cluster apply {}'.", description.display()),
        false => String::new(),
    };
    // A wrong certificate must not leave a directory that looks ready to install.
    let staging = out.join("staging");
    remove(&staging)?;
    let explain = |error| format!("{error}\nNo configuration was written.").into();
    let written = write_all(&plan, out, &staging, &mut issued).map_err(explain).and_then(|next| {
        // The record comes first, so that an interruption leaves no usable certificate out of it.
        move_into(&staging.join(issued::DIRECTORY), &out.join(issued::DIRECTORY))?;
        let dropped = dropped_nodes(&out.join("nodes"), &staging.join("nodes"));
        // A removed node must not stay ready to install. Elsewhere, users add files, such as a caller's own key.
        remove(&out.join("nodes"))?;
        move_into(&staging, out)?;
        Ok(issued.reminders() + &dropped + &next + &apply)
    });
    remove(&staging).and(written)
}

/// A line for each node that has a directory in `before`, and none in `after`.
fn dropped_nodes(before: &Path, after: &Path) -> String {
    let names = before.read_dir().into_iter().flatten().flatten().map(|it| it.file_name());
    let line = |name: OsString| {
        format!(
            "The new files shut out {}. If it still runs, install them only after it has left the cluster.\n",
            name.display()
        )
    };
    BTreeSet::from_iter(names.filter(|it| !after.join(it).exists())).into_iter().map(line).collect()
}

/// Only a new directory gets a token key, because that key also signs the backups.
fn claim(out: &Path, cluster: &str) -> Result<()> {
    let mark = out.join("cluster");
    if !out.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        private_directory(&out.join("keys"))?;
        IssuedCertificates::default().write(&out.join(issued::DIRECTORY))?;
        write_token_key(&out.join("keys").join(TOKEN_KEY))?;
        return write(&mark, cluster);
    }
    if fs::read_to_string(mark).is_ok_and(|it| it == cluster) {
        return Ok(());
    }
    Err(format!("{} is not empty, and was not generated for {cluster}; choose another --out", out.display()).into())
}

/// Returns the trust settings that they share, and warnings about them.
fn write_nodes(
    plan: &Plan,
    out: &Path,
    staging: &Path,
    issued: &mut IssuedCertificates,
) -> Result<(Trust, BTreeSet<String>)> {
    let (mut shared, mut warnings) = (None, BTreeSet::new());
    for node in &plan.nodes {
        let (directory, credentials) = (staging.join("nodes").join(&node.name), Credentials::of(out, &node.name));
        plan.files.iter().try_for_each(|(name, bytes)| write(&directory.join("tls").join(name), bytes))?;
        write(&directory.join("node.toml"), format!("{NOTICE}{}", toml::to_string(&plan.node_config(node)?)?))?;
        let mut config = NodeConfig::load(&directory.join("node.toml"))?;
        let named = |message: String| plan.with_source_names(message, &directory.join("tls"));
        let explain = |error: &dyn std::fmt::Display| format!("{}: {}", node.name, named(error.to_string()));
        if !plan.sites.own_keys {
            (config.tls.certificate, config.tls.key) =
                (Some(credentials.certificate.clone()), Some(credentials.key.clone()));
            if let Some(host) = &plan.sites.load_balancer {
                config.advertise.client = Some(plan.address(host, 0));
            }
            let tls = NodeTls::open(&config).map_err(|error| format!("{}\n{TO_REPLACE}", explain(&error)))?.current();
            let chains = tls.cas.iter().filter_map(|it| it.sibling_warning.as_ref());
            tls.faults().iter().chain(chains).try_for_each(|fault| Err(explain(fault)))?;
            credentials.copy_to(&directory.join("tls/node"))?;
        }
        if shared.is_none() {
            let trust = Trust::open(&config.tls, &History::default()).map_err(|error| explain(&error))?;
            let chains = trust.cas().into_iter().filter_map(|it| it.sibling_warning);
            trust.faults().iter().cloned().chain(chains).try_for_each(|fault| Err(explain(&fault)))?;
            let recorded = issued.advance_crls(&config.tls).map_err(|error| explain(&error))?;
            recorded.exposures().iter().try_for_each(|exposure| Err(explain(exposure)))?;
            warnings.extend(recorded.warnings().into_iter().chain(trust.delta_warnings()).map(named));
            shared = Some(trust);
        }
    }
    Ok((shared.ok_or("it has no node")?, warnings))
}

fn write_all(plan: &Plan, out: &Path, staging: &Path, issued: &mut IssuedCertificates) -> Result<String> {
    let ((trust, mut warnings), now_s) = (write_nodes(plan, out, staging, issued)?, UnixTime::now().as_secs() as i64);
    let mut expiries = Expiry::of_cas(&trust.cas(), now_s);
    for holder in requests::holders(plan).into_iter().filter(|_| !plan.sites.own_keys) {
        let credentials = Credentials::of(out, holder.name);
        let chain = credentials.chain().map_err(|error| format!("{error}\n{TO_REPLACE}"))?;
        let kind = if holder.is_node() { Kind::Node } else { Kind::Caller };
        expiries.extend(End::of(&chain).map(|end| Expiry::new(kind, holder.name, end, now_s)));
        let chain = issued::with_issuer(chain, plan.files.values())?;
        let added = issued.add(holder.name, &holder.identity, chain, &trust);
        added.map_err(|error| format!("{}: {error}\n{TO_REPLACE}", credentials.certificate.display()))?;
    }
    issued.update(&trust)?;
    issued.write(&staging.join(issued::DIRECTORY))?;
    own_keys::record_names(plan, out, staging)?;
    for caller in &plan.sites.callers {
        let (directory, credentials) = (staging.join("callers").join(&caller.name), Credentials::of(out, &caller.name));
        write(&directory.join("client.toml"), format!("{NOTICE}{}", plan.client_config(caller).to_toml()))?;
        write(&directory.join(plan::CLUSTER_CA), &plan.files[plan::CLUSTER_CA])?;
        if caller.subject.is_none() && !plan.sites.own_keys {
            credentials.copy_to(&directory.join("client"))?;
        }
    }
    let mut next = match &plan.target {
        Target::Package(package) => package::write(plan, package, out, staging),
        Target::Chart(chart) => chart::write(plan, chart, out, staging),
    }?;
    if plan.sites.own_keys {
        warnings.extend(own_keys::write_requests(plan, out, staging)?);
        next +=
            "\nA caller with a file request.toml runs 'alert-config request' on its directory, and has that signed.";
    }
    warnings.extend(expiries.into_iter().filter_map(|it| it.warning).chain(plan.warnings.clone()));
    Ok(String::from_iter(warnings.iter().map(|it| format!("Warning: {it}\n"))) + &next)
}

fn require(holds: bool, message: impl Into<String>) -> Result<()> {
    if holds { Ok(()) } else { Err(message.into().into()) }
}

fn read(path: &Path) -> Result<Vec<u8>> {
    Ok(fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?)
}

fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<()> {
    path.parent().into_iter().try_for_each(private_directory)?;
    Ok(write_private(path, content.as_ref())?)
}

/// Keeps the files that only `to` has.
fn move_into(from: &Path, to: &Path) -> Result<()> {
    if !to.is_dir() {
        return Ok(fs::rename(from, to).map_err(|error| format!("{}: {error}", to.display()))?);
    }
    for entry in from.read_dir()? {
        let name = entry?.file_name();
        move_into(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}

fn remove(directory: &Path) -> Result<()> {
    if directory.exists() {
        fs::remove_dir_all(directory).map_err(|error| format!("{}: {error}", directory.display()))?;
    }
    Ok(())
}
