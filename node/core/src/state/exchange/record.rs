//! From feature version 4, a followed alert is its owner's record, and keeps its id here when it returns to the feed.

use std::collections::BTreeSet;

use prost::Message;

use super::{attachments, lineage::Lineage, mirror};
use crate::{
    alert::{AlertId, RuleSet, lifecycle::Next, retention::requested_expiry, time::field_ms},
    pb,
    state::{
        OWNERS_RECORD_LEVEL, View, ViewError, alerts,
        commands::additions::IMPORTED,
        context::{Applied, Context, invalid, undecodable},
        decisions::{blocks, is_restricted, reviews},
        family::Family,
        read_command_level, read_source,
    },
};

/// True if a partner's feed decides the alert's content and life, and our retention and compatibility rules do not.
pub fn is_followed(view: &dyn View, rules: &RuleSet, alert: &pb::Alert) -> Result<bool, ViewError> {
    let system = alert.core.as_ref().and_then(|core| core.source.as_ref()).map_or("", |source| &source.system);
    if !rules.followed_names().iter().any(|name| name.eq_ignore_ascii_case(system)) {
        return Ok(false);
    }
    let Some((_, remote)) = mirror::origin(alert) else { return Ok(false) };
    Ok(read_command_level(view)? >= OWNERS_RECORD_LEVEL
        && view.get(Family::Sources, &mirror::key(system, remote))?.is_some())
}

/// The record without what is added here. `attached` are the hashes of the owner's attachments.
fn owners_part(alert: &pb::Alert, attached: &BTreeSet<String>) -> pb::Alert {
    let mut part = pb::Alert { id: String::new(), internal: None, lifecycle: None, ..alert.clone() };
    part.action.get_or_insert_default().local_effects.clear();
    part.core.get_or_insert_default().quality_flags.clear();
    part.attachments.get_or_insert_default().attachments.retain(|it| attached.contains(&it.content_hash));
    part
}

/// Refuses a caller's change to the owner's part of a followed alert. No `after` is a cancellation or an extension.
pub(in crate::state) fn check_change(
    step: &Context<'_, '_>,
    before: Option<&pb::Alert>,
    after: Option<&pb::Alert>,
) -> Applied<()> {
    for alert in before.into_iter().chain(after).filter(|_| step.caller.is_some()) {
        let view = step.writer.view();
        if !is_followed(view, step.rules, alert)? {
            continue;
        }
        let attached =
            read_source(view, alert)?.map(|id| attachments::read_owners(view, id)).transpose()?.unwrap_or_default();
        if before.map(|it| owners_part(it, &attached)) != after.map(|it| owners_part(it, &attached)) {
            let message = "the alert follows a partner's feed, so only its owner can change, extend or cancel it; you \
                           can certify it, restrict it, and add attachments and internal notes";
            return Err(invalid("core.source", message));
        }
    }
    Ok(())
}

/// True if the record `id` is not in force as its owner has it in `content`. An erased one stays erased.
pub(super) fn has_diverged(step: &Context<'_, '_>, id: Option<AlertId>, content: &[u8]) -> Applied<bool> {
    let Some(id) = id else { return Ok(false) };
    let Some(loaded) = alerts::load(step.writer, id)? else { return Ok(false) };
    let told = pb::Alert::decode(content).map_err(undecodable)?;
    let (ends_ms, attached) = (field_ms(&requested_expiry(&told)), attachments::hashes(&told));

    // The owner may not have applied the expiry yet.
    Ok(ends_ms.is_none_or(|ends_ms| ends_ms > step.now_ms())
        && (loaded.state() != pb::AlertState::Active
            || ends_ms.is_some() && ends_ms != alerts::ends_ms(&loaded.alert)
            || owners_part(&told, &attached) != owners_part(&loaded.alert, &attached)))
}

/// Stores the content in the alert's record, or in a new one with the id `new_id`.
pub(super) fn put(step: &mut Context<'_, '_>, new_id: AlertId, lineage: &Lineage, content: Vec<u8>) -> Applied {
    let mut alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
    let id = read_source(step.writer.view(), &alert)?.or(lineage.last_record());
    let loaded = id.map(|id| alerts::load(step.writer, id)).transpose()?.flatten();
    let before = id.zip(loaded.as_ref()).map(|(id, it)| it.last_content(step.writer.view(), id)).transpose()?.flatten();
    // An alert that returns after a purge is not issued again, and has its own restrictions.
    let is_purged = id.is_some() && loaded.is_none();
    let (like, block) = if is_purged { None } else { blocks::catch(step, before.as_ref(), &alert)? }.unzip();
    let was_restricted = before.as_ref().is_some_and(|it| is_restricted(it, step.now_ms()));
    let attached = attachments::hashes(&alert);
    // A victim may have withdrawn consent.
    let has_other_victims = before.as_ref().is_some_and(|it| it.victims != alert.victims);
    let done = match id.zip(loaded) {
        Some((id, loaded)) => {
            let mut before = before.unwrap_or_else(|| alert.clone());
            let lifecycle = before.lifecycle.get_or_insert_default();
            lifecycle.extensions.clear();
            lifecycle.valid_from = None;
            lifecycle.restrictions.extend(block);
            let content = step.keep_additions(&before, &mut alert, content)?;
            let content = attachments::keep_own(step.writer.view(), (id, &loaded.alert), &mut alert, content)?;
            let known = &attachments::read_owners(step.writer.view(), id)? | &attachments::hashes(&alert);
            let done = step.replace(id, (&loaded, &before), Next::Settle, content, alert, IMPORTED)?;
            if !attachments::hashes(&before).is_subset(&known) {
                reviews::change(step.writer, id, |review| review.has_lost_attachments = true)?;
            }
            done
        }
        None => step.put_mirrored(new_id, None, content, lineage.restrictions()?.into_iter().chain(block).collect())?,
    };
    if done.version > 1 || !attached.is_empty() {
        attachments::note_owners(step.writer, done.id, &attached)?;
    }
    if has_other_victims {
        alerts::forget_victims(step.writer, step.rules, done.id)?;
    }
    if like.is_some() {
        reviews::change(step.writer, done.id, |review| {
            review.blocked_like = like;
            review.has_changed_subject &= was_restricted;
        })?;
    } else if is_purged && alerts::load(step.writer, done.id)?.is_some_and(|it| is_restricted(&it.alert, step.now_ms()))
    {
        // Nothing is left of the subject that was restricted.
        reviews::change(step.writer, done.id, |review| review.has_changed_subject = true)?;
    }
    Ok(done)
}
