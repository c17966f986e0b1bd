//! Adds up and shows the store's previews, and asks before a large effect.

use std::{
    io::{self, IsTerminal},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use alert_base::{fault, limits::RECORD_BYTES_MAX};
use alert_client::{AlertClient, Error, pb, present::one_line, prost::Message};
use futures::{StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;

use crate::{
    App,
    command::open_hits,
    exit::{Exit, Failure},
    limits::CHECK_CALLS_IN_FLIGHT,
    output::{facts, say},
};

/// A terminal asks if at least this many alerts are overwritten, cancelled, withdrawn or disclosed.
const LARGE_ALERTS: u64 = 10;
const SUBJECTS_SHOWN_MAX: usize = 100;
pub const REQUEST_WRITES: usize = 256;
const REQUEST_BYTES: usize = 512 * 1024;

/// The sum of several previews.
#[derive(Default)]
pub struct Total {
    /// `None` before the first.
    sum: Mutex<Option<pb::Preview>>,
    /// The alerts whose hits would get a notice.
    with_open_hits: AtomicUsize,
}

impl Total {
    pub fn add(&self, more: Option<pb::Preview>) {
        let (Some(more), mut sum) = (more, self.sum.lock()) else { return };
        let (sum, added) = (sum.get_or_insert_default(), more.counts.unwrap_or_default());
        let counts = sum.counts.get_or_insert_default();
        counts.created += added.created;
        counts.overwritten += added.overwritten;
        counts.cancelled += added.cancelled;
        counts.changed_subjects += added.changed_subjects;
        sum.withdrawn += more.withdrawn;
        sum.disclosed += more.disclosed;
        sum.subjects.extend(more.subjects);
        sum.subjects.truncate(SUBJECTS_SHOWN_MAX);
        for row in more.audiences {
            match sum.audiences.iter_mut().find(|it| it.agreement_id == row.agreement_id) {
                Some(it) => (it.loses, it.gains) = (it.loses + row.loses, it.gains + row.gains),
                None => sum.audiences.push(row),
            }
        }
    }

    /// Previews writes, and returns their outcomes.
    pub async fn ask(
        &self,
        client: &AlertClient,
        request: pb::PreviewAlertsRequest,
    ) -> Result<Vec<pb::ImportOutcome>, Error> {
        let response = client.preview_alerts(request).await?;
        self.add(response.preview);
        let warnings = response.outcomes.iter().flat_map(|it| &it.faults).filter(|it| it.code == fault::OPEN_HITS);
        self.with_open_hits.fetch_add(warnings.count(), Ordering::Relaxed);
        Ok(response.outcomes)
    }

    /// Previews import lines, and returns their outcomes in any order. An oversized record is only validated.
    pub async fn import(
        &self,
        client: &AlertClient,
        mut lines: Vec<pb::ImportLine>,
    ) -> Result<Vec<pb::ImportOutcome>, Error> {
        // Several oversized records would exceed the limit of one message.
        let oversized = Vec::from_iter(
            lines.extract_if(.., |it| it.alert.as_ref().is_some_and(|it| it.encoded_len() > RECORD_BYTES_MAX)),
        );
        let mut found = self.ask(client, pb::PreviewAlertsRequest { lines, ..Default::default() }).await?;
        found.extend(validate(client, oversized).await?);
        Ok(found)
    }

    pub fn take(&self) -> Option<pb::Preview> {
        self.sum.lock().take()
    }
}

/// Validates each line as a new alert. The outcome of a valid one has no status.
pub async fn validate(client: &AlertClient, lines: Vec<pb::ImportLine>) -> Result<Vec<pb::ImportOutcome>, Error> {
    let one = |pb::ImportLine { line, alert }| async move {
        let faults = client.validate(pb::ValidateRequest { alert, ..Default::default() }).await?.faults;
        let status = if fault::blocks(&faults) { pb::ImportStatus::Rejected } else { pb::ImportStatus::Unspecified };
        Ok(pb::ImportOutcome { line, status: status.into(), faults, ..Default::default() })
    };
    stream::iter(lines).map(one).buffer_unordered(CHECK_CALLS_IN_FLIGHT).try_collect().await
}

/// Takes the writes for one request.
pub fn batch<T: Message>(mut writes: impl Iterator<Item = T>) -> Vec<T> {
    let (mut batch, mut bytes) = (Vec::new(), 0);
    while batch.len() < REQUEST_WRITES
        && bytes < REQUEST_BYTES
        && let Some(write) = writes.next()
    {
        bytes += write.encoded_len();
        batch.push(write);
    }
    batch
}

pub fn text(preview: &pb::Preview) -> String {
    let counts = preview.counts.unwrap_or_default();
    let rows = [
        ("would create", counts.created),
        ("would overwrite", counts.overwritten),
        ("would cancel", counts.cancelled),
        ("would withdraw", preview.withdrawn),
        ("would disclose", preview.disclosed),
    ];
    let mut lines = vec![facts(rows.map(|(what, count)| (what, count.to_string())))];
    for pb::AudienceChange { agreement_id, loses, gains } in &preview.audiences {
        let who = if agreement_id.is_empty() {
            "national officers".into()
        } else {
            format!("agreement {}", one_line(agreement_id))
        };
        lines.push(format!("{who}: {loses} alerts lost, {gains} gained"));
    }
    for pb::ChangedSubject { alert_id, reference, before, after, .. } in &preview.subjects {
        let change =
            if before == after { "loses a name, date of birth or number".into() } else { format!("becomes {after}") };
        lines.push(one_line(&format!("CHANGED SUBJECT {reference} ({alert_id}): {before} {change}")).into_owned());
    }
    let unnamed = counts.changed_subjects.saturating_sub(preview.subjects.len() as u64);
    lines.extend((unnamed > 0).then(|| format!("{unnamed} more changed subjects are not shown")));
    lines.extend(preview.open_hits.iter().filter_map(open_hits::line));
    lines.extend((!preview.open_hits.is_empty()).then(|| "The reporters of these hits get a notice.".into()));
    lines.extend(preview.omits_covert.then(|| "COVERT alerts may be affected too. They are not counted.".into()));
    lines.join("\n")
}

/// For a dry run.
pub fn show(preview: Option<pb::Preview>) {
    say(preview.as_ref().map_or("warning: there is no preview: it needs a readable record".into(), text));
}

impl App {
    async fn change_limit(&self) -> u64 {
        // The change itself reports a failure, and the store enforces the limit in any case.
        self.client.change_limit(Default::default()).await.map_or(0, |it| it.alerts)
    }

    async fn warn_of_limit(&self, alerts: u64) {
        let limit = self.change_limit().await;
        if (1..alerts).contains(&limit) {
            say(format_args!(
                "warning: this would be REFUSED: it affects {alerts} alerts, but the change limit is {limit}"
            ));
        }
    }

    /// For the dry run of an import or sync.
    pub async fn show_run(&self, preview: Option<pb::Preview>) {
        let counts = preview.as_ref().and_then(|it| it.counts).unwrap_or_default();
        show(preview);
        self.warn_of_limit(counts.overwritten + counts.cancelled).await;
    }

    pub fn is_attended(&self) -> bool {
        !self.yes && io::stdin().is_terminal() && io::stderr().is_terminal()
    }

    fn ask_if_large(&self, preview: &pb::Preview) -> Result<(), Failure> {
        let counts = preview.counts.unwrap_or_default();
        let alerts = counts.cancelled + counts.overwritten.max(preview.withdrawn + preview.disclosed);
        let is_grave = counts.changed_subjects > 0 || preview.omits_covert || !preview.open_hits.is_empty();
        match (alerts >= LARGE_ALERTS || is_grave, self.is_attended()) {
            (true, true) => return self.confirm(&text(preview)),
            (true, false) => say(text(preview)),
            (false, _) => {}
        }
        Ok(())
    }

    /// Previews an import or sync if somebody can be asked, or if it could stop halfway at the change limit.
    pub async fn guard_run(
        &self,
        preview: impl AsyncFnOnce(Arc<Total>) -> Result<Option<pb::Preview>, Failure>,
    ) -> Result<(), Failure> {
        let limit = self.change_limit().await;
        if limit == 0 && !self.is_attended() {
            return Ok(());
        }
        let total = Arc::<Total>::default();
        let Some(preview) = preview(total.clone()).await? else {
            show(None);
            return Ok(());
        };
        let alerts = preview.counts.map_or(0, |it| it.overwritten + it.cancelled);
        if (1..alerts).contains(&limit) {
            say(text(&preview));
            return Err(Failure::failed(format!(
                "this would overwrite or cancel {alerts} alerts, but the change limit is {limit}; nothing changed"
            )));
        }
        match total.with_open_hits.load(Ordering::Relaxed) {
            alerts @ 1.. if self.is_attended() => {
                self.confirm(&format!("{}\n{}", text(&preview), open_hits::summary(alerts)))
            }
            _ => self.ask_if_large(&preview),
        }
    }

    /// Returns an exit code after a dry run. `consequences` always need a confirmation.
    pub async fn guard_policy(
        &self,
        change: pb::preview_policy_request::Change,
        is_dry_run: bool,
        consequences: &str,
    ) -> Result<Option<Exit>, Failure> {
        let response =
            self.client.preview_policy(pb::PreviewPolicyRequest { change: Some(change), ..Default::default() }).await;
        if is_dry_run {
            let preview = response?.preview.unwrap_or_default();
            self.output.message(&preview, text)?;
            self.warn_of_limit(preview.disclosed.max(preview.counts.unwrap_or_default().cancelled + preview.withdrawn))
                .await;
            say(format!("{consequences}\nDry run: nothing was changed.").trim_start());
            return Ok(Some(Exit::Ok));
        }
        let preview = if self.is_attended() { response?.preview } else { response.unwrap_or_default().preview };
        if consequences.is_empty() {
            return self.ask_if_large(&preview.unwrap_or_default()).map(|()| None);
        }
        preview.iter().for_each(|it| say(text(it)));
        self.confirm(consequences).map(|()| None)
    }
}
