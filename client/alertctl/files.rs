//! Output files for alerts, readable only by their owner.

use std::{
    fs::{self, File, OpenOptions, TryLockError},
    io::{self, ErrorKind},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use tempfile::{NamedTempFile, TempPath};

/// How such a file is made. One that is there already keeps its permissions.
pub fn private() -> OpenOptions {
    let mut options = File::options();
    options.write(true).mode(0o600);
    options
}

/// A file that takes the place of another one when it is whole. Until then the other one stays as it is.
pub struct Replacement {
    path: PathBuf,
    /// Made for its owner alone, and removed when it is given up. `None` for what cannot be replaced but only written to, as a
    /// pipe, or a file in a directory that is closed to its writer.
    part: Option<NamedTempFile>,
}

impl Replacement {
    /// Of what is at `path`, if anything.
    pub fn of(path: &Path) -> io::Result<Self> {
        if path.metadata().is_ok_and(|there| !there.is_file()) {
            return Ok(Self { path: path.to_owned(), part: None });
        }
        // A link stays one.
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        match part_of(&path) {
            Ok(part) => Ok(Self { path, part: Some(part) }),
            Err(error) if path.exists() && is_closed(&error) => Ok(Self { path, part: None }),
            Err(error) => Err(error),
        }
    }

    /// To write its content with.
    pub fn writer(&self) -> io::Result<File> {
        match &self.part {
            Some(part) => part.as_file().try_clone(),
            None => private().truncate(true).open(&self.path),
        }
    }

    /// Its content is whole.
    pub fn take_place(self) -> io::Result<()> {
        let Some(part) = self.part else { return Ok(()) };
        part.as_file().sync_all()?;
        let Err(kept) = part.persist(&self.path) else { return Ok(()) };
        // A file that is mounted by itself, as into a container, can only be written to.
        let mut there = private().truncate(true).open(&self.path)?;
        io::copy(&mut kept.file.reopen()?, &mut there)?;
        there.sync_all()
    }
}

/// The file beside `path` that is to take its place. Its name is always the same: a tool that is killed leaves its alerts
/// there, and the next one removes them.
fn part_of(path: &Path) -> io::Result<NamedTempFile> {
    let mut part = path.as_os_str().to_owned();
    part.push(".part");
    let part = PathBuf::from(part);
    match File::open(&part).map(|left| left.try_lock()) {
        Ok(Err(TryLockError::WouldBlock)) => return Err(io::Error::other("another process is writing this file")),
        Ok(_) => fs::remove_file(&part)?,
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    let file = private().read(true).create_new(true).open(&part)?;
    // Some file systems know no locks: there, two at once are not noticed.
    let _ = file.try_lock();
    Ok(NamedTempFile::from_parts(file, TempPath::try_from_path(part)?))
}

/// The directory takes no new file; one that is there may still be open.
fn is_closed(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem)
}
