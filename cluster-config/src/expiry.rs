//! The list of everything that expires. A node's checks and metrics, `alertd --check` and the generator all read it.

use rustls_pki_types::CertificateDer;
use x509_parser::time::ASN1Time;

use crate::{
    identity::{RecentCaller, expires_s, parse_certificate},
    tls::CaStatus,
};

const DAY_S: i64 = 24 * 3600;

/// What expires.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Kind {
    /// A node's certificate.
    Node,
    /// A caller's certificate.
    Caller,
    /// The certificate with which nodes call a partner's store or a live source.
    Source,
    /// A CA's certificate.
    Ca,
    /// A CRL, whose next update is due.
    Crl,
    /// An agreement.
    Agreement,
}

impl Kind {
    /// Its name in metrics and in the API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Caller => "caller",
            Self::Source => "source",
            Self::Ca => "ca",
            Self::Crl => "crl",
            Self::Agreement => "agreement",
        }
    }

    /// How long before the end the warning begins, for something that is valid for `lifetime_s`. An agreement brings
    /// its own warning.
    pub fn notice_s(self, lifetime_s: i64) -> i64 {
        match self {
            // A certificate for less than a day is renewed automatically.
            Self::Node | Self::Caller | Self::Source if lifetime_s >= DAY_S => 14 * DAY_S,
            Self::Ca => 60 * DAY_S,
            _ => 0,
        }
    }
}

/// One entry of the list.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Expiry {
    /// What it is.
    pub kind: Kind,
    /// The name of the node, caller, source, CA or agreement.
    pub name: String,
    /// In seconds since 1970.
    pub expires_s: i64,
    /// Set once somebody must act: a sentence with the remedy.
    pub warning: Option<String>,
}

/// The end of a certificate or CRL.
#[derive(Debug, Clone, Copy)]
pub(crate) struct End {
    pub expires_s: i64,
    pub lifetime_s: i64,
}

impl End {
    /// The earliest in a chain.
    pub fn of(chain: &[CertificateDer<'_>]) -> Option<Self> {
        let validity = parse_certificate(chain.first()?).ok()?.validity().clone();
        let lifetime_s = validity.not_after.timestamp() - validity.not_before.timestamp();
        Some(Self { expires_s: expires_s(chain).ok()?, lifetime_s })
    }
}

impl Expiry {
    pub(crate) fn new(kind: Kind, name: &str, End { expires_s, lifetime_s }: End, now_s: i64) -> Self {
        let (verb, at) = (if expires_s < now_s { "expired" } else { "expires" }, date(expires_s));
        let warning = (expires_s < now_s + kind.notice_s(lifetime_s)).then(|| match kind {
            Kind::Ca => format!("a certificate of the CA '{name}' {verb} at {at}; rotate the CA"),
            Kind::Crl => {
                format!("the CRL of the CA '{name}' was due for an update at {at}; install the current one and reload")
            }
            _ => format!("the certificate of the {} '{name}' {verb} at {at}; renew it", kind.name()),
        });
        Self { kind, name: name.into(), expires_s, warning }
    }

    /// An agreement, with the warning about its lapse.
    pub fn of_agreement(id: String, expires_s: i64, warning: Option<String>) -> Self {
        Self { kind: Kind::Agreement, name: id, expires_s, warning }
    }

    /// The certificates and the CRLs of these CAs.
    pub fn of_cas(cas: &[CaStatus], now_s: i64) -> Vec<Self> {
        let ends = cas.iter().flat_map(|ca| [(Kind::Ca, ca, ca.expires_s), (Kind::Crl, ca, ca.crl_next_update_s)]);
        ends.filter_map(|(kind, ca, end)| {
            Some(Self::new(kind, &ca.name, End { expires_s: end?, lifetime_s: 0 }, now_s))
        })
        .collect()
    }

    /// The certificates that these callers now use.
    pub fn of_callers(callers: &[RecentCaller], now_s: i64) -> Vec<Self> {
        let entry = |it: &RecentCaller| {
            let identity = it.identity.as_ref().filter(|_| it.is_current && it.expires_s >= now_s)?;
            let name = format!("{}/{}/{}", identity.country, identity.authority, identity.system);
            Some(Self::new(Kind::Caller, &name, End { expires_s: it.expires_s, lifetime_s: it.lifetime_s }, now_s))
        };
        callers.iter().filter_map(entry).collect()
    }

    /// True for a CA or CRL whose time has passed. That fails the check *trust*, and is more than a warning.
    pub fn breaks_trust(&self, now_s: i64) -> bool {
        matches!(self.kind, Kind::Ca | Kind::Crl) && self.expires_s < now_s
    }
}

fn date(time_s: i64) -> String {
    ASN1Time::from_timestamp(time_s).map_or(time_s.to_string(), |time| {
        let time = time.to_datetime();
        format!("{}T{:02}:{:02}:{:02}Z", time.date(), time.hour(), time.minute(), time.second())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_reported_from_its_notice_on() {
        let warns = |kind, lifetime_s, left_s: i64| {
            Expiry::new(kind, "a", End { expires_s: left_s, lifetime_s }, 0).warning.is_some()
        };
        for (kind, lifetime_s, notice_s) in [
            (Kind::Node, DAY_S, 14 * DAY_S),
            (Kind::Caller, 365 * DAY_S, 14 * DAY_S),
            (Kind::Source, 365 * DAY_S, 14 * DAY_S),
            (Kind::Node, 3600, 0),
            (Kind::Ca, 0, 60 * DAY_S),
            (Kind::Crl, 0, 0),
        ] {
            assert!(warns(kind, lifetime_s, notice_s - 1) && !warns(kind, lifetime_s, notice_s), "{kind:?}");
        }
        assert_eq!(date(DAY_S + 61), "1970-01-02T00:01:01Z");
    }

    #[test]
    fn the_alert_rules_give_the_same_notice() {
        let rules = include_str!("../deploy/prometheus-rules.yml");
        for (kind, selector) in
            [(Kind::Node, "=~\"node|source\""), (Kind::Source, "=~\"node|source\""), (Kind::Ca, "=\"ca\"")]
        {
            let days = kind.notice_s(DAY_S) / DAY_S;
            assert!(rules.contains(&format!("kind{selector}}} - time() < {days} * 86400")), "{kind:?}");
        }
    }
}
