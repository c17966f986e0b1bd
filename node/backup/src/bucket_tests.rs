//! Stores behind HTTP: cold storage, a pod's identity and a proxy. One mock on loopback plays every server.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{BufRead, BufReader, Read, Write},
    net::TcpListener,
    sync::{Arc, Mutex, MutexGuard},
    thread,
};

use rustls::{ServerConfig, ServerConnection, StreamOwned, pki_types::PrivatePkcs8KeyDer};

use crate::{http::Variables, tests::Fixture, *};

/// Nothing listens there.
const CLOSED: &str = "http://127.0.0.1:1";
const EXPIRY: &str = "2999-01-01T00:00:00Z";

#[derive(Default)]
struct State {
    objects: BTreeMap<String, Vec<u8>>,
    cold: BTreeSet<String>,
    /// The objects that a retention policy protects.
    locked: BTreeSet<String>,
    /// Azure lists a deleted blob with this many days left.
    soft_delete_days: Option<u64>,
    /// The head of each request, in lower case.
    requests: Vec<String>,
}

struct Mock {
    url: String,
    state: Arc<Mutex<State>>,
}

impl State {
    fn respond(&mut self, head: &str, body: Vec<u8>) -> (u16, Vec<u8>) {
        self.requests.push(head.to_lowercase());
        let [method, target] = [0, 1].map(|word| head.split(' ').nth(word).unwrap());
        let url = reqwest::Url::parse(CLOSED).unwrap().join(target).unwrap();
        let query = BTreeMap::from_iter(url.query_pairs().into_owned());
        let key = url.path().trim_start_matches("/bucket/").to_owned();
        let text = match (method, key.as_str()) {
            ("GET", "/agent") => format!(
                r#"{{"AccessKeyId": "of-pod", "SecretAccessKey": "s", "Token": "t", "Expiration": "{EXPIRY}"}}"#
            ),
            ("POST", "/") => format!(
                "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>of-account</AccessKeyId>\
                 <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>{EXPIRY}</Expiration>\
                 </Credentials></AssumeRoleWithWebIdentityResult></R>"
            ),
            ("POST", "/tenant/oauth2/v2.0/token") => r#"{"access_token": "of-workload", "expires_in": 3600}"#.into(),
            ("GET", "/bucket") if query.contains_key("include") => {
                let blob = |days| {
                    let properties =
                        format!("<Properties><RemainingRetentionDays>{days}</RemainingRetentionDays></Properties>");
                    format!("<Blob><Name>{}</Name><Deleted>true</Deleted>{properties}</Blob>", query["prefix"])
                };
                let blobs = self.soft_delete_days.map(blob).unwrap_or_default();
                format!(
                    "\u{feff}<?xml version=\"1.0\"?><EnumerationResults><Blobs>{blobs}</Blobs></EnumerationResults>"
                )
            }
            ("GET", "/bucket") => {
                let listed = self.objects.keys().filter(|it| it.starts_with(&query["prefix"])).map(|key| {
                    format!("<Contents><Key>{key}</Key><Size>1</Size><LastModified>{EXPIRY}</LastModified></Contents>")
                });
                format!("<ListBucketResult>{}</ListBucketResult>", String::from_iter(listed))
            }
            ("POST", _) => {
                let body = String::from_utf8(body).unwrap();
                let deleted = body.split("<Key>").skip(1).map(|rest| {
                    let key = rest.split_once('<').unwrap().0;
                    if self.locked.contains(key) {
                        return format!("<Error><Key>{key}</Key><Code>Locked</Code><Message>young</Message></Error>");
                    }
                    self.objects.remove(key);
                    self.cold.remove(key);
                    format!("<Deleted><Key>{key}</Key></Deleted>")
                });
                format!("<DeleteResult>{}</DeleteResult>", String::from_iter(deleted))
            }
            ("PUT", _) => {
                self.cold.remove(&key);
                self.objects.insert(key, body);
                String::new()
            }
            _ if self.cold.contains(&key) => return (403, "<Error><Code>InvalidObjectState</Code></Error>".into()),
            // It ignores ranges, as some stores do.
            _ => return self.objects.get(&key).map_or((404, Vec::new()), |content| (200, content.clone())),
        };
        (200, text.into())
    }
}

fn serve(stream: impl Read + Write, state: &Mutex<State>) -> std::io::Result<()> {
    let (mut stream, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head)? > 0 {}
    let length = head.lines().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body)?;
    let (status, body) = state.lock().unwrap().respond(&head, body);
    let fields = "etag: 1\r\nlast-modified: Thu, 01 Jan 2026 00:00:00 GMT\r\nconnection: close";
    write!(stream.get_mut(), "HTTP/1.1 {status} X\r\n{fields}\r\ncontent-length: {}\r\n\r\n", body.len())?;
    stream.get_mut().write_all(&body).and_then(|()| stream.get_mut().flush())
}

impl Mock {
    fn start(tls: Option<Arc<ServerConfig>>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("{}://{}", if tls.is_some() { "https" } else { "http" }, listener.local_addr().unwrap());
        let state = Arc::<Mutex<State>>::default();
        let shared = state.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (tls, state) = (tls.clone(), shared.clone());
                thread::spawn(move || match tls {
                    Some(tls) => serve(StreamOwned::new(ServerConnection::new(tls).unwrap(), stream), &state),
                    None => serve(stream, &state),
                });
            }
        });
        Self { url, state }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// Moves the objects whose names contain `part` to cold storage.
    fn archive(&self, part: &str) {
        let state = &mut *self.state();
        state.cold.extend(state.objects.keys().filter(|it| it.contains(part)).cloned());
    }

    fn saw(&self, text: &str) -> bool {
        self.state().requests.iter().any(|it| it.contains(text))
    }
}

fn variables(pairs: &[(&str, &str)]) -> Variables {
    Variables(pairs.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect())
}

fn with_keys(fixture: &Fixture, endpoint: &str, pairs: &[(&str, &str)]) -> Store {
    fs::write(fixture.path("keys"), "aws_access_key_id = id\naws_secret_access_key = secret").unwrap();
    let (endpoint, credentials_file) = (Some(endpoint.into()), Some(fixture.path("keys")));
    let options = S3Options { endpoint, credentials_file, ..Default::default() };
    Store::open_with("s3://bucket", &options, &variables(pairs)).unwrap()
}

fn bucket() -> (Mock, Fixture) {
    let (mock, mut fixture) = (Mock::start(None), Fixture::new());
    fixture.store = with_keys(&fixture, &mock.url, &[]);
    (mock, fixture)
}

#[tokio::test]
async fn a_piece_in_cold_storage_is_not_held_and_the_next_backup_replaces_it() {
    let (mock, fixture) = bucket();
    let (first, _) = fixture.write(1, &[b"one", b"shared"]).await;
    assert!(fixture.store.holds(&first).await.unwrap());
    mock.archive(&first.files[1].id);
    assert!(!fixture.store.holds(&first).await.unwrap());
    assert!(fixture.problems(&first).await[0].contains("is in cold storage"));
    let restored = fixture.store.extract(&first, &fixture.identities, &fixture.path("out"), |_| true).await;
    assert!(matches!(restored, Err(Error::Cold(_))), "{restored:?}");

    let second = fixture.files(2, &[b"two", b"shared"]);
    let written = fixture.store.write(&second.index, &second).await.unwrap();
    assert_eq!((written.pieces, written.cold_pieces, mock.state().cold.len()), (2, 1, 0));
    assert_eq!([fixture.problems(&first).await, fixture.problems(&second.index).await].concat(), [""; 0]);

    mock.archive(&first.files[0].id);
    let (newest, _) = fixture.write(20, &[b"three"]).await;
    assert_eq!(fixture.store.prune(&newest).await.unwrap(), Pruned { backups: 2, pieces: 3 });
}

#[tokio::test]
async fn earlier_indexes_and_positions_in_cold_storage_stop_no_restore_and_expire() {
    let (mock, fixture) = bucket();
    let (store, write) = (&fixture.store, async |day: u64| {
        let mut files = fixture.files(day, &[&day.to_be_bytes()]);
        files.index.id = format!("197001{:02}T000000Z-1-a", day + 1);
        fixture.store.write(&files.index, &files).await.unwrap();
        files.index
    });
    write(1).await;
    for epoch in [1, 2] {
        Position::register(epoch).write(store, &Position { epoch, ..Default::default() }).await.unwrap();
    }
    mock.archive("backups/");
    mock.archive("positions/1");
    assert!(store.catalogue().await.unwrap().select(None).unwrap_err().to_string().contains("cold storage"));
    assert_eq!(Vec::from_iter(store.positions().await.unwrap().into_keys()), [2]);

    let second = write(2).await;
    assert_eq!(store.catalogue().await.unwrap().select(None).unwrap().id, second.id);
    assert!(matches!(store.prune(&second).await, Err(Error::Cold(_))));
    assert_eq!(store.prune(&write(4).await).await.unwrap(), Pruned { backups: 1, pieces: 1 });
    mock.archive("positions/2");
    assert!(matches!(store.positions().await, Err(Error::Cold(_))));
}

#[tokio::test]
async fn a_log_segment_in_cold_storage_ends_the_log() {
    let (mock, fixture) = bucket();
    for last in [1, 2, 3] {
        let keys = (fixture.recipients.clone(), SigningKey::derive(&[0; 32]));
        fixture.store.put_segment(1, last..=last, vec![0], keys).await.unwrap();
    }
    assert_eq!(fixture.store.readable_log(1, 0).await.unwrap(), 3);
    mock.archive(&fixture.store.segments(1, 1).await.unwrap()[0].name);
    assert_eq!(fixture.store.readable_log(1, 0).await.unwrap(), 1);
    assert_eq!(fixture.store.verify_log(1, 0).await.unwrap(), 1);
}

#[tokio::test]
async fn an_audit_file_in_cold_storage_is_safe_again_after_another_upload() {
    let (mock, fixture) = bucket();
    let (store, name) = (&fixture.store, "audit-00000000000000000001.log");
    let span = Span { last_sequence: 1, min_ms: 1, max_ms: 1, size_bytes: 7 };
    let mut writer = AuditWriter::resume(store, "1-a").await.unwrap();
    for cold in ["", ".age"] {
        mock.archive(cold);
        assert_eq!(
            writer.safety(store, name, span).await.unwrap(),
            [Safety::Cold, Safety::Lost][cold.is_empty() as usize]
        );
        writer.put_closed(store, &fixture.recipients, &[(name.into(), b"records".into())], span).await.unwrap();
        assert_eq!(writer.safety(store, name, span).await.unwrap(), Safety::Safe);
    }
}

#[tokio::test]
async fn the_owners_record_in_cold_storage_admits_only_the_owner() {
    let (mock, fixture) = bucket();
    let mut files = fixture.files(1, &[b"one"]);
    files.index.lineage = vec![7];
    fixture.store.write(&files.index, &files).await.unwrap();
    mock.archive("owner.json");
    let owner = |lineage| Owner { cluster_id: "test".into(), lineage: vec![lineage] };
    assert!(fixture.store.claim(&owner(8), (0, 9)).await.is_err());
    fixture.store.claim(&owner(7), (0, 9)).await.unwrap();
    assert_eq!(fixture.store.owner().await.unwrap(), Some(owner(7)));
}

#[tokio::test]
async fn a_pod_on_eks_signs_with_its_own_role() {
    let (fixture, agent) = (Fixture::new(), Mock::start(None));
    let rcgen::CertifiedKey { cert, signing_key } = rcgen::generate_simple_self_signed(["127.0.0.1".into()]).unwrap();
    fs::write(fixture.path("ca.pem"), cert.pem()).unwrap();
    fs::write(fixture.path("token"), "token-of-pod").unwrap();
    #[allow(deprecated, reason = "the product uses this provider too")]
    let tls = ServerConfig::builder_with_provider(rustls::crypto::ring::default_provider().into());
    let tls = tls.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let key = PrivatePkcs8KeyDer::from(signing_key.serialize_der()).into();
    let tls = tls.with_single_cert(vec![cert.into()], key).unwrap();
    let (cloud, token) = (Mock::start(Some(tls.into())), fixture.path("token").display().to_string());
    let (endpoint, ca_file) = (Some(cloud.url.clone()), Some(fixture.path("ca.pem")));
    let options = S3Options { endpoint, ca_file, instance_credentials: true, ..Default::default() };

    let agent_url = format!("{}/agent", agent.url);
    let of_account =
        [("AWS_ROLE_ARN", "arn"), ("AWS_WEB_IDENTITY_TOKEN_FILE", &token), ("AWS_ENDPOINT_URL_STS", &cloud.url)];
    let of_pod = [
        ("AWS_CONTAINER_CREDENTIALS_FULL_URI", &*agent_url),
        ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", &token),
        ("HTTP_PROXY", CLOSED),
    ];
    for (pairs, key_id, issuer) in [(of_account, "of-account", &cloud), (of_pod, "of-pod", &agent)] {
        let store = Store::open_with("s3://bucket", &options, &variables(&pairs)).unwrap();
        store.put("object", vec![1]).await.unwrap();
        assert!(issuer.saw("token-of-pod") && cloud.saw(&format!("credential={key_id}/")), "{key_id}");
    }
}

#[tokio::test]
async fn a_pod_on_aks_sends_its_own_token() {
    let (fixture, cloud) = (Fixture::new(), Mock::start(None));
    fs::write(fixture.path("token"), "token-of-pod").unwrap();
    let (token, host) = (fixture.path("token").display().to_string(), format!("{}/", cloud.url));
    let pairs = [
        ("AZURE_CLIENT_ID", "client"),
        ("AZURE_TENANT_ID", "tenant"),
        ("AZURE_FEDERATED_TOKEN_FILE", &token),
        ("AZURE_AUTHORITY_HOST", &host),
    ];
    let location = format!("azure://police/bucket?identity=workload&endpoint={}", cloud.url);
    let store = Store::open_with(&location, &S3Options::default(), &variables(&pairs)).unwrap();
    store.put("object", vec![1]).await.unwrap();
    assert!(cloud.saw("authorization: bearer of-workload"));
}

#[tokio::test]
async fn requests_go_through_the_proxy_unless_their_host_is_exempt() {
    let (fixture, proxy, direct) = (Fixture::new(), Mock::start(None), Mock::start(None));
    for (object, pairs, server) in [
        ("upper", [("HTTP_PROXY", &*proxy.url), ("NO_PROXY", "s3.example")], &proxy),
        ("lower", [("http_proxy", &proxy.url), ("no_proxy", "")], &proxy),
        ("exempt", [("HTTP_PROXY", &proxy.url), ("NO_PROXY", "127.0.0.1")], &direct),
        ("all-exempt", [("HTTP_PROXY", &proxy.url), ("NO_PROXY", "*")], &direct),
        ("other-scheme", [("HTTPS_PROXY", &proxy.url), ("NO_PROXY", "")], &direct),
    ] {
        with_keys(&fixture, &direct.url, &pairs).put(object, vec![1]).await.unwrap();
        assert!(server.state().objects.contains_key(object), "{object}");
    }
}

#[tokio::test]
async fn a_refused_deletion_fails_no_backup_and_retention_deletes_the_rest() {
    let (mock, fixture) = bucket();
    mock.state().locked.extend(["pending/day-1.json", "pending/day-9.json", "backups/day-2.json"].map(String::from));
    let (first, _) = fixture.write(1, &[b"one"]).await;
    fixture.write(2, &[b"two"]).await;
    let (newest, _) = fixture.write(9, &[b"nine"]).await;
    let error = fixture.store.prune(&newest).await.unwrap_err();
    assert!(error.to_string().contains("failed to delete"), "{error}");
    assert!(!mock.state().objects.keys().any(|it| it.contains(&first.files[0].id) || it == "backups/day-1.json"));
    mock.state().locked.retain(|it| it == "pending/day-9.json");
    assert_eq!(fixture.store.prune(&newest).await.unwrap().backups, 1);
    assert_eq!(fixture.problems(&newest).await, [""; 0]);
}

#[tokio::test]
async fn one_probe_is_deleted_again_until_the_store_allows_it() {
    let (mock, fixture) = bucket();
    mock.state().locked.insert("probes/5".into());
    for now_ms in [5, 6] {
        assert_eq!(fixture.store.probe_deletion(now_ms).await.unwrap(), Deletion::Refused { written_ms: 5 });
    }
    mock.state().locked.clear();
    assert_eq!(fixture.store.probe_deletion(7).await.unwrap(), Deletion::Final);
    assert!(mock.state().objects.is_empty());
}

#[tokio::test]
async fn a_soft_delete_shows_with_its_remaining_days() {
    let (mock, fixture) = bucket();
    fs::write(fixture.path("azure"), "AccountKey=a2V5").unwrap();
    let location =
        format!("azure://police/bucket/uk?credentials={}&endpoint={}", fixture.path("azure").display(), mock.url);
    let container = Store::open_with(&location, &S3Options::default(), &variables(&[])).unwrap().container.unwrap();
    assert_eq!(container.days_kept("probes/5", false).await.unwrap(), None);
    mock.state().soft_delete_days = Some(6);
    assert_eq!(container.days_kept("probes/5", false).await.unwrap(), Some(6));
    assert!(mock.saw("prefix=uk%2fprobes%2f5") && mock.saw("authorization: sharedkey police:"));
}
