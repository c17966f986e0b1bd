//! A real S3 server for tests: SeaweedFS on 127.0.0.1, without telemetry.

use std::{
    fs::{self, File},
    io::{Read, Write},
    net::{TcpListener, TcpStream},
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use tempfile::TempDir;

use crate::process::{spawn, wait_until};

const LIMIT: Duration = Duration::from_secs(60);

/// The only bucket.
pub const BUCKET: &str = "backups";

const IDENTITIES: &str = r#"{"identities": [{"name": "test", "actions": ["Read", "Write", "List", "Admin"],
    "credentials": [{"accessKey": "test-id", "secretKey": "test-secret"}]}]}"#;
const PORTS: [&str; 8] = [
    "s3.port",
    "filer.port",
    "master.port",
    "volume.port",
    "s3.port.grpc",
    "filer.port.grpc",
    "master.port.grpc",
    "volume.port.grpc",
];

pub struct S3Server {
    child: Child,
    pub endpoint: String,
    pub credentials_file: PathBuf,
    _directory: TempDir,
}

impl S3Server {
    /// Starts the server and creates the bucket. Returns `None` if `weed` is not installed.
    pub async fn start() -> Option<Self> {
        let directory = TempDir::new().unwrap();
        let path = |name: &str| directory.path().join(name);
        fs::write(path("s3.json"), IDENTITIES).unwrap();
        fs::write(path("keys"), "aws_access_key_id = test-id\naws_secret_access_key = test-secret\n").unwrap();
        let listeners = PORTS.map(|_| TcpListener::bind("127.0.0.1:0").unwrap());
        let ports = listeners.map(|listener| listener.local_addr().unwrap().port());
        let log = File::create(path("weed.log")).unwrap();
        let mut command = Command::new("weed");
        command
            .args(["server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-dir=.", "-s3"])
            .args(["-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=f.sock"])
            .args(["-master.volumeSizeLimitMB=16", "-volume.max=256", "-volume.minFreeSpace=0"])
            .args(PORTS.iter().zip(ports).map(|(flag, port)| format!("-{flag}={port}")))
            .current_dir(directory.path())
            .env("TMPDIR", directory.path())
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log);
        let child = match spawn(command, false) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return None,
            child => child.unwrap(),
        };
        let (credentials_file, log) = (path("keys"), path("weed.log"));
        let endpoint = format!("http://127.0.0.1:{}", ports[0]);
        let server = Self { child, endpoint, credentials_file, _directory: directory };
        let started = wait_until("SeaweedFS to start", LIMIT, || async {
            Ok((TcpStream::connect(("127.0.0.1", ports[0])).is_ok() && create_bucket(ports[1])).then_some(()))
        });
        started.await.unwrap_or_else(|error| panic!("{error}: {}", fs::read_to_string(log).unwrap()));
        Some(server)
    }

    /// Makes the bucket keep deleted objects.
    pub fn enable_versioning(&self) {
        let body = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        let curl = Command::new("curl")
            .args([
                "-fsS",
                "--noproxy",
                "*",
                "-X",
                "PUT",
                "--aws-sigv4",
                "aws:amz:us-east-1:s3",
                "-u",
                "test-id:test-secret",
            ])
            .args(["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "content-type: application/xml", "-d", body])
            .arg(format!("{}/{BUCKET}?versioning=", self.endpoint))
            .status();
        assert!(curl.unwrap().success());
    }
}

/// A bucket is a directory of the filer.
fn create_bucket(filer_port: u16) -> bool {
    let Ok(mut stream) = TcpStream::connect(("127.0.0.1", filer_port)) else { return false };
    let mut response = String::new();
    stream.set_read_timeout(Some(LIMIT)).unwrap();
    let sent = write!(stream, "POST /buckets/{BUCKET}/ HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n\r\n");
    sent.and_then(|()| stream.read_to_string(&mut response)).is_ok() && response.contains(" 201 ")
}

impl Drop for S3Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
