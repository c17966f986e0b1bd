//! A new alert that the leader has interpreted, so that no node has to decode the record or normalise its text.
//!
//! This is only a shortcut. Each node checks its own state, and executes the plain command unless the alert simply becomes
//! active. Either way it writes the same bytes, which `tests::prepared` checks.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{
    ViewError, alerts, approval, catalogue,
    command::{Command, Done, Outcome},
    commands::upsert::{self, SourceEntry},
    context::{Applied, Context},
    exchange::mirror,
    family::{self, Due, Family},
    feed::Change,
    indexing::normaliser_in_force,
    restrictions,
};
use crate::{
    alert::{
        AlertId, Header, Label, RuleSet, StoredAlert, priority,
        retention::Limits,
        sections,
        time::{field_ms, from_ms},
    },
    codec,
    mutants::NamedMutant,
    pb,
    search::{
        Normaliser,
        index::{IndexKeys, Placement, key::Tail},
    },
};

/// All that storing a record needs to know of it. It holds under the rules that the command names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prepared {
    /// Encoded, for the state `Active`.
    #[serde(with = "serde_bytes")]
    label: Vec<u8>,
    priority: u8,
    #[serde(with = "serde_bytes")]
    source_key: Option<Vec<u8>>,
    source_version: u64,
    /// The latest of its start and the times of its local effects. Before then, more falls due than its expiry.
    settled_at_ms: u64,
    limits: Limits,
    index: IndexKeys,
}

impl Prepared {
    /// `None` for a record that needs more than the shortcut: it has a parent, a life cycle or victims, or it may be a
    /// followed alert.
    pub fn of(alert: &pb::Alert, rules: &RuleSet, normaliser: Normaliser) -> Option<Self> {
        let core = alert.core.as_ref()?;
        let is_simple = core.parent_alert_id.is_empty()
            && alert.lifecycle.is_none()
            && alert.victims.is_none()
            && mirror::origin(alert).is_none();
        let effects = alert.action.iter().flat_map(|action| &action.local_effects);
        let times = effects.flat_map(|effect| [&effect.certified_at, &effect.withdrawn_at]).chain([&core.valid_from]);
        is_simple.then(|| Self {
            // Only restrictions make a label depend on the time.
            label: Label::of(alert, pb::AlertState::Active, rules, 0).encode(),
            priority: priority(alert, rules),
            source_key: upsert::source_key(alert),
            source_version: upsert::source_version(alert),
            settled_at_ms: times.filter_map(field_ms).max().unwrap_or(0),
            limits: Limits::of(alert),
            index: IndexKeys::of(alert, normaliser),
        })
    }

    /// At least its encoded size.
    pub fn bytes_max(&self) -> usize {
        self.label.len() + self.index.bytes_max() + 2 * size_of::<Self>()
    }

    /// `command` creates or imports the record.
    pub fn around(prepared: Option<Self>, command: Command) -> Command {
        match prepared {
            Some(prepared) => Command::Prepared { prepared: Box::new(prepared), command: Box::new(command) },
            None => command,
        }
    }

    /// Returns `None`, and has written nothing, if `command` must be executed itself.
    pub(super) fn execute(&self, step: &mut Context<'_, '_>, command: &Command) -> Applied<Option<Done>> {
        let (id, content, line_hash) = match command {
            Command::Create { id, alert, as_draft: false } => (*id, alert, 0),
            Command::Import { id, alert, line_hash } => (*id, alert, *line_hash),
            _ => return Ok(None),
        };
        let (label, now_ms) = (step.writer.caches.decode_label(&self.label)?, step.now_ms());
        let expires_at_ms = self.limits.first_expiry(step.rules.retention(&label.category, &label.source), now_ms);
        if self.settled_at_ms > now_ms || expires_at_ms <= now_ms || !self.becomes_active(step, id, &label)? {
            return Ok(None);
        }

        let (writer, state) = (&mut *step.writer, pb::AlertState::Active as i32);
        if let Some(key) = &self.source_key {
            let entry = SourceEntry::live(id, self.source_version, line_hash);
            writer.insert(Family::Sources, key.clone(), codec::encode(&entry));
        }
        writer.meta.revision += 1;
        let label_id = writer.intern(&label)?;
        let header = Header {
            data_key_id: 0,
            version: 1,
            revision: writer.meta.revision,
            created_at_ms: now_ms,
            changed_at_ms: now_ms,
            state,
            label: label_id,
            change: alerts::CREATE.into(),
            changed_by: step.caller.cloned(),
            priority: self.priority,
        };
        let lifecycle = pb::Lifecycle {
            valid_from: Some(from_ms(now_ms)),
            expires_at: Some(from_ms(expires_at_ms)),
            rule_version: step.rules.versions().retention,
            ..Default::default()
        };
        let mut stored = StoredAlert { header, alert: content.clone() };
        stored.replace_section(sections::LIFECYCLE, Some(&lifecycle.encode_to_vec()))?;
        writer.insert(Family::Alerts, id.as_bytes().to_vec(), stored.encode());

        catalogue::note_new_alert(writer.unhashed(), id, label_id, now_ms, expires_at_ms)?;
        let tail = Tail { priority: self.priority, created_at_ms: now_ms, id };
        let placement = Placement { partition: label.partition, label: label_id, tail };
        self.index.emit(placement, &mut |family, key, value| writer.insert(family, key, value));
        if !NamedMutant::PREPARED_NEVER_EXPIRES.is_planted() {
            writer.insert(Family::Expiry, family::due(expires_at_ms, Due::Expire, id), Vec::new());
        }
        *writer.meta.alerts_by_state.entry(state).or_default() += 1;
        writer.tell(Change::Alert { id, version: 1, before: None, after: Some(label_id) });
        Ok(Some(step.done(id, 1, state, Outcome::Created)))
    }

    /// True if nothing in the state or the rules can refuse, restrict or outrank the alert.
    fn becomes_active(&self, step: &Context<'_, '_>, id: AlertId, label: &Label) -> Result<bool, ViewError> {
        let (view, rules) = (step.writer.view(), step.rules);
        let has = |family, key: &[u8]| step.writer.get(family, key).map(|value| value.is_some());
        let is_closed = || {
            rules
                .received()
                .iter()
                .any(|it| it.has_ended() && it.governs(&label.source, &label.owner_party, rules.home()))
        };
        Ok(!step.rules_changed
            && rules.next_normaliser().is_none()
            && normaliser_in_force(rules, step.writer.caches.normalisers)?.version() == self.index.normaliser()
            && step.may_keep(&label.owner_party, &label.owner_authority)
            && !is_closed()
            && !approval::covers(&approval::read_rule(view)?, rules, &label.category, &label.owner_party)
            && !has(Family::Alerts, id.as_bytes())?
            && !self.source_key.as_ref().map_or(Ok(false), |key| has(Family::Sources, key))?
            && !restrictions::may_inherit(view, label, rules)?
            && !self.index.may_share_an_identifier(view)?)
    }
}
