//! Searches that accept older data. They get fresh data if the node has it within a moment, and otherwise the state that
//! it has, up to the age that both the caller and the site's policy allow.

use std::{sync::Arc, time::Duration};

use alert_core::pb;
use alert_runtime::{
    backend::{Level, older::OlderStates},
    limits::CUT_OFF_AFTER,
};
use tokio::time::timeout;

use super::{api::Api, read::Reading};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::call::Call,
};

/// How long a search waits for a fresh state if it could have an older one.
const FRESH_WAIT: Duration = Duration::from_millis(250);

/// The errors of a node whose state is not fresh.
fn is_stale(error: &ApiError) -> bool {
    matches!(error.code, ErrorCode::NoQuorum | ErrorCode::Behind | ErrorCode::NodeNotReady)
}

impl Api {
    /// Answers a search whose caller has sent `alertstore-accept-age`. `answer` may run twice.
    pub(crate) async fn fresh_or_older<T, F: Future<Output = ApiResult<T>>>(
        &self,
        call: &Call,
        options: Option<&pb::ReadOptions>,
        answer: impl Fn(Reading) -> F,
    ) -> ApiResult<T> {
        let level = self.asked_level(call, options)?;
        let Some((states, accepted)) = self.older_states_for(call, level) else {
            return answer(self.reading(call, options).await?).await;
        };
        let age = match states.age(accepted) {
            Ok(age) => age,
            Err(why) => {
                let reading = self.reading(call, options).await.map_err(|error| explained(error, &why))?;
                return answer(reading).await;
            }
        };
        if age < CUT_OFF_AFTER
            && let Ok(fresh) = timeout(FRESH_WAIT, self.reading_at(call, level)).await
        {
            match async { answer(fresh?).await }.await {
                Err(error) if is_stale(&error) => {}
                answered => return answered,
            }
        }
        let (handle, older) =
            states.read(accepted).map_err(|why| explained(ApiError::plain(ErrorCode::NoQuorum), &why))?;
        answer(self.look_at(call, handle, level, Some(older))?).await
    }

    /// After a restart without a quorum, even the local level has no state, and fails with `error`. A port then serves its
    /// older data to the reads that show a candidate. A search must ask for that, to get its second check.
    pub(super) fn local_after_restart(&self, call: &Call, error: Box<ApiError>) -> ApiResult<Reading> {
        let applies = is_stale(&error) && !call.operation.search && may_have_older(call);
        let Some(states) = self.older_states().get().filter(|_| applies) else { return Err(error) };
        let (handle, older) = states.read(call.accepts_age.unwrap_or(Duration::MAX)).map_err(|_| error)?;
        self.look_at(call, handle, Level::Local, Some(older))
    }

    fn older_states_for(&self, call: &Call, level: Level) -> Option<(&Arc<dyn OlderStates>, Duration)> {
        let applies = matches!(level, Level::Bounded(_)) && may_have_older(call);
        self.older_states().get().zip(call.accepts_age).filter(|_| applies)
    }
}

/// Partners never get older data, and neither does a call that another store relays.
fn may_have_older(call: &Call) -> bool {
    !call.is_partner() && !call.context.message.relayed
}

fn explained(mut error: Box<ApiError>, why: &str) -> Box<ApiError> {
    if is_stale(&error) {
        error.message = format!("{}; it serves no older data: {why}", error.message);
    }
    error
}
