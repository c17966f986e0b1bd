//! The values and secrets of the Helm chart, in JSON, which Helm and kubectl read as YAML.

use std::{
    collections::BTreeMap,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    path::Path,
};

use data_encoding::BASE64;
use serde_json::{Value, json};

use super::{
    Result,
    description::Chart,
    plan::{OFFICER_POLICY, Plan},
    read,
    requests::Credentials,
};

/// Where the chart mounts the secret with the shared files.
const TRUST: &str = "/etc/trust";

pub fn write(plan: &Plan, chart: &Chart, out: &Path, staging: &Path) -> Result<String> {
    let Chart { release, namespace, voters, read_replicas, cluster_domain } = chart;
    let moved = |text: String, name| text.replace(&format!("\"tls/{name}\""), &format!("\"{TRUST}/{name}\""));
    let mut config: Value = serde_json::from_str(&plan.files.keys().fold(serde_json::to_string(&plan.shared)?, moved))?;
    config["listen"]["http"] = plan.address("0.0.0.0", 5).into();
    let variables = plan.options(TRUST).into_iter().map(|(name, value)| {
        (format!("ALERTD_{}", name.to_uppercase().replace('-', "_")), value.unwrap_or("true".into()))
    });
    let variables = variables.chain(plan.variables().into_iter().map(|(name, value)| (name.into(), value)));
    // A node reads these files only when it starts.
    let policy = plan.files.iter().filter(|(name, _)| *name == OFFICER_POLICY || name.starts_with("provider-"));
    let checksum = BuildHasherDefault::<DefaultHasher>::new().hash_one(Vec::from_iter(policy));
    let values = json!({
        "voters": voters,
        "readReplicas": read_replicas,
        "clusterDomain": cluster_domain,
        "rejoin": true,
        "podAnnotations": { "checksum/officer-policy": format!("{checksum:#x}") },
        "clientService": { "enabled": plan.sites.load_balancer.is_some() },
        // A map, because Helm replaces a list such as `env` with that of a later file.
        "variables": BTreeMap::from_iter(variables),
        "config": config,
    });
    let secret = |name: String, files: &BTreeMap<String, Vec<u8>>| {
        let data = BTreeMap::from_iter(files.iter().map(|(name, bytes)| (name, BASE64.encode(bytes))));
        let metadata = json!({ "name": name, "namespace": namespace });
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data })
    };
    let mut items = vec![secret(format!("{release}-trust"), &plan.files)];
    for node in &plan.nodes {
        let Credentials { key, certificate } = Credentials::of(out, &node.name);
        let files = [("tls.crt".into(), read(&certificate)?), ("tls.key".into(), read(&key)?)];
        items.push(secret(format!("{}-tls", node.name), &files.into()));
    }
    let secrets = json!({ "apiVersion": "v1", "kind": "List", "items": items });
    super::write(&staging.join("chart/values.json"), format!("{values:#}\n"))?;
    super::write(&staging.join("chart/secrets.json"), format!("{secrets:#}\n"))?;
    super::remove(&staging.join("nodes"))?;
    Ok(format!(
        "Install or update the cluster:\n  kubectl apply --server-side --filename {0}/chart/secrets.json\n  \
         helm upgrade --install {release} CHART --namespace {namespace} --values {0}/chart/values.json,values.yaml\n\
         Your values.yaml names the image and the storage classes; see docs/kubernetes.md.",
        out.display()
    ))
}
