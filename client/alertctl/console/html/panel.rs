//! Panels and tags that state a result. Each tone has its own shape and border as well as its own colour.

use alert_client::{Error, codes, pb, present};
use maud::{Markup, html};

use super::lines;
use crate::exit::Failure;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tone {
    /// A circle with a tick: complete, and nothing to do.
    Clear,
    /// A square with an "i": something was found.
    Found,
    /// A triangle with an exclamation mark: incomplete, or in need of attention.
    Caution,
    /// An octagon with a cross: failed.
    Failed,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Self::Clear => "clear",
            Self::Found => "found",
            Self::Caution => "caution",
            Self::Failed => "failed",
        }
    }

    /// The paths of the icon, in a box of 24 by 24.
    pub fn shape(self) -> Markup {
        let (outline, mark) = match self {
            Self::Clear => ("M12 1a11 11 0 1 0 0 22a11 11 0 1 0 0-22z", "M7 12.5l3.5 3.5l6.5-7.5"),
            Self::Found => ("M2 2h20v20h-20z", "M12 6.5v.1M12 11v7"),
            Self::Caution => ("M12 1l12 22h-24z", "M12 9v6M12 19v.1"),
            Self::Failed => ("M7.5 1h9l6.5 6.5v9l-6.5 6.5h-9l-6.5-6.5v-9z", "M8 8l8 8M16 8l-8 8"),
        };
        html! { path.outline d=(outline) {} path.mark d=(mark) {} }
    }

    fn icon(self) -> Markup {
        html! { svg.icon viewBox="0 0 24 24" aria-hidden="true" { (self.shape()) } }
    }
}

/// A panel. The first one of a page takes the focus, so that a screen reader announces it.
pub fn panel(tone: Tone, heading: &str, body: Markup) -> Markup {
    html! { section.panel.(tone.class()) tabindex="-1" autofocus { (content(tone, heading, body)) } }
}

/// A panel that never takes the focus, for a part of the page that is replaced.
pub fn live_panel(tone: Tone, heading: &str, body: Markup) -> Markup {
    html! { section.panel.(tone.class()) { (content(tone, heading, body)) } }
}

fn content(tone: Tone, heading: &str, body: Markup) -> Markup {
    html! { (tone.icon()) div { h2 { (heading) } (body) } }
}

pub fn tag(tone: Tone, text: &str) -> Markup {
    html! { span.tag.(tone.class()) { (tone.icon()) (text) } }
}

/// A list of untrusted sentences.
pub fn list<T: AsRef<str>>(items: impl IntoIterator<Item = T>) -> Markup {
    html! { ul { @for item in items { li { (present::one_line(item.as_ref())) } } } }
}

/// Why a call failed.
pub struct Cause {
    /// For an officer.
    sentences: Vec<String>,
    /// With codes and field paths, for support staff. Empty if it adds nothing.
    details: String,
}

impl From<Failure> for Cause {
    fn from(failure: Failure) -> Self {
        Self { sentences: failure.message.lines().map(str::to_owned).collect(), details: String::new() }
    }
}

impl From<Error> for Cause {
    fn from(error: Error) -> Self {
        let role =
            (error.code == codes::NOT_PERMITTED).then(|| "Your certificate's role is not allowed to do this.".into());
        let faults = error.faults.iter().map(present::fault_in_words);
        let sentences = role.into_iter().chain([error.message.clone()]).chain(faults).collect();
        Self { sentences, details: Failure::from(error).message }
    }
}

/// The explanation of a failed call.
pub fn cause(cause: &Cause) -> Markup {
    html! {
        @for sentence in &cause.sentences { p { (present::one_line(sentence)) } }
        @if !cause.details.is_empty() {
            details { summary { "Details for support" } p.note { (lines(&cause.details)) } }
        }
    }
}

/// A failed call.
pub fn failure(heading: &str, failure: impl Into<Cause>) -> Markup {
    panel(Tone::Failed, heading, cause(&failure.into()))
}

/// A search that failed, for any reason.
pub fn not_searched(cause: Markup) -> Markup {
    panel(
        Tone::Failed,
        "Not searched",
        html! { p { strong { "Nothing was checked. There may be an alert." } } (cause) },
    )
}

/// The warning for a response that was served without a quorum.
pub fn quorum_caution(answer: &Option<pb::AnswerContext>) -> Markup {
    html! {
        @if answer.as_ref().is_some_and(|answer| answer.without_quorum) {
            (panel(Tone::Caution, "May be out of date", html! { p { (present::CAUTION) } }))
        }
    }
}
