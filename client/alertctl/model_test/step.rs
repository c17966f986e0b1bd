//! The everyday jobs, and their results.

use std::fmt;

use super::content::{Barriers, Category, Content, Hour, ListId, Reader, Subject, Terms, barrier};

/// The number of a step. Shrinking keeps it, so that later steps can still name this one.
pub type StepId = usize;

/// Names an alert by the step that created it, and its reference then.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    pub step: StepId,
    pub reference: u8,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Blocked,
    SuspendedInFrance,
}

/// A change of one field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Edit {
    Narrow(Barriers),
    Widen(Barriers),
    Category(Category),
    Subject(Subject),
    Warrant(Option<u8>),
    Armed(bool),
    Phone(u8),
    End(Option<Hour>),
}

impl Edit {
    pub fn apply(self, mut content: Content) -> Content {
        match self {
            Self::Narrow(added) if added & barrier::PURPOSES != 0 => {
                content.barriers = content.barriers & !barrier::PURPOSES | added;
            }
            Self::Narrow(added) => content.barriers |= added,
            Self::Widen(removed) => content.barriers &= !removed,
            Self::Category(category) => content.category = category,
            Self::Subject(subject) => content.subject = subject,
            Self::Warrant(warrant) => content.warrant = warrant,
            Self::Armed(is_armed) => content.is_armed = is_armed,
            Self::Phone(phone) => content.phone = phone,
            Self::End(end) => content.end = end,
        }
        content.barriers |= content.allowed_and_denied();
        content
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    Put(Content),
    Edit(Name, Edit),
    Import(Content),
    Sync {
        list: ListId,
        lines: Vec<Content>,
        is_partial: bool,
    },
    Undo(StepId),
    /// Returns to the content that the alert had after the step `to`.
    Revert {
        alert: Name,
        to: StepId,
        revive: bool,
    },
    Restrict {
        alert: Name,
        kind: Kind,
        whole_person: bool,
    },
    /// Lifts each of the alert's restrictions of this kind once.
    Lift(Name, Kind),
    Cancel(Name, &'static str),
    Erase(Name),
    /// To the other bureau.
    Transfer(Name),
    /// Moves the replicated time to the next hour, and applies `Due` or leaves it waiting.
    Wait {
        due: bool,
    },
    Agree(Reader, Terms),
    /// Restores to the time just before this step.
    Restore(StepId),
}

impl Step {
    pub fn target(&self) -> Option<Name> {
        match *self {
            Self::Edit(alert, _)
            | Self::Revert { alert, .. }
            | Self::Restrict { alert, .. }
            | Self::Lift(alert, _)
            | Self::Cancel(alert, _)
            | Self::Erase(alert)
            | Self::Transfer(alert) => Some(alert),
            _ => None,
        }
    }
}

/// What the author of a step is told.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// A plain success.
    Done,
    /// An import line that changes nothing.
    Unchanged,
    /// A success with the warning that a restriction applies.
    Restricted,
    /// A rejection because of the bureau's decision.
    HeldBack,
    /// Any other rejection, or a sync's exit code 5.
    Refused,
}

impl fmt::Display for Name {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "#{}.{}", self.step, self.reference)
    }
}

impl fmt::Display for Step {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let flag = |is_set: &bool, text| if *is_set { text } else { "" };
        match self {
            Self::Put(content) => write!(out, "put {content}"),
            Self::Edit(alert, Edit::Narrow(added)) => write!(out, "edit {alert} add{}", barrier::names(*added)),
            Self::Edit(alert, Edit::Widen(removed)) => write!(out, "edit {alert} remove{}", barrier::names(*removed)),
            Self::Edit(alert, edit) => write!(out, "edit {alert} {edit:?}"),
            Self::Import(line) => write!(out, "import {line}"),
            Self::Sync { list, lines, is_partial } => {
                write!(out, "sync {list}{}", flag(is_partial, " --partial"))?;
                lines.iter().try_for_each(|line| write!(out, "\n        {line}"))
            }
            Self::Undo(run) => write!(out, "undo step {run}"),
            Self::Revert { alert, to, revive } => {
                write!(out, "revert {alert} to step {to}{}", flag(revive, " --revive"))
            }
            Self::Restrict { alert, kind, whole_person } => {
                write!(out, "restrict {alert} {kind:?}{}", flag(whole_person, " --whole-person"))
            }
            Self::Lift(alert, kind) => write!(out, "lift {alert} {kind:?}"),
            Self::Cancel(alert, reason) => write!(out, "cancel {alert} --reason {reason}"),
            Self::Erase(alert) => write!(out, "erase {alert}"),
            Self::Transfer(alert) => write!(out, "transfer {alert}"),
            Self::Wait { due } => write!(out, "wait an hour{}", flag(&!due, ", without Due")),
            Self::Agree(partner, terms) => write!(out, "agree {partner:?} {terms:?}"),
            Self::Restore(step) => write!(out, "restore to before step {step}"),
        }
    }
}
