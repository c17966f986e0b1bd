//! Formats one full record. Each function takes out the fields that it lays out, and `details` prints the rest.

use std::mem::take;

use alert_proto::{Findings, reflect::Reflect, v1 as pb};

use super::{
    Sheet,
    details::{describe, inline, rows},
    escaped,
    words::{code, country, joined, loud, name, owner, party, text, time},
};

/// The indent of a row, and of a row that belongs to the one above it.
const ROW: usize = 2;
const SUB_ROW: usize = 4;

/// Formats every field of a record: state, action and subject first, administrative details last.
pub fn record(record: &pb::AlertRecord) -> String {
    record_sheet(record).text(ROW)
}

/// The heading and rows of [`record`].
pub fn record_sheet(record: &pb::AlertRecord) -> Sheet {
    let mut record = escaped(record);
    let mut alert = record.alert.take().unwrap_or_default();
    let mut info = record.info.take().unwrap_or_default();
    let mut core = alert.core.take().unwrap_or_default();
    let mut life = alert.lifecycle.take().unwrap_or_default();
    let mut page = Page(Sheet::new(heading(&mut info, &mut core)));
    // It repeats the id in the heading.
    alert.id.clear();
    page.head(&mut core, &mut info);
    page.lifecycle(&mut life);
    page.action(record.shown_action.take().unwrap_or_default(), alert.action.take().unwrap_or_default());
    page.subject(alert.identities.take().unwrap_or_default());
    let mut objects = alert.objects.take().unwrap_or_default();
    for object in take(&mut objects.objects) {
        page.row("object", &object_words(object));
    }
    let mut victims = alert.victims.take().unwrap_or_default();
    for mut victim in take(&mut victims.victims) {
        if victim.identity.is_none() && !victim.how_to_tell_apart.is_empty() {
            page.row("VICTIM", &[Findings::TELL_APART, &take(&mut victim.how_to_tell_apart)].concat());
        } else {
            page.identity("VICTIM", victim.identity.take().unwrap_or_default());
        }
        page.rest(&mut victim, SUB_ROW);
    }
    let mut attachments = alert.attachments.take().unwrap_or_default();
    for mut attachment in take(&mut attachments.attachments) {
        page.row("attached", &inline(&mut attachment));
    }
    page.rest(&mut alert.internal.take().unwrap_or_default(), ROW);
    let withheld = take(&mut record.sections_withheld);
    let rest: [&mut dyn Reflect; 8] =
        [&mut objects, &mut victims, &mut attachments, &mut core, &mut life, &mut alert, &mut info, &mut record];
    rest.into_iter().for_each(|message| page.rest(message, ROW));
    page.row("withheld", &withheld.join(", "));
    page.0
}

/// Formats a link as further rows of a [`record`].
pub fn link(link: &pb::Link) -> String {
    let mut link = escaped(link);
    let (a, b, id) = (take(&mut link.alert_a), take(&mut link.alert_b), take(&mut link.id));
    let kind = link.kind.take().unwrap_or_default().value;
    let mut page = Page(Sheet::new(format!("  link        {a} - {b} {kind} ({id})")));
    page.rest(&mut link, SUB_ROW);
    page.0.text(ROW)
}

/// Names an alert's subject on one line: its name and date of birth, or its first object. A misused identity is never
/// chosen, because it names the victim.
pub fn subject(alert: &pb::Alert) -> String {
    let section = escaped(&alert.identities.clone().unwrap_or_default());
    let is = |identity: &pb::Identity, kind: &str| identity.kind.as_ref().is_some_and(|code| code.value == kind);
    let own = section.identities.into_iter().filter(|identity| !is(identity, "misused") && !identity.names.is_empty());
    let entered = |names: &[pb::NameForm]| {
        names.iter().min_by_key(|form| form.origin() == pb::NameOrigin::Generated).map(name).unwrap_or_default()
    };
    if let Some(mut person) = own.min_by_key(|identity| !is(identity, "confirmed")) {
        let born = person.birth_dates.first_mut().map(|born| format!("born {}", describe(born)));
        joined([entered(&person.names), born.unwrap_or_default()], ", ")
    } else if let Some(organisation) = section.organisations.first() {
        entered(&organisation.names)
    } else {
        let first = alert.objects.as_ref().and_then(|section| section.objects.first());
        first.map(|object| object_words(escaped(object))).unwrap_or_default()
    }
}

fn heading(info: &mut pb::RecordInfo, core: &mut pb::Core) -> String {
    let state = info.state().as_str_name().trim_start_matches("ALERT_STATE_").replace('_', " ");
    info.state = 0;
    let category = loud(&core.category.take()).map(|category| format!("  {category}")).unwrap_or_default();
    format!("ALERT {} version {}  {state}{category}", take(&mut info.id), take(&mut info.version))
}

/// The rows so far.
struct Page(Sheet);

impl Page {
    fn row(&mut self, label: &str, text: &str) {
        if !text.trim().is_empty() {
            self.0.push(label, text, false);
        }
    }

    /// A row of `text` followed by the fields that are left in `message`.
    fn row_with(&mut self, label: &str, text: String, message: &mut dyn Reflect) {
        self.row(label, &joined([text, inline(message)], ", "));
    }

    /// One row for each field that is left in `message`.
    fn rest(&mut self, message: &mut dyn Reflect, indent: usize) {
        rows(message).iter().for_each(|(label, text)| self.0.push(label, text, indent == SUB_ROW));
    }

    fn head(&mut self, core: &mut pb::Core, info: &mut pb::RecordInfo) {
        self.row("owner", &core.owner.take().map(owner).unwrap_or_default());
        self.row("reason", &code(&core.reason.take()).unwrap_or_default());
        self.row("decision", &inline(&mut core.decision.take().unwrap_or_default()));
        for mut offence in take(&mut core.offences) {
            self.row("offence", &inline(&mut offence));
        }
        if let Some(mut source) = core.source.take() {
            let (system, reference) = (take(&mut source.system), take(&mut source.reference));
            let version = take(&mut source.source_version);
            self.row_with("source", format!("{system} {reference} version {version}"), &mut source);
        }
        self.row("handling", &joined(take(&mut core.handling).iter_mut().map(|code| describe(code)), ", "));
        self.row("changed", &info.changed_at.take().as_ref().map(time).unwrap_or_default());
    }

    /// Lifted restrictions stay in `life`.
    fn lifecycle(&mut self, life: &mut pb::Lifecycle) {
        self.row("expires", &life.expires_at.take().as_ref().map(time).unwrap_or_default());
        for mut restriction in life.restrictions.extract_if(.., |restriction| restriction.lifted_at.is_none()) {
            let kind = restriction.kind().as_str_name().trim_start_matches("RESTRICTION_KIND_");
            restriction.kind = 0;
            // The territories stay, so that the rows below give their names.
            let place = match joined(restriction.territories.iter().map(party), ", ") {
                territories if territories.is_empty() => "everywhere".to_owned(),
                territories => format!("in {territories}"),
            };
            let until = restriction.until.take().map(|until| format!(" until {}", time(&until))).unwrap_or_default();
            let instead = loud(&restriction.substitute_action.take()).map(|action| format!("; instead: {action}"));
            let (instead, number) = (instead.unwrap_or_default(), take(&mut restriction.number));
            self.row("RESTRICTED", &format!("{kind} {place}{until}{instead} (restriction {number})"));
            self.rest(&mut restriction, SUB_ROW);
        }
        if let Some(mut tombstone) = life.tombstone.take() {
            let when = tombstone.deleted_at.take().as_ref().map(time).unwrap_or_default();
            let reason = code(&tombstone.reason.take()).unwrap_or_default();
            let by = take(&mut tombstone.deleted_by);
            self.row("ENDED", &format!("{when}: {reason}{}{by}", if by.is_empty() { "" } else { ", by " }));
            self.rest(&mut tombstone, SUB_ROW);
        }
    }

    /// The action for the reader's territory comes first. The owner's own follows if it differs.
    fn action(&mut self, mut shown: pb::ActionSection, mut own: pb::ActionSection) {
        let effects = take(&mut own.local_effects);
        let differs = own != shown;
        self.action_rows("ACTION", &mut shown);
        if differs {
            self.action_rows("requested", &mut own);
        }
        for mut effect in effects {
            if effect.withdrawn_at.is_some() {
                self.row("withdrawn effect", &inline(&mut effect));
                continue;
            }
            let place = code(&effect.jurisdiction.take()).unwrap_or_else(|| "here".to_owned());
            let action = loud(&effect.action.take()).unwrap_or_default();
            self.row_with("effect", format!("{place}: {action} ({})", take(&mut effect.legal_basis)), &mut effect);
        }
    }

    fn action_rows(&mut self, label: &str, section: &mut pb::ActionSection) {
        let words = text(&section.texts).unwrap_or_default().to_owned();
        section.texts.retain(|text| text.language != "en" || text.text != words);
        self.row(label, &joined([loud(&section.action.take()).unwrap_or_default(), words], ": "));
        self.rest(section, SUB_ROW);
    }

    fn subject(&mut self, mut section: pb::IdentitySection) {
        let markers = take(&mut section.markers).into_iter().map(|mut marker| {
            let words = loud(&marker.marker.take()).unwrap_or_default();
            match inline(&mut marker) {
                rest if rest.is_empty() => words,
                rest => format!("{words} ({rest})"),
            }
        });
        self.row("WARNING", &joined(markers, ", "));
        for mut role in take(&mut section.roles) {
            self.row("role", &inline(&mut role));
        }
        for identity in take(&mut section.identities) {
            self.identity("identity", identity);
        }
        for mut organisation in take(&mut section.organisations) {
            self.row("organisation", &names(&mut organisation.names));
            self.rest(&mut organisation, SUB_ROW);
        }
        self.rest(&mut section, ROW);
    }

    fn identity(&mut self, label: &str, mut identity: pb::Identity) {
        let kind = code(&identity.kind.take()).unwrap_or_else(|| "identity".to_owned());
        let mut words = vec![format!("{kind}: {}", names(&mut identity.names))];
        words.extend(take(&mut identity.birth_dates).iter_mut().map(|born| format!("born {}", describe(born))));
        words.extend(code(&identity.gender.take()));
        if !identity.nationalities.is_empty() {
            words.push(format!("nationality {}", joined(take(&mut identity.nationalities).iter().map(country), ", ")));
        }
        words.extend(identity.height_cm.take().map(|height| format!("{height} cm")));
        self.row(label, &words.join(", "));
        self.rest(&mut identity, SUB_ROW);
    }
}

/// All names in short. Forms that hold more than the short form shows stay in `forms`.
fn names(forms: &mut Vec<pb::NameForm>) -> String {
    let short = joined(forms.iter().map(name), " / ");
    let is_plain = |part: &pb::NamePart| matches!(code(&part.kind).as_deref(), Some("forename" | "surname"));
    forms.retain(|form| {
        let shown = match form.parts.is_empty() {
            true => pb::NameForm { full_text: form.full_text.clone(), ..Default::default() },
            false => pb::NameForm { parts: form.parts.clone(), ..Default::default() },
        };
        *form != shown || !form.parts.iter().all(is_plain)
    });
    short
}

fn object_words(mut object: pb::Object) -> String {
    let class = code(&object.class.take()).unwrap_or_else(|| "object".to_owned());
    let kind = joined([class, code(&object.status.take()).unwrap_or_default()], ", ");
    // The class already names the kind of detail, so its label is dropped.
    let detail = rows(&mut pb::Object { detail: object.detail.take(), ..Default::default() });
    format!("{kind}: {}", joined(detail.into_iter().map(|(_, text)| text).chain([inline(&mut object)]), ", "))
}
