//! Records of what is done on a node's machine, without a call.
//!
//! A command such as `alertd restore` cannot append to the log, because the node may be running. It leaves its record
//! in a folder of the audit directory, and the node moves it to the log.

use std::{collections::BTreeMap, io, path::Path};

use alert_audit::Members;
use alert_cluster_config::NodeConfig;
use alert_core::{
    alert::{Caller, Role, UNITED_KINGDOM},
    pb,
    state::REGISTER_LEVEL,
};
use alert_runtime::{
    backend::{AuditEntry, AuditSink, record_of},
    seam::{FileSystem, Host, Lane},
};
use alert_storage::{
    data_directory::{make_directory, replace_file},
    set_aside::PENDING,
};
use prost::Message;

use super::{AuditLog, SeamDisk, log::Content};

/// In place of an officer.
pub const OFFICER: &str = "alertd";
const EXTENSION: &str = "record";

fn entry_as(
    host: &Host,
    [country, authority, system]: [&str; 3],
    operation: &'static str,
    detail: String,
) -> AuditEntry {
    let at_ms = host.clock.wall_ms();
    let search_id = host.id_at(at_ms);
    AuditEntry {
        search_id,
        at_ms,
        caller: Caller {
            country: country.into(),
            authority: authority.into(),
            system: system.into(),
            role: Role::Node,
        },
        certificate_serial: String::new(),
        context: pb::CallContext {
            search_id: search_id.to_string(),
            officer_ref: OFFICER.into(),
            justification: detail,
            ..Default::default()
        },
        operation,
        asked: Vec::new(),
        disclosed: Vec::new(),
        revision: 0,
        outcome: tonic::Code::Ok,
        officer_verified_by: String::new(),
        may_have_changed: false,
        members: Vec::new(),
    }
}

/// An entry whose caller is the node itself.
pub fn entry(host: &Host, config: &NodeConfig, operation: &'static str, detail: String) -> AuditEntry {
    let country = config.tls.home_country().unwrap_or(UNITED_KINGDOM);
    entry_as(host, [country, &config.node.cluster_id, &config.node.name], operation, detail)
}

/// Stores a record durably until the node takes it. Blocks.
pub fn leave(files: &dyn FileSystem, directory: &Path, entry: AuditEntry, outcome: &str) -> io::Result<()> {
    let attempt = (outcome != alert_core::audit::PROPOSED).into();
    let record = pb::AuditRecord { outcome: outcome.into(), attempt, ..record_of(entry, "") };
    make_directory(files, &directory.join(PENDING))?;
    let path = directory.join(PENDING).join(format!("{}-{attempt}.{EXTENSION}", record.search_id));
    replace_file(files, &path, &record.encode_to_vec())
}

impl AuditLog {
    /// An entry whose caller is this node, in the cluster of `country`.
    pub(crate) fn own_entry(&self, country: &str, operation: &'static str, detail: String) -> AuditEntry {
        entry_as(&self.host, [country, &self.options.cluster_id, &self.options.node_name], operation, detail)
    }

    /// Moves the records of [`leave`] to the log. After a crash it may repeat one, which readers merge.
    pub(crate) async fn take_pending(&self) -> io::Result<()> {
        let (files, folder) = (self.host.files.clone(), self.options.directory.join(PENDING));
        let list = move || if files.exists(&folder) { files.list(&folder) } else { Ok(Vec::new()) };
        let mut listed = self.host.run(Lane::Read, list).await?;
        listed.retain(|it| it.path.extension().is_some_and(|it| it == EXTENSION));
        for file in listed {
            let (files, path) = (self.host.files.clone(), file.path.clone());
            let record = pb::AuditRecord::decode(&self.host.run(Lane::Read, move || files.read(&path)).await?[..])?;
            let record = pb::AuditRecord { node: self.options.node_name.clone(), ..record };
            self.make_durable(Content::Records(vec![record])).await.map_err(io::Error::other)?;
            let files = self.host.files.clone();
            self.host.run(Lane::Read, move || files.remove_file(&file.path)).await?;
        }
        Ok(())
    }

    /// Writes the closing record of a node that has left its cluster for good.
    pub(crate) async fn close(&self, country: &str, feature_version: u32) {
        if self.held().last().is_some_and(|it| !it.is_settled()) {
            tracing::warn!("the audit log stays open-ended, because it was not compared with its archive");
            return;
        }
        let (files, directory) = (self.host.files.clone(), self.options.directory.clone());
        // After a failure, the log stays open-ended.
        if let Ok(members) = self.host.run(Lane::Read, move || Members::read(&SeamDisk(&*files), &directory)).await {
            let now_ms = self.host.clock.wall_ms();
            let entry = |detail| self.own_entry(country, alert_audit::CLOSE, detail);
            let entry = match feature_version {
                ..REGISTER_LEVEL => entry(members.summary(now_ms)),
                _ => AuditEntry { members: members.listed(now_ms), ..entry(String::new()) },
            };
            let _ = self.record(entry).await;
        }
    }

    /// Stores the ids and incarnations of the current members beside the log.
    pub(crate) async fn note_members(&self, current: BTreeMap<u64, String>) -> io::Result<()> {
        let (files, directory, now_ms) =
            (self.host.files.clone(), self.options.directory.clone(), self.host.clock.wall_ms());
        self.host.run(Lane::Read, move || Members::update(&SeamDisk(&*files), &directory, current, now_ms)).await
    }
}
