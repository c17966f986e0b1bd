//! The header `grpc-status-details-bin`: a `google.rpc.Status` with an [`ErrorDetail`] among its details.

use prost::Message;
use prost_types::Any;
use tonic::{Code, Status};
use tonic_types::pb as rpc;

use crate::v1::ErrorDetail;

/// The descriptors of `google.rpc`, for reflection.
pub const DESCRIPTOR_SET: &[u8] = rpc::FILE_DESCRIPTOR_SET;

const ERROR_DETAIL: &str = "type.googleapis.com/alertstore.v1.ErrorDetail";
const RETRY_INFO: &str = "type.googleapis.com/google.rpc.RetryInfo";

/// The [`ErrorDetail`] of a status. It comes without the `google.rpc.Status` on the multiplexed stream, and from a
/// node of release 0.5.0.
pub fn error_detail(status: &Status) -> Option<ErrorDetail> {
    // Field 1 is a text in one format and a number in the other, so at most one of them decodes.
    let detail = ErrorDetail::decode(status.details()).ok().or_else(|| {
        let details = rpc::Status::decode(status.details()).ok()?.details;
        ErrorDetail::decode(details.iter().find(|any| any.type_url == ERROR_DETAIL)?.value.as_slice()).ok()
    });
    detail.filter(|detail| !detail.code.is_empty())
}

/// A status with `detail`. A retryable error also gets a `google.rpc.RetryInfo`.
pub fn with_detail(code: Code, message: String, detail: &ErrorDetail) -> Status {
    let mut details = vec![Any { type_url: ERROR_DETAIL.into(), value: detail.encode_to_vec() }];
    if detail.retryable {
        let retry = rpc::RetryInfo { retry_delay: Some(detail.retry_after.unwrap_or_default()) };
        details.push(Any { type_url: RETRY_INFO.into(), value: retry.encode_to_vec() });
    }
    let details = rpc::Status { code: code as i32, message: message.clone(), details }.encode_to_vec();
    Status::with_details(code, message, details.into())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tonic_types::StatusExt;

    use super::*;

    #[test]
    fn both_formats_give_the_same_detail_and_the_standard_one_says_when_to_retry() {
        let delay = Duration::from_millis(1500);
        let detail = ErrorDetail {
            code: "OVERLOADED".into(),
            retryable: true,
            retry_after: delay.try_into().ok(),
            ..Default::default()
        };
        let bare = Status::with_details(Code::ResourceExhausted, "busy", detail.encode_to_vec().into());
        let converted = with_detail(Code::ResourceExhausted, "busy".into(), &detail);
        assert_eq!([error_detail(&bare), error_detail(&converted)], [Some(detail.clone()), Some(detail)]);
        assert_eq!(converted.get_details_retry_info().unwrap().retry_delay, Some(delay));
        assert_eq!(rpc::Status::decode(converted.details()).unwrap().code, Code::ResourceExhausted as i32);
        assert!(error_detail(&Status::internal("no detail")).is_none());
    }
}
