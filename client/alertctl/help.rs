//! The first page of `--help`, which lists the commands by the role that uses them.

use clap::{Command, CommandFactory};

use crate::cli::Cli;

const GROUPS: [(&str, &str); 8] = [
    ("Any caller", "whoami console"),
    ("Searching and hits (search roles, partners, bureaux)", "search screen get hit finding watch copy"),
    (
        "Alerts (bureaux)",
        "put list history duplicates attachment link unlink due extend restrict restrictions lift revert cancel erase \
         transfer-owner withdraw-consent statistics",
    ),
    ("Files and lists (bureaux)", "import sync undo sources export"),
    ("Review (bureaux)", "submit approvals approve reject certify withdraw decisions"),
    ("Policy officers", "agreement rules exchange"),
    ("Auditors", "audit subject-access"),
    ("Operators", "status cluster site caller officer-policy backup diag"),
];

/// The command line with grouped help. clap has one list of subcommands, so that is hidden and written out here.
pub fn command() -> Command {
    let command = Cli::command();
    let width = command.get_subcommands().map(|it| it.get_name().len()).max().unwrap_or_default();
    let line = |name| {
        let about = command.find_subcommand(name).and_then(Command::get_about).expect("a test lists the commands");
        format!("  {name:width$}  {about}\n")
    };
    let groups = GROUPS.map(|(role, names)| format!("{role}:\n{}", String::from_iter(names.split(' ').map(line))));
    command
        .before_help(groups.join("\n").trim_end().to_owned())
        .help_template("{about-with-newline}\n{usage-heading} {usage}\n\n{before-help}{all-args}{after-help}")
        .override_usage("alertctl [OPTIONS] <COMMAND>")
        .mut_subcommands(|it| it.hide(true))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_command_is_in_one_group() {
        let mut grouped = Vec::from_iter(GROUPS.iter().flat_map(|(_, names)| names.split(' ')));
        let all = Cli::command();
        let mut all = Vec::from_iter(all.get_subcommands().map(Command::get_name));
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
        assert_eq!(command().render_help().to_string().matches("Take, list and verify").count(), 1);
    }
}
