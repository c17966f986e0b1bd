//! Human-readable reports of a run.

mod html;
mod timeline;

pub use html::page;
pub use timeline::{Note, Timeline};
