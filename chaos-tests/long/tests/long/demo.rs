//! Runs the whole demo with fewer alerts than `make demo`.

use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

use alert_harness::process::find;

use crate::desk::Ran;

#[test]
fn the_demo_runs_to_its_end_tells_the_gaps_and_leaves_nothing_behind() {
    let arguments = ["--persons", "300", "--objects", "500"];
    let program = find("alert-demo", "alert-harness").unwrap();
    let output = Command::new(program).args(arguments).stdin(Stdio::null()).output().unwrap();
    let ran = Ran::new(&arguments, &output);
    assert_eq!(ran.code, 0, "{ran:?}");
    let ran = ran.shows(&["longest gap without an acknowledged write: ", "longest gap without an answered search: "]);
    let ran = ran.shows(&["alertctl sync --source UK-SANCTIONS", "refusal-of-entry: refuse-entry"]);
    let ran = ran.shows(&["stand-ins, not INTERPOL", "[STAND-IN-PARTNER]", "STAND-IN-CSV is unavailable"]);
    let followers = ran.data.lines().filter_map(|line| line.split_once("follower  answered"));
    let answered: Vec<u32> = followers.map(|(_, count)| count.trim().parse().unwrap()).collect();
    assert!(answered.len() == 2 && answered.iter().all(|count| *count > 0), "{ran:?}");

    let place = ran.data.lines().find_map(|line| line.split_once("configuration and data are in ")?.1.split_once(';'));
    let (directory, _) = place.unwrap_or_else(|| panic!("it says where it works: {ran:?}"));
    assert!(!Path::new(directory).exists(), "{directory} is still there");
    assert_eq!(processes_with(directory), Vec::<String>::new());
}

/// Command lines of the processes that were started with something in `directory`, as every node is.
fn processes_with(directory: &str) -> Vec<String> {
    let processes = fs::read_dir("/proc").unwrap().flatten();
    // One that ends meanwhile has no command line.
    let command_lines = processes.filter_map(|process| fs::read(process.path().join("cmdline")).ok());
    let command_lines = command_lines.map(|line| String::from_utf8_lossy(&line).replace('\0', " "));
    command_lines.filter(|line| line.contains(directory)).collect()
}
