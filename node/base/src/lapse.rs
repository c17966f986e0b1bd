//! The warning about an agreement whose validity runs out.

use alert_proto::v1 as pb;

use crate::{
    limits::PURGE_WITHIN_DEFAULT_S,
    time::{LATEST_MS, field_ms, iso_text},
};

const NOTICE_MS: u64 = 30 * 86_400_000;

/// A sentence from 30 days before the end of its validity until its purge deadline, unless it has ended.
pub fn warning(agreement: &pb::Agreement, now_ms: u64) -> Option<String> {
    let lapses_ms = field_ms(&agreement.valid_until).filter(|_| agreement.state() != pb::AgreementState::Ended)?;
    let within_s = agreement.purge_within.map_or(PURGE_WITHIN_DEFAULT_S, |it| it.seconds).unsigned_abs();
    let ends_ms = lapses_ms.saturating_add(within_s.saturating_mul(1000)).min(LATEST_MS);
    let verb = if now_ms < lapses_ms { "lapses" } else { "lapsed" };
    let advice = match agreement.received.as_ref().is_some_and(|it| !it.sources.is_empty()) {
        true if now_ms < lapses_ms => {
            "; renew it before then, or its received alerts are no longer searched".to_owned()
        }
        true => {
            format!(", which hides its received alerts; renew it before {}, when they are erased", iso_text(ends_ms))
        }
        false => "; renew or end it".to_owned(),
    };
    (lapses_ms.saturating_sub(NOTICE_MS)..ends_ms)
        .contains(&now_ms)
        .then(|| format!("agreement {} {verb} at {}{advice}", agreement.id, iso_text(lapses_ms)))
}
