//! Finds where the latest state grants less than the restored one. Versions are never merged, so the result is one that
//! its author has written. Each comparison returns `None` if nothing is withdrawn, and otherwise whether it is mixed.

use std::collections::BTreeSet;

use super::{LaterLog, Withdrawal, keep::Step};
use crate::{
    alert::{
        Agreement, AlertId, RuleSet, StoredAlert,
        lifecycle::is_over,
        received_systems,
        rules::{attributes, lists},
        time::{field_ms, iso_text},
    },
    pb,
    search::subject_keys::SubjectKeys,
    state::{
        Meta, View, ViewError,
        alerts::{Loaded, ends_ms},
        approval, callers,
        commands::additions::IMPORTED,
        exchange::{Right, following::right},
        family::Family,
        preview::{Audiences, Reach},
        read_agreement, read_agreements, read_barred, read_revoked, read_rule_document, read_rules, read_source,
        read_version,
    },
};

impl LaterLog<'_> {
    /// In the order in which they must be kept.
    pub fn withdrawals(&self) -> Result<Vec<Withdrawal>, ViewError> {
        let (base, latest, mut steps) = (self.base, &self.latest, Vec::new());
        let Some((rules, new_rules)) = read_rules(base)?.zip(read_rules(latest)?) else { return Ok(Vec::new()) };
        let at_ms = Meta::read(latest)?.time_ms;
        for (kind, name) in [(pb::RuleKind::CodeLists, "code-lists"), (pb::RuleKind::LiveSources, "live-sources")] {
            let both = read_rule_document(base, kind)?.zip(read_rule_document(latest, kind)?);
            steps.extend(both.and_then(|(old, new)| Some((name.into(), (narrows(&old, &new)?, Step::Rules(new))))));
        }
        if let Some(is_mixed) = narrows_exchange(&rules, &new_rules) {
            steps.push(("exchange".into(), (is_mixed, Step::ExchangeRules(new_rules.exchange().clone()))));
        }
        let (rule, new_rule) = (approval::read_rule(base)?, approval::read_rule(latest)?);
        if !new_rule.is_subset(&rule) {
            steps.push(("approval".into(), (false, Step::ApprovalRule(&rule | &new_rule))));
        }
        let audiences = Audiences::read([(base, &rules); 2], at_ms)?;
        for &id in &self.changed {
            steps.extend(self.of_alert(id, &audiences, at_ms)?.into_iter().map(|it| (id.to_string(), it)));
        }
        for (id, restriction) in self.late_restrictions.iter().filter(|(_, it)| !is_over(it, at_ms)) {
            steps.push((id.to_string(), (false, Step::Restrict(*id, restriction.clone().into()))));
        }
        for new in read_agreements(latest)? {
            let found = of_agreement(read_agreement(base, &new.id)?, &new, at_ms);
            steps.extend(found.into_iter().map(|it| (new.id.clone(), it)));
        }
        for source in rules.followed_names() {
            if right(base, source)? == Right::Granted && right(latest, source)? != Right::Granted {
                steps.push((source.clone(), (false, Step::SuspendSource)));
            }
        }
        let revoked = &read_revoked(latest)? - &read_revoked(base)?;
        steps.extend(revoked.into_iter().map(|(serial, issuer)| (serial, (false, Step::Revoke(issuer)))));
        let barred = &read_barred(latest)? - &read_barred(base)?;
        steps.extend(barred.into_iter().map(|id| (format!("node {id}"), (false, Step::Bar(id)))));
        steps.extend(of_callers(base, latest)?);
        let describe =
            |(name, (is_mixed, step))| Ok(Withdrawal { detail: self.detail(&step)?, name, is_mixed, step, at_ms });
        steps.into_iter().map(describe).collect()
    }

    fn detail(&self, step: &Step) -> Result<String, ViewError> {
        let (Step::Content(id, _) | Step::Restrict(id, _) | Step::Cancel { id, .. }) = step else {
            return Ok(String::new());
        };
        let Some(bytes) = self.latest.get(Family::Alerts, id.as_bytes())? else { return Ok(String::new()) };
        let header = StoredAlert::decode_header(&bytes)?;
        let by = header.changed_by.map_or("the store".into(), |it| it.to_string());
        Ok(format!("(last change: {} at {} by {by})", header.change, iso_text(header.changed_at_ms)))
    }

    fn of_alert(&self, id: AlertId, audiences: &Audiences, now_ms: u64) -> Result<Vec<(bool, Step)>, ViewError> {
        let load = |view: &dyn View| {
            view.get(Family::Alerts, id.as_bytes())?.map(|it| Loaded::new(view, StoredAlert::decode(&it)?)).transpose()
        };
        let Some((old, mut new)) = load(self.base)?.filter(|it| !it.is_ended()).zip(load(&self.latest)?) else {
            return Ok(Vec::new());
        };
        let (mut steps, tombstone) = (Vec::new(), new.alert.lifecycle.clone().unwrap_or_default().tombstone);
        if let Some(last) = read_version(&self.latest, id, new.version() - 1)?.filter(|_| new.is_ended()) {
            new = Loaded::new(&self.latest, last)?;
        }
        steps.extend(
            hides_more(&old, &new, audiences).map(|is_mixed| (is_mixed, Step::Content(id, new.stored.alert.clone()))),
        );
        let (is_replaced, is_reissued) =
            (has_other_subject(&old, &new), read_source(&self.latest, &new.alert)?.is_some());
        let known = old.alert.lifecycle.unwrap_or_default().restrictions.len();
        let added = new.alert.lifecycle.unwrap_or_default().restrictions.into_iter().skip(known);
        steps.extend(added.filter(|it| !is_over(it, now_ms)).map(|it| (is_replaced, Step::Restrict(id, Box::new(it)))));
        let ended = tombstone.map(|it| (it.reason.unwrap_or_default().value, it.deleted_by));
        steps.extend(ended.map(|(reason, by)| (is_replaced || is_reissued, Step::Cancel { id, reason, by })));
        Ok(steps)
    }
}

/// A step, and whether it also grants access.
type MarkedStep = (bool, Step);

/// No order says which of two identities or policies grants less, so every change of one is mixed.
fn of_callers(base: &dyn View, latest: &dyn View) -> Result<Vec<(String, MarkedStep)>, ViewError> {
    let (mut later, mut steps) = (callers::read_callers(latest)?, Vec::new());
    for (name, old) in callers::read_callers(base)? {
        let new = later.remove(&name);
        if new.as_ref() != Some(&old) {
            steps.push((format!("caller:{name}"), (new.is_some(), Step::Caller(name, new.map(Box::new)))));
        }
    }
    let old = callers::read_officer_policy(base)?;
    if let Some(new) = callers::read_officer_policy(latest)?.filter(|new| Some(new) != old.as_ref()) {
        steps.push(("officer-policy".into(), (old.is_some(), Step::OfficerPolicy(new))));
    }
    Ok(steps)
}

fn of_agreement(old: Option<pb::Agreement>, new: &pb::Agreement, now_ms: u64) -> Vec<(bool, Step)> {
    let mut steps = Vec::new();
    if let Some(old) = old.as_ref().filter(|_| new.state() != pb::AgreementState::Ended) {
        let [before, after] = [old, new].map(Agreement::new);
        let has_lapsed = !received_systems(old).is_empty() && field_ms(&old.valid_until).is_some_and(|it| it <= now_ms);
        if !after.covers(&before) {
            steps.push((!before.covers(&after), Step::Terms(new.clone().into())));
        } else if has_lapsed && new.valid_until != old.valid_until {
            // Without its renewal, the received alerts would be hidden and then erased.
            steps.push((false, Step::Terms(pb::Agreement { valid_until: new.valid_until, ..old.clone() }.into())));
        }
    }
    if new.state() != pb::AgreementState::Active && old.is_none_or(|it| it.state != new.state) {
        steps.push((false, Step::Close(new.clone().into())));
    }
    steps
}

fn has_other_subject(old: &Loaded, new: &Loaded) -> bool {
    !SubjectKeys::of(&old.alert).is_within(&SubjectKeys::of(&new.alert))
}

fn hides_more(old: &Loaded, new: &Loaded, audiences: &Audiences) -> Option<bool> {
    let has_more_limits = !new.label.covers(&old.label);
    // The other differences then only describe an unrelated subject.
    if SubjectKeys::of(&old.alert).contradicts(&SubjectKeys::of(&new.alert)) {
        return has_more_limits.then_some(true);
    }
    let mut reach = Reach::default();
    let [before, after] = [old, new].map(|it| {
        let mut label = it.label.clone();
        (label.state, label.blocked, label.suspended_in) = (pb::AlertState::Active as i32, false, BTreeSet::new());
        label
    });
    reach.add(audiences, Some(&before), &after, 1);
    let [effects, kept_effects] = [old, new].map(|it| it.alert.action.clone().unwrap_or_default().local_effects);
    let [files, kept_files] = [old, new].map(|it| it.alert.attachments.clone().unwrap_or_default().attachments);
    let has_ended =
        |it: &pb::LocalEffect| field_ms(&it.withdrawn_at).is_some_and(|at_ms| at_ms <= old.stored.header.changed_at_ms);
    // An import drops the attachments that its file does not name.
    let is_file_withdrawn =
        |file: &pb::AttachmentReference| match kept_files.iter().find(|it| it.content_hash == file.content_hash) {
            Some(kept) => kept.handling.is_some() && kept.handling != file.handling,
            None => new.stored.header.change != IMPORTED,
        };
    let withdraws = has_more_limits
        || reach.withdrawn > 0
        || ends_ms(&new.alert) < ends_ms(&old.alert)
        || effects.iter().any(|it| !has_ended(it) && !kept_effects.contains(it))
        || files.iter().any(is_file_withdrawn);
    withdraws.then_some(reach.disclosed > 0 || !old.label.covers(&new.label) || has_other_subject(old, new))
}

fn narrows(old: &pb::Rules, new: &pb::Rules) -> Option<bool> {
    use pb::rules::Rules::{CodeLists, LiveSources};
    match (&old.rules, &new.rules) {
        (Some(CodeLists(old)), Some(CodeLists(new))) => {
            let [(old_rights, old_purposes), (rights, purposes)] = [old, new].map(grants);
            // The mark of a gateway grants, and the other attributes limit.
            let changes = Vec::from_iter(
                rights
                    .symmetric_difference(&old_rights)
                    .map(|it| rights.contains(it) == (it[2] == attributes::GATEWAY)),
            );
            (changes.contains(&false) || !purposes.is_superset(&old_purposes)).then_some(changes.contains(&true))
        }
        (Some(LiveSources(old)), Some(LiveSources(new))) => {
            lacks(&new.sources, &old.sources).then(|| lacks(&old.sources, &new.sources))
        }
        _ => None,
    }
}

/// The attributes that decide visibility, and the purposes that calls may state.
fn grants(document: &pb::CodeLists) -> (BTreeSet<[&str; 4]>, BTreeSet<&str>) {
    let (mut rights, mut purposes) = (BTreeSet::new(), BTreeSet::new());
    for list in &document.lists {
        for entry in &list.entries {
            for name in [
                attributes::COVERT,
                attributes::GATEWAY,
                attributes::AUTHORITIES,
                attributes::TERRITORY,
                attributes::SENSITIVE,
            ] {
                rights.extend(
                    entry
                        .attributes
                        .get(name)
                        .filter(|it| *it != "false")
                        .map(|value| [list.name.as_str(), &entry.value, name, value]),
                );
            }
            purposes.extend((list.name == lists::PURPOSE && !entry.withdrawn).then_some(entry.value.as_str()));
        }
    }
    (rights, purposes)
}

fn lacks<T: PartialEq>(list: &[T], other: &[T]) -> bool {
    other.iter().any(|it| !list.contains(it))
}

fn narrows_exchange(old: &RuleSet, new: &RuleSet) -> Option<bool> {
    let loses = |from: &RuleSet, to: &RuleSet| {
        let [before, after] = [from, to].map(|it| it.exchange().bulk_copies.as_ref());
        from.exchange().followed.iter().any(|it| to.followed(&it.name).is_none())
            || after.is_some_and(|after| before.is_none_or(|before| lacks(&after.allowed, &before.allowed)))
    };
    loses(old, new).then(|| loses(new, old))
}
