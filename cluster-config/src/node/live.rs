//! The settings that a cluster can change while its nodes run.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{LimitsSection, NodeConfig, PolicySection};
use crate::settings::Section;

/// The sections `limits` and `policy`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LiveSettings {
    /// How much work a node takes on.
    pub limits: LimitsSection,
    /// What the authority that runs it has decided.
    pub policy: PolicySection,
}

impl LiveSettings {
    /// True for the name of one of these settings, given as SECTION.KEY.
    pub fn has(name: &str) -> bool {
        name.starts_with("limits.") || name.starts_with("policy.")
    }

    /// From values in TOML, by SECTION.KEY. A key that is left out gets its default. The error is a sentence.
    pub fn parse(values: &BTreeMap<String, String>) -> Result<Self, String> {
        let mut sections = BTreeMap::<&str, toml::Table>::new();
        for (name, value) in values {
            let (section, key) = name.split_once('.').ok_or(format!("the setting '{name}' is not SECTION.KEY"))?;
            let value = value.parse().map_err(|_| format!("{name}: '{value}' is not a TOML value"))?;
            sections.entry(section).or_default().insert(key.into(), value);
        }
        let text = toml::to_string(&sections).map_err(|error| error.to_string())?;
        let this: Self = toml::from_str(&text).map_err(|error| format!("settings: {}", error.message()))?;
        let mut faults = Vec::new();
        this.limits.check_bounds("limits", &mut faults);
        this.policy.check_bounds("policy", &mut faults);
        faults.first().map_or(Ok(this), |it| Err(format!("{}: {}", it.path, it.message)))
    }

    /// Every value, in the form that [`Self::parse`] takes.
    pub fn values(&self) -> BTreeMap<String, String> {
        Self::values_in(&toml::Table::try_from(self).unwrap_or_default())
    }

    /// The values that a part of node.toml states.
    pub(crate) fn values_in(sections: &toml::Table) -> BTreeMap<String, String> {
        let keys = sections.iter().flat_map(|(section, keys)| {
            keys.as_table()
                .into_iter()
                .flatten()
                .map(move |(key, value)| (format!("{section}.{key}"), value.to_string()))
        });
        keys.filter(|(name, _)| Self::has(name)).collect()
    }
}

impl NodeConfig {
    /// Those of this file.
    pub fn live_settings(&self) -> LiveSettings {
        LiveSettings { limits: self.limits.clone(), policy: self.policy.clone() }
    }

    /// This configuration under the settings that the cluster has applied, if it has any.
    pub fn under(&self, applied: Option<LiveSettings>) -> Self {
        let LiveSettings { limits, policy } = applied.unwrap_or_else(|| self.live_settings());
        Self { limits, policy, ..self.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_name_type_or_size_is_refused_and_the_rest_gets_its_default() {
        let parse = |name: &str, value: &str| LiveSettings::parse(&[(name.into(), value.into())].into());
        let settings = parse("limits.feeds_open_max", "7").unwrap();
        assert_eq!(settings.limits, LimitsSection { feeds_open_max: 7, ..Default::default() });
        assert_eq!(LiveSettings::parse(&settings.values()), Ok(settings));
        for (name, value, error) in [
            ("limits.feeds_open_max", "0", "out of range"),
            ("limits.feeds_open_max", "true", "expected u64"),
            ("limits.feeds_open_max", "7\n[policy]", "not a TOML value"),
            ("limits.feeds", "7", "unknown field `feeds`"),
            ("raft.heartbeat_ms", "7", "unknown field `raft`"),
            ("limits", "7", "SECTION.KEY"),
        ] {
            assert!(parse(name, value).unwrap_err().contains(error), "{:?}", parse(name, value));
        }
    }
}
