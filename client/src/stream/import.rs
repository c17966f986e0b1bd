//! Import: any number of alerts, with one outcome per line.

use std::sync::Arc;

use alert_base::{fault, limits::RECORD_BYTES_MAX};
use alert_proto::v1::{
    alert_service_client::AlertServiceClient,
    {self as pb},
};
use futures::Stream;
use prost::Message;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming, transport::Channel};

use super::{
    course::Course,
    duplex::{self, Answered, Answers, Duplex},
};
use crate::{AlertClient, call::fill_context, limits, session::Demand};

/// The outcomes of an import, in any order.
pub type ImportStream = Answers<pb::ImportOutcome>;

impl AlertClient {
    /// Imports a stream of alerts. Each line gets one outcome, and an invalid line does not stop the import. Line
    /// numbers must be unique. An alert above 256 KiB is reported as `REJECTED` without being sent.
    ///
    /// `lines` is read only as fast as the cluster responds. If a connection is lost, the unanswered lines are resent.
    /// Lines are keyed by (owner, source system, reference), so nothing is added twice. A line that was applied before
    /// its response was lost is reported as `UNCHANGED`, and overwrites no newer line.
    ///
    /// If several lines concern one alert, the last one wins. If they have no source version, each waits for the
    /// outcome of the previous one.
    ///
    /// The stream ends with an error if the whole import is rejected, or if no outcome arrives within the client's
    /// deadline (default 60 s).
    ///
    /// ```no_run
    /// use alert_client::{AlertClient, pb};
    /// # async fn example(client: AlertClient, alerts: Vec<pb::Alert>) -> Result<(), alert_client::Error> {
    /// let lines = (1..).zip(alerts).map(|(line, alert)| pb::ImportLine { line, alert: Some(alert) });
    /// let mut outcomes = client.import(futures::stream::iter(lines));
    /// while let Some(outcome) = outcomes.next().await {
    ///     let outcome = outcome?;
    ///     println!("line {}: {:?}", outcome.line, outcome.status());
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub fn import(&self, lines: impl Stream<Item = pb::ImportLine> + Send + 'static) -> ImportStream {
        let mut context = None;
        fill_context(&mut context, self.defaults(), self.routing().random());
        let sender = (u128::from_le_bytes(self.routing().random().bytes()) as u64).max(1);
        duplex::start(Course::new(self.clone(), Demand::Nothing), Import { context, sender }, lines)
    }
}

struct Import {
    context: Option<pb::CallContext>,
    /// With the lines' positions, it lets the store recognise a line that was resent or delayed.
    sender: u64,
}

impl Duplex for Import {
    type Item = pb::ImportLine;
    type Key = u64;
    type Outcome = pb::ImportOutcome;
    type Request = pb::ImportRequest;
    type Response = pb::ImportResponse;

    const NAME: &'static str = "import";
    const TO_LEADER: bool = true;
    const WINDOW: usize = limits::IMPORT_WINDOW_LINES;
    const MESSAGE_ITEMS: usize = limits::IMPORT_MESSAGE_LINES;
    const MESSAGE_BYTES: usize = limits::IMPORT_MESSAGE_BYTES;

    fn key(line: &pb::ImportLine) -> u64 {
        line.line
    }

    /// Without versions the store takes whatever comes last for the newest.
    fn order_key(line: &pb::ImportLine) -> Option<(String, String)> {
        let source = line.alert.as_ref()?.core.as_ref()?.source.as_ref()?;
        (source.source_version == 0).then(|| (source.system.clone(), source.reference.clone()))
    }

    fn bytes(line: &pb::ImportLine) -> usize {
        line.encoded_len()
    }

    fn refusal(line: &pb::ImportLine) -> Option<pb::ImportOutcome> {
        let bytes = line.alert.as_ref()?.encoded_len();
        if bytes <= RECORD_BYTES_MAX {
            return None;
        }
        // In the words of the node.
        let message = format!("{bytes} bytes; at most {RECORD_BYTES_MAX} are allowed");
        Some(pb::ImportOutcome {
            line: line.line,
            status: pb::ImportStatus::Rejected as i32,
            faults: vec![fault::fault("", fault::TOO_LARGE, message)],
            ..Default::default()
        })
    }

    fn message(&self, is_first: bool, lines: Vec<(u64, pb::ImportLine)>) -> pb::ImportRequest {
        let (positions, lines) = lines.into_iter().unzip();
        pb::ImportRequest {
            context: is_first.then(|| self.context.clone()).flatten(),
            lines,
            sender: self.sender,
            positions,
        }
    }

    fn answers(response: pb::ImportResponse) -> Answered<u64, pb::ImportOutcome> {
        let outcomes = response.outcomes.into_iter().map(|outcome| (outcome.line, outcome)).collect();
        Answered { context: response.answer.map(Arc::new), outcomes }
    }

    /// The leader alone answers.
    fn takes_old(&self) -> bool {
        true
    }

    async fn open(
        channel: Channel,
        requests: Request<ReceiverStream<pb::ImportRequest>>,
    ) -> Result<Response<Streaming<pb::ImportResponse>>, Status> {
        AlertServiceClient::new(channel).import(requests).await
    }
}
