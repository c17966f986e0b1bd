//! Names for Raft ids in text for people.

use std::collections::BTreeMap;

/// The names of nodes, by Raft id. A node gets a new id whenever it rejoins, so people know it by its name.
#[derive(Debug, Clone, Default)]
pub struct NodeNames(BTreeMap<u64, String>);

impl<'a> FromIterator<(u64, &'a str)> for NodeNames {
    fn from_iter<I: IntoIterator<Item = (u64, &'a str)>>(nodes: I) -> Self {
        Self(nodes.into_iter().filter(|(_, name)| !name.is_empty()).map(|(id, name)| (id, name.into())).collect())
    }
}

impl NodeNames {
    /// The node's name, or "node 7" if it has none. A name that several nodes share is followed by the id.
    pub fn of(&self, id: u64) -> String {
        match self.0.get(&id) {
            Some(name) if self.0.values().filter(|other| *other == name).count() > 1 => format!("{name} (id {id})"),
            Some(name) => name.clone(),
            None => format!("node {id}"),
        }
    }

    /// Replaces each "node 7" with [`Self::of`]. Checks and errors name nodes so, in every release.
    pub fn in_text(&self, text: &str) -> String {
        let (mut named, mut done) = (String::new(), 0);
        for (start, prefix) in text.match_indices("node ") {
            let rest = &text[start + prefix.len()..];
            let (digits, after) = rest.split_at(rest.find(|it: char| !it.is_ascii_digit()).unwrap_or(rest.len()));
            // Not "subnode 1", "node 1a" or "node 10.0.0.1".
            let is_whole = !text[..start].ends_with(char::is_alphanumeric)
                && !after.strip_prefix(['.', '-']).unwrap_or(after).starts_with(char::is_alphanumeric);
            if let (true, Ok(id)) = (is_whole, digits.parse()) {
                named.extend([&text[done..start], &self.of(id)]);
                done = text.len() - after.len();
            }
        }
        named + &text[done..]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_known_ids_are_named() {
        let names = NodeNames::from_iter([(1, "lon-1"), (1_000_002, "man-1"), (3, "edi"), (4, "edi"), (5, "")]);
        assert_eq!(names.in_text("node 1 cannot reach node 1000002."), "lon-1 cannot reach man-1.");
        assert_eq!(names.in_text("é node 3, node 4"), "é edi (id 3), edi (id 4)");
        let kept = "node 5, node 10, inode 1, node 1a, node 1.2.3.4, node 99999999999999999999, this node ";
        assert_eq!(names.in_text(kept), kept);
    }
}
