//! Admits the searches of a group, and divides them into parts that can share a state.

use std::sync::Arc;

use alert_core::pb;
use alert_proto::Gap;
use alert_runtime::{backend::Deadline, ops::trace::Trace};
use bytes::Bytes;
use futures::{
    StreamExt,
    future::{AbortHandle, abortable, pending},
    stream::FuturesUnordered,
};
use prost::Message as _;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use super::{
    Reply,
    find::Asked,
    search::check_size,
    search_group::{Failure, Group, Part, SEARCH, Search, Waiter},
};
use crate::{
    admission::{Account, CallerKey, Class},
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        arrival::Arrival,
        call::Call,
        group::{AcceptedSearch, Finished, GroupOrigin, Outcome},
        officer::Officer,
        unary::Origin,
    },
    request::observe,
};

/// See `Api::verify_officer`.
type Verified = ApiResult<Option<(String, String)>>;

struct CancelOnDrop(AbortHandle);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Api {
    /// Answers a search that did not come over a multiplexed stream. Dropping the future cancels the search.
    pub(crate) async fn search_encoded(&self, request: Request<()>, message: Bytes) -> Result<Response<Bytes>, Status> {
        let Origin { peer, officer, deadline, trace, accepts_age, .. } = Origin::of(self, &request)
            .map_err(Status::from)
            .inspect_err(|status| observe::call(SEARCH, Some(status), Default::default()))?;
        drop(request);
        let ((to, outcome), (cancellation, handle)) = (oneshot::channel(), abortable(pending()));
        let _cancel = CancelOnDrop(handle);
        let search = AcceptedSearch { to, request: message, officer, deadline, trace, accepts_age, cancellation };
        if let Some(open) = self.gathering().join(peer, search) {
            let (api, arrival) = (self.clone(), Arrival::new(Deadline::now()));
            tokio::spawn(async move {
                let searches = api.gathering().close(&open).await;
                // A caller that has gone needs no result.
                let deliver = |all: Vec<Finished<oneshot::Sender<Outcome>>>| {
                    all.into_iter().for_each(|it| drop(it.to.send(it.outcome)));
                };
                let origin = GroupOrigin { peer: open.peer.clone(), arrival, quota_time: api.now() };
                api.search_group(origin, searches, deliver).await;
            });
        }
        let response = outcome.await.map_err(ApiError::internal)??;
        response.check_fresh(self.host().clock.boot())?;
        Ok(Gap::respond(response.value, &response.gaps))
    }

    /// [`Self::search_encoded`] for a caller without a transport.
    pub(crate) async fn search(&self, request: Request<pb::SearchRequest>) -> Reply<pb::SearchResponse> {
        let (metadata, extensions, message) = request.into_parts();
        let request = Request::from_parts(metadata, extensions, ());
        let response = self.search_encoded(request, message.encode_to_vec().into()).await?;
        Ok(response.map(|reply| pb::SearchResponse::decode(reply).expect("this node encoded it")))
    }

    /// Starts one caller's searches. Each result goes to `deliver` as soon as it is ready, which may be after this returns.
    pub(crate) async fn search_group<To: Send + 'static>(
        self,
        origin: GroupOrigin,
        mut searches: Vec<AcceptedSearch<To>>,
        deliver: impl Fn(Vec<Finished<To>>) + Send + Sync + 'static,
    ) {
        let access_revision = self.access_revision();
        let group = Arc::new(Group { api: self, origin, access_revision, deliver: Box::new(deliver) });
        let (api, caller) = (&group.api, &group.origin.peer.caller);
        // A token may have to wait for its issuer's keys, which must not delay the other searches.
        let verify = |mut search: AcceptedSearch<To>| async move {
            // Only a unary call has a token, and once it is cancelled nobody waits for its result.
            tokio::select! {
                biased;
                verified = api.verify_officer(SEARCH, caller, &mut search.officer) => Some((search, verified)),
                _ = &mut search.cancellation => None,
            }
        };
        let with_token: FuturesUnordered<_> =
            searches.extract_if(.., |it| it.officer.has_token()).map(verify).collect();
        if !searches.is_empty() {
            let mut officer = Officer::default();
            let verified = api.verify_officer(SEARCH, caller, &mut officer).await;
            let alike = |search| (AcceptedSearch { officer: officer.clone(), ..search }, verified.clone());
            admit(&group, searches.into_iter().map(alike));
        }
        let most = with_token.len().max(1);
        let mut ready = with_token.ready_chunks(most);
        while let Some(verified) = ready.next().await {
            admit(&group, Vec::from_iter(verified.into_iter().flatten()).into_iter());
        }
    }
}

/// Checks each search, counts it against its caller's limits, and starts the parts.
fn admit<To: Send + 'static>(
    group: &Arc<Group<To>>,
    searches: impl ExactSizeIterator<Item = (AcceptedSearch<To>, Verified)>,
) {
    let Group { api, origin: GroupOrigin { peer, quota_time, .. }, .. } = &**group;
    let (caller_key, count) = (CallerKey::from(&peer.caller), searches.len());
    let (mut parts, mut failures) = (Vec::<(Account, Part<To>)>::new(), Vec::new());
    for (AcceptedSearch { to, request, officer, deadline, trace, accepts_age, cancellation }, verified) in searches {
        let mut request: pb::SearchRequest = match alert_proto::decode(request) {
            Ok(request) => request,
            Err(status) => {
                failures.push((to, Failure::Undecodable(status)));
                continue;
            }
        };
        let trace = Trace::call(SEARCH.method, peer.caller.role.name(), trace);
        let context = match Call::check_verified(api, SEARCH, peer, &officer, verified, &mut request) {
            Ok(context) => context,
            Err(error) => {
                trace.fail(error.code.row().name);
                failures.push((to, Failure::Recorded(error.into())));
                continue;
            }
        };
        let encoded = request.encode_to_vec();
        let (asked, state) = (Asked::new(request), Default::default());
        let search = Search { asked, encoded, context, officer, deadline, trace, accepts_age, state };
        let known = parts.iter().position(|(_, part)| part.takes(&search));
        let account =
            known.map_or_else(|| Account::new(&peer.caller, &search.context.message.agreement_id), |at| parts[at].0);
        let entered = (api.admission().count_caller(caller_key, 1, *quota_time))
            .and_then(|()| api.admission().enter(Class::Search, account));
        let _ticket = match (entered, check_size(search.encoded.len(), &search.asked.request)) {
            (Ok(ticket), Ok(())) => ticket,
            (Ok(ticket), Err(error)) => {
                failures.push((to, group.refusal(&search, error, Some(ticket))));
                continue;
            }
            (Err(error), _) => {
                failures.push((to, group.refusal(&search, error, None)));
                continue;
            }
        };
        let waiter = Waiter { to, cancellation, _ticket };
        if search.runs_alone() {
            Part::of(group.clone(), search, waiter, 1).start();
        } else if let Some(at) = known {
            parts[at].1.add(search, waiter);
        } else {
            let expected = if parts.is_empty() { count } else { 1 };
            parts.push((account, Part::of(group.clone(), search, waiter, expected)));
        }
    }
    parts.into_iter().for_each(|(_, part)| part.start());
    group.fail(failures);
}
