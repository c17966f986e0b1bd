//! Builds a node's trust anchors from its CAs. A partner's bad file affects only that partner.

use super::{
    TlsError,
    ca::{Ca, CaSource},
    files::{Files, Named},
};
use crate::{
    identity::{Anchor, Binding, CrlVersions, Revocations, normal_serial, roles},
    node::{ClientCa, TlsSection},
};

/// The client CAs in force.
#[derive(Debug, Default)]
pub(super) struct ClientCas {
    pub loaded: Vec<(ClientCa, Ca)>,
    /// One sentence for each partner whose files are not in force.
    pub faults: Vec<String>,
}

fn anchor(entry: &ClientCa, ca: &Ca) -> Result<Anchor, TlsError> {
    let mut anchor = ca.anchor(Binding {
        roles: entry.roles.iter().cloned().collect(),
        countries: Some(entry.countries.iter().cloned().collect()),
        authorities: entry.authorities.as_ref().map(|names| names.iter().cloned().collect()),
    })?;
    anchor.country = entry.countries.first().filter(|_| entry.countries.len() == 1).cloned();
    Ok(anchor)
}

impl ClientCas {
    /// A partner with a bad file keeps its CA from `before`, unless its entry has changed.
    pub fn read(
        files: &mut Files,
        section: &TlsSection,
        cluster: &Ca,
        crls: &CrlVersions,
        before: Option<&Self>,
    ) -> Result<Self, TlsError> {
        let (mut this, mut results) = (Self::default(), Vec::new());
        for entry in &section.client_cas {
            let name = entry.path.file_stem().unwrap_or(entry.path.as_os_str()).to_string_lossy();
            let source = CaSource {
                name: &name,
                file: Named::given(&entry.path, "client_cas"),
                crl: entry.crl.as_deref().map(|path| Named::given(path, "client_cas.crl")),
                deny_serials: entry.deny_serials.as_deref().unwrap_or_default(),
                rules: entry.identities.as_deref().unwrap_or_default(),
            };
            let read = Ca::read(files, &source).and_then(|ca| {
                if !entry.is_national() {
                    anchor(entry, &ca)?
                        .check_crls(crls)
                        .map_err(|reason| source.crl.unwrap_or(source.file).fault(reason))?;
                }
                Ok(ca)
            });
            results.push((entry, if entry.is_national() { Ok(read?) } else { read.map_err(|it| it.to_string()) }));
        }
        let earlier = |entry| before.iter().flat_map(|it| &it.loaded).find(|(known, _)| known == entry).map(|it| &it.1);
        let files = Vec::from_iter(results.iter().filter_map(|(entry, read)| Some((*entry, read.as_ref().ok()?))));
        for (entry, read) in &results {
            let rivals = files.iter().copied().chain(results.iter().filter_map(|it| Some((it.0, earlier(it.0)?))));
            let rivals = rivals.filter(|it| it.0 != *entry && !entry.is_national());
            // A key stays with the partner that already had it, unless a national CA or the cluster CA has it.
            let check = |ca: &Ca| {
                let is_known = earlier(entry).is_some_and(|it| it.certificates == ca.certificates);
                let rivals = rivals.clone().filter(|it| !is_known || it.0.is_national()).map(|it| it.1);
                match rivals.chain((!entry.is_national()).then_some(cluster)).find(|it| it.shares_key_with(ca)) {
                    Some(other) => {
                        Err(format!("the CAs '{}' and '{}' have the same key", other.status.name, ca.status.name))
                    }
                    None => Ok(((*entry).clone(), ca.clone())),
                }
            };
            match read.as_ref().map_err(String::clone).and_then(check) {
                Ok(loaded) => this.loaded.push(loaded),
                Err(error) => {
                    let kept = earlier(entry).and_then(|it| check(it).ok());
                    let effect = if kept.is_some() { "keeps its earlier files" } else { "admits nobody" };
                    this.faults.push(format!("the CA of {} {effect}: {error}", entry.countries.join(", ")));
                    this.loaded.extend(kept);
                }
            }
        }
        Ok(this)
    }

    /// A dropped CA may be subordinate to another of its country, and its revocations are unknown.
    fn has_dropped_ca(&self, section: &TlsSection, countries: &[String]) -> bool {
        let mut entries = section.client_cas.iter().filter(|it| it.countries.iter().any(|it| countries.contains(it)));
        entries.any(|entry| self.loaded.iter().all(|it| it.0 != *entry))
    }

    /// Returns the revocations of the cluster CA, and then of each client CA, with the CRLs of related entries.
    fn revocations(
        &mut self,
        section: &TlsSection,
        cluster: &Ca,
        known: &CrlVersions,
    ) -> Result<Vec<Revocations>, TlsError> {
        let mut all = vec![cluster.entry(std::slice::from_ref(&cluster.status.name), true)];
        let mut files = vec![
            Named::required(&section.cluster_crl, "cluster_crl")
                .or(Named::required(&section.cluster_ca, "cluster_ca"))?,
        ];
        for (entry, ca) in &self.loaded {
            all.push(ca.entry(&entry.countries, entry.is_national()));
            files.push(Named::given(entry.crl.as_ref().unwrap_or(&entry.path), "client_cas"));
        }
        let denied = Vec::from_iter(section.deny_serials.iter().filter_map(|it| normal_serial(it)));
        let mut merged = Vec::from_iter(all.iter().map(|it| it.with_related_crls(&all)));
        for ((entry, file), merged) in all.iter().zip(files).zip(&mut merged) {
            let Some(issuer) = entry.exclude_unchecked(merged, &all, known, &denied) else { continue };
            let error = file.fault(format!(
                "the CRL from '{issuer}' is missing, but its root is still trusted; put that CRL and its CA's \
                 certificate in the CRL file, or revoke or deny that CA"
            ));
            if entry.is_national {
                return Err(error);
            }
            if !self.has_dropped_ca(section, entry.owners) {
                self.faults.push(format!("the CA of {} refuses an intermediate CA: {error}", entry.owners.join(", ")));
            }
        }
        Ok(merged)
    }

    /// Returns the anchors of the client port, and that of the Raft port. If the cluster CA also issues to callers,
    /// both entries need a rule for every holder, and each has the other's revocations.
    pub fn anchors(
        &mut self,
        section: &TlsSection,
        mut cluster: Ca,
        known: &CrlVersions,
    ) -> Result<(Vec<Anchor>, Anchor), TlsError> {
        let mut revocations = self.revocations(section, &cluster, known)?;
        cluster.revocations = revocations.remove(0);
        let mut clients = Vec::new();

        for ((entry, ca), mut revocations) in self.loaded.iter().zip(revocations) {
            let mut anchor = anchor(entry, ca)?;
            anchor.is_direct = self.has_dropped_ca(section, &entry.countries);
            anchor.needs_rule = section.names_nodes() && entry.identities.iter().flatten().any(|it| it.role.is_some());
            if section.names_nodes() && entry.is_national() && ca.shares_key_with(&cluster) {
                cluster.revocations.include(&revocations);
                revocations = cluster.revocations.clone();
                anchor.needs_rule = true;
            }
            clients.push(anchor.with_revocations(revocations));
        }
        let [operators, nodes] = [Binding::operators(), Binding::nodes()].map(|binding| {
            let mut anchor = cluster.anchor(binding)?;
            anchor.needs_rule = section.names_nodes();
            anchor.country = Some(section.home_country().unwrap_or(roles::HOME_COUNTRY).into());
            Ok(anchor)
        });
        clients.insert(0, operators?);
        Ok((clients, nodes?))
    }
}
