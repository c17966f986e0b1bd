//! Accepts connections, applies the guard and sets the response headers. Requests are never logged.

use std::{convert::Infallible, time::Duration};

use alert_client::Bytes;
use futures::{StreamExt, stream::FuturesUnordered};
use http_body_util::Full;
use hyper::{
    Method, Request, StatusCode,
    body::Incoming,
    header::{self, HeaderValue},
    server::conn::http1,
    service::service_fn,
};
use hyper_util::rt::{TokioIo, TokioTimer};
use maud::{DOCTYPE, html};
use tokio::{
    net::{TcpListener, TcpStream},
    time::{sleep, timeout},
};

use super::{
    Console,
    form::{Form, Unreadable},
    guard::Access,
    html::frame,
    limits::{CLOSE_GRACE, CONNECTIONS_MAX, HEADER_TIMEOUT},
    pages,
};

type Response = hyper::Response<Full<Bytes>>;

const HTML: &str = "text/html; charset=utf-8";
const TEXT: &str = "text/plain; charset=utf-8";
/// The pause after a failed `accept`, which usually means that no file descriptor is free.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// Sent with every response.
const HEADERS: [(&str, &str); 7] = [
    (
        "content-security-policy",
        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src data:; \
         form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    ("cache-control", "no-store"),
    // With "no-referrer", browsers would send "Origin: null" with the console's own forms.
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
    ("x-frame-options", "DENY"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
];

/// Serves until the user closes the console. Connections run on this task, so they can borrow `console`.
pub async fn serve(console: &Console<'_>, listener: TcpListener) {
    let mut connections = FuturesUnordered::new();
    loop {
        tokio::select! {
            accepted = listener.accept(), if connections.len() < CONNECTIONS_MAX => match accepted {
                Ok((stream, _)) => connections.push(connection(console, stream)),
                Err(_) => sleep(ACCEPT_BACKOFF).await,
            },
            Some(()) = connections.next() => {}
            () = console.closed.notified() => break,
        }
    }
    timeout(CLOSE_GRACE, connections.count()).await.ok();
}

async fn connection(console: &Console<'_>, stream: TcpStream) {
    let service = service_fn(|request| async move {
        let mut response = Box::pin(respond(console, request)).await;
        for (name, value) in HEADERS {
            response.headers_mut().insert(name, HeaderValue::from_static(value));
        }
        Ok::<_, Infallible>(response)
    });
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT);
    // Browsers drop connections at any time.
    http.serve_connection(TokioIo::new(stream), service).await.ok();
}

async fn respond(console: &Console<'_>, request: Request<Incoming>) -> Response {
    let (request, body) = request.into_parts();
    let path = match console.guard.check(&request) {
        Access::Refused(reason) => return response(StatusCode::FORBIDDEN, TEXT, reason),
        Access::Opened { cookie, home } => return opened(&cookie, &home),
        Access::Page(path) => path,
    };
    if !path.contains('.') {
        console.identify().await;
    }
    let (status, page) = match (request.method.clone(), path) {
        (Method::GET, "console.css") => {
            return response(StatusCode::OK, "text/css", include_str!("assets/console.css"));
        }
        (Method::GET, "live.js") => return response(StatusCode::OK, "text/javascript", include_str!("assets/live.js")),
        (Method::GET, _) => (StatusCode::OK, pages::get(console, path).await),
        (Method::POST, _) => match Form::read(&request.headers, body).await {
            Ok(form) => (StatusCode::OK, pages::post(console, path, form).await),
            Err(Unreadable(status, reason)) => (status, Some(pages::unreadable(path, &reason))),
        },
        _ => return response(StatusCode::METHOD_NOT_ALLOWED, TEXT, "The console takes GET and POST only."),
    };
    let (status, page) = page.map_or_else(|| (StatusCode::NOT_FOUND, pages::not_found(console)), |page| (status, page));
    response(status, HTML, frame(console, &page).into_string())
}

/// Not a redirect: if the address was a link on another site, the browser would withhold the cookie from its target.
fn opened(cookie: &str, home: &str) -> Response {
    let page = html! {
        (DOCTYPE)
        html lang="en-GB" {
            head { title { "Alert store" } meta http-equiv="refresh" content={ "0; url=" (home) }; }
            body { a href=(home) { "Continue to the console" } }
        }
    };
    let mut response = response(StatusCode::OK, HTML, page.into_string());
    response.headers_mut().insert(header::SET_COOKIE, cookie.parse().expect("the cookie is printable ASCII"));
    response
}

fn response(status: StatusCode, content_type: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(content_type));
    response
}
