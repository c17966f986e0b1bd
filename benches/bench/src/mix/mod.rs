//! Workloads that model real callers.
//!
//! * [`Border`]: searches with occasional writes
//! * [`Searches`]: searches only, from one kind of caller
//! * [`Write`]: creates one alert per call
//! * [`Import`]: creates alerts through import streams
//! * [`Passengers`]: one batch search per list of 300 passengers

mod border;
mod http;
mod import;
mod passengers;
mod searches;
mod stub;
mod write;

pub use border::Border;
pub(crate) use http::http_client;
pub use import::Import;
pub use passengers::{PASSENGERS, Passengers};
pub use searches::Searches;
pub use write::{Subjects, Write};
