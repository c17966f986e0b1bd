//! The pages, their paths and the menu.

mod audit;
mod candidates;
pub mod cluster;
mod finding;
mod hit;
mod hit_news;
mod hit_report;
mod hits;
mod policy;
mod record;
mod screen;
mod search;

use alert_cluster_config::identity::roles::{AUDITOR, BUREAU, OPERATOR, PARTNER, POLICY, SEARCH, SEARCH_OPEN};
use maud::html;

pub use self::hits::Opened;
use super::{
    Console,
    form::Form,
    html::{
        Page,
        panel::{self, Tone},
    },
};

/// A menu entry.
pub struct Section {
    pub path: &'static str,
    pub name: &'static str,
    /// The roles that the nodes permit to use it.
    roles: &'static [&'static str],
}

const READERS: &[&str] = &[BUREAU, SEARCH, SEARCH_OPEN, PARTNER];
static SECTIONS: [Section; 9] = [
    Section { path: "search", name: "Search", roles: READERS },
    Section { path: "screen", name: "Passenger list", roles: READERS },
    Section { path: "hits", name: "Hits", roles: READERS },
    Section { path: "cluster", name: "Cluster", roles: &[OPERATOR] },
    Section { path: "agreements", name: "Agreements", roles: &[POLICY] },
    Section { path: "sources", name: "Sources", roles: &[POLICY, OPERATOR, BUREAU, SEARCH, SEARCH_OPEN] },
    Section { path: "who-saw", name: "Who saw an alert", roles: &[AUDITOR] },
    Section { path: "requests", name: "Searches and requests", roles: &[AUDITOR] },
    Section { path: "receipt", name: "Check a receipt", roles: &[AUDITOR] },
];

/// The entries for the caller's role. There are none while the role is not known.
pub fn menu(console: &Console<'_>) -> impl Iterator<Item = &'static Section> {
    let role = console.caller().map(|caller| caller.role.as_str());
    SECTIONS.iter().filter(move |section| role.is_some_and(|role| section.roles.contains(&role)))
}

pub async fn get(console: &Console<'_>, path: &str) -> Option<Page> {
    let path = if path.is_empty() { menu(console).next().map_or("all", |first| first.path) } else { path };
    if matches!(path, "search" | "screen") {
        console.code_lists.load(&console.app.client).await;
    }
    let blank = Form::default();
    Some(match path {
        // The last two have lost their form, for example in a restored tab.
        "search" | "record" | "report" => search::page(console, &blank, html! {}),
        "screen" => screen::page(console, &blank, html! {}),
        "hits" | "hit" | "finding" => hits::inbox(console, &blank).await,
        "cluster" => cluster::page(console).await,
        "agreements" => policy::agreements(console).await,
        "sources" => policy::sources(console).await,
        "who-saw" => audit::Kind::WhoSaw.page(console, &blank, html! {}),
        "requests" => audit::Kind::Requests.page(console, &blank, html! {}),
        "receipt" => audit::Kind::Receipt.page(console, &blank, html! {}),
        "all" => all(console),
        _ => return None,
    })
}

pub async fn post(console: &Console<'_>, path: &str, form: Form) -> Option<Page> {
    Some(match path {
        "search" => search::submit(console, form).await,
        "screen" => screen::submit(console, form).await,
        "record" => record::show(console, form).await,
        "report" => hit_report::submit(console, form).await,
        "hits" => hits::inbox(console, &form).await,
        "hit" => hit::submit(console, form).await,
        "hit-news" => Page { title: "Hit", section: "hits", body: hit_news::refresh(console, &form).await },
        "finding" => finding::submit(console, form).await,
        "who-saw" => audit::submit(audit::Kind::WhoSaw, console, form).await,
        "requests" => audit::submit(audit::Kind::Requests, console, form).await,
        "receipt" => audit::submit(audit::Kind::Receipt, console, form).await,
        "close" => {
            console.closed.notify_one();
            let body = html! { p { "Close this tab. To continue, run " code { "alertctl console" } " again." } };
            Page { title: "The console is closed", section: "", body }
        }
        _ => return None,
    })
}

/// Identity rules on the nodes can give a certificate another role than its subject names, so no page is locked here.
fn all(console: &Console<'_>) -> Page {
    let body = html! {
        @match console.caller() {
            None => (panel::panel(Tone::Failed, "No node responds", html! {
                p { "Your role is not known yet. Reload this page to try again." }
            })),
            Some(caller) if menu(console).next().is_none() => p {
                "The console has no page for the role " (caller.role) ". Use " code { "alertctl" } " instead."
            },
            Some(_) => {}
        }
        p { "The store decides what your certificate may see." }
        ul { @for section in &SECTIONS {
            li { a href=(section.path) { (section.name) } " – " (section.roles.join(", ")) }
        } }
    };
    Page { title: "All pages", section: "", body }
}

pub fn not_found(console: &Console<'_>) -> Page {
    Page { title: "Page not found", ..all(console) }
}

/// The response to a form that could not be read.
pub fn unreadable(path: &str, reason: &str) -> Page {
    let reason = html! { p { (reason) } };
    let body = match path {
        "search" | "screen" => panel::not_searched(reason),
        _ => panel::panel(Tone::Failed, "Nothing was sent to the store", reason),
    };
    Page { title: "The form was not accepted", section: "", body }
}
