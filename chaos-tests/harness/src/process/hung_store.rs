//! Makes a directory store hang like a lost network mount. Its owner file becomes a pipe, so opening it blocks.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::ensure;

/// The store hangs until [`Self::heal`].
#[derive(Debug)]
pub struct HungStore(PathBuf);

impl HungStore {
    /// A cluster must have written to `store`.
    pub fn inject(store: &Path) -> anyhow::Result<Self> {
        let (owner, pipe) = (store.join("owner.json"), store.join("owner.pipe"));
        fs::copy(&owner, owner.with_extension("saved"))?;
        ensure!(Command::new("mkfifo").arg(&pipe).status()?.success(), "failed to create {}", pipe.display());
        fs::rename(pipe, &owner)?;
        Ok(Self(owner))
    }

    /// The blocked calls fail, and later ones work.
    pub fn heal(self) -> anyhow::Result<()> {
        let _writer = File::options().read(true).write(true).open(&self.0)?;
        Ok(fs::rename(self.0.with_extension("saved"), &self.0)?)
    }
}
