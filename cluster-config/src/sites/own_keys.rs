//! The files of holders that make their own keys. The generator never sees their certificates, so it records their
//! names instead: a name that comes back, or gets another identity, would do so for every certificate that has it.

use std::{collections::BTreeMap, path::Path};

use super::{
    Result,
    issued::{DIRECTORY, NOBODY, PREFIX},
    plan::Plan,
    read,
    requests::{Credentials, holders},
    require, write,
};
use crate::signing_request;

const EXTENSION: &str = "name";

/// Writes each holder's `request.toml`. Returns a warning for each key that the generator still has.
pub fn write_requests(plan: &Plan, out: &Path, staging: &Path) -> Result<Vec<String>> {
    let mut warnings = Vec::new();
    for holder in holders(plan) {
        write(&staging.join(holder.directory()).join(signing_request::FILE), holder.wanted.to_toml())?;
        let (copy, key) =
            (out.join(holder.directory()).join(&holder.wanted.key), Credentials::of(out, holder.name).key);
        // All of `nodes` is replaced.
        let would_be_lost = holder.is_node() && copy.exists() && read(&copy).ok() != read(&key).ok();
        require(!would_be_lost, format!("{} would be deleted; move that directory to its machine", copy.display()))?;
        warnings.extend(key.exists().then(|| {
            format!("{} is from before own_keys; have its holder make a new key, and delete every copy", key.display())
        }));
    }
    Ok(warnings)
}

/// Fails if a recorded name would get another identity. Writes the new records.
pub fn record_names(plan: &Plan, out: &Path, staging: &Path) -> Result<()> {
    let described = BTreeMap::from_iter(holders(plan).into_iter().map(|it| (it.name.to_owned(), it.identity)));
    let mut records = if plan.sites.own_keys { described.clone() } else { BTreeMap::new() };
    for file in out.join(DIRECTORY).read_dir()? {
        let path = file?.path();
        let Some(name) = path.file_stem().filter(|_| path.extension().is_some_and(|it| it == EXTENSION)) else {
            continue;
        };
        let (name, text) = (name.to_string_lossy().into_owned(), String::from_utf8_lossy(&read(&path)?).into_owned());
        let identity = described.get(&name).map_or(NOBODY, String::as_str);
        require(
            identity == NOBODY || text.trim().strip_prefix(PREFIX) == Some(identity),
            format!(
                "{} says '{}', but every certificate of that name would become {identity}.\n  If you intend that, or \
                 have revoked them all, change that line to '{PREFIX}{identity}'.\n  Otherwise, use a new name.",
                path.display(),
                text.trim()
            ),
        )?;
        records.insert(name, identity.into());
    }
    records.iter().try_for_each(|(name, identity)| {
        write(&staging.join(DIRECTORY).join(name).with_added_extension(EXTENSION), format!("{PREFIX}{identity}\n"))
    })
}
