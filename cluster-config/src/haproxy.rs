//! Writes HAProxy's configuration for a cluster.

use crate::host_and_port;

/// The name of the file.
pub const FILE: &str = "haproxy.cfg";

const DEFAULTS: &str = "\
# HAProxy in front of an alert store. alert-config wrote this file.
defaults
    # The nodes check each caller's certificate, so TLS must pass through.
    mode tcp
    balance leastconn
    # A node that is unready or stopping responds with 404. It gets no new connections, and its calls finish.
    option httpchk GET /readyz?accept=fresh&unready=404
    http-check disable-on-404
    # A node that does not respond loses its connections within 7 s.
    timeout check 1500ms
    # Names are resolved at a start or reload. A node whose name does not resolve is left out until the next one.
    default-server init-addr libc,none inter 1s fastinter 500ms fall 3 on-marked-down shutdown-sessions
    # Until a dead node fails its checks, each of its new connections moves to another node.
    retries 3
    option redispatch 1
    timeout connect 2s
    # A node closes an idle HTTP connection after 75 s, and pings a gRPC connection every 20 s.
    timeout client 90s
    timeout server 90s
";

/// A port of the balancer or of a node, as HOST:PORT.
#[derive(Debug, Clone)]
pub struct Ports {
    /// The client port.
    pub grpc: String,
    /// That of the HTTP API, if it is served.
    pub http: Option<String>,
}

/// A node behind the balancer.
#[derive(Debug, Clone)]
pub struct Server {
    /// The node's name.
    pub name: String,
    /// Where callers reach it.
    pub ports: Ports,
    /// Its ops port, as HOST:PORT.
    pub ops: String,
}

/// The whole file.
pub fn config(front: &Ports, servers: &[Server]) -> String {
    DEFAULTS.to_owned() + &sections(front, servers, true)
}

/// The sections after `defaults`, without those for stale nodes.
pub fn listeners(front: &Ports, servers: &[Server]) -> String {
    sections(front, servers, false)
}

fn sections(front: &Ports, servers: &[Server], with_stale: bool) -> String {
    let section = |section: &str, port: fn(&Ports) -> Option<&String>| {
        let line = |Server { name, ports, ops }: &Server| {
            let (address, (check_host, check_port)) = (port(ports)?, host_and_port(ops).ok()?);
            let is_elsewhere = host_and_port(address).is_ok_and(|(host, _)| host != check_host);
            let check_host = if is_elsewhere { format!(" addr {}", ops.rsplit_once(':')?.0) } else { String::new() };
            Some(format!("    server {name} {address} check{check_host} port {check_port}\n"))
        };
        let lines = String::from_iter(servers.iter().filter_map(line));
        let bind = port(front).filter(|_| !lines.is_empty());
        let Some(bind) = bind else { return String::new() };
        if !with_stale {
            return format!("\nlisten {section}\n    bind {bind}\n{lines}");
        }
        format!(
            "\nlisten {section}\n    bind {bind}\n    use_backend {section}-stale if {{ nbsrv({section}) eq 0 }}\n{lines}\n\
             # Used only while no node is fresh.\n\
             backend {section}-stale\n    option httpchk GET /readyz?accept=stale&unready=404\n    \
             http-check disable-on-404\n{lines}"
        )
    };
    section("grpc", |it| Some(&it.grpc)) + &section("http", |it| it.http.as_ref())
}
