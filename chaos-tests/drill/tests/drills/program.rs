//! Starts `alert-chaos` in a directory of its own, and reads its output and report.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::Duration,
};

use alert_harness::process::{signal, spawn, wait_until};
use serde_json::Value;
use tempfile::{NamedTempFile, TempDir};

/// The longest wait for anything. Generous, because the machine may be very busy.
pub const LIMIT: Duration = Duration::from_secs(400);

pub const HELD: i32 = 0;
pub const VIOLATED: i32 = 1;
pub const INCONCLUSIVE: i32 = 2;
pub const ABORTED: i32 = 3;

/// A light load, and abort conditions that a busy machine does not trigger.
const PATIENT: &str = "
[load]
writes_per_s = 5
searches_per_s = 5
reads_per_s = 2
deadline_ms = 10000
settle_s = 0
[abort]
search_gap_s = 180
other_node_down_s = 180
recovery_s = 180
write_gap_s = 180
";

/// A scenario with faults of the form (kind, target, seconds), one after another. `head` goes before its tables.
pub fn scenario(head: &str, faults: &[(&str, &str, u32)]) -> String {
    let (mut text, mut at_s) = (format!("{head}{PATIENT}"), 0);
    for (kind, target, for_s) in faults {
        text += &format!("[[faults]]\nkind = '{kind}'\ntarget = '{target}'\nat_s = {at_s}\nfor_s = {for_s}\n");
        at_s += for_s;
    }
    text
}

/// The program's working directory. Its temporary files go to `tmp` in it.
pub struct Workspace(TempDir);

impl Workspace {
    pub fn new() -> Self {
        let workspace = Self(tempfile::tempdir().unwrap());
        fs::create_dir(workspace.path("tmp")).unwrap();
        workspace
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    pub fn command(&self, arguments: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_alert-chaos"));
        command.args(arguments.split_whitespace()).current_dir(&self.0).env("TMPDIR", self.path("tmp"));
        command.env_remove("KEEP");
        command
    }

    pub fn start(&self, arguments: &str) -> Running {
        Running::start(self.command(arguments))
    }

    /// Runs the program to its end, checks its exit code and a part of its output, and returns the output.
    pub async fn run(&self, arguments: &str, code: i32, expected: &str) -> String {
        self.start(arguments).ends(code, expected).await
    }

    /// The JSON report of a drill with `--out out`.
    pub fn report(&self) -> Value {
        serde_json::from_slice(&fs::read(self.path("out/report.json")).unwrap()).unwrap()
    }
}

/// A process with its standard output and error in one file. Dropping it kills it.
pub struct Running {
    child: Child,
    output: NamedTempFile,
}

impl Running {
    pub fn start(mut command: Command) -> Self {
        let output = NamedTempFile::new().unwrap();
        let file = || File::options().append(true).open(&output).unwrap();
        command.stdin(Stdio::null()).stdout(file()).stderr(file());
        Self { child: spawn(command, false).unwrap(), output }
    }

    pub fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.output).unwrap()).into_owned()
    }

    pub fn signal(&self, number: libc::c_int) {
        signal(&self.child, number).unwrap();
    }

    /// Waits for a condition, and shows the output if it does not come.
    pub async fn until(&self, what: &str, holds: impl Fn() -> bool) {
        let waited = wait_until(what, LIMIT, || async { Ok(holds().then_some(())) }).await;
        waited.unwrap_or_else(|error| panic!("{error}\n{}", self.output()));
    }

    pub async fn prints(&self, text: &str) {
        self.until(text, || self.output().contains(text)).await;
    }

    pub async fn ends(mut self, code: i32, expected: &str) -> String {
        let ended = wait_until("the end of the process", LIMIT, || {
            let status = self.child.try_wait();
            async { Ok(status?) }
        });
        let (ended, output) = (ended.await, self.output());
        assert_eq!(ended.ok().and_then(|status| status.code()), Some(code), "{output}");
        assert!(output.contains(expected), "'{expected}' is not in:\n{output}");
        output
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// True if SIGSTOP has stopped the process, given its directory in `/proc`.
pub fn is_paused(process: &Path) -> bool {
    fs::read_to_string(process.join("status")).is_ok_and(|status| status.contains("State:\tT"))
}
