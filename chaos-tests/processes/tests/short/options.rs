//! Keeps docs/options.md equal to the programs' own definitions.

use std::{env, fs, process::Command};

use alert_harness::process::find;

const PAGE: &str = "../../docs/options.md";
const HEAD: &str = "\
# Commands and options

This page is generated from the programs' `--help`. The keys of the configuration files are in the generated samples
[node.toml](../cluster-config/examples/node.toml) and [client.toml](../cluster-config/examples/client.toml). The options
directly under `alertctl` apply to all its commands.
";

#[test]
fn the_reference_of_options_is_up_to_date() {
    let (directory, mut text) = (tempfile::tempdir().unwrap(), HEAD.to_owned());
    let programs = [("alertd", "alert-node"), ("alert-config", "alert-cluster-config"), ("alertctl", "alert-client")];
    for (program, package) in programs {
        let status = Command::new(find(program, package).unwrap()).arg("--write-manual").arg(directory.path()).status();
        assert!(status.unwrap().success());
        text += &fs::read_to_string(directory.path().join(format!("{program}.md"))).unwrap();
    }
    if env::var_os("UPDATE_REFERENCE").is_some() {
        fs::write(PAGE, &text).unwrap();
    }
    assert!(fs::read_to_string(PAGE).unwrap() == text, "run this test with UPDATE_REFERENCE=1 to rewrite {PAGE}");
}
