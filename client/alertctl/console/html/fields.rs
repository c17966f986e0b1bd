//! Form controls, filled with the submitted values and their errors.

use alert_proto::values::CONSTANTS;
use maud::{Markup, html};

use crate::{
    code_lists::Choice,
    console::{Console, form::Form},
};

/// A form that posts to `action`. Browsers neither remember its values nor send them to a spelling service.
pub fn post(action: &str, content: Markup) -> Markup {
    html! { form method="post" action=(action) autocomplete="off" spellcheck="false" { (content) } }
}

impl Form {
    pub fn input(&self, name: &str, label: &str, hint: &str) -> Markup {
        let control = html! {
            input type="text" id=(name) name=(name) value=(self.get(name)) aria-describedby={ (name) "-help" };
        };
        self.field(name, label, hint, control)
    }

    pub fn textarea(&self, name: &str, label: &str, hint: &str) -> Markup {
        let control =
            html! { textarea id=(name) name=(name) rows="3" aria-describedby={ (name) "-help" } { (self.get(name)) } };
        self.field(name, label, hint, control)
    }

    /// A selection from a code list. A role that may not read the lists is offered the default values, and can type others.
    pub fn code(&self, console: &Console<'_>, list: &str, [name, label, blank]: [&str; 3]) -> Markup {
        let choices = console.code_lists.choices(list);
        if !choices.is_empty() {
            return self.select(name, label, blank, &choices);
        }
        let control = html! {
            input type="text" id=(name) name=(name) value=(self.get(name)) list={ (name) "-values" }
                aria-describedby={ (name) "-help" };
            datalist id={ (name) "-values" } {
                @for (_, value) in CONSTANTS.iter().filter(|(of, _)| *of == list) { option value=(value) {} }
            }
        };
        self.field(name, label, &format!("Choose or type. If empty: {blank}"), control)
    }

    /// A selection with `blank` as its first entry.
    pub fn select(&self, name: &str, label: &str, blank: &str, choices: &[Choice]) -> Markup {
        let control = html! {
            select id=(name) name=(name) aria-describedby={ (name) "-help" } {
                option value="" { (blank) }
                @for (value, text) in choices { option value=(value) selected[value == self.get(name)] { (text) } }
            }
        };
        self.field(name, label, "", control)
    }

    pub fn checkbox(&self, name: &str, label: &str) -> Markup {
        let is_checked = !self.get(name).is_empty();
        html! { label.choice { input type="checkbox" id=(name) name=(name) checked[is_checked]; (label) } }
    }

    /// The label, hint and error around a control.
    pub fn field(&self, name: &str, label: &str, hint: &str, control: Markup) -> Markup {
        let error = self.errors.iter().find(|(field, _)| *field == name);
        html! {
            div.field.invalid[error.is_some()] {
                label for=(name) { (label) }
                div id={ (name) "-help" } {
                    @if !hint.is_empty() { p.hint { (hint) } }
                    @if let Some((_, error)) = error { p.error { "Error: " (error) } }
                }
                (control)
            }
        }
    }

    /// Passes submitted values on to the next request.
    pub fn hidden(&self, names: &[&str]) -> Markup {
        html! {
            @for name in names {
                @if !self.get(name).is_empty() { input type="hidden" name=(name) value=(self.get(name)); }
            }
        }
    }

    /// Links to the fields with errors.
    pub fn error_list(&self) -> Markup {
        html! { ul { @for (name, error) in &self.errors { li { a href={ "#" (name) } { (error) } } } } }
    }

    /// The fields of [`Form::context`].
    pub fn context_fields(&self, console: &Console<'_>) -> Markup {
        let (purposes, default) = (console.code_lists.choices("purpose"), &console.app.client.defaults().purpose);
        let default = purposes.iter().find(|(value, _)| value == default).map_or(default, |(_, label)| label);
        html! {
            fieldset {
                legend { "Reason, for the audit log" }
                div.columns {
                    (self.code(console, "purpose", ["purpose", "Purpose", &format!("{default} (default)")]))
                    (self.input("case", "Case reference (optional)", ""))
                    (self.input("justification", "Justification (optional)", ""))
                }
            }
        }
    }
}
