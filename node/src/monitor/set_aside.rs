//! Reports data that a rejoin has set aside, and deletes it when its time is over.

use std::time::Duration;

use alert_core::alert::time::iso_text;

use crate::{
    ops::Health,
    seam::{Host, Lane, run},
    storage::set_aside::{Disks, KEPT_MS},
};

const INTERVAL: Duration = Duration::from_secs(10);
const CHECK: &str = "set aside";

/// Keeps the check `set aside` up to date.
pub async fn watch_set_aside(disks: Disks, host: Host, health: Health) {
    loop {
        let (disks, own) = (disks.clone(), host.clone());
        match run(&*host.blocking, Lane::Read, move || disks.expire(&own)).await {
            Ok(None) => health.clear(CHECK),
            Ok(Some(at_ms)) => {
                let until = iso_text(at_ms + KEPT_MS);
                health.warn(
                    CHECK,
                    &format!("the node has rejoined; its former data is in set-aside/{at_ms} until {until}"),
                );
            }
            Err(error) => {
                health.set_advisory(CHECK, false, format!("failed to delete data that was set aside: {error}"))
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}
