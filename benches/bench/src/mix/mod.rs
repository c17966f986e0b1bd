//! Workloads that model real callers.
//!
//! * [`Border`]: searches with occasional writes
//! * [`Searches`]: searches only, from one kind of caller
//! * [`Write`]: creates one alert per call
//! * [`Import`]: creates alerts through import streams
//! * [`Batches`]: one batch search per list, for example of 300 passengers

mod batches;
mod border;
mod context;
mod http;
mod import;
mod searches;
mod stub;
mod write;

pub use batches::{Batches, PASSENGERS};
pub use border::Border;
pub(crate) use http::HttpClients;
pub use import::Import;
pub use searches::Searches;
pub use write::{Subjects, Write};
