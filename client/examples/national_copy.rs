//! A partner's national copy of the alerts under its agreement. An export fills it, and the feed keeps it current.
//!
//! ```text
//! make demo KEEP=1 PERSONS=1000 OBJECTS=2000
//! cargo run --release -p alert-client --example national_copy -- /tmp/alertstore-XXXX/client-partner-fr.toml
//! ```
//!
//! To see changes arrive, run `--example import` or `alertctl cancel` in another terminal. If you kill nodes or
//! transfer leadership, no change is missed or repeated. An optional second argument is the run time in seconds.
//!
//! The library runs the loop. This program supplies the storage, which a national system would keep in its database.

use std::{collections::BTreeMap, convert::Infallible, env, path::Path, time::Duration};

use alert_client::{
    AlertClient, ClientConfig, Config,
    copy::{CopyError, End, NationalCopy, Status, Storage},
    pb,
    prost::Message,
};
use anyhow::{Context, bail};

#[derive(Default)]
struct Memory {
    records: BTreeMap<String, pb::AlertRecord>,
    status: Status,
    /// The open transaction. `None` deletes an alert.
    changes: BTreeMap<String, Option<pb::AlertRecord>>,
}

impl Storage for Memory {
    type Error = Infallible;

    async fn status(&mut self) -> Result<Status, Infallible> {
        Ok(self.status.clone())
    }

    async fn begin(&mut self) -> Result<(), Infallible> {
        Ok(())
    }

    async fn put(&mut self, id: &str, record: &pb::AlertRecord) -> Result<(), Infallible> {
        self.changes.insert(id.to_owned(), Some(record.clone()));
        Ok(())
    }

    async fn remove(&mut self, id: &str) -> Result<(), Infallible> {
        self.changes.insert(id.to_owned(), None);
        Ok(())
    }

    async fn clear(&mut self) -> Result<(), Infallible> {
        self.changes = self.records.keys().map(|id| (id.clone(), None)).collect();
        Ok(())
    }

    async fn commit(&mut self, status: &Status) -> Result<(), Infallible> {
        let count = self.changes.len();
        while let Some((id, change)) = self.changes.pop_first() {
            match change {
                Some(record) => self.records.insert(id, record),
                None => self.records.remove(&id),
            };
        }
        self.status = status.clone();
        if count > 0 {
            let (alerts, hash) = self.digest().await?;
            println!("{count} changes: {alerts} alerts, hash {}", &hash[..16]);
        }
        Ok(())
    }

    async fn rollback(&mut self) -> Result<(), Infallible> {
        self.changes.clear();
        Ok(())
    }

    async fn digest(&mut self) -> Result<(u64, String), Infallible> {
        let mut hasher = blake3::Hasher::new();
        for record in self.records.values() {
            hasher.update(&record.encode_to_vec());
        }
        Ok((self.records.len() as u64, hasher.finalize().to_string()))
    }

    async fn scrub(&mut self) -> Result<Option<String>, Infallible> {
        Ok(Some("The alerts were held in memory only, and are deleted.".to_owned()))
    }
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let mut arguments = env::args().skip(1);
    let config = arguments.next().context("usage: national_copy CLIENT.toml [SECONDS]")?;
    let seconds: Option<u64> = arguments.next().map(|text| text.parse()).transpose()?;
    let client = AlertClient::builder().config(&ClientConfig::load(Path::new(&config))?).build()?;

    let over = async {
        match seconds {
            Some(seconds) => tokio::time::sleep(Duration::from_secs(seconds)).await,
            None => std::future::pending().await,
        }
    };
    tokio::select! {
        kept = tokio::spawn(keep(client)) => kept?,
        () = over => Ok(()),
        _ = tokio::signal::ctrl_c() => Ok(()),
    }
}

/// Keeps a copy for as long as there is an agreement to keep it under.
async fn keep(client: AlertClient) -> anyhow::Result<()> {
    let mut copy = NationalCopy::new(client, Memory::default()).on_event(|event| println!("{event}"));
    match copy.follow().await {
        Ok(End::Purged(count)) => println!("the agreement has ended, and {count} alerts are purged"),
        Ok(_) => {}
        Err(CopyError::NotInForce(error)) => bail!(
            "the agreement is suspended, ended or outside its validity ({error}). This copy ({} alerts) may not be \
             used now",
            copy.storage().records.len()
        ),
        Err(error) => return Err(error.into()),
    }
    Ok(())
}
