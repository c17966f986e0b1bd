//! Notices as the messages of a hit's conversation: their texts, their readers, and which are unread.
//!
//! A hit's whole authority can read it. So a notice has the differences for its reporter, and those for callers without
//! the right to covert alerts. A notice that has none of the latter is *covert*.

use crate::{
    alert::time::{field_ms, from_ms},
    limits::HIT_ANSWERS_RESERVED,
    pb::{self, AnswerDifference as Difference},
};

/// `HitMessage.sent_by` of a notice.
const SENDER: &str = "alert store";
/// A conversation keeps this many notices, and as many covert ones.
const NOTICES_MAX: usize = HIT_ANSWERS_RESERVED / 2;

/// The texts count in the state hash, and stores of release 0.5.0 recognise a notice by the first three, so they must
/// never change. One text covers every loss of sight, because its cause may be secret.
const WITHDRAWN: &str = "This alert has ended, or is no longer available to you. \
    Check with its owner before you take or continue any action, and reply here. \
    If a search still finds it, report a new hit.";
const CHANGED: &str = "The subject or the requested action of this alert has changed. \
    Read it again before you take or continue any action, and reply here.";
const RESTORED: &str = "This alert is in force again. Read it again before you take any action, and reply here.";
const WARNED: &str = "The warnings on this alert have changed. Read it again before you take or continue any action.";

/// The text for the gravest of these differences.
fn text(differences: &[i32]) -> &'static str {
    let has = |difference: Difference| differences.contains(&difference.into());
    if has(Difference::Gone) {
        WITHDRAWN
    } else if has(Difference::OtherSubject) || has(Difference::OtherAction) {
        CHANGED
    } else if has(Difference::NewCandidate) {
        RESTORED
    } else {
        WARNED
    }
}

/// The differences that the text of a notice of feature version 5 may stand for; `None` for any other message.
fn differences_of_text(message: &pb::HitMessage) -> Option<&'static [Difference]> {
    match message.text.as_str() {
        _ if message.sent_by != SENDER => None,
        WITHDRAWN => Some(&[Difference::Gone]),
        CHANGED => Some(&[Difference::OtherSubject, Difference::OtherAction]),
        RESTORED => Some(&[Difference::NewCandidate]),
        _ => None,
    }
}

pub(in crate::state) fn is_notice(message: &pb::HitMessage) -> bool {
    message.notice.is_some() || differences_of_text(message).is_some()
}

/// True for a notice about a followed alert that this store wrote. It has no sender, and the owner does not get it.
pub(in crate::state) fn is_local(message: &pb::HitMessage) -> bool {
    message.from.is_none() && is_notice(message)
}

pub(super) fn is_covert(message: &pb::HitMessage) -> bool {
    message.notice.as_ref().is_some_and(|it| it.open_differences.is_empty())
}

pub(super) fn has_unread(hit: &pb::Hit) -> bool {
    hit.conversation.iter().flat_map(|it| &it.notice).any(|it| it.is_unread)
}

/// True for two copies of one message. Each store notes for itself whether a notice is unread.
pub fn is_same_message(one: &pb::HitMessage, other: &pb::HitMessage) -> bool {
    (&one.from, one.sent_at, &one.text, &one.sent_by) == (&other.from, other.sent_at, &other.text, &other.sent_by)
}

fn numbers(differences: &[Difference]) -> Vec<i32> {
    differences.iter().map(|it| *it as i32).collect()
}

/// A notice in the form of feature version 5, which is only its text.
pub(super) fn plain(differences: &[Difference], from: Option<pb::Party>, now_ms: u64) -> pb::HitMessage {
    let text = text(&numbers(differences)).into();
    pb::HitMessage { from, sent_at: Some(from_ms(now_ms)), text, sent_by: SENDER.into(), notice: None }
}

/// The id of a notice is its time, because a count would reveal covert notices.
fn next_id(hit: &pb::Hit, now_ms: u64) -> u64 {
    hit.conversation.iter().flat_map(|it| &it.notice).map(|it| it.id.saturating_add(1)).fold(now_ms, u64::max)
}

/// The next notice of `hit`.
pub(super) fn unread(
    hit: &pb::Hit,
    [differences, open_differences]: [&[Difference]; 2],
    from: Option<pb::Party>,
    now_ms: u64,
) -> pb::HitMessage {
    let notice = pb::Notice {
        id: next_id(hit, now_ms),
        differences: numbers(differences),
        open_differences: numbers(open_differences),
        is_unread: true,
    };
    pb::HitMessage { notice: Some(notice), ..plain(differences, from, now_ms) }
}

/// Gives each notice of feature version 5 its `notice`. The last one is unread if the hit `is_pending`.
pub(super) fn upgrade(conversation: &mut [pb::HitMessage], mut is_pending: bool) {
    for message in conversation.iter_mut().rev().filter(|it| is_notice(it)) {
        let is_unread = std::mem::take(&mut is_pending);
        if let Some(differences) = differences_of_text(message).filter(|_| message.notice.is_none()).map(numbers) {
            let (id, open_differences) = (field_ms(&message.sent_at).unwrap_or(0), differences.clone());
            message.notice = Some(pb::Notice { id, differences, is_unread, open_differences });
        }
    }
}

/// Leaves the conversation as a caller without the right to covert alerts may read it.
pub fn hide_covert(hit: &mut pb::Hit) {
    hit.conversation.retain(|it| !is_covert(it));
    for message in &mut hit.conversation {
        if let Some(notice) = message.notice.as_mut().filter(|it| it.differences != it.open_differences) {
            notice.differences.clone_from(&notice.open_differences);
            message.text = text(&notice.differences).into();
        }
    }
}

/// For notices that a caller without the right to covert alerts marks as read. If it was shown other differences than
/// the reporter, the reporter's stay unread in a covert copy.
pub(super) fn keep_covert_parts(hit: &mut pb::Hit, ids: &[u64], now_ms: u64) {
    for id in std::collections::BTreeSet::from_iter(ids) {
        let is_mixed = |it: &pb::Notice| it.id == *id && it.is_unread && it.differences != it.open_differences;
        let Some(at) = hit.conversation.iter().position(|it| it.notice.as_ref().is_some_and(is_mixed)) else {
            continue;
        };
        let (mut copy, id) = (hit.conversation[at].clone(), next_id(hit, now_ms));
        copy.notice = copy.notice.map(|it| pb::Notice { id, open_differences: Vec::new(), ..it });
        hit.conversation.insert(at + 1, copy);
        trim(hit, true);
    }
}

pub(super) fn append(hit: &mut pb::Hit, notice: pb::HitMessage) {
    let kind = is_covert(&notice);
    hit.conversation.push(notice);
    trim(hit, kind);
}

/// Drops the oldest covert or other notice if there are too many. The next one takes over what was unread.
fn trim(hit: &mut pb::Hit, kind: bool) {
    let is_alike = |(_, it): &(usize, &pb::HitMessage)| is_notice(it) && is_covert(it) == kind;
    let alike = Vec::from_iter(hit.conversation.iter().enumerate().filter(is_alike).map(|(position, _)| position));
    if alike.len() <= NOTICES_MAX {
        return;
    }
    let (dropped, next) = (hit.conversation.remove(alike[0]).notice, &mut hit.conversation[alike[1] - 1].notice);
    if let Some((dropped, next)) = dropped.filter(|it| it.is_unread).zip(next.as_mut()) {
        next.is_unread = true;
        for (all, more) in
            [(&mut next.differences, dropped.differences), (&mut next.open_differences, dropped.open_differences)]
        {
            all.extend(more);
            all.sort_unstable();
            all.dedup();
        }
    }
}
