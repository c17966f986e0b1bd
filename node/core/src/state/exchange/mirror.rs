//! Maps the alerts of a followed source to their records here.

use serde::{Deserialize, Serialize};

use super::{Following, Phase, differences, lineage::Lineage, links, read, record};
use crate::{
    alert::{AlertId, RuleSet, StoredAlert},
    codec,
    limits::{SHORT_TEXT_BYTES_MAX, SWEEP_RECORDS_PER_COMMAND},
    pb,
    state::{
        OWNERS_RECORD_LEVEL, Origin, View, ViewError, alerts,
        command::Rejection,
        context::{Applied, Context, answered, invalid},
        family::{
            Family, {self},
        },
        read_command_level,
        writer::Writer,
    },
};

const ERASED_HERE: &str = "the receiving bureau has erased it";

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
    /// Its owner has erased it.
    Erased,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Mirror {
    pub local: Option<AlertId>,
    pub version: u64,
    /// Of the content; `None` if it was rejected.
    pub hash: Option<[u8; 16]>,
    /// `Progress::generation` when it last arrived.
    generation: u64,
}

pub(super) fn key(source: &str, remote: AlertId) -> Vec<u8> {
    family::key(&[&family::of_source(family::MIRRORED, source), remote.as_bytes()])
}

/// `Source.reference` of a followed alert: the owner's own reference, and then the alert's id in the partner's store.
pub fn reference_of(own: &str, remote: AlertId) -> String {
    let id = format!(" {remote}");
    [&own[..own.floor_char_boundary(SHORT_TEXT_BYTES_MAX - id.len())], &id].concat().trim_start().to_owned()
}

/// The alert's source, and the id in its [`reference_of`].
pub(in crate::state) fn origin(alert: &pb::Alert) -> Option<(&pb::Source, AlertId)> {
    let source = alert.core.as_ref()?.source.as_ref()?;
    Some((source, source.reference.rsplit(' ').next()?.parse().ok()?))
}

/// The same, if the alert is kept up to date by a partner's feed.
pub(in crate::state) fn followed_origin<'a>(
    alert: &'a pb::Alert,
    rules: &RuleSet,
) -> Option<(&'a pb::Source, AlertId)> {
    origin(alert)
        .filter(|(source, _)| rules.followed(&source.system).is_some() && Origin::of(alert).party != rules.home())
}

/// The weaker form of [`record::check_change`] that feature version 3 has.
pub(in crate::state) fn check_change(
    step: &Context<'_, '_>,
    before: &pb::Alert,
    after: Option<&pb::Alert>,
) -> Applied<()> {
    let Some((source, remote)) = step.caller.and_then(|_| followed_origin(before, step.rules)) else { return Ok(()) };
    let is_same = |after: &pb::Alert| {
        let is_same_origin =
            origin(after).is_some_and(|it| it.0.system.eq_ignore_ascii_case(&source.system) && it.1 == remote);
        is_same_origin && (&before.identities, &before.objects) == (&after.identities, &after.objects)
    };
    if after.is_some_and(is_same) || read_mirrored_id(step.writer.view(), &source.system, remote)?.is_none() {
        return Ok(());
    }
    let message = "the alert follows a partner's feed, so only its owner can cancel it or change its subject; to hide \
                   it here, block it with a restriction";
    Err(invalid("core.source", message))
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

/// The source and the partner's id, if the record `id` holds that alert.
fn held_by<'a>(view: &dyn View, id: AlertId, alert: &'a pb::Alert) -> Result<Option<(&'a str, AlertId)>, ViewError> {
    let Some((source, remote)) = origin(alert) else { return Ok(None) };
    let mirror: Option<Mirror> = read(view, Family::Sources, &key(&source.system, remote))?;
    Ok(mirror.filter(|it| it.local == Some(id) && it.hash.is_some()).map(|_| (source.system.as_str(), remote)))
}

/// For a record that is purged with its source.
pub(super) fn forget(writer: &mut Writer<'_>, id: AlertId, alert: &pb::Alert) -> Result<(), ViewError> {
    let Some((source, remote)) = held_by(writer.view(), id, alert)? else { return Ok(()) };
    links::remove(writer, source, remote)?;
    writer.set(Family::Sources, key(source, remote), None)
}

/// For a record that our bureau erases.
pub(super) fn note_erased(writer: &mut Writer<'_>, id: AlertId, alert: &pb::Alert) -> Result<(), ViewError> {
    let Some((source, remote)) = held_by(writer.view(), id, alert)? else { return Ok(()) };
    links::remove(writer, source, remote)?;
    differences::note_missing(writer, source, remote, Some(ERASED_HERE))
}

fn is_erased(step: &Context<'_, '_>, id: Option<AlertId>) -> Applied<bool> {
    Ok(id.map(|id| step.writer.get(Family::Alerts, id.as_bytes())).transpose()? == Some(None))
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
    let (source, lineage) = (&state.name, Lineage::read(step.writer.view(), &state.name, remote)?);
    if lineage.erased_in == Some(state.progress.generation) {
        return Ok(());
    }
    let is_owners = read_command_level(step.writer.view())? >= OWNERS_RECORD_LEVEL;
    let put = |step: &mut Context<'_, '_>, new_id, content| {
        if !is_owners {
            return step.put_mirrored(new_id, held.local, content, lineage.restrictions()?);
        }
        // The entry makes the alert a followed one.
        step.writer.set(Family::Sources, key.clone(), Some(codec::encode(&held)))?;
        record::put(step, new_id, &lineage, content)
    };
    let after = match change {
        // The feed repeats what changed during the export.
        Incoming::Alert { version, .. } | Incoming::Rejected { version, .. }
            if state.progress.phase == Phase::Watch && version < held.version =>
        {
            return Ok(());
        }
        Incoming::Removed => None,
        Incoming::Erased => {
            lineage.erase(step, source, remote, state.progress.generation)?;
            None
        }
        Incoming::Rejected { version, reason } => Some(reject(version, reason)),
        Incoming::Alert { new_id, version, content } => Some(match blake3::hash(&content).as_bytes().first_chunk() {
            // An alert that was erased here stays so until its owner changes it.
            _ if is_owners && version == held.version && held.hash.is_some() && is_erased(step, held.local)? => held,
            hash if hash == held.hash.as_ref() && !(is_owners && record::has_diverged(step, held.local, &content)?) => {
                held
            }
            hash => match answered(put(step, new_id, content))? {
                Ok(done) => {
                    lineage.add(step, source, remote, done.id)?;
                    Mirror { local: Some(done.id), version, hash: hash.copied(), ..held }
                }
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
        if is_owners && state.progress.phase == Phase::Prune {
            differences::note_dropped(step.writer, source)?;
        }
    }
    if is_owners && (before.is_some() || is_rejected(after)) {
        let reason = match after {
            _ if is_rejected(after) => Some(state.rejection.as_str()),
            Some(mirror) if is_erased(step, mirror.local)? => Some(ERASED_HERE),
            _ => None,
        };
        differences::note_missing(step.writer, source, remote, reason)?;
        if after.is_none() || reason.is_some() {
            links::remove(step.writer, source, remote)?;
        }
    }
    state.rejected = state.rejected + u64::from(is_rejected(after)) - u64::from(is_rejected(before));
    let generation = state.progress.generation;
    Ok(step.writer.set(Family::Sources, key, after.map(|mirror| codec::encode(&Mirror { generation, ..mirror })))?)
}
