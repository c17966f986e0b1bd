//! Phonetic keys and token fingerprints: the parts of a name that survive a change of spelling.

pub mod fingerprint;
pub mod key;
