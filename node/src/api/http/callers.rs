//! Selects HTTP callers by the identity in their certificates.

use std::str::FromStr;

use alert_core::alert::Caller;

/// A list of `COUNTRY/AUTHORITY/SYSTEM`, separated by commas. A part that is `*` matches any value.
#[derive(Debug, Clone, Default)]
pub struct Callers(Vec<[String; 3]>);

impl Callers {
    pub(super) fn contains(&self, caller: &Caller) -> bool {
        let identity = [&caller.country, &caller.authority, &caller.system];
        let matches = |(part, value): (&String, &String)| part == "*" || part.eq_ignore_ascii_case(value);
        self.0.iter().any(|pattern| pattern.iter().zip(identity).all(matches))
    }
}

impl FromStr for Callers {
    type Err = String;

    fn from_str(list: &str) -> Result<Self, String> {
        let is_valid = |part: &String| part == "*" || !part.is_empty() && !part.contains(['*', ' ']);
        let pattern = |text: &str| {
            let parts = <[String; 3]>::try_from(Vec::from_iter(text.split('/').map(str::to_owned)));
            parts.ok().filter(|parts| parts.iter().all(is_valid)).ok_or_else(|| {
                format!("'{text}' is not COUNTRY/AUTHORITY/SYSTEM; write it like GB/border-force/gate-1 or FR/*/*")
            })
        };
        list.split(',').map(str::trim).filter(|text| !text.is_empty()).map(pattern).collect::<Result<_, _>>().map(Self)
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
        assert_eq!(["FR/police/gate", "GB/nca/desk, fr/*/*,", "*/*/*"].map(contains), [true; 3]);
        assert_eq!(["", "FR/police/gate-2", "FR/customs/*,GB/police/gate"].map(contains), [false; 3]);
        for list in ["true", "FR", "FR//gate", "FR/police/gate*", "FR/police/gate/partner", "FR/police/gate (partner)"]
        {
            assert!(list.parse::<Callers>().unwrap_err().contains(list));
        }
    }
}
