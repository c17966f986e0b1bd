//! The operator's commands: argument lists with placeholders. No shell is involved.

use std::{
    collections::BTreeMap,
    env, fmt,
    io::{Read, Seek},
    path::{Path, PathBuf},
    process::{self, Stdio},
    time::Duration,
};

use alert_harness::process::{kill_group, spawn, wait_until};
use anyhow::{Context, bail, ensure};
use serde::{Deserialize, Serialize};

/// The most output of a failed command that its error shows.
const OUTPUT_BYTES_MAX: u64 = 2000;
const SHELLS: [&str; 6] = ["sh", "bash", "dash", "ash", "ksh", "zsh"];

/// A program and its arguments. An argument such as `{host}` is a placeholder.
#[derive(Debug, Clone, Deserialize)]
pub struct Template(Vec<String>);

impl Template {
    /// Checks that every placeholder is one of `names` and a whole argument, and is not used as code.
    pub fn validate(&self, names: &[&str]) -> anyhow::Result<()> {
        ensure!(self.0.first().is_some_and(|program| !program.is_empty()), "the command is empty");
        for (index, argument) in self.0.iter().enumerate() {
            if let Some(name) = placeholder(argument) {
                ensure!(names.contains(&name), "unknown placeholder {argument}: use one of {}", names.join(", "));
                ensure!(index > 0, "the program cannot be a placeholder");
                ensure!(!self.is_script(index), "{argument} would be run as a shell script: pass it after the script");
            } else if let Some(name) = names.iter().find(|name| argument.contains(&format!("{{{name}}}"))) {
                bail!("{{{name}}} must be a whole argument, not part of '{argument}': put the whole text in `values`");
            }
        }
        Ok(())
    }

    /// True if the argument follows a shell's option -c.
    fn is_script(&self, index: usize) -> bool {
        let is_shell = |word: &String| SHELLS.contains(&word.rsplit('/').next().unwrap_or_default());
        let option = &self.0[index - 1];
        option.starts_with('-') && option.ends_with('c') && self.0[..index].iter().any(is_shell)
    }

    /// Replaces the placeholders. The command will run in `directory`.
    pub fn fill(&self, values: &BTreeMap<String, String>, directory: &Path) -> anyhow::Result<Command> {
        let fill = |argument: &String| {
            let Some(name) = placeholder(argument) else { return Ok(argument.clone()) };
            let value = values.get(name).with_context(|| format!("there is no value for {argument}"))?;
            check_value(name, value).map(|()| value.clone())
        };
        Ok(Command { arguments: self.0.iter().map(fill).collect::<Result<_, _>>()?, directory: directory.to_owned() })
    }

    /// Why the program cannot be started; `None` if it exists.
    pub fn missing(&self, directory: &Path) -> Option<String> {
        let program = &self.0[0];
        let exists = if program.contains('/') {
            directory.join(program).is_file()
        } else {
            env::split_paths(&env::var_os("PATH").unwrap_or_default()).any(|path| path.join(program).is_file())
        };
        (!exists).then(|| format!("the program {program} was not found"))
    }
}

fn placeholder(argument: &str) -> Option<&str> {
    let name = argument.strip_prefix('{')?.strip_suffix('}')?;
    is_name(name).then_some(name)
}

pub fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

fn is_plain(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "._-:/@=+,".contains(c))
}

/// `ssh` joins its arguments into a line for the remote shell. So a value must mean nothing to a shell, and must not
/// look like an option.
pub fn check_value(name: &str, value: &str) -> anyhow::Result<()> {
    ensure!(
        is_plain(value) && (!value.starts_with('-') || value.parse::<i64>().is_ok()),
        "the value {value:?} of {name} is not allowed: use letters, digits and ._-:/@=+, and do not start with -"
    );
    Ok(())
}

/// Joins words into a line that can be pasted into a shell. For display only.
pub fn shell_line(words: &[String]) -> String {
    let quote =
        |word: &String| if is_plain(word) { word.clone() } else { format!("'{}'", word.replace('\'', r"'\''")) };
    words.iter().map(quote).collect::<Vec<_>>().join(" ")
}

/// A command that is ready to run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    arguments: Vec<String>,
    directory: PathBuf,
}

impl Command {
    /// Runs the command in its own process group, so that Ctrl-C does not interrupt it. Kills the group after
    /// `limit`, because a child that lived on could inject its fault after the healing.
    pub async fn run(&self, limit: Duration) -> anyhow::Result<()> {
        self.run_announced(limit, |_| ()).await
    }

    /// Like [`Command::run`], and passes the id of the process group to `started`.
    pub async fn run_announced(&self, limit: Duration, started: impl FnOnce(u32)) -> anyhow::Result<()> {
        let (program, arguments) = self.arguments.split_first().context("the command is empty")?;
        let program = if program.contains('/') { self.directory.join(program) } else { program.into() };
        // A file, because a pipe would stay open in any daemon that the command starts.
        let mut output = tempfile::tempfile().context("failed to create a temporary file")?;
        let mut command = process::Command::new(program);
        command.args(arguments).current_dir(&self.directory).stdin(Stdio::null());
        command.stdout(output.try_clone()?).stderr(output.try_clone()?);
        let mut child = spawn(command, false).with_context(|| format!("failed to start `{self}`"))?;
        started(child.id());
        let ended = wait_until(&format!("the end of `{self}`"), limit, || {
            let status = child.try_wait();
            async { Ok(status?) }
        })
        .await;
        if ended.is_err() {
            kill_group(child.id());
            child.wait()?;
        }
        let status = ended?;
        if status.success() {
            return Ok(());
        }
        let mut bytes = Vec::new();
        output.rewind()?;
        output.take(OUTPUT_BYTES_MAX).read_to_end(&mut bytes)?;
        bail!("`{self}` failed ({status}): {}", String::from_utf8_lossy(&bytes).trim())
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&shell_line(&self.arguments))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(60);

    fn template(words: &[&str]) -> Template {
        Template(words.iter().map(|word| (*word).to_owned()).collect())
    }

    fn command(words: &[&str], host: &str, directory: &Path) -> anyhow::Result<Command> {
        template(words).fill(&BTreeMap::from([("host".to_owned(), host.to_owned())]), directory)
    }

    #[test]
    fn a_placeholder_is_a_whole_argument_and_never_code() {
        for words in
            [&["ssh", "{host}", "true"][..], &["sh", "-c", "echo ${1}", "sh", "{host}"], &["x", "-c", "{host}"]]
        {
            template(words).validate(&["host"]).unwrap();
        }
        for (words, expected) in [
            (&["sh", "-c", "ping {host}"][..], "must be a whole argument"),
            (&["sudo", "/bin/bash", "-ec", "{host}"], "would be run as a shell script"),
            (&["{host}"], "the program cannot be a placeholder"),
            (&["ssh", "{hots}"], "unknown placeholder {hots}"),
            (&[], "is empty"),
        ] {
            let error = template(words).validate(&["host"]).unwrap_err().to_string();
            assert!(error.contains(expected), "{words:?}: {error}");
        }
    }

    #[test]
    fn a_value_that_a_remote_shell_would_interpret_is_refused() {
        for host in ["a b", "a;b", "$(a)", "-v", ""] {
            assert!(command(&["echo", "{host}"], host, Path::new(".")).is_err(), "{host}");
        }
        assert_eq!(
            command(&["echo", "it's", "{host}"], "-60", Path::new(".")).unwrap().to_string(),
            r"echo 'it'\''s' -60"
        );
    }

    #[tokio::test]
    async fn a_command_gets_its_values_and_a_failure_shows_its_output() {
        let directory = tempfile::tempdir().unwrap();
        let of = |words: &[&str]| command(words, "made", directory.path()).unwrap();
        of(&["touch", "{host}"]).run(LIMIT).await.unwrap();
        assert!(directory.path().join("made").exists());
        let error = of(&["sh", "-c", "echo no $((6 * 7)) >&2; exit 3"]).run(LIMIT).await.unwrap_err().to_string();
        assert!(error.ends_with("(exit status: 3): no 42"), "{error}");
        let error = of(&["sleep", "600"]).run(Duration::from_millis(50)).await.unwrap_err().to_string();
        assert!(error.contains("not within"), "{error}");
    }
}
