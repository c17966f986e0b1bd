//! Streams over the calls that return one page at a time.

use std::pin::Pin;

use alert_proto::v1 as pb;
use futures::{Stream, future::BoxFuture, stream::try_unfold};

use crate::{AlertClient, Error, codes, limits};

/// The pages of a call, in order. The stream ends after the last page, or after one error.
pub type Pages<P> = Pin<Box<dyn Stream<Item = Result<P, Error>> + Send>>;

/// A request with a page token: `ListRequest`, `DueForReviewRequest`, `HistoryRequest`, `ListHitsRequest`,
/// `ListFindingsRequest`, `WhoSawRequest`, `WhatDidAskRequest`, `FindAuditRequest` and `AgreementUsageRequest`. Other
/// crates cannot implement it.
pub trait Paged: sealed::Paged {}

/// A [`Paged`] request whose pages can be merged: all but the queries of audit logs.
pub trait Listing: Paged + sealed::Listing {}

mod sealed {
    use super::{AlertClient, BoxFuture, Error};

    pub trait Paged: Clone + Send + 'static {
        type Page: Default + Send + 'static;
        /// Each node has its own data and page tokens.
        const IS_PER_NODE: bool;

        fn send(self, client: &AlertClient) -> BoxFuture<'_, Result<Self::Page, Error>>;
        /// The request for the page after `page`, if there is one.
        fn after(self, page: &Self::Page) -> Option<Self>;
    }

    pub trait Listing: Paged {
        fn page_size(&mut self) -> &mut u32;
        /// Returns the number of items in `all` afterwards.
        fn append(all: &mut Self::Page, page: Self::Page) -> usize;
    }
}

impl AlertClient {
    /// Follows the page tokens from `request` to the last page. Each page is a call with its own deadline, and is
    /// requested only when the stream is polled. A page before the last can be empty.
    ///
    /// A query of an audit log needs [`AlertClient::at_node`], because each node has its own log. Without it, the
    /// stream fails with `REQUEST`.
    pub fn pages<R: Paged>(&self, request: R) -> Pages<R::Page> {
        Box::pin(try_unfold((self.clone(), Some(request)), |(client, request)| async move {
            let Some(request) = request else { return Ok(None) };
            if R::IS_PER_NODE && client.defaults().only_node.is_none() {
                let message = "each node has its own audit log: query every node in turn, with at_node";
                return Err(Error::local(codes::REQUEST, message));
            }
            let page = request.clone().send(&client).await?;
            let next = request.after(&page);
            Ok(Some((page, (client, next))))
        }))
    }

    /// Merges pages into one response with at most `limit` items. Its `next_page_token` is set if more may exist, and
    /// it is marked `without_quorum` if any page was. A limit of 0 makes no call.
    ///
    /// # Errors
    /// The error of the first page that failed.
    pub async fn collect_pages<R: Listing>(&self, mut request: R, limit: usize) -> Result<R::Page, Error> {
        if limit == 0 {
            return Ok(R::Page::default());
        }
        let size = Some(*request.page_size()).filter(|size| *size > 0).unwrap_or(limits::PAGE_ITEMS);
        let (mut all, mut count) = (R::Page::default(), 0);
        loop {
            *request.page_size() = u32::try_from(limit - count).unwrap_or(size).min(size);
            let page = request.clone().send(self).await?;
            let next = request.after(&page);
            count = R::append(&mut all, page);
            match next {
                Some(next) if count < limit => request = next,
                _ => return Ok(all),
            }
        }
    }
}

macro_rules! paged {
    ($($method:ident($request:ident) -> $page:ident, per_node: $per_node:literal $(, items: $items:ident)?;)*) => {$(
        impl Paged for pb::$request {}

        impl sealed::Paged for pb::$request {
            type Page = pb::$page;
            const IS_PER_NODE: bool = $per_node;

            fn send(self, client: &AlertClient) -> BoxFuture<'_, Result<pb::$page, Error>> {
                Box::pin(client.$method(self))
            }

            fn after(self, page: &pb::$page) -> Option<Self> {
                (!page.next_page_token.is_empty()).then(|| Self { page_token: page.next_page_token.clone(), ..self })
            }
        }

        $(
            impl Listing for pb::$request {}

            impl sealed::Listing for pb::$request {
                fn page_size(&mut self) -> &mut u32 {
                    &mut self.page_size
                }

                fn append(all: &mut pb::$page, page: pb::$page) -> usize {
                    all.answer = all.answer.take().filter(|answer| answer.without_quorum).or(page.answer);
                    all.next_page_token = page.next_page_token;
                    all.$items.extend(page.$items);
                    all.$items.len()
                }
            }
        )?
    )*};
}

paged! {
    list(ListRequest) -> ListResponse, per_node: false, items: records;
    due_for_review(DueForReviewRequest) -> ListResponse, per_node: false, items: records;
    history(HistoryRequest) -> HistoryResponse, per_node: false, items: entries;
    hits(ListHitsRequest) -> ListHitsResponse, per_node: false, items: hits;
    subject_hits(SubjectHitsRequest) -> ListHitsResponse, per_node: false;
    runs(ListRunsRequest) -> Runs, per_node: false, items: runs;
    decision_reviews(ListDecisionReviewsRequest) -> DecisionReviews, per_node: false, items: reviews;
    restrictions(ListRestrictionsRequest) -> RestrictedAlerts, per_node: false, items: alerts;
    findings(ListFindingsRequest) -> ListFindingsResponse, per_node: false, items: findings;
    who_saw(WhoSawRequest) -> AuditRecords, per_node: true;
    subject_access(SubjectAccessRequest) -> SubjectAccessResponse, per_node: false;
    find_audit(FindAuditRequest) -> AuditRecords, per_node: true;
    what_did_ask(WhatDidAskRequest) -> AuditRecords, per_node: true;
    agreement_usage(AgreementUsageRequest) -> AgreementUsage, per_node: true;
}
