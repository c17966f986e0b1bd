//! The multiplexed stream of a fake node. It passes each call to the unary handler.

use std::{collections::BTreeMap, pin::Pin};

use alert_client::{
    Bytes,
    pb::{
        self, alert_service_server::AlertService, multiplex_service_server::MultiplexService,
        search_service_server::SearchService,
    },
};
use alert_proto::Unary;
use futures::{
    Stream, StreamExt,
    future::{AbortHandle, Abortable},
    stream::FuturesUnordered,
};
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use super::{CALLS_PER_CONNECTION, node::Service};

const METHODS: [&str; 4] =
    [pb::SearchRequest::PATH, pb::GetRequest::PATH, pb::CreateRequest::PATH, pb::UpdateRequest::PATH];

type Results = mpsc::UnboundedSender<Result<pb::ResultFrame, Status>>;

#[tonic::async_trait]
impl MultiplexService for Service {
    type OpenStream = Pin<Box<dyn Stream<Item = Result<pb::ResultFrame, Status>> + Send>>;

    async fn open(&self, request: Request<Streaming<pb::CallFrame>>) -> Result<Response<Self::OpenStream>, Status> {
        let mut state = self.state.lock().unwrap();
        state.streams_requested += 1;
        let behaviour = &state.behaviours[&self.id];
        if let Some(status) = &behaviour.refuses_multiplexing {
            return Err(status.clone());
        }
        let calls_max = behaviour.multiplexed_calls_max.unwrap_or(CALLS_PER_CONNECTION);
        let methods = METHODS.map(str::to_owned).to_vec();
        let terms = Some(pb::MultiplexTerms { methods, calls_max, request_bytes_max: 64 * 1024 });
        let (results, frames) = mpsc::unbounded_channel();
        results.send(Ok(pb::ResultFrame { terms, results: Vec::new() })).unwrap();
        state.streams_open += 1;
        let node = self.clone();
        tokio::spawn(async move {
            node.serve(request.into_inner(), results).await;
            node.state.lock().unwrap().streams_open -= 1;
        });
        Ok(Response::new(Box::pin(UnboundedReceiverStream::new(frames))))
    }
}

impl Service {
    async fn serve(&self, mut frames: Streaming<pb::CallFrame>, results: Results) {
        let (mut running, mut handles) = (FuturesUnordered::new(), BTreeMap::new());
        loop {
            tokio::select! {
                biased;
                Some(result) = running.next() => {
                    let result: pb::FramedResult = result;
                    handles.remove(&result.id);
                    let end = self.state.lock().unwrap().behaviours.get_mut(&self.id).unwrap().ends_multiplexing.take();
                    if let Some(status) = end {
                        return drop(results.send(Err(status)));
                    }
                    drop(results.send(Ok(pb::ResultFrame { terms: None, results: vec![result] })));
                }
                frame = frames.message() => {
                    let Ok(Some(frame)) = frame else { return };
                    self.state.lock().unwrap().frames.push(frame.clone());
                    for call in frame.calls {
                        let (handle, registration) = AbortHandle::new_pair();
                        handles.insert(call.id, handle);
                        running.push(async move {
                            let answered = Abortable::new(self.dispatch(call.method, call.request), registration).await;
                            result(call.id, answered.unwrap_or_else(|_| Err(Status::cancelled(""))))
                        });
                    }
                    frame.cancelled.iter().filter_map(|id| handles.get(id)).for_each(AbortHandle::abort);
                }
            }
        }
    }

    async fn dispatch(&self, method: u32, request: Bytes) -> Result<Vec<u8>, Status> {
        fn decoded<M: Message + Default>(request: Bytes) -> Request<M> {
            Request::new(M::decode(request).unwrap())
        }
        Ok(match method {
            0 => self.search(decoded(request)).await?.get_ref().encode_to_vec(),
            1 => AlertService::get(self, decoded(request)).await?.get_ref().encode_to_vec(),
            2 => self.create(decoded(request)).await?.get_ref().encode_to_vec(),
            3 => self.update(decoded(request)).await?.get_ref().encode_to_vec(),
            _ => panic!("method {method} is not in the terms"),
        })
    }
}

fn result(id: u64, answered: Result<Vec<u8>, Status>) -> pb::FramedResult {
    match answered {
        Ok(response) => pb::FramedResult { id, response: response.into(), ..Default::default() },
        Err(status) => pb::FramedResult {
            id,
            code: status.code() as i32,
            response: Bytes::new(),
            error: status.message().into(),
            error_details: Bytes::copy_from_slice(status.details()),
        },
    }
}
