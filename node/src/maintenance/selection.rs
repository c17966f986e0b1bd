//! Chooses the backup and the log that `alertd restore --identity` uses. It writes nothing.

use std::{
    collections::{BTreeMap, BTreeSet},
    str::FromStr,
    time::Duration,
};

use alert_backup::{Catalogue, Error, Identities, Index, Owner, Position, Signed, SigningKey, Store};
use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use alert_runtime::seam::{Clock, SystemClock};
use alert_storage::{backup::MANIFEST, checkpoint::Manifest};
use tokio::time::{Instant, sleep_until};

use super::{log_shipping, s3_options, staging::Options};

/// A cluster that has not written for this long, by this machine's clock, is not waited for.
const SILENT_AFTER: Duration = Duration::from_secs(600);

pub(super) const MAY_COME_BACK: &str =
    "alerts erased since would come back; pass --erased-may-come-back to accept that";

/// Where the replay of the log ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Until {
    End,
    /// Milliseconds since 1970.
    Time(u64),
}

impl FromStr for Until {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let time = text.parse::<jiff::Timestamp>().ok().and_then(|time| time.as_millisecond().try_into().ok());
        let until = time.map(Self::Time).or((text == "end").then_some(Self::End));
        until.ok_or_else(|| "expected 'end', or a time with its zone, such as 2026-08-04T09:30:00Z".into())
    }
}

/// Which backups a restore trusts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Signatures {
    /// Only those that are signed with this node's token key.
    #[default]
    Require,
    /// All.
    Ignore,
}

/// A store, and the backup to restore from it.
pub struct Selection {
    pub(super) store: Store,
    pub(super) identities: Identities,
    /// `None` if signatures are ignored.
    pub(super) key: Option<SigningKey>,
    pub(super) catalogue: Catalogue,
    pub(super) positions: BTreeMap<u64, Position>,
    read_at: Instant,
    pub(super) index: Index,
    /// `None`: the backup is restored as it was taken.
    pub(super) until: Option<Until>,
}

impl Selection {
    /// Reads the store's indexes, and checks whose they are.
    pub async fn read(config: &NodeConfig, location: &str, options: &Options, key: SigningKey) -> Result<Self, Error> {
        let mut problems = Vec::new();
        let this = Self::survey(config, location, options, Some(key), &mut problems).await?;
        problems.into_iter().next().map_or(Ok(this), Err)
    }

    /// The same, but it goes on after a problem where it can. The result is then only fit for further checks.
    pub(crate) async fn survey(
        config: &NodeConfig,
        location: &str,
        options: &Options,
        key: Option<SigningKey>,
        problems: &mut Vec<Error>,
    ) -> Result<Self, Error> {
        let identities = Identities::read(&options.identity).map_err(|error| problems.push(error)).unwrap_or_default();
        let store = Store::open(location, &s3_options(&config.backup))?.with_notices(|it| eprintln!("alertd: {it}"));
        let (catalogue, positions, read_at) = (store.catalogue().await?, store.positions().await?, Instant::now());
        let index = match (choose(&catalogue, &positions, options), catalogue.backups.last()) {
            (Err(error), Some(newest)) => {
                problems.push(error);
                newest.clone()
            }
            (chosen, _) => chosen?.clone(),
        };
        if index.cluster_id != config.node.cluster_id {
            let (found, wanted) = (&index.cluster_id, &config.node.cluster_id);
            let message = format!("{store} belongs to cluster '{found}', but the configuration says '{wanted}'");
            problems.push(Error::Invalid(message));
        }
        // Without a signature, the backup's owner is not known.
        if options.backup.is_none()
            && !(index.signature.is_empty() && options.signatures == Signatures::Require)
            && let Ok(Some(owner)) = store.owner().await
        {
            problems.extend(owner.check(&Owner::of(&index), &store).err());
        }
        let until = options.until.or(options.backup.is_none().then_some(Until::End));
        let key = key.filter(|_| options.signatures == Signatures::Require);
        let this = Self { store, identities, key, catalogue, positions, read_at, index, until };
        problems.extend(this.check_signature(&this.index).err());
        if this.key.is_none() && this.index.signature.is_empty() {
            eprintln!("alertd: warning: backup {} is not signed, so its origin is unverified", this.index.id);
        }
        Ok(this)
    }

    pub(super) fn check_signature(&self, index: &Index) -> Result<(), Error> {
        if self.key.as_ref().is_none_or(|key| index.is_signed_by(key)) {
            return Ok(());
        }
        Err(Error::unverified(&format!("backup {}", index.id)))
    }

    /// Fails if the store can tell of no erasure after the backup.
    pub(crate) fn check_erasures(&self) -> Result<(), Error> {
        let Index { id, epoch, state_ms, .. } = &self.index;
        if self.position(*epoch).is_some() || self.catalogue.backups.iter().any(|it| it.state_ms > *state_ms) {
            return Ok(());
        }
        let unsigned = if self.positions.contains_key(epoch) { "the log's position is not signed, and " } else { "" };
        Err(Error::Invalid(format!("{unsigned}no erasure list is newer than backup {id}: {MAY_COME_BACK}")))
    }

    /// The position of `epoch`, unless it may be forged.
    pub(super) fn position(&self, epoch: u64) -> Option<&Position> {
        self.positions.get(&epoch).filter(|it| self.key.as_ref().is_none_or(|key| it.is_signed_by(key)))
    }

    /// The id and Raft address of each member that the backup or a later position names.
    pub async fn members(&self) -> Result<BTreeSet<(u64, String)>, Error> {
        let manifest = self.store.read_small(&self.index, &self.identities, MANIFEST).await?;
        let manifest = Manifest::decode(&manifest).map_err(|error| Error::Corrupt(error.to_string()))?;
        let positions = self.positions.range(self.index.epoch..).filter_map(|(epoch, _)| self.position(*epoch));
        let members = manifest.membership.membership.nodes.into_iter().map(|node| (node.id, node.raft_address));
        Ok(members.chain(positions.flat_map(|position| position.members.clone())).collect())
    }

    /// Fails if a cluster still writes to the store. This finds one that the network hides from this machine.
    pub async fn check_silence(&self) -> Result<(), Error> {
        let silent_ms = SystemClock.wall_ms().saturating_sub(SILENT_AFTER.as_millis() as u64);
        if self.positions.values().any(|position| position.written_ms > silent_ms) {
            // Long enough for another node to take over from a shipper that dies meanwhile.
            sleep_until(self.read_at + log_shipping::HEARTBEAT + 3 * log_shipping::INTERVAL).await;
        }
        match self.store.positions().await?.into_values().find(|now| self.positions.get(&now.epoch) != Some(now)) {
            Some(Position { node_id, .. }) => Err(Error::Invalid(format!(
                "node {node_id} is running, because it still writes to {}: stop every node first; nothing changed",
                self.store
            ))),
            None => Ok(()),
        }
    }
}

fn choose<'a>(
    catalogue: &'a Catalogue,
    positions: &BTreeMap<u64, Position>,
    options: &Options,
) -> Result<&'a Index, Error> {
    let newest = catalogue.select(options.backup.as_deref())?;
    if options.backup.is_none() {
        catalogue.check_one_history(positions)?;
    }
    let Some(Until::Time(until_ms)) = options.until else { return Ok(newest) };
    let until = iso_text(until_ms);
    if until_ms > SystemClock.wall_ms() {
        return Err(Error::Invalid(format!("--until {until} is in the future: check its time zone")));
    }
    let had_begun = |index: &Index| {
        positions.get(&index.epoch).is_none_or(|position| index.epoch == 1 || position.began_ms <= until_ms)
    };
    let fits = |index: &&Index| {
        index.state_ms <= until_ms && options.backup.as_ref().map_or(had_begun(index), |id| *id == index.id)
    };
    let found = catalogue.backups.iter().rfind(fits);
    found.ok_or_else(|| {
        Error::NotFound(format!("--until needs a backup from before {until}; see 'alertctl backup list'"))
    })
}
