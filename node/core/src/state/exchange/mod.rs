//! The replicated state of the exchange with partners' stores. All of it needs feature version 3.
//!
//! * `following`: the position in each followed feed; `mirror`: the alerts that came from it; `lineage`: their past
//! * `record`: keeps those alerts as their owner has them; `terms`: the owner's purposes and cluster
//! * `attachments`, `links`: the owner's, beside our own; `erasure`: the parts that outlast a record
//! * `digest`: compares a copy with its owner's store; `differences`: the results
//! * `outbox`: hits on their way to a foreign owner; `recovery`: hits that our restore lost
//! * `copies`: the copies that partners hold, and their proofs of purge

pub(super) mod attachments;
pub(super) mod copies;
mod differences;
pub mod digest;
pub(super) mod erasure;
pub(super) mod following;
pub(super) mod lineage;
mod links;
pub(super) mod mirror;
pub(super) mod outbox;
pub(super) mod record;
pub(super) mod recovery;
mod terms;

pub use attachments::read_absent_attachments;
pub use copies::{NationalCopy, may_hold_copy, read_copies};
pub use differences::{Checks, read_comparison, read_reported_comparisons};
pub use following::{Following, Phase, Progress, Right, read_following, shortfalls, unconfirm_sources};
pub use lineage::{read_earlier_records, read_mirrored_records};
pub use links::{read_mirrored_links, read_owners_links};
pub use mirror::{Incoming, outdated_mirrors, read_mirrored_id, reference_of};
pub use outbox::{
    Delivery, HitSync, count_undelivered_hits, read_delivered_hits, read_delivery, read_hit_cursor,
    read_open_deliveries,
};
use prost::Message;
pub use record::is_followed;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
pub use terms::{OwnerTerms, read_owner_terms};

use super::{
    View, ViewError,
    command::{Outcome, Rejection},
    context::{Applied, Context, undecodable},
    family::{self, Family},
    read_agreements,
    writer::Writer,
};
use crate::{
    alert::{AlertId, Caller, RuleSet},
    codec, pb,
};

/// A change of the exchange. Byte fields are encoded messages of the contract.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExchangeCommand {
    /// Replaces `pb::ExchangeRules`, whose version must be the current one.
    PutRules { rules: Vec<u8> },
    /// Stores changes of a followed source, by the partner's ids, together with the new position. `sequence` must be
    /// the source's current one, which fences off a former leader. No `progress` forgets a removed source.
    Receive { source: String, sequence: u64, changes: Vec<(AlertId, Incoming)>, progress: Option<Progress> },
    /// Stores a `pb::Hit` on the alert of a live source.
    ReportRemoteHit { id: AlertId, hit: Vec<u8>, is_urgent: bool, category: String, delivery: Delivery },
    /// Records one exchange with the owner about a hit.
    SyncHit { id: AlertId, sync: HitSync },
    /// These hits have changed at the source. With `has_others`, any open one may have too.
    NoteHitChanges { source: String, cursor: Vec<u8>, hits: Vec<AlertId>, has_others: bool },
    /// Registers a copy.
    RegisterCopy { agreement: String, holder: Caller, id: String, was_unnamed: bool },
    /// Stores the `pb::PurgeProof` of a copy.
    ProvePurge { agreement: String, holder: Caller, id: String, proof: Vec<u8> },
    /// Stores what the owner of a followed source has stated. `sequence` is as in `Receive`.
    NoteTerms { source: String, sequence: u64, terms: OwnerTerms },
    /// Closes the review of our decisions about a foreign alert.
    CloseReview { id: AlertId, expected_version: u64 },
    /// Replaces the `pb::Link`s of a partner's alert. All ids are the partner's.
    PutLinks { source: String, remote: AlertId, links: Vec<Vec<u8>> },
    /// Stores a `pb::Hit` that only the owner of its alert still has.
    RecoverHit { source: String, id: AlertId, hit: Vec<u8> },
    /// A comparison with the source has ended, in this epoch of our cluster.
    NoteComparison { source: String, epoch: u64 },
    /// Stores a partner's `pb::Comparison`.
    ReportComparison { report: Vec<u8>, epoch: u64 },
}

impl From<ExchangeCommand> for super::command::Command {
    fn from(command: ExchangeCommand) -> Self {
        Self::Exchange(Box::new(command))
    }
}

pub(super) fn execute(step: &mut Context<'_, '_>, command: ExchangeCommand) -> Applied {
    use ExchangeCommand as C;
    match command {
        C::ReportRemoteHit { id, hit, is_urgent, category, delivery } => {
            return outbox::report_remote(step, id, &hit, is_urgent, &category, &delivery);
        }
        C::CloseReview { id, expected_version } => return super::decisions::reviews::close(step, id, expected_version),
        C::NoteTerms { source, sequence, terms } => terms::note(step.writer, &source, sequence, &terms),
        C::PutLinks { source, remote, links } => links::replace(step.writer, &source, remote, &links),
        C::RecoverHit { source, id, hit } => recovery::recover(step, &source, id, &hit),
        C::NoteComparison { source, epoch } => differences::note_comparison(step.writer, &source, epoch),
        C::ReportComparison { report, epoch } => differences::store_report(step.writer, &report, epoch),
        C::PutRules { rules } => put_rules(step, &rules),
        C::Receive { source, sequence, changes, progress } => {
            following::receive(step, &source, sequence, changes, progress)
        }
        C::SyncHit { id, sync } => outbox::sync(step, id, sync),
        C::NoteHitChanges { source, cursor, hits, has_others } => {
            outbox::note_changes(step.writer, &source, cursor, hits, has_others)
        }
        C::RegisterCopy { agreement, holder, id, was_unnamed } => {
            copies::register(step, &agreement, holder, id, was_unnamed)
        }
        C::ProvePurge { agreement, holder, id, proof } => copies::prove(step, &agreement, &holder, &id, &proof),
    }?;
    Ok(step.writer.done_without_id(Outcome::Changed))
}

/// Adds the exchange rules in `view`.
pub(super) fn complete(view: &dyn View, rules: RuleSet) -> Result<RuleSet, ViewError> {
    let bytes = view.get(Family::Rules, family::EXCHANGE_RULES)?.unwrap_or_default();
    let exchange = Message::decode(bytes.as_slice()).map_err(|error| ViewError(format!("exchange rules: {error}")))?;
    let (names, mut purposes) = (following::names(view)?, Vec::new());
    for name in &names {
        purposes.extend(read_owner_terms(view, name)?.map(|terms| (name.clone(), terms.purposes)));
    }
    Ok(rules.with_exchange(exchange, names).with_followed_purposes(purposes))
}

pub(super) fn put_rules(step: &mut Context<'_, '_>, rules: &[u8]) -> Applied<()> {
    let mut document = pb::ExchangeRules::decode(rules).map_err(undecodable)?;
    step.check_rules()?;
    let current = step.rules.exchange().version;
    if document.version != current {
        return Err(Rejection::VersionConflict { current }.into());
    }
    document.version += 1;
    step.writer.set(Family::Rules, family::EXCHANGE_RULES.to_vec(), Some(document.encode_to_vec()))?;
    let rules = complete(step.writer.view(), step.rules.clone())?;
    for source in document.followed.iter().chain(&step.rules.exchange().followed) {
        if rules.followed(&source.name).is_some() != step.rules.followed(&source.name).is_some() {
            following::restart(step.writer, &source.name)?;
            terms::forget(step.writer, &source.name)?;
            Checks::change(step.writer, &source.name, |it, _| *it = Checks::default())?;
        }
    }
    for agreement in read_agreements(step.writer.view())? {
        copies::review(step.writer, &rules, &agreement)?;
    }
    reload_rules(step.writer);
    Ok(())
}

/// Makes every node reload its cached rules.
fn reload_rules(writer: &mut Writer<'_>) {
    writer.meta.revision += 1;
    writer.meta.rules_revision = writer.meta.revision;
}

pub(super) fn read<T: DeserializeOwned>(view: &dyn View, family: Family, key: &[u8]) -> Result<Option<T>, ViewError> {
    Ok(view.get(family, key)?.map(|bytes| codec::decode(&bytes)).transpose()?)
}
