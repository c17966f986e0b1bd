//! The file system seam. All durable writes go through it, so that the simulator can drop unsynced data.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Read, Seek, SeekFrom, Write},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

/// What a directory holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileInfo {
    pub path: PathBuf,
    pub size_bytes: u64,
    pub is_directory: bool,
}

impl FileInfo {
    /// The last part of the path; empty if it is not UTF-8.
    pub fn name(&self) -> &str {
        self.path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
    }
}

/// The size and free room of a file system.
#[derive(Debug, Clone, Copy)]
pub struct DiskUsage {
    pub size_bytes: u64,
    /// Without the blocks that are reserved for root.
    pub free_bytes: u64,
    /// `None` if the file system allocates inodes on demand.
    pub free_inodes: Option<u64>,
}

/// A file that only grows.
pub trait AppendFile: Send {
    /// Writes at the end; not durable before [`AppendFile::sync`].
    fn append(&mut self, bytes: &[u8]) -> io::Result<()>;
    /// fdatasync.
    fn sync(&mut self) -> io::Result<()>;
    /// Bytes so far.
    fn size_bytes(&self) -> u64;
}

/// The operations the node needs of a file system. All of them block: call them on a lane.
pub trait FileSystem: Send + Sync + 'static {
    /// Whole content.
    fn read(&self, path: &Path) -> io::Result<Vec<u8>>;
    /// Up to `length` bytes from `offset`; shorter only at the end of the file.
    fn read_at(&self, path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>>;
    /// Creates or replaces; not durable before [`FileSystem::sync_file`] and [`FileSystem::sync_directory`].
    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()>;
    /// Opens for appending, creating when absent.
    fn open_append(&self, path: &Path) -> io::Result<Box<dyn AppendFile>>;
    /// Cuts a file to `length` bytes.
    fn truncate(&self, path: &Path, length: u64) -> io::Result<()>;
    /// fsync of a file's content.
    fn sync_file(&self, path: &Path) -> io::Result<()>;
    /// fsync of a directory: makes its names durable.
    fn sync_directory(&self, path: &Path) -> io::Result<()>;
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;
    fn hard_link(&self, from: &Path, to: &Path) -> io::Result<()>;
    fn create_directories(&self, path: &Path) -> io::Result<()>;
    fn remove_file(&self, path: &Path) -> io::Result<()>;
    /// Removes a directory and all below it; no error when absent.
    fn remove_directory(&self, path: &Path) -> io::Result<()>;
    /// Entries of a directory, sorted by path.
    fn list(&self, path: &Path) -> io::Result<Vec<FileInfo>>;
    fn exists(&self, path: &Path) -> bool;
    /// The size of one file, as [`FileSystem::list`] gives it.
    fn size_bytes(&self, path: &Path) -> io::Result<u64> {
        let listed = self.list(path.parent().unwrap_or(Path::new(".")))?;
        listed.iter().find(|file| file.path == path).map(|file| file.size_bytes).ok_or(io::ErrorKind::NotFound.into())
    }
    /// Free bytes on the file system that holds `path`.
    fn free_bytes(&self, path: &Path) -> io::Result<u64>;
    /// The same with its size and free inodes, where those are known.
    fn usage(&self, path: &Path) -> io::Result<DiskUsage> {
        Ok(DiskUsage { size_bytes: 0, free_bytes: self.free_bytes(path)?, free_inodes: None })
    }
}

/// The machine's file system.
pub struct RealFiles;

struct RealAppendFile {
    file: File,
    size_bytes: u64,
}

impl AppendFile for RealAppendFile {
    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all(bytes)?;
        self.size_bytes += bytes.len() as u64;
        Ok(())
    }

    fn sync(&mut self) -> io::Result<()> {
        self.file.sync_data()
    }

    fn size_bytes(&self) -> u64 {
        self.size_bytes
    }
}

impl FileSystem for RealFiles {
    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        fs::read(path)
    }

    fn read_at(&self, path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let mut file = File::open(path)?;
        file.seek(SeekFrom::Start(offset))?;
        let mut bytes = Vec::with_capacity(length);
        file.take(length as u64).read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        fs::write(path, bytes)
    }

    fn open_append(&self, path: &Path) -> io::Result<Box<dyn AppendFile>> {
        let file = OpenOptions::new().create(true).append(true).open(path)?;
        let size_bytes = file.metadata()?.len();
        Ok(Box::new(RealAppendFile { file, size_bytes }))
    }

    fn truncate(&self, path: &Path, length: u64) -> io::Result<()> {
        OpenOptions::new().write(true).open(path)?.set_len(length)
    }

    fn sync_file(&self, path: &Path) -> io::Result<()> {
        File::open(path)?.sync_all()
    }

    fn sync_directory(&self, path: &Path) -> io::Result<()> {
        File::open(path)?.sync_all()
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to)
    }

    fn hard_link(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::hard_link(from, to)
    }

    fn create_directories(&self, path: &Path) -> io::Result<()> {
        // Alerts lie in them: nobody but their user and its group looks in.
        fs::DirBuilder::new().recursive(true).mode(0o750).create(path)
    }

    fn remove_file(&self, path: &Path) -> io::Result<()> {
        fs::remove_file(path)
    }

    fn remove_directory(&self, path: &Path) -> io::Result<()> {
        match fs::remove_dir_all(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            other => other,
        }
    }

    fn list(&self, path: &Path) -> io::Result<Vec<FileInfo>> {
        let mut found = Vec::new();
        for entry in fs::read_dir(path)? {
            let entry = entry?;
            let metadata = match entry.metadata() {
                // Removed since its name was read: it is not there.
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                metadata => metadata?,
            };
            found.push(FileInfo { path: entry.path(), size_bytes: metadata.len(), is_directory: metadata.is_dir() });
        }
        found.sort_by(|a, b| a.path.cmp(&b.path));
        Ok(found)
    }

    fn size_bytes(&self, path: &Path) -> io::Result<u64> {
        Ok(fs::symlink_metadata(path)?.len())
    }

    fn exists(&self, path: &Path) -> bool {
        path.exists()
    }

    fn free_bytes(&self, path: &Path) -> io::Result<u64> {
        Ok(self.usage(path)?.free_bytes)
    }

    fn usage(&self, path: &Path) -> io::Result<DiskUsage> {
        use std::{ffi::CString, mem::MaybeUninit, os::unix::ffi::OsStrExt};
        let path = CString::new(path.as_os_str().as_bytes())?;
        let mut stat = MaybeUninit::<libc::statvfs>::uninit();
        // SAFETY: `path` is a C string and `stat` has room for one statvfs, which is read only after success.
        #[allow(unsafe_code)]
        let stat = unsafe {
            if libc::statvfs(path.as_ptr(), stat.as_mut_ptr()) != 0 {
                return Err(io::Error::last_os_error());
            }
            stat.assume_init()
        };
        Ok(DiskUsage {
            size_bytes: stat.f_blocks * stat.f_frsize,
            free_bytes: stat.f_bavail * stat.f_frsize,
            free_inodes: (stat.f_files > 0).then_some(stat.f_favail),
        })
    }
}
