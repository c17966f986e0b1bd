//! The sources that agreements govern: their table, the checks on writes, and their erasure at the end.
//!
//! The table is stored and cached with the rules, so visibility reads nothing extra. The *sweep* erases the alerts of
//! ended agreements, one bounded step per `Due` command. Its position is replicated, so any leader continues it.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use crate::{
    alert::{
        Agreement, AlertId, ReceivedSource, ReceivedState, StoredAlert, UNITED_KINGDOM, is_with_organisation, party,
        received_systems,
    },
    codec,
    limits::{RECEIVED_SOURCES_MAX, SWEEP_RECORDS_PER_COMMAND, SWEEP_REVISIONS_PER_COMMAND},
    pb,
    state::{
        Origin, View, ViewError, alerts,
        catalogue::{self, Selection},
        command::Rejection,
        context::{Applied, Context, invalid},
        exchange::{Right, erasure::PURGED, following, lineage, mirror, record, recovery},
        family::{
            Family, {self},
        },
        level::SWEEP_BY_LABEL_LEVEL,
        read_agreements, read_command_level, read_label, scan_from,
        writer::Writer,
    },
};

/// Every source that is or was received under an agreement.
pub fn read_received_sources(view: &dyn View) -> Result<Vec<ReceivedSource>, ViewError> {
    let bytes = view.get(Family::Rules, family::RECEIVED_SOURCES)?;
    Ok(bytes.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

/// The table that `agreements` call for at `now_ms`. `stored` supplies the sources of ended agreements.
fn expected(
    view: &dyn View,
    agreements: &[pb::Agreement],
    stored: &[ReceivedSource],
    now_ms: u64,
) -> Result<Vec<ReceivedSource>, ViewError> {
    let mut table = BTreeMap::new();
    let (ended, running): (Vec<_>, Vec<_>) =
        agreements.iter().partition(|agreement| agreement.state() == pb::AgreementState::Ended);
    for source in stored.iter().filter(|source| ended.iter().any(|agreement| agreement.id == source.agreement)) {
        let state = if source.has_ended() { source.state } else { ReceivedState::Erasing };
        table.insert(source.system.to_ascii_lowercase(), ReceivedSource { state, ..source.clone() });
    }
    for agreement in running {
        for system in received_systems(agreement) {
            let is_in_force = Agreement::new(agreement).in_force(now_ms);
            let before = stored.iter().find(|source| source.system.eq_ignore_ascii_case(system));
            let state = match (before.map(|source| source.state), following::right(view, system)?) {
                (Some(ReceivedState::Erased), Right::Ended) => ReceivedState::Erased,
                (Some(ReceivedState::Erasing), _) | (_, Right::Ended) => ReceivedState::Erasing,
                (_, Right::Granted) if is_in_force => ReceivedState::Open,
                _ => ReceivedState::Withheld,
            };
            let source = ReceivedSource { system: system.clone(), agreement: agreement.id.clone(), state };
            table.insert(system.to_ascii_lowercase(), source);
        }
    }
    Ok(table.into_values().collect())
}

fn is_erasing(source: &ReceivedSource) -> bool {
    source.state == ReceivedState::Erasing
}

/// True if the table is out of date or a sweep is in progress.
pub(super) fn has_work(view: &dyn View, agreements: &[pb::Agreement], now_ms: u64) -> Result<bool, ViewError> {
    let stored = read_received_sources(view)?;
    Ok(stored.iter().any(is_erasing) || expected(view, agreements, &stored, now_ms)? != stored)
}

/// Brings the table up to date with the agreements and the time. Returns true if it changed.
pub(crate) fn refresh(writer: &mut Writer<'_>) -> Result<bool, ViewError> {
    let stored = read_received_sources(writer.view())?;
    let table = expected(writer.view(), &read_agreements(writer.view())?, &stored, writer.meta.time_ms)?;
    if table == stored {
        return Ok(false);
    }
    // A sweep in progress has passed over the alerts of a source that ends now.
    for source in table.iter().filter(|source| is_erasing(source) && !stored.contains(source)) {
        following::note_erasure(writer, &source.system)?;
        writer.set(Family::Rules, family::SWEEP.to_vec(), None)?;
    }
    store(writer, &table)?;
    Ok(true)
}

fn store(writer: &mut Writer<'_>, table: &Vec<ReceivedSource>) -> Result<(), ViewError> {
    // A new rules revision makes every node reload its cached rules and viewers.
    writer.meta.revision += 1;
    writer.meta.rules_revision = writer.meta.revision;
    writer.set(Family::Rules, family::RECEIVED_SOURCES.to_vec(), (!table.is_empty()).then(|| codec::encode(table)))
}

/// Checks the sources that a new version of an agreement adds and drops.
pub(super) fn check_claims(
    step: &Context<'_, '_>,
    agreement: &pb::Agreement,
    current: Option<&pb::Agreement>,
) -> Applied<()> {
    let refuse = |message: String| Err(invalid("agreement.received.sources", &message));
    let (table, systems) = (step.rules.received(), received_systems(agreement));
    let is_suspended = current.is_some_and(|current| current.state() == pb::AgreementState::Suspended);
    for source in table.iter().filter(|source| source.agreement == agreement.id) {
        // The partner may have suspended or ended its own agreement.
        let is_withdrawn =
            source.is_hidden() && following::right(step.writer.view(), &source.system)? != Right::Granted;
        if (is_suspended || is_withdrawn) && !systems.iter().any(|system| system.eq_ignore_ascii_case(&source.system)) {
            return refuse(format!("{} cannot be removed while the agreement is suspended", source.system));
        }
    }
    let mut added = 0;
    for system in systems {
        match table.iter().find(|source| source.system.eq_ignore_ascii_case(system)) {
            Some(source) if source.agreement == agreement.id || source.state == ReceivedState::Erased => {}
            Some(source) if is_erasing(source) => {
                return refuse(format!("{system} is still being erased; try again when that has finished"));
            }
            Some(source) => return refuse(format!("{system} is received under agreement {}", source.agreement)),
            None => {
                let mut owners = owners_of(step, system)?;
                if owners.remove(step.rules.home()) && owners.is_empty() {
                    let home =
                        if step.rules.home() == UNITED_KINGDOM { "the United Kingdom" } else { step.rules.home() };
                    return refuse(format!("{system} has held only alerts of {home}, so it cannot be received"));
                }
                let partner = agreement.partner.as_ref().map(|partner| party::canonical(&partner.code));
                if !is_with_organisation(agreement) && owners.iter().any(|owner| Some(owner) != partner.as_ref()) {
                    return refuse(format!(
                        "{system} is shared with other owners; give this partner a source of its own"
                    ));
                }
                added += 1;
            }
        }
    }
    if table.len() + added > RECEIVED_SOURCES_MAX {
        return Err(Rejection::LimitReached { what: "received sources".into() }.into());
    }
    Ok(())
}

/// The parties that own or once owned an alert of the source.
fn owners_of(step: &Context<'_, '_>, system: &str) -> Result<BTreeSet<String>, ViewError> {
    let mut owners = BTreeSet::new();
    for id in 0..step.writer.meta.next_label {
        let label = read_label(step.writer.view(), id)?;
        if label.source.eq_ignore_ascii_case(system) {
            owners.insert(label.owner_party.clone());
        }
    }
    Ok(owners)
}

impl Context<'_, '_> {
    fn governing(&self, alert: &pb::Alert) -> Option<&ReceivedSource> {
        let table = Some(self.rules.received()).filter(|table| !table.is_empty())?;
        let origin = Origin::of(alert);
        table.iter().find(|source| source.governs(&origin.system, &origin.party, self.rules.home()))
    }

    /// Rejects content from a source whose agreement has ended.
    pub fn check_source_open(&self, alert: &pb::Alert) -> Applied<()> {
        match self.governing(alert).filter(|source| source.has_ended()) {
            Some(source) => {
                let message = format!("agreement {} has ended, so this source is closed", source.agreement);
                Err(invalid("core.source.system", &message))
            }
            None => Ok(()),
        }
    }

    /// Checks new content, which replaces `before` if there is one. No write takes an alert away from its agreement.
    pub fn check_received(&self, before: Option<&pb::Alert>, after: &pb::Alert) -> Applied<()> {
        self.check_source_open(after)?;
        record::check_change(self, before, Some(after))?;
        before.map_or(Ok(()), |before| mirror::check_change(self, before, Some(after)))?;
        let agreement = |alert| self.governing(alert).map(|source| &source.agreement);
        if let Some(id) = before.and_then(agreement).filter(|id| Some(*id) != agreement(after)) {
            let message = format!(
                "the alert was received under agreement {id}, and must keep a source of that \
                                   agreement and a foreign owner"
            );
            return Err(invalid("core", &message));
        }
        Ok(())
    }
}

/// Erases the next alerts of ended agreements. Returns false if there is no sweep in progress.
pub(crate) fn sweep(step: &mut Context<'_, '_>) -> Applied<bool> {
    let mut table = read_received_sources(step.writer.view())?;
    let ended: Vec<_> = table.iter().filter(|source| is_erasing(source)).collect();
    if ended.is_empty() {
        return Ok(false);
    }
    let (found, mut next) = if read_command_level(step.writer.view())? >= SWEEP_BY_LABEL_LEVEL {
        find_by_label(step, &ended)?
    } else {
        find(step.writer.view(), &ended, step.rules.home())?
    };
    let revision_max = step.writer.meta.revision + SWEEP_REVISIONS_PER_COMMAND;
    for (id, source) in found {
        if step.writer.meta.revision >= revision_max {
            next = Some(id.as_bytes().to_vec());
            break;
        }
        erase(step, id, &source.agreement)?;
    }
    if next.is_none() {
        ended.iter().try_for_each(|source| recovery::purge(step, &source.system))?;
        table.iter_mut().filter(|source| is_erasing(source)).for_each(|source| source.state = ReceivedState::Erased);
        store(step.writer, &table)?;
    }
    step.writer.set(Family::Rules, family::SWEEP.to_vec(), next)?;
    Ok(true)
}

/// Alerts with their sources, and the key of the first record that was not examined.
type Found<'a> = (Vec<(AlertId, &'a ReceivedSource)>, Option<Vec<u8>>);

/// The next alerts of the `ended` sources.
fn find_by_label<'a>(step: &Context<'_, '_>, ended: &[&'a ReceivedSource]) -> Result<Found<'a>, ViewError> {
    let (view, mut sources) = (step.writer.view(), BTreeMap::new());
    for (id, _) in catalogue::count_alerts(view)? {
        let label = read_label(view, id)?;
        let source = ended.iter().find(|source| source.governs(&label.source, &label.owner_party, step.rules.home()));
        sources.extend(source.map(|source| (id, *source)));
    }
    let from = view.get(Family::Rules, family::SWEEP)?.and_then(|key| key.try_into().ok()).map(u128::from_be_bytes);
    let after = from.and_then(|from| from.checked_sub(1)).map(|id| AlertId::from_bytes(id.to_be_bytes()));
    let (mut found, mut next) = (Vec::new(), None);
    catalogue::scan_alerts(view, &Selection::new(sources.keys().copied().collect(), None), after, |id, stored| {
        next = (found.len() as u64 == SWEEP_REVISIONS_PER_COMMAND).then(|| id.as_bytes().to_vec());
        found.extend(stored.filter(|_| next.is_none()).map(|it| (id, sources[&it.header.label])));
        Ok::<_, ViewError>(next.is_none())
    })?;
    Ok((found, next))
}

/// The alerts of the `ended` sources among the next records, as releases before 0.4.0 find them.
fn find<'a>(view: &dyn View, ended: &[&'a ReceivedSource], home: &str) -> Result<Found<'a>, ViewError> {
    let from = view.get(Family::Rules, family::SWEEP)?.unwrap_or_default();
    let (mut found, mut next, mut examined) = (Vec::new(), None, 0);
    let mut by_label = BTreeMap::new();
    scan_from(view, Family::Alerts, &from, |key, value| {
        if examined == SWEEP_RECORDS_PER_COMMAND || found.len() as u64 == SWEEP_REVISIONS_PER_COMMAND {
            next = Some(key.to_vec());
            return Ok(false);
        }
        examined += 1;
        let source = match by_label.entry(StoredAlert::decode_header(value)?.label) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(new) => {
                let label = read_label(view, *new.key())?;
                *new.insert(
                    ended.iter().copied().find(|source| source.governs(&label.source, &label.owner_party, home)),
                )
            }
        };
        found.extend(AlertId::from_slice(key).zip(source));
        Ok(true)
    })?;
    Ok((found, next))
}

/// Erases one alert and frees its reference, so that a later agreement can deliver it again.
fn erase(step: &mut Context<'_, '_>, id: AlertId, agreement: &str) -> Applied<()> {
    let Some(loaded) = alerts::load(step.writer, id)? else { return Ok(()) };
    // A tombstone has no reference, but the version before it has.
    let last = loaded.last_content(step.writer.view(), id)?;
    step.erase(id, &format!("{PURGED}{agreement}"), "")?;
    let Some(alert) = last else { return Ok(()) };
    lineage::keep_restrictions(step, id, &alert)?;
    step.forget_source(id, &alert)
}
