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
        "epoch": index.epoch,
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
    let store = Store::open(location, s3)?.with_notices(say);
    let (catalogue, positions) = (store.catalogue().await?, store.positions().await?);
    let mut problems = catalogue.unreadable.clone();
    problems.extend(catalogue.check_one_history(&positions).err().map(|error| error.to_string()));
    let mut restorable = None;
    if let Some(newest) = catalogue.backups.last().filter(|_| problems.is_empty()) {
        problems.extend(store.position(newest.epoch).await.err().map(|error| error.to_string()));
        let plan = store.plan(newest, positions.get(&newest.epoch)).await?;
        let reach = store.readable_log(newest.epoch, newest.log_index).await?;
        problems.extend((reach < plan.shipped).then(|| hole(reach)));
        let complete_ms = if reach < plan.shipped { newest.complete_ms() } else { plan.complete_ms };
        let lost_ms = (jiff::Timestamp::now().as_millisecond() as u64).saturating_sub(complete_ms);
        if store.holds(newest).await? {
            restorable = Some((iso_text(complete_ms), lost_ms.div_ceil(1000)));
        } else {
            problems.push(format!(
                "backup {} lacks pieces, or they are in cold storage; check the store's lifecycle rules",
                newest.id
            ));
        }
    }
    problems.extend(catalogue.cold.last().map(|it| it.problem.clone()));
    let row = |index: &Index| {
        let note = if index.without_quorum { "without quorum" } else { "" };
        let [node, revision, alerts, size] =
            [index.node_id, index.revision, index.alerts, index.size_bytes()].map(|number| number.to_string());
        [index.id.clone(), node, iso_text(index.state_ms), revision, alerts, size, note.into()]
    };
    let (backups, (until, lost_s)) =
        (Vec::from_iter(catalogue.backups.iter().map(summary)), restorable.clone().unzip());
    output.value(&json!({ "backups": backups, "restorableUntil": until, "restoreLossSeconds": lost_s }), || {
        let head = ["BACKUP", "NODE", "STATE AS OF", "REVISION", "ALERTS", "BYTES", "NOTE"];
        let loss = restorable.map(|(until, lost_s)| {
            format!("\n\nA restore now has every write up to {until}, and may lose the {lost_s} s since.")
        });
        table(head, catalogue.backups.iter().map(row))
            + &loss.unwrap_or_else(|| "\n\nNo restore point is known.".into())
    })?;
    problems.iter().for_each(say);
    Ok(if problems.is_empty() { Exit::Ok } else { Exit::Partial })
}

fn hole(index: u64) -> String {
    format!("the shipped log is missing or corrupt after entry {index}, or is in cold storage")
}

pub async fn verify(
    output: Output,
    location: &str,
    s3: &S3Options,
    id: Option<&str>,
    identity_files: &[PathBuf],
) -> Result<Exit, Failure> {
    let identities = (!identity_files.is_empty()).then(|| Identities::read(identity_files)).transpose()?;
    let store = Store::open(location, s3)?.with_notices(say);
    let catalogue = store.catalogue().await?;
    let index = catalogue.select(id)?;
    let mut problems = store.verify(index, identities.as_ref()).await?;
    if id.is_none()
        && let Some(position) = store.position(index.epoch).await?
    {
        let reach = store.verify_log(index.epoch, index.log_index).await?;
        problems.extend((reach < position.last_index).then(|| hole(reach)));
    }
    let (intact, decrypted) = (problems.is_empty(), identities.is_some());
    output.value(&json!({ "id": index.id, "intact": intact, "decrypted": decrypted, "problems": problems }), || {
        let (id, files, bytes) = (&index.id, index.files.len(), index.size_bytes());
        match (intact, decrypted) {
            (false, _) if problems.iter().all(|it| it.contains("cold storage")) => {
                format!("backup {id} CANNOT BE READ:\n  {}", problems.join("\n  "))
            }
            (false, _) => format!("backup {id} or its log is CORRUPT:\n  {}", problems.join("\n  ")),
            (true, true) => format!("backup {id} is intact: {files} files, {bytes} bytes, decrypted and checked"),
            (true, false) => format!("backup {id} is intact: {files} files, {bytes} bytes, checked but not decrypted"),
        }
    })?;
    Ok(if intact { Exit::Ok } else { Exit::Failed })
}

pub fn keygen(output: Output, path: &Path) -> Result<Exit, Failure> {
    let (identity, recipient) = alert_backup::generate_identity();
    let file = files::private().create_new(true).open(path);
    let written = file.and_then(|mut file| file.write_all(identity.as_bytes()).and_then(|()| file.sync_all()));
    written.map_err(|error| Failure::failed(format!("{}: {error}", path.display())))?;
    output.value(&json!({ "recipient": recipient }), || recipient.clone())?;
    Ok(Exit::Ok)
}
