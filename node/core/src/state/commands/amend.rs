//! Commands that change at most one section of an alert's content: review, extension, restriction, consent, owner.

use prost::Message;

use super::upsert::Held;
use crate::{
    alert::{
        AlertId, Section,
        lifecycle::{Next, Step, transition},
        retention::{self, ExtendError},
        sections,
        time::{field_ms, from_ms},
        victim,
    },
    limits, pb,
    state::{
        alerts::{self, Draft, Loaded},
        approval::{self, APPROVED, DraftChange},
        command::{Done, Outcome, Rejection},
        context::{Applied, Context, check_length, invalid, undecodable},
        decisions,
        exchange::record,
        register::{self, Author, Decided, orders},
        restrictions, submitters,
    },
};

/// Changes that follow from the time, or from an alert on the same subject.
pub const ACTIVATED: &str = "activate";
pub const OUTRANKED: &str = "outranked";
/// A later end that came with that of its parent, of which not everybody may know.
pub const PARENT_EXTENDED: &str = "parent-extended";

impl Context<'_, '_> {
    /// Stores a version with the same content. `lifecycle` absent: that stays too.
    pub fn change_life(
        &mut self,
        id: AlertId,
        loaded: Loaded,
        lifecycle: Option<pb::Lifecycle>,
        state: pb::AlertState,
        change: &'static str,
    ) -> Applied {
        let mut alert = loaded.alert.clone();
        alert.lifecycle = lifecycle.or(alert.lifecycle);
        // Whose alert made this one wait or go is told to nobody.
        let by = self.caller.filter(|_| !matches!(change, ACTIVATED | OUTRANKED)).cloned();
        let draft = Draft { id, content: loaded.stored.alert.clone(), alert, state, change, by };
        let version = alerts::store(self.writer, self.rules, Some(&loaded), draft)?;
        Ok(self.done(id, version, state as i32, Outcome::Changed))
    }

    /// Stores a version with one section changed by the store on the owner's behalf.
    pub fn change_section(
        &mut self,
        id: AlertId,
        loaded: Loaded,
        section: Section,
        bytes: &[u8],
        change: &'static str,
    ) -> Applied {
        let mut stored = loaded.stored.clone();
        stored.replace_section(section, Some(bytes))?;
        let alert = stored.to_alert()?;
        self.settle_again(id, &loaded, stored.alert, alert, change)
    }

    /// [`Self::change_life`] of an alert that may stand otherwise beside others from now on. While it is not shown here, others on its subject
    /// need not wait for it.
    pub fn change_and_settle(
        &mut self,
        id: AlertId,
        loaded: Loaded,
        lifecycle: Option<pb::Lifecycle>,
        change: &'static str,
    ) -> Applied {
        let mut alert = loaded.alert.clone();
        alert.lifecycle = lifecycle.or(alert.lifecycle);
        self.settle_again(id, &loaded, loaded.stored.alert.clone(), alert, change)
    }

    /// Stores a new version of `before` in the state that it takes now.
    fn settle_again(
        &mut self,
        id: AlertId,
        before: &Loaded,
        content: Vec<u8>,
        alert: pb::Alert,
        change: &'static str,
    ) -> Applied {
        let (state, held) = self.settle_version(id, before.state(), &alert)?;
        self.store_settled(before, Draft { id, content, alert, state, change, by: self.caller.cloned() }, held)
    }

    /// The state that a new version of an alert takes after `state`. A restriction may have begun or ended the instant
    /// before, or what it waited for: what was due then goes with the old version, so each new one is settled.
    pub fn settle_version(
        &self,
        id: AlertId,
        state: pb::AlertState,
        alert: &pb::Alert,
    ) -> Applied<(pb::AlertState, Held)> {
        if matches!(state, pb::AlertState::Active | pb::AlertState::Waiting) {
            let settled = self.settle(id, alert)?;
            // Its end may have come and not be applied yet: that is a step of its own.
            if settled.0 != pb::AlertState::Expired {
                return Ok(settled);
            }
        }
        Ok((state, Held::default()))
    }

    pub fn submit(
        &mut self,
        id: AlertId,
        expected_version: u64,
        by: String,
        note: String,
        verified_by: Option<String>,
    ) -> Applied {
        let (loaded, _) = self.load_for(id, expected_version, Step::Submit)?;
        submitters::note(self.writer, id, verified_by)?;
        let submitted_at = Some(from_ms(self.now_ms()));
        let review = pb::Review { submitted_by: by, submitted_at, note, ..Default::default() };
        let lifecycle = pb::Lifecycle { review: Some(review), ..loaded.alert.lifecycle.clone().unwrap_or_default() };
        self.change_life(id, loaded, Some(lifecycle), pb::AlertState::PendingReview, "submit")
    }

    /// Approval or rejection, by another officer than the one who submitted.
    pub fn review(
        &mut self,
        step: Step,
        id: AlertId,
        expected_version: u64,
        by: String,
        note: String,
        verified_by: Option<String>,
    ) -> Applied {
        let (loaded, next) = self.load_for(id, expected_version, step)?;
        let mut lifecycle = loaded.alert.lifecycle.clone().unwrap_or_default();
        let review = lifecycle.review.get_or_insert_default();
        // One person may have different names in a certificate and at a provider.
        if step == Step::Approve && submitters::verified_by(self.writer.view(), id, review)? != verified_by {
            let message = "both officers must be verified in the same way; reject the alert, and submit it again";
            return Err(invalid("context.officer_ref", message));
        }
        let is_same =
            review.submitted_by == by || verified_by.is_some() && review.submitted_by.eq_ignore_ascii_case(&by);
        if step == Step::Approve && is_same {
            return Err(invalid("context.officer_ref", "whoever submitted an alert does not approve it"));
        }
        (review.reviewed_by, review.reviewed_at, review.note) = (by, Some(from_ms(self.now_ms())), note);
        let review = review.clone();
        if next != Next::Settle {
            submitters::note(self.writer, id, None)?;
            return self.change_life(id, loaded, Some(lifecycle), pb::AlertState::Draft, "reject");
        }
        if let Some(change) = DraftChange::read(self.writer.view(), id, &loaded.alert)? {
            return change.approve(self, id, loaded, review);
        }
        // Time spent in review is no time in force.
        let start = field_ms(&lifecycle.valid_from).map_or(self.now_ms(), |start| start.max(self.now_ms()));
        lifecycle.valid_from = Some(from_ms(start));
        let lifecycle = Some(self.with_expiry(id, &loaded.alert, lifecycle)?);
        let (mut alert, mut content) = (pb::Alert { lifecycle, ..loaded.alert.clone() }, loaded.stored.alert.clone());
        let this = (id, Some((&loaded, &loaded.alert)));
        let mut decided = Decided::apply(self, this, (&mut alert, &mut content), Author::Bureau, false)?;
        decided.restrict(self, id, Some(&loaded), &mut alert)?;
        let (state, held) = self.settle(id, &alert)?;
        decided.note(self, id)?;
        submitters::note(self.writer, id, None)?;
        let by = self.caller.cloned();
        self.store_settled(&loaded, Draft { id, content, alert, state, change: APPROVED, by }, held)
    }

    pub fn extend(
        &mut self,
        id: AlertId,
        expected_version: u64,
        until_ms: Option<u64>,
        reviewed_by: String,
        assessment: String,
    ) -> Applied {
        let (loaded, _) = self.load_for(id, expected_version, Step::Extend)?;
        record::check_change(self, Some(&loaded.alert), None)?;
        let mut lifecycle = loaded.alert.lifecycle.clone().unwrap_or_default();
        let parent_ends_ms = self.parent_ends_ms(id, &loaded.alert)?;
        let extension =
            retention::extend(&loaded.alert, self.rules, self.now_ms(), until_ms, parent_ends_ms).map_err(|error| {
                match error {
                    ExtendError::BeyondRule { .. } | ExtendError::NotLater { .. } => {
                        invalid("until", &error.to_string())
                    }
                }
            })?;
        lifecycle.extensions.push(pb::Extension { reviewed_by, assessment, ..extension });
        let what = "extensions of one alert";
        check_length(&lifecycle.extensions, limits::EXTENSIONS_MAX, limits::LIFE_BYTES_MAX, what)?;
        let extended = pb::Alert { lifecycle: Some(lifecycle.clone()), ..loaded.alert.clone() };
        let lifecycle = self.with_expiry(id, &extended, lifecycle)?;
        self.change_and_settle(id, loaded, Some(lifecycle), "extend")
    }

    /// `found` has the stored alerts in its reach, and the revision at which the leader looked for them.
    pub fn restrict(
        &mut self,
        id: AlertId,
        expected_version: u64,
        restriction: &[u8],
        found: Option<(Vec<AlertId>, u64)>,
    ) -> Applied {
        let mut restriction = pb::Restriction::decode(restriction).map_err(undecodable)?;
        restriction.from.get_or_insert(from_ms(self.writer.meta.time_ms));
        (restriction.lifted_at, restriction.lifted_by) = (None, String::new());
        if register::is_enabled(self.writer.view())? {
            let found = found.unwrap_or((Vec::new(), self.writer.meta.revision));
            return orders::restrict(self, (id, expected_version), restriction, found);
        }
        if let Some(done) = restrictions::restrict_ended(self, id, expected_version, &restriction)? {
            return Ok(done);
        }
        let (loaded, _) = self.load_for(id, expected_version, Step::Restrict)?;
        approval::check_flag(self, &loaded.alert, &restriction)?;
        let mut lifecycle = loaded.alert.lifecycle.clone().unwrap_or_default();
        restriction.number = lifecycle.restrictions.iter().map(|one| one.number).max().unwrap_or(0) + 1;
        lifecycle.restrictions.push(restriction);
        let what = "restrictions of one alert";
        check_length(&lifecycle.restrictions, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, what)?;
        restrictions::confirm_subject(self.writer, id, &loaded.alert)?;
        let done = self.change_and_settle(id, loaded, Some(lifecycle), "restrict")?;
        decisions::note_restrictions(self, id)?;
        Ok(done)
    }

    pub fn lift(&mut self, id: AlertId, expected_version: u64, number: u32, by: String) -> Applied {
        if register::is_enabled(self.writer.view())? {
            return orders::lift(self, (id, expected_version), number, by);
        }
        if let Some(done) = restrictions::lift(self, id, expected_version, number, &by)? {
            return Ok(done);
        }
        let (loaded, _) = self.load_for(id, expected_version, Step::Restrict)?;
        let state = loaded.state();
        let mut lifecycle = loaded.alert.lifecycle.clone().unwrap_or_default();
        let lifted_at = from_ms(self.now_ms());
        let Some(restriction) = lifecycle.restrictions.iter_mut().find(|one| one.number == number) else {
            return Err(Rejection::NotFound.into());
        };
        if restriction.lifted_at.is_some() {
            return Ok(self.done(id, loaded.version(), state as i32, Outcome::Unchanged));
        }
        // An alert that expired under the restriction must not be disclosed.
        if self.expire_overdue(&[id])? {
            return Ok(self.done(id, loaded.version() + 1, pb::AlertState::Expired as i32, Outcome::Changed));
        }
        (restriction.lifted_at, restriction.lifted_by) = (Some(lifted_at), by);
        let done = self.change_and_settle(id, loaded, Some(lifecycle), "lift-restriction")?;
        decisions::note_restrictions(self, id)?;
        Ok(done)
    }

    /// Removes what a victim agreed to have kept, from this version and from those before it: an erasure of its own.
    pub fn withdraw_consent(
        &mut self,
        id: AlertId,
        expected_version: u64,
        victim_index: u32,
        categories: &[String],
    ) -> Applied {
        let (loaded, _) = self.load_for(id, expected_version, Step::WithdrawConsent)?;
        let mut section = loaded.alert.victims.clone().unwrap_or_default();
        let now = self.now_ms();
        let Some(victim) = section.victims.get_mut(victim_index as usize) else {
            return Err(invalid("victim_index", "the alert has no such victim"));
        };
        if let Some(unknown) = categories.iter().find(|category| !victim::concerns(victim, category)) {
            return Err(invalid("field_categories", &format!("the victim has no consent for '{unknown}'")));
        }
        victim::withdraw(victim, categories, now);
        let done = self.change_section(id, loaded, sections::VICTIMS, &section.encode_to_vec(), "withdraw-consent")?;
        alerts::forget_victims(self.writer, self.rules, id)?;
        approval::cancel_drafts(self, id)?;
        Ok(Done { revision: self.writer.meta.revision, ..done })
    }

    pub fn transfer_owner(&mut self, id: AlertId, expected_version: u64, owner: &[u8]) -> Applied {
        let owner = pb::Owner::decode(owner).map_err(undecodable)?;
        let (loaded, _) = self.load_for(id, expected_version, Step::TransferOwner)?;
        let core = pb::Core { owner: Some(owner), ..loaded.alert.core.clone().unwrap_or_default() };
        let mut stored = loaded.stored.clone();
        stored.replace_section(sections::CORE, Some(&core.encode_to_vec()))?;
        let mut alert = stored.to_alert()?;
        let is_draft = transition(loaded.state(), Step::Update) != Ok(Next::Settle);
        if !is_draft {
            approval::check(self, Some(&loaded.alert), &alert)?;
        }
        let this = (id, Some((&loaded, &loaded.alert)));
        let mut decided = Decided::apply(self, this, (&mut alert, &mut stored.alert), Author::Bureau, is_draft)?;
        decided.restrict(self, id, Some(&loaded), &mut alert)?;
        self.move_source(id, &loaded.alert, &pb::Alert { core: Some(core), ..Default::default() })?;
        decided.note(self, id)?;
        approval::cancel_drafts(self, id)?;
        self.settle_again(id, &loaded, stored.alert, alert, "transfer-owner")
    }
}
