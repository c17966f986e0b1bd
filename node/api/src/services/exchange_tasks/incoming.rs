//! Turns a partner's record into the content of a foreign alert. The record is untrusted input.

use alert_core::{
    alert::{
        AlertId, Partition, canonicalise, fault,
        lifecycle::owners_text,
        party,
        rules::lists,
        validate::{DESCRIPTIVE_LISTS, is_forbidden, quality_flags, validate_followed},
        victim,
    },
    limits::{CODE_BYTES_MAX, LONG_TEXT_BYTES_MAX},
    pb,
    state::exchange::{Incoming, reference_of},
};
use alert_proto::{Note, reflect::each_message};
use prost::Message;

use super::{courier::Here, terms::Terms};

/// What a record of the source `source` means here. `ids` are the partner's id and an unused one.
pub fn convert(record: pb::AlertRecord, ids: (AlertId, AlertId), source: &str, terms: &Terms, here: &Here) -> Incoming {
    let (info, mut told) = (record.info.unwrap_or_default(), record.alert.unwrap_or_default());
    let (rules, version) = (&here.rules, info.version);
    label_unknown_codes(&mut told, terms, here);
    canonicalise(&mut told, rules);
    let core = told.core.unwrap_or_default();
    let owner = core.owner.as_ref().and_then(|owner| party::normalise(&owner.party.as_ref()?.code));
    // Our own alerts do not come back as foreign ones.
    if info.state() != pb::AlertState::Active || owner == Some(rules.home()) {
        return Incoming::Removed;
    }
    if let Some(reason) = unenforceable(&core, &terms.told, here) {
        return Incoming::Rejected { version, reason };
    }
    let Some(purposes) = purposes(&core, terms, here) else {
        return Incoming::Rejected { version, reason: "it has none of the agreement's purposes".into() };
    };
    let reference = reference_of(&core.source.clone().unwrap_or_default().reference, ids.0);
    let core = pb::Core {
        source: Some(pb::Source { source_version: version, ..pb::Source::new(source, reference) }),
        // The partner does not say which other countries may have the alert.
        distribution: Some(pb::Distribution { no_onward: true, ..Default::default() }),
        purposes,
        // So it ends on time even if the link is down.
        requested_expiry: told.lifecycle.and_then(|lifecycle| lifecycle.expires_at),
        // These have a meaning only in the partner's store.
        jurisdictions: Vec::new(),
        valid_from: None,
        parent_alert_id: String::new(),
        quality_flags: Vec::new(),
        ..core
    };
    let action = told.action.map(|action| foreign_action(action, here));
    let (identities, objects) = (told.identities, told.objects);
    let mut alert = pb::Alert { core: Some(core), identities, objects, action, ..Default::default() };
    (alert.victims, alert.attachments) = (told.victims.and_then(victim::for_officers), told.attachments);
    // An attachment's handling code limits only partners, and no partner gets this alert.
    alert.attachments.iter_mut().flat_map(|it| &mut it.attachments).for_each(|it| it.handling = None);
    // Our code lists may not mark the owner's kind of identity as misused.
    let is_fatal = |it: &pb::Fault| !it.warning && (it.field_path != "victims" || it.code != fault::INCONSISTENT);
    if let Some(fault) = validate_followed(&alert, rules, here.now_ms).into_iter().find(is_fatal) {
        let is_withheld =
            |name: &&str| fault.field_path.starts_with(name) && record.sections_withheld.iter().any(|it| it == name);
        let reason = match ["identities", "objects", "action"].into_iter().find(is_withheld) {
            Some(name) => format!("the partner's agreement must have '{name}' in recordFields"),
            None => format!("{}: {}", fault.field_path, fault.code),
        };
        return Incoming::Rejected { version, reason };
    }
    alert.core.get_or_insert_default().quality_flags = quality_flags(&alert, rules);
    Incoming::Alert { new_id: ids.1, version, content: alert.encode_to_vec() }
}

/// A descriptive code that we lack means nothing to our officers, so the owner's label takes its place.
fn label_unknown_codes(alert: &mut pb::Alert, terms: &Terms, here: &Here) {
    each_message(alert, &mut |part| {
        if let Some(code) = part.downcast::<pb::Code>()
            && DESCRIPTIVE_LISTS.contains(&code.list.as_str())
            && here.rules.list(&code.list).is_none_or(|list| list.resolve(&code.value).is_none())
            && let Some(label) = terms.labels.get(&(code.list.clone(), code.value.clone()))
            && !label.is_empty()
            && !label.chars().any(|it| is_forbidden(it, false))
        {
            let shortened = || format!("{}...", &label[..label.floor_char_boundary(CODE_BYTES_MAX - 3)]);
            code.value = if label.len() > CODE_BYTES_MAX { shortened() } else { label.clone() };
        }
    });
}

/// The purposes that both the alert and the owner's agreement allow. One that we lack stays, as no call can have it.
fn purposes(core: &pb::Core, terms: &Terms, here: &Here) -> Option<Vec<pb::Code>> {
    let mut purposes = core.purposes.clone();
    let owner = &terms.owner;
    if purposes.is_empty() {
        purposes.extend(owner.purposes.iter().map(|value| pb::Code::new(lists::PURPOSE, value)));
    }
    let is_known = |value| here.rules.list(lists::PURPOSE).is_some_and(|list| list.entry(value).is_some());
    let kept = Vec::from_iter(
        purposes.iter().filter(|it| owner.purposes.contains(&it.value) || !is_known(&it.value)).cloned(),
    );
    Some(kept).filter(|kept| !kept.is_empty())
}

/// Why our code lists would show the alert to more callers than its owner allows.
fn unenforceable(core: &pb::Core, terms: &pb::Terms, here: &Here) -> Option<String> {
    let codes = core.category.iter().map(|code| (lists::CATEGORY, code));
    for (list, code) in codes.chain(core.handling.iter().map(|code| (lists::HANDLING, code))) {
        let value: String = code.value.chars().filter(char::is_ascii_graphic).take(64).collect();
        if here.rules.list(list).and_then(|list| list.entry(&code.value)).is_none() {
            return Some(format!("add '{value}' to the code list '{list}'"));
        }
        let is_covert_there = list == lists::CATEGORY && terms.covert_categories.contains(&code.value);
        if is_covert_there && here.rules.partition(&code.value) == Partition::Open {
            return Some(format!("the category '{value}' is covert in the partner's store, but not here"));
        }
    }
    None
}

/// The action without any effect that the partner claims for it here.
fn foreign_action(told: pb::ActionSection, here: &Here) -> pb::ActionSection {
    let (asked, shown) = crate::services::live::untrusted::actions(told, &here.rules);
    let is_known = |code: &pb::Code| here.rules.list(lists::ACTION).is_some_and(|it| it.entry(&code.value).is_some());
    if asked.action.as_ref().is_none_or(is_known) {
        return asked;
    }
    let text = owners_text(&asked)
        .map(|it| Note::OwnersText(it).sentence())
        .map(|it| it[..it.floor_char_boundary(LONG_TEXT_BYTES_MAX)].to_owned());
    pb::ActionSection {
        texts: Vec::from_iter(text.map(|text| pb::LocalisedText { language: "en".into(), text })),
        ..shown
    }
}
