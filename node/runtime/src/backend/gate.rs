//! The gate for outgoing calls, as the API sees it.

pub const CALLS_NOBODY: &str = "this cluster is a drill copy, and calls no partner, live source or backup store";

/// Decides whether this node may call other systems.
pub trait CallGate: Send + Sync {
    /// True on a drill copy, and if the state cannot be read.
    fn is_closed(&self) -> bool;
}
