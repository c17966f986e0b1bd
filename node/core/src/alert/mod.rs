//! The domain model: alerts, their visibility and their life cycle.
//!
//! * `rules`: the replicated rule documents, typed and indexed; the defaults are in `node/core/rules/`
//! * `validate`: reports all validation errors of a record, an agreement, a rule document or a hit at once
//! * `canonical`: rewrites the codes and countries of a request in their canonical spelling
//! * `lifecycle`, `retention`: state transitions and expiry
//! * `label`, `visibility`, `redact`: which alerts and which fields a caller may see
//! * `limits`: the fields that limit an audience; `moment`: starts and expiries that no command has applied yet
//! * `received`: the sources that agreements govern; `gate`: whether they may be called
//! * `victim`: consent of the victims of misused identities
//! * `subject`: the name and dates of birth that a candidate shows
//! * `check_digit`: check digits of identifiers
//! * `record`: the stored format
//! * `caller`, `id`: caller identities and alert ids
//! * `attachment`, `fault`, `party`, `spelling`, `time`: re-exported from `alert-base`

mod caller;
mod canonical;
pub mod check_digit;
mod gate;
mod id;
mod label;
pub mod lifecycle;
pub mod limits;
mod moment;
mod received;
mod record;
mod redact;
pub mod retention;
pub mod rules;
#[cfg(test)]
pub(crate) mod sample;
mod source;
pub(crate) mod subject;
pub mod validate;
pub mod victim;
mod visibility;

pub use alert_base::{attachment, fault, lapse, party, spelling, time};
pub use caller::{Caller, Role};
pub use canonical::{canonicalise, canonicalise_owner};
pub use gate::{Gate, Passage};
pub use id::{AlertId, InvalidId};
pub use label::{Label, LabelId, Partition, is_urgent, priority};
pub use moment::Moment;
pub use received::{ReceivedSource, ReceivedState, is_with_organisation, received_systems};
pub use record::{Header, RecordError, Section, StoredAlert, retain_fields, sections, with_section};
pub(crate) use redact::tell_apart;
pub use redact::{Redacted, redact, shown_action};
pub use rules::RuleSet;
pub use source::{OpenSync, SourceRecord, SourceSync, SyncProgress};
pub use subject::subject_name;
pub use visibility::{Agreement, EVERYWHERE, Sight, UNITED_KINGDOM, Viewer, may_stand_for, missing::MissingEntry};
