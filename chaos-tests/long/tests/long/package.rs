//! Builds the Debian package from this build's programs, installs it below a temporary root, and runs it from there.

use std::{
    fs,
    os::unix::{fs::MetadataExt, net::UnixDatagram},
    path::Path,
    process::Command,
};

use alert_harness::process::{Binaries, find, not_run};

use crate::{
    desk::Ran,
    stage::{LIMIT, form_when_serving, three},
};

/// Runs a command that must succeed, and returns all that it prints.
fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success(), "{command:?}: {text}");
    text
}

fn exists(program: &str) -> bool {
    Command::new(program).arg("--version").output().is_ok()
}

/// Installs with the maintainer scripts if this machine can run them, and otherwise only unpacks.
fn install(package: &Path, root: &Path) {
    fs::create_dir_all(root.join("etc")).unwrap();
    if root.metadata().unwrap().uid() != 0 || !exists("systemd-sysusers") {
        not_run("the package's maintainer scripts", "they need root and systemd");
        run(Command::new("dpkg-deb").arg("--extract").arg(package).arg(root));
        return;
    }
    fs::create_dir_all(root.join("var/lib/dpkg")).unwrap();
    let dpkg = || {
        let mut command = Command::new("dpkg");
        command.arg("--root").arg(root).arg("--log").arg(root.join("dpkg.log"));
        // The empty root has none of the package's dependencies.
        command.args(["--force-script-chrootless", "--force-depends", "--path-include=*"]);
        command
    };
    run(dpkg().arg("--install").arg(package));
    let users = fs::read_to_string(root.join("etc/passwd")).unwrap();
    let uid = users.lines().find_map(|line| line.strip_prefix("alertstore:x:")?.split(':').next()?.parse().ok());
    let data = root.join("var/lib/alertstore");
    assert_eq!((Some(data.metadata().unwrap().uid()), data.metadata().unwrap().mode() & 0o777), (uid, 0o750));

    fs::write(data.join("evidence"), "").unwrap();
    run(dpkg().args(["--purge", "alertstore"]));
    assert!(data.join("evidence").exists() && !root.join("usr/bin/alertd").exists());
    run(dpkg().arg("--install").arg(package));
}

fn check_unit(root: &Path) {
    let unit = fs::read_to_string(root.join("usr/lib/systemd/system/alertd.service")).unwrap();
    let (_, service) = unit.split_once("\n[Service]\n").unwrap();
    for line in ["Type=notify", "LimitCORE=0"] {
        assert!(service.lines().any(|found| found == line), "{line}");
    }
    if !exists("systemd-analyze") {
        return not_run("the check of the systemd unit", "it needs systemd-analyze");
    }
    let moved = root.join("alertd.service");
    fs::write(&moved, unit.replace("=/usr/bin/", &format!("={}/usr/bin/", root.display()))).unwrap();
    let said = run(Command::new("systemd-analyze").args(["verify", "--man=no"]).arg(moved));
    assert!(!said.contains("alertd.service"), "{said}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_installed_package_notifies_systemd_forms_a_cluster_and_answers_a_search() {
    if !exists("dpkg-shlibdeps") {
        return not_run("the Debian package", "it needs dpkg-dev");
    }
    let directory = tempfile::tempdir().unwrap();
    let (output, root) = (directory.path().join("output"), directory.path().join("root"));
    let repository = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let programs = find("alert-config", "alert-cluster-config").unwrap().with_file_name("");
    let script = repository.join("cluster-config/package/build-deb");
    run(Command::new(script).arg(programs).arg(&output).env("PACKAGE_COMPRESSION", "none"));
    install(&fs::read_dir(output).unwrap().next().unwrap().unwrap().path(), &root);

    check_unit(&root);
    let share = root.join("usr/share");
    for (page, word) in [
        ("alertd-restore", "identity"),
        ("alertctl-backup", "verify"),
        ("alert-config", "sample"),
        ("alert-chaos", "watch"),
    ] {
        let text = run(Command::new("gzip").arg("-dc").arg(share.join(format!("man/man1/{page}.1.gz"))));
        assert!(text.contains(".TH") && text.contains(word), "{page}");
    }
    let complete = r#"source "$0"; COMP_WORDS=(alertctl dia); COMP_CWORD=1; _alertctl alertctl dia alertctl
        echo "${COMPREPLY[*]}""#;
    let completions = share.join("bash-completion/completions/alertctl");
    assert_eq!(run(Command::new("bash").args(["-c", complete]).arg(completions)), "diag\n");
    let sbom = std::fs::read(root.join("usr/share/doc/alertstore/sbom.cdx.json")).unwrap();
    let components = serde_json::from_slice::<serde_json::Value>(&sbom).unwrap()["components"].take();
    let has = |name| components.as_array().unwrap().iter().any(|it| it["name"] == name);
    assert_eq!(["openraft", "RocksDB", "parquet", "proptest"].map(has), [true, true, true, false]);
    for file in ["zsh/vendor-completions/_alertd", "fish/vendor_completions.d/alertd.fish", "doc/alertstore/backup.md"]
    {
        assert!(share.join(file).is_file(), "{file}");
    }

    let cluster = three().binaries(Binaries { alertd: root.join("usr/bin/alertd") }).write().unwrap();
    let (node, socket_path) = (cluster.node(1).unwrap(), directory.path().join("notify"));
    let socket = UnixDatagram::bind(&socket_path).unwrap();
    socket.set_read_timeout(Some(LIMIT)).unwrap();
    let notification = || {
        let mut buffer = [0; 256];
        let length = socket.recv(&mut buffer).unwrap();
        String::from_utf8_lossy(&buffer[..length]).trim().to_owned()
    };
    node.set_environment("NOTIFY_SOCKET", socket_path.to_str().unwrap());
    cluster.start_all().unwrap();
    // It comes before there is a cluster, and means that the ports are open.
    assert_eq!(notification(), "READY=1");
    std::net::TcpStream::connect(node.client_address().unwrap()).unwrap();
    form_when_serving(&cluster).await;

    let alertctl = |arguments: &[&str]| {
        let mut command = Command::new(root.join("usr/bin/alertctl"));
        command.arg("--config").arg(cluster.client_config_path("bureau").unwrap());
        let ran = Ran::new(arguments, &command.args(arguments).current_dir(&root).output().unwrap());
        assert_eq!(ran.code, 0, "{ran:?}");
        ran
    };
    fs::copy(repository.join("client/examples/missing-person.json"), root.join("alert.json")).unwrap();
    let created = alertctl(&["put", "alert.json", "-o", "json"]).json();
    let search = ["search", "person", "Anna", "Eriksson", "--born", "1974-08-12", "--read-level", "linearizable"];
    let found = alertctl(&[&search[..], &["-o", "json"]].concat()).data;
    assert!(found.contains(created["alertId"].as_str().unwrap()), "{found}");

    assert!(node.terminate(LIMIT).await.unwrap().success());
    assert_eq!(notification(), "STOPPING=1");
}
