//! Hits: the reported outcome of a match, and the messages about it.

use std::collections::BTreeSet;

use prost::Message;

use super::{hit_notices, hit_status::HitStatus, notice_messages};
use crate::{
    alert::{
        AlertId, Label, Role, RuleSet, StoredAlert, Viewer, is_urgent, party,
        rules::URGENT_HIT_ANSWER_MS,
        time::{field_ms, from_ms},
    },
    limits, pb,
    search::subject_keys::document_key,
    state::{
        View, ViewError,
        alerts::{
            Loaded, {self},
        },
        catalogue::{self, Merged},
        command::{Outcome, Rejection},
        context::{Applied, Context, check_length, invalid, undecodable},
        exchange::{outbox, read_earlier_records},
        family::{
            Family, {self},
        },
        feed::Change,
        findings, read_home, read_label,
        view::{Overlay, read_ids, scan_prefix},
        writer::Writer,
    },
};

/// Whether the caller may see the version that it names was decided by the leader, under its agreement.
pub(crate) fn report(step: &mut Context<'_, '_>, id: AlertId, hit: &[u8]) -> Applied {
    let hit = pb::Hit::decode(hit).map_err(undecodable)?;
    // Only a relayed report brings its own id.
    if let Some(held) = read_stored_hit(step.writer.view(), id)? {
        let is_same = (&held.reported_by, &held.alert_id) == (&hit.reported_by, &hit.alert_id);
        return if is_same {
            Ok(step.done(id, 1, 0, Outcome::Unchanged))
        } else {
            Err(Rejection::AlreadyExists.into())
        };
    }
    let seen = open(step, id, hit)?;
    outbox::enqueue_if_followed(step, id, &seen.alert)?;
    hit_notices::open(step, id, Some(&seen.current))?;
    Ok(step.done(id, 1, 0, Outcome::Created))
}

/// At feature version 5, stores the finding of a second check as a hit, once however often it is reported. No officer has
/// confirmed it, so it does not go to an owner abroad.
pub(crate) fn report_recheck(step: &mut Context<'_, '_>, id: AlertId, hit: &[u8], was_shown: bool) -> Applied {
    let hit = pb::Hit::decode(hit).map_err(undecodable)?;
    let identity = |it: &pb::Hit| {
        let query = it.report.as_ref().map(|report| report.circumstances.clone());
        (it.search_id.clone(), it.reporting_authority.clone(), it.reason_not_possible.clone(), query)
    };
    for other in ids_of_alert(step.writer.view(), hit_subject(&hit.alert_id))? {
        if read_stored_hit(step.writer.view(), other)?.is_some_and(|held| identity(&held) == identity(&hit)) {
            return Ok(step.done(other, 1, 0, Outcome::Unchanged));
        }
    }
    let seen = open(step, id, hit)?;
    hit_notices::open(step, id, was_shown.then_some(&seen.current))?;
    Ok(step.done(id, 1, 0, Outcome::Created))
}

/// The alert of a new hit.
struct Seen {
    /// The version that the hit names.
    alert: pb::Alert,
    current: Loaded,
}

fn open(step: &mut Context<'_, '_>, id: AlertId, hit: pb::Hit) -> Applied<Seen> {
    step.start_overdue(hit_subject(&hit.alert_id))?;
    let (alert, loaded) = load_alert_of(step, &hit)?;
    let Some(seen) = alerts::read_version(step.writer.view(), alert, hit.version_seen)? else {
        return Err(invalid("hit.version_seen", "the alert has no such version"));
    };
    // What the alert has become since is no measure of the hit, nor always for the reporter to know.
    let seen = seen.to_alert()?;
    insert(step, id, hit, is_urgent(&seen, step.rules), Some(&loaded.label))?;
    Ok(Seen { alert: seen, current: loaded })
}

/// The id under which the hits on an alert are listed: its own, or a hash for the alert of a live source.
pub fn hit_subject(alert_id: &str) -> AlertId {
    let hash = || *blake3::hash(alert_id.as_bytes()).as_bytes().first_chunk().expect("a hash has 32 bytes");
    alert_id.parse().unwrap_or_else(|_| AlertId::from_bytes(hash()))
}

/// Stores a new hit. The alert of a live source has no `label`. A message in `hit` only names the reporting officer.
pub(crate) fn insert(
    step: &mut Context<'_, '_>,
    id: AlertId,
    mut hit: pb::Hit,
    is_urgent: bool,
    label: Option<&Label>,
) -> Applied {
    let alert = hit_subject(&hit.alert_id);
    let due_ms = step.now_ms() + step.rules.stored_hit_deadline_ms(is_urgent);
    hit.id = id.to_string();
    hit.reported_at = Some(from_ms(step.now_ms()));
    hit.answer_due_at = Some(from_ms(due_ms));
    let officer = hit.conversation.pop().unwrap_or_default().sent_by;
    (hit.answered_at, hit.conversation) = (None, Vec::new());
    let country = country_of(&hit);
    if count_unanswered(step.writer.view(), alert, country)? >= limits::UNANSWERED_HITS_MAX {
        return Err(Rejection::LimitReached { what: "unanswered hits on one alert".into() }.into());
    }
    HitStatus::change(step.writer, id, |status| status.officer = officer)?;
    add(step, id, &hit, label)?;
    Ok(step.done(id, 1, 0, Outcome::Created))
}

/// Stores and lists an unanswered hit as it is.
pub(crate) fn add(
    step: &mut Context<'_, '_>,
    id: AlertId,
    hit: &pb::Hit,
    label: Option<&Label>,
) -> Result<(), ViewError> {
    step.writer.insert(Family::Hits, family::hit_of_alert(hit_subject(&hit.alert_id), id), country_of(hit).into());
    set_unanswered(step.writer, id, hit, label, true)?;
    list_documents(step.writer, id, hit, true)?;
    store_for(step.writer, id, hit, hit.conversation.first().is_some_and(notice_messages::is_covert))
}

/// Lists a hit under the documents of its traveller, or no longer.
fn list_documents(writer: &mut Writer<'_>, id: AlertId, hit: &pb::Hit, is_listed: bool) -> Result<(), ViewError> {
    for document in hit.traveller.iter().flat_map(|it| &it.documents).filter_map(|it| document_key(&it.number)) {
        let key =
            [family::TRAVELLER_DOCUMENTS, &document, hit_subject(&hit.alert_id).as_bytes(), id.as_bytes()].concat();
        writer.set(Family::Hits, key, is_listed.then(Vec::new))?;
    }
    Ok(())
}

/// The hits whose traveller has a document with this number, on one alert or on any.
pub fn hits_with_document(view: &dyn View, number: &str, alert: Option<AlertId>) -> Result<Vec<AlertId>, ViewError> {
    let Some(document) = document_key(number) else { return Ok(Vec::new()) };
    let prefix = [family::TRAVELLER_DOCUMENTS, &document, alert.as_ref().map_or(&[], |it| it.as_bytes())].concat();
    let mut ids = Vec::new();
    scan_prefix(view, Family::Hits, &prefix, |key, _| {
        ids.extend(key.last_chunk().copied().map(AlertId::from_bytes));
        Ok(true)
    })?;
    Ok(ids)
}

/// True if the officer found that it was another person or object.
pub fn is_cleared(hit: &pb::Hit) -> bool {
    hit.outcome.as_ref().is_some_and(|it| it.value == "not-the-subject")
}

/// Who reported it.
fn country_of(hit: &pb::Hit) -> &str {
    hit.reported_by.as_ref().map_or("", |by| &by.code)
}

/// Hits on one alert that wait for an answer, of one country: however much others report, it has room for its own.
fn count_unanswered(view: &dyn View, alert: AlertId, country: &str) -> Result<usize, ViewError> {
    let mut count = 0;
    scan_prefix(view, Family::Hits, &of_alert(alert), |_, of| {
        count += usize::from(of == country.as_bytes());
        Ok(true)
    })?;
    Ok(count)
}

/// The notices that a caller has read.
#[derive(Default)]
pub(crate) struct NoticesRead<'a> {
    pub notice_ids: &'a [u64],
    /// It was shown their covert differences too.
    pub reads_covert: bool,
}

/// Adds a message, or marks notices as read, or both.
pub(crate) fn message(
    step: &mut Context<'_, '_>,
    id: AlertId,
    message: Option<&[u8]>,
    answers: bool,
    NoticesRead { notice_ids, reads_covert }: NoticesRead<'_>,
) -> Applied {
    let message = message.map(pb::HitMessage::decode).transpose().map_err(undecodable)?;
    let mut hit = read_stored_hit(step.writer.view(), id)?.ok_or(Rejection::NotFound)?;
    let notices = HitStatus::read(step.writer.view(), id)?.notices;
    let (is_owner, now_ms) = (answers || speaks_for_owner(step, id, &hit)?, step.now_ms());
    let may_acknowledge =
        !answers && is_reporter(step, &hit) && (!is_owner || notices.role.is_none_or(|role| role == Role::Bureau));
    if !notice_ids.is_empty() && !may_acknowledge {
        return Err(invalid("notice_ids", "only the reporter of a hit can mark its notices as read"));
    }
    // After an erasure no text is stored, because it may repeat the erased data.
    let is_kept = notices.remnant_of.is_none();
    let message = message.filter(|_| is_kept).map(|it| pb::HitMessage { sent_at: Some(from_ms(now_ms)), ..it });
    let (are_named, has_message) = (hit_notices::are_named(step.writer.view())?, message.is_some());
    let (mut acknowledges, mut is_pending) =
        (notices.is_pending && may_acknowledge, notices.is_pending && !may_acknowledge);
    let mut is_covert = false;
    if are_named {
        notice_messages::upgrade(&mut hit.conversation, notices.is_pending);
        if !reads_covert {
            notice_messages::keep_covert_parts(&mut hit, notice_ids, now_ms);
        }
        let all = hit.conversation.iter_mut().flat_map(|it| &mut it.notice);
        let mut read = Vec::from_iter(all.filter(|it| it.is_unread && notice_ids.contains(&it.id)));
        read.iter_mut().for_each(|it| it.is_unread = false);
        acknowledges = !read.is_empty();
        if !acknowledges && !has_message {
            return Ok(step.done(id, hit.conversation.len() as u64 + 1, 0, Outcome::Unchanged));
        }
        is_covert = !has_message && read.iter().all(|it| it.open_differences.is_empty());
        is_pending = notice_messages::has_unread(&hit);
    }
    hit.conversation.extend(message);
    // However much others write, the owner can answer, and the reporter can acknowledge.
    let reserve = if answers || acknowledges { limits::HIT_ANSWERS_RESERVED } else { 0 };
    let messages_max = limits::HIT_MESSAGES_MAX + reserve;
    let bytes_max = limits::HIT_MESSAGES_BYTES_MAX + reserve * limits::LONG_TEXT_BYTES_MAX;
    if has_message || !are_named {
        let counted = Vec::from_iter(hit.conversation.iter().filter(|it| it.notice.is_none()).cloned());
        check_length(&counted, messages_max, bytes_max, "messages about one hit")?;
    }
    HitStatus::change(step.writer, id, |it| {
        it.notices.is_pending = is_pending;
        match is_owner {
            // A bureau that has reported a hit on its own alert passes the turn to nobody.
            _ if !has_message || is_owner && acknowledges => {}
            true => it.owner_writes(&hit, answers),
            false => it.reporter_writes(now_ms),
        }
    })?;
    if !is_kept {
        set_unanswered(step.writer, id, &hit, None, is_waiting(step.writer.view(), id, &hit)?)?;
    }
    relist(step, id, &mut hit, answers)?;
    outbox::note_work(step.writer, id)?;
    let version = hit.conversation.len() as u64 + 1;
    store_for(step.writer, id, &hit, is_covert)?;
    Ok(step.done(id, version, 0, Outcome::Changed))
}

/// A hit that was recovered after a restore has no authority.
fn is_reporter(step: &Context<'_, '_>, hit: &pb::Hit) -> bool {
    step.caller.is_some_and(|caller| {
        party::canonical(&caller.country) == country_of(hit)
            && hit.reporting_authority.as_ref().is_none_or(|it| it.value == caller.authority)
    })
}

/// A gateway bureau stands in for a foreign owner only if the hit has no way to that owner.
fn speaks_for_owner(step: &Context<'_, '_>, id: AlertId, hit: &pb::Hit) -> Result<bool, ViewError> {
    let Some(caller) = step.caller else { return Ok(false) };
    let viewer = Viewer::of_authority(caller.clone(), None, step.rules);
    let alert = alerts::load(step.writer, hit_subject(&hit.alert_id))?;
    Ok(alert.map_or(viewer.keeps_foreign(), |it| viewer.owns(&it.label))
        && outbox::read_delivery(step.writer.view(), id)?.is_none())
}

fn is_waiting(view: &dyn View, id: AlertId, hit: &pb::Hit) -> Result<bool, ViewError> {
    Ok(HitStatus::read(view, id)?.turn(hit) != pb::HitTurn::Nobody)
}

/// Notes an answer, and lists the hit as unanswered for as long as it is either side's turn.
pub(crate) fn relist(
    step: &mut Context<'_, '_>,
    id: AlertId,
    hit: &mut pb::Hit,
    answers: bool,
) -> Result<(), ViewError> {
    let alert = hit_subject(&hit.alert_id);
    if answers {
        hit.answered_at.get_or_insert(from_ms(step.now_ms()));
        step.writer.set(Family::Hits, family::hit_of_alert(alert, id), Some(Vec::new()))?;
    }
    if hit.answered_at.is_none() {
        return Ok(());
    }
    let label = alerts::load(step.writer, alert)?.map(|loaded| loaded.label);
    set_unanswered(step.writer, id, hit, label.as_ref(), is_waiting(step.writer.view(), id, hit)?)
}

fn load_alert_of(step: &Context<'_, '_>, hit: &pb::Hit) -> Applied<(AlertId, Loaded)> {
    let alert: AlertId = hit.alert_id.parse().map_err(|_| Rejection::NotFound)?;
    Ok((alert, alerts::load(step.writer, alert)?.ok_or(Rejection::NotFound)?))
}

pub(crate) fn store(writer: &mut Writer<'_>, id: AlertId, hit: &pb::Hit) -> Result<(), ViewError> {
    store_for(writer, id, hit, false)
}

/// With `is_covert`, only callers with the right to covert alerts learn that the hit has changed.
pub(in crate::state) fn store_for(
    writer: &mut Writer<'_>,
    id: AlertId,
    hit: &pb::Hit,
    is_covert: bool,
) -> Result<(), ViewError> {
    writer.meta.revision += 1;
    writer.tell(if is_covert { Change::CovertNotice { id } } else { Change::Hit { id } });
    add_to_catalogue(writer.unhashed(), id, hit)?;
    writer.set(Family::Hits, family::hit(id), Some(hit.encode_to_vec()))
}

/// The times of a hit never change once they are set, so no earlier entry needs removing.
pub(crate) fn add_to_catalogue(state: &mut Overlay<'_>, id: AlertId, hit: &pb::Hit) -> Result<(), ViewError> {
    let record = state.get(Family::Alerts, hit_subject(&hit.alert_id).as_bytes())?;
    let label = record.map(|bytes| read_label(state, StoredAlert::decode_header(&bytes)?.label)).transpose()?;
    catalogue::note_hit(state, id, hit, label.as_deref(), true)
}

/// Lists a hit as unanswered with the owner of its alert and with its reporter, or no longer.
pub(super) fn set_unanswered(
    writer: &mut Writer<'_>,
    id: AlertId,
    hit: &pb::Hit,
    alert: Option<&Label>,
    is_listed: bool,
) -> Result<(), ViewError> {
    let home = read_home(writer.view())?;
    let owner = match alert {
        Some(alert) if alert.owner_party == home => family::unanswered_hits(home, &alert.owner_authority),
        _ => unanswered_abroad(),
    };
    let authority = hit.reporting_authority.as_ref().map_or("", |by| &by.value);
    for list in [owner, family::unanswered_hits(country_of(hit), authority)] {
        writer.set(Family::Hits, family::key(&[&list, id.as_bytes()]), is_listed.then(Vec::new))?;
    }
    Ok(())
}

/// One list for all owners abroad: the national bureau answers for them.
fn unanswered_abroad() -> Vec<u8> {
    family::unanswered_hits("", "")
}

/// Unanswered hits wait for whoever owns their alert now.
pub(crate) fn follow_owner(
    writer: &mut Writer<'_>,
    alert: AlertId,
    before: &Label,
    after: &Label,
) -> Result<(), ViewError> {
    if (&before.owner_party, &before.owner_authority) == (&after.owner_party, &after.owner_authority) {
        return Ok(());
    }
    for id in read_ids(writer.view(), Family::Hits, &of_alert(alert))? {
        let Some(hit) = read_hit(writer.view(), id)? else { continue };
        catalogue::note_hit(writer.unhashed(), id, &hit, Some(before), false)?;
        catalogue::note_hit(writer.unhashed(), id, &hit, Some(after), true)?;
        if is_waiting(writer.view(), id, &hit)? {
            set_unanswered(writer, id, &hit, Some(before), false)?;
            set_unanswered(writer, id, &hit, Some(after), true)?;
        }
    }
    Ok(())
}

/// Removes the hits on one alert, with reports and conversations, and the texts of its findings. `label` is the alert's last one.
pub(crate) fn remove_of_alert(
    writer: &mut Writer<'_>,
    alert: AlertId,
    label: Option<&Label>,
    keeps_detached: bool,
) -> Result<(), ViewError> {
    for id in ids_of_alert(writer.view(), alert)? {
        if !keeps_detached || HitStatus::read(writer.view(), id)?.detached.is_none() {
            remove(writer, id, label)?;
        }
    }
    findings::forget_subject(writer, alert)
}

pub(super) fn ids_of_alert(view: &dyn View, alert: AlertId) -> Result<Vec<AlertId>, ViewError> {
    read_ids(view, Family::Hits, &of_alert(alert))
}

pub(crate) fn remove(writer: &mut Writer<'_>, id: AlertId, label: Option<&Label>) -> Result<(), ViewError> {
    let Some(hit) = read_hit(writer.view(), id)? else { return Ok(()) };
    set_unanswered(writer, id, &hit, label, false)?;
    catalogue::note_hit(writer.unhashed(), id, &hit, label, false)?;
    list_documents(writer, id, &hit, false)?;
    outbox::remove(writer, id)?;
    HitStatus::change(writer, id, |status| *status = HitStatus::default())?;
    writer.set(Family::Hits, family::hit(id), None)?;
    writer.set(Family::Hits, family::hit_of_alert(hit_subject(&hit.alert_id), id), None)
}

/// One hit. An urgent hit that was stored without any time for its answer gets the default.
pub fn read_hit(view: &dyn View, id: AlertId) -> Result<Option<pb::Hit>, ViewError> {
    let mut hit = read_stored_hit(view, id)?;
    if let Some(hit) = hit.as_mut().filter(|hit| hit.answer_due_at == hit.reported_at) {
        hit.answer_due_at = field_ms(&hit.reported_at).map(|at_ms| from_ms(at_ms + URGENT_HIT_ANSWER_MS));
    }
    Ok(hit)
}

pub(crate) fn read_stored_hit(view: &dyn View, id: AlertId) -> Result<Option<pb::Hit>, ViewError> {
    let bytes = view.get(Family::Hits, &family::hit(id))?;
    bytes
        .map(|bytes| pb::Hit::decode(bytes.as_slice()).map_err(|error| ViewError(format!("hit {id}: {error}"))))
        .transpose()
}

/// True if the owner has not answered the hit and its deadline has passed.
pub fn is_overdue(hit: &pb::Hit, now_ms: u64) -> bool {
    hit.answered_at.is_none() && field_ms(&hit.answer_due_at).is_some_and(|due_ms| due_ms <= now_ms)
}

/// The overdue hits of all owners. Hits on withheld alerts do not count, because nobody can answer them.
pub fn count_overdue_hits(view: &dyn View, rules: &RuleSet, now_ms: u64) -> Result<u64, ViewError> {
    // A hit is listed with its owner and with its reporter.
    let mut unanswered = BTreeSet::new();
    scan_prefix(view, Family::Hits, b"u", |key, _| {
        unanswered.extend(key.last_chunk().copied().map(AlertId::from_bytes));
        Ok(true)
    })?;
    let hidden: Vec<_> = rules.received().iter().filter(|source| source.is_hidden()).collect();
    let mut count = 0;
    for id in unanswered {
        let status = HitStatus::read(view, id)?;
        let Some(hit) = read_hit(view, id)?.filter(|hit| status.due_ms(hit).is_some_and(|it| it <= now_ms)) else {
            continue;
        };
        if !hidden.is_empty()
            && let Ok(alert) = hit.alert_id.parse::<AlertId>()
            && let Some(bytes) = view.get(Family::Alerts, alert.as_bytes())?
        {
            let label = read_label(view, StoredAlert::decode_header(&bytes)?.label)?;
            if hidden.iter().any(|source| source.governs(&label.source, &label.owner_party, rules.home())) {
                continue;
            }
        }
        count += 1;
    }
    Ok(count)
}

/// Which hits to go through.
#[derive(Clone, Copy)]
pub enum Hits<'a> {
    All,
    /// Those on one alert, under any id that it has had.
    Of(AlertId),
    /// Those that wait for either side and that may be the viewer's business: its authority owns the alert, keeps it for an
    /// owner abroad, or reported the hit.
    Unanswered(&'a Viewer),
    /// The same, answered or not.
    Concerning(&'a Viewer),
}

impl Hits<'_> {
    /// Prefixes of the keys that list them, each key ending with the id of a hit.
    fn lists(self, view: &dyn View) -> Result<(Family, Vec<Vec<u8>>), ViewError> {
        let lists = match self {
            Self::Concerning(viewer) => return Ok((Family::Catalogue, catalogue::hit_lists(view, viewer)?)),
            Self::All => vec![b"h".to_vec()],
            Self::Of(alert) => read_earlier_records(view, alert)?.into_iter().chain([alert]).map(of_alert).collect(),
            Self::Unanswered(viewer) => {
                let caller = viewer.caller();
                let own = family::unanswered_hits(&party::canonical(&caller.country), &caller.authority);
                [own].into_iter().chain(viewer.is_gateway().then(unanswered_abroad)).collect()
            }
        };
        Ok((Family::Hits, lists))
    }
}

/// Calls `visit` for each of these hits behind `after`, oldest first, until it answers `false`.
pub fn scan_hits<E: From<ViewError>>(
    view: &dyn View,
    hits: Hits<'_>,
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId) -> Result<bool, E>,
) -> Result<(), E> {
    let (family, lists) = hits.lists(view)?;
    let mut listed = Merged::new(view, family, lists, after.as_ref().map_or(&[], |id| id.as_bytes()))?;
    while let Some((key, _)) = listed.next_entry()?
        && visit(AlertId::from_slice(&key).ok_or_else(|| ViewError("the key of a hit has no id".into()))?)?
    {}
    Ok(())
}

/// Prefix of the keys that list the hits on one alert.
fn of_alert(alert: AlertId) -> Vec<u8> {
    family::key(&[b"a", alert.as_bytes()])
}
