//! Counts a partner's calls against its quotas. For the quota of the whole cluster, a node first reserves a block of
//! calls through the Raft log. It keeps the block in memory, so a restart forfeits calls and never repeats them.

use std::{collections::BTreeMap, mem};

use alert_core::{
    alert::Role,
    operations::{Declared, Kind, Operation},
    pb,
    state::{
        ClusterQuota, DAY_MS,
        command::{Command, Proposal},
    },
};
use alert_runtime::{
    backend::{BoxFuture, Deadline},
    limits::CALL_DEADLINE_DEFAULT,
};
use futures::{
    FutureExt,
    future::{Shared, join_all},
};
use parking_lot::Mutex;

use super::{api::Api, read::Reading, unary::Operate};
use crate::{
    admission::{exceeded, until_midnight},
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::call::Call,
    request::public::public_request,
};

/// A reservation in flight. It yields the calls granted, or `None` if it failed.
type Refill = Shared<BoxFuture<'static, Option<u64>>>;

/// By agreement.
#[derive(Default)]
pub(super) struct Reservations(Mutex<BTreeMap<String, Block>>);

#[derive(Default)]
struct Block {
    day: u64,
    calls: u64,
    /// The calls that began to wait since the last reservation was sent.
    wanted: u64,
    refill: Option<Refill>,
}

impl Api {
    /// Counts a partner's call, once however many states it reads.
    pub(super) async fn charge(&self, call: &Call, reading: &mut Reading) -> ApiResult<()> {
        // The attachments that a partner's store copies belong to its export.
        let is_copy = || {
            call.context.message.relayed
                && call.operation.is::<pb::GetAttachmentRequest>()
                && reading.rules.allows_bulk_copy(call.caller())
        };
        if reading.agreement.is_some()
            && call.counts_as > 0
            && !is_copy()
            && !call.operation.outlives_agreement
            && call.begin_count()
        {
            Box::pin(self.charge_each(call, reading, 1)).await?.remove(0)?;
        }
        Ok(())
    }

    /// Counts `count` calls like `call`, and returns the result of each. It renews a state that aged meanwhile.
    pub(crate) async fn charge_each(
        &self,
        call: &Call,
        reading: &mut Reading,
        count: usize,
    ) -> ApiResult<Vec<ApiResult<()>>> {
        let Some(agreement) = reading.agreement.as_deref() else { return Ok(vec![Ok(()); count]) };
        let now = self.quota_time(call);
        let counted = (0..count).map(|_| self.admission().count_agreement(agreement, call.counts_as, now));
        if !reading.has_cluster_quota {
            return Ok(counted.collect());
        }
        let state = &*reading;
        let take = |counted: ApiResult<()>| async move {
            counted?;
            self.take_reserved(call, state, &agreement.id).await
        };
        let taken = join_all(counted.map(take)).await;
        if !self.is_young(&reading.handle) {
            *reading = self.renewed(call, reading.clone())?;
        }
        Ok(taken)
    }

    async fn take_reserved(&self, call: &Call, reading: &Reading, id: &str) -> ApiResult<()> {
        let calls = u64::from(call.counts_as);
        let (mut newly_wanted, mut is_exhausted) = (calls, false);
        loop {
            let refill = {
                let mut blocks = self.reservations().0.lock();
                let block = blocks.entry(id.to_owned()).or_default();
                let now_ms = self.host().clock.wall_ms();
                let day = now_ms / DAY_MS;
                if block.day != day {
                    (block.day, block.calls) = (day, 0);
                }
                if block.calls >= calls {
                    block.calls -= calls;
                    return Ok(());
                }
                // The state may show a reservation whose calls have not reached the block yet.
                let left = || ClusterQuota::read(&*reading.handle.view, id, now_ms).map(ClusterQuota::left);
                if is_exhausted || block.refill.is_none() && left()? < calls - block.calls {
                    let now = self.quota_time(call);
                    return exceeded(Err(until_midnight(now)), "agreement", now);
                }
                block.wanted += mem::take(&mut newly_wanted);
                let wanted = &mut block.wanted;
                block.refill.get_or_insert_with(|| self.refill(call, id, day, mem::take(wanted).max(calls))).clone()
            };
            let failed =
                || ApiError::new(ErrorCode::NoLeader, "the leader did not reserve the agreement's quota; retry");
            is_exhausted = refill.await.ok_or_else(failed)? == 0;
        }
    }

    /// It has a task of its own, so that a cancelled call does not lose the block.
    fn refill(&self, call: &Call, id: &str, day: u64, calls: u64) -> Refill {
        let (api, id, peer, officer) = (self.clone(), id.to_owned(), call.peer.clone(), call.officer.clone());
        let mut request = ReserveQuota { context: Some(call.context.message.clone()), calls };
        let task = tokio::spawn(async move {
            let granted =
                match Call::enter(ReserveQuota::OPERATION, peer, Deadline::now() + CALL_DEADLINE_DEFAULT, &mut request)
                {
                    Ok(mut call) => {
                        call.officer = officer;
                        api.through_leader(&call, &request).await.ok()
                    }
                    Err(_) => None,
                };
            if let Some(block) = api.reservations().0.lock().get_mut(&id) {
                block.calls += granted.filter(|_| block.day == day).unwrap_or(0);
                block.refill = None;
            }
            granted
        });
        task.map(|granted| granted.ok().flatten()).boxed().shared()
    }
}

/// A node's request to the leader. No port for callers serves it.
#[derive(Clone, prost::Message)]
pub(crate) struct ReserveQuota {
    #[prost(message, optional, tag = "1")]
    context: Option<pb::CallContext>,
    #[prost(uint64, tag = "2")]
    calls: u64,
}

public_request!(ReserveQuota);

impl Declared for ReserveQuota {
    const OPERATION: &'static Operation =
        &Operation::new("ReserveQuota", "reserve-quota", Kind::KeyedWrite, &[Role::Partner]);
    type Reply = u64;
}

impl Operate for ReserveQuota {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<u64> {
        // It is no request of the partner's, so it gets no audit record.
        call.begin_audit();
        let command = Command::ReserveQuota { agreement: call.context.message.agreement_id.clone(), calls: self.calls };
        let proposal = Proposal { caller: None, request: None, rules_revision: 0, command };
        Ok(api.store().propose(proposal, call.deadline).await??.version)
    }
}
