//! The readable name of an officer in a fixture. A node takes it only from a token, so this runs a sign-in provider.

use std::time::{Duration, SystemTime};

use alert_client::pb;
use anyhow::anyhow;
use data_encoding::BASE64URL_NOPAD;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::json;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

use super::exchange::{THEIRS, search};
use crate::process::{LocalCluster, wait_until};

const SUBJECT: &str = "officer-17";
const NAME: &str = "Example Officer";
const LIMIT: Duration = Duration::from_secs(60);

/// Needs feature version 5. The caller must replace the stored officer policy, whose provider ends with this call.
pub(super) async fn fill(cluster: &LocalCluster) -> anyhow::Result<()> {
    let key = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).map_err(|error| anyhow!("the signing key: {error}"))?;
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let issuer = format!("http://{}", listener.local_addr()?);
    // One document serves as the discovery document and as the key set.
    let keys = [json!({"kty": "OKP", "crv": "Ed25519", "x": BASE64URL_NOPAD.encode(key.public_key().as_ref())})];
    let document = json!({"issuer": issuer, "jwks_uri": issuer, "keys": keys}).to_string();
    let mut provider = JoinSet::new();
    provider.spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            // The node asks again after a failure.
            respond(stream, &document).await.ok();
        }
    });

    let text = format!(
        "providers.staff = {{ issuer = '{issuer}', audiences = ['alertstore'] }}
         rules = [{{ callers = 'GB/*/*', roles = ['search'], officer = 'staff' }}]"
    );
    let policy = Some(pb::OfficerPolicy { text, ..Default::default() });
    cluster
        .client("operator")?
        .put_officer_policy(pb::PutOfficerPolicyRequest { policy, ..Default::default() })
        .await?;

    let expiry = (SystemTime::UNIX_EPOCH.elapsed()? + 2 * LIMIT).as_secs();
    let claims = json!({"iss": issuer, "aud": "alertstore", "exp": expiry, "sub": SUBJECT, "name": NAME});
    let signed =
        [json!({"alg": "EdDSA"}), claims].map(|it| BASE64URL_NOPAD.encode(it.to_string().as_bytes())).join(".");
    let token = format!("{signed}.{}", BASE64URL_NOPAD.encode(key.sign(signed.as_bytes()).as_ref()));
    let (officer, auditor) =
        (cluster.client("search")?.with_officer_token(move || token.clone()), cluster.client("auditor")?);
    let officers = vec![pb::AuditOfficer { officer_ref: SUBJECT.into(), verified_by: issuer }];
    let describe = pb::DescribeAuditRequest { officers, ..Default::default() };
    wait_until("the officer's name to be stored", LIMIT, || async {
        officer.search(search(THEIRS)).await?;
        Ok((auditor.describe_audit(describe.clone()).await?.officer_names == [NAME]).then_some(()))
    })
    .await
}

/// Answers one HTTP request with `document`.
async fn respond(mut stream: TcpStream, document: &str) -> std::io::Result<()> {
    let mut lines = BufReader::new(&mut stream).lines();
    while lines.next_line().await?.is_some_and(|line| !line.is_empty()) {}
    let head = format!("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n", document.len());
    stream.write_all((head + document).as_bytes()).await
}
