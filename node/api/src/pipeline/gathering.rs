//! Gathers the unary and HTTP searches that arrive together, so that they run as a group like the reads of a frame.

use std::{
    mem,
    sync::{Arc, Weak},
};

use alert_core::pb;
use alert_proto::Gap;
use alert_runtime::{
    backend::Deadline,
    limits::{FRAME_GROUP_READS_MAX, SMALL_REQUEST_BYTES_MAX},
    seam::requeue,
};
use bytes::Bytes;
use futures::future::AbortHandle;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use super::{
    erased::{Unary, check_response_size},
    group,
    group::{Accepted, Finished, Outcome},
};
use crate::{
    errors::ApiError,
    pipeline::{api::Api, unary::Origin},
};

static SEARCH: Unary = Unary::of::<pb::SearchRequest>();

type Search = Accepted<oneshot::Sender<Outcome>>;

/// `None` once the group has started.
type Members = Mutex<Option<Vec<Search>>>;

/// The group that has not started yet. Its task owns it.
#[derive(Default)]
pub(crate) struct Gathering(Mutex<Weak<Members>>);

impl Gathering {
    /// No timer is involved: a new group waits only for the tasks that are runnable now.
    fn join(&self, api: &Api, search: Search) {
        let mut open = self.0.lock();
        if let Some(members) = open.upgrade()
            && let Some(members) = members.lock().as_mut().filter(|it| it.len() < FRAME_GROUP_READS_MAX)
        {
            return members.push(search);
        }
        let (api, arrived, members) = (api.clone(), Deadline::now(), Arc::new(Mutex::new(Some(vec![search]))));
        *open = Arc::downgrade(&members);
        drop(open);
        tokio::spawn(async move {
            requeue().await;
            let members = mem::take(&mut *members.lock()).unwrap_or_default();
            // A caller that has gone needs no result.
            let deliver = |all: Vec<Finished<_>>| {
                all.into_iter().for_each(|it: Finished<oneshot::Sender<_>>| drop(it.to.send(it.outcome)));
            };
            group::run(api, arrived, members, deliver).await;
        });
    }
}

struct CancelOnDrop(Option<AbortHandle>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.iter().for_each(AbortHandle::abort);
    }
}

impl Api {
    /// Answers an encoded `SearchRequest` that did not come over the stream. Dropping the future cancels the search.
    pub(crate) async fn search_encoded(&self, request: Request<()>, message: Bytes) -> Result<Response<Bytes>, Status> {
        let origin = Origin::of(self, &request).ok().map(Box::new);
        let Some(origin) = origin.filter(|origin| self.may_join(origin, &message)) else {
            let message: pb::SearchRequest = alert_proto::decode(message)?;
            let response = Box::pin(self.unary(request.map(|()| message))).await?;
            let response = response.map(|it| Bytes::from(alert_proto::encode(it)));
            return check_response_size(response.get_ref()).map(|()| response);
        };
        drop(request);
        let ((to, outcome), (handle, cancellation)) = (oneshot::channel(), AbortHandle::new_pair());
        let mut cancel = CancelOnDrop(Some(handle));
        self.gathering().join(self, Accepted { to, method: &SEARCH, origin, request: message, cancellation });
        let outcome = outcome.await;
        cancel.0 = None;
        let response = outcome.map_err(ApiError::internal)??;
        response.check_fresh(self.host().clock.boot())?;
        Ok(Gap::respond(response.value, &response.gaps))
    }

    /// A padded caller must not learn how long the searches of others take. A search that may wait for its officer's
    /// verification, or for an older state, cannot use the group's snapshot.
    fn may_join(&self, origin: &Origin, message: &[u8]) -> bool {
        !self.pads(&origin.peer.caller)
            && !origin.officer.has_token()
            && origin.accepts_age.is_none()
            && message.len() <= SMALL_REQUEST_BYTES_MAX
    }
}
