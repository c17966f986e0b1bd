//! Creates an alert or replaces its content: create, update, import.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{
    additions::{IMPORTED, keep_additions, keep_lifecycle, keep_withdrawals},
    amend::{ACTIVATED, OUTRANKED},
    revert::REVERT,
    subject,
};
use crate::{
    alert::{
        AlertId,
        lifecycle::{Next, Standing, Step, is_over, settle, transition},
        retain_fields, retention, sections,
        time::{field_ms, from_ms},
    },
    codec, limits, pb,
    state::{
        EXCHANGE_LEVEL, View, ViewError,
        alerts::{
            Draft, Loaded, {self},
        },
        approval::{self, APPROVED},
        command::{LinePosition, Outcome, Rejection},
        context::{Applied, Context, check_length, invalid, owner_of, undecodable},
        decisions::Consequences,
        exchange::is_followed,
        family::{
            Family, Hanging, {self},
        },
        indexing::normaliser_in_force,
        read_command_level,
        register::{
            self, Author, Decided,
            ends::{self, Verdict},
        },
        restrictions,
        runs::notes::Notes,
        view::read_ids,
    },
};

/// What (owner, source system, reference) leads to. Stays after a deletion, so that an old file imported again revives
/// nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::state) struct SourceEntry {
    pub id: AlertId,
    source_version: u64,
    /// False once the alert is a tombstone.
    pub live: bool,
    /// Hash of the last line that a source without versions sent, as `Command::Import` has it; 0 = none.
    pub line_hash: u64,
    /// The last line of each of the latest senders, newest first. Stored after the other fields, if there is any.
    #[serde(skip)]
    lines: [Option<LinePosition>; SENDERS_MAX],
}

const SENDERS_MAX: usize = 4;

impl SourceEntry {
    pub fn live(id: AlertId, source_version: u64, line_hash: u64) -> Self {
        Self { id, source_version, live: true, line_hash, lines: Default::default() }
    }

    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = codec::encode(self);
        if self.lines[0].is_some() {
            bytes.extend(codec::encode(&self.lines));
        }
        bytes
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, codec::CodecError> {
        let (entry, rest) = codec::decode_prefix(bytes)?;
        Ok(if rest.is_empty() { entry } else { Self { lines: codec::decode(rest)?, ..entry } })
    }

    /// True if no import has written its alert. In a source with versions, that is not recorded.
    pub fn has_had_no_line(&self) -> bool {
        self.source_version == 0 && self.line_hash == 0
    }

    /// After the line at `position` was stored.
    pub fn after(self, position: Option<LinePosition>) -> Self {
        let is_other = |it: &LinePosition| position.is_none_or(|new| new.sender != it.sender);
        let mut lines = position.into_iter().chain(self.lines.into_iter().flatten().filter(is_other));
        Self { lines: std::array::from_fn(|_| lines.next()), ..self }
    }

    /// True if this line, or a later one of its sender, was stored before.
    fn has_had(&self, line: LinePosition) -> bool {
        self.lines.iter().flatten().any(|it| it.sender == line.sender && it.position >= line.position)
    }

    /// What a source says of an alert that it told of before is newer than that. Without versions it is so when its line is
    /// another one than last time, as long as the alert lives: what was changed here since then is no reason to undo it.
    fn is_news(&self, source_version: u64, line_hash: u64) -> bool {
        if source_version == 0 && self.source_version == 0 {
            self.live && line_hash != self.line_hash
        } else {
            source_version > self.source_version
        }
    }
}

/// The alert that lives under owner, source system and reference of `alert`.
pub fn read_source(view: &dyn View, alert: &pb::Alert) -> Result<Option<AlertId>, ViewError> {
    Ok(read_source_entry(view, alert)?.filter(|entry| entry.live).map(|entry| entry.id))
}

pub(in crate::state) fn read_source_entry(
    view: &dyn View,
    alert: &pb::Alert,
) -> Result<Option<SourceEntry>, ViewError> {
    let bytes = source_key(alert).map_or(Ok(None), |key| view.get(Family::Sources, &key))?;
    Ok(bytes.as_deref().map(SourceEntry::decode).transpose()?)
}

impl Context<'_, '_> {
    pub fn create(&mut self, id: AlertId, content: Vec<u8>, as_draft: bool) -> Applied {
        let alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
        self.check_free(id)?;
        self.check_owner_named(&alert)?;
        self.check_rules()?;
        let source = self.source_entry(&alert)?;
        if source.is_some_and(|entry| entry.live) {
            return Err(Rejection::DuplicateSource.into());
        }
        let author = Author::of(None, &alert);
        self.insert(id, (content, alert), author, as_draft, source, Line::default())
    }

    pub fn update(&mut self, id: AlertId, expected_version: u64, content: Vec<u8>) -> Applied {
        let (loaded, next) = self.load_for(id, expected_version, Step::Update)?;
        let (alert, content) = self.prepare_update(id, &loaded, content)?;
        self.replace(id, (&loaded, &loaded.alert), next, content, alert, "update")
    }

    /// Checks an officer's new content for `loaded`, and returns it decoded and encoded.
    pub fn prepare_update(&self, id: AlertId, loaded: &Loaded, content: Vec<u8>) -> Applied<(pb::Alert, Vec<u8>)> {
        let mut alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
        self.check_owner_named(&alert)?;
        self.check_rules()?;
        let own = self.source_entry(&alert)?.filter(|entry| entry.live && entry.id == id);
        if let Some(entry) = own.filter(|entry| source_version(&alert) < entry.source_version) {
            return Err(Rejection::OlderSource { current: entry.source_version }.into());
        }
        let content = keep_withdrawals(&loaded.alert, &mut alert, content, true)?;
        Ok((alert, content))
    }

    pub fn import(&mut self, id: AlertId, content: Vec<u8>, line_hash: u64, position: Option<LinePosition>) -> Applied {
        let alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
        self.check_owner_named(&alert)?;
        self.check_source_open(&alert)?;
        let key = source_key(&alert);
        let Some(entry) = key.as_ref().map_or(Ok(None), |key| self.read_entry(key))? else {
            self.check_rules()?;
            self.check_free(id)?;
            return self.insert(id, (content, alert), Author::List, false, None, Line { hash: line_hash, position });
        };
        // A line that was resent or delayed must not overwrite a newer one.
        if position.is_some_and(|it| entry.has_had(it))
            && alerts::load(self.writer, entry.id)?.is_some_and(|it| self.check_owned(&it).is_ok())
        {
            return self.done_as_stored(entry.id, Outcome::Unchanged);
        }
        let done = self.import_again(id, content, alert, line_hash, entry)?;
        if let Some(key) = key.filter(|_| line_hash != 0 && done.outcome != Outcome::Unchanged)
            && let Some(entry) = self.read_entry(&key)?
        {
            self.writer.set(Family::Sources, key, Some(SourceEntry { line_hash, ..entry }.after(position).encode()))?;
        }
        Ok(done)
    }

    fn import_again(
        &mut self,
        id: AlertId,
        content: Vec<u8>,
        mut alert: pb::Alert,
        line_hash: u64,
        entry: SourceEntry,
    ) -> Applied {
        let held = alerts::load(self.writer, entry.id)?;
        if !entry.live && register::is_enabled(self.writer.view())? {
            let own = held.as_ref().filter(|held| owner_of(&held.alert) == owner_of(&alert));
            let (version, is_cancelled) =
                (source_version(&alert), own.is_some_and(|it| it.is_ended() && !has_ended_by_itself(it)));
            let is_other_line =
                version > entry.source_version || version == entry.source_version && line_hash != entry.line_hash;
            let is_new_alert = match ends::judge(self, entry.id, &alert)? {
                Verdict::HeldBack { .. } if is_cancelled && !is_other_line => false,
                Verdict::HeldBack { is_guess } => return Err(ends::held_back(is_guess)),
                Verdict::OtherCase => version >= entry.source_version,
                Verdict::Reissued if own.is_none() => version >= entry.source_version,
                // It was erased or transferred before feature version 6.
                Verdict::Undecided if own.is_none() => return Err(ends::held_back(false)),
                // A sync revives an alert with a call of its own, and counts that.
                Verdict::Reissued | Verdict::Undecided => {
                    is_cancelled && is_other_line && register::digest(&alert).is_none()
                }
            };
            if is_new_alert {
                self.check_rules()?;
                self.check_free(id)?;
                let own = held.filter(|held| owner_of(&held.alert) == owner_of(&alert) && held.is_ended());
                return self.insert_after(own.map(|it| (entry.id, it)), id, content, alert, Some(entry));
            }
        }
        // It went to another owner. What is another's is not told of, only that the reference was used.
        if held.as_ref().is_some_and(|held| owner_of(&held.alert) != owner_of(&alert)) {
            return Err(Rejection::DuplicateSource.into());
        }
        // To its source it is in force: a line does not count as taken while officers here are still at work on it.
        if let Some(state) = held.as_ref().map(Loaded::state)
            && matches!(state, pb::AlertState::Draft | pb::AlertState::PendingReview)
        {
            return Err(Rejection::WrongState { state: state as i32 }.into());
        }
        if !entry.is_news(source_version(&alert), line_hash) {
            // Of an erased alert nothing is left that says whose it was: the line is refused, not passed over in silence.
            let held = held.ok_or(Rejection::DuplicateSource)?;
            if has_ended_by_itself(&held) {
                return Err(invalid("core.source", HAS_ENDED));
            }
            return Ok(self.done(entry.id, held.version(), held.state() as i32, Outcome::Unchanged));
        }
        if !entry.live {
            self.check_rules()?;
            self.check_free(id)?;
            return self.insert_after(held.map(|it| (entry.id, it)), id, content, alert, Some(entry));
        }
        let loaded = held.ok_or(Rejection::NotFound)?;
        let next = transition(loaded.state(), Step::Update)?;
        self.check_rules()?;
        let content = self.keep_additions(&loaded.alert, &mut alert, with_id(&content, entry.id)?)?;
        let done = self.replace(entry.id, (&loaded, &loaded.alert), next, content, alert, IMPORTED)?;
        if line_hash != 0 {
            Notes::change(self.writer, entry.id, |notes| notes.add_line(loaded.version(), entry.line_hash))?;
        }
        Ok(done)
    }

    /// Stores the content of a followed alert in the record `held`, or in a new one with the id `id` and the
    /// restrictions `kept`.
    pub fn put_mirrored(
        &mut self,
        id: AlertId,
        held: Option<AlertId>,
        content: Vec<u8>,
        kept: Vec<pb::Restriction>,
    ) -> Applied {
        let mut alert = pb::Alert::decode(content.as_slice()).map_err(undecodable)?;
        let entry = self.source_entry(&alert)?;
        let mut ended = None;
        if let Some(held) = held.or(entry.map(|entry| entry.id))
            && let Some(loaded) = alerts::load(self.writer, held)?
        {
            if !loaded.is_ended() {
                let next = transition(loaded.state(), Step::Update)?;
                let content = self.keep_additions(&loaded.alert, &mut alert, content)?;
                return self.replace(held, (&loaded, &loaded.alert), next, content, alert, IMPORTED);
            }
            ended = Some((held, loaded));
        }
        self.check_free(id)?;
        alert.lifecycle.get_or_insert_default().restrictions.extend(kept);
        self.insert_after(ended, id, content, alert, entry)
    }

    pub fn keep_additions(&self, before: &pb::Alert, alert: &mut pb::Alert, content: Vec<u8>) -> Applied<Vec<u8>> {
        // Later feature versions leave the lapse to `Consequences`.
        let lapse_at_ms = (read_command_level(self.writer.view())? == EXCHANGE_LEVEL).then_some(self.now_ms());
        Ok(keep_additions(before, alert, content, self.rules.home(), lapse_at_ms)?)
    }

    /// Inserts the successor of an ended alert, with that alert's additions if its history is still there. Before
    /// feature version 5, its restrictions carry over here, unless it was cancelled.
    fn insert_after(
        &mut self,
        ended: Option<(AlertId, Loaded)>,
        id: AlertId,
        mut content: Vec<u8>,
        mut alert: pb::Alert,
        source: Option<SourceEntry>,
    ) -> Applied {
        let mut consequences = Consequences::default();
        if let Some((ended_id, ended)) = ended
            && let Some(last) = alerts::read_version(self.writer.view(), ended_id, ended.version() - 1)?
        {
            let mut last = last.to_alert()?;
            last.lifecycle.take_if(|_| !has_ended_by_itself(&ended));
            content = self.keep_additions(&last, &mut alert, content)?;
            consequences = Consequences::apply(self, (ended_id, &last), (&mut alert, &mut content), true)?;
            consequences.inherit(self, ended_id, &last)?;
            if restrictions::is_enabled(self.writer.view())? {
                last.lifecycle = None;
            }
            alert
                .lifecycle
                .get_or_insert_default()
                .restrictions
                .splice(..0, last.lifecycle.unwrap_or_default().restrictions);
        }
        let done = self.insert(id, (content, alert), Author::List, false, source, Line::default())?;
        consequences.note(self.writer, id)?;
        Ok(done)
    }

    /// An id names one record for ever, one that has ended too.
    pub fn check_free(&self, id: AlertId) -> Applied<()> {
        if self.writer.get(Family::Alerts, id.as_bytes())?.is_some() {
            return Err(Rejection::AlreadyExists.into());
        }
        Ok(())
    }

    /// A new record whose id and source are free. `source`: what its source led to before. Restrictions that `alert` comes with hold from
    /// its beginning.
    fn insert(
        &mut self,
        id: AlertId,
        (mut content, mut alert): (Vec<u8>, pb::Alert),
        author: Author,
        as_draft: bool,
        source: Option<SourceEntry>,
        line: Line,
    ) -> Applied {
        self.check_received(None, &alert)?;
        source.map(|earlier| register::migration::catch_up(self, earlier.id)).transpose()?;
        let mut decided = Decided::apply(self, (id, None), (&mut alert, &mut content), author, as_draft)?;
        if !as_draft {
            approval::check(self, None, &alert)?;
        }
        let planned = alert.core.as_ref().and_then(|core| field_ms(&core.valid_from));
        let starts_ms = planned.map_or(self.now_ms(), |start| start.max(self.now_ms()));
        let mut restrictions = alert.lifecycle.take().unwrap_or_default().restrictions;
        restrictions.retain(|restriction| !is_over(restriction, self.now_ms()));
        let what = "restrictions of one alert";
        check_length(&restrictions, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, what)?;
        (1..).zip(&mut restrictions).for_each(|(number, restriction)| restriction.number = number);
        let lifecycle = pb::Lifecycle { valid_from: Some(from_ms(starts_ms)), restrictions, ..Default::default() };
        alert.lifecycle = Some(self.with_expiry(id, &alert, lifecycle)?);
        source.map(|earlier| restrictions::migration::register_early(self, earlier.id)).transpose()?;
        decided.restrict(self, id, None, &mut alert)?;
        let (state, held) = if as_draft { (pb::AlertState::Draft, Held::default()) } else { self.settle(id, &alert)? };
        match source {
            None => self.insert_source(id, &alert, line),
            Some(_) => {
                self.put_source(id, &alert, true)?;
                Notes::change(self.writer, id, |notes| notes.predecessor = source)?;
            }
        }
        decided.note(self, id)?;
        let draft = Draft { id, content, alert, state, change: alerts::CREATE, by: self.caller.cloned() };
        alerts::store(self.writer, self.rules, None, draft)?;
        self.hold(id, held)?;
        self.done_as_stored(id, Outcome::Created)
    }

    /// New content for a record; its extensions, restrictions and review stay. `before` is its last content.
    pub fn replace(
        &mut self,
        id: AlertId,
        (loaded, before): (&Loaded, &pb::Alert),
        next: Next,
        mut content: Vec<u8>,
        mut alert: pb::Alert,
        change: &'static str,
    ) -> Applied {
        self.check_change_limit()?;
        let author = match change {
            "update" => Author::of(Some(before), &alert),
            APPROVED => Author::Bureau,
            REVERT => Author::Revert,
            _ => Author::List,
        };
        let (this, is_draft) = ((id, Some((loaded, before))), next != Next::Settle);
        let mut decided = Decided::apply(self, this, (&mut alert, &mut content), author, is_draft)?;
        if next == Next::Settle && change != APPROVED {
            approval::check(self, Some(before).filter(|_| !loaded.is_ended()), &alert)?;
        }
        let consequences = Consequences::apply(self, (id, before), (&mut alert, &mut content), change == IMPORTED)?;
        let lifecycle = keep_lifecycle(before, &alert, next, change, self.now_ms(), self.rules.home());
        alert.lifecycle = Some(lifecycle.clone());
        alert.lifecycle = Some(self.with_expiry(id, &alert, lifecycle)?);
        decided.restrict(self, id, Some(loaded), &mut alert)?;
        let (state, held) = match next {
            Next::Settle => self.settle(id, &alert)?,
            _ => (loaded.state(), Held::default()),
        };
        self.move_source(id, before, &alert)?;
        consequences.note(self.writer, id)?;
        decided.note(self, id)?;
        self.store_settled(loaded, Draft { id, content, alert, state, change, by: self.caller.cloned() }, held)
    }

    /// Stores a version in the place of `before`, and decides anew about whoever waits for it and when its children end.
    pub fn store_settled(&mut self, before: &Loaded, draft: Draft, held: Held) -> Applied {
        let id = draft.id;
        let ends_later = alerts::ends_ms(&draft.alert) > alerts::ends_ms(&before.alert);
        alerts::store(self.writer, self.rules, Some(before), draft)?;
        self.hold(id, held)?;
        self.release_waiting(id)?;
        if ends_later {
            self.lengthen_children(id)?;
        }
        self.done_as_stored(id, Outcome::Changed)
    }

    /// `lifecycle` with the end that the rules give it, which lies ahead: a draft that has ended would be gone at once.
    pub fn with_expiry(&self, id: AlertId, alert: &pb::Alert, mut lifecycle: pb::Lifecycle) -> Applied<pb::Lifecycle> {
        let starts_ms = field_ms(&lifecycle.valid_from).unwrap_or(self.now_ms());
        let parent_ends_ms = self.parent_ends_ms(id, alert)?;
        let (expires_at_ms, rule_version) = match field_ms(&retention::requested_expiry(alert)) {
            Some(owners_ms) if is_followed(self.writer.view(), self.rules, alert)? => (owners_ms, 0),
            _ => retention::expiry(alert, self.rules, starts_ms, parent_ends_ms),
        };
        if expires_at_ms <= self.now_ms() {
            return Err(invalid("core", ENDS_AT_ONCE));
        }
        lifecycle.expires_at = Some(from_ms(expires_at_ms));
        lifecycle.rule_version = rule_version;
        Ok(lifecycle)
    }

    /// When the parent of the alert `id` ends. A new one has to be in force, the caller's own, and not have too many
    /// children; one that the alert hangs on already stays its parent, whoever owns it by now.
    pub fn parent_ends_ms(&self, id: AlertId, alert: &pb::Alert) -> Applied<Option<u64>> {
        let Some(parent) = parent_of(alert) else { return Ok(None) };
        let ends_ms = |parent: Loaded| alerts::ends_ms(&parent.alert);
        let children = self.hanging_on(parent, Hanging::Child)?;
        if children.contains(&id) {
            return Ok(alerts::load(self.writer, parent)?.and_then(ends_ms));
        }
        let missing = || Rejection::Invalid {
            field_path: "core.parent_alert_id".into(),
            message: "no such alert in force".into(),
        };
        let parent_alert = self.load_owned(parent).map_err(|refusal| refusal.told_as(missing()))?;
        if parent_alert.is_ended() {
            return Err(missing().into());
        }
        if children.len() >= limits::CHILDREN_MAX {
            return Err(Rejection::LimitReached { what: "children of one alert".into() }.into());
        }
        Ok(ends_ms(parent_alert))
    }

    /// The state that an alert takes when it is meant to be in force, and who waits for whom because of it.
    pub fn settle(&self, id: AlertId, alert: &pb::Alert) -> Applied<(pb::AlertState, Held)> {
        let lifecycle = alert.lifecycle.clone().unwrap_or_default();
        let expires_at_ms = field_ms(&lifecycle.expires_at).unwrap_or(0);
        let normaliser = normaliser_in_force(self.rules, self.writer.caches.normalisers)?;
        let (standing, others) =
            subject::standing_of(self.writer.view(), self.rules, normaliser, self.now_ms(), id, alert)?;
        let state = settle(field_ms(&lifecycle.valid_from), expires_at_ms, self.now_ms(), &standing);
        let pick = |positions: Vec<usize>| positions.into_iter().map(|position| others[position]).collect();
        let held = match (state, standing) {
            (pb::AlertState::Active, Standing::Fits { outranks }) => Held { by: Vec::new(), these: pick(outranks) },
            (pb::AlertState::Waiting, Standing::Waits { behind }) => Held { by: pick(behind), these: Vec::new() },
            _ => Held::default(),
        };
        Ok((state, held))
    }

    /// Writes down who waits for whom, and makes wait whom this alert outranks.
    pub fn hold(&mut self, id: AlertId, held: Held) -> Applied<()> {
        for &blocker in &held.by {
            self.writer.set(Family::Links, family::hanging(blocker, Hanging::Waiting, id), Some(Vec::new()))?;
        }
        self.expire_overdue(&held.by)?;
        for outranked in &held.these {
            let Some(loaded) = alerts::load(self.writer, *outranked)? else { continue };
            self.change_life(*outranked, loaded, None, pb::AlertState::Waiting, OUTRANKED)?;
            self.writer.set(Family::Links, family::hanging(id, Hanging::Waiting, *outranked), Some(Vec::new()))?;
        }
        // What waited for one that waits itself may go with the one that outranks it. Each is of lower rank than the one before, so
        // this ends.
        held.these.into_iter().try_for_each(|outranked| self.release_waiting(outranked))
    }

    /// Decides anew about the alerts that waited for this one.
    pub fn release_waiting(&mut self, id: AlertId) -> Applied<()> {
        for waiting in self.hanging_on(id, Hanging::Waiting)? {
            self.writer.set(Family::Links, family::hanging(id, Hanging::Waiting, waiting), None)?;
            let Some(loaded) = alerts::load(self.writer, waiting)? else { continue };
            if loaded.state() != pb::AlertState::Waiting {
                continue;
            }
            let (state, held) = self.settle(waiting, &loaded.alert)?;
            if state == pb::AlertState::Active {
                self.change_life(waiting, loaded, None, state, ACTIVATED)?;
            }
            self.hold(waiting, held)?;
        }
        Ok(())
    }

    /// What hangs on an alert in one way.
    pub fn hanging_on(&self, id: AlertId, how: Hanging) -> Applied<Vec<AlertId>> {
        Ok(read_ids(self.writer.view(), Family::Links, &family::hanging_prefix(id, how))?)
    }

    pub fn source_entry(&self, alert: &pb::Alert) -> Applied<Option<SourceEntry>> {
        Ok(read_source_entry(self.writer.view(), alert)?)
    }

    fn read_entry(&self, key: &[u8]) -> Applied<Option<SourceEntry>> {
        Ok(self.writer.get(Family::Sources, key)?.as_deref().map(SourceEntry::decode).transpose()?)
    }

    /// Where nothing is known of the source yet.
    pub fn insert_source(&mut self, id: AlertId, alert: &pb::Alert, line: Line) {
        if let Some(key) = source_key(alert) {
            let entry = SourceEntry::live(id, source_version(alert), line.hash).after(line.position);
            self.writer.insert(Family::Sources, key, entry.encode());
        }
    }

    /// Makes an alert known by the source of its new content `after`, which no other one may have.
    pub fn move_source(&mut self, id: AlertId, before: &pb::Alert, after: &pb::Alert) -> Applied<()> {
        self.check_received(Some(before), after)?;
        if source_key(after) != source_key(before) {
            // One that has ended has it too: its next line would be taken for news of this one.
            // A followed alert's reference has its owner's id, so that is an earlier record of the same alert.
            let is_followed = is_followed(self.writer.view(), self.rules, after)?;
            if self.source_entry(after)?.is_some_and(|entry| entry.live || entry.id != id && !is_followed) {
                return Err(Rejection::DuplicateSource.into());
            }
            self.put_source(id, before, false)?;
        }
        self.put_source(id, after, true)
    }

    /// Forgets that the alert `id` had the reference of `alert`, so that the source can deliver it again.
    pub fn forget_source(&mut self, id: AlertId, alert: &pb::Alert) -> Applied<()> {
        self.release_source(id, alert, None)
    }

    /// If the alert `id` has the reference of `alert`, gives it to `other`.
    pub fn release_source(&mut self, id: AlertId, alert: &pb::Alert, other: Option<SourceEntry>) -> Applied<()> {
        if let Some(key) = source_key(alert)
            && self.read_entry(&key)?.is_some_and(|entry| entry.id == id)
        {
            self.writer.set(Family::Sources, key, other.map(|it| it.encode()))?;
        }
        Ok(())
    }

    pub fn put_source(&mut self, id: AlertId, alert: &pb::Alert, live: bool) -> Applied<()> {
        if let Some(key) = source_key(alert) {
            let old = self.writer.get(Family::Sources, &key)?;
            let before = old.as_deref().map(SourceEntry::decode).transpose()?;
            let (line_hash, lines) = before.map(|entry| (entry.line_hash, entry.lines)).unwrap_or_default();
            let entry = SourceEntry { id, source_version: source_version(alert), live, line_hash, lines };
            self.writer.replace(Family::Sources, key, old, Some(entry.encode()));
        }
        Ok(())
    }
}

const HAS_ENDED: &str =
    "its alert has ended here: a higher source version begins a new one, or whoever creates it anew";
const ENDS_AT_ONCE: &str =
    "the alert would have ended already, by its decision, its parent, its period or its owner's wish";

/// The import line that an alert comes from. See `Command::Import`.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Line {
    pub hash: u64,
    pub position: Option<LinePosition>,
}

/// Who waits for whom.
#[derive(Debug, Default)]
pub(crate) struct Held {
    /// This alert waits for these.
    by: Vec<AlertId>,
    /// These wait for this alert.
    these: Vec<AlertId>,
}

/// Its time or its parent has ended the alert, and nobody cancelled it.
fn has_ended_by_itself(alert: &Loaded) -> bool {
    let tombstone = alert.alert.lifecycle.as_ref().and_then(|lifecycle| lifecycle.tombstone.as_ref());
    tombstone.is_some_and(|tombstone| tombstone.deleted_by.is_empty())
}

/// The parent that an alert ends with.
pub(crate) fn parent_of(alert: &pb::Alert) -> Option<AlertId> {
    alert.core.as_ref()?.parent_alert_id.parse().ok()
}

/// An import names a record by its source; the bytes carry the id that the leader made up for a new one.
fn with_id(content: &[u8], id: AlertId) -> Applied<Vec<u8>> {
    let mut kept = retain_fields(content, |field| field != sections::ID)?;
    prost::encoding::string::encode(sections::ID, &id.to_string(), &mut kept);
    Ok(kept)
}

pub(crate) fn source_key(alert: &pb::Alert) -> Option<Vec<u8>> {
    let source = alert.core.as_ref()?.source.as_ref().filter(|source| !source.reference.is_empty())?;
    let (party, authority) = owner_of(alert);
    Some(family::source(&party, authority, &source.system, &source.reference))
}

/// 0 = of a source without versions.
pub(crate) fn source_version(alert: &pb::Alert) -> u64 {
    alert.core.as_ref().and_then(|core| core.source.as_ref()).map_or(0, |source| source.source_version)
}
