//! The node's events. Each is one line in the log, and the newest are kept for `alertctl cluster events`.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use alert_core::{
    alert::time::from_ms,
    pb::{self, NodeEventKind},
};
use alert_proto::NodeNames;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use tracing::Level;

use super::{Condition, Effect, Readiness};

const EVENTS_MAX: usize = 1000;
/// A lasting condition is reported again with another cause, but only this often.
const CAUSES_MAX: usize = 4;
/// See `ObservationRequest.with_brief_events`.
const BRIEF: Duration = Duration::from_secs(5);
/// A filter about `alert_node` covers it.
const TARGET: &str = "alert_node::events";

/// A condition, and the member that it is about or 0.
pub(super) type Subject = (Condition, u64);

#[derive(Debug)]
pub(super) struct Journal {
    pub names: NodeNames,
    events: VecDeque<Kept>,
    /// The first start, or the time of the last event that was dropped.
    complete_since: Time,
    /// Rises with each event.
    count: u64,
    reported: BTreeMap<Subject, Reported>,
    readiness: Option<Readiness>,
}

/// The time of an event. This process's times follow the wall clock's jumps, so that those reorder nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Time {
    BeforeStart { wall_ms: u64 },
    Since(Instant),
}

impl Time {
    fn now() -> Self {
        Self::Since(Instant::now())
    }

    /// `now` is one moment on both clocks.
    fn wall_ms(self, (now, now_ms): (Instant, u64)) -> u64 {
        match self {
            Self::BeforeStart { wall_ms } => wall_ms,
            Self::Since(at) => Duration::from_millis(now_ms).saturating_sub(now - at).as_millis() as u64,
        }
    }
}

/// The events as a file keeps them over a restart. Feature version 6.
#[derive(Debug, Serialize, Deserialize)]
pub struct SavedEvents {
    complete_since_ms: u64,
    /// Oldest first.
    events: Vec<SavedEvent>,
}

#[derive(Debug, Serialize, Deserialize)]
struct SavedEvent {
    at_ms: u64,
    kind: i32,
    summary: String,
    cause: String,
    check: String,
    is_brief: bool,
}

#[derive(Debug)]
struct Kept {
    at: Time,
    event: pb::NodeEvent,
    subject: Option<Subject>,
    is_brief: bool,
}

/// A condition that is raised.
#[derive(Debug)]
struct Reported {
    since: Instant,
    /// Its check. A member may have lost its name when the condition ends.
    check: String,
    may_be_brief: bool,
    causes: Vec<String>,
}

impl Default for Journal {
    fn default() -> Self {
        let (names, events, reported) = Default::default();
        Self { names, events, complete_since: Time::now(), count: 0, reported, readiness: None }
    }
}

impl Journal {
    pub fn record(&mut self, kind: NodeEventKind, summary: &str, cause: &str) {
        self.keep(kind, Level::INFO, summary, cause);
    }

    fn keep(&mut self, kind: NodeEventKind, level: Level, summary: &str, cause: &str) -> &mut Kept {
        let [summary, cause] = [summary, cause].map(|text| self.names.in_text(text).replace('\n', " "));
        let line = if cause.is_empty() { summary.clone() } else { format!("{summary}: {cause}") };
        let event = kind.as_str_name().trim_start_matches("NODE_EVENT_KIND_").to_lowercase();
        // An event belongs to the node, not to the call that noticed it.
        match level {
            Level::ERROR => tracing::error!(target: TARGET, parent: None, event, "{line}"),
            Level::WARN => tracing::warn!(target: TARGET, parent: None, event, "{line}"),
            _ => tracing::info!(target: TARGET, parent: None, event, "{line}"),
        }
        self.trim(EVENTS_MAX - 1);
        self.count += 1;
        let event = pb::NodeEvent { time: None, kind: kind.into(), summary, cause, check: String::new() };
        self.events.push_back_mut(Kept { at: Time::now(), event, subject: None, is_brief: false })
    }

    fn trim(&mut self, length: usize) {
        let excess = self.events.len().saturating_sub(length);
        self.complete_since = self.events.drain(..excess).next_back().map_or(self.complete_since, |it| it.at);
    }

    /// The count of this process's events, and all events. `None` if that count is still `saved_count`.
    pub fn save(&self, now_ms: u64, saved_count: u64) -> Option<(u64, SavedEvents)> {
        let now = (Instant::now(), now_ms);
        let save = |it: &Kept| {
            let pb::NodeEvent { kind, summary, cause, check, .. } = it.event.clone();
            SavedEvent { at_ms: it.at.wall_ms(now), kind, summary, cause, check, is_brief: it.is_brief }
        };
        (self.count != saved_count).then(|| {
            let events = self.events.iter().map(save).collect();
            (self.count, SavedEvents { complete_since_ms: self.complete_since.wall_ms(now), events })
        })
    }

    /// Puts the events of earlier processes before this one's.
    pub fn load(&mut self, saved: SavedEvents) {
        if self.events.len() == EVENTS_MAX {
            return;
        }
        for SavedEvent { at_ms, kind, summary, cause, check, is_brief } in saved.events.into_iter().rev() {
            let event = pb::NodeEvent { time: None, kind, summary, cause, check };
            self.events.push_front(Kept { at: Time::BeforeStart { wall_ms: at_ms }, event, subject: None, is_brief });
        }
        self.complete_since = Time::BeforeStart { wall_ms: saved.complete_since_ms };
        self.trim(EVENTS_MAX);
    }

    fn keep_condition(&mut self, subject: Subject, level: Level, summary: &str, cause: &str) -> &mut Kept {
        let kept = self.keep(NodeEventKind::Condition, level, summary, cause);
        (kept.subject, kept.event.check) = (Some(subject), check_name(subject));
        kept
    }

    /// Reports a raised condition, unless it was reported with this cause.
    pub fn note_raised(&mut self, subject: Subject, cause: &str) {
        let is_warning = subject.0.effects().contains(&Effect::Warn);
        // The figures of a failure are ages and counts that keep growing.
        let words = || cause.chars().filter(|it| is_warning || !it.is_ascii_digit());
        // A member that crashes keeps no event of that, so the others must.
        let is_loss = subject.0 == Condition::MemberUnreachable && self.readiness == Some(Readiness::Fresh);
        let new = || Reported {
            since: Instant::now(),
            check: self.names.in_text(&check_name(subject)),
            may_be_brief: level(subject.0) != Level::ERROR && !is_loss,
            causes: Vec::new(),
        };
        let causes = &mut self.reported.entry(subject).or_insert_with(new).causes;
        if causes.len() == CAUSES_MAX || causes.iter().any(|known| known.chars().eq(words())) {
            return;
        }
        causes.push(words().collect());
        let verb = if is_warning { "warns" } else { "fails" };
        let summary = format!("check '{}' {verb}", check_name(subject));
        self.keep_condition(subject, level(subject.0), &summary, cause);
    }

    /// Reports the conditions that are no longer raised, and returns the last. `is_raised` is `None` for one that is no
    /// longer listed.
    pub fn note_ended(&mut self, is_raised: impl Fn(&Subject) -> Option<bool>) -> Option<Subject> {
        let mut last = None;
        while let Some(subject) = self.reported.keys().copied().find(|it| is_raised(it) != Some(true)) {
            let Reported { since, check, may_be_brief, causes } = self.reported.remove(&subject)?;
            let is_brief = may_be_brief && since.elapsed() < BRIEF;
            let own = self.events.iter_mut().rev().take_while(|it| it.at >= Time::Since(since));
            own.filter(|it| it.subject == Some(subject)).take(causes.len()).for_each(|it| it.is_brief = is_brief);
            // Several conditions may share a check.
            let others = self.reported.keys().any(|other| check_name(*other) == check_name(subject));
            let verb = match (others, subject.1 != 0 && is_raised(&subject).is_none()) {
                (true, _) => "has one problem fewer",
                (_, true) => "no longer applies",
                _ => "passes again",
            };
            self.keep_condition(subject, Level::INFO, &format!("check '{check}' {verb}"), "").is_brief = is_brief;
            last = Some(subject);
        }
        last
    }

    /// `None` if it has ended.
    pub fn note_acknowledgement(&mut self, check: &str, reason: Option<&str>) {
        let summary = match reason {
            Some(_) => format!("a warning of check '{check}' is acknowledged"),
            None => format!("the acknowledgement of check '{check}' has ended"),
        };
        self.keep(NodeEventKind::Condition, Level::INFO, &summary, reason.unwrap_or_default()).event.check =
            check.into();
    }

    /// Reports a change of readiness.
    pub fn note_readiness(&mut self, readiness: Readiness, cause: impl FnOnce() -> String) {
        let (summary, level) = match (self.readiness.replace(readiness), readiness) {
            (Some(before), now) if before == now => return,
            (_, Readiness::Fresh) => ("ready", Level::INFO),
            (_, Readiness::Stale) => ("ready only for older data", Level::WARN),
            (None, Readiness::Unable) => ("starting", Level::INFO),
            (_, Readiness::Unable) => ("not ready", Level::WARN),
        };
        self.keep(NodeEventKind::Readiness, level, summary, &cause());
    }

    /// The newest events, with their times counted back from `now_ms`.
    pub fn observation(&self, now_ms: u64, asked: &pb::ObservationRequest) -> pb::Observation {
        let now = Instant::now();
        let time = |at: Time| Some(from_ms(at.wall_ms((now, now_ms))));
        let is_wanted = |it: &&Kept| asked.with_brief_events || !it.is_brief;
        let mut wanted = self.events.iter().rev().filter(is_wanted);
        let newest = wanted.by_ref().take(asked.events_max as usize);
        let mut events = Vec::from_iter(newest.map(|it| pb::NodeEvent { time: time(it.at), ..it.event.clone() }));
        events.reverse();
        let since = wanted.next().map_or(self.complete_since, |omitted| omitted.at);
        let brief_events = self.events.iter().filter(|it| it.at >= since && !is_wanted(it)).count() as u32;
        pb::Observation {
            now: time(Time::Since(now)),
            events,
            events_since: time(since),
            brief_events,
            ..Default::default()
        }
    }
}

fn level(condition: Condition) -> Level {
    let is_mild = condition.effects().contains(&Effect::Warn) || condition.bit() & Condition::ORDINARY != 0;
    if is_mild { Level::WARN } else { Level::ERROR }
}

pub(super) fn check_name((condition, member): Subject) -> String {
    condition.check().replace('N', &member.to_string())
}
