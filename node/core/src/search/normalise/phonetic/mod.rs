//! Phonetic keys: the part of a name that survives a change of spelling.

pub mod key;
