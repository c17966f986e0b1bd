//! Constraints between the fields of a node's configuration. Each validation error is one sentence that says what to
//! do.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    path::Path,
};

use super::{ClientCa, NodeConfig, RaftTimes};
use crate::{
    address::{host_and_port, is_loopback},
    fault::Fault,
    identity::{is_country, is_name, roles},
    settings::Section,
    tls::deny_faults,
};

pub(super) fn faults_of(config: &NodeConfig) -> Vec<Fault> {
    let mut faults = Vec::new();
    bounds(config, &mut faults);
    names(config, &mut faults);
    addresses(config, &mut faults);
    cluster(config, &mut faults);
    directories(config, &mut faults);
    config.backup.validate(&mut faults);
    timers(config, &mut faults);
    tls(config, &mut faults);
    super::live_source::validate(&config.tls, &mut faults);
    if config.log.filter.trim().is_empty() {
        faults.push(Fault::at("log.filter", "is empty; use 'info', or 'error' for the least output"));
    }
    faults
}

fn bounds(config: &NodeConfig, faults: &mut Vec<Fault>) {
    config.node.check_bounds("node", faults);
    config.storage.check_bounds("storage", faults);
    config.raft.check_bounds("raft", faults);
    config.limits.check_bounds("limits", faults);
    config.policy.check_bounds("policy", faults);
}

fn names(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let preferred = config.cluster.preferred_data_centres.iter();
    let own = [
        ("node.cluster_id", &config.node.cluster_id, false),
        ("node.name", &config.node.name, true),
        ("node.data_centre", &config.node.data_centre, false),
    ];
    for (path, text, dots) in
        own.into_iter().chain(preferred.map(|name| ("cluster.preferred_data_centres", name, false)))
    {
        let fits = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == '-';
        if text.is_empty() || text.len() > 63 || !text.chars().all(|letter| fits(letter) || (dots && letter == '.')) {
            let dots = if dots { ", dots" } else { "" };
            let message = format!("'{text}' is not 1 to 63 lower-case letters, digits{dots} and hyphens");
            faults.push(Fault::at(path, message));
        }
    }
}

fn addresses(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let listen = &config.listen;
    let mut taken: BTreeMap<SocketAddr, &str> = BTreeMap::new();
    let ops = listen.ops.parse().ok();
    if ops.is_none() {
        faults.extend(host_and_port(&listen.ops).err().map(|message| Fault::at("listen.ops", message)));
    }
    let all = [
        ("listen.client", Some(listen.client)),
        ("listen.raft", Some(listen.raft)),
        ("listen.ops", ops),
        ("listen.http", listen.http),
    ];
    for (path, address) in all.into_iter().filter_map(|(path, address)| Some((path, address?))) {
        if address.port() == 0 {
            faults.push(Fault::at(path, "port 0 would change at each start; set a fixed port"));
        } else if let Some(other) = taken.insert(address, path) {
            faults.push(Fault::at(path, format!("{address} is already used by {other}")));
        }
    }
    for (path, advertised, listened) in [
        ("advertise.client", &config.advertise.client, listen.client),
        ("advertise.raft", &config.advertise.raft, listen.raft),
    ] {
        match advertised {
            Some(address) => faults.extend(host_and_port(address).err().map(|message| Fault::at(path, message))),
            None if listened.ip().is_unspecified() => {
                let message = format!("is required, because the listen address {listened} is a wildcard");
                faults.push(Fault::at(path, message));
            }
            None => {}
        }
    }
}

fn cluster(config: &NodeConfig, faults: &mut Vec<Fault>) {
    const PATH: &str = "cluster.initial_members";
    config.cluster.check_bounds("cluster", faults);
    let members = &config.cluster.initial_members;
    if members.len() == 1 {
        let message = "needs at least two addresses, because a single node cannot tell a first start from a lost disk; \
                       form a one-node cluster with 'alertd init'";
        faults.push(Fault::at(PATH, message));
    }
    for (index, address) in config.cluster.addresses().enumerate() {
        let message = match host_and_port(address) {
            Err(message) => message,
            Ok(_) if config.cluster.addresses().take(index).any(|it| it == address) => {
                format!("{address} is listed twice")
            }
            Ok((host, _)) if config.tls.plaintext && !is_loopback(host) => {
                format!("{host} is not a loopback address, which tls.plaintext = true requires")
            }
            Ok(_) => continue,
        };
        faults.push(Fault::at(if index < members.len() { PATH } else { "cluster.other_members" }, message));
    }
}

fn directories(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let storage = &config.storage;
    let all: [(&str, &Path); 3] = [
        ("storage.log_directory", &storage.log_directory),
        ("storage.state_directory", &storage.state_directory),
        ("storage.audit_directory", &storage.audit_directory),
    ];
    for (index, (path, directory)) in all.iter().enumerate() {
        if directory.as_os_str().is_empty() {
            faults.push(Fault::at(*path, "is empty; name a directory"));
            continue;
        }
        for (other_path, other) in all[..index].iter().filter(|(_, other)| !other.as_os_str().is_empty()) {
            if directory.starts_with(other) || other.starts_with(directory) {
                let message = format!(
                    "{} and {} of {other_path} are the same or nested; use separate directories",
                    directory.display(),
                    other.display()
                );
                faults.push(Fault::at(*path, message));
            }
        }
    }
}

fn timers(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let RaftTimes { heartbeat, election_timeout_min: shortest, election_timeout_max: longest, leader_timeout } =
        config.raft_times();
    if shortest * 4 > longest {
        let message = format!("{shortest:?} is more than a quarter of the maximum election timeout ({longest:?})");
        faults.push(Fault::at("raft.election_timeout_min_ms", message));
    }
    if heartbeat * 2 > shortest {
        let message = format!("{heartbeat:?} is more than half of the minimum election timeout ({shortest:?})");
        faults.push(Fault::at("raft.heartbeat_ms", message));
    }
    if config.raft.leader_timeout_ms.is_some() && !(heartbeat * 3..=longest).contains(&leader_timeout) {
        let message = format!(
            "{leader_timeout:?} must be from three heartbeats ({heartbeat:?} each) to the maximum election timeout \
             ({longest:?})"
        );
        faults.push(Fault::at("raft.leader_timeout_ms", message));
    }
    let round_trip = std::time::Duration::from_millis(config.raft.round_trip_ms);
    if round_trip * 5 > longest {
        let message = format!("{longest:?} is less than five round trips ({round_trip:?} each)");
        faults.push(Fault::at("raft.election_timeout_max_ms", message));
    }
}

fn tls(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let tls = &config.tls;
    let files = [
        ("tls.certificate", tls.certificate.is_some()),
        ("tls.key", tls.key.is_some()),
        ("tls.cluster_ca", tls.cluster_ca.is_some()),
        ("tls.token_key", tls.token_key.is_some()),
        ("tls.client_cas", !tls.client_cas.is_empty()),
        ("tls.cluster_crl", tls.cluster_crl.is_some()),
        ("tls.cluster_deny_serials", tls.cluster_deny_serials.is_some()),
        ("tls.cluster_identities", tls.cluster_identities.is_some()),
    ];
    if tls.plaintext {
        for (path, _) in files.iter().filter(|(_, set)| *set) {
            faults.push(Fault::at(*path, "cannot be used with tls.plaintext = true; remove one of the two"));
        }
        if config.listen.http.is_some() {
            faults.push(Fault::at("listen.http", "cannot be used with tls.plaintext = true; remove one of the two"));
        }
        plaintext_addresses(config, faults);
    } else {
        for (path, _) in files[..4].iter().filter(|(_, set)| !set) {
            faults.push(Fault::at(*path, "is missing (for development on loopback: tls.plaintext = true)"));
        }
    }
    let mut paths = BTreeSet::new();
    for (index, authority) in tls.client_cas.iter().enumerate() {
        let path = format!("tls.client_cas[{index}]");
        if tls.cluster_ca.as_ref() == Some(&authority.path) && !(tls.names_nodes() && authority.is_national()) {
            let message = "is the cluster CA, which is for nodes and operators only; national callers can share it \
                           if tls.cluster_identities has a rule for each node";
            faults.push(Fault::at(format!("{path}.path"), message));
        }
        if !paths.insert(&authority.path) {
            let message = format!("{} is listed twice; merge the two entries", authority.path.display());
            faults.push(Fault::at(format!("{path}.path"), message));
        }
        client_ca(&path, authority, tls.home_country().unwrap_or(roles::HOME_COUNTRY), faults);
    }
    faults.extend(deny_faults(&tls.deny_serials));
    super::ca_validate::check(tls, faults);
}

fn plaintext_addresses(config: &NodeConfig, faults: &mut Vec<Fault>) {
    let listen = &config.listen;
    for (path, address) in [
        ("listen.client", listen.client.to_string()),
        ("listen.raft", listen.raft.to_string()),
        ("listen.ops", listen.ops.clone()),
    ] {
        if host_and_port(&address).is_ok_and(|(host, _)| !is_loopback(host)) {
            let message = format!("{address} is not a loopback address, which tls.plaintext = true requires");
            faults.push(Fault::at(path, message));
        }
    }
    for (path, address) in [("advertise.client", &config.advertise.client), ("advertise.raft", &config.advertise.raft)]
    {
        let Some(Ok((host, _))) = address.as_deref().map(host_and_port) else { continue };
        if !is_loopback(host) {
            let message = format!("{host} is not a loopback address, which tls.plaintext = true requires");
            faults.push(Fault::at(path, message));
        }
    }
}

/// One authority vouches for one kind of caller: national systems, or partners. A mixture would let the
/// authority of a partner give out national roles, covert alerts included.
fn client_ca(path: &str, authority: &ClientCa, home: &str, faults: &mut Vec<Fault>) {
    for (name, list) in [("countries", &authority.countries), ("roles", &authority.roles)] {
        if list.is_empty() {
            faults.push(Fault::at(format!("{path}.{name}"), "is empty; list at least one value"));
        }
    }
    for country in authority.countries.iter().filter(|country| !is_country(country)) {
        let message = format!("'{country}' is not a code of 1 to 3 capital letters");
        faults.push(Fault::at(format!("{path}.countries"), message));
    }
    for name in authority.authorities.iter().flatten().filter(|name| !is_name(name)) {
        let message = format!("'{name}' is not 1 to 64 letters, digits, dots, hyphens and underscores");
        faults.push(Fault::at(format!("{path}.authorities"), message));
    }
    for role in &authority.roles {
        let message = match role.as_str() {
            roles::NODE | roles::OPERATOR => {
                format!("'{role}' can be granted only by the cluster CA")
            }
            roles::PARTNER if authority.countries.iter().any(|country| country == home) => {
                format!("'{role}' is for other countries; give {home} an entry of its own")
            }
            roles::PARTNER => continue,
            known if roles::KNOWN.contains(&known) => match authority.countries.iter().find(|country| *country != home)
            {
                Some(country) => format!("'{role}' is for {home} only, but {country} is listed"),
                None => continue,
            },
            _ => format!("'{role}' is not a role; the roles are {}", roles::KNOWN.join(", ")),
        };
        faults.push(Fault::at(format!("{path}.roles"), message));
    }
}
