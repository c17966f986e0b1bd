//! Whether an agreement is in force.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use alert_base::{lapse, time::field_ms};

use crate::{AlertClient, pb};

const QUOTA_DEADLINE: Duration = Duration::from_secs(2);

/// An agreement's state together with its period of validity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    /// Its validity begins later.
    NotYetInForce,
    /// The partner can call.
    InForce,
    /// Its validity is over, but nobody has ended it.
    Lapsed,
    /// It can be resumed.
    Suspended,
    /// It is over for good.
    Ended,
    /// The node is of a later release.
    Unknown,
}

fn ms(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64
}

impl Standing {
    /// The standing at `now`.
    pub fn of(agreement: &pb::Agreement, now: SystemTime) -> Self {
        match agreement.state() {
            pb::AgreementState::Suspended => Self::Suspended,
            pb::AgreementState::Ended => Self::Ended,
            pb::AgreementState::Unspecified => Self::Unknown,
            _ if field_ms(&agreement.valid_from).is_some_and(|from| ms(now) < from) => Self::NotYetInForce,
            _ if field_ms(&agreement.valid_until).is_some_and(|until| ms(now) >= until) => Self::Lapsed,
            pb::AgreementState::Active => Self::InForce,
        }
    }
}

/// Says what to do about an agreement that lapses within 30 days, or has lapsed.
fn agreement_warning(agreement: &pb::Agreement, now: SystemTime) -> Option<String> {
    lapse::warning(agreement, ms(now))
}

/// # Warnings about an agreement
impl AlertClient {
    /// For the policy role: that it lapses, and that a daily quota is nearly used. Each node counts its own quota, so
    /// one that does not respond is a warning too.
    pub async fn agreement_warnings(&self, agreement: &pb::Agreement) -> Vec<String> {
        let now = SystemTime::now();
        let mut warnings = Vec::from_iter(agreement_warning(agreement, now));
        let mut clients = Vec::from_iter(self.nodes().into_iter().map(|node| self.at_node(node.address)));
        if Standing::of(agreement, now) != Standing::InForce {
            return warnings;
        } else if agreement.quota.unwrap_or_default().per_day == 0 || clients.is_empty() {
            clients = vec![self.clone()];
        }
        let request = pb::GetClusterQuotaRequest { agreement_id: agreement.id.clone(), ..Default::default() };
        let clients = Vec::from_iter(clients.iter().map(|it| it.with_deadline(QUOTA_DEADLINE)));
        for result in futures::future::join_all(clients.iter().map(|it| it.cluster_quota(request.clone()))).await {
            let warning = match result {
                Ok(quota) => quota.warning,
                Err(error) => format!("failed to check the quota of agreement {}: {error}", agreement.id),
            };
            if !warning.is_empty() && !warnings.contains(&warning) {
                warnings.push(warning);
            }
        }
        warnings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_agreement_is_in_force_only_within_its_validity_and_warns_before_the_end() {
        let day = |number: u64| UNIX_EPOCH + Duration::from_secs(number * 86_400);
        let (valid_from, valid_until) = (Some(day(10).into()), Some(day(100).into()));
        let state = pb::AgreementState::Active.into();
        let agreement = pb::Agreement { state, valid_from, valid_until, ..Default::default() };
        let at = |it| (Standing::of(&agreement, day(it)), agreement_warning(&agreement, day(it)).is_some());
        assert_eq!(
            [9, 10, 99, 100].map(at),
            [
                (Standing::NotYetInForce, false),
                (Standing::InForce, false),
                (Standing::InForce, true),
                (Standing::Lapsed, true)
            ]
        );
    }
}
