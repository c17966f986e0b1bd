//! Turns a live source's response into what a caller may be shown. A response is untrusted input: it is bounded, its
//! text is cleaned, and it cannot pass for an alert of this store or claim an effect here.

use alert_core::{
    alert::{
        Label, RuleSet, Viewer, canonicalise,
        lifecycle::owners_text,
        party,
        rules::{CodeStatus, attributes, lists},
        time::{field_ms, from_ms},
        validate::is_forbidden,
        victim,
    },
    limits::LONG_TEXT_BYTES_MAX,
    pb,
    search::explain::EXPIRED,
};
use alert_proto::{
    Note,
    reflect::{Reflect, each_text},
};
use prost::Message;

use super::{Access, RemoteId};
use crate::{
    outbound::{
        limits::{CANDIDATE_BYTES_MAX, CANDIDATE_TEXT_BYTES_MAX, CANDIDATES_BYTES_MAX, HIT_ID_BYTES_MAX},
        link::Failure,
    },
    pipeline::read::Reading,
};

/// The highest score.
const SCORE_MAX: u32 = 10_000;
/// Shown in place of an action that is not in the code list. It gives no power.
const FALLBACK_ACTION: &str = "locate-and-report";
/// An arrest under the source's own domestic law. Here it is a foreign request like any other.
const DOMESTIC_ARREST: &str = "arrest-local";

/// Merges the results in a source's response into one. It is complete only if every one of them says so.
/// `found` are its visible candidates, and `gap` is why others were withheld.
pub(super) fn search(
    response: pb::ScopedSearchResponse,
    found: Vec<pb::Candidate>,
    gap: Option<&str>,
    source: &pb::LiveSource,
    reading: &Reading,
    max_candidates: u32,
) -> pb::SourceAnswer {
    let mut answer = pb::SourceAnswer { source: source.name.clone(), ..Default::default() };
    let mut as_of_ms = reading.now_ms;
    let mut gap =
        response.answer.is_some_and(|context| context.without_quorum).then_some("it has lost its quorum").or(gap);
    for result in response.sources {
        as_of_ms = as_of_ms.min(field_ms(&result.as_of).unwrap_or(as_of_ms));
        match result.status() {
            pb::SourceStatus::Complete => {}
            pb::SourceStatus::Truncated => answer.truncation = Some(truncation(result.truncation.unwrap_or_default())),
            pb::SourceStatus::Stale => gap = Some("some of its data is out of date"),
            _ => gap = Some("it did not search all of its data"),
        }
    }
    let (mut bytes, mut unusable) = (0, 0);
    for found in found {
        if answer.candidates.len() + unusable >= max_candidates as usize || bytes >= CANDIDATES_BYTES_MAX {
            let limit_value = answer.candidates.len() as u64;
            let cut = pb::Truncation { limit: "candidates".into(), limit_value, ..Default::default() };
            answer.truncation = Some(truncation(cut));
            break;
        }
        let Some(candidate) = candidate(found, source, &reading.rules) else {
            unusable += 1;
            gap = Some("some of its candidates were malformed or too large");
            continue;
        };
        bytes += candidate.encoded_len();
        answer.candidates.push(candidate);
    }
    answer.set_status(match (gap, &answer.truncation) {
        (Some(_), _) => pb::SourceStatus::Unavailable,
        (None, Some(_)) => pb::SourceStatus::Truncated,
        (None, None) => pb::SourceStatus::Complete,
    });
    pb::SourceAnswer {
        as_of: Some(from_ms(as_of_ms)),
        reason: gap.unwrap_or_default().into(),
        truncation: answer.truncation.filter(|_| gap.is_none()),
        ..answer
    }
}

/// The limit in our own words.
fn truncation(told: pb::Truncation) -> pb::Truncation {
    let (limit, narrow_by) = match told.limit.as_str() {
        "query" => ("query", "ask it with another kind of query"),
        "candidates" => ("candidates", "give more details"),
        _ => ("", "give more details"),
    };
    pb::Truncation { limit: limit.into(), limit_value: told.limit_value, narrow_by: narrow_by.into() }
}

fn candidate(mut found: pb::Candidate, source: &pb::LiveSource, rules: &RuleSet) -> Option<pb::Candidate> {
    let alert_id = RemoteId::qualify(source, &found.alert_id)?;
    clean(&mut found, CANDIDATE_TEXT_BYTES_MAX, false);
    if found.encoded_len() > CANDIDATE_BYTES_MAX {
        return None;
    }
    canonicalise(&mut found, rules);
    let asked = pb::ActionSection { action: found.action, texts: found.action_texts, local_effects: Vec::new() };
    let (asked, shown) = actions(asked, rules);
    // The source's other notes could imitate ours.
    let told = found.explanation.unwrap_or_default();
    let (typed, said) = (told.typed_notes(), |note: &str| format!("the source says: {note}"));
    let not_in_force = typed.iter().filter(|it| matches!(it, Note::Suspended | Note::Blocked));
    let mut explanation = pb::Explanation {
        notes: not_in_force.map(|it| said(&it.sentence())).collect(),
        is_suspended: typed.contains(&Note::Suspended),
        is_blocked: typed.contains(&Note::Blocked),
        owners_text: String::new(),
        tell_apart: Vec::new(),
        ..told.clone()
    };
    explanation.notes.dedup();
    explanation.notes.extend(told.notes.iter().any(|it| it == EXPIRED).then(|| said(EXPIRED)));
    if shown.action != asked.action {
        let action = asked.action.as_ref().filter(|action| is_known_action(&action.value, rules));
        let action = action.map_or("an unknown action".to_owned(), |action| format!("'{}'", action.value));
        explanation.notes.push(format!("the source asks for {action}, which has no effect in this country"));
        owners_text(&asked).into_iter().for_each(|text| explanation.add_note(Note::OwnersText(text)));
    }
    typed.iter().filter(|it| matches!(it, Note::TellApart(_))).for_each(|it| explanation.add_note(*it));
    explanation.notes.extend(found.has_photo.then(|| "the source has a photo: ask the owner for it".into()));
    Some(pb::Candidate {
        alert_id,
        // A hit report needs a version.
        version: found.version.max(1),
        score: found.score.min(SCORE_MAX),
        explanation: Some(explanation),
        action: shown.action,
        action_texts: shown.texts,
        owner: Some(foreign_owner(found.owner, source, rules.home())),
        // Attachments are not fetched from live sources.
        has_photo: false,
        // Only this store's own hits clear anybody.
        clearance: None,
        source: Some(origin(found.source, source)),
        ..found
    })
}

/// The record with the id `id` at the source. Also returns whether the viewer may see it.
pub fn record(
    response: pb::GetResponse,
    source: &pb::LiveSource,
    id: &str,
    viewer: &Viewer,
    rules: &RuleSet,
) -> Result<(pb::AlertRecord, Access), Failure> {
    let mut record = response.record.ok_or(Failure::Malformed)?;
    clean(&mut record, LONG_TEXT_BYTES_MAX, true);
    canonicalise(&mut record, rules);
    let (Some(info), Some(alert), Some(id)) = (record.info, record.alert, RemoteId::qualify(source, id)) else {
        return Err(Failure::Malformed);
    };
    let mut core = alert.core.unwrap_or_default();
    core.owner = Some(foreign_owner(core.owner.take(), source, rules.home()));
    core.source = Some(origin(core.source.take(), source));
    core.parent_alert_id.clear();
    if let Some(category) = &mut core.category {
        category.value = rules.resolve(lists::CATEGORY, &category.value).to_owned();
    }
    let (asked, shown) = actions(alert.action.unwrap_or_default(), rules);
    let pb::Lifecycle { valid_from, expires_at, .. } = alert.lifecycle.unwrap_or_default();
    // Built field by field, so that a new section is left out by default.
    let alert = pb::Alert {
        id: id.clone(),
        core: Some(core),
        identities: alert.identities,
        objects: alert.objects,
        victims: alert.victims.and_then(victim::for_officers),
        action: Some(asked),
        lifecycle: Some(pb::Lifecycle { valid_from, expires_at, ..Default::default() }),
        ..Default::default()
    };
    let access = |state| Access::of(viewer, rules, Label::of(&alert, state, rules, 0), false);
    if info.state() == pb::AlertState::Unspecified && access(pb::AlertState::Active) != Access::Hidden {
        return Err(Failure::Malformed);
    }
    let access = access(info.state());
    let by_source = ["identities", "objects", "action"].into_iter();
    let by_source = by_source.filter(|name| record.sections_withheld.iter().any(|withheld| withheld == name));
    let record = pb::AlertRecord {
        info: Some(pb::RecordInfo { id, revision: 0, version: info.version.max(1), ..info }),
        alert: Some(alert),
        sections_withheld: by_source.chain(["victims", "internal", "attachments"]).map(Into::into).collect(),
        shown_action: Some(shown),
    };
    Ok((record, access))
}

/// A hit as the source holds it. Its own id is checked, but not qualified yet.
pub fn hit(response: pb::HitResponse, source: &pb::LiveSource) -> Result<pb::Hit, Failure> {
    let mut hit = response.hit.filter(|hit| hit.id.len() <= HIT_ID_BYTES_MAX).ok_or(Failure::Malformed)?;
    RemoteId::qualify(source, &hit.id).ok_or(Failure::Malformed)?;
    let alert_id = RemoteId::qualify(source, &hit.alert_id).ok_or(Failure::Malformed)?;
    clean(&mut hit, LONG_TEXT_BYTES_MAX, true);
    Ok(pb::Hit { alert_id, receipt: String::new(), ..hit })
}

/// The action that the source asks for, and the one that holds here. Nobody can certify a local effect for an alert
/// that is not stored, so any that the source claims is dropped.
pub fn actions(told: pb::ActionSection, rules: &RuleSet) -> (pb::ActionSection, pb::ActionSection) {
    let section = |action: &str, texts| pb::ActionSection {
        action: Some(pb::Code::new(lists::ACTION, action)),
        texts,
        local_effects: Vec::new(),
    };
    let Some(code) = told.action else { return Default::default() };
    let asked = match rules.resolve(lists::ACTION, &code.value) {
        DOMESTIC_ARREST => "arrest",
        asked => asked,
    };
    let substitute = match is_known_action(asked, rules) {
        true => rules.attribute(lists::ACTION, asked, attributes::WITHOUT_LOCAL_EFFECT),
        false => Some(FALLBACK_ACTION),
    };
    let asked = section(asked, told.texts);
    let shown = substitute.map_or_else(|| asked.clone(), |substitute| section(substitute, Vec::new()));
    (asked, shown)
}

fn is_known_action(value: &str, rules: &RuleSet) -> bool {
    matches!(rules.code(lists::ACTION, value), CodeStatus::Known(_))
}

/// An owner that is absent, unknown or said to be the home party becomes the source's own party.
fn foreign_owner(told: Option<pb::Owner>, source: &pb::LiveSource, home: &str) -> pb::Owner {
    let owner = told.unwrap_or_default();
    let known = owner.party.as_ref().and_then(|party| party::normalise(&party.code));
    if known.is_some_and(|code| code != home) {
        return owner;
    }
    let party = source.party.as_ref().map(|party| pb::Party::new(party::canonical(&party.code)));
    pb::Owner { party, authority: None, contact: owner.contact }
}

/// The system is always the live source, whatever it says.
fn origin(told: Option<pb::Source>, source: &pb::LiveSource) -> pb::Source {
    pb::Source { system: source.name.clone(), received_at: None, ..told.unwrap_or_default() }
}

/// Shortens long texts and replaces forbidden characters. Refusing the message instead would lose a hit.
pub fn clean(message: &mut dyn Reflect, bytes_max: usize, allows_lines: bool) {
    each_text(message, &mut |text| {
        if text.len() > bytes_max {
            text.truncate(text.floor_char_boundary(bytes_max - "...".len()));
            text.push_str("...");
        }
        let is_bad = |character: char| is_forbidden(character, allows_lines);
        if text.contains(is_bad) {
            *text = text.replace(is_bad, " ");
        }
    });
}
