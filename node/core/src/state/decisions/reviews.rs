//! The alerts whose certificates or restrictions the gateway bureau must review.

use serde::{Deserialize, Serialize};

use crate::{
    alert::{AlertId, StoredAlert, lifecycle::Step},
    codec, pb,
    state::{
        View, ViewError,
        command::Outcome,
        context::{Applied, Context, invalid},
        family::{self, Family},
        writer::Writer,
    },
};

/// See `pb::DecisionReview`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Review {
    pub since_ms: u64,
    pub has_lapsed_certificate: bool,
    pub has_changed_subject: bool,
    pub blocked_like: Option<AlertId>,
    pub has_lost_attachments: bool,
}

fn key(id: AlertId) -> Vec<u8> {
    family::key(&[family::REVIEWS, id.as_bytes()])
}

pub(in crate::state) fn read(view: &dyn View, id: AlertId) -> Result<Option<Review>, ViewError> {
    Ok(view.get(Family::Sources, &key(id))?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

/// A review is stored while it has a reason.
pub(in crate::state) fn change(
    writer: &mut Writer<'_>,
    id: AlertId,
    change: impl FnOnce(&mut Review),
) -> Result<(), ViewError> {
    let before = read(writer.view(), id)?;
    let mut review = before.unwrap_or(Review { since_ms: writer.meta.time_ms, ..Review::default() });
    change(&mut review);
    let after = Some(review).filter(|it| Review { since_ms: 0, ..*it } != Review::default());
    if after == before { Ok(()) } else { writer.set(Family::Sources, key(id), after.as_ref().map(codec::encode)) }
}

pub(in crate::state) fn close(step: &mut Context<'_, '_>, id: AlertId, expected_version: u64) -> Applied {
    let loaded = step.load_for(id, expected_version, Step::Update)?.0;
    if read(step.writer.view(), id)?.is_none() {
        return Err(invalid("alert_id", "the alert has no open review"));
    }
    step.writer.set(Family::Sources, key(id), None)?;
    super::blocks::index(step, id, &loaded.alert)?;
    crate::state::restrictions::confirm_subject(step.writer, id, &loaded.alert)?;
    crate::state::register::orders::confirm_subject(step, id, &loaded.alert)?;
    step.writer.meta.revision += 1;
    step.done_as_stored(id, Outcome::Changed)
}

/// Visits the reviews after an alert id, until `visit` returns false. That of an ended alert rests until it returns.
pub fn scan_reviews<E: From<ViewError>>(
    view: &dyn View,
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId, Review) -> Result<bool, E>,
) -> Result<(), E> {
    let mut cursor = view.cursor(Family::Sources);
    cursor.seek(&after.map_or(family::REVIEWS.to_vec(), |id| family::key(&[&key(id), &[0]])), family::REVIEWS)?;
    while let Some((key, value)) = cursor.entry() {
        if let Some((id, review)) = unless_ended(view, key, value)?
            && !visit(id, review)?
        {
            break;
        }
        cursor.next()?;
    }
    Ok(())
}

fn unless_ended(view: &dyn View, key: &[u8], value: &[u8]) -> Result<Option<(AlertId, Review)>, ViewError> {
    let corrupt = || ViewError("a review has no alert".into());
    let id = AlertId::from_slice(&key[family::REVIEWS.len()..]).ok_or_else(corrupt)?;
    let state = StoredAlert::decode_header(&view.get(Family::Alerts, id.as_bytes())?.ok_or_else(corrupt)?)?.state;
    let is_ended = [pb::AlertState::Expired as i32, pb::AlertState::Deleted as i32].contains(&state);
    Ok((!is_ended).then_some((id, codec::decode(value)?)))
}
