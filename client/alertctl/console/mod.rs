//! `alertctl console`: a web console on loopback that acts with the user's own certificate.
//!
//! - `server`: connections, response headers and routing.
//! - `guard`: the one-time token, the session, and the `Host` and `Origin` checks.
//! - `form`: reads request bodies.
//! - `html/`: the page frame and shared components. `maud` escapes all text.
//! - `pages/`: one file for each page.
//!
//! All pages are in one directory, so links are relative and templates never see the session's secrets. Names, numbers
//! and alert ids travel in the bodies of POST requests only.

mod form;
mod guard;
mod html;
mod limits;
mod pages;
mod server;

use std::{net::Ipv4Addr, sync::OnceLock, time::Duration};

use alert_client::pb;
use clap::Args;
use tokio::{net::TcpListener, sync::Notify};

use self::{guard::Guard, pages::cluster::Monitor};
use crate::{
    App,
    code_lists::CodeLists,
    exit::{Exit, Failure},
    output::say,
};

/// A page waits this long for the user's identity.
const IDENTITY_TIMEOUT: Duration = Duration::from_secs(2);

/// Arguments of `console`.
#[derive(Args)]
pub struct Arguments {
    /// The port on 127.0.0.1 to listen on; default: any free port.
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    port: u16,
}

/// The state shared by all requests. It holds no personal data.
struct Console<'a> {
    app: &'a App,
    /// It selects the menu and grants nothing: the nodes check every call. It is set once a node has answered.
    caller: OnceLock<pb::CallerIdentity>,
    guard: Guard,
    code_lists: CodeLists,
    monitor: Monitor,
    opened: parking_lot::Mutex<pages::Opened>,
    /// Notified when the user closes the console from a page.
    closed: Notify,
}

impl Console<'_> {
    fn caller(&self) -> Option<&pb::CallerIdentity> {
        self.caller.get()
    }

    /// Asks who the user is, until a node has answered. The console also starts during an outage.
    async fn identify(&self) {
        if self.caller.get().is_none()
            && let Ok(Ok(identity)) = tokio::time::timeout(IDENTITY_TIMEOUT, self.app.identity()).await
        {
            self.caller.get_or_init(|| identity);
        }
    }
}

pub async fn run(app: &App, Arguments { port }: Arguments) -> Result<Exit, Failure> {
    let failed = |error| Failure::usage(format!("failed to listen on 127.0.0.1:{port}: {error}; try another --port"));
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.map_err(failed)?;
    let (guard, url) = Guard::new(listener.local_addr().map_err(failed)?);
    app.output.value(&serde_json::json!({ "url": url }), || url.clone())?;
    say("Open this address in a browser on this computer. It works once. Press Ctrl-C to stop the console.");
    let console = Console {
        app,
        caller: OnceLock::new(),
        guard,
        code_lists: CodeLists::default(),
        monitor: Monitor::default(),
        opened: Default::default(),
        closed: Notify::new(),
    };
    server::serve(&console, listener).await;
    Ok(Exit::Ok)
}
