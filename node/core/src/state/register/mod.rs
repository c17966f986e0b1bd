//! The register of the bureau's decisions: restrictions, limits of an audience, cancellations, erasures and transfers.
//! It needs feature version 6.
//!
//! A list overwrites an alert's content, but never its [`Entry`](entry::Entry) here. Every write of content goes
//! through [`Decided`], which derives the stored record from the content and the register.
//!
//! * `form`: the hashes by which a decision recognises content
//! * `entry`: the stored decisions about one alert, and their index
//! * `content`: applies the decisions to new content
//! * `orders`: restricts and lifts
//! * `ends`: records cancellations and erasures, and holds their entries back
//! * `migration`: registers the decisions of earlier feature versions

mod content;
pub(super) mod ends;
mod entry;
mod form;
pub(super) mod migration;
pub(super) mod orders;

pub(super) use content::{Author, Decided, note_version};
use entry::Entry;
pub use form::Keys;
pub(super) use form::digest;
pub use orders::{Reached, stored_in_reach};

use super::{REGISTER_LEVEL, View, ViewError, decisions::reviews, read_command_level, restrictions};
use crate::{
    alert::{AlertId, Viewer},
    pb,
};

pub fn is_enabled(view: &dyn View) -> Result<bool, ViewError> {
    Ok(read_command_level(view)? >= REGISTER_LEVEL)
}

/// What the decisions did to one version of an alert.
#[derive(Debug, Default)]
pub struct Effects {
    /// It got a restriction that was set on another alert or subject, or a decision about other content awaits its review.
    pub is_held_back: bool,
    /// It got limits that its list does not have.
    pub has_kept_limits: bool,
    /// A restriction was lifted from it, and stays for its former subject.
    pub has_detached_restriction: bool,
}

pub fn effects(view: &dyn View, id: AlertId, version: u64) -> Result<Effects, ViewError> {
    if !is_enabled(view)? {
        return Ok(Effects { is_held_back: restrictions::has_inherited(view, id, version)?, ..Effects::default() });
    }
    let Some(entry) = Entry::read(view, id)?.filter(|it| it.end.is_none()) else { return Ok(Effects::default()) };
    let [restricted_in, limited_in, detached_in] =
        [entry.restricted_in, entry.limited_in, entry.detached_in].map(|it| it == Some(version));
    let awaits_review = entry.written_in == Some(version)
        && reviews::read(view, id)?.is_some_and(|it| it.blocked_like.is_some() || it.has_changed_subject);
    Ok(Effects {
        is_held_back: restricted_in || awaits_review,
        has_kept_limits: limited_in,
        has_detached_restriction: detached_in,
    })
}

/// Visits the alerts after an id, until `visit` returns false. It gets the source, and the restrictions that hold now
/// or later if the viewer keeps the alert.
pub fn scan_restricted<E: From<ViewError>>(
    view: &dyn View,
    (viewer, now_ms): (&Viewer, u64),
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId, &str, Vec<pb::Restriction>) -> Result<bool, E>,
) -> Result<(), E> {
    if !is_enabled(view)? {
        return restrictions::scan_entries(view, after, |id, entry| {
            visit(id, entry.source(), entry.standing(now_ms).filter(|_| entry.is_kept_by(viewer)).cloned().collect())
        });
    }
    entry::scan_restricted(view, after, |id, entry| {
        let own = entry.standing(now_ms).filter(|_| entry.owner.is_kept_by(viewer));
        visit(id, &entry.latest.source, own.map(|it| it.restriction.clone()).collect())
    })
}
