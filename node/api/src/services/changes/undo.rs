//! Lists runs, and undoes one. The state machine decides about each alert, so this only pages through them.

use alert_core::{
    alert::{AlertId, time::from_ms},
    pb::{self, UndoStatus},
    state::{
        Hits, Notified, View,
        command::{Answer, Command, Outcome, Rejection},
        read_label,
        runs::{Run, read_lacking_parts, scan_run, scan_runs},
        scan_hits,
    },
};
use futures::future::try_join_all;

use super::preview::disclosures;
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{parse_id, told_of},
        unary::Operate,
        worker::Gone,
        write::changed,
    },
    services::alerts::{Page, officer, warnings_of},
};

/// The nodes idle between two pages.
const PAGE_ALERTS: usize = 1000;

/// Pages go back in time.
fn before(page: &Page) -> u64 {
    if page.after.is_some() { page.after_number() } else { u64::MAX }
}

impl Operate for pb::ListRunsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let page = Page::open(api, call, self.page_size, &self.page_token, &[])?;
        let only = (!self.run_id.is_empty()).then(|| parse_id("run_id", &self.run_id)).transpose()?;
        let (reading, before, size) = (api.reading(call, self.read.as_ref()).await?, before(&page), page.size);
        let work = move |state: &Reading, _: &Gone| {
            let (view, caller, mut runs, mut last) = (&*state.handle.view, state.viewer.caller(), Vec::new(), None);
            match only {
                Some(id) => runs.extend(Run::read(view, caller, id)?),
                None => scan_runs(view, caller, before, |revision, run| {
                    runs.push(run);
                    last = (runs.len() == size).then_some(revision);
                    last.is_none()
                })?,
            }
            Ok((runs, last))
        };
        let (reading, (runs, last)) = api.work_on(call, Class::Batch, reading, work).await?;
        let runs = Vec::from_iter(runs.into_iter().filter(|it| !it.source.is_empty()).map(|it| pb::Run {
            id: it.id.to_string(),
            started_by: it.by.to_string(),
            started_at: Some(from_ms(it.started_ms)),
            kept_until: Some(from_ms(it.started_ms + reading.rules.feed_retention_ms())),
            source: it.source,
            counts: Some(it.counts.into()),
            undone: it.undone,
        }));
        let next_page_token = last.map(|last| page.next(api, &last.to_be_bytes())).unwrap_or_default();
        Ok(pb::Runs { answer: Some(api.disclose(call, &reading, Vec::new()).await?), runs, next_page_token })
    }
}

pub(crate) fn own_run(reading: &Reading, id: AlertId) -> ApiResult<Run> {
    let unknown = || ApiError::new(ErrorCode::NotFound, "your authority has no such run, or it is older than the feed");
    Run::read(&*reading.handle.view, reading.viewer.caller(), id)?.ok_or_else(unknown)
}

/// One page of a run's alerts.
struct Alerts {
    run: AlertId,
    by: String,
    ids: Vec<AlertId>,
    next_page_token: Vec<u8>,
}

impl Alerts {
    async fn read(api: &Api, call: &Call, reading: Reading, run_id: &str, token: &[u8]) -> ApiResult<(Reading, Self)> {
        let run = parse_id("run_id", run_id)?;
        let page = Page::open(api, call, 0, token, run.as_bytes())?;
        let before = before(&page);
        let work = move |state: &Reading, _: &Gone| {
            let (view, mut ids, mut last) = (&*state.handle.view, Vec::new(), None);
            let run = own_run(state, run)?;
            scan_run(view, &run, before, |revision, id, erased| -> ApiResult<bool> {
                let label = erased.map(|label| read_label(view, label)).transpose()?;
                ids.extend(label.is_none_or(|it| state.viewer.owns(&it) && !ids.contains(&id)).then_some(id));
                last = (ids.len() == PAGE_ALERTS).then_some(revision);
                Ok(last.is_none())
            })?;
            Ok((ids, last))
        };
        let (reading, (ids, last)) = api.work_on(call, Class::Batch, reading, work).await?;
        let next_page_token = last.map(|last| page.next(api, &last.to_be_bytes())).unwrap_or_default();
        Ok((reading, Self { run, by: officer(call), ids, next_page_token }))
    }

    fn command(&self, id: AlertId) -> Command {
        Command::Undo { run: self.run, id, by: self.by.clone() }
    }

    /// `view` is the state after the `answers`.
    fn response(self, view: &dyn View, answers: Vec<Answer>) -> ApiResult<pb::UndoResponse> {
        let outcomes = self.ids.into_iter().zip(answers).map(|(id, answer)| outcome(view, id, answer));
        let outcomes = outcomes.collect::<ApiResult<_>>()?;
        Ok(pb::UndoResponse { outcomes, next_page_token: self.next_page_token, ..Default::default() })
    }
}

fn outcome(view: &dyn View, id: AlertId, answer: Answer) -> ApiResult<pb::UndoOutcome> {
    let (status, problem) = match answer {
        Ok(done) if done.outcome == Outcome::Changed && done.state == pb::AlertState::Deleted as i32 => {
            (UndoStatus::Cancelled, String::new())
        }
        Ok(done) => {
            let lacks = read_lacking_parts(view, id)?.join(" and ");
            let status =
                if done.outcome == Outcome::Changed { UndoStatus::Restored } else { UndoStatus::AlreadyUndone };
            let lacks = (!lacks.is_empty()).then(|| format!("it lacks {lacks}"));
            let held = warnings_of(view, &done)?
                .into_iter()
                .find(|it| it.code == alert_core::alert::fault::HELD_BACK)
                .map(|warning| warning.message);
            (status, Vec::from_iter(lacks.into_iter().chain(held)).join(", and "))
        }
        Err(Rejection::VersionConflict { .. }) => (UndoStatus::ChangedSince, String::new()),
        Err(Rejection::NotFound) => (UndoStatus::Erased, String::new()),
        Err(rejection) => {
            let error = Box::<ApiError>::from(rejection);
            (UndoStatus::Refused, error.faults.first().map_or_else(|| error.message.clone(), |it| it.message.clone()))
        }
    };
    Ok(pb::UndoOutcome { alert_id: id.to_string(), status: status.into(), problem })
}

impl Operate for pb::UndoRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (here, alerts) =
            Alerts::read(api, call, api.reading(call, None).await?, &self.run_id, &self.page_token).await?;
        let (meta, page) = (&here.handle.meta, &alerts);
        let propose = |id| Box::pin(api.propose_patiently(call, meta.rules_revision, move || page.command(id)));
        let answers = try_join_all(Vec::from_iter(alerts.ids.iter().copied().map(propose))).await?;
        let revision = answers.iter().flatten().map(|it| it.revision).fold(meta.revision, u64::max);
        let changes =
            answers.iter().flatten().filter(|it| it.is_new_change()).map(|it| changed(it.id, it.version)).collect();
        let view = api.applied_here(call).await?;
        let response =
            api.host().run(alert_runtime::seam::Lane::Read, move || alerts.response(&*view, answers)).await?;
        Ok(pb::UndoResponse { answer: Some(api.written_all(call, revision, changes).await?), ..response })
    }
}

impl Operate for pb::PreviewUndoRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (reading, worker) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let (reading, alerts) = Alerts::read(api, call, reading, &self.run_id, &self.page_token).await?;
        let work = move |state: &Reading, _: &Gone| {
            let found = worker.preview(state, alerts.ids.iter().map(|id| alerts.command(*id)).collect())?;
            Ok(pb::UndoResponse { preview: Some(found.effect), ..alerts.response(&found.after, found.answers)? })
        };
        let (reading, found) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::UndoResponse { answer: Some(api.disclose(call, &reading, disclosures(&found.preview)).await?), ..found })
    }
}

impl Operate for pb::HitsOfUndoRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (reading, worker) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let (reading, alerts) = Alerts::read(api, call, reading, &self.run_id, &self.page_token).await?;
        let next_page_token = alerts.next_page_token.clone();
        let work = move |state: &Reading, _: &Gone| {
            let (mut has_hits, mut ids) = (false, Vec::new());
            for id in &alerts.ids {
                scan_hits(&*state.handle.view, Hits::Of(*id), None, |_| -> ApiResult<bool> {
                    has_hits = true;
                    Ok(false)
                })?;
            }
            // Most pages have none, and need no preview.
            if has_hits {
                let found = worker.preview(state, alerts.ids.iter().map(|id| alerts.command(*id)).collect())?;
                for done in found.answers.iter().flatten() {
                    ids.extend((Notified::by(&found.after, done)?.hits > 0).then_some(done.id));
                }
            }
            Ok(ids)
        };
        let (reading, ids) = api.work_on(call, Class::Batch, reading, work).await?;
        let answer = Some(api.disclose(call, &reading, ids.iter().copied().map(told_of).collect()).await?);
        Ok(pb::AlertsWithHits { answer, alert_ids: ids.iter().map(AlertId::to_string).collect(), next_page_token })
    }
}
