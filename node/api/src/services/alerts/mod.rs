//! The alert service.
//!
//! * `content`: create and update; `life`: lifecycle writes that leave the content unchanged; `links`; `attachments`
//! * `get`, `list`, `history`, `due`: reads; `import`, `export`: bulk transfer
//! * `filter`, `page`: filters and pagination; `origins`: look-ups by an owner's reference

mod approval;
mod attachments;
mod content;
mod decisions;
mod due;
mod export;
mod filter;
mod get;
mod history;
mod import;
mod life;
mod links;
mod list;
mod origins;
mod page;
mod restrictions;
mod revert;
mod warnings;

pub(crate) use content::prepare;
pub use filter::Filter;
pub(crate) use import::outcome_of;
pub(crate) use life::{cancellation, officer};
pub(crate) use page::{Page, Room};
pub(crate) use warnings::warnings_of;
