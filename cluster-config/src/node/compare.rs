//! Compares configurations: of two nodes, or of a node and its file.

use std::collections::{BTreeMap, BTreeSet};

use super::NodeConfig;

/// The settings, or starts of their names, that should be equal on all nodes.
const SHARED: [&str; 6] = [
    "cluster.preferred_",
    "policy.",
    "raft.",
    "storage.audit_retention_days",
    "backup.recipients",
    "backup.audit_recipients",
];

impl NodeConfig {
    /// Every setting outside `[tls]`, by `SECTION.KEY`.
    fn settings(&self) -> BTreeMap<String, String> {
        let table = toml::Table::try_from(self).unwrap_or_default();
        let sections = <Self as crate::Config>::SECTIONS.iter().filter(|it| !it.path.starts_with("tls"));
        let names = sections.flat_map(|section| section.fields.iter().map(|field| (section.path, field.name)));
        let value = |section, key| Some(table.get(section)?.get(key)?.to_string());
        names
            .map(|(section, key)| (format!("{section}.{key}"), value(section, key).unwrap_or("unset".into())))
            .collect()
    }

    /// The settings that should be equal on all nodes that have them.
    pub fn shared_settings(&self) -> BTreeMap<String, String> {
        let mut this = self.clone();
        [&mut this.backup.recipients, &mut this.backup.audit_recipients].into_iter().flatten().for_each(|it| it.sort());
        let mut all = this.settings();
        all.retain(|name, _| {
            SHARED.iter().any(|it| name.starts_with(it)) && !(name.starts_with("backup.") && self.backup.is_unused())
        });
        all.extend(
            self.backup.store().iter().map(|_| ("backup.retention_days".into(), self.backup.days_kept().to_string())),
        );
        all
    }

    /// The names of the settings in which `edited` differs, and which a reload does not apply.
    pub fn awaiting_restart(&self, edited: &Self) -> BTreeSet<String> {
        let changed = self.settings().into_iter().zip(edited.settings()).filter(|(now, next)| now != next);
        changed
            .map(|((name, _), _)| name)
            .filter(|name| name != "log.filter")
            .chain((self.tls.plaintext != edited.tls.plaintext).then(|| "tls.plaintext".into()))
            .collect()
    }
}
