//! Decides whether an object is safely stored. A listing does not: a bucket's rule can move an object to cold storage,
//! where it is still listed but cannot be read.

use futures::{StreamExt, TryStreamExt, stream};
use object_store::GetOptions;

use crate::{Error, Store, limits, store::checksum};

/// The error codes of S3 and Azure for an object in cold storage.
const COLD_CODES: [&str; 3] = ["InvalidObjectState", "BlobArchived", "BlobBeingRehydrated"];

/// How much of an object is read.
#[derive(Clone, Copy)]
pub(crate) enum Proof<'a> {
    /// Its first byte.
    Readable,
    /// All of it, which must have the checksum in its name.
    NamedChecksum,
    /// All of it, which must have this checksum.
    Checksum(&'a str),
}

/// What a read has shown of a stored object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Safety {
    Safe,
    /// It is missing, or has another content.
    Lost,
    /// It must be restored from cold storage before it can be read.
    Cold,
}

pub(crate) fn is_cold(error: &object_store::Error) -> bool {
    let text = error.to_string();
    COLD_CODES.iter().any(|code| text.contains(&format!("<Code>{code}</Code>")))
}

impl Store {
    /// Nothing counts as stored unless this function says so. A store that does not respond is an error.
    pub(crate) async fn safety(&self, name: &str, proof: Proof<'_>) -> Result<Safety, Error> {
        let is_safe = match proof {
            Proof::Readable => self.is_readable(name).await,
            Proof::NamedChecksum => self.get_intact(name).await.map(|found| found.is_some()),
            Proof::Checksum(expected) => {
                self.get(name).await.map(|found| found.is_some_and(|bytes| checksum(&bytes) == expected))
            }
        };
        match is_safe {
            Ok(true) => Ok(Safety::Safe),
            Ok(false) | Err(Error::Corrupt(_)) => Ok(Safety::Lost),
            Err(Error::Cold(_)) => Ok(Safety::Cold),
            Err(error) => Err(error),
        }
    }

    /// [`Self::safety`] of each object, in the same order.
    pub(crate) async fn safety_of_all(&self, names: Vec<String>, proof: Proof<'_>) -> Result<Vec<Safety>, Error> {
        let at_once = if matches!(proof, Proof::Readable) { limits::PROBES_MAX } else { 1 };
        let checks = stream::iter(names).map(|name| async move { self.safety(&name, proof).await });
        checks.buffered(at_once).try_collect().await
    }

    async fn is_readable(&self, name: &str) -> Result<bool, Error> {
        let first_byte = GetOptions { range: Some((0..1).into()), ..Default::default() };
        let read = async { self.objects.get_opts(&name.into(), first_byte).await?.bytes().await };
        match read.await {
            Ok(_) => Ok(true),
            Err(error) if is_cold(&error) => Err(self.failed("read", name, &error)),
            // The store may not support ranges. Any other error recurs here.
            Err(_) => Ok(self.get(name).await?.is_some_and(|bytes| !bytes.is_empty())),
        }
    }
}
