//! Lists of hits for `alertctl hit` and the console.

use std::collections::HashSet;

use alert_client::{AlertClient, Error, pb, state::HitNotice};

/// The hits that wait for either side, most urgent first.
pub async fn waiting(client: &AlertClient, limit: usize) -> Result<pb::Inbox, Error> {
    client.named_inbox(pb::GetInboxRequest { limit: limit as u32, ..Default::default() }).await
}

/// Appends an entry for each of `hits` that `entries` lacks, in their order.
pub async fn append(client: &AlertClient, entries: &mut Vec<pb::InboxEntry>, hits: &[pb::Hit]) -> Result<(), Error> {
    let known: HashSet<_> = self::hits(entries).into_iter().map(|hit| hit.id).collect();
    entries.extend(client.inbox_entries(&Vec::from_iter(hits.iter().filter(|hit| !known.contains(&hit.id)))).await?);
    Ok(())
}

/// The ids of `notices`, with spaces between them.
pub fn ids(notices: &[HitNotice]) -> String {
    Vec::from_iter(notices.iter().map(|it| it.id.to_string())).join(" ")
}

pub fn hits(entries: &[pb::InboxEntry]) -> Vec<pb::Hit> {
    entries.iter().filter_map(|entry| entry.hit.clone()).collect()
}
