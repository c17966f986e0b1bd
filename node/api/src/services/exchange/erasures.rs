//! The erasures that a partner's copy must repeat.

use alert_core::{
    alert::{Sight, Viewer},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::scan_erased_labels,
};

use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, worker::Gone},
    request::tokens::TokenKind,
    services::alerts::Room,
};

impl Operate for pb::ListErasuresRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let cluster = api.store().cluster();
        let after = api.sealer().open(TokenKind::Erasures, &cluster, &self.cursor).unwrap_or(0);
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let work = move |state: &Reading, gone: &Gone| {
            // The feed carries the alerts for all purposes of the agreement.
            let viewer = Viewer::clone(&state.viewer).for_purpose(None);
            let (mut ids, mut room) = (Vec::new(), Room::new(PAGE_RECORDS_MAX, gone));
            let reached = scan_erased_labels(&*state.handle.view, after, |id, labels| -> ApiResult<bool> {
                for label in labels {
                    if viewer.sight(&*finder.labels(state).get(label)?) != Sight::Hidden {
                        ids.push(id.to_string());
                        room.take(0);
                        break;
                    }
                }
                Ok(!room.is_over())
            })?;
            Ok((ids, reached))
        };
        let (reading, (alert_ids, reached)) = api.work_on(call, Class::Feed, reading, work).await?;
        let answer = Some(api.answer_poll(call, &reading, alert_ids.is_empty()).await?);
        Ok(pb::ErasedAlerts { answer, alert_ids, cursor: api.sealer().seal(TokenKind::Erasures, &cluster, reached) })
    }
}
