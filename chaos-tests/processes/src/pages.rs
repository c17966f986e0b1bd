//! Runs the commands that a page of the manual shows.

use std::{env, fs, path::Path, process::Command};

use alert_harness::process::find;

use crate::desk::Desk;

/// The code blocks of a page in one language.
pub fn blocks(page: &str, language: &str) -> Vec<String> {
    let text = fs::read_to_string(Path::new("../..").join(page)).unwrap();
    text.split("```").skip(1).step_by(2).filter_map(|it| Some(it.strip_prefix(language)?.to_owned())).collect()
}

/// Fails unless every command succeeds, and the output has the lines of `shown` in order. `...` matches any text.
pub fn run(desk: &Desk<'_>, script: &str, shown: &str) {
    let programs = find("alertctl", "alert-client").unwrap().with_file_name("");
    let script = format!("exec >output 2>&1; trap 'kill -KILL $(jobs -p) || true' EXIT; set -e\n{script}");
    let status = Command::new("timeout")
        .args(["400", "bash", "-c", &script])
        .env("PATH", format!("{}:{}", programs.display(), env::var("PATH").unwrap()))
        .env("EXAMPLES", fs::canonicalize("../../client/examples").unwrap())
        .env("ALERTCTL_CONFIG", desk.cluster.client_config_path("bureau").unwrap())
        .current_dir(desk.path(""))
        .status();
    let output = fs::read_to_string(desk.path("output")).unwrap();
    assert!(status.unwrap().success() && !shown.is_empty(), "{output}");
    shown.lines().flat_map(|it| it.split("...")).fold(&*output, |rest, part| {
        rest.split_once(part.trim()).unwrap_or_else(|| panic!("'{part}' is missing in:\n{output}")).1
    });
}
