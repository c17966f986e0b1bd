//! An S3 service that fails for a while, and demands checksums as Object Lock does.

use alert_harness::{
    process::not_run,
    s3_server::{BUCKET, S3Server},
};
use http_body_util::{BodyExt, Full};
use hyper::{
    Method, Request, Response,
    body::{Bytes, Incoming},
    service::service_fn,
};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::net::{TcpListener, TcpStream};

use super::*;

#[derive(Default)]
struct Proxy {
    /// This many further requests get 503.
    failures: u32,
    /// Requests for pieces get 403 once this many were served.
    pieces_max: Option<usize>,
    pieces: usize,
    /// Writes below this folder get 403.
    refused_folder: Option<&'static str>,
    /// The path of each attempt to write.
    writes: Vec<String>,
}

impl Proxy {
    fn refusal(&mut self, request: &Request<Incoming>) -> Option<u16> {
        let is_piece = request.method() == Method::GET && request.uri().path().contains("/pieces/");
        if self.failures > 0 {
            self.failures -= 1;
            return Some(503);
        }
        if is_piece && self.pieces_max == Some(self.pieces) {
            return Some(403);
        }
        if request.method() == Method::PUT {
            self.writes.push(request.uri().path().into());
            if self.refused_folder.is_some_and(|folder| request.uri().path().contains(folder)) {
                return Some(403);
            }
        }
        self.pieces += usize::from(is_piece);
        (request.method() == Method::PUT && !request.headers().contains_key("x-amz-checksum-sha256")).then_some(400)
    }
}

async fn forward(
    request: Request<Incoming>,
    refusal: Option<u16>,
    to: String,
) -> anyhow::Result<Response<Full<Bytes>>> {
    if let Some(status) = refusal {
        return Ok(Response::builder().status(status).body(Full::default())?);
    }
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(TcpStream::connect(to).await?)).await?;
    tokio::spawn(connection);
    let (head, body) = sender.send_request(request).await?.into_parts();
    Ok(Response::from_parts(head, Full::new(body.collect().await?.to_bytes())))
}

async fn serve(listener: TcpListener, proxy: Arc<Mutex<Proxy>>, to: String) {
    while let Ok((stream, _)) = listener.accept().await {
        let (proxy, to) = (proxy.clone(), to.clone());
        let service = service_fn(move |request| {
            let refusal = proxy.lock().refusal(&request);
            forward(request, refusal, to.clone())
        });
        tokio::spawn(hyper::server::conn::http1::Builder::new().serve_connection(TokioIo::new(stream), service));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_waits_for_the_store_and_resumes() {
    let Some(server) = S3Server::start().await else {
        return not_run("an unsteady S3 store", "it needs SeaweedFS (weed)");
    };
    let (site, proxy) = behind_proxy(&server).await;
    site.put(1).await;
    site.node(1).terminate(LIMIT).await.unwrap();

    let node = site.new_node();
    site.give_store(&node);
    *proxy.lock() = Proxy { failures: 10, ..Proxy::default() };
    site.restore(&node, &["--drill"]).shows(&[" 1 alerts"]);
    node.wipe().unwrap();
    let pieces = proxy.lock().pieces;
    *proxy.lock() = Proxy { pieces_max: Some(pieces - 3), ..Proxy::default() };
    assert_refused(site.restore(&node, &["--drill"]), "403");
    // The three missing pieces, and the manifest.
    *proxy.lock() = Proxy { pieces_max: Some(4), ..Proxy::default() };
    site.restore(&node, &["--drill"]).shows(&[" 1 alerts"]);
    assert_eq!(site.found_after_start(&node).await, [1]);
}

async fn behind_proxy(server: &S3Server) -> (Site, Arc<Mutex<Proxy>>) {
    let (listener, proxy) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::<Mutex<Proxy>>::default());
    let mut site = Site::new(1);
    site.section.store = Some(format!("s3://{BUCKET}/alerts"));
    site.section.audit_store = site.section.store.clone();
    site.section.s3_endpoint = Some(format!("http://{}", listener.local_addr().unwrap()));
    site.section.s3_credentials_file = Some(server.credentials_file.clone());
    tokio::spawn(serve(listener, proxy.clone(), server.endpoint.replace("http://", "")));
    let site = site.start_with_store().await;
    (site, proxy)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_key_is_rewritten_a_failure_repeats_no_upload_and_kept_versions_are_noticed() {
    let Some(server) = S3Server::start().await else {
        return not_run("the rules of a bucket", "it needs SeaweedFS (weed)");
    };
    let (site, proxy) = behind_proxy(&server).await;
    let count = |folder| proxy.lock().writes.iter().filter(|it| it.contains(folder)).count();
    until("a position with a generation", async || count("/positions/1_") > 0).await;
    proxy.lock().writes.clear();
    for number in 1..4 {
        site.put(number).await;
        until("more uploads", async || count("/heads/").min(count("/log/")) >= number as usize).await;
    }
    let writes =
        std::mem::replace(&mut *proxy.lock(), Proxy { refused_folder: Some("/positions/"), ..Proxy::default() }).writes;
    assert_eq!(std::collections::BTreeSet::from_iter(&writes).len(), writes.len(), "{writes:?}");
    site.put(4).await;
    until("several failures", async || count("/positions/") > 3).await;
    assert!(count("/log/") <= 1);
    *proxy.lock() = Proxy::default();
    site.put(5).await;
    until("shipping to resume", async || count("/log/") > 0).await;

    let options = alert_backup::S3Options {
        endpoint: Some(server.endpoint.clone()),
        credentials_file: Some(server.credentials_file.clone()),
        ..Default::default()
    };
    let store = alert_backup::Store::open(&format!("s3://{BUCKET}/other"), &options).unwrap();
    assert_eq!(store.probe_deletion(1).await.unwrap(), alert_backup::Deletion::Final);
    server.enable_versioning();
    for now_ms in [2, 3] {
        assert_eq!(
            store.probe_deletion(now_ms).await.unwrap(),
            alert_backup::Deletion::Kept { deleted_ms: 2, until_ms: now_ms }
        );
    }
}
