//! Runs the examples of docs/other-languages.md against real nodes, and checks the TLS of the HTTP port.

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    process::{Command, Stdio},
};

use alert_cluster_config::dev_ca::{DevCa, Holder};
use alert_harness::process::LocalCluster;
use serde_json::{Value, json};

use crate::{
    curl::{command, curl, is_missing, start},
    desk::{Desk, Form},
    stage::{LIMIT, three},
};

const PAGE: &str = include_str!("../../../../docs/other-languages.md");

/// The page's code blocks in one language.
fn blocks<const N: usize>(language: &str) -> [&'static str; N] {
    let fenced = PAGE.split("```").skip(1).step_by(2);
    let found: Vec<_> = fenced.filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n')).collect();
    found.try_into().expect("each example of the page is run by a test")
}

#[track_caller]
fn stdout(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[track_caller]
fn shell(cluster: &LocalCluster, script: &str) -> Value {
    serde_json::from_str(&stdout(command(cluster, "sh").args(["-ec", script]))).unwrap()
}

/// True if `actual` has every field of `shown`, and lists of the same length.
fn includes(actual: &Value, shown: &Value) -> bool {
    match (actual, shown) {
        (Value::Object(_), Value::Object(shown)) => shown.iter().all(|(key, value)| includes(&actual[key], value)),
        (Value::Array(actual), Value::Array(shown)) => {
            actual.len() == shown.len() && actual.iter().zip(shown).all(|(actual, shown)| includes(actual, shown))
        }
        _ => actual == shown,
    }
}

#[track_caller]
fn assert_shows(actual: &Value, shown: &str) {
    assert!(includes(actual, &serde_json::from_str(shown).unwrap()), "{actual:#}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_examples_for_other_languages_work() {
    if is_missing("curl") {
        return;
    }
    // The harness and the first request below do what the page's first block does, on free ports.
    let [_setup, search, grpcurl, batch, watch, cancel] = blocks("sh");
    let ([found, screened], [python]) = (blocks("json"), blocks("python"));
    let cluster = start(three()).await;
    let alert: Value = serde_json::from_str(include_str!("../../../../client/examples/missing-person.json")).unwrap();
    let created = curl(&cluster, "bureau", &[], "/v1/alerts/create", json!({"alert": alert}));
    assert!(created.status.success(), "{created:?}");
    let created: Value = serde_json::from_slice(&created.stdout).unwrap();
    let id = created["alertId"].as_str().unwrap();
    cluster.wait_same_state().await.unwrap();

    let over_http = shell(&cluster, search);
    assert_shows(&over_http, found);
    assert_eq!(over_http["sources"][0]["candidates"][0]["alertId"], id);
    assert_shows(&shell(&cluster, batch), screened);
    let first = shell(&cluster, watch);
    assert_shows(&first["answers"], r#"[{"isFirst": true, "result": {"key": "seat-12A", "verdict": "NO_HIT"}}]"#);
    assert_eq!(shell(&cluster, &format!("TOKEN={}\n{watch}", first["token"]))["answers"], json!([]));
    if !is_missing("grpcurl") {
        let over_grpc = shell(&cluster, grpcurl);
        assert_eq!([&over_grpc["verdict"], &over_http["verdict"]], ["CANDIDATES"; 2]);
        assert!(
            includes(&over_grpc["sources"][0]["candidates"], &over_http["sources"][0]["candidates"]),
            "{over_grpc}"
        );
    }

    if !is_missing("python3") {
        fs::write(cluster.directory().join("search.py"), python).unwrap();
        // The first address is that of a dead node.
        cluster.node(3).unwrap().kill().unwrap();
        let nodes = [3, 2, 1].map(|id| cluster.node(id).unwrap().http_address().unwrap().to_string());
        let run = |arguments: &[&str]| stdout(command(&cluster, "python3").args(arguments).args(&nodes));
        let printed = run(&["search.py"]);
        assert!(
            printed.starts_with(&format!("CANDIDATE {id} ")) && printed.lines().skip(1).eq(["CANDIDATES"]),
            "{printed}"
        );
        let outcomes = "from search import *\n\
            response = search(sys.argv[1:], {'anyNumber': '500000001'})\n\
            show(response)\n\
            show(search(sys.argv[1:], {'person': {'names': ['Anna Eriksson'], 'birthDate': '1950-02-03'}}))\n\
            del response['verdict']\n\
            show(response)\n\
            try: search(sys.argv[1:], {})\n\
            except RuntimeError as error: print(str(error).split(':')[0])";
        let left_out = "WARNING a person who was left out is worth a second look\nPERSONS_LEFT_OUT";
        assert_eq!(run(&["-c", outcomes]), format!("NO_HIT\n{left_out}\nNOT_FULLY_SEARCHED\nQUERY_INVALID\n"));
    }

    cluster.wait_leader().await.unwrap();
    assert_eq!(shell(&cluster, &format!("ALERT={id}\n{cancel}"))["repeatedRequest"], false);
    let (_, retry) = cancel.split_once("\nEND\n").unwrap();
    assert_eq!(shell(&cluster, retry)["repeatedRequest"], true);
    cluster.wait_same_state().await.unwrap();
    assert_eq!(shell(&cluster, search)["sources"][0]["candidates"], json!([]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_partner_reports_a_hit_and_reads_its_answer_and_notices_with_curl() {
    if is_missing("curl") || is_missing("jq") {
        return;
    }
    let [call, search, report, answer, notices] = blocks("bash");
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let desk = Desk::new(&cluster);
    let agreement = desk.file("agreement.json", include_str!("../../../../client/examples/agreement.json"));
    let alert = desk.file("alert.json", include_str!("../../../../client/examples/missing-person.json"));
    desk.done("policy", Form::Table, &["agreement", "put", &agreement]);
    let id = desk.done("bureau", Form::Json, &["put", &alert]).value(Form::Json, "/alertId", "");
    let run = |steps: &[&str]| stdout(command(&cluster, "bash").args(["-eo", "pipefail", "-c", &steps.concat()]));
    let hit = run(&[call, search, report, "printf %s $HIT"]);
    desk.done("bureau", Form::Table, &["hit", "answer", &hit, "Keep her safe."]);
    assert!(run(&[call, &format!("HIT={hit}\n"), answer]).contains("Keep her safe."));
    desk.done("bureau", Form::Table, &["cancel", &id, "--reason", "located", "--yes"]);
    assert!(run(&[call, notices]).contains("This alert has ended"));
    assert_eq!(run(&[call, notices]), "");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_http_port_checks_certificates_logs_no_personal_data_and_stops_with_the_node() {
    if is_missing("curl") || is_missing("python3") {
        return;
    }
    let cluster = start(LocalCluster::builder().nodes(1).log_filter("debug")).await;
    let node = cluster.node(1).unwrap();
    for (option, version) in [("--http1.1", "1.1"), ("--http2", "1.1")] {
        let status = curl(&cluster, "operator", &[option, "-w", "%{http_version}"], "/v1/status", json!({}));
        let printed = String::from_utf8_lossy(&status.stdout);
        assert!(printed.contains(r#""clusterId":"dev""#) && printed.ends_with(&format!("\n{version}")), "{status:?}");
    }

    let query = json!({"query": {"person": {"names": ["Quillfeather"]}}});
    let issue = |ca: &DevCa, name: &str| {
        let holder = Holder { serial: Some(7), ..cluster.caller_holder("search").unwrap() };
        ca.issue(&holder).unwrap().write(&cluster.directory().join("tls"), name).unwrap();
    };
    issue(&DevCa::new("cluster").unwrap(), "untrusted");
    issue(&cluster.ca().unwrap(), "gate");
    let is_refused = |name: &str| {
        let output = curl(&cluster, name, &[], "/v1/search", query.clone());
        !output.status.success() && output.stdout.is_empty()
    };
    assert_eq!(["", "untrusted", "node1", "gate"].map(is_refused), [true, true, true, false]);
    for (path, request) in [
        ("/v1/search?name=Quillfeather", query.clone()),
        ("/v1/search/Quillfeather", query.clone()),
        ("/v1/search", json!({"query": {"Quillfeather": 1}})),
        ("/v1/search", json!({"query": "Quillfeather"})),
    ] {
        let refused = curl(&cluster, "search", &[], path, request);
        assert!(String::from_utf8_lossy(&refused.stdout).contains("REQUEST_INVALID"), "{refused:?}");
    }

    // Denying a certificate also closes its open connection.
    let holding = "import http.client, os, ssl\n\
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)\n\
        tls.load_verify_locations('ca/cluster.pem')\n\
        tls.load_cert_chain('tls/gate.pem', 'tls/gate.key')\n\
        connection = http.client.HTTPSConnection(os.environ['HTTP'], context=tls, timeout=30)\n\
        def status():\n \
            connection.request('POST', '/v1/search', '{}', {'Content-Type': 'application/json'})\n \
            response = connection.getresponse(); response.read(); return response.status\n\
        print(status(), flush=True)\n\
        input()\n\
        try: print(status())\n\
        except OSError: print('closed')";
    let mut python = command(&cluster, "python3");
    let mut python = python.args(["-c", holding]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(python.stdout.take().unwrap()).lines();
    assert_eq!(lines.next().unwrap().unwrap(), "400");
    node.configure(|config| config.tls.client_cas[0].deny_serials = Some(vec!["07".into()])).unwrap();
    node.reload().unwrap();
    node.wait_for_log("closed a connection whose certificate is no longer valid").await.unwrap();
    node.wait_for_log("certificates reloaded").await.unwrap();
    writeln!(python.stdin.take().unwrap()).unwrap();
    assert_eq!(lines.next().unwrap().unwrap(), "closed");
    assert!(python.wait().unwrap().success());
    assert_eq!(["gate", "search"].map(is_refused), [true, false]);

    assert!(node.terminate(LIMIT).await.unwrap().success());
    let log = fs::read_to_string(node.log_path()).unwrap();
    assert!(log.contains("refused an HTTP request") && !log.to_lowercase().contains("quillfeather"));
}
