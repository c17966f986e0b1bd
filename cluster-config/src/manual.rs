//! Man pages and shell completions, generated from a program's own command-line definition.

use std::{env, fs, io, path::Path, process};

use clap::{Command, CommandFactory};
use clap_complete::Shell;

/// If the command line is `--write-manual DIRECTORY`, writes `man1/` and `completions/` there and exits. The packaging
/// script uses this option; `--help` does not list it.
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
    for shell in [Shell::Bash, Shell::Zsh, Shell::Fish] {
        clap_complete::generate_to(shell, &mut command, &name, &completions)?;
    }
    Ok(())
}
