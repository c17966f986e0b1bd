//! The documented SQL gives the rows of `who-saw` in DuckDB.

use std::{fs, process::Command};

use alert_harness::{
    audit_log::{self, ALERT},
    process::not_run,
    s3_server::{BUCKET, S3Server},
    traffic::create,
};
use alert_proto::v1 as pb;
use alert_synth::known;
use serde_json::Value;

use crate::{
    desk::{Desk, Form, Ran},
    stage::{LIMIT, bureau, ours, searcher, three},
};

fn duckdb(desk: &Desk, sql: &str) -> Value {
    Ran::new(&[sql], &Command::new("duckdb").args(["-json", "-c", sql]).current_dir(desk.path("")).output().unwrap())
        .json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_incremental_export_has_the_rows_of_who_saw_and_refuses_a_damaged_archive() {
    let (Ok(_), Some(s3)) = (Command::new("duckdb").arg("--version").output(), S3Server::start().await) else {
        return not_run("the Parquet export", "it needs duckdb and SeaweedFS (weed)");
    };
    let cluster = three().start().await.unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(3).unwrap());
    let id = create(&bureau(&cluster), ours(known::stolen_van().alert, "van")).await.unwrap().alert_id;
    desk.done("auditor", Form::Table, &["audit", "verify"]);
    node.terminate(LIMIT).await.unwrap();
    audit_log::append(&node, 8000, 1 << 20).unwrap();
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    let directories = Vec::from_iter(cluster.nodes().iter().map(|node| node.directories().unwrap()[2].clone()));
    audit_log::until_sealed(&directories[2], LIMIT).await.unwrap();
    let export = |more: &[&str]| {
        let archives = Vec::from_iter(directories.iter().map(|path| path.to_str().unwrap()));
        desk.run("auditor", &[&["audit", "export", "-o", "json"], &archives[..], more].concat())
    };
    let added = |more: &[&str]| {
        let ran = export(more);
        assert_eq!(ran.code, 0, "{ran:?}");
        ran.json()["logs"].as_array().unwrap().iter().map(|log| log["added"].as_u64().unwrap()).sum::<u64>()
    };
    let first = added(&["--to", "export"]);
    let checkpoints = audit_log::files(&desk.path("export/checkpoints"), "json").unwrap();
    let before = fs::read(&checkpoints[0]).unwrap();

    searcher(&cluster).search(pb::SearchRequest::new(known::stolen_van().query)).await.unwrap();
    desk.done("bureau", Form::Table, &["cancel", &id, "--reason", "withdrawn", "--yes"]);
    let seen = [&id, ALERT].map(|id| (id, desk.done("auditor", Form::Json, &["audit", "who-saw", id]).json()));
    cluster.kill_all().unwrap();
    let all = first + added(&["--to", "export"]);
    // As if that run was interrupted before its checkpoint.
    fs::write(&checkpoints[0], before).unwrap();
    assert!(added(&["--to", "export"]) > 0 && added(&["--to", "export"]) == 0 && first > 8000);
    assert_eq!(duckdb(&desk, "SELECT count(*) AS n FROM 'export/records/*/*.parquet'")[0]["n"], all);

    let sql = include_str!("../../../../docs/audit-export.md")
        .split("```")
        .filter_map(|block| block.strip_prefix("sql"))
        .collect::<String>();
    let rows = |rows: &Value, fields: [&str; 4]| {
        let mut rows = Vec::from_iter(
            rows.as_array().unwrap().iter().map(|row| fields.map(|field| row.pointer(field).unwrap().to_string())),
        );
        rows.sort();
        rows
    };
    for (id, seen) in seen {
        let expected = rows(&seen["records"], ["/receipt", "/operation", "/caller/authority", "/context/officerRef"]);
        assert!(expected.len() >= 3);
        assert_eq!(
            rows(
                &duckdb(&desk, &sql.replace("ALERT-ID", id)),
                ["/receipt", "/operation", "/authority", "/officer_ref"]
            ),
            expected
        );
    }

    let (bucket, keys) = (format!("s3://{BUCKET}/audit"), s3.credentials_file.to_str().unwrap());
    let to_s3 = ["--to", &bucket, "--s3-endpoint", &s3.endpoint, "--s3-credentials-file", keys];
    assert_eq!([added(&to_s3), added(&to_s3)], [all, 0]);

    let file = audit_log::files(&directories[0], "log").unwrap().remove(0);
    let mut bytes = fs::read(&file).unwrap();
    fs::write(&file, &bytes[..bytes.len() - 1]).unwrap();
    assert_eq!(export(&["--to", "export"]).code, 1, "it lacks an exported record");
    fs::remove_file(&checkpoints[1]).unwrap();
    assert!(export(&["--to", "export"]).talk.contains("has records of this node"));
    bytes[60] ^= 1;
    fs::write(&file, bytes).unwrap();
    assert_eq!(export(&["--to", "other"]).code, 1);
    assert_eq!(duckdb(&desk, "SELECT count(DISTINCT node) AS n FROM 'other/records/*/*.parquet'")[0]["n"], 2);
}
