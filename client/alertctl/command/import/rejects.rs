//! The rejects file. It is created when the first record is rejected.

use std::{
    fs::{self, File},
    io::{self, BufWriter, Write},
    path::{Path, PathBuf},
};

use super::{envelope::Envelope, record::Record};
use crate::{exit::Failure, files::private, input::is_stdin};

pub struct Rejects {
    /// `None` if no file is written.
    path: Option<PathBuf>,
    /// True if the name is the default one, so a file of that name is from an earlier run.
    is_default_name: bool,
    file: Option<BufWriter<File>>,
}

impl Rejects {
    /// A check writes a file only if the user names one, so it never replaces the rejects of a real import.
    pub fn new(input: &Path, named: Option<PathBuf>, is_check: bool) -> Result<Self, Failure> {
        if let Some(path) = named.as_ref().filter(|path| !is_stdin(input) && is_same_file(path, input)) {
            return Err(Failure::usage(format!("--rejected {}: must not be the input file", path.display())));
        }
        let mut default = if is_stdin(input) { "stdin".into() } else { input.as_os_str().to_owned() };
        default.push(".rejected.ndjson");
        Ok(Self { is_default_name: named.is_none(), path: named.or((!is_check).then(|| default.into())), file: None })
    }

    pub fn add(&mut self, record: &Record) -> Result<(), Failure> {
        let Some(path) = &self.path else { return Ok(()) };
        let file = match &mut self.file {
            Some(file) => file,
            None => {
                if self.is_default_name {
                    // An earlier run's file may be readable by others. If it cannot be removed, it is truncated.
                    let _ = fs::remove_file(path);
                }
                let file = private().create(true).truncate(true).open(path).map_err(|error| failed(path, &error))?;
                self.file.insert(BufWriter::new(file))
            }
        };
        writeln!(file, "{}", Envelope::write(record)).map_err(|error| failed(path, &error))
    }

    /// Closes the file and returns its path, if it has entries. After a complete run without rejects, an earlier run's
    /// file is removed. A file that the user named is truncated instead, because it may be a device.
    pub fn finish(self, is_complete: bool) -> Result<Option<PathBuf>, Failure> {
        let Some(path) = self.path else { return Ok(None) };
        if let Some(mut file) = self.file {
            file.flush().map_err(|error| failed(&path, &error))?;
            return Ok(Some(path));
        }
        let cleared = match (is_complete, self.is_default_name) {
            (false, _) => Ok(()),
            (true, true) => fs::remove_file(&path),
            (true, false) => File::options().write(true).truncate(true).open(&path).map(drop),
        };
        match cleared {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(&path, &error)),
            _ => Ok(None),
        }
    }
}

fn failed(path: &Path, error: &io::Error) -> Failure {
    Failure::failed(format!("{}: {error}", path.display()))
}

/// True if both names lead to one existing file.
fn is_same_file(one: &Path, other: &Path) -> bool {
    matches!((one.canonicalize(), other.canonicalize()), (Ok(one), Ok(other)) if one == other)
}
