//! Lists and closes the reviews of our decisions about foreign alerts.

use alert_core::{
    alert::{AlertId, Sight, time::from_ms},
    pb,
    state::{exchange::ExchangeCommand, scan_reviews},
};

use super::{Page, Room};
use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{given_record, parse_id, size},
        unary::Operate,
        worker::Gone,
    },
};

impl Operate for pb::ListDecisionReviewsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let page = Page::open(api, call, self.page_size, &self.page_token, &[])?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let (finder, after, limit) = (api.clone(), page.after.as_deref().and_then(AlertId::from_slice), page.size);
        let work = move |state: &Reading, gone: &Gone| {
            let (mut reviews, mut disclosed, mut room, mut last) =
                (Vec::new(), Vec::new(), Room::new(limit, gone), None);
            scan_reviews(&*state.handle.view, after, |id, review| -> ApiResult<bool> {
                if let Some(seen) = finder.find(state, id)?.filter(|seen| seen.sight == Sight::Owner) {
                    let record = finder.record(state, &seen)?;
                    room.take(size(&record));
                    disclosed.extend(given_record(id, &record));
                    reviews.push(pb::DecisionReview {
                        record: Some(record),
                        since: Some(from_ms(review.since_ms)),
                        has_lapsed_certificate: review.has_lapsed_certificate,
                        has_changed_subject: review.has_changed_subject,
                        has_lost_attachments: review.has_lost_attachments,
                        blocked_like: review.blocked_like.map(|id| id.to_string()).unwrap_or_default(),
                    });
                    last = room.is_over().then_some(id);
                }
                Ok(last.is_none())
            })?;
            Ok((reviews, disclosed, last))
        };
        let (reading, (reviews, disclosed, last)) = api.work_on(call, Class::Batch, reading, work).await?;
        let next_page_token = last.map(|last| page.next(api, last.as_bytes())).unwrap_or_default();
        Ok(pb::DecisionReviews {
            answer: Some(api.disclose(call, &reading, disclosed).await?),
            reviews,
            next_page_token,
        })
    }
}

impl Operate for pb::CloseDecisionReviewRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (id, expected_version) = (parse_id("alert_id", &self.alert_id)?, self.expected_version);
        api.change(call, |_| Ok((ExchangeCommand::CloseReview { id, expected_version }.into(), Vec::new()))).await
    }
}
