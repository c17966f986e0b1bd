//! The exchange service. The tasks that call other stores are in `api::exchange`.

mod copies;
mod digests;
mod erasures;
mod hits;
mod rules;
mod search;
mod sharing;
mod terms;

use alert_core::{
    pb::{
        exchange_service_server::ExchangeService,
        {self},
    },
    state::{EXCHANGE_LEVEL, read_command_level},
};
use alert_runtime::backend::Receipt;

use super::service;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{read::Reading, unary::Api},
    request::call::Call,
};

service! {
    ExchangeService {
        get(GetExchangeRequest) -> ExchangeResponse;
        put_rules(PutExchangeRulesRequest) -> ExchangeResponse;
        search(ScopedSearchRequest) -> ScopedSearchResponse;
        get_terms(GetTermsRequest) -> Terms;
        list_erasures(ListErasuresRequest) -> ErasedAlerts;
        list_hit_changes(ListHitChangesRequest) -> HitChanges;
        list_recent_hits(ListRecentHitsRequest) -> ListHitsResponse;
        get_hit_deliveries(GetHitDeliveriesRequest) -> HitDeliveries;
        register_copy(RegisterCopyRequest) -> CopiesResponse;
        confirm_copy_purge(ConfirmCopyPurgeRequest) -> CopiesResponse;
        list_copies(ListCopiesRequest) -> CopiesResponse;
    }
}

/// True once every member can apply the commands of the exchange.
pub fn is_enabled(reading: &Reading) -> ApiResult<bool> {
    Ok(read_command_level(&*reading.handle.view)? >= EXCHANGE_LEVEL)
}

fn require_enabled(reading: &Reading) -> ApiResult<()> {
    require_level(reading, EXCHANGE_LEVEL)
}

pub(super) fn require_level(reading: &Reading, level: u32) -> ApiResult<()> {
    if read_command_level(&*reading.handle.view)? >= level {
        return Ok(());
    }
    let message = format!("this call needs feature version {level}; upgrade every node first");
    Err(ApiError::new(ErrorCode::Unimplemented, message))
}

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
