//! Supports a prebuilt RocksDB in `ROCKSDB_LIB_DIR`: checks its version and sets the rpath of this package's programs.
//!
//! An rpath does not pass to dependent packages, so every package that links RocksDB names this file as its build script.

use std::{env, fs, path::Path};

fn main() {
    println!("cargo::rerun-if-env-changed=ROCKSDB_LIB_DIR");
    println!("cargo::rerun-if-env-changed=ROCKSDB_COMPILE");
    // The same conditions as in the build script of librocksdb-sys.
    let is_compiled = env::var("ROCKSDB_COMPILE").is_ok_and(|value| value == "1" || value.eq_ignore_ascii_case("true"));
    let Ok(directory) = env::var("ROCKSDB_LIB_DIR") else { return };
    if is_compiled {
        return;
    }
    // Set only for packages that depend on librocksdb-sys directly.
    if let Some(bindings) = env::var_os("DEP_ROCKSDB_CARGO_MANIFEST_DIR")
        && let Err(error) = check_version(Path::new(&directory), Path::new(&bindings))
    {
        println!("cargo::error={error}. Install that version, or unset ROCKSDB_LIB_DIR to build RocksDB from source.");
    }
    println!("cargo::rustc-link-arg=-Wl,-rpath,{directory}");
}

/// The bindings are generated from the vendored headers, so the library must have exactly their version.
fn check_version(directory: &Path, bindings: &Path) -> Result<(), String> {
    let needed = header_version(&bindings.join("rocksdb")).ok_or("librocksdb-sys has no rocksdb/version.h")?;
    let place = directory.display();
    if !directory.is_absolute() {
        return Err(format!(
            "ROCKSDB_LIB_DIR ({place}) must be the absolute path of a directory with RocksDB {needed}"
        ));
    }
    println!("cargo::rerun-if-changed={place}");
    match library_version(directory) {
        Some(found) if found == needed => Ok(()),
        Some(found) => Err(format!("ROCKSDB_LIB_DIR ({place}) holds RocksDB {found}, but this build needs {needed}")),
        None => {
            Err(format!("ROCKSDB_LIB_DIR ({place}) holds no RocksDB of a known version; this build needs {needed}"))
        }
    }
}

/// The version in the shared library's file name, or else in the headers that were installed with the library.
fn library_version(directory: &Path) -> Option<String> {
    let shared = fs::canonicalize(directory.join("librocksdb.so")).ok();
    let named = shared.and_then(|path| Some(path.file_name()?.to_str()?.strip_prefix("librocksdb.so.")?.to_owned()));
    named.or_else(|| header_version(directory.parent()?))
}

/// The version in `include/rocksdb/version.h` below `prefix`.
fn header_version(prefix: &Path) -> Option<String> {
    let header = fs::read_to_string(prefix.join("include/rocksdb/version.h")).ok()?;
    let part = |name: &str| header.lines().find_map(|line| line.strip_prefix(&format!("#define ROCKSDB_{name} ")));
    Some(format!("{}.{}.{}", part("MAJOR")?.trim(), part("MINOR")?.trim(), part("PATCH")?.trim()))
}
