//! States that follow from responses, so that all programs show the same ones.

mod agreement;
#[cfg(feature = "json")]
mod audit;
mod cluster;
mod hit;
mod source;

pub use alert_proto::NodeNames;

#[cfg(feature = "json")]
pub use self::audit::{AuditSummary, AuditTotals};
pub use self::{
    agreement::Standing,
    cluster::{ClusterVerdict, Evidence, Health},
    hit::{DISCARDED, HitNotice, HitStatus, alert_has_ended, entry_of, is_discarded, is_reported_by},
    source::Freshness,
};
