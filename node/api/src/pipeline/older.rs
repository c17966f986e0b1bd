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

    /// For the rules, which a caller needs to show a candidate. After a restart, even the local level has no state.
    pub(crate) async fn reading_or_older(&self, call: &Call, options: Option<&pb::ReadOptions>) -> ApiResult<Reading> {
        let reading = self.reading(call, options).await;
        if reading.as_ref().is_err_and(|error| is_stale(error))
            && self.asked_level(call, options)? == Level::Local
            && let level = Level::Bounded(self.options().bounded_default)
            && let Some((states, accepted)) = self.older_states_for(call, level)
            && let Ok((handle, older)) = states.read(accepted)
        {
            return self.look_at(call, handle, level, Some(older));
        }
        reading
    }

    /// Partners never get older data, and neither does a call that another store relays.
    fn older_states_for(&self, call: &Call, level: Level) -> Option<(&Arc<dyn OlderStates>, Duration)> {
        let applies = matches!(level, Level::Bounded(_)) && !call.is_partner() && !call.context.message.relayed;
        self.older_states().get().zip(call.accepts_age).filter(|_| applies)
    }
}

fn explained(mut error: Box<ApiError>, why: &str) -> Box<ApiError> {
    if is_stale(&error) {
        error.message = format!("{}; it serves no older data: {why}", error.message);
    }
    error
}
