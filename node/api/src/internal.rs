//! The items that `alert-node` and the scenario tests need beyond the public ones. They may change in any release.

pub use crate::{
    admission::{Account, Admission, Class},
    errors::ApiResult,
    pipeline::{
        erased::reply_of,
        frame::Frame,
        stream::AnswerStream,
        unary::{Operate, Origin},
        worker::Gone,
    },
    request::{
        call::Call,
        officer::{OfficerPolicy, Verified},
        operations,
    },
    services::{
        alerts::Filter,
        callers::{AccessBackend, Circumstances},
        feed::revision_of_cursor,
        statistics::Counter,
    },
};

pub mod http {
    pub use crate::http::{
        json::message,
        routes::{ROUTES, Route},
        transcode::TIMEOUT_HEADER,
        writer::{VERDICT_FIELDS, Verdicts, Writer},
    };
}
