//! The alert filter of a list, export or watch. Every condition except expiry is evaluated on the label alone.

use std::collections::BTreeSet;

use alert_core::{
    alert::{Label, LabelId, Sight, Viewer, party::PartyKind, rules::lists, spelling},
    limits::SEARCH_BYTES_MAX,
    pb,
    state::catalogue::Selection,
};
use prost::Message;

use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        read::Reading,
        redact::{known_party, time_ms, unknown_code},
    },
};

/// `pb::AlertFilter` as sets; an empty set takes everything. Call [`Filter::resolve`] before it is applied.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    categories: BTreeSet<String>,
    object_classes: BTreeSet<String>,
    owners: BTreeSet<String>,
    states: BTreeSet<i32>,
    sources: BTreeSet<String>,
    expires_before_ms: Option<u64>,
}

impl Filter {
    /// From the contract; absent = everything.
    pub fn new(filter: Option<&pb::AlertFilter>) -> ApiResult<Self> {
        let Some(filter) = filter else { return Ok(Self::default()) };
        if filter.encoded_len() > SEARCH_BYTES_MAX {
            return Err(ApiError::field("filter", "TOO_LARGE", format!("must be at most {SEARCH_BYTES_MAX} bytes")));
        }
        Ok(Self {
            categories: values(&filter.categories),
            object_classes: values(&filter.object_classes),
            owners: filter.owners.iter().map(owner).collect::<ApiResult<_>>()?,
            states: filter.states.iter().copied().map(state).collect::<ApiResult<_>>()?,
            sources: filter.sources.iter().cloned().collect(),
            expires_before_ms: time_ms("filter.expires_before", &filter.expires_before)?,
        })
    }

    /// The filter with its codes spelt as in the lists of `reading`. Refuses a value that could only give an empty
    /// result.
    pub(crate) fn resolve(&self, api: &Api, reading: &Reading) -> ApiResult<Self> {
        self.check_rights(&reading.viewer)?;
        // Partners cannot read the code lists, so they are offered the values of their agreement.
        let granted = Self::granted(reading.agreement.as_deref());
        let resolve = |field: &str, list: &str, texts: &BTreeSet<String>, granted: &BTreeSet<String>, has: Has| {
            let list = reading.rules.list(list);
            let mut values = BTreeSet::new();
            for text in texts {
                let listed = list.and_then(|list| list.resolve(text));
                let is_open = list.is_none_or(|list| !list.is_closed());
                let is_granted = || granted.iter().any(|value| value.eq_ignore_ascii_case(text));
                if listed.is_none() && !(is_open && (is_granted() || is_in_use(api, reading, text, has)?)) {
                    let allowed = match list {
                        Some(list) if granted.is_empty() => list.allowed(text),
                        _ => spelling::allowed(text, &granted.iter().map(String::as_str).collect::<Vec<_>>()),
                    };
                    return Err(unknown_code(&format!("filter.{field}"), format!("unknown value; {allowed}")));
                }
                values.insert(listed.unwrap_or(text).to_owned());
            }
            Ok(values)
        };
        let Self { categories, object_classes: classes, sources, .. } = self;
        Ok(Self {
            categories: resolve("categories", lists::CATEGORY, categories, &granted.categories, has_category)?,
            object_classes: resolve(
                "object_classes",
                lists::OBJECT_CLASS,
                classes,
                &granted.object_classes,
                has_class,
            )?,
            sources: resolve("sources", lists::SOURCE_SYSTEM, sources, &granted.sources, has_source)?,
            ..self.clone()
        })
    }

    fn granted(agreement: Option<&pb::Agreement>) -> Self {
        let Some(agreement) = agreement else { return Self::default() };
        Self {
            categories: values(&agreement.categories),
            object_classes: values(&agreement.object_classes),
            sources: agreement.sources.iter().cloned().collect(),
            ..Self::default()
        }
    }

    /// Refuses to sort alerts by what the viewer is not shown of them: which ones it got would say it all the same.
    fn check_rights(&self, viewer: &Viewer) -> ApiResult<()> {
        let sees_objects = viewer.agreement().is_none_or(|agreement| agreement.record_field("objects"));
        if sees_objects || self.object_classes.is_empty() {
            return Ok(());
        }
        let message = "the agreement does not allow reading an alert's objects or filtering by them";
        Err(ApiError::field("filter.object_classes", "INVALID", message))
    }

    /// True when it looks at more than the label.
    pub(crate) fn needs_record(&self) -> bool {
        self.expires_before_ms.is_some()
    }

    /// What the label says.
    pub fn takes(&self, label: &Label) -> bool {
        let any =
            |values: &BTreeSet<String>, has: Has| values.is_empty() || values.iter().any(|value| has(label, value));
        any(&self.categories, has_category)
            && any(&self.sources, has_source)
            && any(&self.object_classes, has_class)
            && (self.owners.is_empty() || self.owners.contains(&label.owner_party))
            && (self.states.is_empty() || self.states.contains(&label.state))
    }

    /// The alerts that it takes among those with these labels.
    pub(crate) fn selection(&self, labels: Vec<LabelId>) -> Selection {
        Selection::new(labels, self.expires_before_ms)
    }
}

/// Whether a label has a value. Case is ignored, because a record may hold a value of an open list in any spelling.
type Has = fn(&Label, &str) -> bool;

fn has_category(label: &Label, value: &str) -> bool {
    label.category.eq_ignore_ascii_case(value)
}

fn has_class(label: &Label, value: &str) -> bool {
    label.object_classes.iter().any(|class| class.eq_ignore_ascii_case(value))
}

fn has_source(label: &Label, value: &str) -> bool {
    label.source.eq_ignore_ascii_case(value)
}

/// True if an alert visible to the viewer has or had this value. Hidden alerts do not count, or a refusal would reveal
/// them.
fn is_in_use(api: &Api, reading: &Reading, value: &str, has: Has) -> ApiResult<bool> {
    let labels = api.labels(reading);
    for id in 0..reading.handle.meta.next_label {
        let label = labels.get(id)?;
        if has(&label, value) && reading.viewer.sight(&label) != Sight::Hidden {
            return Ok(true);
        }
    }
    Ok(false)
}

fn values(codes: &[pb::Code]) -> BTreeSet<String> {
    codes.iter().map(|code| code.value.clone()).collect()
}

fn owner(party: &pb::Party) -> ApiResult<String> {
    let entry = known_party("filter.owners", &party.code)?;
    if matches!(entry.kind, PartyKind::Jurisdiction | PartyKind::Special | PartyKind::Withdrawn) {
        let example = if entry.state == entry.code { String::new() } else { format!(", such as {}", entry.state) };
        let message = format!("{} cannot own alerts; give a current state or organisation{example}", entry.name());
        return Err(unknown_code("filter.owners", message));
    }
    Ok(entry.code.into())
}

fn state(number: i32) -> ApiResult<i32> {
    if number > 0 && pb::AlertState::try_from(number).is_ok() {
        return Ok(number);
    }
    let states = (1..).map_while(|number| pb::AlertState::try_from(number).ok());
    let names: Vec<&str> = states.map(|state| state.as_str_name()).collect();
    Err(unknown_code("filter.states", format!("unknown value; {}", spelling::allowed("", &names))))
}
