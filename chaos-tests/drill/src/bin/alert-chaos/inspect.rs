//! The verbs `list` and `doctor`.

use std::path::Path;

use alert_drill::{
    cluster::existing::{self, ClusterFile},
    plan::names,
    progress::say,
    scenario::{Kind, SHIPPED, Scenario},
};
use alert_harness::process::Binaries;
use anyhow::Context;
use clap::ValueEnum;

use crate::job::missing;

pub fn list(only: Option<&str>) -> anyhow::Result<()> {
    if let Some(only) = only {
        let found = SHIPPED.iter().find(|(name, _)| *name == only);
        say(found.with_context(|| format!("no scenario is named '{only}': see `alert-chaos list`"))?.1.trim_end());
        return Ok(());
    }
    for (name, text) in SHIPPED {
        say(format!("{name:<22} {}", Scenario::parse(text)?.description));
    }
    Ok(())
}

/// Fails if no drill could run at all.
pub async fn doctor(cluster: Option<&Path>) -> anyhow::Result<()> {
    let file = cluster.map(ClusterFile::load).transpose()?;
    for kind in Kind::value_variants() {
        say(format!(
            "{kind:<20}{}",
            missing(file.as_ref(), *kind).map_or("yes".to_owned(), |why| format!("no: {why}"))
        ));
    }
    match &file {
        Some(file) => say(format!("\nConnected to {}.", names(&existing::connect(file).await?.1.members))),
        None => say(format!("\nLocal clusters run {}.", Binaries::find()?.alertd.display())),
    }
    Ok(())
}
