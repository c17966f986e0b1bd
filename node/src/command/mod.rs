//! The commands of `alertd`, one module each.

#[cfg(feature = "rocksdb")]
pub mod backup;
#[cfg(feature = "rocksdb")]
pub mod guard;
pub mod init;
#[cfg(feature = "rocksdb")]
pub mod options_file;
#[cfg(feature = "rocksdb")]
mod record;
#[cfg(feature = "rocksdb")]
pub mod recover;
#[cfg(feature = "rocksdb")]
pub mod rehearse;
#[cfg(feature = "rocksdb")]
pub mod restore;
#[cfg(feature = "rocksdb")]
pub mod serve;
