//! The alert service.
//!
//! * `content`: create and update; `life`: lifecycle writes that leave the content unchanged; `links`; `attachments`
//! * `get`, `list`, `history`, `due`: reads; `import`, `export`: bulk transfer
//! * `filter`, `page`: filters and pagination; `origins`: look-ups by an owner's reference

mod approval;
mod attachments;
mod content;
mod decisions;
mod due;
mod export;
mod filter;
mod get;
mod history;
mod import;
mod life;
mod links;
mod list;
mod origins;
mod page;
mod restrictions;
mod revert;
mod warnings;

use alert_core::pb::{self, alert_service_server::AlertService};
pub(crate) use content::prepare;
pub use filter::Filter;
pub(crate) use import::outcome_of;
pub(crate) use life::{cancellation, officer};
pub(crate) use page::{Page, Room};
use tonic::{Request, Streaming};
pub(crate) use warnings::warnings_of;

use super::{Reply, service};
use crate::pipeline::{stream::AnswerStream, unary::Api};

service! {
    AlertService {
        validate(ValidateRequest) -> ValidateResponse;
        check_duplicates(CheckDuplicatesRequest) -> CheckDuplicatesResponse;
        create(CreateRequest) -> WriteResponse;
        update(UpdateRequest) -> WriteResponse;
        submit(SubmitRequest) -> WriteResponse;
        approve(ApproveRequest) -> WriteResponse;
        reject(RejectRequest) -> WriteResponse;
        extend(ExtendRequest) -> WriteResponse;
        restrict(RestrictRequest) -> WriteResponse;
        lift_restriction(LiftRestrictionRequest) -> WriteResponse;
        cancel(CancelRequest) -> WriteResponse;
        erase(EraseRequest) -> WriteResponse;
        withdraw_consent(WithdrawConsentRequest) -> WriteResponse;
        link(LinkRequest) -> LinkResponse;
        unlink(UnlinkRequest) -> WriteResponse;
        transfer_owner(TransferOwnerRequest) -> WriteResponse;
        get(GetRequest) -> GetResponse;
        list(ListRequest) -> ListResponse;
        history(HistoryRequest) -> HistoryResponse;
        due_for_review(DueForReviewRequest) -> ListResponse;
    }

    type ImportStream = AnswerStream<pb::ImportResponse>;

    async fn import(&self, request: Request<Streaming<pb::ImportRequest>>) -> Reply<Self::ImportStream> {
        self.import_stream(request).await
    }

    type ExportStream = AnswerStream<pb::ExportResponse>;

    async fn export(&self, request: Request<pb::ExportRequest>) -> Reply<Self::ExportStream> {
        self.export_stream(request).await
    }

    async fn put_attachment(
        &self,
        request: Request<Streaming<pb::PutAttachmentRequest>>,
    ) -> Reply<pb::PutAttachmentResponse> {
        self.put_attachment_stream(request).await
    }

    type GetAttachmentStream = AnswerStream<pb::GetAttachmentResponse>;

    async fn get_attachment(&self, request: Request<pb::GetAttachmentRequest>) -> Reply<Self::GetAttachmentStream> {
        self.get_attachment_stream(request).await
    }
}
