//! One record of a list as a tree, whether it came from XML, JSON or a table. The tree tracks which values its reader
//! has read or skipped, so that no field is dropped unnoticed.
//!
//! A path such as "Names/Name" selects descendants. A step may list alternatives, separated by spaces. Names are
//! compared without case and punctuation, so "DOB" selects the column "D.O.B".

use std::cell::Cell;

use serde_json::Value;

use super::{Unknown, values};

/// A field with its text and its nested fields.
#[derive(Debug, Default)]
pub(super) struct Element {
    pub name: String,
    pub text: String,
    pub children: Vec<Element>,
    is_read: Cell<bool>,
}

/// The bytes of a name that count in a comparison.
fn key(name: &str) -> impl Iterator<Item = u8> {
    name.bytes().filter(|byte| byte.is_ascii_alphanumeric() || !byte.is_ascii()).map(|byte| byte.to_ascii_lowercase())
}

/// True if `name` is one of the space-separated `names`.
pub(super) fn is_among(name: &str, names: &str) -> bool {
    names.split(' ').any(|other| key(name).eq(key(other)))
}

impl Element {
    pub fn new(name: &str, text: &str) -> Self {
        Self { name: name.to_owned(), text: text.to_owned(), ..Self::default() }
    }

    /// An array gives one element for each item. Null and blank values give none.
    pub fn from_json(name: &str, value: &Value) -> Self {
        let children = |name: &str, value| -> Vec<Self> {
            let all = values::items(value).iter().map(|item| Self::from_json(name, item));
            all.filter(|child| !child.text.is_empty() || !child.children.is_empty()).collect()
        };
        let (text, children) = match value {
            Value::Object(fields) => (String::new(), fields.iter().flat_map(|(name, it)| children(name, it)).collect()),
            Value::Array(_) => (String::new(), children(name, value)),
            Value::Bool(flag) => (flag.to_string(), Vec::new()),
            _ => (values::text(value), Vec::new()),
        };
        Self { name: name.to_owned(), text, children, ..Self::default() }
    }

    /// The descendants at a path. Selecting an element does not read it.
    pub fn all(&self, path: &str) -> Vec<&Element> {
        path.split('/').fold(vec![self], |parents, names| {
            let children = parents.into_iter().flat_map(|parent| &parent.children);
            children.filter(|child| is_among(&child.name, names)).collect()
        })
    }

    /// Reads the element's own text.
    pub fn read(&self) -> &str {
        self.is_read.set(true);
        self.text.trim()
    }

    /// The texts at a path, without the empty ones. Only those that the caller takes count as read.
    pub fn texts<'a>(&'a self, path: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.all(path).into_iter().map(Self::read).filter(|text| !text.is_empty())
    }

    /// The first text at a path, or "". A second one stays unread.
    pub fn first(&self, path: &str) -> &str {
        self.texts(path).next().unwrap_or_default()
    }

    /// Reads the element's text and those of all its descendants.
    pub fn read_all(&self) -> Vec<&str> {
        let own = Some(self.read()).filter(|text| !text.is_empty());
        own.into_iter().chain(self.children.iter().flat_map(Self::read_all)).collect()
    }

    /// Declares that the texts at a path hold no name or number of the subject. Fields nested in them stay unread.
    pub fn skip(&self, path: &str) {
        self.texts(path).for_each(drop);
    }

    /// As [`Element::skip`], with all nested fields.
    pub fn skip_nested(&self, path: &str) {
        self.all(path).into_iter().for_each(|element| drop(element.read_all()));
    }

    /// The filled fields that were neither read nor skipped, named by their paths.
    pub fn unknown(&self) -> Vec<Unknown> {
        let mut found = Vec::new();
        self.find_unknown(&mut Vec::new(), &mut found);
        found
    }

    fn find_unknown<'a>(&'a self, path: &mut Vec<&'a str>, found: &mut Vec<Unknown>) {
        if !self.is_read.get() && !self.text.trim().is_empty() {
            found.push(Unknown::field(&if path.is_empty() { self.name.clone() } else { path.join("/") }, &self.text));
        }
        for child in &self.children {
            path.push(&child.name);
            child.find_unknown(path, found);
            path.pop();
        }
    }
}
