//! The commands of `alertd`, one module each.

#[cfg(feature = "rocksdb")]
pub mod backup;
pub mod init;
#[cfg(feature = "rocksdb")]
pub mod recover;
#[cfg(feature = "rocksdb")]
pub mod serve;
