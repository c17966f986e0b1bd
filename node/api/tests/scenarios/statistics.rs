//! Statistics that are counted in several steps.

use std::time::Duration;

use alert_api::{Call, Counter, Gone};
use alert_core::{alert::AlertId, operations::Declared, pb, state::command::Command};
use alert_runtime::backend::{Deadline, ForwardedCaller};
use prost::Message;

use super::{World, context, nca, person};

#[tokio::test]
async fn a_count_of_many_turns_counts_everything_once() {
    const MANY: u64 = 20;
    let world = World::new();
    for number in 1..=MANY {
        let id = AlertId::from_bytes(u128::from(number).to_be_bytes());
        let alert = person(number, "arrest").encode_to_vec();
        world.run(nca(), Command::Create { id, alert, as_draft: false });
        let hit = pb::Hit { alert_id: id.to_string(), version_seen: 1, ..Default::default() };
        world.run(nca(), Command::ReportHit { id, hit: hit.encode_to_vec() });
    }
    let mut request = pb::StatisticsRequest { context: context(), ..Default::default() };
    let peer = ForwardedCaller { caller: nca(), certificate_serial: String::new() };
    let soon = Deadline::now() + Duration::from_secs(60);
    let call = Call::enter(pb::StatisticsRequest::OPERATION, peer, soon, &mut request).unwrap();
    let reading = world.api.reading(&call, None).await.unwrap();

    let mut counter = Counter::new(world.api.clone(), reading, Some(0..u64::MAX));
    let mut turns = 0;
    while let Some(place) = counter.next.take() {
        // Each is over at its first look at the clock.
        counter = counter.count(place, Deadline::now(), &Gone::default()).unwrap();
        turns += 1;
    }
    let counts: Vec<_> = counter.rows().into_iter().map(|row| (row.measure, row.count)).collect();
    assert_eq!(counts, [("alerts-created".to_owned(), MANY), ("hits-reported".to_owned(), MANY)]);
    assert_eq!(turns, MANY + 3);
}
