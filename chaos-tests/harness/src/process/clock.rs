//! Clock fault injection: libfaketime shifts the wall clock of one node. The host's clock is never changed.

use std::{fs, path::PathBuf};

use anyhow::Context;

use super::NodeProcess;

/// The wall clock of one node. Its monotonic clocks stay correct.
#[derive(Debug)]
pub struct FakeClock {
    offset_file: PathBuf,
}

impl FakeClock {
    /// Why this machine cannot shift clocks; `None` where it can.
    pub fn missing() -> Option<String> {
        library().err().map(|error| error.to_string())
    }

    /// Controls the node's clock from its next start on.
    pub fn of(node: &NodeProcess) -> anyhow::Result<Self> {
        let clock = Self { offset_file: node.config_path().with_extension("clock") };
        clock.set_offset(0)?;
        node.set_environment("LD_PRELOAD", &library()?.to_string_lossy());
        node.set_environment("FAKETIME_TIMESTAMP_FILE", &clock.offset_file.to_string_lossy());
        node.set_environment("FAKETIME_CACHE_DURATION", "1");
        node.set_environment("FAKETIME_DONT_FAKE_MONOTONIC", "1");
        Ok(clock)
    }

    /// Sets the clock ahead of the host's, or behind it. The node notices within two seconds.
    pub fn set_offset(&self, offset_s: i64) -> anyhow::Result<()> {
        // Renamed into place, so that the node never reads an empty file.
        let new = self.offset_file.with_extension("clock-new");
        fs::write(&new, format!("{offset_s:+}"))
            .and_then(|()| fs::rename(&new, &self.offset_file))
            .with_context(|| self.offset_file.display().to_string())
    }
}

fn library() -> anyhow::Result<PathBuf> {
    let debian = format!("/usr/lib/{}-linux-gnu", std::env::consts::ARCH);
    let paths = [&debian, "/usr/lib64", "/usr/lib"].map(|at| PathBuf::from(at).join("faketime/libfaketimeMT.so.1"));
    paths.into_iter().find(|path| path.exists()).context("libfaketime is not installed (Debian's package faketime)")
}
