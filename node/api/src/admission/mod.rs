//! Admission control. The node rejects excess load at once and says when to retry: a rejection costs microseconds,
//! while an unbounded queue slows every caller.
//!
//! * `account`: who pays for a resource, and how partners divide it
//! * `share`: limits on in-flight requests per class; a caller below its fair share is still admitted
//! * `fair_queue`: thread work, a few jobs at a time; `schedule`: their order
//! * `quota`: rate, burst and daily quotas per caller and per agreement
//! * `request_memory`: the memory of gRPC requests that are being read or served
//! * `connections`: connection slots of the client port; `multiplexed`: one multiplexed stream per connection
//!
//! These limits are local to this node. `pipeline::cluster_quota` has the quota of the whole cluster.

mod account;
pub(super) mod connections;
mod fair_queue;
mod multiplexed;
mod quota;
mod schedule;
mod share;

use std::time::Duration;

pub use account::{Account, CallerKey};
use alert_cluster_config::node::LimitsSection;
use alert_core::{alert::time::iso_text, pb};
use alert_runtime::{backend::Deadline, limits, ops::metric};
use arc_swap::ArcSwap;
pub(super) use fair_queue::Turn;
pub(super) use multiplexed::StreamSlot;
pub(super) use quota::until_midnight;
use share::Share;
pub(super) use share::Ticket;

use self::{
    fair_queue::Turns,
    multiplexed::StreamSlots,
    quota::{Quotas, Rate},
    schedule::Length,
};
use super::{
    errors::{ApiError, ApiResult, ErrorCode},
    request::peer::Peer,
};

/// Kinds of work that do not crowd each other out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Class {
    /// Reads that wait for their level.
    Linearizable,
    /// Unary reads.
    Search,
    /// Batch searches.
    Batch,
    /// Streams of the feed and of exports.
    Feed,
    /// The bytes of large requests. It is no kind of work, so it is not in [`Class::ALL`].
    RequestBytes,
    /// Partners' writes in flight. It needs no worker either.
    PartnerWrite,
    /// The work of a name search without a date of birth. It queues with [`Class::Search`], behind its caller's others.
    UndatedSearch,
}

impl Class {
    const ALL: [Class; 4] = [Class::Linearizable, Class::Search, Class::Batch, Class::Feed];

    /// In metrics.
    pub fn name(self) -> &'static str {
        match self {
            Class::Linearizable => "linearizable",
            Class::Search | Class::UndatedSearch => "search",
            Class::Batch => "batch",
            Class::Feed => "feed",
            Class::RequestBytes => "request-bytes",
            Class::PartnerWrite => "partner-write",
        }
    }
}

/// The limits of the node's configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AdmissionLimits {
    /// Reads that wait for their level.
    pub linearizable_waiting_max: usize,
    /// Unary reads under way, and pieces of their work that wait for a thread.
    pub searches_waiting_max: usize,
    /// Streams of batch searches open.
    pub batches_open_max: usize,
    /// Streams of the feed and of exports open.
    pub feeds_open_max: usize,
    /// Calls per second of one caller, over time.
    pub caller_calls_per_s: u32,
    /// Calls of one caller at once, after a quiet time.
    pub caller_burst_calls: u32,
    /// Pieces of work at a time of each class.
    pub threads: usize,
}

impl From<&LimitsSection> for AdmissionLimits {
    fn from(limits: &LimitsSection) -> Self {
        let small = |value: u64| u32::try_from(value).unwrap_or(u32::MAX);
        Self {
            linearizable_waiting_max: limits.linearizable_waiting_max as usize,
            searches_waiting_max: limits.searches_waiting_max as usize,
            batches_open_max: limits.batches_open_max as usize,
            feeds_open_max: limits.feeds_open_max as usize,
            caller_calls_per_s: small(limits.caller_calls_per_s),
            caller_burst_calls: small(limits.caller_burst_calls),
            threads: std::thread::available_parallelism().map_or(1, usize::from),
        }
    }
}

impl AdmissionLimits {
    fn most(&self, class: Class, writes_waiting_max: usize) -> usize {
        match class {
            Class::Linearizable => self.linearizable_waiting_max,
            Class::Search | Class::UndatedSearch => self.searches_waiting_max,
            Class::Batch => self.batches_open_max,
            Class::Feed => self.feeds_open_max,
            Class::RequestBytes => limits::REQUEST_BYTES_MAX,
            Class::PartnerWrite => limits::PARTNER_WRITES_MAX.min(writes_waiting_max.div_ceil(4)),
        }
    }

    fn caller_rate(&self) -> Rate {
        Rate { per_second: self.caller_calls_per_s, burst: self.caller_burst_calls, per_day: 0 }
    }

    fn export(&self) {
        for class in Class::ALL {
            metrics::gauge!(metric::LIMIT, "limit" => class.name()).set(self.most(class, 0) as f64);
        }
    }

    /// Messages of one batch that are worked on at once: one for each core, if those of all batches fit in the queue.
    pub(crate) fn batch_messages_in_flight(&self) -> usize {
        self.threads.min(self.searches_waiting_max / self.batches_open_max.max(1)).max(limits::BATCH_MESSAGES_IN_FLIGHT)
    }
}

impl Default for AdmissionLimits {
    fn default() -> Self {
        Self::from(&LimitsSection::default())
    }
}

/// The worker queues of national callers, or those of partners.
struct Workers {
    turns: [Turns; Class::ALL.len()],
    /// The other half of the threads. Batches borrow those that no single read needs.
    spare: Turns,
}

/// Decides what is let in.
pub struct Admission {
    shares: [Share; Class::ALL.len()],
    national: Workers,
    partners: Workers,
    partner_writes: Share,
    caller_rate: ArcSwap<Rate>,
    callers: Quotas<CallerKey>,
    agreements: Quotas<String>,
    stream_slots: StreamSlots,
    request_bytes: Share,
}

impl Admission {
    pub fn new(limits: AdmissionLimits, writes_waiting_max: usize) -> Self {
        let most = |class| limits.most(class, writes_waiting_max);
        limits.export();
        // Searches have as many threads as there are; longer work leaves them half.
        let threads = |class| match class {
            Class::Linearizable | Class::Search => limits.threads,
            _ => limits.threads.div_ceil(2),
        };
        let workers = || Workers {
            turns: Class::ALL.map(|class| Turns::new(class, threads(class).max(1), limits.searches_waiting_max)),
            spare: Turns::new(Class::Batch, limits.threads / 2, 0),
        };
        Self {
            shares: Class::ALL.map(|class| Share::new(class, most(class))),
            national: workers(),
            partners: workers(),
            partner_writes: Share::new(Class::PartnerWrite, most(Class::PartnerWrite)),
            caller_rate: ArcSwap::from_pointee(limits.caller_rate()),
            callers: Quotas::default(),
            agreements: Quotas::default(),
            stream_slots: StreamSlots::default(),
            request_bytes: Share::new(Class::RequestBytes, most(Class::RequestBytes)),
        }
    }

    /// Changes all limits but the number of threads.
    pub fn set_limits(&self, limits: AdmissionLimits, writes_waiting_max: usize) {
        for (class, share) in Class::ALL.into_iter().zip(&self.shares) {
            share.set_limit(limits.most(class, writes_waiting_max));
        }
        self.partner_writes.set_limit(limits.most(Class::PartnerWrite, writes_waiting_max));
        self.national.turns.iter().chain(&self.partners.turns).for_each(|it| it.set_limit(limits.searches_waiting_max));
        self.caller_rate.store(limits.caller_rate().into());
        limits.export();
    }

    /// Lets a call of a class in, until the ticket is dropped.
    ///
    /// # Errors
    /// `OVERLOADED`: there are too many, and this caller has its share.
    pub fn enter(&self, class: Class, caller: Account) -> ApiResult<Ticket> {
        self.shares[class as usize].enter(caller)
    }

    /// Keeps partners from filling the proposal queue. A national caller needs no ticket.
    pub fn enter_write(&self, caller: Account, bytes: usize) -> ApiResult<Option<Ticket>> {
        let weight = 1 + bytes / limits::PARTNER_WRITE_BYTES;
        caller.is_partner().then(|| self.partner_writes.enter_weighted(caller, weight)).transpose()
    }

    /// Reserves memory for a request before it is read. A small request needs no ticket, so searches go on.
    ///
    /// # Errors
    /// `OVERLOADED`: the memory for requests is in use, and this caller has its share.
    pub fn reserve(&self, caller: Account, bytes: usize) -> ApiResult<Option<Ticket>> {
        // A larger message is refused for its size.
        let bytes = bytes.min(limits::MESSAGE_BYTES_MAX);
        (bytes > limits::SMALL_REQUEST_BYTES_MAX).then(|| self.request_bytes.enter_weighted(caller, bytes)).transpose()
    }

    /// Admits a multiplexed stream, until the slot is dropped.
    ///
    /// # Errors
    /// `OVERLOADED`: the connection already has one.
    pub(crate) fn enter_multiplexed(&self, connection: &Peer) -> ApiResult<StreamSlot> {
        self.stream_slots.take(connection).ok_or_else(|| {
            let error = ApiError::new(ErrorCode::Overloaded, "this connection already has a multiplexed stream");
            Box::new(ApiError { retry_after: Some(limits::RETRY_AFTER_MIN), ..*error })
        })
    }

    /// How many calls of a class are under way.
    pub fn under_way(&self, class: Class) -> usize {
        self.shares[class as usize].under_way()
    }

    /// True if a class is at its limit, and `caller` has at least its fair share of it.
    pub(crate) fn should_yield(&self, class: Class, caller: Account) -> bool {
        self.shares[class as usize].should_yield(caller)
    }

    /// Waits for the turn of one piece of work.
    ///
    /// # Errors
    /// `OVERLOADED`: too much waits, and most of it is this caller's; or a search would miss its deadline. `DEADLINE_EXCEEDED`.
    pub async fn turn(&self, class: Class, caller: Account, deadline: Deadline) -> ApiResult<Turn> {
        let workers = if caller.is_partner() { &self.partners } else { &self.national };
        let (class, length) =
            if class == Class::UndatedSearch { (Class::Search, Length::Long) } else { (class, Length::Short) };
        let turns = &workers.turns[class as usize];
        let reads = || {
            if caller.is_partner() {
                self.under_way(Class::Search)
            } else {
                self.shares[Class::Search as usize].national()
            }
        };
        if class == Class::Batch
            && let Some(turn) = turns.take_unless(caller, 0).or_else(|| workers.spare.take_unless(caller, reads()))
        {
            return Ok(turn);
        }
        turns.wait(caller, length, deadline).await
    }

    /// Counts calls of a caller.
    ///
    /// # Errors
    /// `QUOTA_EXCEEDED`: the node's limit for one caller.
    pub(crate) fn count_caller(&self, caller: CallerKey, calls: u32, now: Now) -> ApiResult<()> {
        exceeded(self.count_or_wait(caller, calls, now), "caller", now)
    }

    /// Counts calls of a caller that is held back rather than refused.
    ///
    /// # Errors
    /// How long to wait.
    pub(crate) fn count_or_wait(&self, caller: CallerKey, calls: u32, now: Now) -> Result<(), Duration> {
        self.callers.spend(&caller, **self.caller_rate.load(), calls, now)
    }

    /// Counts calls under an agreement.
    ///
    /// # Errors
    /// `QUOTA_EXCEEDED`: the agreement's quota.
    pub(crate) fn count_agreement(&self, agreement: &pb::Agreement, calls: u32, now: Now) -> ApiResult<()> {
        let Some(quota) = &agreement.quota else { return Ok(()) };
        let rate = Rate { per_second: quota.per_second, burst: quota.burst, per_day: quota.per_day };
        exceeded(self.agreements.spend(&agreement.id, rate, calls, now), "agreement", now)
    }

    /// The calls that this node has counted against the agreement's own quota on the UTC day of `wall_ms`.
    pub fn spent_on(&self, agreement: &pb::Agreement, wall_ms: u64) -> u64 {
        self.agreements.spent_on(&agreement.id, wall_ms)
    }
}

/// A moment, on the two clocks that quotas go by.
#[derive(Debug, Clone, Copy)]
pub struct Now {
    /// Time since boot.
    pub boot: Duration,
    /// Milliseconds since 1970.
    pub wall_ms: u64,
}

pub(super) fn exceeded(spent: Result<(), Duration>, whose: &'static str, now: Now) -> ApiResult<()> {
    spent.map_err(|retry_after| {
        metrics::counter!(metric::QUOTA_REFUSALS, "quota" => whose).increment(1);
        let message = match whose {
            "agreement" => {
                let end = iso_text((now.wall_ms + retry_after.as_millis() as u64).next_multiple_of(1000));
                format!("the agreement's quota is exhausted until {end}; hits can still be reported and read")
            }
            _ => "this caller has exceeded the rate limit per caller; retry later".to_owned(),
        };
        Box::new(ApiError { retry_after: Some(retry_after), ..*ApiError::new(ErrorCode::QuotaExceeded, message) })
    })
}

/// The refusal of a node that has enough to do.
fn overloaded(class: Class, retry_after: Duration) -> Box<ApiError> {
    metrics::counter!(metric::OVERLOADS, "class" => class.name()).increment(1);
    let retry_after = retry_after.clamp(limits::RETRY_AFTER_MIN, limits::RETRY_AFTER_MAX);
    Box::new(ApiError { retry_after: Some(retry_after), ..*ApiError::plain(ErrorCode::Overloaded) })
}
