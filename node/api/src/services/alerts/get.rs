//! Returns one full record, with its own audit record.

use alert_core::pb;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{Seen, given_link, given_record, parse_id, short_text},
        unary::Operate,
        worker::Gone,
    },
    services::live::RemoteId,
};

impl Operate for pb::GetRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if let Some(alert) = RemoteId::of_call(call, &self.alert_id).filter(|_| self.reference.is_none()) {
            return Box::pin(api.get_remote(call, alert, self.read.as_ref())).await;
        }
        let (reading, seen) = find(self, api, call).await?;
        let id = seen.id;
        let record = api.record(&reading, &seen)?;
        let links = if self.with_links { api.links(&reading, id, &seen.stored)? } else { Vec::new() };
        let linked = links.iter().filter_map(|link| given_link(link, id));
        let disclosed = given_record(id, &record).chain(linked).collect();
        Ok(pb::GetResponse {
            answer: Some(api.disclose(call, &reading, disclosed).await?),
            record: Some(record),
            links,
        })
    }
}

/// The alert that the request names, and the state in which it was found.
async fn find(request: &pb::GetRequest, api: &Api, call: &Call) -> ApiResult<(Reading, Seen)> {
    let Some(reference) = request.reference.clone() else {
        let id = parse_id("alert_id", &request.alert_id)?;
        let reading = api.reading(call, request.read.as_ref()).await?;
        let seen = match api.find(&reading, id)? {
            Some(seen) => seen,
            None => match <[Seen; 1]>::try_from(api.find_followed(&reading, &id.to_string(), |_| true)?) {
                Ok([seen]) => seen,
                Err(all) if all.is_empty() => return Err(ApiError::not_found("alert")),
                Err(_) => {
                    return Err(ApiError::field(
                        "alert_id",
                        "INVALID",
                        "several sources have this id; give it as a reference, with the source",
                    ));
                }
            },
        };
        return Ok((reading, seen));
    };
    if !request.alert_id.is_empty() {
        return Err(ApiError::field("reference", "INCONSISTENT", "give either alert_id or reference, not both"));
    }
    if short_text("reference.reference", &reference.reference)?.is_empty() {
        return Err(ApiError::field("reference.reference", "REQUIRED", "the owner's reference is required"));
    }
    let reading = api.reading(call, request.read.as_ref()).await?;
    let finder = api.clone();
    let work = move |state: &Reading, _: &Gone| finder.find_by_reference(state, &reference);
    api.work_on(call, Class::Search, reading, work).await
}
