//! The probe detects a node that always says "no hit".

use alert_drill::{
    Probe,
    judge::{Verdict, judge},
    plan::Member,
    progress::Clock,
    recording::Recording,
};
use alert_harness::process::LocalCluster;

#[tokio::test]
async fn a_node_that_never_finds_an_alert_is_a_violation() {
    // The searches go to another, empty cluster.
    let start = || LocalCluster::builder().nodes(1).start();
    let (written, searched) = tokio::try_join!(start(), start()).unwrap();
    let address = searched.node(1).unwrap().client_address().unwrap();
    let members = [Member { id: 1, name: "node1".into(), site: "lon".into(), address, voter: true }];
    let mut probe = Probe::new(
        &written.client("bureau").unwrap(),
        &searched.client("search").unwrap(),
        Clock::start(),
        std::time::Duration::from_secs(1),
    );
    let mut recording = Recording::default();
    // On a busy machine a round may time out.
    for _ in 0..30 {
        recording.sightings.get_or_insert_default().extend(probe.round(&members).await);
        let report = judge(&recording);
        if ["node 1 missed the active", "the feed missed the active"]
            .iter()
            .all(|text| report.reasons.concat().contains(text))
        {
            return assert_eq!(report.verdict, Verdict::Violated);
        }
    }
    panic!("{:?}", recording.sightings);
}
