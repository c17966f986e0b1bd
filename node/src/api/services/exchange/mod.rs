//! The exchange service. The tasks that call other stores are in `api::exchange`.

mod copies;
mod erasures;
mod hits;
mod rules;
mod search;

use alert_core::{
    pb::{
        exchange_service_server::ExchangeService,
        {self},
    },
    state::{EXCHANGE_LEVEL, read_command_level},
};
use tonic::{Request, Response, Status};

use crate::{
    api::{
        errors::{ApiError, ApiResult, ErrorCode},
        pipeline::{read::Reading, unary::Api},
        request::call::Call,
    },
    backend::Receipt,
};

type Reply<T> = Result<Response<T>, Status>;

#[tonic::async_trait]
impl ExchangeService for Api {
    async fn get(&self, request: Request<pb::GetExchangeRequest>) -> Reply<pb::ExchangeResponse> {
        self.unary(request).await
    }

    async fn put_rules(&self, request: Request<pb::PutExchangeRulesRequest>) -> Reply<pb::ExchangeResponse> {
        self.unary(request).await
    }

    async fn search(&self, request: Request<pb::ScopedSearchRequest>) -> Reply<pb::ScopedSearchResponse> {
        self.unary(request).await
    }

    async fn get_terms(&self, request: Request<pb::GetTermsRequest>) -> Reply<pb::Terms> {
        self.unary(request).await
    }

    async fn list_erasures(&self, request: Request<pb::ListErasuresRequest>) -> Reply<pb::ErasedAlerts> {
        self.unary(request).await
    }

    async fn list_hit_changes(&self, request: Request<pb::ListHitChangesRequest>) -> Reply<pb::HitChanges> {
        self.unary(request).await
    }

    async fn list_recent_hits(&self, request: Request<pb::ListRecentHitsRequest>) -> Reply<pb::ListHitsResponse> {
        self.unary(request).await
    }

    async fn get_hit_deliveries(&self, request: Request<pb::GetHitDeliveriesRequest>) -> Reply<pb::HitDeliveries> {
        self.unary(request).await
    }

    async fn register_copy(&self, request: Request<pb::RegisterCopyRequest>) -> Reply<pb::CopiesResponse> {
        self.unary(request).await
    }

    async fn confirm_copy_purge(&self, request: Request<pb::ConfirmCopyPurgeRequest>) -> Reply<pb::CopiesResponse> {
        self.unary(request).await
    }

    async fn list_copies(&self, request: Request<pb::ListCopiesRequest>) -> Reply<pb::CopiesResponse> {
        self.unary(request).await
    }
}

/// True once every member can apply the commands of the exchange.
pub fn is_enabled(reading: &Reading) -> ApiResult<bool> {
    Ok(read_command_level(&*reading.handle.view)? >= EXCHANGE_LEVEL)
}

fn require_enabled(reading: &Reading) -> ApiResult<()> {
    if is_enabled(reading)? {
        return Ok(());
    }
    let message = format!("this call needs feature version {EXCHANGE_LEVEL}; upgrade every node first");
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
