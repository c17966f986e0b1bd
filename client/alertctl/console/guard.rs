//! Decides which requests belong to the user's session.
//!
//! The one-time token is exchanged for two secrets: a directory that holds all pages, and a cookie that is scoped to
//! that directory. A request needs both. Browsers send cookies to every port of a host, so a cookie alone would leak to
//! any other program on loopback; that program cannot name the directory, and so never receives the cookie. The
//! directory alone is in the browser's history, where it is useless without the cookie.

use std::{
    net::SocketAddr,
    sync::atomic::{AtomicBool, Ordering},
};

use data_encoding::HEXLOWER;
use hyper::{Method, header, http::request::Parts};
use rand::{Rng, SeedableRng, rngs::StdRng};

const OPEN_PATH: &str = "/open";
const COOKIE_NAME: &str = "console";

/// The result of the checks.
#[derive(Debug, PartialEq, Eq)]
pub enum Access<'a> {
    /// The request spent the token. The response sets `cookie` and leads to `home`.
    Opened { cookie: String, home: String },
    /// The request belongs to the session and asks for this page.
    Page(&'a str),
    /// The reason, for the user.
    Refused(&'static str),
}

pub struct Guard {
    host: String,
    token: String,
    is_token_spent: AtomicBool,
    directory: String,
    cookie: String,
}

impl Guard {
    /// Returns the guard and the one-time address.
    pub fn new(address: SocketAddr) -> (Self, String) {
        let mut random = StdRng::from_os_rng();
        let mut secret = || HEXLOWER.encode(&random.random::<[u8; 16]>());
        let (token, directory, cookie) = (secret(), secret(), secret());
        // Browsers leave the default port out of both headers.
        let host = if address.port() == 80 { address.ip().to_string() } else { address.to_string() };
        let url = format!("http://{host}{OPEN_PATH}?{token}");
        (Self { host, token, is_token_spent: AtomicBool::new(false), directory, cookie }, url)
    }

    pub fn check<'a>(&self, request: &'a Parts) -> Access<'a> {
        let value = |name: &str| request.headers.get(name).map(|value| value.to_str().unwrap_or("?"));
        // Another host name that resolves to loopback would be DNS rebinding.
        if value("host") != Some(&self.host) {
            return Access::Refused(
                "The console answers only at the address that alertctl printed. Forward it to the same port.",
            );
        }
        let is_own_origin = value("origin").map(|origin| origin.strip_prefix("http://") == Some(&self.host));
        let foreign = Access::Refused("The console refuses requests from other web pages.");
        if !is_own_origin.unwrap_or(request.method == Method::GET) {
            return foreign;
        }
        // A speculative load would spend the token, or make calls that the user never asked for.
        if value("sec-purpose").is_some() {
            return Access::Refused("The console refuses to be prefetched. Reload the page.");
        }
        if request.uri.path() == OPEN_PATH && request.method == Method::GET {
            return self.open(request.uri.query().unwrap_or_default());
        }
        if value("sec-fetch-site").is_some_and(|site| !matches!(site, "same-origin" | "none")) {
            return foreign;
        }
        let (directory, page) = request.uri.path().trim_start_matches('/').split_once('/').unwrap_or_default();
        let cookies = request.headers.get_all(header::COOKIE).into_iter().filter_map(|value| value.to_str().ok());
        let mut cookies = cookies.flat_map(|line| line.split(';')).filter_map(|pair| pair.trim().split_once('='));
        if is_same(directory, &self.directory)
            && cookies.any(|(name, value)| name == COOKIE_NAME && is_same(value, &self.cookie))
        {
            return Access::Page(page);
        }
        Access::Refused("This browser has no session. Run 'alertctl console' and open the address that it prints.")
    }

    fn open(&self, token: &str) -> Access<'static> {
        if !is_same(token, &self.token) || self.is_token_spent.swap(true, Ordering::SeqCst) {
            return Access::Refused(
                "This address is wrong or has been used. Stop 'alertctl console' and run it again for a new one.",
            );
        }
        let home = format!("/{}/", self.directory);
        let cookie = format!("{COOKIE_NAME}={}; Path={home}; HttpOnly; SameSite=Strict", self.cookie);
        Access::Opened { cookie, home }
    }
}

/// Compares in constant time, as `blake3::Hash` does.
fn is_same(given: &str, secret: &str) -> bool {
    blake3::hash(given.as_bytes()) == blake3::hash(secret.as_bytes())
}
