//! What one audit record says was asked and done.

use prost::Message;
use serde_json::Value;

use crate::{json, pb, present};

/// An audit record in words. The texts are the callers' own, so escape them for display.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AuditSummary {
    /// Each value of the request, such as "birth date 1974-08-12". Of a list, only the queries that were sought.
    pub asked: Vec<String>,
    /// The number of queries in a list, and how many of them were sought. `None` for any other request.
    pub queries: Option<(usize, usize)>,
    /// The alerts that it created.
    pub added: usize,
    /// The alerts that it updated.
    pub changed: usize,
    /// The alerts that it cancelled.
    pub cancelled: usize,
    /// The sync that it completed, such as "a sync of UK: 31 entries, 1 rejected".
    pub sync: Option<String>,
    /// The source of the sync whose last step it is. That sync need not be complete.
    pub ended_sync_of: Option<String>,
}

/// The writes of several audit records.
#[derive(Debug, Clone, Default)]
pub struct AuditTotals {
    /// Only its counts are set.
    written: AuditSummary,
    syncs: Vec<String>,
    /// The sources of the completed syncs that have yet to end.
    completed: Vec<String>,
}

impl AuditTotals {
    /// Adds the next record, in the order of time.
    pub fn add(&mut self, record: &pb::AuditRecord) {
        let is_sync = record.operation.starts_with("put-source");
        if !is_sync && record.disclosed.iter().all(|it| it.what != "change") {
            return;
        }
        let (summary, at) = (AuditSummary::of(record, "", |_| false), record.at.as_ref().map(present::time));
        self.written.added += summary.added;
        self.written.changed += summary.changed;
        self.written.cancelled += summary.cancelled;
        let at = at.unwrap_or_default();
        if let Some(sync) = summary.sync {
            self.syncs.push(format!("{at}: completed {sync}"));
            self.completed.extend(json::asked(record).and_then(|it| Some(it["source"].as_str()?.to_owned())));
        } else if let Some(source) = summary.ended_sync_of
            && self.completed.extract_if(.., |it| *it == source).count() == 0
        {
            self.syncs.push(format!("{at}: ended a sync of {source} that was partial, or did not complete"));
        }
    }

    /// The counts, such as "Alerts: 30 added, 2 cancelled", and then a line for each sync. Escape them for display.
    pub fn lines(&self) -> Vec<String> {
        let counts = Some(self.written.counts()).filter(|it| !it.is_empty()).map(|it| format!("Alerts: {it}"));
        counts.into_iter().chain(self.syncs.iter().cloned()).collect()
    }
}

impl AuditSummary {
    /// `alert_id` is left out of the request, unless it is empty. If `is_sought` selects no query of a list, all count.
    pub fn of(record: &pb::AuditRecord, alert_id: &str, is_sought: impl Fn(&pb::Query) -> bool) -> Self {
        let (mut summary, mut request) = (Self::default(), json::asked(record).unwrap_or_default());
        if let Some(queries) = request.get_mut("queries").and_then(Value::as_array_mut) {
            // Every request with a list has its queries in the same field.
            let list = pb::SearchBatchRequest::decode(&record.asked[..]).unwrap_or_default().queries;
            let sought = Vec::from_iter(list.iter().map(|it| it.query.as_ref().is_some_and(&is_sought)));
            let count = sought.iter().filter(|it| **it).count();
            summary.queries = Some((queries.len(), count));
            let mut sought = sought.into_iter();
            queries.retain(|_| sought.next() != Some(false) || count == 0);
        }
        // The other lines of an import are about other alerts.
        if alert_id.is_empty() || record.operation != "import" {
            in_words("", &request, alert_id, &mut summary.asked);
        }
        if record.outcome != "Ok" {
            return summary;
        }
        let is_meant = |it: &&pb::AuditDisclosure| alert_id.is_empty() || it.alert_id.eq_ignore_ascii_case(alert_id);
        let written = record.disclosed.iter().filter(|it| it.what == "change").filter(is_meant);
        match record.operation.as_str() {
            "cancel" => summary.cancelled = written.count(),
            "import" | "create" | "update" => {
                summary.added = written.clone().filter(|it| it.version == 1).count();
                summary.changed = written.count() - summary.added;
            }
            _ => {}
        }
        if request["step"]["hasEnded"] == true {
            summary.ended_sync_of = request["source"].as_str().map(str::to_owned);
        }
        if record.operation.starts_with("put-source") && request["sync"].is_object() {
            let [entries, rejected] = ["entries", "rejected"].map(|it| request["sync"][it].as_str().unwrap_or("0"));
            let source = request["source"].as_str().unwrap_or_default();
            summary.sync = Some(format!("a sync of {source}: {entries} entries, {rejected} rejected"));
        }
        summary
    }

    /// The counts in one phrase, such as "30 added, 2 changed". Empty for an ordinary single request.
    pub fn counts(&self) -> String {
        let queries = self.queries.map(|(all, sought)| match sought {
            0 => format!("{all} in the list"),
            _ if sought == all => format!("{all} in the list"),
            _ => format!("{sought} sought of {all} in the list (a candidate may be that of any of the {all})"),
        });
        let written = [(self.added, "added"), (self.changed, "changed"), (self.cancelled, "cancelled")]
            .into_iter()
            .filter(|(count, _)| *count > 0);
        let written = written.map(|(count, verb)| format!("{count} {verb}"));
        let sync = self.sync.as_ref().map(|it| format!("completed {it}"));
        Vec::from_iter(queries.into_iter().chain(written).chain(sync)).join(", ")
    }
}

/// Adds each value of a request after the name of its field, such as "birth date 1974-08-12". Leaves out paging,
/// freshness and the alert that the whole answer is about.
fn in_words(field: &str, value: &Value, alert_id: &str, words: &mut Vec<String>) {
    let mut add = |text: &str| {
        let spaced = |letter: char| letter.is_uppercase().then_some(' ').into_iter().chain(letter.to_lowercase());
        words.push(format!("{} {text}", String::from_iter(field.chars().flat_map(spaced))));
    };
    match value {
        _ if ["read", "pageSize", "pageToken", "token", "list"].contains(&field) => {}
        Value::Null => {}
        Value::String(text) if text == alert_id => {}
        Value::String(text) => add(text),
        Value::Bool(_) | Value::Number(_) => add(&value.to_string()),
        Value::Array(values) => values.iter().for_each(|value| in_words(field, value, alert_id, words)),
        Value::Object(fields) if fields.contains_key("year") => {
            let [year, month, day] = ["year", "month", "day"].map(|part| value[part].as_u64().map(|it| it as _));
            add(&present::date(year, month, day));
        }
        Value::Object(fields) => fields.iter().for_each(|(name, value)| {
            // A code and a country are named by the field that holds them.
            in_words(if name == "value" || name == "code" { field } else { name }, value, alert_id, words);
        }),
    }
}
