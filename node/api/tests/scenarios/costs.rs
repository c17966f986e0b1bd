//! Each operation reads as many entries in a store ten times as large.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use alert_core::{
    alert::{AlertId, time::from_ms},
    search::names::NameIndex,
    state::{
        Caches, Cursor, MemoryView, View, ViewError, apply,
        command::{Batch, Command, Proposal},
        family::Family,
        next_due_ms,
    },
};
use futures::TryStreamExt;
use prost::Message;

use super::*;

/// Counts the reads of a view or a cursor.
pub(super) struct Counted<T>(pub T, pub Arc<AtomicU64>);

impl View for Counted<MemoryView> {
    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.1.fetch_add(1, Relaxed);
        self.0.get(family, key)
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        Box::new(Counted(self.0.cursor(family), self.1.clone()))
    }

    fn names(&self) -> Result<&NameIndex, ViewError> {
        self.0.names()
    }
}

impl Cursor for Counted<Box<dyn Cursor + '_>> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), ViewError> {
        self.1.fetch_add(1, Relaxed);
        self.0.seek(key, prefix)
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        self.0.entry()
    }

    fn next(&mut self) -> Result<(), ViewError> {
        self.1.fetch_add(1, Relaxed);
        self.0.next()
    }
}

const DAY_MS: u64 = 86_400_000;

/// Stores an alert with a hit.
fn add(world: &World, number: u64, (party, authority): (&str, &str), category: &str, source: &str) {
    let (id, mut alert) = (AlertId::from_bytes(u128::from(number).to_be_bytes()), person(number, category));
    let core = alert.core.as_mut().unwrap();
    core.owner =
        Some(pb::Owner { party: Some(pb::Party::new(party)), authority: code("authority", authority), contact: None });
    core.source.as_mut().unwrap().system = source.into();
    let bureau = caller(Role::Bureau, authority);
    world.run(bureau.clone(), Command::Create { id, alert: alert.encode_to_vec(), as_draft: false });
    let hit = pb::Hit {
        reported_by: Some(pb::Party::new("GB")),
        reporting_authority: code("authority", authority),
        ..hit(&id.to_string())
    };
    world.run(bureau, Command::ReportHit { id, hit: hit.encode_to_vec() });
}

/// The size of each operation's answer, and the entries that it read, beside `others` covert alerts of another bureau.
async fn costs(others: u64) -> Vec<(&'static str, usize, u64)> {
    let world = World::new();
    world.run(nca(), Command::Enable { level: alert_core::state::COMMAND_LEVEL });
    (100..100 + others).for_each(|number| add(&world, number, ("GB", "met"), "discreet-check", "UK"));
    world.clock.0.fetch_add(2 * DAY_MS, Relaxed);
    [1, 2, 9_000].into_iter().for_each(|number| add(&world, number, ("GB", "nca"), "arrest", "LIST"));
    world.agree("fr-1");
    let mut costs = Vec::new();
    let mut note = |name, size| costs.push((name, size, world.store.reads.swap(0, Relaxed)));
    macro_rules! ask {
        ($caller:expr, $request:ident { $($field:ident: $value:expr),* }) => {
            exchange::call(&world, $caller, pb::$request { $($field: $value,)* ..Default::default() }).await.unwrap()
        };
    }
    let (from, never) = (Some(from_ms(world::START_MS + DAY_MS)), Some(from_ms(2 * world::START_MS)));
    let filter = pb::AlertFilter { sources: vec!["LIST".into()], ..Default::default() };
    note("list", ask!(nca(), ListRequest { filter: Some(filter.clone()) }).records.len());
    note(
        "expiring",
        ask!(nca(), ListRequest { filter: Some(pb::AlertFilter { expires_before: never, ..filter }) }).records.len(),
    );
    note("review", ask!(nca(), DueForReviewRequest { before: never }).records.len());
    note("hits", ask!(nca(), ListHitsRequest {}).hits.len());
    note("statistics", ask!(nca(), StatisticsRequest {}).rows[0].count as usize);
    note("period", ask!(nca(), StatisticsRequest { from: from }).rows[1].count as usize);
    let queries = [1, 2, 9_000].map(|it| pb::Query { any_number: plain::passport(it), ..Default::default() });
    note(
        "subject access",
        ask!(caller(Role::SubjectAccess, "nca"), SubjectAccessRequest { queries: queries.into() }).alerts.len(),
    );
    let export = pb::ExportRequest { context: under("fr-1"), ..Default::default() };
    let pages: Vec<_> =
        world.alerts(partner()).await.export(export).await.unwrap().into_inner().try_collect().await.unwrap();
    note("a partner's copy", pages[0].records.len());
    note(
        "report",
        ask!(caller(Role::Policy, "nca"), AgreementReportRequest { agreement_id: "fr-1".into(), from: from }).hits
            as usize,
    );

    [3, 9_001].into_iter().for_each(|number| add(&world, number, ("FR", "nca"), "arrest", "FRENCH"));
    let received = Some(pb::ReceivedData { sources: vec!["FRENCH".into()] });
    world.put_agreement(&pb::Agreement { received, ..agreement("fr-2") });
    world.set_agreement("fr-2", pb::AgreementState::Ended);
    let view = Counted(world.store.view(), world.store.reads.clone());
    let proposals = vec![Proposal { caller: None, request: None, rules_revision: 0, command: Command::Due }];
    next_due_ms(&view).unwrap();
    let writes = apply(&view, &mut Caches::default(), &[Batch { proposed_at_ms: 0, proposals }]).unwrap().writes;
    note("purge", writes.iter().filter(|write| matches!(write, (Family::Alerts, _, None))).count());
    costs
}

#[tokio::test]
async fn work_costs_what_its_answer_costs() {
    let small = costs(30).await;
    assert_eq!(Vec::from_iter(small.iter().map(|it| it.1)), [3, 3, 3, 3, 3, 3, 3, 3, 0, 2], "{small:?}");
    assert_eq!(costs(300).await, small);
}

#[tokio::test]
async fn subject_access_counts_every_namesake_with_another_date_in_any_state() {
    let world = World::new();
    let identity = person(1, "arrest").identities.unwrap().identities.remove(0);
    for number in 1..=30 {
        let mut alert = person(number.into(), "arrest");
        alert.identities.as_mut().unwrap().identities[0].names.clone_from(&identity.names);
        let id = world.create_alert(number, alert);
        if number > 20 {
            world.cancel(&id);
        }
    }
    let person = alert_synth::query::person_query(&identity)
        .map(|it| pb::PersonQuery { birth_date: Some(pb::PartialDate::ymd(1955, 11, 27)), ..it });
    let request =
        pb::SubjectAccessRequest { queries: vec![pb::Query { person, ..Default::default() }], ..Default::default() };
    assert_eq!(exchange::call(&world, caller(Role::SubjectAccess, "nca"), request).await.unwrap().coincidences, 30);
}
