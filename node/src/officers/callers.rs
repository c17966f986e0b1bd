//! Selects callers by the identity in their certificates.

use std::str::FromStr;

use alert_cluster_config::identity::caller_patterns;
use alert_core::alert::{Caller, party};

/// A list of `COUNTRY/AUTHORITY/SYSTEM`, separated by commas. A part that is `*` matches any value.
#[derive(Debug, Clone, Default)]
pub struct Callers(Vec<[String; 3]>);

impl Callers {
    pub fn patterns(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|pattern| pattern.join("/"))
    }

    pub fn contains(&self, caller: &Caller) -> bool {
        let identity = [&party::canonical(&caller.country), &caller.authority, &caller.system];
        let matches = |(part, value): (&String, &String)| part == "*" || part.eq_ignore_ascii_case(value);
        self.0.iter().any(|pattern| pattern.iter().zip(identity).all(matches))
    }
}

impl FromStr for Callers {
    type Err = String;

    fn from_str(list: &str) -> Result<Self, String> {
        let owned =
            |[country, authority, system]: [&str; 3]| [party::canonical(country), authority.into(), system.into()];
        Ok(Self(caller_patterns(list)?.into_iter().map(owned).collect()))
    }
}

#[cfg(test)]
mod tests {
    use alert_core::alert::Role;

    use super::*;

    #[test]
    fn all_parts_of_one_pattern_must_match() {
        let caller =
            Caller { country: "FR".into(), authority: "police".into(), system: "gate".into(), role: Role::Partner };
        let contains = |list: &str| list.parse::<Callers>().unwrap().contains(&caller);
        assert_eq!(["FR/police/gate", "GB/nca/desk, fr/*/*,", "*/*/*", "FRA/*/*"].map(contains), [true; 4]);
        assert_eq!(["", "FR/police/gate-2", "FR/customs/*,GB/police/gate"].map(contains), [false; 3]);
        for list in [
            "true",
            "'FR/police/gate'",
            "France/*/*",
            "FR//gate",
            "FR/police/gate*",
            "FR/police/gate/partner",
            "FR/police/gate (partner)",
        ] {
            assert!(list.parse::<Callers>().unwrap_err().contains(list));
        }
    }
}
