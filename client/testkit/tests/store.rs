//! Uses the kit as a service would.

#[path = "store/gate.rs"]
mod gate;
#[path = "store/reports.rs"]
mod reports;
#[path = "store/typed.rs"]
mod typed;
#[path = "store/writes.rs"]
mod writes;

use std::time::Duration;

use alert_client::{AlertClient, StreamExt, blocking::BlockingClient, codes, pb, present::Verdict};
use alert_testkit::{TestStore, samples};

async fn verdict(client: &AlertClient, query: pb::Query) -> Verdict {
    Verdict::from(&client.search(pb::SearchRequest::new(query)).await.unwrap())
}

#[tokio::test]
async fn stores_are_separate_and_apply_the_real_search_and_access_rules() {
    let (store, other) = (TestStore::start(), TestStore::start());
    let born = pb::PartialDate::ymd(1980, 2, 3);
    store.create(samples::missing_person("Orla", "Penhallow", born)).await;
    let misspelt = || pb::Query::person("Orla Penhalow").born(born);
    assert_eq!(verdict(&store.searcher(), misspelt()).await.count(), 1);
    assert!(verdict(&other.searcher(), misspelt()).await.is_clear());

    assert_eq!(verdict(&store.partner(samples::agreement("FR")).await, misspelt()).await.count(), 1);
    let mut objects_only = samples::agreement("NL");
    objects_only.categories.retain(|category| category.value != "missing");
    assert_eq!(verdict(&store.partner(objects_only).await, misspelt()).await.count(), 0);
    let write = pb::CreateRequest::new(samples::stolen_plate("GB", "KX41TRM"));
    assert_eq!(store.searcher().create(write).await.unwrap_err().code, codes::NOT_PERMITTED);
}

#[test]
fn a_blocking_client_works_until_the_store_is_dropped() {
    let store = TestStore::start();
    let config = store.config("GB/nca/desk/bureau", "alert-management");
    let client = BlockingClient::new(AlertClient::builder().config(&config)).unwrap();
    let id = client.create(pb::CreateRequest::new(samples::stolen_passport("GB", "533190426"))).unwrap().alert_id;
    assert_eq!(client.pages(pb::ListRequest::default()).flat_map(|page| page.unwrap().records).count(), 1);
    drop(store);
    let hasty = client.with(|client| client.with_deadline(Duration::from_millis(200)));
    assert!(hasty.get(pb::GetRequest::new(id)).unwrap_err().is_unavailable());
}

#[tokio::test]
async fn paged_calls_are_followed_to_their_end_or_limit() {
    let store = TestStore::start();
    let mut alert_id = String::new();
    for number in 0..7 {
        alert_id = store.create(samples::stolen_plate("GB", &format!("KX4{number}TRM"))).await;
    }
    let (bureau, request) = (store.bureau(), pb::ListRequest { page_size: 3, ..Default::default() });
    let pages: Vec<_> = bureau.pages(request.clone()).map(|page| page.unwrap().records).collect().await;
    assert_eq!(pages.iter().map(Vec::len).collect::<Vec<_>>(), [3, 3, 1]);
    let first = bureau.collect_pages(request.clone(), 4).await.unwrap();
    let rest =
        bureau.collect_pages(pb::ListRequest { page_token: first.next_page_token, ..request }, 99).await.unwrap();
    assert_eq!((first.records.len(), rest.next_page_token.len()), (4, 0));
    assert_eq!([first.records, rest.records].concat(), pages.concat());

    let auditor = store.client("GB/home-office/test/auditor", "alert-management");
    let request = pb::WhoSawRequest { alert_id, page_size: 1, ..Default::default() };
    let codes: Vec<_> = auditor.pages(request.clone()).map(|page| page.unwrap_err().code.clone()).collect().await;
    assert_eq!(codes, [codes::REQUEST]);
    let pages = auditor.at_node(store.address().to_string()).pages(request);
    let records = pages.map(|page| page.unwrap().records).concat().await;
    assert_eq!(records.iter().filter(|record| record.operation == "list").count(), 2);
}

#[tokio::test]
async fn every_typed_constant_is_in_its_default_code_list() {
    let request = pb::GetRulesRequest { kind: pb::RuleKind::CodeLists.into(), ..Default::default() };
    let store = TestStore::start();
    let rules = store.policy().rules(request).await.unwrap().rules.unwrap().rules;
    let Some(pb::rules::Rules::CodeLists(all)) = rules else { panic!("{rules:?}") };
    for (name, value) in alert_client::typed::CONSTANTS {
        let list = all.lists.iter().find(|it| it.name == *name).unwrap();
        assert!(list.entries.iter().any(|it| it.value == *value), "{name} {value}");
    }
}
