//! Returns one alert to the content of an earlier version. Unlike an update, it may lower the source version and revive
//! a cancelled alert. Restrictions, extensions, certificates and withdrawals of consent stay as they are now.

use prost::Message;

use super::additions::keep_withdrawals;
use crate::{
    alert::{
        AlertId,
        lifecycle::{Next, Step, transition},
        sections, with_section,
    },
    pb,
    state::{
        alerts::Loaded,
        approval,
        command::Rejection,
        context::{Applied, Context, invalid, undecodable},
        exchange::lineage::came_from_feed,
        read_version,
        register::ends,
    },
};

/// `Header::change` of the version that it makes.
pub const REVERT: &str = "revert";

impl Context<'_, '_> {
    /// `revives` takes the bureau's cancellation back.
    pub fn revert(&mut self, id: AlertId, expected_version: u64, content: Vec<u8>, revives: bool) -> Applied {
        let mut alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
        let loaded = self.load_owned(id)?;
        if !revives && ends::is_decided(self, id, &loaded)? {
            return Err(invalid("revive", "the bureau has cancelled this alert; to take that back, pass --revive"));
        }
        let view = self.writer.view();
        if expected_version != loaded.version() {
            return Err(Rejection::VersionConflict { current: loaded.version() }.into());
        }
        let is_cancelled = loaded.state() == pb::AlertState::Deleted;
        let last = read_version(view, id, loaded.version() - u64::from(is_cancelled))?.ok_or(Rejection::NotFound)?;
        let last = Loaded::new(view, last)?;
        // A cancelled draft must not come into force without its review.
        let next = transition(last.state(), Step::Update).ok().filter(|next| !is_cancelled || *next == Next::Settle);
        let next = next.ok_or(Rejection::WrongState { state: loaded.state() as i32 })?;
        if came_from_feed(view, id, &last.alert)? {
            return Err(invalid("alert_id", "the alert came from a partner's feed, so only its owner can revert it"));
        }
        approval::refuse_edit(view, id, &last.alert)?;
        self.check_owner_named(&alert)?;
        self.check_rules()?;
        for version in [&alert, &last.alert] {
            if self.source_entry(version)?.is_some_and(|entry| entry.id != id) {
                return Err(invalid("core.source", "a later alert has taken its reference"));
            }
        }
        let mut content = keep_withdrawals(&last.alert, &mut alert, content, false)?;
        if let Some(action) = &mut alert.action {
            action.local_effects = last.alert.action.iter().flat_map(|it| it.local_effects.clone()).collect();
            content = with_section(&content, sections::ACTION, Some(&action.encode_to_vec()))?;
        }
        self.replace(id, (&loaded, &last.alert), next, content, alert, REVERT)
    }
}
