//! Everything that a node trusts. It needs no key, so the generator can check it for nodes that make their own.

use std::{collections::BTreeSet, sync::Arc};

use rustls_pki_types::CertificateDer;

use super::{
    TlsError,
    ca::{Ca, CaSource, CaStatus},
    files::{Files, Named},
    node::CLUSTER_ANCHOR,
    trust::ClientCas,
};
use crate::{
    identity::{AddedCallers, Anchors, DenyList, History, RecentCallers},
    node::TlsSection,
};

/// The lists that outlast a reload.
#[derive(Debug, Default)]
pub(super) struct Lists {
    pub denied: DenyList,
    pub added: AddedCallers,
    pub recent: Arc<RecentCallers>,
}

#[derive(Debug)]
pub(crate) struct Trust {
    pub client_anchors: Arc<Anchors>,
    pub raft_anchors: Arc<Anchors>,
    pub(super) cluster: Ca,
    pub(super) client_cas: ClientCas,
}

impl Trust {
    /// As a node with this history would start.
    #[cfg(feature = "cli")]
    pub fn open(section: &TlsSection, history: &History) -> Result<Self, TlsError> {
        Self::read(&mut Files::default(), section, None, &Lists::default(), history, None)
    }

    /// `own` is the node's certificate.
    pub(super) fn read(
        files: &mut Files,
        section: &TlsSection,
        own: Option<&CertificateDer<'_>>,
        lists: &Lists,
        history: &History,
        before: Option<&Self>,
    ) -> Result<Self, TlsError> {
        let file = Named::required(&section.cluster_ca, "cluster_ca")?;
        let source = CaSource {
            name: CLUSTER_ANCHOR,
            file,
            crl: section.cluster_crl.as_deref().map(|path| Named::given(path, "cluster_crl")),
            deny_serials: section.cluster_deny_serials.as_deref().unwrap_or_default(),
            rules: section.cluster_identities.as_deref().unwrap_or_default(),
        };
        let mut cluster = Ca::read(files, &source)?;
        own.into_iter().for_each(|own| cluster.check_issues_directly(file, own));
        let client_cas = ClientCas::read(files, section, &cluster, history, before.map(|it| &it.client_cas))?;
        let (clients, nodes) = client_cas.anchors(section, cluster.clone())?;
        let port = |anchors| {
            Anchors::new(anchors, section.deny_serials.iter().map(String::as_str))
                .map(|anchors| anchors.with_deny_list(lists.denied.clone()))
                .map_err(TlsError::Unfit)
        };
        let mut client_anchors = port(clients)?;
        (client_anchors.callers, client_anchors.added) = (Some(lists.recent.clone()), lists.added.clone());
        Ok(Self { client_anchors: client_anchors.into(), raft_anchors: port(vec![nodes])?.into(), cluster, client_cas })
    }

    fn all(&self) -> impl Iterator<Item = &Ca> {
        [&self.cluster].into_iter().chain(self.client_cas.loaded.iter().map(|it| &it.1))
    }

    /// The cluster CA, then the client CAs.
    pub fn cas(&self) -> Vec<CaStatus> {
        self.all().map(|it| it.status.clone()).collect()
    }

    /// `history` with the records of these files.
    pub fn advance(&self, mut history: History) -> History {
        history.extend(self.client_cas.records.clone());
        history
    }

    /// One sentence for each partner whose files are not in force.
    pub fn faults(&self) -> &[String] {
        &self.client_cas.faults
    }

    pub fn lost_crls(&self) -> &[String] {
        &self.client_cas.lost_crls
    }

    pub fn exposures(&self) -> &[String] {
        &self.client_cas.exposures
    }

    /// See [`super::NodeTlsSet::warnings`].
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = [&self.client_cas.revoked_cas[..], self.lost_crls(), self.exposures()].concat();
        warnings.extend(BTreeSet::from_iter(self.all().flat_map(|it| it.unsupported.clone())));
        warnings
    }

    /// One sentence for each CA that publishes delta CRLs.
    pub fn delta_warnings(&self) -> Vec<String> {
        let issuers = BTreeSet::from_iter(self.all().flat_map(|it| &it.revocations.with_deltas));
        let warning = |issuer| {
            format!(
                "the CRL from '{issuer}' points to delta CRLs, which are not supported, so a revocation applies only \
                 with the next base CRL; have that CA publish only complete CRLs, as often as its deltas"
            )
        };
        issuers.into_iter().map(warning).collect()
    }
}
