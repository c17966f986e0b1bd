//! `alert-config`: sample files, checks, and development clusters.
//!
//! Data goes to standard output and messages to standard error. Exit codes: 0 success, 1 invalid input or failure, 2
//! wrong arguments.

use std::{path::PathBuf, process::ExitCode};

use alert_cluster_config::{
    ClientConfig, Config, NodeConfig, build_info,
    dev_ca::{DevCa, Holder},
    dev_cluster::DevCluster,
    identity::roles,
    sample, signing_request,
    sites::{
        self,
        rehearsal::{Options, Rehearsal},
    },
};
use clap::{Parser, Subcommand, ValueEnum};

/// Prints and validates configuration, and generates the files of production and development clusters.
#[derive(Parser)]
#[command(version = build_info::version_and_commit())]
struct Arguments {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Prints a sample file with every field explained.
    Sample { kind: Kind },
    /// Validates a configuration file and reports every error.
    Check { kind: Kind, file: PathBuf },
    /// Turns a description of the sites into keys, signing requests and configuration. Run it again once the requests
    /// are signed, and after each change. 'alert-config sample sites' prints a description.
    Generate {
        /// The description (TOML).
        file: PathBuf,
        /// Directory to write to. Existing keys and certificates are kept.
        #[arg(long)]
        out: PathBuf,
        /// Sign the requests for a year with this private key of a CA (PKCS#8). May be repeated.
        #[arg(long, value_name = "FILE")]
        sign_with: Vec<PathBuf>,
    },
    /// Writes the private key and the signing request of a node or caller, on its own machine. Run it again to renew.
    Request {
        /// The holder's directory, which has a file request.toml.
        directory: PathBuf,
        /// Request the certificate for a new key. The present key stays in use until you move the new one in place.
        #[arg(long)]
        new_key: bool,
    },
    /// Issues one development certificate (NAME.pem and NAME.key). Creates the CA if it does not exist.
    DevCerts {
        /// Directory to write to.
        #[arg(long)]
        out: PathBuf,
        /// Name of the issuing certificate authority: CA.pem and CA.key in the directory.
        #[arg(long)]
        ca: String,
        /// node, operator, bureau, search, search-open, partner, auditor, policy or subject-access.
        #[arg(long)]
        role: String,
        /// Code of the country or organisation.
        #[arg(long, default_value = "GB")]
        country: String,
        /// The cluster's own country.
        #[arg(long, default_value = roles::HOME_COUNTRY)]
        home_country: String,
        /// The holder's authority (O in the subject), for example nca.
        #[arg(long)]
        authority: String,
        /// Name of the system or node, and of the files.
        #[arg(long)]
        name: String,
        /// Node id; required for the role node.
        #[arg(long)]
        node_id: Option<u64>,
        /// IP address or host name at which the holder is reached; may be repeated.
        #[arg(long = "host")]
        hosts: Vec<String>,
    },
    /// Writes the certificates and configuration of a cluster on this machine's loopback addresses.
    DevCluster {
        /// Directory to write to.
        #[arg(long)]
        out: PathBuf,
        /// Number of nodes.
        #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=99))]
        nodes: u64,
        /// First port. Each node uses three consecutive ports, and the next node starts ten higher.
        #[arg(long, default_value_t = 7100, value_parser = clap::value_parser!(u16).range(1024..=64000))]
        base_port: u16,
        /// Data centres, assigned to the nodes round-robin.
        #[arg(long, value_delimiter = ',', default_value = "lon,man,edi")]
        data_centres: Vec<String>,
        /// The cluster's own country.
        #[arg(long, default_value = roles::HOME_COUNTRY)]
        home_country: String,
        /// Country codes of the partners.
        #[arg(long, value_delimiter = ',', default_value = "FR", default_value_if("home_country", "FR", "GB"))]
        partners: Vec<String>,
        /// List all nodes in cluster.initial_members, so that they form the cluster when they start.
        #[arg(long)]
        self_forming: bool,
        /// Also serve the HTTP/JSON API on each node, five ports above its first port.
        #[arg(long)]
        http: bool,
        /// Use ordinary certificates and identity rules, as 'generate' does. Operators can then add callers.
        #[arg(long)]
        generated: bool,
    },
}

#[derive(Clone, Copy, ValueEnum)]
enum Kind {
    Node,
    Client,
    Sites,
}

fn main() -> ExitCode {
    alert_cluster_config::record_commit!();
    alert_cluster_config::manual::write_if_asked::<Arguments>("alert-config");
    match run(Arguments::parse().verb) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn run(verb: Verb) -> Result<(), Box<dyn std::error::Error>> {
    match verb {
        Verb::Sample { kind: Kind::Node } => print!("{}", sample::of::<NodeConfig>()),
        Verb::Sample { kind: Kind::Client } => print!("{}", sample::of::<ClientConfig>()),
        Verb::Sample { kind: Kind::Sites } => print!("{}", sites::SAMPLE),
        Verb::Generate { file, out, sign_with } => eprintln!("{}", sites::generate_and_sign(&file, &out, &sign_with)?),
        Verb::Request { directory, new_key } => eprintln!("{}", signing_request::write(&directory, new_key)?),
        Verb::Check { kind, file } => {
            check(kind, &file)?;
            eprintln!("{}: the configuration is valid", file.display());
        }
        Verb::DevCerts { out, ca, role, country, home_country, authority, name, node_id, hosts } => {
            if let Some(wrong) = wrong_holder(&role, &country, &home_country, node_id, &hosts) {
                return Err(wrong.into());
            }
            let issuer = DevCa::open_or_create(&out, &ca)?;
            let holder = Holder { node_id, hosts, ..Holder::client(&role, &country, &authority, &name) };
            let (certificate, key) = issuer.issue(&holder)?.write(&out, &name)?;
            println!("{}\n{}", certificate.display(), key.display());
        }
        Verb::DevCluster {
            out,
            nodes,
            base_port,
            data_centres,
            home_country,
            partners,
            self_forming,
            http,
            generated,
        } => {
            let mut cluster =
                DevCluster { partners, http, ..DevCluster::on_loopback(&out, nodes, &data_centres, base_port) };
            if self_forming {
                cluster.initial_members = cluster.nodes.iter().map(|node| node.raft.to_string()).collect();
            }
            if home_country != roles::HOME_COUNTRY {
                cluster.cluster_id = format!("dev-{}", home_country.to_lowercase());
            }
            let files = match generated {
                true => Rehearsal::new(&cluster, &home_country, Options::CallerRoles)?.write()?,
                false => cluster.write_for(&home_country)?,
            };
            for path in files.nodes.iter().filter(|_| !generated) {
                std::fs::write(path.with_extension("options"), alert_cluster_config::dev_cluster::LOADED)?;
            }
            for path in files.nodes.iter().chain(files.clients.iter().map(|(_, path)| path)) {
                println!("{}", path.display());
            }
        }
    }
    Ok(())
}

/// What no node would take for anybody's certificate.
fn wrong_holder(role: &str, country: &str, home: &str, node_id: Option<u64>, hosts: &[String]) -> Option<String> {
    let is_home = country == home;
    if !roles::KNOWN.contains(&role) {
        Some(format!("--role {role}: must be one of {}", roles::KNOWN.join(", ")))
    } else if country.len() != 2 || !country.bytes().all(|letter| letter.is_ascii_uppercase()) {
        Some(format!("--country {country}: must be two capital letters, for example GB"))
    } else if is_home == (role == roles::PARTNER) {
        Some(format!("--role {role} --country {country}: partners must not be {home}; all other roles must be {home}"))
    } else if (role == roles::NODE) != node_id.is_some() {
        Some("--node-id: required for the role node, and not allowed for other roles".to_owned())
    } else if role == roles::NODE && hosts.is_empty() {
        Some("--host: at least one is required for the role node".to_owned())
    } else {
        None
    }
}

fn check(kind: Kind, file: &std::path::Path) -> Result<(), Box<dyn std::error::Error>> {
    match kind {
        Kind::Node => Ok(NodeConfig::load(file).map(drop)?),
        Kind::Client => Ok(ClientConfig::load(file).map(drop)?),
        Kind::Sites => sites::check(file),
    }
}
