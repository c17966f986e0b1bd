//! Finds the mistakes in a description that the validation of each node's configuration would miss.

use std::{collections::BTreeSet, net::IpAddr};

use super::{
    Result,
    description::{Caller, Sites, Target},
    plan::Plan,
    require,
};
use crate::identity::{REJOIN_ID_STEP, is_name, roles};

fn require_distinct(what: &str, mut values: impl Iterator<Item = String>) -> Result<()> {
    let mut seen = BTreeSet::new();
    values.try_for_each(|it| require(seen.insert(it.to_lowercase()), format!("the {what} {it} is used twice")))
}

impl Plan {
    pub fn check(&self) -> Result<()> {
        let (nodes, callers) = (self.nodes.iter(), self.sites.callers.iter());
        require(nodes.clone().filter(|it| !it.read_replica).count() >= 3, "it needs at least three voters")?;
        if let Target::Chart(it) = &self.target {
            require(
                [3, 5, 7].contains(&it.voters) && it.read_replicas <= 50,
                "the chart takes 3, 5 or 7 voters, and at most 50 read replicas",
            )?;
        }
        require(nodes.clone().all(|it| it.id < REJOIN_ID_STEP), format!("node ids must be below {REJOIN_ID_STEP}"))?;
        require_distinct("node id", nodes.clone().map(|it| it.id.to_string()))?;
        let hosts = nodes.clone().map(|it| it.host.clone()).chain(self.sites.load_balancer.clone());
        for host in hosts.clone() {
            let is_host = host.parse::<IpAddr>().is_ok() || host.split('.').all(is_name);
            require(is_host, format!("'{host}' is not a host name or an IP address"))?;
        }
        require_distinct("host", hosts)?;
        // HAProxy does not start if the name of a check's own address does not resolve.
        let is_address = |host: &String| host.parse::<IpAddr>().is_ok();
        require(
            self.sites.load_balancer.is_none() || nodes.clone().flat_map(|it| &it.ops_host).all(is_address),
            "with a load_balancer, each ops_host must be an IP address",
        )?;
        require(self.sites.country != "UK", "country: the code of the United Kingdom is GB")?;
        let names = nodes.map(|it| &*it.name).chain(callers.clone().map(|it| &*it.name));
        require_distinct("name", names.chain(["token"]).map(String::from))?;
        require(callers.clone().any(|it| it.role == roles::OPERATOR), "callers: none has the role operator")?;
        for caller in callers {
            let require = |holds, message: &str| require(holds, format!("the caller '{}' {message}", caller.name));
            let (is_partner, has_own_ca) =
                (caller.role == roles::PARTNER, caller.ca.iter().any(|it| *it != self.sites.ca));
            require(
                is_name(&caller.name) && !caller.name.contains('.'),
                "needs a name of letters, digits and hyphens",
            )?;
            require(
                is_partner == (caller.country != self.sites.country),
                "needs the role partner and another country, or neither",
            )?;
            if let (Some(site), Target::Package(_)) = (&caller.site, &self.target) {
                require(
                    self.nodes.iter().any(|it| it.site == *site),
                    &format!("has the site '{site}', which has no node"),
                )?;
            }
            require(!is_partner || has_own_ca, "is a partner, and needs its own ca")?;
            require(caller.role != roles::OPERATOR || !has_own_ca, "is an operator, and must use the cluster's ca")?;
            require(has_own_ca || caller.crl.is_none(), "uses the cluster's ca; set crl beside that")?;
            let remedy = "uses the cluster's ca; set settings.tls.cluster_deny_serials instead of deny_serials";
            require(has_own_ca || caller.deny_serials.is_none(), remedy)?;
            // Otherwise the removal of one caller would undo the revocations of all.
            for other in self.sites.callers.iter().filter(|it| has_own_ca && it.ca == caller.ca) {
                let is_same = (&other.crl, &other.deny_serials) == (&caller.crl, &caller.deny_serials);
                require(
                    is_same,
                    &format!("shares its ca with '{}'; give both the same crl and deny_serials", other.name),
                )?;
            }
        }
        let is_chart = matches!(self.target, Target::Chart(_));
        require(!(self.sites.own_keys && is_chart), "own_keys is for the package; with the chart, use cert-manager")?;
        for role in self.sites.added_callers.iter().flat_map(|it| &it.roles) {
            require(
                role != roles::NODE && roles::KNOWN.contains(&&**role),
                format!("added_callers: unknown role '{role}'"),
            )?;
        }
        for value in self.sites.proxy.iter().chain(&self.sites.no_proxy) {
            // They go unquoted into a unit file, which every user can read.
            let is_plain = value.chars().all(|it| it.is_ascii_alphanumeric() || ".,:/[]*_-".contains(it));
            require(is_plain, "proxy and no_proxy take only addresses, without spaces or a password")?;
        }
        let is_url = |it: &String| it.starts_with("http://") || it.starts_with("https://");
        require(self.sites.proxy.as_ref().is_none_or(is_url), "proxy must be an http:// or https:// URL")?;
        require(self.sites.proxy.is_some() || self.sites.no_proxy.is_none(), "no_proxy needs a proxy")?;
        check_groups(&self.sites)
    }
}

/// A caller's `subject` must not capture the certificates of a narrower one.
fn check_groups(sites: &Sites) -> Result<()> {
    let ca = |it: &Caller| it.ca.as_ref().unwrap_or(&sites.ca).clone();
    let mut groups = Vec::from_iter(sites.callers.iter().filter_map(|it| Some((it, it.subject.as_ref()?))));
    // The order in which a node tries their rules.
    groups.sort_by_key(|it| it.0.role != roles::OPERATOR);
    for (place, (group, subject)) in groups.iter().enumerate() {
        let (name, matches) = (&group.name, |attributes: &[String]| subject.iter().all(|it| attributes.contains(it)));
        for (other, attributes) in groups[place + 1..].iter().filter(|it| ca(it.0) == ca(group)) {
            let remedy = if group.role == roles::OPERATOR { "narrow it" } else { "list the narrower one first" };
            require(!matches(attributes), format!("the subject of '{name}' also matches '{}'; {remedy}", other.name))?;
        }
    }
    Ok(())
}
