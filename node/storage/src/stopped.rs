//! Reads the directories of a stopped node, also a suspect one, without changing a file.

use std::{io, sync::Arc};

use alert_runtime::seam::Host;

use super::{
    OpenError,
    checkpoint::in_use,
    data_directory::{DataDirectory, DirectoryOptions},
    engine::{Access, Engines},
    log::{LogError, LogStore},
    state::{Database, Release, StateStore},
};

/// The node cannot start while this value exists.
pub struct Stopped {
    pub directory: DataDirectory,
    pub(super) host: Host,
    pub(super) engines: Arc<dyn Engines>,
    _lock: parking_lot::Mutex<Option<Box<dyn Send>>>,
}

impl Stopped {
    /// Fails if the node is running. Blocks.
    pub fn open(host: &Host, engines: &Arc<dyn Engines>, options: &DirectoryOptions) -> Result<Self, OpenError> {
        let directory = DataDirectory::inspect(&*host.files, options)?;
        let log = directory.log_database();
        let lock = host.files.exists(&log).then(|| engines.lock(&log)).transpose().map_err(LogError::from)?;
        Ok(Self { directory, host: host.clone(), engines: engines.clone(), _lock: lock.into() })
    }

    pub fn log(&self) -> Result<LogStore, LogError> {
        LogStore::open_for(Access::ReadOnly, &self.host, &*self.engines, &self.directory)
    }

    pub fn state(&self) -> io::Result<StateStore> {
        let root = self.directory.state_root();
        let path = in_use(&*self.host.files, root)?;
        let path = path.ok_or_else(|| io::Error::other(format!("{} holds no state", root.display())))?;
        let database = Database::open(&*self.engines, &path, Access::ReadOnly, Release::default())?;
        Ok(StateStore::over(&self.host, database, Release::default())?)
    }
}
