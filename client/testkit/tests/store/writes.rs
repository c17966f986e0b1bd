//! A bureau's service on the typed API.

use alert_client::{
    AlertClient, StreamExt, codes, futures,
    pb::{
        Alert, AlertState, Contact, Core, Identity, IdentityDocument, NameForm, Owner, Source, SuspendAgreementRequest,
    },
    typed::{Event, Query, Verdict},
};
use alert_testkit::{TestStore, samples};

async fn create_wanted(bureau: &AlertClient) -> String {
    let owner = Owner::new("GB", "nca", Contact::staffed_24h("Fugitives desk", "+44 20 7946 0100"));
    let core = Core::new(owner, Source::new("UK", "W/2026/00052"), "arrest", "warrant-conviction")
        .with_decision("warrant", "W-52", "Wexcombe Crown Court")
        .with_offence("fraud");
    let identity = Identity::new("confirmed", NameForm::new("Aurelio", "Stenmarrow"));
    let alert = Alert::person(core, identity.born("1981-03-14".parse().unwrap()), "arrest");
    let stored = bureau.create_alert(alert).await.unwrap();
    assert_eq!((stored.version, stored.state), (1, AlertState::Active));
    stored.id
}

#[tokio::test]
async fn concurrent_changes_are_all_kept_and_a_cancelled_alert_is_gone() {
    let store = TestStore::start();
    let (bureau, numbers) = (store.bureau(), ["QV1000011", "QV2000022", "QV3000033", "QV4000044"]);
    let id = create_wanted(&bureau).await;
    let add = async |number| {
        let passport = IdentityDocument::new("passport", "PT", number);
        bureau.change_alert(&id, |alert| alert.add_document(passport.clone())).await
    };
    futures::future::try_join_all(numbers.map(add)).await.unwrap();
    let verdict = async |number| store.searcher().check(Query::document(number)).await.unwrap().verdict();
    assert_eq!(futures::future::join_all(numbers.map(verdict)).await, [Verdict::Candidates; 4]);
    assert_eq!(add(numbers[0]).await.unwrap().version, 5, "a repetition writes nothing");

    let rejected = bureau.change_alert(&id, |alert| alert.identities = None).await.unwrap_err();
    assert!(!rejected.faults.is_empty(), "{rejected:?}");
    let refused = store.searcher().change_alert(&id, |alert| alert.action = None).await.unwrap_err();
    assert!([codes::REQUEST, codes::NOT_PERMITTED].contains(&&*refused.code), "{refused:?}");
    assert_eq!(bureau.cancel_alert(&id, "located").await.unwrap().state, AlertState::Deleted);
    assert_eq!(verdict(numbers[0]).await, Verdict::Clear);
    assert_eq!(add(numbers[0]).await.unwrap_err().code, codes::WRONG_STATE);
}

#[tokio::test]
async fn a_feed_refuses_an_empty_cursor_and_can_begin_with_the_stored_alerts() {
    let store = TestStore::start();
    let (bureau, searcher) = (store.bureau(), store.bureau());
    let id = create_wanted(&bureau).await;
    assert_eq!(searcher.feed().after([]).await.err().unwrap().code, codes::REQUEST);

    let mut feed = searcher.feed().with_stored().await.unwrap();
    assert!(matches!(feed.next().await.unwrap(), Event::Changed(stored, _) if stored == id));
    assert!(matches!(feed.next().await.unwrap(), Event::CaughtUp(_)) && !feed.cursor().is_empty());
    bureau.cancel_alert(&id, "located").await.unwrap();
    while !matches!(feed.next().await.unwrap(), Event::Changed(changed, _) if changed == id) {}
}

#[tokio::test]
async fn a_feed_is_a_stream_that_ends_after_an_error() {
    let store = TestStore::start();
    let agreement = samples::agreement("FR");
    let partner = store.partner(agreement.clone()).await;
    let id = store.create(samples::stolen_passport("GB", "QV1000011")).await;
    let mut feed = partner.feed().with_stored().await.unwrap();
    let first: Vec<_> = feed.by_ref().take(2).map(Result::unwrap).collect().await;
    assert!(matches!(&first[..], [Event::Changed(stored, _), Event::CaughtUp(_)] if *stored == id), "{first:?}");

    let request = SuspendAgreementRequest { agreement_id: agreement.id, reason: "review".into(), ..Default::default() };
    store.policy().suspend_agreement(request).await.unwrap();
    let errors: Vec<_> = feed.by_ref().filter_map(async |it| it.err()).collect().await;
    assert_eq!(Vec::from_iter(errors.iter().map(|it| &it.code)), [&feed.next().await.unwrap_err().code]);
}

#[test]
fn a_document_goes_to_no_victim() {
    let with_kinds = |kinds: &[&str]| {
        let mut alert = Alert::default();
        let identities = kinds.iter().map(|it| Identity::new(it, NameForm::new("Aurelio", "Stenmarrow")));
        alert.identities.get_or_insert_default().identities.extend(identities);
        alert.add_document(IdentityDocument::new("passport", "PT", "QV1000011"));
        alert.identities.unwrap().identities.iter().position(|it| !it.documents.is_empty()).unwrap()
    };
    assert_eq!(
        [&["misused", "alias", "confirmed"][..], &["misused", "alias"], &["misused"]].map(with_kinds),
        [2, 1, 1]
    );
}
