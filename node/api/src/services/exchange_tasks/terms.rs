//! Asks the owner of a followed source for its terms.

use std::collections::{BTreeMap, BTreeSet};

use alert_core::{
    alert::{ReceivedSource, party, rules::lists},
    pb,
    state::{
        exchange::{OwnerTerms, read_owner_terms},
        read_agreement,
    },
};

use super::courier::{Courier, Here, Problem, Step};
use crate::outbound::link::Failure;

/// The most fingerprints that are stored of a lineage.
const LINEAGE_MAX: usize = 256;

pub const OTHER_LINEAGE: &str = "another cluster responds at the source's address; to accept it and its alerts, the \
                                 policy officer removes the source from the exchange rules and adds it again";

const EARLIER_RELEASE: &str = "its store cannot be followed; the partner must upgrade it to release 0.5.0 or later";

pub struct Terms {
    pub told: pb::Terms,
    /// By list and value.
    pub labels: BTreeMap<(String, String), String>,
    pub owner: OwnerTerms,
    /// The agreement does not have the purpose in our exchange rules. That counts as a suspension.
    pub lacks_purpose: bool,
    our_code_lists: u64,
}

/// The version of the partner's code lists, which say what is covert.
fn code_lists(answer: &Option<pb::AnswerContext>) -> u64 {
    answer.as_ref().and_then(|answer| answer.rules).map_or(0, |rules| rules.code_lists)
}

fn fingerprint(answer: &Option<pb::AnswerContext>) -> Option<u64> {
    answer.as_ref().map(|answer| answer.lineage).filter(|it| *it != 0)
}

impl Terms {
    /// Only the store of the agreement's partner may fill or purge the source, and only the cluster that first did.
    pub async fn ask(courier: &Courier, here: &Here, received: &ReceivedSource) -> Step<Self> {
        let all = match courier.call(pb::GetFollowTermsRequest::default()).await {
            Err(Problem::Source(Failure::Unsupported)) => return Err(Problem::Here(EARLIER_RELEASE.into())),
            all => all?,
        };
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
        let lacks_purpose = told.is_in_force && !courier.source.purposes.iter().all(is_allowed);
        told.is_in_force &= !lacks_purpose;
        let labels = all.labels.into_iter().filter_map(|it| it.code.map(|code| ((code.list, code.value), it.label)));
        let our_code_lists = here.rules.versions().code_lists;
        Ok(Self { told, labels: labels.collect(), owner, lacks_purpose, our_code_lists })
    }

    /// False if they must be asked for again before the response with this `answer` is used.
    pub fn cover(&self, answer: &Option<pb::AnswerContext>, here: &Here) -> bool {
        code_lists(answer) <= code_lists(&self.told.answer)
            && here.rules.versions().code_lists == self.our_code_lists
            && fingerprint(answer).is_none_or(|it| self.owner.lineage.contains(&it))
    }

    /// Fails for a response that they do not [`cover`](Self::cover). Returns the current state.
    pub async fn check(&self, courier: &Courier, answer: &Option<pb::AnswerContext>) -> Step<Here> {
        let here = courier.here().await?;
        if self.cover(answer, &here) { Ok(here) } else { Err(Problem::Here("its terms have changed".into())) }
    }

    /// Changes with any rule, ours or the partner's, that may have rejected an alert.
    pub fn rules_version(&self, here: &Here) -> u64 {
        let ours = here.rules.versions();
        (ours.code_lists + ours.minimum_fields + ours.retention).wrapping_add(code_lists(&self.told.answer))
    }
}
