//! The latest certificate with which each caller has called, so that its expiry is known on every node and after a restart.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::Outcome,
    context::Applied,
    family::{CALLER_CERTIFICATES, Family},
    view::scan_prefix,
    writer::Writer,
};
use crate::codec;

/// Beyond that, a new holder's certificate is known only to the nodes that it calls.
pub const HOLDERS_MAX: usize = 2048;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerCertificate {
    /// A hash of its identity and subject.
    pub holder: [u8; 32],
    pub issued_ms: u64,
    pub expires_ms: u64,
    /// In DER form, so that each node can check whether it still admits it.
    pub chain: Vec<Vec<u8>>,
}

impl CallerCertificate {
    /// True if it would be stored.
    pub fn is_news(&self, stored: &BTreeMap<[u8; 32], Self>) -> bool {
        stored.get(&self.holder).map_or(stored.len() < HOLDERS_MAX, |known| {
            (known.issued_ms, known.expires_ms) < (self.issued_ms, self.expires_ms)
        })
    }

    fn key(&self) -> Vec<u8> {
        [CALLER_CERTIFICATES, &self.holder].concat()
    }
}

/// By holder.
pub fn read_caller_certificates(view: &dyn View) -> Result<BTreeMap<[u8; 32], CallerCertificate>, ViewError> {
    let mut all = BTreeMap::new();
    scan_prefix(view, Family::Rules, CALLER_CERTIFICATES, |_, value| {
        let certificate: CallerCertificate = codec::decode(value)?;
        all.insert(certificate.holder, certificate);
        Ok(true)
    })?;
    Ok(all)
}

/// Deletes the expired certificates and those of the holders in `refused`, and then stores the news among `admitted`.
pub(super) fn note(writer: &mut Writer<'_>, admitted: &[CallerCertificate], refused: &[[u8; 32]]) -> Applied {
    let (mut stored, now_ms) = (read_caller_certificates(writer.view())?, writer.meta.time_ms);
    for (_, gone) in stored.extract_if(.., |holder, it| it.expires_ms <= now_ms || refused.contains(holder)) {
        writer.set(Family::Rules, gone.key(), None)?;
    }
    for certificate in admitted {
        if certificate.expires_ms > now_ms && certificate.is_news(&stored) {
            writer.set(Family::Rules, certificate.key(), Some(codec::encode(certificate)))?;
            stored.insert(certificate.holder, certificate.clone());
        }
    }
    Ok(writer.done_without_id(Outcome::Changed))
}
