//! Tracks which CAs belong to each partner, for PKIs in which several countries share a root.
//!
//! The first entry that a chain leads to decides. So a partner's bad file must neither release its own CA to a later
//! entry, nor claim a CA above it.

use rustls_pki_types::CertificateDer;

use super::{Ca, ClientCas, Files, Named, name_of};
use crate::{
    identity::{Anchor, Binding, History, Revocations, is_above},
    node::{ClientCa, TlsSection},
};

fn id_prefix(entry: &ClientCa) -> String {
    entry.countries.join(",") + " "
}

/// A path can be relative, so it is no part of the id. Entries with the same id share a record.
fn id_of(entry: &ClientCa) -> String {
    id_prefix(entry) + &name_of(entry)
}

/// Stands in for a dropped partner, whose CA may be subordinate to that of another entry.
pub(super) fn closed_anchor(entry: &ClientCa, cas: &[CertificateDer<'_>]) -> Option<Anchor> {
    let nobody = Binding { roles: [].into(), countries: None, authorities: None };
    let (mut anchor, mut revocations) = (Anchor::new(name_of(entry), cas, nobody).ok()?, Revocations::default());
    for serial in entry.deny_serials.iter().flatten() {
        // This fails only for an issuer that is not among `cas`.
        revocations.deny(serial, cas).ok();
    }
    anchor.is_closed = true;
    Some(anchor.with_revocations(revocations))
}

impl ClientCas {
    /// The partners whose file now holds a CA above their earlier one that another country trusts, with the reason.
    pub(super) fn partners_widened(&self, history: &History) -> Vec<(&ClientCa, String)> {
        let is_widened = |entry: &ClientCa, ca: &CertificateDer<'_>| {
            let earlier = history.partner_cas(&id_of(entry));
            // An earlier chain file stays accepted.
            let mut highest = earlier.iter().filter(|it| !earlier.iter().any(|other| is_above(other, it)));
            let mut others = self.loaded.iter().zip(&self.combined).filter(|it| it.0.0.countries != entry.countries);
            highest.any(|it| is_above(ca, it)) && others.any(|it| it.1.revocations.trusts(ca))
        };
        let reason = "now holds a CA above the earlier one, which would lock out another country's holders; keep only \
                      the partner's own CA, or give the file a new name to confirm the change";
        let partners = self.loaded.iter().filter(|it| !it.0.is_national());
        partners
            .filter(|(entry, ca)| ca.certificates.iter().any(|it| is_widened(entry, it)))
            .map(|(entry, _)| (entry, Named::given(&entry.path, "client_cas").fault(reason).to_string()))
            .collect()
    }

    /// Records the CAs of the partners in force, and finds those of the dropped ones.
    pub(super) fn track_partners(&mut self, files: &mut Files, section: &TlsSection, cluster: &Ca, history: &History) {
        let is_free =
            |ca: &CertificateDer<'_>| !self.loaded.iter().map(|it| &it.1).chain([cluster]).any(|it| it.has_key_of(ca));
        for (entry, cas) in &mut self.dropped {
            *cas = history.partner_cas(&id_of(entry));
            let in_file = files.ca(Named::given(&entry.path, "client_cas")).map(|it| it.0).unwrap_or_default();
            // A file with another entry's key may be that entry's chain.
            if cas.is_empty() || in_file.iter().all(is_free) {
                let all = [&cas[..], &in_file].concat();
                cas.extend(in_file.into_iter().filter(|ca| !all.iter().any(|it| is_above(ca, it))));
            }
            // The path may have been mistyped.
            if cas.is_empty() {
                let former = history.partners().filter(|id| section.client_cas.iter().all(|it| id_of(it) != **id));
                cas.extend(
                    former.filter(|id| id.starts_with(&id_prefix(entry))).flat_map(|id| history.partner_cas(id)),
                );
            }
            cas.retain(is_free);
        }
        for id in self.loaded.iter().filter(|it| !it.0.is_national()).map(|it| id_of(&it.0)) {
            let mut cas = Vec::new();
            if self.dropped.iter().any(|it| id_of(&it.0) == id) {
                cas.extend(history.partner_cas(&id).into_iter().filter(is_free));
            }
            cas.extend(self.loaded.iter().filter(|it| id_of(&it.0) == id).flat_map(|it| it.1.certificates.clone()));
            self.records.extend(history.record_partner_cas(&id, cas));
        }
    }
}
