//! Returns one full record, with its own audit record.

use alert_core::pb;

use crate::api::{
    errors::ApiResult,
    pipeline::{
        redact::{given_link, given_record, parse_id},
        unary::{Api, Operate},
    },
    request::{
        call::Call,
        operations::{self, Operation},
    },
};

impl Operate for pb::GetRequest {
    const OPERATION: &'static Operation = &operations::GET;
    type Reply = pb::GetResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let seen = api.find_or_refuse(&reading, id)?;
        let record = api.record(&reading, &seen)?;
        let links = if self.with_links { api.links(&reading, id)? } else { Vec::new() };
        let linked = links.iter().filter_map(|link| given_link(link, id));
        let disclosed = given_record(id, &record).chain(linked).collect();
        Ok(pb::GetResponse {
            answer: Some(api.disclose(call, &reading, disclosed).await?),
            record: Some(record),
            links,
        })
    }
}
