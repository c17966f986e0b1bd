//! The findings of second checks.

use super::{runs::erase, *};
use crate::state::{findings, sites::SiteCommand};

fn searched(numbers: std::ops::Range<u64>) -> pb::Finding {
    let search = |number: u64| pb::CheckedSearch {
        search_id: number.to_string(),
        at: Some(from_ms(START_MS + number)),
        ..Default::default()
    };
    pb::Finding {
        alert_id: id(1).to_string(),
        query: "plate AB12CDE".into(),
        searches: numbers.map(search).collect(),
        ..Default::default()
    }
}

fn store() -> (Store, AlertId) {
    let mut store = Store::new();
    store.run(Command::Enable { level: 6 }).unwrap();
    store.run(create(1)).unwrap();
    store.report_finding(searched(0..300));
    (store, findings::id_of(&searched(0..1)))
}

impl Store {
    fn report_finding(&mut self, finding: pb::Finding) -> Outcome {
        self.run(Command::Site(SiteCommand::ReportFinding { finding: finding.encode_to_vec() }.into())).unwrap().outcome
    }

    fn close_finding(&mut self, id: AlertId) {
        self.run(Command::Site(SiteCommand::CloseFinding { id, by: "desk".into(), note: "traced".into() }.into()))
            .unwrap();
    }

    fn open_findings(&self) -> Vec<AlertId> {
        findings::ids(&self.view, false).unwrap()
    }
}

#[test]
fn repeats_become_one_finding_and_a_new_search_after_its_closing_opens_another() {
    let (mut store, id) = store();
    assert_eq!(store.report_finding(searched(200..520)), Outcome::Changed);
    let finding = findings::read(&store.view, id).unwrap().unwrap();
    assert_eq!(
        (finding.search_count, finding.until, store.open_findings()),
        (520, Some(from_ms(START_MS + 519)), vec![id])
    );
    let first = findings::read_searches(&store.view, id, &[], 500).unwrap();
    let rest = findings::read_searches(&store.view, id, &first.next.unwrap(), 500).unwrap();
    assert_eq!(([first.searches, rest.searches].concat(), rest.next), (searched(0..520).searches, None));

    store.close_finding(id);
    assert_eq!((store.report_finding(searched(0..520)), store.open_findings()), (Outcome::Unchanged, vec![]));
    store.report_finding(searched(519..521));
    let [next] = store.open_findings()[..] else { panic!("one open finding") };
    let [closed, open] = [id, next].map(|it| findings::read(&store.view, it).unwrap().unwrap());
    assert_eq!((closed.search_count, closed.closing_note.as_str(), open.search_count), (520, "traced", 1));
    store.now_ms += 91 * DAY_MS;
    store.due();
    assert_eq!(findings::ids(&store.view, true).unwrap(), [next]);
    store.close_finding(next);
    store.now_ms += 90 * DAY_MS;
    store.due();
    assert_eq!(store.view.entries(Family::Hits).count(), 0);
}

#[test]
fn an_erasure_leaves_the_searches_of_a_finding_but_not_its_query() {
    let (mut store, id) = store();
    store.run(erase(1)).unwrap();
    store.report_finding(pb::Finding { version: 2, ..searched(0..1) });
    assert_eq!((store.open_findings().len(), store.families_with("AB12CDE")), (2, vec![]));
    assert_eq!(findings::read(&store.view, id).unwrap().unwrap().search_count, 300);
}
