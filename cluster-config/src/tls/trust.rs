//! Builds a node's trust anchors from its CAs. A partner's bad file affects only that partner.

use super::{
    TlsError,
    ca::{Ca, CaSource},
    files::{Files, Named},
};
use crate::{
    identity::{Anchor, Binding, CrlVersions, roles},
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
        let (mut this, mut unchecked, mut results) = (Self::default(), Vec::new(), Vec::new());
        for entry in &section.client_cas {
            let name = entry.path.file_stem().unwrap_or(entry.path.as_os_str()).to_string_lossy();
            let file = Named::given(&entry.path, "client_cas");
            let crl = entry.crl.as_deref().map(|path| Named::given(path, "client_cas.crl"));
            let source = CaSource {
                name: &name,
                file,
                crl,
                deny_serials: entry.deny_serials.as_deref().unwrap_or_default(),
                rules: entry.identities.as_deref().unwrap_or_default(),
            };
            unchecked.push((entry, crl.unwrap_or(file), Ca::read(files, &source)));
        }
        let all = unchecked.iter().flat_map(|it| &it.2).chain([cluster]);
        let in_force = all.flat_map(|it| it.revocations.versions.clone()).collect();
        for (entry, file, read) in unchecked {
            let read = read.and_then(|ca| {
                if !entry.is_national() {
                    anchor(entry, &ca)?.check_crls(crls, &in_force).map_err(|reason| file.fault(reason))?;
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

    /// Returns the anchors of the client port, and that of the Raft port. If the cluster CA also issues to callers,
    /// both entries need a rule for every holder, and each has the other's revocations.
    pub fn anchors(&self, section: &TlsSection, mut cluster: Ca) -> Result<(Vec<Anchor>, Anchor), TlsError> {
        let mut clients = Vec::new();
        let dropped = section.client_cas.iter().filter(|entry| self.loaded.iter().all(|it| it.0 != **entry));
        let unchecked = Vec::from_iter(dropped.flat_map(|it| &it.countries));
        for (entry, ca) in &self.loaded {
            let mut anchor = anchor(entry, ca)?;
            // A dropped CA may be subordinate to this one, and its revocations are unknown.
            anchor.is_direct = entry.countries.iter().any(|it| unchecked.contains(&it));
            anchor.needs_rule = section.names_nodes() && entry.identities.iter().flatten().any(|it| it.role.is_some());
            if section.names_nodes() && entry.is_national() && ca.shares_key_with(&cluster) {
                cluster.revocations.include(&ca.revocations);
                anchor = anchor.with_revocations(cluster.revocations.clone());
                anchor.needs_rule = true;
            }
            clients.push(anchor);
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
