//! Azure Blob Storage for tests: Microsoft's emulator Azurite on 127.0.0.1, without telemetry.

use std::{
    env,
    fs::{self, File},
    net::TcpListener,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use tempfile::TempDir;

use crate::process::{spawn, wait_until};

const LIMIT: Duration = Duration::from_secs(60);
const ACCOUNT: &str = "police";
/// "test-secret" in Base64.
const KEY: &str = "dGVzdC1zZWNyZXQ=";
/// Creates a container with Microsoft's client, which is installed beside Azurite.
const CREATE: &str = "require('@azure/storage-blob').BlobServiceClient.fromConnectionString(process.argv[1], \
                      { retryOptions: { maxTries: 1 } }).createContainer('backups')";

pub struct AzureServer {
    child: Child,
    /// A value for `backup.store`.
    pub store: String,
    _directory: TempDir,
}

impl AzureServer {
    /// Starts the server and creates the container. Returns `None` if Azurite is not installed.
    pub async fn start() -> Option<Self> {
        let prefix = PathBuf::from(env::var_os("AZURITE_PREFIX")?);
        let program = Some(prefix.join("node_modules/.bin/azurite-blob")).filter(|it| it.exists())?;
        let node = PathBuf::from(env::var_os("OIDC_PREFIX")?).join("bin/node");
        let directory = TempDir::new().unwrap();
        let (credentials, log_file) = (directory.path().join("credentials"), directory.path().join("azurite.log"));
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let endpoint = format!("http://127.0.0.1:{port}/{ACCOUNT}");
        let connection =
            format!("DefaultEndpointsProtocol=http;AccountName={ACCOUNT};AccountKey={KEY};BlobEndpoint={endpoint}");
        fs::write(&credentials, &connection).unwrap();

        let (mut command, log) = (Command::new(&node), File::create(&log_file).unwrap());
        command
            .arg(program)
            .args(["--blobHost", "127.0.0.1", "--blobPort", &port.to_string()])
            .args(["--inMemoryPersistence", "--skipApiVersionCheck", "--disableTelemetry", "--silent"])
            .env("AZURITE_ACCOUNTS", format!("{ACCOUNT}:{KEY}"))
            .current_dir(directory.path())
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log);
        let store =
            format!("azure://{ACCOUNT}/backups/uk/alerts?credentials={}&endpoint={endpoint}", credentials.display());
        let server = Self { child: spawn(command, false).unwrap(), store, _directory: directory };
        let log = || fs::read_to_string(&log_file).unwrap();
        let started =
            wait_until("Azurite to start", LIMIT, || async { Ok(log().contains("listens on").then_some(())) });
        started.await.unwrap_or_else(|error| panic!("{error}: {}", log()));
        let created = Command::new(node).args(["-e", CREATE, &connection]).env_clear().current_dir(prefix).output();
        assert!(created.as_ref().is_ok_and(|it| it.status.success()), "{created:?}");
        Some(server)
    }
}

impl Drop for AzureServer {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}
