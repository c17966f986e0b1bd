//! Runs the commands of the README and of the first-hour guides. The service author's guide is a doctest.

use std::{env, fs, path::Path, process::Command};

use alert_harness::process::{LocalCluster, find};

use crate::{desk::Desk, stage::three};

/// The code blocks of a page in one language.
fn blocks(page: &str, language: &str) -> Vec<String> {
    let text = fs::read_to_string(Path::new("..").join(page)).unwrap();
    text.split("```").skip(1).step_by(2).filter_map(|it| Some(it.strip_prefix(language)?.to_owned())).collect()
}

/// Fails unless every command succeeds, and the output has the lines of `shown` in order. `...` matches any text.
fn run(desk: &Desk<'_>, script: &str, shown: &str) {
    let programs = find("alertctl", "alert-client").unwrap().with_file_name("");
    let script = format!("exec >output 2>&1; trap 'kill -KILL $(jobs -p) || true' EXIT; set -e\n{script}");
    let status = Command::new("timeout")
        .args(["400", "bash", "-c", &script])
        .env("PATH", format!("{}:{}", programs.display(), env::var("PATH").unwrap()))
        .env("EXAMPLES", fs::canonicalize("../client/examples").unwrap())
        .env("ALERTCTL_CONFIG", desk.cluster.client_config_path("bureau").unwrap())
        .current_dir(desk.path(""))
        .status();
    let output = fs::read_to_string(desk.path("output")).unwrap();
    assert!(status.unwrap().success() && !shown.is_empty(), "{output}");
    shown.lines().flat_map(|it| it.split("...")).fold(&*output, |rest, part| {
        rest.split_once(part.trim()).unwrap_or_else(|| panic!("'{part}' is missing in:\n{output}")).1
    });
}

fn follow(page: &str) {
    // It is never started, and only reserves ports.
    let cluster = three().write().unwrap();
    let port = cluster.node(1).unwrap().config().unwrap().listen.client.port();
    let script = blocks(page, "sh").concat().replace("port = 7100", &format!("port = {port}"));
    run(&Desk::new(&cluster), &script, &blocks(page, "text").concat());
}

#[test]
fn an_operator_goes_from_nothing_to_a_search_a_rejoin_and_a_restore() {
    follow("docs/first-hour-operator.md");
}

#[test]
fn an_sre_runs_a_drill_and_writes_one() {
    follow("docs/first-hour-sre.md");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_readme_shows_a_real_search() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let script = format!("ln -s \"$EXAMPLES/..\" client{}", blocks("README.md", "sh")[0]);
    run(&Desk::new(&cluster), &script, &blocks("README.md", "text")[0]);
}
