//! Reads the files that commands are given, each within its limit.

use std::{
    fmt::Display,
    fs::File,
    io::{self, Read},
    os::unix::fs::FileTypeExt,
    path::Path,
};

use alert_client::{
    ClientConfig, Config,
    json::{self, JsonMessage},
};
use alert_formats::Encoding;

use crate::{
    exit::Failure,
    limits::{self, Document},
};

/// The option of every command that reads a text file.
#[derive(clap::Args, Clone, Copy, Default)]
pub struct Decoding {
    /// The encoding of text without a byte order mark, such as windows-1252 or utf-16le; default: UTF-8.
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<Encoding>,
}

fn unusable(path: &Path, cause: impl Display) -> Failure {
    Failure::usage(format!("{}: {cause}", path.display()))
}

fn too_large(path: &Path, bytes_max: usize) -> Failure {
    unusable(path, format_args!("the file is larger than the limit of {} MiB", bytes_max >> 20))
}

pub fn is_stdin(path: &Path) -> bool {
    path == Path::new("-")
}

/// Opens a file, or standard input for "-". Also returns its size, or 0 if that is unknown.
pub fn open(path: &Path) -> Result<(Box<dyn Read + Send>, u64), Failure> {
    if is_stdin(path) {
        return Ok((Box::new(io::stdin()), 0));
    }
    let file = File::open(path).map_err(|error| unusable(path, error))?;
    let size = file.metadata().map_err(|error| unusable(path, error))?.len();
    Ok((Box::new(file), size))
}

/// Reads an alert, an agreement or a hit report from a JSON file. `what` names it in errors.
pub fn message<M: JsonMessage>(path: &Path, decoding: Decoding, what: &str) -> Result<M, Failure> {
    message_within(path, decoding, what, limits::RECORD)
}

pub fn message_within<M: JsonMessage>(
    path: &Path,
    decoding: Decoding,
    what: &str,
    mut limit: Document,
) -> Result<M, Failure> {
    json::from_str_within(&text(path, decoding, limit.bytes_max)?, &mut limit.entries_max)
        .map_err(|error| unusable(path, format_args!("invalid {what}: {error}")))
}

/// The text of a file, or of standard input for "-".
pub fn text(path: &Path, decoding: Decoding, bytes_max: usize) -> Result<String, Failure> {
    alert_formats::read_text(open(path)?.0, decoding.encoding, bytes_max).map_err(|error| unusable(path, error))
}

/// The content of a file, unchanged.
pub fn bytes(path: &Path, bytes_max: usize) -> Result<Vec<u8>, Failure> {
    let file = File::open(path).map_err(|error| unusable(path, error))?;
    let mut bytes = Vec::new();
    file.take(bytes_max as u64 + 1).read_to_end(&mut bytes).map_err(|error| unusable(path, error))?;
    if bytes.len() > bytes_max { Err(too_large(path, bytes_max)) } else { Ok(bytes) }
}

/// Loads the configuration, and checks the size of the files that it names.
pub fn config(path: &Path) -> Result<ClientConfig, Failure> {
    // The loaders report a file that is missing or unreadable.
    let check_size = |path: &Path| match path.metadata() {
        Ok(file) if file.len() > limits::SETTINGS_BYTES_MAX as u64 => Err(too_large(path, limits::SETTINGS_BYTES_MAX)),
        Ok(file) if file.file_type().is_char_device() || file.file_type().is_block_device() => {
            Err(unusable(path, "expected a file, found a device"))
        }
        _ => Ok(()),
    };
    check_size(path)?;
    let config = ClientConfig::load(path).map_err(|error| Failure::usage(error.to_string()))?;
    let tls = &config.tls;
    [&tls.certificate, &tls.key, &tls.cluster_ca].into_iter().flatten().try_for_each(|path| check_size(path))?;
    Ok(config)
}

/// Reads the layout file at `path`.
pub fn layout(path: &str) -> Result<alert_formats::Layout, String> {
    let file = std::fs::File::open(path).map_err(|error| error.to_string())?;
    alert_formats::Layout::read(file).map_err(|error| error.to_string())
}
