//! Runs the gate against the test kit.

use std::{fs, path::Path, process::Command};

use alert_client::Config;
use alert_testkit::{TestStore, samples};

#[tokio::test]
async fn the_gate_finds_a_stolen_passport_and_fails_during_an_outage() {
    let store = TestStore::start();
    let id = store.create(samples::stolen_passport("GB", "533190426")).await;
    let config = Path::new(env!("CARGO_TARGET_TMPDIR")).join("client.toml");
    fs::write(&config, store.config("GB/border-force/gate/search", "border-control").to_toml()).unwrap();
    let gate = |number| {
        let output = Command::new(env!("CARGO_BIN_EXE_gate")).arg(&config).arg(number).output().unwrap();
        output.status.success().then(|| String::from_utf8(output.stdout).unwrap())
    };

    assert!(gate("533 190 426").unwrap().contains(&id));
    assert!(gate("700000001").unwrap().contains("NO HIT"));
    drop(store);
    assert_eq!(gate("700000001"), None);
}
