//! The history of a node's trust files, so that a lost or bad file readmits nobody. `stored` has its format.

use std::{collections::BTreeMap, sync::Arc};

use rustls_pki_types::CertificateDer;

use super::{Crl, NameAndKey, parse};
use crate::identity::crl_order::{Version, Versions};

type Certificate = CertificateDer<'static>;

/// One fact of the history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Record {
    /// The version of the latest CRL of a scope. Release 0.3.0 stored nothing else.
    Latest { scope: String, version: Version },
    /// The content of that CRL.
    Crl(Arc<Crl>),
    /// The version of the latest CRL in one owner's files.
    Supplied { owner: String, scope: String, version: Version },
    /// A CA that was in a file, with the countries of a partner whose CA file that was.
    Ca { certificate: Certificate, countries: Vec<String> },
    /// Whether another entry revokes this trusted CA. `change` counts the changes, here and below.
    Revoked { ca: Certificate, change: u64, is_revoked: bool },
    /// The CAs that were last in force for a partner's entry.
    Partner { entry: String, change: u64, cas: Vec<Certificate> },
}

/// What a record is about. The history keeps one record of each.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Latest(String),
    Crl(String, NameAndKey),
    Supplied { owner: String, scope: String },
    Ca(Vec<u8>),
    Revoked(Vec<u8>),
    Partner(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct History(BTreeMap<Topic, Record>);

impl Record {
    fn topic(&self) -> Topic {
        match self {
            Self::Latest { scope, .. } => Topic::Latest(scope.clone()),
            Self::Crl(crl) => Topic::Crl(crl.scope.clone(), crl.signer.clone()),
            Self::Supplied { owner, scope, .. } => Topic::Supplied { owner: owner.clone(), scope: scope.clone() },
            Self::Ca { certificate, .. } => Topic::Ca(certificate.to_vec()),
            Self::Revoked { ca, .. } => Topic::Revoked(ca.to_vec()),
            Self::Partner { entry, .. } => Topic::Partner(entry.clone()),
        }
    }

    /// `other` has the same topic.
    fn is_before(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Latest { version: own, .. }, Self::Latest { version, .. })
            | (Self::Supplied { version: own, .. }, Self::Supplied { version, .. }) => own.is_before(version),
            (Self::Crl(own), Self::Crl(other)) => own.version.is_before(&other.version),
            (Self::Ca { countries: own, .. }, Self::Ca { countries, .. }) => own < countries,
            // Two entries with the same CA can disagree, and the revocation then wins.
            (Self::Revoked { change: own, is_revoked: was, .. }, Self::Revoked { change, is_revoked, .. }) => {
                (own, was) < (change, is_revoked)
            }
            (Self::Partner { change: own, .. }, Self::Partner { change, .. }) => own < change,
            _ => false,
        }
    }

    /// The records of a CRL that is in the files of `owners`.
    pub(super) fn of_crl(crl: &Arc<Crl>, owners: &[String]) -> Vec<Self> {
        let (scope, version) = (crl.scope.clone(), crl.version.clone());
        let supplied =
            |owner: &String| Self::Supplied { owner: owner.clone(), scope: scope.clone(), version: version.clone() };
        let mut records = Vec::from_iter(owners.iter().map(supplied));
        records.extend([Self::Latest { scope, version }, Self::Crl(crl.clone())]);
        records
    }

    /// `None` for a certificate that could not be read back.
    pub fn of_ca(ca: &[u8], countries: &[String]) -> Option<Self> {
        let certificate = Certificate::from(ca.to_vec());
        parse(&certificate).is_ok().then(|| Self::Ca { certificate, countries: countries.into() })
    }
}

/// Keeps the later record of each topic.
impl Extend<Record> for History {
    fn extend<T: IntoIterator<Item = Record>>(&mut self, records: T) {
        for record in records {
            let topic = record.topic();
            if self.0.get(&topic).is_none_or(|known| known.is_before(&record)) {
                self.0.insert(topic, record);
            }
        }
    }
}

impl History {
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.0.values()
    }

    /// The latest CRL of each scope.
    pub(super) fn crls(&self) -> impl Iterator<Item = Arc<Crl>> {
        self.records().filter_map(|it| if let Record::Crl(crl) = it { Some(crl.clone()) } else { None })
    }

    /// The latest version of each scope: in the files of one owner, or in all.
    pub(super) fn versions(&self, of_owner: Option<&String>) -> Versions {
        let version = |record: &Record| match record {
            Record::Latest { scope, version } if of_owner.is_none() => Some((scope.clone(), version.clone())),
            Record::Supplied { owner, scope, version } if of_owner == Some(owner) => {
                Some((scope.clone(), version.clone()))
            }
            _ => None,
        };
        self.records().filter_map(version).collect()
    }

    /// The CAs that were in a file. Those of a partner's CA file have its countries.
    pub fn cas(&self) -> impl Iterator<Item = (&Certificate, &[String])> {
        self.records().filter_map(|it| match it {
            Record::Ca { certificate, countries } => Some((certificate, &countries[..])),
            _ => None,
        })
    }

    /// The number of changes, and the state.
    fn revocation(&self, ca: &[u8]) -> (u64, bool) {
        match self.0.get(&Topic::Revoked(ca.into())) {
            Some(Record::Revoked { change, is_revoked, .. }) => (*change, *is_revoked),
            _ => (0, false),
        }
    }

    pub(super) fn is_revoked(&self, ca: &[u8]) -> bool {
        self.revocation(ca).1
    }

    /// `None` if the history says so already.
    pub(super) fn record_revoked(&self, ca: &[u8], is_revoked: bool) -> Option<Record> {
        let (changes, was_revoked) = self.revocation(ca);
        (is_revoked != was_revoked).then(|| Record::Revoked { ca: ca.to_vec().into(), change: changes + 1, is_revoked })
    }

    /// The ids of the partners' entries.
    pub fn partners(&self) -> impl Iterator<Item = &String> {
        self.records().filter_map(|it| if let Record::Partner { entry, .. } = it { Some(entry) } else { None })
    }

    /// The number of changes, and the CAs.
    fn partner(&self, entry: &str) -> (u64, &[Certificate]) {
        match self.0.get(&Topic::Partner(entry.into())) {
            Some(Record::Partner { change, cas, .. }) => (*change, cas),
            _ => (0, &[]),
        }
    }

    pub fn partner_cas(&self, entry: &str) -> Vec<Certificate> {
        self.partner(entry).1.into()
    }

    /// `None` if the history says so already.
    pub fn record_partner_cas(&self, entry: &str, mut cas: Vec<Certificate>) -> Option<Record> {
        cas.retain(|it| parse(it).is_ok());
        let (changes, known) = self.partner(entry);
        (cas != known).then(|| Record::Partner { entry: entry.into(), change: changes + 1, cas })
    }
}
