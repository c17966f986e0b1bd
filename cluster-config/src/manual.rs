//! Man pages, shell completions and a Markdown reference, generated from a program's own command-line definition.

use std::{env, fs, io, path::Path, process};

use clap::{Arg, Command, CommandFactory};
use clap_complete::Shell;

/// If the command line is `--write-manual DIRECTORY`, writes `man1/`, `completions/` and `PROGRAM.md` there and exits. The
/// packaging script and docs/options.md use this option; `--help` does not list it.
pub fn write_if_asked<C: CommandFactory>(program: &'static str) {
    let arguments: Vec<_> = env::args_os().skip(1).collect();
    if let [option, directory] = &arguments[..]
        && option == "--write-manual"
    {
        if let Err(error) = write(C::command().name(program), Path::new(directory)) {
            eprintln!("{program}: failed to write the manual to {}: {error}", directory.display());
            process::exit(1);
        }
        process::exit(0);
    }
}

fn write(mut command: Command, directory: &Path) -> io::Result<()> {
    let (pages, completions) = (directory.join("man1"), directory.join("completions"));
    fs::create_dir_all(&pages)?;
    fs::create_dir_all(&completions)?;
    clap_mangen::generate_to(command.clone(), pages)?;
    let name = command.get_name().to_owned();
    fs::write(directory.join(format!("{name}.md")), reference(&command, &name))?;
    for shell in [Shell::Bash, Shell::Zsh, Shell::Fish] {
        clap_complete::generate_to(shell, &mut command, &name, &completions)?;
    }
    Ok(())
}

/// A section for the command and for each of its subcommands. A global option appears once, where it is defined.
fn reference(command: &Command, path: &str) -> String {
    let heading = if path.contains(' ') { "###" } else { "##" };
    let about = command.get_long_about().or(command.get_about()).map(ToString::to_string).unwrap_or_default();
    let mut text = format!("\n{heading} {path}\n\n{}.\n", about.trim_end_matches('.'));
    let rows = String::from_iter(command.get_arguments().filter(|it| !it.is_hide_set()).map(row));
    if !rows.is_empty() {
        text += &format!("\n| Argument | Meaning |\n|---|---|\n{rows}");
    }
    let subcommands = command.get_subcommands().filter(|it| !it.is_hide_set());
    subcommands.fold(text, |text, it| text + &reference(it, &format!("{path} {}", it.get_name())))
}

fn row(argument: &Arg) -> String {
    let takes_value = argument.get_action().takes_values();
    let value = argument.get_value_names().filter(|_| takes_value).map(|names| names.join(" "));
    let flags = [argument.get_short().map(|it| format!("-{it},")), argument.get_long().map(|it| format!("--{it}"))];
    let usage = Vec::from_iter(flags.into_iter().chain([value]).flatten()).join(" ");
    let help = argument.get_long_help().or(argument.get_help()).map(ToString::to_string).unwrap_or_default();
    let mut meaning = format!("{}.", help.trim_end_matches('.'));
    let values = argument.get_possible_values().into_iter().filter(|it| !it.is_hide_set());
    let lists = [
        ("One of", Vec::from_iter(values.map(|it| it.get_name().to_owned()).filter(|_| takes_value))),
        ("Default", Vec::from_iter(argument.get_default_values().iter().map(|it| it.display().to_string()))),
        ("Variable", Vec::from_iter(argument.get_env().map(|it| it.display().to_string()))),
    ];
    for (label, values) in lists.into_iter().filter(|(_, values)| !values.is_empty()) {
        meaning += &format!(" {label}: `{}`.", values.join("`, `"));
    }
    if argument.is_required_set() {
        meaning += " Required.";
    }
    format!("| `{usage}` | {} |\n", meaning.replace('\n', " ").replace('|', "\\|").replace('<', "&lt;"))
}
