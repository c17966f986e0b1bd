//! An example adapter: serves a CSV file as a live source, over mutual TLS. See docs/live-sources.md.
//!
//! It is a stand-in and a template. It matches exactly, keeps no audit log, and does not speak INTERPOL's protocol.
//!
//! ```sh
//! cargo run -p alert-client --example csv_source -- client/examples/csv_source/alerts.csv --listen 127.0.0.1:7300 \
//!     --certificate server.pem --key server.key --client-ca clients-ca.pem --hits hits.jsonl
//! ```

mod table;

use std::{
    convert::Infallible,
    fs::OpenOptions,
    io::Write,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, SystemTime},
};

use alert_client::{json, pb};
use alert_proto::Unary;
use anyhow::Context;
use clap::Parser;
use hyper::{body::Incoming, server::conn::http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use table::Table;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{
    TlsAcceptor,
    rustls::{
        RootCertStore, ServerConfig,
        crypto::ring,
        pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
        server::WebPkiClientVerifier,
        version::TLS13,
    },
};
use tonic::{Status, body::Body, server::Grpc};
use tonic_prost::ProstCodec;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Serves a CSV file as a live source. A stand-in, not for production.
#[derive(Parser)]
struct Arguments {
    /// The alerts. The file is read once, at the start.
    file: PathBuf,
    /// The address to listen on; port 0 takes any free port.
    #[arg(long)]
    listen: SocketAddr,
    /// The server's certificate (PEM, with its intermediates).
    #[arg(long)]
    certificate: PathBuf,
    /// Its private key (PEM).
    #[arg(long)]
    key: PathBuf,
    /// The CA of the callers (PEM). Every certificate that it issued may search.
    #[arg(long)]
    client_ca: PathBuf,
    /// Append hit reports to this file, as JSON lines; default: refuse them.
    #[arg(long)]
    hits: Option<PathBuf>,
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    let table = Table::read(&arguments.file).with_context(|| arguments.file.display().to_string())?;
    let acceptor = TlsAcceptor::from(Arc::new(tls(&arguments)?));
    let listener = TcpListener::bind(arguments.listen).await.with_context(|| arguments.listen.to_string())?;
    let source = Arc::new(Source { table, hits: arguments.hits });
    println!("listening on {}", listener.local_addr()?);
    loop {
        let (stream, remote) = listener.accept().await?;
        let (source, acceptor) = (Arc::clone(&source), acceptor.clone());
        tokio::spawn(async move {
            if let Err(error) = serve(source, acceptor, stream).await {
                eprintln!("{remote}: {error:#}");
            }
        });
    }
}

fn tls(arguments: &Arguments) -> anyhow::Result<ServerConfig> {
    let certificates = |path: &Path| {
        let read = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
        read.with_context(|| path.display().to_string())
    };
    let key = PrivateKeyDer::from_pem_file(&arguments.key).with_context(|| arguments.key.display().to_string())?;
    #[allow(deprecated, reason = "ring has no post-quantum key exchange; see docs/limits.md")]
    let (provider, mut callers) = (Arc::new(ring::default_provider()), RootCertStore::empty());
    certificates(&arguments.client_ca)?.into_iter().try_for_each(|root| callers.add(root))?;
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(callers), Arc::clone(&provider)).build()?;
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .with_client_cert_verifier(verifier)
        .with_single_cert(certificates(&arguments.certificate)?, key)?;
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(config)
}

/// Routes by path, because the generated servers would need every method of `AlertService`.
async fn serve(source: Arc<Source>, acceptor: TlsAcceptor, stream: TcpStream) -> anyhow::Result<()> {
    stream.set_nodelay(true)?;
    let stream = tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await??;
    let route = hyper::service::service_fn(move |request: hyper::Request<Incoming>| {
        let source = Arc::clone(&source);
        async move {
            Ok::<_, Infallible>(match request.uri().path() {
                pb::SearchRequest::PATH => unary(request, |request| source.search(request)).await,
                pb::GetRequest::PATH => unary(request, |request| source.get(request)).await,
                pb::ReportHitRequest::PATH => unary(request, |request| source.report_hit(request)).await,
                _ => Status::unimplemented("this source does not support the call").into_http(),
            })
        }
    });
    Ok(http2::Builder::new(TokioExecutor::new()).serve_connection(TokioIo::new(stream), route).await?)
}

async fn unary<M: Unary<Answer: 'static> + Default + 'static>(
    request: hyper::Request<Incoming>,
    answer: impl Fn(M) -> Result<M::Answer, Status>,
) -> hyper::Response<Body> {
    let service = tower::service_fn(move |request: tonic::Request<M>| {
        std::future::ready(answer(request.into_inner()).map(tonic::Response::new))
    });
    Grpc::new(ProstCodec::<M::Answer, M>::default()).unary(service, request).await
}

struct Source {
    table: Table,
    hits: Option<PathBuf>,
}

impl Source {
    fn search(&self, request: pb::SearchRequest) -> Result<pb::SearchResponse, Status> {
        let query = request.query.ok_or_else(|| Status::invalid_argument("the query is required"))?;
        Ok(pb::SearchResponse {
            sources: vec![self.table.search(&query, request.max_candidates)],
            ..Default::default()
        })
    }

    fn get(&self, request: pb::GetRequest) -> Result<pb::GetResponse, Status> {
        let record = self.table.get(&request.alert_id).ok_or_else(|| Status::not_found("there is no such alert"))?;
        Ok(pb::GetResponse { record: Some(record), ..Default::default() })
    }

    /// The hit's id comes from the request id, so a retry appends a line with the same id.
    fn report_hit(&self, request: pb::ReportHitRequest) -> Result<pb::HitResponse, Status> {
        let path = self.hits.as_ref().ok_or_else(|| Status::unimplemented("this source takes no hit reports"))?;
        let (Some(hit), Some(id)) = (request.hit, request.context.and_then(|context| context.request_id)) else {
            return Err(Status::invalid_argument("the hit and the request id are required"));
        };
        self.table.get(&hit.alert_id).ok_or_else(|| Status::not_found("there is no such alert"))?;
        let id = format!("{}-{}", data_encoding::HEXLOWER.encode(&id.session), id.sequence);
        let hit = pb::Hit { id, reported_at: Some(SystemTime::now().into()), ..hit };
        let response = pb::HitResponse { hit: Some(hit), ..Default::default() };
        let append = || {
            let mut file = OpenOptions::new().create(true).append(true).open(path)?;
            file.write_all(format!("{}\n", json::to_string(&response)).as_bytes())?;
            file.sync_all()
        };
        tokio::task::block_in_place(append).map_err(|error| Status::internal(error.to_string()))?;
        Ok(response)
    }
}
