//! Builds a node's trust anchors from its CAs. A partner's bad file affects only that partner.

mod exposure;
mod partner_cas;

use std::borrow::Cow;

use rustls_pki_types::CertificateDer;

use super::{
    TlsError,
    ca::{Ca, CaSource},
    files::{Files, Named},
};
use crate::{
    identity::{Anchor, Binding, Combined, History, Record, combine, normal_serial, roles},
    node::{ClientCa, TlsSection},
};

/// The client CAs in force.
#[derive(Debug, Default)]
pub(super) struct ClientCas {
    pub loaded: Vec<(ClientCa, Ca)>,
    /// One sentence for each partner whose files are not in force.
    pub faults: Vec<String>,
    /// One sentence for each revoked CA that is still in a CA file.
    pub revoked_cas: Vec<String>,
    /// One sentence for each CRL that is in force but in no file.
    pub lost_crls: Vec<String>,
    /// One sentence for each CA of a partner that has another entry's rights.
    pub exposures: Vec<String>,
    /// The additions to the history.
    pub records: Vec<Record>,
    /// The partners that admit nobody, with their CA certificates if those are known.
    dropped: Vec<(ClientCa, Vec<CertificateDer<'static>>)>,
    /// For each of `loaded`, and then for the cluster CA.
    combined: Vec<Combined>,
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

fn name_of(entry: &ClientCa) -> Cow<'_, str> {
    entry.path.file_stem().unwrap_or(entry.path.as_os_str()).to_string_lossy()
}

fn crl_file(entry: &ClientCa) -> Named<'_> {
    entry.crl.as_deref().map_or(Named::given(&entry.path, "client_cas"), |path| Named::given(path, "client_cas.crl"))
}

impl ClientCas {
    /// A partner with a bad file keeps its CA from `before`, unless its entry has changed.
    pub fn read(
        files: &mut Files,
        section: &TlsSection,
        cluster: &Ca,
        history: &History,
        before: Option<&Self>,
    ) -> Result<Self, TlsError> {
        let mut results = Vec::new();
        for entry in &section.client_cas {
            let name = name_of(entry);
            let source = CaSource {
                name: &name,
                file: Named::given(&entry.path, "client_cas"),
                crl: entry.crl.as_deref().map(|path| Named::given(path, "client_cas.crl")),
                deny_serials: entry.deny_serials.as_deref().unwrap_or_default(),
                rules: entry.identities.as_deref().unwrap_or_default(),
            };
            let read = Ca::read(files, &source).and_then(|ca| anchor(entry, &ca).map(|_| ca));
            results.push((entry, if entry.is_national() { Ok(read?) } else { read.map_err(|it| it.to_string()) }));
        }
        let mut before = Vec::from_iter(before.iter().flat_map(|it| &it.loaded));
        // Entries share CRLs, so a partner that falls back to its earlier files, or to none, can change another's.
        loop {
            let mut this = Self::select(&results, cluster, &before);
            this.combine(section, cluster, history);
            let set_back = [this.partners_set_back(), this.partners_widened(history)].concat();
            if set_back.is_empty() {
                this.track_partners(files, section, cluster, history);
                this.records.extend(this.owner_records());
                this.exposures = this.find_exposures(cluster, history);
                return this.report(cluster);
            }
            let reason_of = |entry: &ClientCa| set_back.iter().find(|it| it.0 == entry).map(|it| it.1.clone());
            let mut has_refused_files = false;
            for (entry, read) in &mut results {
                if let Some(reason) = reason_of(entry).filter(|_| read.is_ok()) {
                    (*read, has_refused_files) = (Err(reason), true);
                }
            }
            before.retain(|it| has_refused_files || reason_of(&it.0).is_none());
        }
    }

    /// Chooses between each entry's new files, its earlier ones, and none.
    fn select(results: &[(&ClientCa, Result<Ca, String>)], cluster: &Ca, before: &[&(ClientCa, Ca)]) -> Self {
        let mut this = Self::default();
        let earlier = |entry| before.iter().find(|(known, _)| known == entry).map(|it| &it.1);
        let files = Vec::from_iter(results.iter().filter_map(|(entry, read)| Some((*entry, read.as_ref().ok()?))));
        for (entry, read) in results {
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
                    this.dropped.extend(kept.is_none().then(|| ((*entry).clone(), Vec::new())));
                    this.loaded.extend(kept);
                }
            }
        }
        this
    }

    /// A dropped CA may be subordinate to another of its country, and its revocations are unknown.
    fn has_dropped_ca(&self, countries: &[String]) -> bool {
        self.dropped.iter().flat_map(|it| &it.0.countries).any(|it| countries.contains(it))
    }

    fn combine(&mut self, section: &TlsSection, cluster: &Ca, history: &History) {
        let national = ["national".to_owned()];
        let clients =
            self.loaded.iter().map(|(it, ca)| ca.entry(if it.is_national() { &national } else { &it.countries }));
        let denied = Vec::from_iter(section.deny_serials.iter().filter_map(|it| normal_serial(it)));
        self.combined = combine(&Vec::from_iter(clients.chain([cluster.entry(&national)])), history, &denied);
    }

    /// The partners with an earlier or missing CRL, each with the reason.
    fn partners_set_back(&self) -> Vec<(&ClientCa, String)> {
        let partners = self.loaded.iter().map(|it| &it.0).zip(&self.combined).filter(|it| !it.0.is_national());
        partners
            .filter_map(|(entry, it)| Some((entry, crl_file(entry).fault(it.set_back.as_ref()?).to_string())))
            .collect()
    }

    /// Fails for an earlier or missing CRL of the cluster or a national CA.
    fn report(mut self, cluster: &Ca) -> Result<Self, TlsError> {
        for (ca, combined) in self.loaded.iter().map(|it| &it.1).chain([cluster]).zip(&mut self.combined) {
            if let Some(reason) = combined.set_back.take() {
                return Err(TlsError::Unfit(reason));
            }
            self.records.append(&mut combined.records);
            let name = &ca.status.name;
            self.revoked_cas.extend(combined.revoked_cas.iter().map(|revoked| {
                format!(
                    "the file of the CA '{name}' holds '{revoked}', but that CA or one above it is revoked; remove \
                     it from the file, or supply the reissued certificate"
                )
            }));
            self.lost_crls.extend(combined.lost_crls.iter().map(|issuer| {
                format!(
                    "the latest CRL from '{issuer}' is missing, but the CA '{name}' still trusts that issuer, so a \
                     stored copy applies, which a new or restored node lacks; put its CRL and its certificate in the \
                     CRL file, or revoke or deny it"
                )
            }));
        }
        Ok(self)
    }

    /// Returns the anchors of the client port, and that of the Raft port. If the cluster CA also issues to callers,
    /// both entries need a rule for every holder, and each has the other's revocations.
    pub fn anchors(&self, section: &TlsSection, mut cluster: Ca) -> Result<(Vec<Anchor>, Anchor), TlsError> {
        let mut revocations = self.combined.iter().map(|it| it.revocations.clone());
        cluster.revocations = revocations.next_back().expect("the cluster CA is an entry");
        let mut clients = Vec::new();

        let mut loaded = self.loaded.iter().zip(revocations).peekable();
        for entry in &section.client_cas {
            let Some(((_, ca), mut revocations)) = loaded.next_if(|((it, _), _)| it == entry) else {
                let dropped = self.dropped.iter().find(|it| it.0 == *entry);
                clients.extend(dropped.and_then(|it| partner_cas::closed_anchor(entry, &it.1)));
                continue;
            };
            let mut anchor = anchor(entry, ca)?;
            anchor.is_direct = self.has_dropped_ca(&entry.countries);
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
