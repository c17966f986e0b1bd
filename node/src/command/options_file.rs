//! `NAME.options` beside `NAME.toml` holds command-line options, one on each line. Unlike a service's variables, they
//! also apply when an operator runs `alertd` by hand, as for a restore.

use std::{
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
};

const POLICY: &str = "--officer-policy=";

pub(super) fn beside(config: &Path) -> PathBuf {
    config.with_extension("options")
}

/// The options for the configuration file `config`. A relative path starts at its directory.
pub fn read(config: &Path) -> Result<Vec<String>, String> {
    let path = beside(config);
    let text = match fs::read_to_string(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound || !config.is_file() => return Ok(Vec::new()),
        read => read.map_err(|error| format!("{}: {error}", path.display()))?,
    };
    let option = |line: &str| match line.strip_prefix(POLICY) {
        Some(file) => Ok(format!("{POLICY}{}", path.with_file_name("").join(file).display())),
        None if line.starts_with("--") => Ok(line.into()),
        None => Err(format!("{}: '{line}' is not --NAME or --NAME=VALUE", path.display())),
    };
    text.trim_start_matches('\u{feff}')
        .lines()
        .map(str::trim)
        .filter(|it| !it.is_empty() && !it.starts_with('#'))
        .map(option)
        .collect()
}
