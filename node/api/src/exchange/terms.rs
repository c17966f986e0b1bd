//! Asks the owner of a followed source for its terms.

use std::collections::{BTreeMap, BTreeSet};

use alert_core::{
    alert::{ReceivedSource, party, rules::lists},
    pb,
    state::{
        OWNERS_RECORD_LEVEL,
        exchange::{OwnerTerms, read_owner_terms},
        read_agreement, read_command_level,
    },
};

use super::courier::{Courier, Here, Problem, Step};
use crate::live::Failure;

/// The most fingerprints that are stored of a lineage.
const LINEAGE_MAX: usize = 256;

pub const OTHER_LINEAGE: &str = "another cluster responds at the source's address; to accept it and its alerts, the \
                                 policy officer removes the source from the exchange rules and adds it again";

pub struct Terms {
    pub told: pb::Terms,
    /// By list and value.
    pub labels: BTreeMap<(String, String), String>,
    /// `None` before feature version 4.
    pub owner: Option<OwnerTerms>,
    /// The agreement does not have the purpose in our exchange rules. That counts as a suspension.
    pub lacks_purpose: bool,
    /// The owner runs 0.3.0.
    pub is_earlier_release: bool,
    our_code_lists: u64,
}

/// The version of the partner's code lists, which say what is covert.
fn code_lists(answer: &Option<pb::AnswerContext>) -> u64 {
    answer.as_ref().and_then(|answer| answer.rules).map_or(0, |rules| rules.code_lists)
}

fn fingerprint(answer: &Option<pb::AnswerContext>) -> Option<u64> {
    answer.as_ref().map(|answer| answer.lineage).filter(|it| *it != 0)
}

fn is_enabled(here: &Here) -> Step<bool> {
    Ok(read_command_level(&*here.view)? >= OWNERS_RECORD_LEVEL)
}

impl Terms {
    /// Only the store of the agreement's partner may fill or purge the source, and only the cluster that first did.
    pub async fn ask(courier: &Courier, here: &Here, received: &ReceivedSource) -> Step<Self> {
        let all = courier.call(pb::GetFollowTermsRequest::default()).await;
        let is_earlier_release = matches!(all, Err(Problem::Source(Failure::Unsupported)));
        let all = if is_earlier_release { ask_earlier_release(courier, here).await? } else { all? };
        let mut told = all.terms.ok_or(Failure::Malformed)?;
        let agreement = read_agreement(&*here.view, &received.agreement)?.unwrap_or_default();
        let code = |party: &Option<pb::Party>| party.as_ref().and_then(|it| party::normalise(&it.code)).unwrap_or("?");
        let (home, partner) = (code(&told.home), code(&agreement.partner));
        if home != partner {
            return Err(Problem::Here(format!("it is a store of {home}, but {} is with {partner}", agreement.id)));
        }

        let mut owner = read_owner_terms(&*here.view, &received.system)?.unwrap_or_default();
        let lineage = BTreeSet::from_iter(fingerprint(&told.answer).into_iter().chain(all.lineage).take(LINEAGE_MAX));
        if !owner.lineage.is_empty() && owner.lineage.is_disjoint(&lineage) {
            return Err(Problem::Here(OTHER_LINEAGE.into()));
        }
        if !lineage.is_subset(&owner.lineage) {
            owner.lineage = lineage;
        }
        let known = |purpose: &String| here.rules.list(lists::PURPOSE)?.resolve(purpose).map(str::to_owned);
        owner.purposes = all.purposes.iter().filter_map(known).collect();
        // Without its purpose the feed stops, and no alert would lose that purpose.
        let is_allowed = |purpose| known(purpose).is_none_or(|it| owner.purposes.contains(&it));
        let lacks_purpose = told.is_in_force && is_enabled(here)? && !courier.source.purposes.iter().all(is_allowed);
        told.is_in_force &= !lacks_purpose;
        let labels = all.labels.into_iter().filter_map(|it| it.code.map(|code| ((code.list, code.value), it.label)));
        let (owner, our_code_lists) = (is_enabled(here)?.then_some(owner), here.rules.versions().code_lists);
        Ok(Self { told, labels: labels.collect(), owner, lacks_purpose, is_earlier_release, our_code_lists })
    }

    /// False if they must be asked for again before the response with this `answer` is used.
    pub fn cover(&self, answer: &Option<pb::AnswerContext>, here: &Here) -> Step<bool> {
        Ok(code_lists(answer) <= code_lists(&self.told.answer)
            && here.rules.versions().code_lists == self.our_code_lists
            && match &self.owner {
                Some(owner) => fingerprint(answer).is_none_or(|it| owner.lineage.contains(&it)),
                None => !is_enabled(here)?,
            })
    }

    /// Fails for a response that they do not [`cover`](Self::cover). Returns the current state.
    pub async fn check(&self, courier: &Courier, answer: &Option<pb::AnswerContext>) -> Step<Here> {
        let here = courier.here().await?;
        if self.cover(answer, &here)? { Ok(here) } else { Err(Problem::Here("its terms have changed".into())) }
    }

    /// Changes with any rule, ours or the partner's, that may have rejected an alert.
    pub fn rules_version(&self, here: &Here) -> u64 {
        let ours = here.rules.versions();
        (ours.code_lists + ours.minimum_fields + ours.retention).wrapping_add(code_lists(&self.told.answer))
    }
}

/// Release 0.3.0 does not state the purposes. So this tries each with a call that discloses nothing and uses no quota.
async fn ask_earlier_release(courier: &Courier, here: &Here) -> Step<pb::FollowTerms> {
    let (terms, mut purposes) = (courier.call(pb::GetTermsRequest::default()).await?, Vec::new());
    if terms.is_in_force && !terms.is_purge_ordered && is_enabled(here)? {
        let known = here.rules.list(lists::PURPOSE).into_iter().flat_map(|list| list.entries());
        for purpose in Vec::from_iter(known.map(|(value, _)| value.to_owned())) {
            let context =
                pb::CallContext { purpose: Some(pb::Code::new(lists::PURPOSE, &purpose)), ..courier.context(here) };
            match courier.call(pb::ListHitChangesRequest { context: Some(context), ..Default::default() }).await {
                Ok(_) => purposes.push(purpose),
                Err(Problem::Source(Failure::Refused("PURPOSE_NOT_ALLOWED" | "REQUEST_INVALID"))) => {}
                Err(problem) => return Err(problem),
            }
        }
    }
    Ok(pb::FollowTerms { terms: Some(terms), purposes, ..Default::default() })
}
