//! Maps the alerts of a followed source to their records here.

use serde::{Deserialize, Serialize};

use super::{Following, Phase, read};
use crate::{
    alert::{AlertId, StoredAlert},
    codec,
    limits::{SHORT_TEXT_BYTES_MAX, SWEEP_RECORDS_PER_COMMAND},
    pb,
    state::{
        View, ViewError, alerts,
        command::Rejection,
        context::{Applied, Context, answered},
        family::{
            Family, {self},
        },
    },
};

/// One change from a partner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Incoming {
    /// An encoded `pb::Alert`, with the partner's version. It gets `new_id` unless it has a record here.
    Alert {
        new_id: AlertId,
        version: u64,
        #[serde(with = "serde_bytes")]
        content: Vec<u8>,
    },
    /// An alert that our rules refuse. The reason has no personal data.
    Rejected {
        version: u64,
        reason: String,
    },
    Removed,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
struct Mirror {
    local: Option<AlertId>,
    version: u64,
    /// Of the content; `None` if it was rejected.
    hash: Option<[u8; 16]>,
    /// `Progress::generation` when it last arrived.
    generation: u64,
}

fn key(source: &str, remote: AlertId) -> Vec<u8> {
    family::key(&[&family::of_source(family::MIRRORED, source), remote.as_bytes()])
}

/// `Source.reference` of a followed alert: the owner's own reference, and then the alert's id in the partner's store.
pub fn reference_of(own: &str, remote: AlertId) -> String {
    let id = format!(" {remote}");
    [&own[..own.floor_char_boundary(SHORT_TEXT_BYTES_MAX - id.len())], &id].concat().trim_start().to_owned()
}

/// The id in a [`reference_of`].
pub(super) fn remote_id(reference: &str) -> Option<AlertId> {
    reference.rsplit(' ').next()?.parse().ok()
}

/// The id here of a partner's alert, unless its record has ended.
pub fn read_mirrored_id(view: &dyn View, source: &str, remote: AlertId) -> Result<Option<AlertId>, ViewError> {
    let mirror: Option<Mirror> = read(view, Family::Sources, &key(source, remote))?;
    let Some(id) = mirror.and_then(|mirror| mirror.local) else { return Ok(None) };
    let Some(bytes) = view.get(Family::Alerts, id.as_bytes())? else { return Ok(None) };
    let ended = [pb::AlertState::Expired as i32, pb::AlertState::Deleted as i32];
    Ok((!ended.contains(&StoredAlert::decode_header(&bytes)?.state)).then_some(id))
}

/// The partner's ids that the latest export did not contain, among the next entries from `from` on. Also returns the
/// id at which to continue.
pub fn outdated_mirrors(
    view: &dyn View,
    state: &Following,
    from: AlertId,
) -> Result<(Vec<AlertId>, Option<AlertId>), ViewError> {
    let (mut cursor, mut found) = (view.cursor(Family::Sources), Vec::new());
    cursor.seek(&key(&state.name, from), &family::of_source(family::MIRRORED, &state.name))?;
    let id_of = |key: &[u8]| key.last_chunk().copied().map(AlertId::from_bytes);
    for _ in 0..SWEEP_RECORDS_PER_COMMAND {
        let Some((key, value)) = cursor.entry() else { break };
        if codec::decode::<Mirror>(value)?.generation != state.progress.generation {
            found.extend(id_of(key));
        }
        cursor.next()?;
    }
    Ok((found, cursor.entry().and_then(|(key, _)| id_of(key))))
}

pub(super) fn apply(
    step: &mut Context<'_, '_>,
    state: &mut Following,
    remote: AlertId,
    change: Incoming,
) -> Applied<()> {
    let key = key(&state.name, remote);
    let before: Option<Mirror> = read(step.writer.view(), Family::Sources, &key)?;
    let held = before.filter(|mirror| mirror.generation >= state.erased_before).unwrap_or_default();
    let mut reject = |version, reason| {
        state.rejection = reason;
        Mirror { version, hash: None, ..held }
    };
    let after = match change {
        // The feed repeats what changed during the export.
        Incoming::Alert { version, .. } | Incoming::Rejected { version, .. }
            if state.progress.phase == Phase::Watch && version < held.version =>
        {
            return Ok(());
        }
        Incoming::Removed => None,
        Incoming::Rejected { version, reason } => Some(reject(version, reason)),
        Incoming::Alert { new_id, version, content } => Some(match blake3::hash(&content).as_bytes().first_chunk() {
            // An alert that was cancelled or erased here stays so until its owner changes it.
            hash if hash == held.hash.as_ref() => held,
            hash => match answered(step.put_mirrored(new_id, held.local, content))? {
                Ok(done) => Mirror { local: Some(done.id), version, hash: hash.copied(), ..held },
                Err(Rejection::Invalid { field_path, message }) => reject(version, format!("{field_path}: {message}")),
                Err(_) => reject(version, "it conflicts with a stored alert".into()),
            },
        }),
    };
    let is_rejected = |mirror: Option<Mirror>| mirror.is_some_and(|mirror| mirror.hash.is_none());
    // A rejected version may be more restricted than the stored one.
    if let Some(id) = held.local.filter(|_| after.is_none() || is_rejected(after))
        && alerts::load(step.writer, id)?.is_some_and(|loaded| !loaded.is_ended())
    {
        step.cancel(id, 0, "withdrawn", "")?;
    }
    state.rejected = state.rejected + u64::from(is_rejected(after)) - u64::from(is_rejected(before));
    let generation = state.progress.generation;
    Ok(step.writer.set(Family::Sources, key, after.map(|mirror| codec::encode(&Mirror { generation, ..mirror })))?)
}
