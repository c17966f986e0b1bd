//! Finds out whether a bucket's deletions are final. Otherwise it keeps erased data.
//!
//! A probe is an object that is written and deleted. Its note stays until nothing of it is left, so the test goes on
//! across restarts and nodes.

use object_store::{GetOptions, ObjectStoreExt};

use crate::{Error, Store, limits::DAY_MS};

const PROBES: &str = "probes";

/// What became of a probe. Times are in milliseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Deletion {
    Final,
    /// The store does not delete an object that was written at this time, as under a retention policy.
    Refused {
        written_ms: u64,
    },
    /// The store has an object that was deleted at `deleted_ms`, as an old version or after a soft delete. It keeps that
    /// at least until `until_ms`.
    Kept {
        deleted_ms: u64,
        until_ms: u64,
    },
}

/// The time of a probe's deletion, and its version; empty if the bucket has no versions.
type Note = (u64, String);

impl Store {
    /// Takes the oldest unfinished probe a step further, or else begins a new one.
    pub async fn probe_deletion(&self, now_ms: u64) -> Result<Deletion, Error> {
        let names = self.list(PROBES).await?;
        for note in names.iter().filter(|name| name.ends_with(".json")) {
            let Some((deleted_ms, version)) = self.get_json::<Note>(note).await? else { continue };
            match self.remains_of(note.trim_end_matches(".json"), version, deleted_ms, now_ms).await? {
                // A store that refuses this keeps only the note, for a time.
                Deletion::Final => drop(self.delete(vec![note.clone()]).await),
                kept => return Ok(kept),
            }
        }
        let written = |name: &String| name.strip_prefix(PROBES)?.strip_prefix('/')?.parse().ok();
        let (written_ms, version) = match self.earlier_probe(names.iter().find_map(written)).await? {
            Some(earlier) => earlier,
            None => {
                let probe = format!("{PROBES}/{now_ms}");
                let put = self.objects.put(&probe.as_str().into(), "probe".into()).await;
                (now_ms, put.map_err(|error| self.failed("write", &probe, &error))?.version)
            }
        };
        let probe = format!("{PROBES}/{written_ms}");
        let version = version.filter(|it| it != "null").unwrap_or_default();
        if self.delete(vec![probe.clone()]).await.is_err() {
            return Ok(Deletion::Refused { written_ms });
        }
        let remains = self.remains_of(&probe, version.clone(), now_ms, now_ms).await?;
        if remains != Deletion::Final {
            self.put_json(&format!("{probe}.json"), &(now_ms, version)).await?;
        }
        Ok(remains)
    }

    /// The time and version of a listed probe, unless another node has deleted it since.
    async fn earlier_probe(&self, written_ms: Option<u64>) -> Result<Option<(u64, Option<String>)>, Error> {
        let Some(written_ms) = written_ms else { return Ok(None) };
        let probe = format!("{PROBES}/{written_ms}");
        match self.objects.get(&probe.as_str().into()).await {
            Ok(found) => Ok(Some((written_ms, found.meta.version))),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(self.failed("read", &probe, &error)),
        }
    }

    async fn remains_of(&self, probe: &str, version: String, deleted_ms: u64, now_ms: u64) -> Result<Deletion, Error> {
        let kept =
            |days: u64| Deletion::Kept { deleted_ms, until_ms: now_ms.saturating_add(days.saturating_mul(DAY_MS)) };
        if let Some(container) = &self.container {
            let days = container.days_kept(probe, !version.is_empty()).await;
            let days = days.map_err(|error| self.failed("list the deleted", probe, &error))?;
            return Ok(days.map_or(Deletion::Final, kept));
        }
        if version.is_empty() {
            return Ok(Deletion::Final);
        }
        match self.objects.get_opts(&probe.into(), GetOptions { version: Some(version), ..Default::default() }).await {
            Ok(_) => Ok(kept(0)),
            Err(object_store::Error::NotFound { .. }) => Ok(Deletion::Final),
            Err(error) => Err(self.failed("read the deleted version of", probe, &error)),
        }
    }
}
