//! Links between alerts.

use alert_core::{
    alert::validate::validate_link,
    pb,
    state::{command::Command, read_links_of},
};
use prost::Message;

use super::life::officer;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        redact::{given_link, parse_id},
        unary::Operate,
        write::changed,
    },
};

impl Operate for pb::LinkRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let a = parse_id("alert_a", &self.alert_a)?;
        let link = pb::Link {
            alert_a: self.alert_a.clone(),
            alert_b: self.alert_b.clone(),
            kind: self.kind.clone(),
            created_by: officer(call),
            note: self.note.clone(),
            ..Default::default()
        };
        let mut here = api.here(call).await?;
        let link = here.canonical(&link);
        let judged = ApiError::unless_valid(ErrorCode::RequestInvalid, "", validate_link(&link, &here.rules))
            .map(|warnings| (Command::Link { id: api.new_id(), link: link.encode_to_vec() }, warnings));
        let (done, _) = api.propose_judged(call, &here, judged).await?;
        here.handle.view = api.applied_here(call).await?;
        let id = done.id.to_string();
        let link = read_links_of(&*here.handle.view, a)?.into_iter().find(|link| link.id == id);
        // Two alerts that were linked already keep their link, which the owner of the other one may have made.
        let link = link.map(|link| api.shown_link(&here, link)).transpose()?;
        let told = link.as_ref().and_then(|link| given_link(link, a));
        let disclosed = std::iter::once(changed(done.id, done.version)).chain(told).collect();
        let answer = Some(api.written_all(call, done.revision, disclosed).await?);
        Ok(pb::LinkResponse { answer, link, repeated_request: done.repeated })
    }
}

impl Operate for pb::UnlinkRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("link_id", &self.link_id)?;
        api.change(call, |_| Ok((Command::Unlink { id }, Vec::new()))).await
    }
}
