//! Copies a backup from a node to a store. The data arrives encrypted.

use alert_backup::{Error, Index, Source, Store, Written};
use alert_base::time::iso_text;
use alert_client::{AlertClient, pb};
use futures::future::{BoxFuture, join_all};

use super::{Backup, inspect::summary};
use crate::{
    App,
    exit::{Exit, Failure},
    output::{facts, say, shortened},
};

/// A backup session on one node.
struct Session {
    client: AlertClient,
    id: String,
}

impl Source for Session {
    fn piece(&self, file: u32, piece: u32) -> BoxFuture<'_, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            let request = pb::ReadBackupRequest { session: self.id.clone(), file, piece, context: None };
            let read = self.client.read_backup(request).await;
            read.map(|response| response.encrypted).map_err(|error| {
                Error::Unavailable(format!("failed to read from the node; run the command again to resume: {error}"))
            })
        })
    }
}

/// Takes a backup, and then applies the node's retention time to the store.
pub async fn run(app: &App, arguments: Backup) -> Result<Exit, Failure> {
    let store = Store::create(arguments.to.as_deref().unwrap_or_default(), &arguments.s3.options())?.with_notices(say);
    // A store that refuses access should fail before the node does any work.
    let catalogue = store.catalogue().await?;
    let (client, begun) = begin(app, &catalogue.backups).await?;
    let session = Session { client, id: begun.session };
    let copied = copy(&session, &store).await;
    let end = pb::EndBackupRequest { session: session.id.clone(), stored: copied.is_ok(), context: None };
    // If this fails, the node releases the session when it has been idle.
    let _ = session.client.end_backup(end).await;
    let (index, written) = copied?;
    let pruned = store.prune(&index).await;

    let deleted = pruned.as_ref().map_or(0, |pruned| pruned.backups);
    let receipt = begun.answer.unwrap_or_default().receipt;
    let mut value = summary(&index);
    value["uploadedBytes"] = written.bytes.into();
    value["expiredBackups"] = deleted.into();
    value["receipt"] = receipt.clone().into();
    app.output.value(&value, || {
        facts([
            ("backup", index.id.clone()),
            ("state as of", format!("{}, revision {}", iso_text(index.state_ms), index.revision)),
            ("alerts", index.alerts.to_string()),
            ("size", format!("{} bytes, {} uploaded", index.size_bytes(), written.bytes)),
            ("recipients", index.recipients.iter().map(|key| shortened(key, 62)).collect::<Vec<_>>().join(", ")),
            ("expired", format!("{deleted} backups older than {} days", index.retention_days)),
            ("receipt", receipt),
        ])
    })?;
    if index.without_quorum {
        say("CAUTION: the backup was taken without a quorum; newer writes may be missing.");
    }
    if let Err(error) = &pruned {
        say(format_args!("the backup is stored, but deleting expired backups failed: {error}"));
    }
    Ok(if pruned.is_ok() && !index.without_quorum { Exit::Ok } else { Exit::Partial })
}

async fn copy(session: &Session, store: &Store) -> Result<(Index, Written), Failure> {
    let index = loop {
        let request = pb::AwaitBackupRequest { session: session.id.clone(), context: None };
        let index = session.client.await_backup(request).await.map_err(repeatable)?.index;
        if !index.is_empty() {
            break Index::decode("the node's response", &index)?;
        }
    };
    let written = store.write(&index, session).await?;
    Ok((index, written))
}

/// Begins the backup on `--node`, or else on the first node that accepts it. The node of the last backup comes first,
/// because only its files are in the store. Followers come before the leader, and nodes that are not ready come last.
async fn begin(app: &App, backups: &[Index]) -> Result<(AlertClient, pb::BeginBackupResponse), Failure> {
    let mut addresses = Vec::from_iter(app.client.defaults().only_node.clone());
    if addresses.is_empty() {
        let admin = app.client.admin();
        let topology = admin.topology().await?;
        let (last, leader) = (backups.last().map(|index| index.node_id), topology.leader_id);
        let rank = async |node: pb::TopologyNode| {
            let status = admin.at(&node.client_address).status().await;
            let health = (status.is_err(), !status.is_ok_and(|status| status.ready));
            (health, Some(node.node_id) != last, node.node_id == leader, node.client_address)
        };
        let mut ranked = join_all(topology.nodes.into_iter().map(rank)).await;
        ranked.sort();
        addresses.extend(ranked.into_iter().map(|(.., address)| address));
    }
    let mut first_failure = None;
    for address in addresses {
        let client = app.client.at_node(address);
        match client.begin_backup(pb::BeginBackupRequest::default()).await {
            Ok(begun) => return Ok((client, begun)),
            Err(error) => first_failure = first_failure.or(Some(repeatable(error))),
        }
    }
    let message = "none of the contacted nodes belongs to a cluster".into();
    Err(first_failure.unwrap_or(Failure { exit: Exit::Unavailable, message }))
}

/// A backup changes nothing in the cluster, so an unknown outcome only means "try again".
fn repeatable(mut error: alert_client::Error) -> Failure {
    error.maybe_applied = false;
    error.into()
}
