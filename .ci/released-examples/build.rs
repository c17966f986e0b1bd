//! Unpacks the archives, and declares a module for each example.

use std::{env, error::Error, fs, path::PathBuf, process::Command};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=archives");
    let (out, mut modules) = (PathBuf::from(env::var("OUT_DIR")?), Vec::new());
    for archive in fs::read_dir("archives")? {
        let archive = archive?;
        let (directory, before) = (out.join(archive.file_name()), modules.len());
        fs::create_dir_all(&directory)?;
        let status = Command::new("tar").arg("-xmzf").arg(archive.path()).arg("-C").arg(&directory).status()?;
        for entry in fs::read_dir(&directory)? {
            let path = entry?.path();
            let path = if path.is_dir() { path.join("main.rs") } else { path };
            // The directory of the Python examples has no main.rs.
            if path.is_file() && path.extension().is_some_and(|extension| extension == "rs") {
                modules.push(format!("#[path = {path:?}] mod example_{};\n", modules.len()));
            }
        }
        assert!(status.success() && modules.len() > before, "failed to unpack examples from {archive:?}");
    }
    Ok(fs::write(out.join("modules.rs"), modules.concat())?)
}
