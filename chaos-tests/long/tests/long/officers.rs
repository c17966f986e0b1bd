//! Officers are verified by certificate, and by the tokens of a real OpenID Connect provider.

use std::{
    env,
    io::{BufRead, BufReader, Write},
    path::PathBuf,
    process::{Child, Command, Stdio},
};

use alert_client::{codes, pb, typed::Query};
use alert_cluster_config::dev_ca::Holder;
use alert_harness::process::{LocalCluster, NodeProcess, not_run, wait_until};
use serde_json::json;

use crate::{
    console::{Console, browser::Browser, officer::search},
    curl::curl,
    desk::{Desk, Form},
    probes::{bring_up, until_metric, until_readyz},
    stage::three,
};

struct Provider(Child);

impl Provider {
    fn start(port: u16) -> Option<Self> {
        let prefix = env::var_os("OIDC_PREFIX").map(PathBuf::from).filter(|it| it.join("node_modules").exists())?;
        let mut command = Command::new(prefix.join("bin/node"));
        command.args(["tests/sign-in/provider.mjs", &port.to_string()]).stdin(Stdio::piped()).stdout(Stdio::piped());
        Some(Self(command.spawn().unwrap()))
    }

    /// Also returns its port, and a policy that uses it.
    fn beside(node: &NodeProcess) -> Option<(Self, u16, String)> {
        // The harness has reserved it.
        let port = node.config().unwrap().listen.client.port() + 9;
        let Some(provider) = Self::start(port) else {
            not_run("officers' tokens", "it needs oidc-provider");
            return None;
        };
        let policy = format!(
            "providers.staff = {{ issuer = 'http://127.0.0.1:{port}', audiences = ['alertstore', 'desk'] }}
             rules = [{{ callers = 'GB/*/*', roles = ['bureau', 'search'], officer = 'staff' }}]"
        );
        Some((provider, port, policy))
    }

    fn token(&mut self, officer: &str, kind: &str) -> String {
        writeln!(self.0.stdin.as_mut().unwrap(), "{officer} {kind}").unwrap();
        BufReader::new(self.0.stdout.as_mut().unwrap()).lines().next().unwrap().unwrap()
    }
}

impl Drop for Provider {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

async fn start(desk: &Desk<'_>, policy: &str) {
    let (file, nodes) = (desk.file("officers.toml", policy), desk.cluster.nodes());
    nodes.iter().for_each(|node| node.set_environment("ALERTD_OFFICER_POLICY", &file));
    bring_up(desk.cluster).await;
    for node in nodes {
        until_metric(&node, "alertstore_feature_version", |it| it >= 4.0).await;
    }
    desk.file("alert.json", include_str!("../../../../client/examples/missing-person.json"));
}

/// The officer of each successful submission and approval, and the verification.
fn reviews(desk: &Desk<'_>, id: &str) -> Vec<String> {
    let answer = desk.done("auditor", Form::Json, &["audit", "who-saw", id]).json();
    let records = answer["records"].as_array().unwrap().iter().filter(|it| it["outcome"] == "Ok");
    let reviews = records.filter(|it| it["operation"] == "submit" || it["operation"] == "approve");
    reviews.map(|it| format!("{} {}", it["context"]["officerRef"], it["officerVerifiedBy"]).replace('"', "")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_certificate_is_one_officer() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let desk = Desk::new(&cluster);
    let policy = "rules = [{ callers = 'GB/nca/bureau', roles = ['bureau'], officer = 'claimed' },
                           { callers = 'GB/nca/*', roles = ['bureau'], officer = 'certificate' }]";
    start(&desk, policy).await;
    cluster.wait_for_added_callers().await.unwrap();
    let group = "caller add officers --role bureau --authority nca --group --subject OU=Officers --yes";
    desk.done("operator", Form::Table, &Vec::from_iter(group.split(' ')));
    let ca = cluster.ca().unwrap();
    let hand_to = |name| {
        ca.issue(&Holder::client("Officers", "", "", name))
            .unwrap()
            .write(&cluster.directory().join("tls"), "bureau")
            .unwrap()
    };
    let put = ["put", "--draft", "alert.json", "--officer", "Zoë (PC 1)"];
    let id = desk.done("bureau", Form::Json, &put).value(Form::Json, "/alertId", "");
    let table = || Vec::from_iter(desk.run("auditor", &["audit", "who-saw", &id]).data.split_whitespace()).join(" ");
    assert!(table().contains("OFFICER OPERATION"), "{}", table());
    let step = |step, claimed| desk.run("bureau", &[step, &id, "--officer", claimed]);
    assert!(step("submit", "a").talk.contains("does not verify this caller"));
    hand_to("officer-1");
    assert_eq!(step("submit", "a").code, 0);
    hand_to("officer-1");
    assert!(step("approve", "b").talk.contains("cannot approve it"));
    hand_to("officer-2");
    assert_eq!(step("approve", "a").code, 0);
    assert_eq!(reviews(&desk, &id), ["officer-1 certificate", "officer-2 certificate"]);
    for shown in ["OFFICER VERIFIED OPERATION", "Zoë (PC 1) no create", "officer-2, verified by certificate"] {
        assert!(table().contains(shown), "{}", table());
    }
    let request = ["subject-access", "--name", "Anna Maria Eriksson", "--born", "1974-08-12", "--to", "out"];
    desk.done("subject-access", Form::Json, &request);
    let accesses = crate::subject_access::files(&desk, "out").map(|it| it["accesses"].as_array().unwrap().clone());
    let verified_by = |officer| {
        accesses.concat().iter().find(|it| it["officer"] == officer).unwrap().get("officerVerifiedBy").cloned()
    };
    assert_eq!(["Zoë (PC 1)", "officer-2"].map(verified_by), [None, Some(json!("certificate"))]);

    desk.file("officers.toml", "rules = [{ callers = 'GG/*/*', roles = ['bureau'], officer = 'certificate' }]");
    until_readyz(&cluster.node(1).unwrap(), 200, "GG/*/*, which no client CA may certify").await;
    until_readyz(&cluster.node(1).unwrap(), 200, "need a restart: --officer-policy").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_token_names_the_officer_through_an_outage_and_a_rotation() {
    let cluster = three().http().write().unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let Some((mut provider, port, policy)) = Provider::beside(&node) else { return };
    let [first, second] = ["officer-1", "officer-2"].map(|it| provider.token(it, "RS256"));
    start(&desk, &policy).await;
    let client = cluster.client("search").unwrap().at_node(node.client_address().unwrap());
    let search = async |token: &str| {
        let token = token.to_owned();
        client.with_officer_token(move || token.clone()).check(Query::document("X1234567")).await.map(drop)
    };
    let post = |token: &str, path, request| {
        let options = ["-H", &format!("Authorization: Bearer {token}"), "-w", "%{http_code}"];
        String::from_utf8(curl(&cluster, "bureau", &options, path, request).stdout).unwrap()
    };
    let query = || json!({"query": {"anyNumber": "X1234567"}});
    for kind in ["RS512", "PS256", "ES256", "EdDSA", "id"] {
        search(&provider.token("officer-1", kind)).await.unwrap();
    }
    let kinds = [
        ("payroll", "another audience"),
        ("expired", "has expired"),
        ("early", "not valid yet"),
        ("endless", "'exp'"),
        ("foreign", "not from the issuer"),
        ("machine", "not a person"),
    ];
    let [one, two] = [&first, &second].map(|it| Vec::from_iter(it.split('.')));
    let header = |algorithm| data_encoding::BASE64URL_NOPAD.encode(json!({"alg": algorithm}).to_string().as_bytes());
    let altered = [
        ([one[0], two[1], one[2]].join("."), "not signed by a current key"),
        ([&header("none"), one[1], ""].join("."), "not a signed"),
        ([&header("HS256"), one[1], one[2]].join("."), "algorithm"),
        (String::new(), "is missing"),
        ("x".repeat(18_000), "has 18000 bytes"),
    ];
    for (token, why) in kinds.map(|(kind, why)| (provider.token("officer-1", kind), why)).into_iter().chain(altered) {
        let (error, answer) = (search(&token).await.unwrap_err(), post(&token, "/v1/search", query()));
        assert!(error.code == codes::OFFICER_UNVERIFIED && error.to_string().contains(why), "{why}: {error}");
        assert!(answer.contains(why) && answer.ends_with("401"), "{why}: {answer}");
    }
    for _multiplexed_after_the_first in 0..3 {
        assert_eq!(client.list(pb::ListRequest::default()).await.unwrap_err().code, codes::OFFICER_UNVERIFIED);
    }
    assert!(desk.run("bureau", &["export"]).talk.contains("is missing"));

    // All restart during the outage. Node 1 has lost its keys, and forwards the writes.
    drop(provider);
    for node in cluster.nodes() {
        node.terminate(crate::stage::LIMIT).await.unwrap();
    }
    std::fs::remove_file(node.directories().unwrap()[0].join("provider-keys.json")).unwrap();
    cluster.nodes()[1..].iter().for_each(|it| it.start().unwrap());
    cluster.node(2).unwrap().wait_ready().await.unwrap();
    node.start().unwrap();
    until_readyz(&node, 200, "[WARNING] sign-in").await;
    let options = ["--officer-token", &desk.file("token", &first), "--node", &node.client_address().unwrap()];
    let run = |arguments: &[&str]| desk.run("bureau", &[arguments, &options].concat());
    let id = run(&["put", "--draft", "alert.json", "-o", "json"]).value(Form::Json, "/alertId", "");
    assert_eq!(run(&["submit", &id]).code, 0);
    assert!(run(&["approve", &id, "--officer", "officer-2"]).talk.contains("cannot approve it"));
    assert!(post(&second, "/v1/alerts/approve", json!({"alertId": id, "expectedVersion": 2})).contains("ACTIVE"));
    run(&["export"]).shows(&["MP/2026/00417"]);
    assert_eq!(reviews(&desk, &id), [1, 2].map(|it| format!("officer-{it} http://127.0.0.1:{port}")));
    assert!(post(&[one[0], two[1], one[2]].join("."), "/v1/search", query()).ends_with("503"));

    let member = cluster.node(2).unwrap();
    let keys_file = member.directories().unwrap()[0].join("provider-keys.json");
    let before = std::fs::read(&keys_file).unwrap();
    let mut withdrawn: serde_json::Value = serde_json::from_slice(&before).unwrap();
    let mut rotated = Provider::start(port).unwrap();
    let current = rotated.token("officer-1", "RS256");
    search(&current).await.unwrap();
    let is_stored = || async { Ok((std::fs::read(&keys_file)? != before).then_some(())) };
    wait_until("the member to store the new keys", crate::stage::LIMIT, is_stored).await.unwrap();
    // A member saw the withdrawn key after node 1 stored its set, but before node 1 last confirmed that set.
    let now_ms = std::time::UNIX_EPOCH.elapsed().unwrap().as_millis() as u64;
    withdrawn[format!("http://127.0.0.1:{port}")]["seen_ms"] = now_ms.into();
    std::fs::write(&keys_file, withdrawn.to_string()).unwrap();
    assert_eq!(search(&first).await.unwrap_err().code, codes::OFFICER_UNVERIFIED);
    drop(rotated);
    assert!(post(&first, "/v1/search", query()).ends_with("503"));
    search(&current).await.unwrap();
    let found = Command::new("grep").args(["-rqFe", one[2]]).arg(cluster.directory()).status().unwrap();
    assert_eq!(found.code(), Some(1), "no node stores or logs a token");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_claim_does_not_make_a_second_person() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let Some((mut provider, _, policy)) = Provider::beside(&node) else { return };
    let token = desk.file("token", provider.token("officer-1", "RS256"));
    start(&desk, &policy).await;
    let run = |arguments: &[&str]| desk.run("bureau", &[arguments, &["--officer-token", &token]].concat());
    let id = run(&["put", "--draft", "alert.json", "-o", "json"]).value(Form::Json, "/alertId", "");
    assert_eq!(run(&["submit", &id]).code, 0);

    node.terminate(crate::stage::LIMIT).await.unwrap();
    desk.file("officers.toml", policy.replace("audiences", "claim = 'jti', audiences"));
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    let approved = run(&["approve", &id]);
    assert!(approved.talk.contains("verified in the same way"), "{approved:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_console_sends_the_current_token_and_searches_nothing_without_one() {
    let Some(mut browser) = Browser::start("the console with a token") else { return };
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let desk = Desk::new(&cluster);
    let Some((mut provider, _, policy)) = Provider::beside(&cluster.node(1).unwrap()) else { return };
    let file = desk.file("token", provider.token("officer-1", "RS256"));
    start(&desk, &policy).await;
    let mut command = desk.command("search", &["console"]);
    command.env("ALERTCTL_OFFICER_TOKEN_FILE", &file);
    let console = Console::spawn(command);
    browser.open(&console.url);
    for (kind, expected) in [("RS256", "No hit"), ("expired", "has expired"), ("RS256", "No hit")] {
        desk.file("token", provider.token("officer-1", kind));
        search(&mut browser, &[("document", "X1234567")]);
        browser.shows(&["with an officer's token", expected]);
        assert_eq!(browser.text().contains("Not searched"), kind == "expired");
    }
}
