//! Local decisions about an alert, which are preserved when its content is replaced.

use prost::Message;

use super::upsert::source_version;
use crate::{
    alert::{
        RecordError,
        lifecycle::Next,
        retention::requested_expiry,
        sections,
        time::{field_ms, from_ms},
        victim, with_section,
    },
    pb,
    state::{context::owner_of, runs::undo::UNDO},
};

/// The change that a line of an import makes of an alert.
pub(crate) const IMPORTED: &str = "import";

/// The life cycle of `before` as it goes on with the new content `alert`, whose end is still to be decided. `next`: where the new content
/// leads; `change`: how it came.
pub(crate) fn keep_lifecycle(
    before: &pb::Alert,
    alert: &pb::Alert,
    next: Next,
    change: &str,
    now_ms: u64,
    home: &str,
) -> pb::Lifecycle {
    let mut lifecycle = before.lifecycle.clone().unwrap_or_default();
    // Going back returns to an earlier period.
    let begins_anew =
        change != UNDO && (category(before) != category(alert) || is_renewed_abroad(before, alert, change, home));
    // A draft has no time in force yet, however long ago it was written.
    let has_begun = next == Next::Settle && field_ms(&lifecycle.valid_from).is_some_and(|start| start <= now_ms);
    if !has_begun {
        let planned = alert.core.as_ref().and_then(|core| field_ms(&core.valid_from));
        lifecycle.valid_from = Some(from_ms(planned.map_or(now_ms, |start| start.max(now_ms))));
    } else if begins_anew {
        lifecycle.valid_from = Some(from_ms(now_ms));
    }
    if let Some(extension) = lifecycle.extensions.last_mut() {
        if begins_anew {
            extension.until = None;
        }
        // The extension had replaced a wish about the old period, not about the new one.
        let wish = requested_expiry(alert);
        let is_ahead = field_ms(&wish).is_some_and(|wish_ms| wish_ms > now_ms);
        if wish != requested_expiry(before) || begins_anew && is_ahead {
            extension.requested_expiry = wish;
        }
    }
    lifecycle
}

fn category(alert: &pb::Alert) -> Option<&str> {
    Some(alert.core.as_ref()?.category.as_ref()?.value.as_str())
}

/// Whether an alert must stay is reviewed where it comes from: with each newer version its source says so.
fn is_renewed_abroad(before: &pb::Alert, alert: &pb::Alert, change: &str, home: &str) -> bool {
    is_foreign(alert, home) && (change == IMPORTED || source_version(alert) > source_version(before))
}

fn is_foreign(alert: &pb::Alert, home: &str) -> bool {
    owner_of(alert).0 != home
}

/// The new content of an import line, encoded (`content`) and decoded (`alert`), with what was decided here about `before`: consents
/// that were withdrawn, and for an alert from abroad the local effects and notes of the gateway, where the line has none.
pub(crate) fn keep_additions(
    before: &pb::Alert,
    alert: &mut pb::Alert,
    mut content: Vec<u8>,
    home: &str,
    lapse_at_ms: Option<u64>,
) -> Result<Vec<u8>, RecordError> {
    let is_foreign = is_foreign(alert, home);
    if is_foreign && keep_local_effects(before, alert, lapse_at_ms) {
        let action = alert.action.get_or_insert_default().encode_to_vec();
        content = with_section(&content, sections::ACTION, Some(&action))?;
    }
    if is_foreign
        && alert.internal.is_none()
        && let Some(internal) = &before.internal
    {
        alert.internal = Some(internal.clone());
        content = with_section(&content, sections::INTERNAL, Some(&internal.encode_to_vec()))?;
    }
    keep_withdrawals(before, alert, content, false)
}

/// New content, encoded and decoded, without the data of victims whose consent was withdrawn from `before`. `is_correction`: an officer
/// made it out of `before`.
pub(crate) fn keep_withdrawals(
    before: &pb::Alert,
    alert: &mut pb::Alert,
    content: Vec<u8>,
    is_correction: bool,
) -> Result<Vec<u8>, RecordError> {
    let Some(before) = &before.victims else { return Ok(content) };
    let mut section = alert.victims.clone().unwrap_or_default();
    victim::withdraw_again(&mut section.victims, &before.victims, is_correction);
    let section = Some(section).filter(|section| !section.victims.is_empty());
    if section == alert.victims {
        return Ok(content);
    }
    alert.victims = section;
    let bytes = alert.victims.as_ref().map(Message::encode_to_vec);
    with_section(&content, sections::VICTIMS, bytes.as_deref())
}

/// Returns whether there was anything to keep. A certificate is for one request, so it is withdrawn at `lapse_at_ms` if
/// the owner has changed the category or the action.
fn keep_local_effects(before: &pb::Alert, alert: &mut pb::Alert, lapse_at_ms: Option<u64>) -> bool {
    let has_effects = |alert: &pb::Alert| alert.action.as_ref().is_some_and(|action| !action.local_effects.is_empty());
    if has_effects(alert) || !has_effects(before) {
        return false;
    }
    let mut effects = before.action.as_ref().map(|action| action.local_effects.clone()).unwrap_or_default();
    let asked = |alert: &pb::Alert| Some(alert.action.as_ref()?.action.as_ref()?.value.clone());
    if let Some(now_ms) = lapse_at_ms
        && (category(before), asked(before)) != (category(alert), asked(alert))
    {
        for effect in effects.iter_mut().filter(|it| field_ms(&it.withdrawn_at).is_none_or(|at_ms| at_ms > now_ms)) {
            let later = effect.certified_at.filter(|_| field_ms(&effect.certified_at) >= Some(now_ms));
            effect.withdrawn_at = later.or(Some(from_ms(now_ms)));
        }
    }
    alert.action.get_or_insert_default().local_effects = effects;
    true
}
