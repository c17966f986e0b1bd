//! Only the user's own browser session can drive the console.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::mpsc,
    thread,
};

use alert_harness::process::LocalCluster;

use super::{Console, browser::Browser};
use crate::{desk::Desk, stage::LIMIT};

/// The whole response to one request. `headers` end with CRLF.
fn send(console: &Console, line: &str, headers: &str, body: &str) -> String {
    let mut stream = TcpStream::connect(console.host()).unwrap();
    stream.set_read_timeout(Some(LIMIT)).unwrap();
    let head = format!("{line} HTTP/1.1\r\n{headers}Connection: close\r\nContent-Length: {}\r\n\r\n", body.len());
    stream.write_all((head + body).as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    for header in ["cache-control: no-store", "content-security-policy: default-src 'none'; "] {
        assert!(response.contains(header), "{line}: {response}");
    }
    response
}

#[test]
fn a_request_needs_the_session_and_the_consoles_own_host_and_origin() {
    // The nodes never start, so every search fails.
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let mut console = Console::start(&Desk::new(&cluster), "search");
    assert!(console.url.starts_with("http://127.0.0.1:"), "{}", console.url);
    let status = |line: &str, headers: &str| send(&console, line, headers, "")[9..12].to_owned();
    let host = format!("Host: {}\r\n", console.host());
    let open = format!("GET {}", console.url.split_once(console.host()).unwrap().1);

    // None of these spends the token.
    assert_eq!(status("GET /open?0", &host), "403");
    assert_eq!(status(&open, "Host: console.example\r\n"), "403");
    assert_eq!(status(&open, &format!("{host}Sec-Purpose: prefetch\r\n")), "403");
    let opened = send(&console, &open, &host, "");
    assert_eq!(status(&open, &host), "403", "the token works once");

    let set_cookie = opened.lines().find_map(|line| line.strip_prefix("set-cookie: ")).unwrap();
    let [cookie, path, "HttpOnly", "SameSite=Strict"] = Vec::from_iter(set_cookie.split("; "))[..] else {
        panic!("{set_cookie}");
    };
    let (home, cookie) = (path.strip_prefix("Path=").unwrap(), format!("Cookie: {cookie}\r\n"));
    let (get, post) = (format!("GET {home}all"), format!("POST {home}search"));
    let session = format!("{host}{cookie}");
    let own = format!("{session}Origin: http://{}\r\n", console.host());
    assert_eq!([status(&get, &session), status(&post, &own)], ["200", "200"]);
    for (line, headers) in [
        (get.as_str(), host.clone()),
        (&get, format!("{host}Cookie: console=0\r\n")),
        ("GET /0/all", session.clone()),
        ("GET /all", session.clone()),
        (&get, format!("Host: console.example\r\n{cookie}")),
        (&get, format!("{session}Sec-Fetch-Site: same-site\r\n")),
        (&post, session.clone()),
        (&post, format!("{session}Origin: null\r\n")),
        (&post, format!("{session}Origin: http://127.0.0.1:1\r\n")),
    ] {
        assert_eq!(status(line, &headers), "403", "{line} {headers}");
    }

    let upload = format!("{own}Content-Type: multipart/form-data; boundary=x\r\n");
    let screen = format!("POST {home}screen");
    for (line, headers, body, expected) in [
        (&post, &own, "name=Quenthorpe".to_owned(), "200"),
        (&post, &own, "x".repeat((1 << 20) + 1), "413"),
        (&screen, &upload, "x".repeat((32 << 20) + 1), "413"),
        (&screen, &upload, "--x\r\ncut off".to_owned(), "400"),
    ] {
        let response = send(&console, line, headers, &body);
        assert_eq!(&response[9..12], expected, "{response}");
        assert!(response.contains("<h2>Not searched</h2>") && !response.contains("No hit"), "{response}");
    }

    assert!(send(&console, &format!("POST {home}close"), &own, "").contains("The console is closed"));
    let mut log = String::new();
    console.child.stderr.take().unwrap().read_to_string(&mut log).unwrap();
    assert!(console.child.wait().unwrap().success() && !log.contains("Quenthorpe") && !log.contains(home), "{log}");
}

#[test]
fn a_page_on_another_port_gets_no_cookie_and_cannot_post() {
    let Some(mut browser) = Browser::start("the console's session in a browser") else { return };
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let console = Console::start(&Desk::new(&cluster), "auditor");
    browser.open(&console.url);
    browser.shows(&["Who saw an alert"]);
    let home = browser.eval("location.href").as_str().unwrap().to_owned();

    // Another local server, which has even learnt the session's directory.
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    let (other_url, (heard, requests)) = (format!("http://{}/", other.local_addr().unwrap()), mpsc::channel());
    let page = format!("<form method=post action={home}close><button>Send</button></form>");
    thread::spawn(move || {
        for mut stream in other.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty());
            heard.send(lines.collect::<String>().to_lowercase()).ok();
            let head = format!("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {}", page.len());
            write!(stream, "{head}\r\nConnection: close\r\n\r\n{page}").ok();
        }
    });
    browser.open(&other_url);
    browser.click("button");
    browser.shows(&["refuses requests from other web pages"]);
    let requests: String = requests.try_iter().collect();
    assert!(requests.contains("get / ") && !requests.contains("cookie"), "{requests}");

    browser.open(&console.url);
    browser.shows(&["has been used"]);
    browser.open(&home);
    browser.shows(&["Who saw an alert"]);
}
