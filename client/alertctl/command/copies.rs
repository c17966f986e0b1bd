//! `alertctl agreement copies`: the copies that a partner holds.

use alert_client::{pb, present};
use clap::Args;

use crate::{
    App,
    exit::{Exit, Failure},
    output::table,
};

/// Arguments of `agreement copies`.
#[derive(Args)]
pub struct Copies {
    /// The agreement's id.
    id: String,
    /// Record that this copy is purged, if the partner states so by letter.
    #[arg(long, value_name = "COPY", requires_all = ["statement", "stated_by"])]
    purged: Option<String>,
    /// The partner's statement.
    #[arg(long, requires = "purged")]
    statement: Option<String>,
    /// The author of the statement.
    #[arg(long, requires = "purged")]
    stated_by: Option<String>,
}

pub async fn run(
    app: &App,
    Copies { id: agreement_id, purged, statement, stated_by }: Copies,
) -> Result<Exit, Failure> {
    let response = match (purged, statement, stated_by) {
        (Some(copy), Some(statement), Some(stated_by)) => {
            let proof = Some(pb::PurgeProof { statement, stated_by, ..Default::default() });
            app.client
                .confirm_copy_purge(pb::ConfirmCopyPurgeRequest { context: None, copy, proof, agreement_id })
                .await?
        }
        _ => app.client.copies(pb::ListCopiesRequest { agreement_id, ..Default::default() }).await?,
    };
    app.output.message(&response, text)?;
    Ok(Exit::Ok)
}

pub fn text(response: &pb::CopiesResponse) -> String {
    let time = |time: &Option<prost_types::Timestamp>| time.as_ref().map(present::time).unwrap_or_default();
    let rows = response.copies.iter().map(|copy| {
        let state = match (&copy.proof, &copy.order) {
            (Some(proof), _) => format!("purged {} by {}", time(&proof.stated_at), proof.stated_by),
            (None, Some(order)) if order.is_overdue => "purge OVERDUE".to_owned(),
            (None, Some(order)) => format!("purge awaited by {}", time(&order.proof_due_at)),
            (None, None) => "held".to_owned(),
        };
        [copy.name.clone(), time(&copy.registered_at), state]
    });
    table(["REGISTERED COPY", "SINCE", "STATE"], rows)
}
