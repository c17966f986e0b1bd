//! The exchange service. The tasks that call other stores are in `exchange_tasks`.

mod copies;
mod digests;
mod erasures;
mod hits;
mod rules;
mod search;
mod sharing;
mod terms;

use alert_core::pb;
use alert_runtime::backend::Receipt;

use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call, read::Reading},
};

impl Api {
    /// Like a progress mark of the feed, an empty response to a poll discloses nothing, so it is not logged.
    async fn answer_poll(&self, call: &Call, reading: &Reading, is_empty: bool) -> ApiResult<pb::AnswerContext> {
        if !is_empty {
            return self.disclose(call, reading, Vec::new()).await;
        }
        self.keep_step(call).await;
        Ok(self.context_of(call, reading, Receipt(String::new())))
    }
}
