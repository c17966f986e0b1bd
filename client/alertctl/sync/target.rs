//! Where a sync sends its writes: to the store, or to the store's preview.

use std::iter;

use alert_base::fault::{
    DOUBLE_ENCODED, HELD_BACK, LIMITS_KEPT, LOST_CHARACTERS, OPEN_HITS, SPREADSHEET_NUMBER, UNUSUAL,
};
use alert_client::{AlertClient, Error, codes, pb};
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};

use crate::{
    exit::Failure,
    limits::SYNC_CALLS_IN_FLIGHT,
    preview::{Total, batch},
};

/// The accepted write, or the reasons for its rejection.
pub type Outcome = Result<Stored, Vec<pb::Fault>>;

#[derive(Clone, Default)]
pub struct Stored {
    /// A preview may lack it.
    pub id: String,
    /// The alert has inherited a restriction.
    pub is_held_back: bool,
    /// The reporters of its hits get a notice.
    pub has_open_hits: bool,
    /// The node's warnings of text that a search may not find, and of limits that the list lacks.
    pub damage: Vec<pb::Fault>,
}

impl Stored {
    pub fn new(id: String, warnings: &[pb::Fault]) -> Self {
        let has = |code| warnings.iter().any(|it| it.code == code);
        let is_name = |path: &str| path.contains(".names[") || path.ends_with("identities");
        let is_damage = |it: &&pb::Fault| {
            [DOUBLE_ENCODED, LOST_CHARACTERS, SPREADSHEET_NUMBER, LIMITS_KEPT].contains(&&*it.code)
                || it.code == UNUSUAL && (it.field_path.ends_with("number") || is_name(&it.field_path))
        };
        let damage = warnings.iter().filter(is_damage).cloned().collect();
        Self { id, is_held_back: has(HELD_BACK), has_open_hits: has(OPEN_HITS), damage }
    }
}

#[derive(Clone, Copy)]
pub struct Target<'a> {
    pub client: &'a AlertClient,
    /// Set in a dry run.
    pub preview: Option<&'a Total>,
}

/// Separates the rejection of one alert from a failure that ends the run.
fn rejection<T>(result: Result<T, Error>) -> Result<Result<T, Vec<pb::Fault>>, Failure> {
    match result {
        Err(error) if error.retryable || error.maybe_applied || error.is_unavailable() => Err(error.into()),
        Err(error) if error.faults.is_empty() => {
            Ok(Err(vec![alert_base::fault::fault("", &error.code, &error.message)]))
        }
        result => Ok(result.map_err(|error| error.faults.clone())),
    }
}

fn written(result: Result<pb::WriteResponse, Error>) -> Result<Outcome, Failure> {
    rejection(result.map(|it| Stored::new(it.alert_id, &it.warnings)))
}

fn previewed(outcome: pb::ImportOutcome) -> Outcome {
    if outcome.status() == pb::ImportStatus::Rejected {
        Err(outcome.faults)
    } else {
        Ok(Stored::new(outcome.alert_id, &outcome.faults))
    }
}

/// True if the alert has ended meanwhile.
pub fn has_ended(faults: &[pb::Fault]) -> bool {
    faults.iter().any(|it| [codes::NOT_FOUND, codes::WRONG_STATE].contains(&it.code.as_str()))
}

impl<'a> Target<'a> {
    pub fn import(
        self,
        mut lines: impl Iterator<Item = pb::ImportLine> + Send + 'static,
    ) -> BoxStream<'a, Result<pb::ImportOutcome, Error>> {
        let Some(total) = self.preview else { return self.client.import(stream::iter(lines)).boxed() };
        stream::iter(iter::from_fn(move || Some(batch(&mut lines)).filter(|it| !it.is_empty())))
            .then(move |lines| total.import(self.client, lines))
            .map_ok(|all| stream::iter(all).map(Ok))
            .try_flatten()
            .boxed()
    }

    async fn preview_one(self, total: &Total, request: pb::PreviewAlertsRequest) -> Result<Outcome, Failure> {
        let outcome = total.ask(self.client, request).await?.pop();
        outcome.map(previewed).ok_or_else(|| Failure::failed("the preview has no outcome for a write"))
    }

    pub async fn create(self, alert: &pb::Alert) -> Result<Outcome, Failure> {
        let request = pb::CreateRequest::new(alert.clone());
        let Some(total) = self.preview else { return written(self.client.create(request).await) };
        self.preview_one(total, pb::PreviewAlertsRequest { creations: vec![request], ..Default::default() }).await
    }

    /// Reads the alert again, because an update replaces its local effects, and one may have been certified meanwhile.
    pub async fn update(self, id: &str, listed: &pb::Alert) -> Result<Outcome, Failure> {
        let record = match rejection(self.client.get(pb::GetRequest::new(id)).await)? {
            Ok(response) => response.record.unwrap_or_default(),
            Err(faults) => return Ok(Err(faults)),
        };
        let mut alert = pb::Alert { id: id.into(), ..listed.clone() };
        let effects = &mut alert.action.get_or_insert_default().local_effects;
        if effects.is_empty() {
            *effects = record.alert.and_then(|alert| alert.action).unwrap_or_default().local_effects;
        }
        let expected_version = record.info.unwrap_or_default().version;
        let request = pb::UpdateRequest { alert: Some(alert), expected_version, context: None };
        let Some(total) = self.preview else { return written(self.client.update(request).await) };
        self.preview_one(total, pb::PreviewAlertsRequest { updates: vec![request], ..Default::default() }).await
    }

    /// Returns the outcomes in order. The store has no preview of an extension.
    pub async fn extend(self, requests: impl Iterator<Item = pb::ExtendRequest>) -> Result<Vec<Outcome>, Failure> {
        if self.preview.is_some() {
            return Ok(requests.map(|it| Ok(Stored::new(it.alert_id, &[]))).collect());
        }
        each(requests.map(|it| self.client.extend(it))).await
    }

    /// Returns the outcomes in order.
    pub async fn cancel(self, mut requests: impl Iterator<Item = pb::CancelRequest>) -> Result<Vec<Outcome>, Failure> {
        let Some(total) = self.preview else { return each(requests.map(|it| self.client.cancel(it))).await };
        let mut outcomes = Vec::new();
        while let cancellations = batch(&mut requests)
            && !cancellations.is_empty()
        {
            let request = pb::PreviewAlertsRequest { cancellations, ..Default::default() };
            outcomes.extend(total.ask(self.client, request).await?.into_iter().map(previewed));
        }
        Ok(outcomes)
    }
}

async fn each(
    calls: impl Iterator<Item: Future<Output = Result<pb::WriteResponse, Error>>>,
) -> Result<Vec<Outcome>, Failure> {
    stream::iter(calls).buffered(SYNC_CALLS_IN_FLIGHT).map(written).try_collect().await
}
