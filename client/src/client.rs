//! The client handle.

use std::{sync::Arc, time::Duration};

use alert_cluster_config::{
    officer_policy::TOKEN_BYTES_MAX,
    tls::{ClientPem, ClientTls},
};
use alert_proto::{OlderData, TraceContext, Unary, v1 as pb};
use futures::{FutureExt, future::BoxFuture};
use tokio::time::timeout;
use tracing::{Instrument, field, info_span};

use crate::{
    Admin,
    builder::AlertClientBuilder,
    call::{
        AnyAnswer, AnyCall, Budgets, Call, CallDefaults, Kind, Manner, RequestIds, {self},
    },
    certificates::{Certificates, Reloader},
    error::Error,
    gaps::Gaps,
    limits,
    routing::{NodeView, Routing, TopologyView, Watcher},
    session::{Demand, Session},
};

/// A client of the alert store. Cheap to clone; all clones share connections, topology, request ids and session.
///
/// A service needs only the calls that [`typed`](crate::typed) lists. The [crate](crate#other-calls-by-role) groups the
/// others by role.
///
/// ```no_run
/// use alert_client::{AlertClient, ClientTlsSection, typed::Query};
///
/// # async fn example() -> Result<(), alert_client::Error> {
/// let client = AlertClient::builder()
///     .seeds(["alerts-1.example:7001", "alerts-2.example:7001"])
///     .tls(ClientTlsSection {
///         cluster_ca: Some("cluster-ca.pem".into()),
///         certificate: Some("client.pem".into()),
///         key: Some("client.key".into()),
///         ..ClientTlsSection::default()
///     })
///     .data_centre("london")
///     .officer_ref("officer-4711")
///     .purpose("border-control")
///     .build()?;
/// print!("{}", client.check(Query::any_number("AB 123 456")).await?);
/// # Ok(())
/// # }
/// ```
#[derive(Clone)]
pub struct AlertClient {
    shared: Arc<Shared>,
    defaults: Arc<CallDefaults>,
    trace: Option<Arc<dyn Fn() -> Option<TraceContext> + Send + Sync>>,
    gaps: Option<Gaps>,
    run: Option<uuid::Uuid>,
    officer_token: Option<call::OfficerToken>,
    accepts_age: Option<Duration>,
}

struct Shared {
    routing: Arc<Routing>,
    request_ids: RequestIds,
    unsettled_writes: call::UnsettledWrites,
    session: Session,
    budgets: Budgets,
    certificates: Option<Arc<Certificates>>,
    watcher: Watcher,
    _reloader: Option<Reloader>,
}

impl AlertClient {
    /// Returns a builder with default settings.
    pub fn builder() -> AlertClientBuilder {
        AlertClientBuilder::default()
    }

    pub(crate) fn start(
        routing: Routing,
        defaults: CallDefaults,
        tls: Option<Arc<ClientTls>>,
        look_at_certificates: Duration,
    ) -> Self {
        let request_ids = RequestIds::new(routing.random().bytes());
        let routing = Arc::new(routing);
        let watcher = Watcher::start(routing.clone());
        let certificates = tls.map(|tls| Arc::new(Certificates::new(tls, routing.clone())));
        let reloader = certificates.clone().map(|kept| Reloader::start(kept, look_at_certificates));
        let shared = Shared {
            routing,
            request_ids,
            unsettled_writes: call::UnsettledWrites::default(),
            session: Session::default(),
            budgets: Budgets::default(),
            certificates,
            watcher,
            _reloader: reloader,
        };
        Self {
            shared: Arc::new(shared),
            defaults: Arc::new(defaults),
            trace: None,
            gaps: None,
            run: None,
            officer_token: None,
            accepts_age: None,
        }
    }

    /// Returns a handle with other call defaults. It shares this client's connections.
    ///
    /// ```
    /// # use alert_client::AlertClient;
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), alert_client::Error> {
    /// # let client = AlertClient::builder().seeds(["127.0.0.1:7001"]).plaintext_loopback().build()?;
    /// // One handle for each officer, over the same connections.
    /// let lane_4 = client.with_defaults(|defaults| defaults.officer_ref = "officer-4711".to_owned());
    /// assert_eq!((client.defaults().officer_ref.as_str(), lane_4.defaults().officer_ref.as_str()), ("", "officer-4711"));
    /// # Ok(())
    /// # }
    /// ```
    #[must_use]
    pub fn with_defaults(&self, change: impl FnOnce(&mut CallDefaults)) -> Self {
        let mut defaults = (*self.defaults).clone();
        change(&mut defaults);
        Self {
            shared: self.shared.clone(),
            defaults: Arc::new(defaults),
            trace: self.trace.clone(),
            gaps: self.gaps.clone(),
            run: self.run,
            officer_token: self.officer_token.clone(),
            accepts_age: self.accepts_age,
        }
    }

    /// Returns a handle with one deadline for all calls. With a zero deadline, calls fail immediately with
    /// `DEADLINE_EXCEEDED`.
    #[must_use]
    pub fn with_deadline(&self, deadline: Duration) -> Self {
        self.with_defaults(|defaults| defaults.deadline = Some(deadline))
    }

    /// Returns a handle with a default read level.
    #[must_use]
    pub fn with_read_level(&self, level: pb::ReadLevel) -> Self {
        self.with_defaults(|defaults| defaults.read_level = Some(level))
    }

    /// Returns a handle whose searches accept data up to this age when no node has fresh data in time. The site's
    /// policy must allow it too, and partners never get it. The verdict is then
    /// [`ClearAsOf`](crate::typed::Verdict::ClearAsOf) in place of `Clear`, and the node checks the search again later.
    ///
    /// The age counts in whole seconds, up to a day. It applies to the bounded read level, which is the default. The
    /// handle's searches are not multiplexed.
    #[must_use]
    pub fn accepting_age(&self, age: Duration) -> Self {
        Self { accepts_age: Some(age.min(OlderData::AGE_MAX)).filter(|age| age.as_secs() > 0), ..self.clone() }
    }

    /// Returns a handle that sends every call to the node at `address` only. For tools and tests that query one node.
    #[must_use]
    pub fn at_node(&self, address: impl Into<String>) -> Self {
        self.with_defaults(|defaults| defaults.only_node = Some(address.into()))
    }

    /// Returns a handle that sends a W3C trace context with its calls. `current` is called on the caller's task when a
    /// call or stream starts, so it can return the current span of any tracing library, or a fixed value.
    #[must_use]
    pub fn with_trace_context(&self, current: impl Fn() -> Option<TraceContext> + Send + Sync + 'static) -> Self {
        Self { trace: Some(Arc::new(current)), ..self.clone() }
    }

    /// Returns a handle that sends an officer's OpenID Connect token. `current` is called for each attempt and
    /// whenever a stream resumes, so it can return a renewed token. The handle's calls are not multiplexed.
    #[must_use]
    pub fn with_officer_token(&self, current: impl Fn() -> String + Send + Sync + 'static) -> Self {
        Self { officer_token: Some(Arc::new(current)), ..self.clone() }
    }

    /// Returns a handle, and the collector of its reads' gaps. While a get, list, export or feed has a gap, a missing
    /// alert is not a negative result. A search does not need this, because its verdict covers its gaps.
    ///
    /// The handle's calls are not multiplexed.
    pub fn with_gaps(&self) -> (Self, Gaps) {
        let gaps = Gaps::default();
        (Self { gaps: Some(gaps.clone()), ..self.clone() }, gaps)
    }

    pub(crate) fn note_gaps(&self, found: &[crate::Gap], answer: Option<&pb::AnswerContext>) {
        if let Some(gaps) = &self.gaps {
            gaps.note(found);
            gaps.note(answer.filter(|it| it.without_quorum).map(|it| crate::Gap::no_quorum(&it.node)).as_slice());
        }
    }

    /// Returns a handle whose imports, creations, updates, extensions and cancellations form one run, and the id by
    /// which [`undo`](Self::undo) reverses them. The handle's calls are not multiplexed.
    pub fn with_new_run(&self) -> (Self, String) {
        let id = self.routing().random().search_id();
        (Self { run: id.parse().ok(), ..self.clone() }, id)
    }

    /// Returns a handle that continues a run; `None` unless `id` is a UUID.
    pub fn with_run(&self, id: &str) -> Option<Self> {
        Some(Self { run: Some(id.parse().ok()?), ..self.clone() })
    }

    pub(crate) fn headers(&self) -> call::Headers {
        call::Headers {
            trace: self.trace.as_ref().and_then(|current| current()),
            run: self.run,
            officer_token: self.officer_token.clone(),
            accepts_age: self.accepts_age,
        }
    }

    /// The defaults for this handle's calls.
    pub fn defaults(&self) -> &CallDefaults {
        &self.defaults
    }

    /// Cluster administration over this client's connections. Requires an operator certificate.
    pub fn admin(&self) -> Admin {
        Admin::new(self.clone())
    }

    /// The opaque session token of the newest state seen, for passing to another process. `None` before the first
    /// response.
    ///
    /// ```
    /// # use alert_client::AlertClient;
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), alert_client::Error> {
    /// let client = AlertClient::builder().seeds(["127.0.0.1:7001"]).plaintext_loopback().build()?;
    /// assert_eq!(client.last_token(), None);
    /// let from_another_process = b"as it came in a cookie or a message".to_vec();
    /// client.carry_token(from_another_process.clone());
    /// assert_eq!(client.last_token(), Some(from_another_process));
    /// # Ok(())
    /// # }
    /// ```
    pub fn last_token(&self) -> Option<Vec<u8>> {
        self.shared.session.token()
    }

    /// Adopts a session token from another process. Later session reads are at least as new as both that token and the
    /// state this client has seen.
    ///
    /// Tokens are encrypted, so the client cannot compare them. If it already has a token, its next session read is
    /// linearizable and needs a quorum. Until then, [`last_token`](Self::last_token) returns the client's own token.
    pub fn carry_token(&self, token: Vec<u8>) {
        self.shared.session.carry(token);
    }

    /// The client's current view of the cluster.
    pub fn topology_view(&self) -> Arc<TopologyView> {
        self.shared.routing.view()
    }

    /// The client's current view of each node: address, health state and latency.
    pub fn nodes(&self) -> Vec<NodeView> {
        self.shared.routing.nodes_now()
    }

    /// Reloads the certificate files, and returns true if they changed. New calls then use new connections with the new
    /// certificate. Calls in flight finish on the old connections. The client also does this once a minute.
    ///
    /// # Errors
    /// `CONFIGURATION` if a file is unusable. The previous certificates stay in use.
    pub fn reload_certificates(&self) -> Result<bool, Error> {
        self.shared.certificates.as_ref().map_or(Ok(false), |kept| kept.reload())
    }

    /// Like [`reload_certificates`](Self::reload_certificates), but from memory. No file is read afterwards.
    ///
    /// # Errors
    /// `CONFIGURATION` if `pem` is unusable or the client does not use TLS. The previous certificates stay in use.
    pub fn replace_certificates(&self, pem: &ClientPem) -> Result<bool, Error> {
        self.shared
            .certificates
            .as_ref()
            .ok_or_else(|| Error::configuration("this client does not use TLS"))?
            .replace(pem)
    }

    pub(crate) fn routing(&self) -> &Arc<Routing> {
        &self.shared.routing
    }

    pub(crate) fn unsettled_writes(&self) -> &call::UnsettledWrites {
        &self.shared.unsettled_writes
    }

    pub(crate) fn session(&self) -> &Session {
        &self.shared.session
    }

    /// Connections and health checks are tasks of the runtime that built the client.
    fn check_runtime(&self) -> Result<(), Error> {
        if self.shared.watcher.has_ended() { Err(Error::runtime_gone()) } else { Ok(()) }
    }

    /// A node closes the connection on headers far over its limit, which would fail other officers' calls too.
    fn check_officer_token(&self) -> Result<(), Error> {
        match self.officer_token.as_ref().map_or(0, |current| current().trim().len()) {
            ..=TOKEN_BYTES_MAX => Ok(()),
            bytes => Err(Error::token_too_long(bytes)),
        }
    }

    /// Waits for a node of the configured cluster. For streams; calls do so themselves.
    pub(crate) async fn find_cluster(&self, at_most: Duration) -> Result<(), Error> {
        self.check_runtime()?;
        self.check_officer_token()?;
        let only_node = self.defaults.only_node.as_deref();
        call::find_cluster(&self.shared.routing, &self.shared.budgets, only_node, at_most).await
    }

    /// Fills context and read options in, sends, and notes the answer's token.
    pub(crate) fn call<C: Call>(&self, request: C) -> impl Future<Output = Result<C::Answer, Error>> + Send {
        // No `async fn`, whose future would keep room for the request.
        self.call_boxed(Arc::new(request)).map(|answer| answer.map(call::answer_of::<C>))
    }

    /// An `async fn` is compiled again in each crate that awaits it. Behind a box it is compiled only here.
    fn call_boxed(&self, request: Arc<dyn AnyCall>) -> BoxFuture<'_, Result<AnyAnswer, Error>> {
        Box::pin(self.call_any(request))
    }

    async fn call_any(&self, mut shared: Arc<dyn AnyCall>) -> Result<AnyAnswer, Error> {
        let request = Arc::get_mut(&mut shared).expect("no attempt has begun");
        self.check_runtime()?;
        self.check_officer_token()?;
        let shape = request.shape();
        let limit = self.defaults.deadline.unwrap_or(match shape.kind {
            _ if shape.is_large => limits::LARGE_DEADLINE,
            Kind::Read | Kind::AdminRead => limits::READ_DEADLINE,
            Kind::Write => limits::WRITE_DEADLINE,
            Kind::Admin => limits::ADMIN_DEADLINE,
        });
        let limit = limit.min(limits::WAIT_MAX);
        let started = tokio::time::Instant::now();
        let mut request_id = None;
        let mut issued = None;
        if let Some(context) = request.context() {
            call::fill_context(context, &self.defaults, self.shared.routing.random());
            let context = context.get_or_insert_default();
            if shape.kind == Kind::Write {
                if context.request_id.is_none() {
                    let id = timeout(limit, self.shared.request_ids.issue())
                        .await
                        .map_err(|_| Error::deadline(limit, None))?;
                    context.request_id = Some(id.to_pb());
                    issued = Some(id);
                }
                request_id.clone_from(&context.request_id);
            }
        }
        let session = &self.shared.session;
        let mut mark = session.mark();
        let demand =
            request.read_options().map_or(Demand::Nothing, |read| call::fill_read(read, &self.defaults, session));
        if let Some(read) = request.read_options().filter(|_| shape.path == Some(pb::SearchRequest::PATH)) {
            call::await_own_writes(read, session);
        }

        let takes_old = request.read_options().is_some_and(|read| call::takes_old(read.as_ref()));
        let accepts_older = self.accepts_age.is_some()
            && matches!(shape.path, Some(pb::SearchRequest::PATH | pb::GetRulesRequest::PATH));
        let manner = Manner {
            headers: self.headers(),
            older_after: accepts_older.then(|| limits::FRESH_WAIT.min(limit / 3)),
            needs_metadata: accepts_older || self.gaps.is_some() || self.run.is_some() || self.officer_token.is_some(),
            only_node: self.defaults.only_node.as_deref(),
            takes_first_answer: takes_old || self.defaults.only_node.is_some(),
            limit: limit.saturating_sub(started.elapsed()),
            may_hedge: shape.kind == Kind::Read && !shape.is_large && !self.defaults.without_hedges,
        };
        let span = info_span!(
            "alert_client.call",
            method = shape.method,
            search_id = request.context().and_then(|context| Some(context.as_ref()?.search_id.clone())),
            node = field::Empty,
            attempts = field::Empty,
            outcome = field::Empty,
        );
        let result =
            call::run(&self.shared.routing, &self.shared.budgets, manner, shared).instrument(span.clone()).await;
        drop(issued);
        span.record("outcome", call::outcome(result.as_ref().err()));
        shape.metrics.record_call(result.as_ref().err(), started.elapsed());
        match result {
            Ok(answer) => {
                self.note_gaps(&answer.gaps, (shape.answer_context)(&answer));
                if let Some(context) = (shape.answer_context)(&answer) {
                    session.note(context, &mut mark);
                    if shape.kind == Kind::Write {
                        session.note_write(context);
                    }
                }
                if let Demand::Newest(number) = demand {
                    session.settle(number);
                }
                Ok(answer)
            }
            Err(mut error) => {
                session.refused(&demand, &error.code);
                error.request_id = request_id;
                Err(error)
            }
        }
    }
}
