//! `who-saw`, `asked` and `receipt`: queries of the nodes' logs and of archives.

use alert_base::{
    audit::merge_attempts,
    time::{field_ms, iso_text},
};
use alert_client::{Paged, StreamExt, json, pb};

use super::{addresses, coverage::Coverage};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{Output, shortened, table},
};

/// Most characters of a request in a table.
const ASKED_CHARACTERS_MAX: usize = 160;

/// Asks every node for its own records, page by page. A node that does not answer is a gap in the coverage, unless none
/// answers.
pub async fn ask_nodes(
    app: &App,
    coverage: &mut Coverage,
    request: impl Paged<Page = pb::AuditRecords>,
) -> Result<Vec<pb::AuditRecord>, Failure> {
    let (mut found, mut unheard) = (Vec::new(), Vec::new());
    let addresses = addresses(app).await?;
    let count = addresses.len();
    for address in addresses {
        let mut pages = app.client.at_node(&address).pages(request.clone());
        while let Some(page) = pages.next().await {
            match page {
                Ok(page) => {
                    found.extend(page.records);
                    coverage.add_node(app, page.coverage);
                }
                Err(error) => unheard.push((address.clone(), Failure::from(error))),
            }
        }
    }
    if unheard.len() == count
        && let Some((_, failure)) = unheard.pop()
    {
        return Err(failure);
    }
    for (address, failure) in unheard {
        coverage.add_unreachable(&address, &failure.message);
    }
    Ok(found)
}

/// Prints one record for each question, with what was asked in words, and then the coverage.
pub fn print(output: Output, records: Vec<pb::AuditRecord>, coverage: &Coverage) -> Result<Exit, Failure> {
    let found = pb::AuditRecords { records: merge_attempts(records), ..Default::default() };
    let questions: Vec<_> = found.records.iter().map(json::asked).collect();
    let mut value = json::to_value(&found);
    let told = value.get_mut("records").and_then(|records| records.as_array_mut());
    for (record, question) in told.into_iter().flatten().zip(&questions) {
        record["question"] = question.clone().unwrap_or_default();
    }
    coverage.add_to(&mut value);
    output.value(&value, || {
        let rows = found.records.iter().zip(&questions).map(|(record, question)| {
            let caller = record.caller.clone().unwrap_or_default();
            let context = record.context.clone().unwrap_or_default();
            [
                field_ms(&record.at).map(iso_text).unwrap_or_default(),
                record.receipt.clone(),
                format!("{}/{}/{}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
                context.officer_ref,
                [context.purpose.unwrap_or_default().value, context.justification].join(" ").trim_end().to_owned(),
                record.operation.clone(),
                record.outcome.clone(),
                record.disclosed.len().to_string(),
                record.attempts.len().to_string(),
                question
                    .as_ref()
                    .map(|question| shortened(&question.to_string(), ASKED_CHARACTERS_MAX))
                    .unwrap_or_default(),
            ]
        });
        let head =
            ["WHEN", "RECEIPT", "CALLER", "OFFICER", "WHY", "OPERATION", "OUTCOME", "DISCLOSED", "ATTEMPTS", "ASKED"];
        table(head, rows)
    })?;
    Ok(coverage.report(output))
}
