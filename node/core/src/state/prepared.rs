//! A new alert that the leader has interpreted, so that no node has to decode the record or normalise its text.
//!
//! This is only a shortcut. Each node checks its own state, and executes the plain command unless the alert simply becomes
//! active. Either way it writes the same bytes, which `tests::prepared` checks.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{
    View, ViewError, alerts, approval, catalogue,
    command::{Command, Done, Outcome},
    commands::upsert::{self, SourceEntry},
    context::{Applied, Context},
    exchange::mirror,
    family::{self, Due, Family},
    feed::Change,
    indexing::normaliser_in_force,
    register::{self, Keys},
    restrictions,
};
use crate::{
    alert::{
        AlertId, Header, Label, RuleSet, StoredAlert, limits, priority,
        retention::Limits,
        sections,
        time::{field_ms, from_ms},
    },
    mutants::Mutant,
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

/// From feature version 6, the same with what the register of decisions and the two-officer rule need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreparedWithKeys {
    prepared: Prepared,
    keys: Keys,
    categories_of_actions: Vec<String>,
}

/// A prepared record in the form of the cluster's feature version.
#[derive(Debug, Clone)]
pub enum Shortcut {
    Plain(Box<Prepared>),
    WithKeys(Box<PreparedWithKeys>),
}

impl Shortcut {
    /// `None` for a record that needs more than the shortcut. `is_import` is false for a create, whose limits are a
    /// decision.
    pub fn of(
        view: &dyn View,
        alert: &pb::Alert,
        (rules, normaliser): (&RuleSet, Normaliser),
        is_import: bool,
    ) -> Result<Option<Self>, ViewError> {
        let Some(prepared) = Prepared::of(alert, rules, normaliser) else { return Ok(None) };
        if !register::is_enabled(view)? {
            return Ok(Some(Self::Plain(prepared.into())));
        }
        if !is_import && prepared.source_key.is_some() && !limits::Limits::of(alert, rules).is_empty() {
            return Ok(None);
        }
        let categories_of_actions = approval::categories_of_actions(alert, rules).map(str::to_owned).collect();
        let keys = Keys::of(view, alert, rules)?;
        Ok(Some(Self::WithKeys(PreparedWithKeys { prepared, keys, categories_of_actions }.into())))
    }

    /// At least its encoded size.
    pub fn bytes_max(&self) -> usize {
        let (prepared, keys) = match self {
            Self::Plain(it) => (&**it, 0),
            Self::WithKeys(it) => (&it.prepared, it.keys.bytes_max()),
        };
        prepared.label.len() + prepared.index.bytes_max() + keys + 2 * size_of::<PreparedWithKeys>()
    }

    /// `command` creates or imports the record.
    pub fn around(shortcut: Option<Self>, command: Command) -> Command {
        match shortcut {
            Some(Self::Plain(prepared)) => Command::Prepared { prepared, command: Box::new(command) },
            Some(Self::WithKeys(prepared)) => Command::PreparedWithKeys { prepared, command: Box::new(command) },
            None => command,
        }
    }
}

/// Returns `None`, and has written nothing, unless `command` has a shortcut that applies.
pub(super) fn execute(step: &mut Context<'_, '_>, command: &Command) -> Applied<Option<Done>> {
    for layer in command.layers() {
        match layer {
            Command::Prepared { prepared, .. } => return prepared.execute(step, command, None),
            Command::PreparedWithKeys { prepared: it, .. } => return it.prepared.execute(step, command, Some(it)),
            _ => {}
        }
    }
    Ok(None)
}

impl Prepared {
    /// `None` for a record that needs more than the shortcut: it has a parent, a life cycle or victims, or it may be a
    /// followed alert.
    fn of(alert: &pb::Alert, rules: &RuleSet, normaliser: Normaliser) -> Option<Self> {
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

    /// Returns `None`, and has written nothing, if the bare form of `wrapped` must be executed itself.
    fn execute(
        &self,
        step: &mut Context<'_, '_>,
        wrapped: &Command,
        keyed: Option<&PreparedWithKeys>,
    ) -> Applied<Option<Done>> {
        let (id, content, line_hash) = match wrapped.bare() {
            Command::Create { id, alert, as_draft: false } => (*id, alert, 0),
            Command::Import { id, alert, line_hash } => (*id, alert, *line_hash),
            _ => return Ok(None),
        };
        let (label, now_ms) = (step.writer.caches.decode_label(&self.label)?, step.now_ms());
        let expires_at_ms = self.limits.first_expiry(step.rules.retention(&label.category, &label.source), now_ms);
        if self.settled_at_ms > now_ms || expires_at_ms <= now_ms || !self.becomes_active(step, id, &label, keyed)? {
            return Ok(None);
        }

        let (writer, state) = (&mut *step.writer, pb::AlertState::Active as i32);
        if let Some(key) = &self.source_key {
            let entry = SourceEntry::live(id, self.source_version, line_hash).after(wrapped.position());
            writer.insert(Family::Sources, key.clone(), entry.encode());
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
        if !Mutant::PreparedNeverExpires.is_planted() {
            writer.insert(Family::Expiry, family::due(expires_at_ms, Due::Expire, id), Vec::new());
        }
        *writer.meta.alerts_by_state.entry(state).or_default() += 1;
        writer.tell(Change::Alert { id, version: 1, before: None, after: Some(label_id) });
        Ok(Some(step.done(id, 1, state, Outcome::Created)))
    }

    /// True if nothing in the state or the rules can refuse, restrict or outrank the alert.
    fn becomes_active(
        &self,
        step: &Context<'_, '_>,
        id: AlertId,
        label: &Label,
        keyed: Option<&PreparedWithKeys>,
    ) -> Result<bool, ViewError> {
        let (view, rules) = (step.writer.view(), step.rules);
        let has = |family, key: &[u8]| step.writer.get(family, key).map(|value| value.is_some());
        let is_closed = || {
            rules
                .received()
                .iter()
                .any(|it| it.has_ended() && it.governs(&label.source, &label.owner_party, rules.home()))
        };
        let rule = approval::read_rule(view)?;
        let mut categories = keyed.iter().flat_map(|it| &it.categories_of_actions).chain([&label.category]);
        let meets_nothing = || match keyed {
            Some(keyed) => keyed.keys.may_match(view, label, rules).map(|it| !it),
            None => Ok(!register::is_enabled(view)?
                && !restrictions::may_inherit(view, label, rules)?
                && !self.index.may_share_an_identifier(view)?),
        };
        Ok(!step.rules_changed
            && rules.next_normaliser().is_none()
            && normaliser_in_force(rules, step.writer.caches.normalisers)?.version() == self.index.normaliser()
            && step.may_keep(&label.owner_party, &label.owner_authority)
            && !is_closed()
            && !categories.any(|it| approval::covers(&rule, rules, it, &label.owner_party))
            && !has(Family::Alerts, id.as_bytes())?
            && !self.source_key.as_ref().map_or(Ok(false), |key| has(Family::Sources, key))?
            && meets_nothing()?)
    }
}
