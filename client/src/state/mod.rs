//! States that follow from responses, so that all programs show the same ones.

mod agreement;
mod cluster;
mod hit;
mod source;

pub use alert_proto::NodeNames;

pub use self::{
    agreement::{Standing, agreement_warning},
    cluster::{ClusterVerdict, Evidence, Health},
    hit::alert_has_ended,
    source::Freshness,
};
