//! What each reader finds.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    super::{
        content::{Category, Content, Query, Reader, Terms, barrier::*},
        step::{Kind, Name},
    },
    Alert, Hold, Model,
};

impl Model {
    fn is_entitled(&self, reader: Reader, content: &Content) -> bool {
        let (barriers, terms) = match reader {
            Reader::Officer => (BORDER_ONLY, None),
            Reader::Desk => (POLICE_ONLY, None),
            Reader::France => (POLICE_ONLY | DENY_FR | OMIT_FR, Some(Terms::FRANCE)),
            Reader::Germany => (BORDER_ONLY | DENY_DE | OMIT_DE, Some(Terms::GERMANY)),
        };
        let is_covered = match self.terms.get(&(reader as usize)).copied().or(terms) {
            None => content.category != Category::Covert || reader == Reader::Officer,
            Some(terms) => {
                terms.excluded != Some(content.category)
                    && (terms.covert || content.category != Category::Covert)
                    && (terms.law_enforcement || content.barriers & LAW_ENFORCEMENT == 0)
            }
        };
        is_covered && content.barriers & (barriers | COUNTER_TERRORISM) == 0
    }

    fn sees(&self, reader: Reader, alert: &Alert) -> bool {
        let hides = |kind| kind == Kind::Blocked || reader == Reader::France;
        alert.is_live()
            && self.is_entitled(reader, &alert.content)
            && !alert.holds.iter().any(|it| it.is_in_effect() && hides(self.orders[it.order].kind))
    }

    /// The content of an alert that the reader sees, from its start until the store expires it.
    pub fn started(&self, reader: Reader, name: Name) -> Option<Content> {
        let alert = &self.alerts[&name];
        (self.sees(reader, alert) && alert.start <= self.hour).then_some(alert.content)
    }

    fn in_force(&self, reader: Reader) -> impl Iterator<Item = &Alert> {
        self.alerts
            .values()
            .filter(move |it| self.sees(reader, it) && it.start <= self.hour && !self.has_ended(&it.content))
    }

    /// The candidates. Priority drops one only behind another that the same answer shows, and none for a partner.
    pub fn search(&self, reader: Reader, query: Query) -> BTreeSet<Name> {
        let mut found = Vec::from_iter(self.in_force(reader).filter(|it| query.matches(it.content.subject)));
        found.sort_by_key(|it| it.content.category);
        let is_suspended = |holds: &[Hold]| holds.iter().any(|it| it.is_in_effect());
        let mut shown = Vec::<&Alert>::new();
        for alert in found {
            let outranks = |Alert { content: higher, holds, .. }: &&Alert| {
                // It must not be suspended where the other one is shown.
                (!is_suspended(holds) || is_suspended(&alert.holds))
                    && higher.category.outranks(alert.content.category)
                    && higher.subject.shares_number(alert.content.subject)
                    && higher.key.list.source == alert.content.key.list.source
            };
            if matches!(reader, Reader::France | Reader::Germany) || !shown.iter().any(outranks) {
                shown.push(alert);
            }
        }
        shown.into_iter().map(|it| it.name).collect()
    }

    /// The candidates at each earlier hour since `Due` was last applied.
    pub fn searches_before_due(&self, reader: Reader, query: Query) -> impl Iterator<Item = BTreeSet<Name>> {
        (self.due_hour..self.hour).map(move |hour| Self { hour, ..self.clone() }.search(reader, query))
    }

    pub fn may_have_gap(&self) -> bool {
        !self.gaps.is_empty()
    }

    /// True if a rejected entry would be a candidate.
    pub fn must_have_gap(&self, reader: Reader, query: Query) -> bool {
        self.gaps.values().flatten().any(|line| query.matches(line.subject) && self.is_entitled(reader, line))
    }

    /// The alerts in a copy that follows the feed.
    pub fn copy(&self, reader: Reader) -> BTreeMap<Name, Content> {
        self.in_force(reader).map(|it| (it.name, it.content)).collect()
    }

    /// True if a copy may have or lack the alert, because its start or end waits for `Due`.
    pub fn awaits_due(&self, reader: Reader, name: Name) -> bool {
        let alert = &self.alerts[&name];
        let is_waiting = |hour| self.due_hour < hour && hour <= self.hour;
        self.sees(reader, alert) && (is_waiting(alert.start) || alert.content.end.is_some_and(is_waiting))
    }
}
