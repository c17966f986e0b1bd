//! Search and statistics of a fake node. It returns preset responses.

use std::pin::Pin;

use alert_client::pb::{self, search_service_server::SearchService, statistics_service_server::StatisticsService};
use futures::{Stream, StreamExt};
use tonic::{Request, Response, Status, Streaming};

use super::node::Service;

#[tonic::async_trait]
impl SearchService for Service {
    async fn search(&self, request: Request<pb::SearchRequest>) -> Result<Response<pb::SearchResponse>, Status> {
        self.enter(Some(&request.into_inner().context.unwrap_or_default())).await?;
        let state = self.state.lock().unwrap();
        let mut answer = state.search_answer.clone();
        answer.answer = self.answer(&state);
        Ok(Response::new(answer))
    }

    type WatchListStream = Pin<Box<dyn Stream<Item = Result<pb::WatchListResponse, Status>> + Send>>;

    /// Counts to 9 in its tokens. Where it was told to break, it ends without an error.
    async fn watch_list(
        &self,
        request: Request<pb::WatchListRequest>,
    ) -> Result<Response<Self::WatchListStream>, Status> {
        let request = request.into_inner();
        self.enter(request.context.as_ref()).await?;
        let state = self.state.lock().unwrap();
        let (answer, count) = (self.answer(&state), state.behaviours[&self.id].breaks_streams_after);
        drop(state);
        let message = move |number| {
            let (answer, has_ended) = (answer.clone(), number == 9);
            Ok(pb::WatchListResponse { answer, token: vec![number], has_ended, ..Default::default() })
        };
        let numbers = request.token.first().map_or(1, |last| last + 1)..=9;
        Ok(Response::new(self.messages(futures::stream::iter(numbers.take(count.unwrap_or(9)).map(message)))))
    }

    type SearchBatchStream = Pin<Box<dyn Stream<Item = Result<pb::SearchBatchResponse, Status>> + Send>>;

    /// Works on several messages at once and answers each in reverse order; breaks where it was told to.
    async fn search_batch(
        &self,
        request: Request<Streaming<pb::SearchBatchRequest>>,
    ) -> Result<Response<Self::SearchBatchStream>, Status> {
        let mut requests = request.into_inner();
        let first = requests.message().await?.ok_or_else(|| Status::invalid_argument("an empty batch"))?;
        self.enter(Some(first.context.as_ref().expect("the first message carries the context"))).await?;
        let (breaks_after, takes) = {
            let mut state = self.state.lock().unwrap();
            let behaviour = state.behaviours.get_mut(&self.id).unwrap();
            (behaviour.breaks_streams_after.take().unwrap_or(usize::MAX), behaviour.takes)
        };
        let all = futures::stream::iter([Ok(first)]).chain(requests);
        let service = self.clone();
        let answers = all.enumerate().map(move |(number, request)| {
            let service = service.clone();
            async move {
                if number >= breaks_after {
                    return Err(Status::unavailable("connection lost"));
                }
                let queries = request?.queries;
                service.count(queries.len())?;
                if !takes.is_zero() {
                    tokio::time::sleep(takes).await;
                }
                let answer = |query: pb::KeyedQuery| pb::KeyedAnswer { key: query.key, ..Default::default() };
                let context = service.answer(&service.state.lock().unwrap());
                Ok(pb::SearchBatchResponse {
                    answer: context,
                    answers: queries.into_iter().rev().map(answer).collect(),
                })
            }
        });
        Ok(Response::new(self.messages(answers.buffer_unordered(4))))
    }
}

#[tonic::async_trait]
impl StatisticsService for Service {
    async fn report(
        &self,
        request: Request<pb::StatisticsRequest>,
    ) -> Result<Response<pb::StatisticsResponse>, Status> {
        self.enter(Some(&request.into_inner().context.unwrap_or_default())).await?;
        let answer = self.answer(&self.state.lock().unwrap());
        Ok(Response::new(pb::StatisticsResponse { answer, rows: Vec::new() }))
    }
}
