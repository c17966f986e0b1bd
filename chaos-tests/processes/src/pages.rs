//! Runs the commands that a page of the manual shows.

use std::{env, fs, path::Path, process::Command};

use alert_harness::process::find;

use crate::desk::Desk;

/// The text of a page.
pub fn read(page: &str) -> String {
    fs::read_to_string(Path::new("../..").join(page)).unwrap()
}

/// The code blocks of a page in one language.
pub fn blocks(page: &str, language: &str) -> Vec<String> {
    read(page).split("```").skip(1).step_by(2).filter_map(|it| Some(it.strip_prefix(language)?.to_owned())).collect()
}

/// The script of a text's `sh` and `console` blocks, and the output that the latter show, for [`run`].
pub fn transcript(text: &str) -> (String, String) {
    let (mut script, mut shown) = (String::new(), String::new());
    for block in text.split("```").skip(1).step_by(2) {
        script += block.strip_prefix("sh\n").unwrap_or_default();
        for step in block.strip_prefix("console").unwrap_or_default().split("\n$ ").skip(1) {
            let lines = Vec::from_iter(step.lines());
            let last = lines.iter().position(|it| !it.ends_with(['\\', '|'])).unwrap();
            // The mark keeps a command's output from matching that of a later one.
            let mark = format!("[command at byte {}]", script.len());
            script += &format!("echo '{mark}'\n{}\n", lines[..=last].join("\n"));
            shown += &format!("{mark}\n");
            shown.extend(lines[last + 1..].iter().map(|it| without_varying_words(it) + "\n"));
        }
    }
    (script, shown)
}

/// Replaces ids, hashes, times, dates of this century and ages in seconds with `...`.
fn without_varying_words(line: &str) -> String {
    let words = Vec::from_iter(line.split_whitespace());
    let varies = |at: usize| {
        let (word, is_age) = (words[at], words.get(at + 1) == Some(&"s"));
        let is_date = word.starts_with("20") && word.contains('-');
        word.contains(|it: char| it.is_ascii_digit()) && (word.len() >= 32 || word.contains(':') || is_date || is_age)
    };
    Vec::from_iter((0..words.len()).map(|at| if varies(at) { "..." } else { words[at] })).join(" ")
}

/// Fails unless every command succeeds, and the output has the lines of `shown` in order. `...` matches any text,
/// and a space any number of spaces.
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
    let squeezed = |text: &str| Vec::from_iter(text.split(' ').filter(|it| !it.is_empty())).join(" ");
    shown.lines().flat_map(|it| it.split("...")).fold(&*squeezed(&output), |rest, part| {
        rest.split_once(&squeezed(part)).unwrap_or_else(|| panic!("'{part}' is missing in:\n{output}")).1
    });
}
