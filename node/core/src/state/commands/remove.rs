//! Ends an alert by cancellation, expiry, the end of its parent, or erasure. Also handles scheduled events that are
//! due.

use prost::Message;

use super::{
    amend::{ACTIVATED, PARENT_EXTENDED},
    hit_notices::Remnant,
    hit_status, hits, links,
};
use crate::{
    alert::{
        AlertId, Moment,
        lifecycle::{Step, tombstone, transition},
        retention,
        time::{field_ms, from_ms},
    },
    codec, pb,
    state::{
        alerts::{
            Draft, Loaded, {self},
        },
        approval,
        command::Outcome,
        context::{Applied, Context, invalid},
        decisions::blocks,
        erasures::{Erasure, note_labels},
        exchange::{erasure, mirror, record},
        family::{Due, Family, Hanging, sys},
        findings,
        level::{DUE_FIRST_LEVEL, read_command_level},
        register::{self, ends},
        restrictions,
        runs::{notes::Notes, undo::has_victims},
        writer::RunKind,
    },
};

impl Context<'_, '_> {
    pub fn cancel(&mut self, id: AlertId, expected_version: u64, reason: &str, by: &str) -> Applied {
        let (loaded, _) = self.load_for(id, expected_version, Step::Cancel)?;
        record::check_change(self, Some(&loaded.alert), None)?;
        mirror::check_change(self, &loaded.alert, None)?;
        self.check_change_limit()?;
        if register::is_enabled(self.writer.view())? {
            register::migration::catch_up(self, id)?;
            let is_unlisted = self.writer.run.is_some() && reason == ends::UNLISTED;
            if is_unlisted && self.writer.run == Some(RunKind::Sync) && register::digest(&loaded.alert).is_none() {
                return Err(invalid("alert_id", "no sync has written this alert, so a sync does not cancel it"));
            }
            if !is_unlisted && self.caller.is_some() && transition(loaded.state(), Step::Restrict).is_ok() {
                ends::note_cancellation(self, (id, &loaded.alert), reason)?;
            }
        }
        let version = self.end(id, loaded, pb::AlertState::Deleted, reason, by, "cancel")?;
        Ok(self.done(id, version, pb::AlertState::Deleted as i32, Outcome::Changed))
    }

    /// Puts a tombstone in the alert's place, ends what ends with it, and lets go what waited for it.
    pub fn end(
        &mut self,
        id: AlertId,
        loaded: Loaded,
        state: pb::AlertState,
        reason: &str,
        by: &str,
        change: &'static str,
    ) -> Applied<u64> {
        let version = self.bury(id, loaded, state, reason, by, change)?;
        self.follow(id)?;
        Ok(version)
    }

    /// Puts a tombstone in the alert's place.
    pub fn bury(
        &mut self,
        id: AlertId,
        loaded: Loaded,
        state: pb::AlertState,
        reason: &str,
        by: &str,
        change: &'static str,
    ) -> Applied<u64> {
        let now = self.now_ms();
        let mut grave = tombstone(&loaded.alert, reason, by, now);
        let mut lifecycle = grave.lifecycle.take().unwrap_or_default();
        let history_until_ms = retention::history_until(&loaded.alert, self.rules, now);
        lifecycle.tombstone.get_or_insert_default().history_until = Some(from_ms(history_until_ms));
        self.put_source(id, &loaded.alert, false)?;
        let content = grave.encode_to_vec();
        let alert = pb::Alert { lifecycle: Some(lifecycle), ..grave };
        let draft = Draft { id, content, alert, state, change, by: self.caller.cloned() };
        let version = alerts::store(self.writer, self.rules, Some(&loaded), draft)?;
        if has_victims(&loaded.alert) {
            Notes::change(self.writer, id, |notes| notes.has_lost_victims = true)?;
        }
        // A victim's data are gone with the alert, not with its history (Regulation (EU) 2018/1862 Art. 62(5)).
        let never_had_any = loaded.version() == 1 && loaded.alert.victims.is_none();
        if !never_had_any {
            alerts::forget_victims(self.writer, self.rules, id)?;
        }
        Ok(version)
    }

    /// What follows from the end of an alert: its children end, theirs too, and what waited for any of them is decided anew. However
    /// long the line of parents is, the stack is not.
    fn follow(&mut self, id: AlertId) -> Applied<()> {
        let mut ended = vec![id];
        let mut parents = 0;
        while let Some(parent) = ended.get(parents).copied() {
            parents += 1;
            for child in self.hanging_on(parent, Hanging::Child)? {
                if let Some(loaded) = alerts::load(self.writer, child)?.filter(|loaded| !loaded.is_ended()) {
                    self.bury(child, loaded, pb::AlertState::Deleted, "parent-ended", "", "cancel")?;
                    ended.push(child);
                }
            }
        }
        ended.into_iter().try_for_each(|id| self.release_waiting(id))
    }

    /// What follows from a later end of an alert: its children, which would have ended with the earlier one, end when the rules say by now,
    /// and theirs too. None is cut short.
    pub fn lengthen_children(&mut self, id: AlertId) -> Applied<()> {
        let mut parents = vec![id];
        while let Some(parent) = parents.pop() {
            let parent_ends_ms = alerts::load(self.writer, parent)?.and_then(|parent| alerts::ends_ms(&parent.alert));
            for child in self.hanging_on(parent, Hanging::Child)? {
                if self.lengthen(child, parent_ends_ms)? {
                    parents.push(child);
                }
            }
        }
        Ok(())
    }

    /// Gives an alert the end that the rules say by now, where that is later than its own; true then.
    fn lengthen(&mut self, id: AlertId, parent_ends_ms: Option<u64>) -> Applied<bool> {
        let Some(loaded) = alerts::load(self.writer, id)?.filter(|loaded| !loaded.is_ended()) else {
            return Ok(false);
        };
        let mut lifecycle = loaded.alert.lifecycle.clone().unwrap_or_default();
        let starts_ms = field_ms(&lifecycle.valid_from).unwrap_or(self.now_ms());
        let (ends_ms, rule_version) = retention::expiry(&loaded.alert, self.rules, starts_ms, parent_ends_ms);
        if Some(ends_ms) <= alerts::ends_ms(&loaded.alert) {
            return Ok(false);
        }
        (lifecycle.expires_at, lifecycle.rule_version) = (Some(from_ms(ends_ms)), rule_version);
        let alert = pb::Alert { lifecycle: Some(lifecycle.clone()), ..loaded.alert.clone() };
        let (state, held) = self.settle_version(id, loaded.state(), &alert)?;
        self.change_life(id, loaded, Some(lifecycle), state, PARENT_EXTENDED)?;
        self.hold(id, held)?;
        self.release_waiting(id)?;
        Ok(true)
    }

    pub fn erase(&mut self, id: AlertId, ground: &str, by: &str) -> Applied {
        let (loaded, _) = self.load_for(id, 0, Step::Erase)?;
        if !loaded.is_ended() {
            self.put_source(id, &loaded.alert, false)?;
        }
        approval::erase_drafts(self, id, ground, by)?;
        let remnants = Remnant::collect(self, id, &loaded)?;
        let remains = erasure::prepare(self, (id, &loaded), ground, by)?;
        restrictions::migration::register_early(self, id)?;
        if register::is_enabled(self.writer.view())? {
            ends::note_erasure(self, (id, &loaded), ground, by)?;
        }
        note_labels(self.writer, id, loaded.stored.header.label)?;
        alerts::erase(self.writer, self.rules, id, &loaded)?;
        restrictions::note_erasure(self, (id, &loaded), ground, by)?;
        self.follow(id)?;
        links::remove_of_alert(self.writer, id)?;
        hits::remove_of_alert(self.writer, id, Some(&loaded.label), remains.keeps_own_hits)?;
        remnants.into_iter().try_for_each(|it| it.store(self))?;
        remains.block.map(|block| block.store(self.writer, id)).transpose()?;
        // A restore replays this list before it serves. It never holds what was erased.
        let record = Erasure { id, ground: ground.into(), by: by.into(), at_ms: self.now_ms() };
        let key = [sys::ERASED, &self.writer.meta.revision.to_be_bytes()].concat();
        self.writer.insert(Family::Sys, key, codec::encode(&record));
        Ok(self.done(id, 0, pb::AlertState::Deleted as i32, Outcome::Changed))
    }

    /// Ends those of these alerts whose expiry is waiting in a backlog. Returns true if there were any.
    pub fn expire_overdue(&mut self, ids: &[AlertId]) -> Applied<bool> {
        if ids.is_empty() || read_command_level(self.writer.view())? < DUE_FIRST_LEVEL {
            return Ok(false);
        }
        let mut ended = Vec::new();
        for &id in ids {
            if let Some(loaded) = alerts::load(self.writer, id)?
                && transition(loaded.state(), Step::Expire).is_ok()
                && alerts::ends_ms(&loaded.alert).is_some_and(|at_ms| at_ms <= self.now_ms())
            {
                self.bury(id, loaded, pb::AlertState::Expired, "expired", "", "expire")?;
                ended.push(id);
            }
        }
        // Only now, so that the recursion does not deepen with each of them.
        ended.iter().try_for_each(|id| self.follow(*id))?;
        Ok(!ended.is_empty())
    }

    /// Starts a scheduled alert whose start is waiting in a backlog.
    pub fn start_overdue(&mut self, id: AlertId) -> Applied<()> {
        if register::is_enabled(self.writer.view())?
            && let Some(loaded) = alerts::load(self.writer, id)?
            && Moment::of(&self.writer.meta).has_started(&loaded.stored)?
        {
            self.fall_due(Due::Activate, id)?;
        }
        Ok(())
    }

    /// One item whose time has come.
    pub fn fall_due(&mut self, due: Due, id: AlertId) -> Applied<()> {
        if due == Due::PurgeHit {
            return Ok(hits::remove(self.writer, id, None)?);
        }
        if due == Due::PurgeFinding {
            return Ok(findings::purge(self.writer, id)?);
        }
        // The end of a restriction must not disclose an alert that expired under it.
        if due == Due::Restriction && self.expire_overdue(&[id])? {
            return Ok(());
        }
        if due == Due::PurgeHistory {
            restrictions::migration::register_early(self, id)?;
            restrictions::forget_subject(self.writer, id)?;
            ends::forget_subject(self, id)?;
        }
        let Some(loaded) = alerts::load(self.writer, id)? else { return Ok(blocks::forget(self.writer, id)?) };
        match due {
            Due::PurgeHit | Due::PurgeFinding => {}
            Due::Expire if transition(loaded.state(), Step::Expire).is_ok() => {
                self.end(id, loaded, pb::AlertState::Expired, "expired", "", "expire")?;
            }
            Due::Expire => {
                // A draft whose time ran out goes as if its owner had cancelled it.
                self.end(id, loaded, pb::AlertState::Deleted, "expired", "", "expire")?;
            }
            Due::PurgeHistory => {
                hit_status::detach(self, id, &loaded.label, true)?;
                alerts::purge_history(self.writer, self.rules, id)?;
                links::remove_of_alert(self.writer, id)?;
                hits::remove_of_alert(self.writer, id, Some(&loaded.label), true)?;
            }
            Due::Activate => {
                let (state, held) = self.settle(id, &loaded.alert)?;
                // Nothing was applied from its start to its end.
                if state == pb::AlertState::Expired {
                    return self.end(id, loaded, state, "expired", "", "expire").map(drop);
                }
                self.change_life(id, loaded, None, state, ACTIVATED)?;
                self.hold(id, held)?;
            }
            Due::Restriction => {
                // The version made now has the label, and the next boundary, of now; the feed tells it with the action of now.
                self.change_and_settle(id, loaded, None, "restriction-time")?;
            }
        }
        Ok(())
    }
}
