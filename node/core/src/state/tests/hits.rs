//! Repeated hit reports.

use super::*;

fn report(store: &mut Store, number: u8, change: fn(&mut pb::Hit)) -> AlertId {
    let mut hit = pb::Hit { alert_id: id(1).to_string(), version_seen: 1, search_id: "s".into(), ..Default::default() };
    change(&mut hit);
    store.now_ms += 1;
    store.run(Command::ReportHit { id: id(number), hit: hit.encode_to_vec() }).unwrap().id
}

#[test]
fn from_feature_version_4_only_an_identical_report_is_stored_once() {
    let mut store = Store::new();
    store.run(create(1)).unwrap();
    assert_eq!([10, 11].map(|number| report(&mut store, number, |_| ())), [id(10), id(11)]);
    store.run(Command::Enable { level: 4 }).unwrap();
    assert_eq!(report(&mut store, 12, |_| ()), id(12));
    store.run(Command::HitMessage { id: id(12), message: Vec::new(), answers: true }).unwrap();
    let revision = store.meta().revision;
    assert_eq!((report(&mut store, 13, |_| ()), store.meta().revision), (id(12), revision));

    let others: [fn(&mut pb::Hit); 5] = [
        |hit| hit.search_id = "t".into(),
        |hit| hit.outcome = Some(pb::Code::new("hit-outcome", "confirmed")),
        |hit| hit.reporting_authority = Some(pb::Code::new("authority", "met")),
        |hit| hit.report.get_or_insert_default().circumstances = "armed".into(),
        |hit| hit.id = "relayed".into(),
    ];
    for (number, change) in (20..).zip(others) {
        assert_eq!(report(&mut store, number, change), id(number));
    }
    assert_eq!(report(&mut store, 30, |_| ()), id(30), "a correction back to the first outcome");
    store.run(Command::Erase { id: id(1), ground: "order".into(), by: "desk".into() }).unwrap();
    crate::state::scan_prefix(&store.view, Family::Hits, b"", |key, _| panic!("{key:?} is left")).unwrap();
}
