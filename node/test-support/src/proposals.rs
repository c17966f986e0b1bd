//! Proposals about numbered synthetic alerts.

use alert_core::{
    alert::{AlertId, Caller},
    pb,
    state::command::{Command, Proposal},
};
use alert_synth::plain;
use prost::Message;

/// The creation of the synthetic alert number `index`, under the rules that a cluster begins with.
pub fn creation(index: u64) -> Proposal {
    let id = alert_id(index);
    let alert = pb::Alert { id: id.to_string(), ..plain::person(index, format!("REF-{index}")) };
    let caller = Caller {
        country: "GB".into(),
        authority: "nca".into(),
        system: "desk".into(),
        role: alert_core::alert::Role::Bureau,
    };
    let command = Command::Create { id, alert: alert.encode_to_vec(), as_draft: false };
    Proposal { caller: Some(caller), request: None, rules_revision: 0, command }
}

/// Id of the synthetic alert number `number`.
pub fn alert_id(number: u64) -> AlertId {
    let mut bytes = [7; 16];
    bytes[8..].copy_from_slice(&number.to_be_bytes());
    AlertId::from_bytes(bytes)
}
