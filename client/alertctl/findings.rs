//! The findings of second checks, for `alertctl finding`, `hit list` and the console.

use alert_client::{
    AlertClient, Error, StreamExt, pb,
    present::{self, Compared, one_line},
};

/// The open findings, if `inbox` counts any. So neither a partner nor a node of release 0.5.0 is asked.
pub async fn open(client: &AlertClient, inbox: &pb::Inbox, limit: usize) -> Result<pb::ListFindingsResponse, Error> {
    let limit = if inbox.open_findings == 0 { 0 } else { limit };
    client.collect_pages(pb::ListFindingsRequest::default(), limit).await
}

/// One finding, with at least its first `searches_max` searches. `None` if the caller sees no such finding.
pub async fn one(client: &AlertClient, id: &str, searches_max: usize) -> Result<Option<pb::Finding>, Error> {
    let mut pages = client.pages(pb::ListFindingsRequest { finding_id: id.into(), ..Default::default() });
    let mut all = None::<pb::Finding>;
    while all.as_ref().is_none_or(|it| it.searches.len() < searches_max)
        && let Some(page) = pages.next().await.transpose()?
    {
        for finding in page.findings {
            match &mut all {
                Some(all) => all.searches.extend(finding.searches),
                None => all = Some(finding),
            }
        }
    }
    Ok(all)
}

fn time(time: &Option<prost_types::Timestamp>) -> String {
    time.as_ref().map_or("unknown".into(), present::time)
}

fn value(code: &Option<pb::Code>) -> String {
    code.clone().unwrap_or_default().value
}

/// What was wrong with the answer.
fn what(finding: &pb::Finding) -> String {
    match finding.doubt.as_str() {
        "" => present::differences(&finding.differences, Compared::Finding),
        _ => "not fully checked".to_owned(),
    }
}

fn search_count(finding: &pb::Finding) -> String {
    if finding.search_count == 0 { "unknown".to_owned() } else { finding.search_count.to_string() }
}

pub const HEAD: [&str; 8] = ["Finding", "State", "What", "Alert", "Node", "Last search", "Searches", "Query or doubt"];

/// The cells under [`HEAD`].
pub fn row(finding: &pb::Finding) -> [String; 8] {
    let pb::Finding { id, alert_id, node, query, doubt, .. } = finding.clone();
    let state = if finding.closed_at.is_some() { "closed" } else { "OPEN" }.to_owned();
    [id, state, what(finding), alert_id, node, time(&finding.until), search_count(finding), query + &doubt]
}

/// Everything but its searches.
pub fn facts(finding: &pb::Finding) -> [(&'static str, String); 13] {
    let it = finding.clone();
    let alert = if it.alert_id.is_empty() { String::new() } else { format!("{} version {}", it.alert_id, it.version) };
    let owner = format!("{} {}", it.owner.unwrap_or_default().code, value(&it.owner_authority));
    let closed = it.closed_at.map(|at| format!("{} by {}", present::time(&at), it.closed_by));
    [
        ("finding", it.id),
        ("what", what(finding)),
        ("doubt", it.doubt),
        ("alert", if it.is_covert { format!("{alert}, COVERT") } else { alert }),
        ("owner", owner.trim().to_owned()),
        ("query", it.query),
        ("searched by", value(&it.authority)),
        ("node", if it.site.is_empty() { it.node } else { format!("{} in {}", it.node, it.site) }),
        ("period", format!("{} to {}", time(&it.from), time(&it.until))),
        ("searches", search_count(finding)),
        ("opened", time(&it.reported_at)),
        ("closed", closed.unwrap_or_default()),
        ("note", it.closing_note),
    ]
}

pub const SEARCH_HEAD: [&str; 6] = ["When", "Authority", "Officer", "Search", "Key", "Receipt"];

/// The cells under [`SEARCH_HEAD`].
pub fn search_row(search: &pb::CheckedSearch) -> [String; 6] {
    let pb::CheckedSearch { search_id, receipt, at, authority, officer, key } = search.clone();
    [time(&at), value(&authority), officer, search_id, key, receipt]
}

/// A table for a terminal.
pub fn table<const N: usize>(head: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let head = head.map(str::to_uppercase);
    crate::output::table(head.each_ref().map(String::as_str), rows)
}

/// The end of `hit list`; empty if no finding is open. A failure must not hide the hits.
pub async fn below_hits(client: &AlertClient, inbox: &pb::Inbox, limit: usize) -> String {
    let list = match open(client, inbox, limit).await {
        Ok(found) if found.findings.is_empty() => return String::new(),
        Ok(found) => table(HEAD, found.findings.iter().map(row)),
        Err(error) => format!("They could not be listed: {}", one_line(&error.to_string())),
    };
    format!("\n\nOPEN FINDINGS of second checks: {}; see: alertctl finding --help\n{list}", inbox.open_findings)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_says_what_was_wrong_and_never_counts_lost_searches_as_none() {
        let differences = vec![pb::AnswerDifference::Gone.into(), pb::AnswerDifference::OtherAction.into(), 99];
        let shown = row(&pb::Finding { differences, search_count: 3, ..Default::default() });
        assert_eq!([&shown[2], &shown[6]], ["wrongly shown, shown with another action, shown differently", "3"]);
        let doubt = row(&pb::Finding { doubt: "its records are lost".into(), ..Default::default() });
        assert_eq!([&doubt[2], &doubt[6], &doubt[7]], ["not fully checked", "unknown", "its records are lost"]);
    }
}
