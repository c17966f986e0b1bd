//! Finds out whether a bucket keeps deleted objects, which may hold erased data. It deletes a probe, and later asks for
//! that version.

use object_store::{GetOptions, ObjectStoreExt};

use crate::{Error, Store};

const PROBES: &str = "probes";

impl Store {
    /// The time at which a probe was deleted that the bucket still returns; `None` if it keeps no deleted objects.
    pub async fn keeps_deleted_since(&self, now_ms: u64) -> Result<Option<u64>, Error> {
        let mut notes = self.list(PROBES).await?;
        notes.retain(|name| name.ends_with(".json"));
        for note in notes {
            let Some((at_ms, version)) = self.get_json::<(u64, String)>(&note).await? else { continue };
            let (probe, version) = (note.trim_end_matches(".json"), Some(version));
            match self.objects.get_opts(&probe.into(), GetOptions { version, ..Default::default() }).await {
                Ok(_) => return Ok(Some(at_ms)),
                Err(object_store::Error::NotFound { .. }) => self.delete(vec![note]).await?,
                Err(error) => return Err(self.failed("read the deleted version of", probe, &error)),
            }
        }
        let probe = format!("{PROBES}/{now_ms}");
        let put = self.objects.put(&probe.as_str().into(), "probe".into()).await;
        let version = put.map_err(|error| self.failed("write", &probe, &error))?.version;
        self.delete(vec![probe.clone()]).await?;
        let Some(version) = version.filter(|it| it != "null") else { return Ok(None) };
        self.put_json(&format!("{probe}.json"), &(now_ms, version)).await.map(|()| Some(now_ms))
    }
}
