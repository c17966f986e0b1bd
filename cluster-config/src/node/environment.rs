//! Settings from outside the file: environment variables, and defaults that depend on the memory limit.

use std::{collections::BTreeMap, ffi::OsString, path::Path};

use toml::{Table, Value};

use super::{NodeConfig, StorageSection};
use crate::{Config, ConfigError, Fault};

const PREFIX: &str = "ALERTD__";

/// What a process adds to a node's configuration file.
#[derive(Debug, Clone, Default)]
pub struct Environment {
    variables: BTreeMap<String, String>,
    memory_limit_mib: Option<u64>,
}

impl Environment {
    /// Keeps the variables `ALERTD__SECTION__KEY`. An empty one counts as unset.
    pub fn new(variables: impl IntoIterator<Item = (OsString, OsString)>, memory_limit_mib: Option<u64>) -> Self {
        let text = |text: OsString| text.to_string_lossy().into_owned();
        let variables = variables.into_iter().map(|(name, value)| (text(name), text(value)));
        Self {
            variables: variables.filter(|(name, value)| name.starts_with(PREFIX) && !value.is_empty()).collect(),
            memory_limit_mib,
        }
    }

    /// True if a variable sets anything.
    pub fn has_settings(&self) -> bool {
        !self.variables.is_empty()
    }

    /// [`Config::load`], where the variables override the file.
    pub fn load(&self, path: &Path) -> Result<NodeConfig, ConfigError> {
        let unreadable = |source| ConfigError::Read { path: path.into(), source };
        let mut config =
            self.parse(&std::fs::read_to_string(path).map_err(unreadable)?, &path.display().to_string())?;
        config.resolve_paths(std::path::absolute(path).map_err(unreadable)?.parent().unwrap_or(Path::new("/")));
        Ok(config)
    }

    fn parse(&self, text: &str, origin: &str) -> Result<NodeConfig, ConfigError> {
        let Ok(mut table) = text.parse::<Table>() else { return NodeConfig::parse(text, origin) };
        let faults = Vec::from_iter(
            self.variables
                .iter()
                .filter_map(|(name, value)| Some(Fault::at(name, set(&mut table, name, value).err()?))),
        );
        let invalid = |faults| ConfigError::Invalid { origin: format!("{origin} with the {PREFIX} variables"), faults };
        // The lines of the merged text are not those of the file.
        let without_lines =
            |error: ConfigError| invalid(error.faults().iter().map(|it| Fault { line: None, ..it.clone() }).collect());
        let mut config = match self.has_settings() {
            true if !faults.is_empty() => return Err(invalid(faults)),
            true => NodeConfig::parse(&table.to_string(), origin).map_err(without_lines)?,
            false => NodeConfig::parse(text, origin)?,
        };
        let limit_for =
            |key| self.memory_limit_mib.filter(|_| table.get("storage").and_then(|storage| storage.get(key)).is_none());
        if let Some(limit) = limit_for("block_cache_mib") {
            config.storage.block_cache_mib = (limit / 4).max(8);
        }
        if let Some(limit) = limit_for("write_buffer_mib") {
            config.storage.write_buffer_mib = (limit / 16).clamp(4, StorageSection::default().write_buffer_mib);
        }
        Ok(config)
    }
}

/// Numbers, booleans and lists are written as in TOML. Text needs no quotes.
fn set(table: &mut Table, name: &str, text: &str) -> Result<(), &'static str> {
    let path = name[PREFIX.len()..].to_ascii_lowercase();
    let (section, key) = path.split_once("__").unwrap_or_default();
    let mut fields = NodeConfig::SECTIONS.iter().filter(|it| it.path == section).flat_map(|it| it.fields);
    let field = fields.find(|field| field.name == key).ok_or("is not a setting; the form is ALERTD__SECTION__KEY")?;
    let typical = (field.default)().or(field.example.map(Into::into));
    let is_text = field.range.is_none() && typical.is_none_or(|typical| typical.starts_with('"'));
    let value = if is_text {
        text.into()
    } else {
        text.trim().parse::<Value>().map_err(|_| "must be a number, boolean or list, as in TOML")?
    };
    let section = table.entry(section).or_insert(Table::new().into()).as_table_mut();
    section.ok_or("its section is not a table in the file")?.insert(key.into(), value);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(variables: &[(&str, &str)], limit_mib: Option<u64>) -> Result<NodeConfig, ConfigError> {
        let file = NodeConfig::sample().to_toml().replace("block_cache_mib", "#").replace("write_buffer_mib", "#");
        Environment::new(
            variables.iter().map(|(name, value)| (format!("{PREFIX}{name}").into(), value.into())),
            limit_mib,
        )
        .parse(&file, "file")
    }

    #[test]
    fn variables_override_the_file_and_a_wrong_one_is_named() {
        let variables = [
            ("NODE__ID", "7"),
            ("NODE__NAME", "7"),
            ("NODE__DATA_CENTRE", ""),
            ("LISTEN__OPS", "[::1]:9"),
            ("TLS__DENY_SERIALS", r#"["0a"]"#),
        ];
        let NodeConfig { node, listen, tls, .. } = parse(&variables, None).unwrap();
        assert_eq!(
            (
                node.id,
                &*node.name,
                &*node.data_centre,
                crate::host_and_port(&listen.ops).unwrap().1,
                &*tls.deny_serials[0]
            ),
            (7, "7", "lon", 9, "0a")
        );
        for (name, value, named) in
            [("NODE_ID", "7", "ALERTD__NODE_ID"), ("NODE__ID", "x", "ALERTD__NODE__ID"), ("NODE__ID", "0", "node.id")]
        {
            assert_eq!(parse(&[(name, value)], None).unwrap_err().faults()[0].path, named);
        }
    }

    #[test]
    fn only_unset_caches_follow_the_memory_limit() {
        let caches = |variables, limit| {
            parse(variables, limit).map(|it| (it.storage.block_cache_mib, it.storage.write_buffer_mib)).unwrap()
        };
        assert_eq!([None, Some(512), Some(8192)].map(|limit| caches(&[], limit)), [(512, 128), (128, 32), (2048, 128)]);
        assert_eq!(caches(&[("STORAGE__BLOCK_CACHE_MIB", "512")], Some(512)), (512, 32));
    }
}
