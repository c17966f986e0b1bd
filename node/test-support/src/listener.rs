//! A port for in-memory connections.

use alert_runtime::{
    backend::BoxFuture,
    seam::{Accepted, Listener},
};
use tokio::sync::mpsc;

pub struct MemoryListener(pub mpsc::UnboundedReceiver<Accepted>);

impl Listener for MemoryListener {
    fn accept(&mut self) -> BoxFuture<'_, std::io::Result<Accepted>> {
        Box::pin(async {
            match self.0.recv().await {
                Some(accepted) => Ok(accepted),
                None => std::future::pending().await,
            }
        })
    }
}
