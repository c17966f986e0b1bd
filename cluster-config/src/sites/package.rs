//! Each node's options, systemd drop-in and install script for the Debian package, and the load balancer's file.

use std::{net::IpAddr, path::Path};

use super::{
    NOTICE, Result,
    description::{Node, Package},
    plan::Plan,
};
use crate::haproxy;

/// The path goes unquoted into a unit file and a list of mounts.
fn plain(path: &Path) -> Result<&str> {
    let is_plain = |it: &&str| it.chars().all(|it| it.is_ascii_alphanumeric() || "/._-".contains(it));
    let text = path.to_str().filter(is_plain).filter(|_| path.is_absolute() && path.file_name().is_some());
    Ok(text.ok_or_else(|| format!("{} must be an absolute path of letters, digits and /._-", path.display()))?)
}

impl Package {
    /// Those of the log, the state and the audit log. Nodes on loopback addresses share one machine.
    pub fn data_directories(&self, node: &Node) -> Result<[String; 3]> {
        let mut root = plain(&self.data_directory)?.trim_end_matches('/').to_owned();
        if node.host.parse().is_ok_and(|it: IpAddr| it.is_loopback()) {
            root = format!("{root}/{}", node.name);
        }
        Ok(["log", "state", "audit"].map(|name| format!("{root}/{name}")))
    }
}

/// The lines of `node.options`, apart from the mounts.
pub fn options(plan: &Plan) -> Vec<String> {
    let line = |(name, value): (&str, Option<String>)| match value {
        Some(value) => format!("--{name}={value}\n"),
        None => format!("--{name}\n"),
    };
    plan.options("tls").into_iter().chain([("rejoin", None)]).map(line).collect()
}

/// It leaves out the nodes at ports.
fn balancer_config(plan: &Plan, host: &str) -> String {
    let ports = |host: &str| haproxy::Ports { grpc: plan.address(host, 0), http: Some(plan.address(host, 5)) };
    let server =
        |it: &Node| haproxy::Server { name: it.name.clone(), ports: ports(&it.host), ops: plan.ops_address(it) };
    // Only on loopback is the balancer's own address certain to be one of its machine.
    let front = match host.parse::<IpAddr>() {
        Ok(ip) if ip.is_loopback() => ports(host),
        Ok(IpAddr::V6(_)) => ports("::"),
        _ => ports("*"),
    };
    haproxy::config(&front, &Vec::from_iter(plan.nodes.iter().filter(|it| !plan.is_at_port(it)).map(server)))
}

pub fn write(plan: &Plan, package: &Package, out: &Path, staging: &Path) -> Result<String> {
    let mounts = package.mounts.as_deref().unwrap_or(std::slice::from_ref(&package.data_directory));
    let mounts = mounts.iter().map(|it| plain(it)).collect::<Result<Vec<_>>>()?;
    let mut options = options(plan);
    options.extend((!mounts.is_empty()).then(|| format!("--require-mounts={}\n", mounts.join(","))));
    let variables =
        String::from_iter(plan.variables().iter().map(|(name, value)| format!("Environment={name}={value}\n")));

    let stores = ["store", "audit_store"].into_iter().filter_map(|key| plan.shared["backup"][key].as_str());
    let stores = stores.map(Path::new).filter(|it| it.is_absolute()).map(plain);
    // With the prefix, a store that is absent does not keep the node from starting.
    let stores =
        stores.map(|it| Ok(format!("ReadWritePaths=-{}\n", it?))).collect::<Result<std::collections::BTreeSet<_>>>()?;
    let unit = format!(
        "{NOTICE}[Unit]\nRequiresMountsFor={data} {}\n\n[Service]\nReadWritePaths={data}\n{}{variables}",
        mounts.join(" "),
        String::from_iter(stores),
        data = plain(&package.data_directory)?,
    );
    for node in &plan.nodes {
        let directory = staging.join("nodes").join(&node.name);
        super::write(&directory.join("node.options"), format!("{NOTICE}{}", options.concat()))?;
        super::write(&directory.join("sites.conf"), &unit)?;
        crate::dev_ca::write(&directory.join("install"), include_bytes!("install"), 0o700)?;
    }
    let mut next =
        format!("Copy each directory in {}/nodes to its machine, and run its script 'install' as root.", out.display());
    if let Some(host) = &plan.sites.load_balancer {
        super::write(&staging.join(haproxy::FILE), balancer_config(plan, host))?;
        next += &format!("\n{} is for the load balancer.", out.join(haproxy::FILE).display());
    }
    Ok(next)
}
