//! The verbs of `backup` that need no cluster.

use std::{
    io::Write,
    path::{Path, PathBuf},
};

use alert_backup::{Identities, Index, S3Options, Store};
use alert_base::time::iso_text;
use serde_json::{Value, json};

use crate::{
    exit::{Exit, Failure},
    files,
    output::{Output, say, table},
};

/// A backup's figures for `-o json`.
pub fn summary(index: &Index) -> Value {
    json!({
        "id": index.id,
        "clusterId": index.cluster_id,
        "nodeId": index.node_id,
        "takenAt": iso_text(index.taken_ms),
        "stateAt": iso_text(index.state_ms),
        "revision": index.revision,
        "alerts": index.alerts,
        "sizeBytes": index.size_bytes(),
        "withoutQuorum": index.without_quorum,
        "recipients": index.recipients,
    })
}

pub async fn list(output: Output, location: &str, s3: &S3Options) -> Result<Exit, Failure> {
    let catalogue = Store::open(location, s3)?.catalogue().await?;
    let row = |index: &Index| {
        let note = if index.without_quorum { "without quorum" } else { "" };
        let [node, revision, alerts, size] =
            [index.node_id, index.revision, index.alerts, index.size_bytes()].map(|number| number.to_string());
        [index.id.clone(), node, iso_text(index.state_ms), revision, alerts, size, note.into()]
    };
    output.value(&json!({ "backups": catalogue.backups.iter().map(summary).collect::<Vec<_>>() }), || {
        let head = ["BACKUP", "NODE", "STATE AS OF", "REVISION", "ALERTS", "BYTES", "NOTE"];
        table(head, catalogue.backups.iter().map(row))
    })?;
    catalogue.unreadable.iter().for_each(say);
    Ok(if catalogue.unreadable.is_empty() { Exit::Ok } else { Exit::Partial })
}

pub async fn verify(
    output: Output,
    location: &str,
    s3: &S3Options,
    id: Option<&str>,
    identity_files: &[PathBuf],
) -> Result<Exit, Failure> {
    let identities = (!identity_files.is_empty()).then(|| Identities::read(identity_files)).transpose()?;
    let store = Store::open(location, s3)?;
    let catalogue = store.catalogue().await?;
    let index = catalogue.select(id)?;
    let problems = store.verify(index, identities.as_ref()).await?;
    let (intact, decrypted) = (problems.is_empty(), identities.is_some());
    output.value(&json!({ "id": index.id, "intact": intact, "decrypted": decrypted, "problems": problems }), || {
        let (id, files, bytes) = (&index.id, index.files.len(), index.size_bytes());
        match (intact, decrypted) {
            (false, _) => format!("backup {id} is CORRUPT:\n  {}", problems.join("\n  ")),
            (true, true) => format!("backup {id} is intact: {files} files, {bytes} bytes, decrypted and checked"),
            (true, false) => format!("backup {id} is intact: {files} files, {bytes} bytes, checked but not decrypted"),
        }
    })?;
    Ok(if intact { Exit::Ok } else { Exit::Failed })
}

pub async fn fetch_audit(
    output: Output,
    location: &str,
    s3: &S3Options,
    identity_files: &[PathBuf],
    node_id: Option<u64>,
    to: &Path,
) -> Result<Exit, Failure> {
    let identities = Identities::read(identity_files)?;
    if to.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(Failure::usage(format!("{} is not empty: choose a new directory", to.display())));
    }
    let logs = Store::open(location, s3)?.fetch_audit(&identities, node_id, to).await?;
    if logs.is_empty() {
        return Err(Failure { exit: Exit::NotFound, message: format!("{location} holds no matching audit log") });
    }
    let values = logs.iter().map(
        |log| json!({ "directory": log.directory.display().to_string(), "bytes": log.bytes, "problems": log.problems }),
    );
    output.value(&json!({ "logs": values.collect::<Vec<_>>() }), || {
        table(
            ["DIRECTORY", "BYTES"],
            logs.iter().map(|log| [log.directory.display().to_string(), log.bytes.to_string()]),
        )
    })?;
    logs.iter().flat_map(|log| &log.problems).for_each(say);
    Ok(if logs.iter().all(|log| log.problems.is_empty()) { Exit::Ok } else { Exit::Partial })
}

pub fn keygen(output: Output, path: &Path) -> Result<Exit, Failure> {
    let (identity, recipient) = alert_backup::generate_identity();
    let file = files::private().create_new(true).open(path);
    let written = file.and_then(|mut file| file.write_all(identity.as_bytes()).and_then(|()| file.sync_all()));
    written.map_err(|error| Failure::failed(format!("{}: {error}", path.display())))?;
    output.value(&json!({ "recipient": recipient }), || recipient.clone())?;
    Ok(Exit::Ok)
}
