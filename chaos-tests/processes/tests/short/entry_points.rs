//! The same texts get the same verdict from the Rust client, a batch, HTTP, `search` and `screen`.

use alert_client::{BatchOptions, StreamExt, futures::stream, json, pb};
use alert_harness::process::LocalCluster;
use alert_proto::Findings;
use serde_json::{Value, json};

use crate::{
    curl::{curl, is_missing, start},
    desk::Desk,
    stage::bureau,
};

const ALERTS: &str = "Reference,Category,Surname,Forenames,Passport number,Registration,Status\n\
    1,locate,Tzou,Mei,,,\n2,locate,Solvaska (née Brenkova),Edita,,,\n3,document-invalid,,,QK7730415,,stolen\n\
    4,document-invalid,,,759104826,,stolen\n5,object-seizure,,,,\"QX11 AAB; QX33 CCD\nQX22 BBC\",stolen\n";
const ZONE: &str = "P<FRATZOU<<MEIKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK\nTR77410933FRA8711234F3103027<<<<<<<<<<<<<<<6";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_entry_point_reads_a_text_alike() {
    if is_missing("curl") {
        return;
    }
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let (desk, client) = (Desk::new(&cluster), bureau(&cluster));
    let imported = desk.run("bureau", &["import", &desk.file("alerts.csv", ALERTS)]);
    assert_eq!(imported.code, 0, "{imported:?}");
    for (kind, text, verdict) in [
        ("person", "TZOU/MEIMS", "CANDIDATES"),
        ("person", "Edita Jolana Brenkova", "CANDIDATES"),
        ("person", "Pim & Mei Tzou", "CANDIDATES"),
        ("person", "Pim Vantrey", "NO_HIT"),
        ("person", "Vantrey TBA", "NOT_FULLY_SEARCHED"),
        ("document", "QK7730415 (FRA)", "CANDIDATES"),
        ("document", "75 No. 9104826", "CANDIDATES"),
        ("document", "76 No. 9104826", "NO_HIT"),
        ("document", "to follow", "NOT_FULLY_SEARCHED"),
        ("number", "Passport QK7730415", "CANDIDATES"),
        ("number", "QX22BBC", "CANDIDATES"),
        ("mrz", ZONE, "CANDIDATES"),
    ] {
        let (query, list) = match kind {
            "person" => (pb::Query::person(text), format!("Name\n{text}")),
            "document" => (pb::Query::document(text), format!("Name,Passport\nMaud Orlend,{text}")),
            "mrz" => (pb::Query::mrz(text), text.to_owned()),
            _ => (pb::Query { any_number: text.into(), ..Default::default() }, format!("Name,Zwq\nMaud Orlend,{text}")),
        };
        let request = pb::SearchRequest { query: Some(query.clone()), ..Default::default() };
        let single = client.search(request.clone()).await.unwrap();
        let keyed = pb::KeyedQuery { key: "1".into(), query: Some(query.clone()) };
        let batch = StreamExt::next(&mut client.search_batch(BatchOptions::default(), stream::iter([keyed]))).await;
        let http = curl(&cluster, "bureau", &[], "/v1/search", json::to_value(&request));
        let verdicts = [
            json!(Findings::of(&single.sources, None).verdict()),
            json!(Findings::of_batch(&batch.unwrap().unwrap().answer, None).verdict()),
            serde_json::from_slice::<Value>(&http.stdout).unwrap()["verdict"].take(),
            desk.run("bureau", &["search", kind, text, "-o", "json"]).json()["verdict"].take(),
            desk.run("bureau", &["screen", &desk.file("list", list), "-o", "json"]).json()["verdict"].take(),
        ];
        assert_eq!(verdicts, [verdict; 5], "{text}");
    }
}
