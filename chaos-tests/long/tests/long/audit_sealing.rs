//! Sealed and indexed audit files give the same answers as plain ones, on a node and in an archive.

use std::fs;

use alert_harness::{
    audit_log::{self, ALERT, AUTHORITY, OFFICER, OFFICER_SEARCHES, SIGHTINGS, files},
    process::{LocalCluster, wait_until},
};

use crate::{
    audit_coverage::next_second,
    desk::{Desk, Form},
    stage::LIMIT,
};

/// More than `alertctl` holds in memory at once.
const SEARCHES: u64 = 30_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_are_the_same_after_sealing_and_damage_is_never_a_short_answer() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let (node, desk) = (cluster.node(1).unwrap(), Desk::new(&cluster));
    let audit = |words: &[&str], code| {
        let ran = desk.run("auditor", &[&["audit"], words].concat());
        assert_eq!(ran.code, code, "{words:?}: {}", ran.talk);
        ran
    };
    audit(&["verify"], 0);
    node.terminate(LIMIT).await.unwrap();
    audit_log::append(&node, SEARCHES, 2 << 20).unwrap();
    let (directory, copy) = (node.config().unwrap().storage.audit_directory, desk.path("archive"));
    fs::create_dir(&copy).unwrap();
    for file in files(&directory, "log").unwrap() {
        fs::copy(&file, copy.join(file.file_name().unwrap())).unwrap();
    }
    let (number, name, archive) = (audit_log::document(7), audit_log::name(9).to_lowercase(), copy.to_str().unwrap());
    let answers = |scope: &[&str]| {
        [
            &["who-saw", ALERT][..],
            &["asked", "--by", OFFICER],
            &["asked", "--number", &number],
            &["asked", "--name", &name],
        ]
        .map(|words| audit(&[words, scope, &["-o", "json"]].concat(), 0).json()["records"].take())
    };
    let offline = ["--offline", "--archive", archive];
    let (plain, verdict) = (answers(&offline), audit(&["verify", archive], 0).data);
    assert_eq!(plain.each_ref().map(|it| it.as_array().unwrap().len() as u64), [SIGHTINGS, OFFICER_SEARCHES, 1, 1]);
    audit(&["seal", archive], 0);
    assert_eq!((files(&copy, "log").unwrap().len(), audit(&["verify", archive], 0).data), (2, verdict));
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    audit_log::until_sealed(&directory, LIMIT).await.unwrap();
    assert!(answers(&offline) == plain && answers(&[]) == plain);
    let receipt = plain[2][0]["receipt"].as_str().unwrap();
    audit(&["receipt", receipt], 0).shows(&[receipt]);
    audit(&["verify"], 0).shows(&["intact"]);

    // Each record is in both, and comes once and in order.
    let all = audit(&["asked", "--authority", AUTHORITY, "--archive", archive, "-o", "json"], 0).json();
    let sequences: Vec<u64> =
        all["records"].as_array().unwrap().iter().map(|it| it["sequence"].as_str().unwrap().parse().unwrap()).collect();
    assert!(sequences == Vec::from_iter(sequences[0]..sequences[0] + SEARCHES), "{} records", sequences.len());

    let indexes = files(&directory, "index").unwrap();
    let whole = fs::read(&indexes[0]).unwrap();
    fs::copy(&indexes[1], &indexes[0]).unwrap();
    assert!(answers(&[]) == plain);
    wait_until("the rebuilt index", LIMIT, || async { Ok(fs::read(&indexes[0]).ok().filter(|it| *it == whole)) })
        .await
        .unwrap();

    let sealed = indexes[0].with_extension("sealed");
    let whole = fs::read(&sealed).unwrap();
    fs::write(&sealed, &whole[..whole.len() / 2]).unwrap();
    audit(&["verify"], 1).shows(&["DAMAGED"]);
    assert!(audit(&["who-saw", ALERT], 5).talk.contains("cannot be read"));
    fs::copy(indexes[1].with_extension("sealed"), &sealed).unwrap();
    assert!(audit(&["who-saw", ALERT], 5).talk.contains("was renamed"));
    fs::copy(directory.join("log-id"), copy.join("log-id")).unwrap();
    assert!(answers(&["--archive", archive]) == plain);
    let last = files(&copy, "log").unwrap().remove(1);
    fs::rename(&last, last.with_extension("log.gz")).unwrap();
    assert!(audit(&["who-saw", ALERT, "--offline", "--archive", archive], 2).talk.contains("unpack"));
    audit(&["who-saw", ALERT, "--from", "2026-02-01", "--until", "2026-01-01"], 2);
    fs::remove_file(&sealed).unwrap();
    assert!(audit(&["who-saw", ALERT], 5).talk.contains("were deleted or moved"));
    fs::write(&sealed, whole).unwrap();

    desk.done("policy", Form::Table, &["audit", "retire", "--before", &next_second().await, "--yes"]);
    let is_retired = || async {
        Ok((files(&directory, "sealed")?.is_empty() && files(&directory, "index")?.is_empty()).then_some(()))
    };
    wait_until("the retirement", LIMIT, is_retired).await.unwrap();
}
