//! The two-officer rule: in its categories, only an approval puts a national alert in force or changes its subject or
//! action. It needs feature version 5.
//!
//! * `changes`: drafts that replace the content of an alert in force

mod changes;

use std::collections::BTreeSet;

pub use changes::refusal_to_edit;
pub(super) use changes::{APPROVED, DraftChange, cancel_drafts, draft, erase_drafts, refuse_edit};

use super::{
    View, ViewError,
    command::Outcome,
    context::{Applied, Context, invalid, owner_of},
    exchange::read,
    family::{APPROVAL_RULE, Family},
};
use crate::{
    alert::{
        RuleSet,
        rules::codes::{attributes, lists},
    },
    codec, pb,
};

const FOR_NEW_ALERT: &str = "a new alert with this category or action needs two officers: create it as a draft \
    ('alertctl put --draft'), submit it, and have another officer approve it";
const FOR_CHANGE: &str = "with this category or action, a change of subject or action needs two officers: draft the change \
    ('alertctl put --draft --expected-version N'), submit it, and have another officer approve it";
const FOR_FLAG: &str = "this category needs two officers, so a flag cannot substitute a coercive action; choose a \
    milder one, or draft a change of the alert's own action";

/// True for the text of a `Rejection::Invalid` that comes from the rule.
pub fn is_refusal(message: &str) -> bool {
    [FOR_NEW_ALERT, FOR_CHANGE, FOR_FLAG].contains(&message)
}

/// The categories that need two officers.
pub fn read_rule(view: &dyn View) -> Result<BTreeSet<String>, ViewError> {
    Ok(read(view, Family::Rules, APPROVAL_RULE)?.unwrap_or_default())
}

pub(super) fn put_rule(step: &mut Context<'_, '_>, categories: &BTreeSet<String>) -> Applied {
    let value = (!categories.is_empty()).then(|| codec::encode(categories));
    step.writer.set(Family::Rules, APPROVAL_RULE.to_vec(), value)?;
    step.writer.meta.revision += 1;
    Ok(step.writer.done_without_id(Outcome::Changed))
}

/// A renamed category counts under its new name.
fn category<'a>(alert: &'a pb::Alert, rules: &'a RuleSet) -> &'a str {
    let code = alert.core.as_ref().and_then(|core| core.category.as_ref());
    rules.resolve(lists::CATEGORY, code.map_or("", |code| &code.value))
}

/// The categories that usually ask for a coercive action. Any other one belongs to the category of its own name.
const USUAL_CATEGORIES: &[(&str, &[&str])] = &[
    ("arrest-provisional", &["arrest"]),
    ("arrest-local", &["arrest"]),
    ("prevent-travel", &["child-at-risk", "vulnerable-person"]),
    ("refuse-entry", &["refusal-of-entry"]),
    ("seize", &["object-seizure"]),
    ("secure-evidence", &["object-evidence"]),
];

/// True for an action that needs a certificate on a foreign alert.
fn is_coercive(action: &str, rules: &RuleSet) -> bool {
    rules.attribute(lists::ACTION, action, attributes::WITHOUT_LOCAL_EFFECT).is_some()
}

/// The usual categories of those of these actions that are coercive.
fn usual_categories<'a>(actions: impl Iterator<Item = &'a pb::Code>, rules: &RuleSet) -> impl Iterator<Item = &'a str> {
    actions.map(|it| it.value.as_str()).filter(|it| is_coercive(it, rules)).flat_map(|action| {
        let listed = USUAL_CATEGORIES.iter().filter(move |it| it.0 == action).flat_map(|it| it.1.iter().copied());
        listed.chain([action])
    })
}

/// The categories whose rule covers an alert because of its own action or a local effect.
pub(super) fn categories_of_actions<'a>(alert: &'a pb::Alert, rules: &RuleSet) -> impl Iterator<Item = &'a str> {
    let effects = alert.action.iter().flat_map(|it| &it.local_effects).flat_map(|it| &it.action);
    usual_categories(alert.action.iter().flat_map(|it| &it.action).chain(effects), rules)
}

/// True if a caller writes, and the rule covers one of these versions.
fn applies(
    step: &Context<'_, '_>,
    versions: &[Option<&pb::Alert>],
    substitute: Option<&pb::Code>,
) -> Result<bool, ViewError> {
    Ok(step.caller.is_some() && covers_any(step, versions, substitute)?)
}

/// From feature version 6 the versions' actions count too, and a flag's `substitute`.
fn covers_any(
    step: &Context<'_, '_>,
    versions: &[Option<&pb::Alert>],
    substitute: Option<&pb::Code>,
) -> Result<bool, ViewError> {
    let (rule, rules) = (read_rule(step.writer.view())?, step.rules);
    let has_actions = !rule.is_empty() && super::register::is_enabled(step.writer.view())?;
    let is_covered = |alert: &&pb::Alert| {
        let of_actions = categories_of_actions(alert, rules).chain(usual_categories(substitute.into_iter(), rules));
        let mut categories = of_actions.filter(|_| has_actions).chain([category(alert, rules)]);
        !rule.is_empty() && categories.any(|it| covers(&rule, rules, it, &owner_of(alert).0))
    };
    Ok(versions.iter().flatten().any(is_covered))
}

/// True if `rule` covers the alerts with this category and this owner.
pub(super) fn covers(rule: &BTreeSet<String>, rules: &RuleSet, category: &str, party: &str) -> bool {
    let resolved = |category| rules.resolve(lists::CATEGORY, category);
    rule.iter().any(|it| resolved(it) == resolved(category)) && party == rules.home()
}

/// The parts of an alert that an approval covers. It removes the descriptive fields, so that a new field is covered.
fn approved_part(alert: &pb::Alert, rules: &RuleSet) -> impl PartialEq + use<> {
    let mut persons = pb::IdentitySection { markers: Vec::new(), ..alert.identities.clone().unwrap_or_default() };
    for it in &mut persons.identities {
        (it.nationalities, it.birth_places, it.physical_marks, it.addresses) = Default::default();
        (it.grading, it.height_cm, it.description) = Default::default();
    }
    let mut objects = alert.objects.clone().unwrap_or_default();
    objects.objects.iter_mut().for_each(|it| (it.grading, it.description) = Default::default());
    let core = (owner_of(alert).0, category(alert, rules).to_owned(), alert.core.as_ref().map(|it| it.subject_kind));
    (core, persons, objects, alert.action.clone().unwrap_or_default())
}

/// Refuses content that is about to come into force without a review. No `before` is a new alert.
pub(super) fn check(step: &Context<'_, '_>, before: Option<&pb::Alert>, after: &pb::Alert) -> Applied<()> {
    match before {
        _ if !applies(step, &[before, Some(after)], None)? => Ok(()),
        None => Err(invalid("core.category", FOR_NEW_ALERT)),
        Some(before) if approved_part(before, step.rules) == approved_part(after, step.rules) => Ok(()),
        Some(_) => Err(invalid("core.category", FOR_CHANGE)),
    }
}

/// True if a restore would put content in force that needs two officers.
pub(super) fn forbids_return(
    step: &Context<'_, '_>,
    latest: &pb::Alert,
    earlier: &pb::Alert,
) -> Result<bool, ViewError> {
    Ok(covers_any(step, &[Some(earlier)], None)?
        && approved_part(latest, step.rules) != approved_part(earlier, step.rules))
}

/// True for a flag that would give a covered alert a coercive action.
pub(super) fn forbids(step: &Context<'_, '_>, alert: &pb::Alert, flag: &pb::Restriction) -> Result<bool, ViewError> {
    let action = flag.substitute_action.as_ref();
    Ok(action.is_some_and(|it| is_coercive(&it.value, step.rules)) && applies(step, &[Some(alert)], action)?)
}

pub(super) fn check_flag(step: &Context<'_, '_>, alert: &pb::Alert, flag: &pb::Restriction) -> Applied<()> {
    if forbids(step, alert, flag)? { Err(invalid("restriction.substitute_action", FOR_FLAG)) } else { Ok(()) }
}
