//! The exchange rules: followed sources, the deadlines of hits, and the right to a bulk copy.

use std::{collections::BTreeSet, time::Duration};

use super::RuleSet;
use crate::{
    alert::{Caller, party},
    limits::HIT_ANSWER_MS,
    pb,
};

/// The default time for the answer to an urgent hit.
pub const URGENT_HIT_ANSWER_MS: u64 = 15 * 60 * 1000;
const MAX_AGE_DEFAULT_MS: u64 = 30_000;

/// Followed sources, each with the purposes that its owner allows.
pub(super) type Purposes = Vec<(String, BTreeSet<String>)>;

fn ms(duration: Option<prost_types::Duration>) -> Option<u64> {
    Duration::try_from(duration?).ok()?.as_millis().try_into().ok()
}

/// How to reach a followed source. No role may ask it live.
pub fn connection_of(source: &pb::FollowedSource) -> pb::LiveSource {
    let pb::FollowedSource { name, addresses, server_name, agreement_id, purpose, .. } = source.clone();
    pb::LiveSource { name, addresses, server_name, agreement_id, purposes: vec![purpose], ..Default::default() }
}

impl RuleSet {
    /// The same rules, with the exchange rules and [`Self::followed_names`].
    pub fn with_exchange(self, exchange: pb::ExchangeRules, followed_names: Vec<String>) -> Self {
        let connections = self.live_sources().iter().cloned().chain(exchange.followed.iter().map(connection_of));
        Self { connections: connections.collect(), exchange, followed_names, ..self }
    }

    pub(crate) fn with_followed_purposes(self, followed_purposes: Purposes) -> Self {
        Self { followed_purposes, ..self }
    }

    /// The followed sources whose owners do not allow this purpose.
    pub fn followed_closed_to(&self, purpose: &str) -> impl Iterator<Item = &str> {
        self.followed_purposes
            .iter()
            .filter(move |(_, allowed)| !allowed.contains(purpose))
            .map(|(name, _)| name.as_str())
    }

    /// The exchange rules.
    pub fn exchange(&self) -> &pb::ExchangeRules {
        &self.exchange
    }

    /// Every live and followed source.
    pub fn connections(&self) -> &[pb::LiveSource] {
        &self.connections
    }

    /// The followed sources, and the removed ones whose alerts are not all cancelled yet.
    pub fn followed_names(&self) -> &[String] {
        &self.followed_names
    }

    /// The rule of a followed source.
    pub fn followed(&self, name: &str) -> Option<&pb::FollowedSource> {
        self.exchange.followed.iter().find(|source| source.name.eq_ignore_ascii_case(name))
    }

    /// How far a followed source may be behind.
    pub fn max_age_ms(&self, name: &str) -> u64 {
        self.followed(name).and_then(|source| ms(source.max_age)).unwrap_or(MAX_AGE_DEFAULT_MS)
    }

    /// The time for the answer to a hit. As in every release, 0 is stored for an urgent hit without a rule. It stands
    /// for [`URGENT_HIT_ANSWER_MS`].
    pub(crate) fn stored_hit_deadline_ms(&self, is_urgent: bool) -> u64 {
        match is_urgent {
            true => ms(self.exchange.urgent_hit_deadline).unwrap_or(0),
            false => ms(self.exchange.hit_deadline).unwrap_or(HIT_ANSWER_MS),
        }
    }

    /// True if a hit that was given this long for its answer counts as urgent.
    pub(crate) fn is_urgent_deadline(&self, allowed_ms: u64) -> bool {
        allowed_ms <= ms(self.exchange.urgent_hit_deadline).unwrap_or(super::URGENT_HIT_ANSWER_MS)
    }

    /// True if the caller may export, watch and list alerts.
    pub fn allows_bulk_copy(&self, caller: &Caller) -> bool {
        let fits = |pattern: &str, value: &str| pattern.is_empty() || pattern.eq_ignore_ascii_case(value);
        let matches = |pattern: &pb::CallerPattern| {
            pattern.role == caller.role.name()
                && fits(&party::canonical(&pattern.country), &party::canonical(&caller.country))
                && fits(&pattern.authority, &caller.authority)
                && fits(&pattern.system, &caller.system)
        };
        self.exchange.bulk_copies.as_ref().is_none_or(|rule| rule.allowed.iter().any(matches))
    }
}
