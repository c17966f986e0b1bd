//! `alertctl console` against real nodes, in headless Chromium.

mod auditor;
pub mod browser;
mod failures;
mod guards;
pub mod officer;
mod operator;

use std::{
    io::{BufRead, BufReader},
    process::{Child, Command, Stdio},
};

use alert_harness::process::{ClusterBuilder, LocalCluster, kill_group, spawn};

use crate::{desk::Desk, stage::form_when_serving};

/// Starts and forms a cluster, while the browser's own start keeps the machine busy.
async fn start(builder: ClusterBuilder) -> LocalCluster {
    let cluster = builder.write().unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    cluster
}

/// A running console.
pub struct Console {
    child: Child,
    /// The one-time address.
    pub url: String,
}

impl Console {
    fn start(desk: &Desk, client: &str) -> Self {
        Self::spawn(desk.command(client, &["console"]))
    }

    /// Runs a command that starts a console, and waits for its address.
    pub fn spawn(mut command: Command) -> Self {
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = spawn(command, false).unwrap();
        let url = BufReader::new(child.stdout.take().unwrap()).lines().next().expect("it prints its address").unwrap();
        Self { child, url }
    }

    /// Its address and port.
    fn host(&self) -> &str {
        self.url.split('/').nth(2).unwrap()
    }
}

impl Drop for Console {
    fn drop(&mut self) {
        if let Ok(None) = self.child.try_wait() {
            kill_group(self.child.id());
        }
        self.child.wait().ok();
    }
}
