//! The confirmation prompt for dangerous commands.

use std::io::{self, BufRead, IsTerminal, Write};

use crate::{App, exit::Failure, output::say};

impl App {
    /// Shows what will happen on standard error and waits for a "yes", unless `--yes` was given.
    pub fn confirm(&self, what: &str) -> Result<(), Failure> {
        say(what);
        if self.yes {
            return Ok(());
        }
        if !io::stdin().is_terminal() {
            return Err(Failure::usage("cannot prompt for confirmation without a terminal: pass --yes"));
        }
        eprint!("Type 'yes' to continue: ");
        let _ = io::stderr().flush();
        let mut answer = String::new();
        let read = io::stdin().lock().read_line(&mut answer);
        match read {
            Ok(_) if answer.trim() == "yes" => Ok(()),
            Ok(_) => Err(Failure::failed("cancelled; nothing changed")),
            Err(error) => Err(Failure::failed(format!("failed to read the confirmation: {error}"))),
        }
    }
}
