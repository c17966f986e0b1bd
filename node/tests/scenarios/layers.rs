//! The modules of `alert-node`, `alert-api` and `alert-runtime` depend one way. Cargo enforces the order of the crates.
//! Tests of a module may use any other.

use std::{fs, path::Path};

/// A module may import only modules of later layers.
const LAYERS: &[&[&str]] = &[
    &["main"],
    &["command"],
    &["server"],
    &["ops_port"],
    &["access", "assembly", "preflight"],
    &["maintenance", "monitor"],
    &["recovery"],
    &["cluster", "jobs", "officers", "older"],
    &["audit"],
    &["transport"],
    &["services"],
    &["pipeline"],
    &["outbound"],
    &["admission"],
    &["request"],
    &["errors"],
    &["backend"],
    &["net"],
    &["ops"],
    &["health"],
    &["seam", "limits"],
];

fn layer(module: &str) -> usize {
    LAYERS.iter().position(|layer| layer.contains(&module)).unwrap_or_else(|| panic!("add '{module}' to LAYERS"))
}

/// The first segment of each path that starts with `crate::`, also inside `crate::{...}`.
fn imports(code: &str) -> Vec<&str> {
    let first_word = |text| str::split(str::trim_start(text), |c: char| !c.is_alphanumeric() && c != '_').next();
    let mut found = Vec::new();
    for rest in code.split("crate::").skip(1) {
        found.extend(first_word(rest));
        let mut depth = 0;
        for (at, character) in rest.char_indices() {
            depth += i32::from(character == '{') - i32::from(character == '}');
            match (depth, character) {
                (0, _) => break,
                (1, '{' | ',') => found.extend(first_word(&rest[at + 1..])),
                _ => {}
            }
        }
    }
    found.retain(|word| !word.is_empty());
    found
}

fn check(path: &Path, module: &str, faults: &mut Vec<String>) {
    if path.file_stem().is_some_and(|name| name == "tests" || name == "testing") {
        return;
    }
    if path.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| check(&entry.unwrap().path(), module, faults));
    } else if path.extension().is_some_and(|extension| extension == "rs") {
        let text = fs::read_to_string(path).unwrap();
        let lines = text.lines().take_while(|line| !line.ends_with("mod tests {"));
        let code: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
        let upward = imports(&code).into_iter().filter(|other| *other != module && layer(other) <= layer(module));
        faults.extend(upward.map(|other| format!("{} imports {other}", path.display())));
    }
}

#[test]
fn no_module_imports_its_own_or_a_higher_layer() {
    assert_eq!(imports("use crate::{ api::{a, b}, raft, }; crate::ops::c(d, e)"), ["api", "raft", "ops"]);
    let mut faults = Vec::new();
    for entry in ["src", "api/src", "runtime/src"].into_iter().flat_map(|folder| fs::read_dir(folder).unwrap()) {
        let path = entry.unwrap().path();
        let module = path.file_stem().unwrap().to_str().unwrap();
        if module != "lib" {
            check(&path, module, &mut faults);
        }
    }
    assert_eq!(faults, Vec::<String>::new());
}
