//! A service's whole job without `pb`, and the repetition of its writes.

use std::time::{Duration, SystemTime};

use alert_client::{AlertClient, Error, typed::*};
use alert_testkit::{Fault, TestStore, samples};

use crate::gate::{DEADLINE, NUMBER};

fn core(reference: &str, category: Category, reason: Reason) -> Core {
    let desk = Contact::staffed_24h("Desk", Phone::new("+44 20 7946 0100"));
    let owner = Owner::new(Country::new("GB"), Authority::new("nca"), desk);
    Core::new(owner, Source::new(SourceSystem::new("UK"), Reference::new(reference)), category, reason)
}

fn missing() -> Alert {
    let core = core("M/1", Category::MISSING, Reason::MISSING_REPORT);
    let name = NameForm::new(Forenames::new("Odile"), Surname::new("Varnquist"));
    let identity = Identity::new(IdentityKind::CONFIRMED, name).born(PartialDate::ymd(1974, 8, 12));
    let identity = identity.with_gender(Gender::FEMALE).with_nationality("FR");
    Alert::person(core.with_missing_person_case(MissingPersonCase::ADULT_PROTECTION), identity, Action::PROTECT)
}

fn reference() -> Reference {
    Reference::new("M/1")
}

#[tokio::test]
async fn a_hit_is_reported_by_another_client_answered_and_told_of_the_end() {
    let store = TestStore::start();
    let (bureau, gate) = (store.bureau(), store.searcher());
    let id = bureau.create_alert(missing()).await.unwrap().id;
    let passport = IdentityDocument::new(DocumentType::PASSPORT, Country::new("FR"), NUMBER);
    let change = |alert: &mut Alert| {
        alert.add_document(passport.clone());
        alert.add_warning(Warning::MEDICAL);
    };
    assert_eq!(bureau.change_alert(reference(), change).await.unwrap().version, 2);

    let query = Query::person("Odile Varnquist").with_gender(Gender::FEMALE).with_nationality("FR").with_namesakes();
    let query = query.and(Query::document(NUMBER).issued_by("FR")).unwrap();
    assert_eq!(query.clone().and(Query::document("X1234567")), Err(QueriesOverlap));
    let result = gate.check(query).await.unwrap();
    let found = result.candidates()[0];
    assert_eq!((found.action(), found.warnings()), (Some(Action::PROTECT), vec![Warning::MEDICAL]));
    let text = found.save().to_string();
    assert_eq!(text[..text.len() - 8].parse::<SavedCandidate>().unwrap_err().kind(), ErrorKind::Invalid);

    let (later, saved) = (store.searcher().with_defaults(|it| it.officer_ref = "next".into()), text.parse().unwrap());
    let record = later.record_of(&saved).await.unwrap();
    assert_eq!((record.id(), record.reference(), record.category()), (&*id, Some("M/1"), Some(Category::MISSING)));
    assert_eq!(record.identities()[0].names[0].text(), "Odile Varnquist");
    assert_eq!(Vec::from_iter(record.documents().map(|it| &it.number)), [NUMBER]);
    let hit = later.report(&saved, Outcome::confirmed("Dover")).await.unwrap();
    assert_eq!(hit.search_id, result.id());

    let waiting = bureau.waiting_hits().await.unwrap().hits.remove(0);
    assert_eq!((waiting.turn, &*waiting.officer, &*waiting.place), (HitTurn::Owner, "next", "Dover"));
    assert_eq!(gate.answer(&waiting.id, "no").await.unwrap_err().kind(), ErrorKind::NotPermitted);
    bureau.answer(&waiting.id, "Keep her safe.").await.unwrap();
    assert_eq!(gate.conversation(&waiting.id).await.unwrap().messages[0].text, "Keep her safe.");
    assert_eq!(gate.answered_hits(SystemTime::UNIX_EPOCH).await.unwrap()[0].id, waiting.id);

    bureau.cancel_alert(reference(), DeletionReason::LOCATED).await.unwrap();
    assert_eq!(gate.alert(&id).await.unwrap_err().kind(), ErrorKind::NotFound);
    gate.say(&waiting.id, "Thanks.").await.unwrap();
    let told = gate.waiting_hits().await.unwrap().hits.remove(0);
    assert_eq!(
        (told.turn, &told.unread_notices[0].differences[..]),
        (HitTurn::Reporter, &[AnswerDifference::Gone][..])
    );
    gate.mark_as_read(&told.id, &told.unread_notices).await.unwrap();
    let end = gate.conversation(&told.id).await.unwrap();
    assert!(end.alert_has_ended && end.status.unread_notices.is_empty());
}

#[tokio::test]
async fn objects_and_organisations_are_stored_and_found() {
    let store = TestStore::start();
    let (bureau, plate) = (store.bureau(), NumberPlate::new(Country::new("GB"), "KX21TRM"));
    let car = Vehicle { engine_number: "E4471902".into(), ..Vehicle::new(Some(plate.clone()), "") };
    let gun = Firearm { serial_number: "G7731902".into(), ..Default::default() };
    for (class, detail) in [(ObjectClass::VEHICLE, Detail::Vehicle(car)), (ObjectClass::FIREARM, Detail::Firearm(gun))]
    {
        let core = core(class.as_str(), Category::OBJECT_SEIZURE, Reason::THEFT);
        let object = Object::new(class, ObjectStatus::STOLEN, detail);
        bureau.create_alert(Alert::object(core, object, Action::SEIZE)).await.unwrap();
    }
    let core = core("S/1", Category::SANCTIONS, Reason::SANCTIONS_LISTING);
    let core = core.with_decision(DecisionKind::SANCTIONS_LISTING, Reference::new("L-1"), "The Treasury");
    bureau
        .create_alert(Alert::organisation(core, NameForm::full("Quillmarsh Veltrane"), Action::INFORM_OWNER))
        .await
        .unwrap();
    let queries = [
        Query::plate(plate.number).issued_by("GB"),
        Query::engine_number("E4471902"),
        Query::object(ObjectClass::FIREARM, "G7731902"),
        Query::person("Quillmarsh Veltrane"),
        Query::national_number("QQ123456C"),
    ];
    let found = bureau.check_all(queries).await.unwrap();
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.candidates().len())), [1, 1, 1, 1, 0]);
    assert_eq!(found[4].verdict(), Verdict::Clear);
}

#[tokio::test]
async fn a_draft_is_approved_only_as_it_was_read() {
    let store = TestStore::start();
    let [author, reviewer] = ["a", "b"].map(|name| store.bureau().with_defaults(|it| it.officer_ref = name.into()));
    let id = author.draft_alert(missing()).await.unwrap().id;
    author.submit_alert(&id).await.unwrap();
    let first = reviewer.submitted_drafts().await.unwrap().remove(0);
    assert_eq!(reviewer.reject_alert(&first, "Add the marker.").await.unwrap().state, AlertState::Draft);
    author.change_alert(&id, |it| it.add_warning(Warning::MEDICAL)).await.unwrap();
    author.submit_alert(&id).await.unwrap();
    assert_eq!(reviewer.approve_alert(&first, "").await.unwrap_err().kind(), ErrorKind::Conflict);
    let approved = reviewer.approve_alert(&reviewer.alert(&id).await.unwrap(), "").await.unwrap();
    assert_eq!(approved.state, AlertState::Active);
    let draft =
        author.draft_alert_change(reference(), |it| it.set_action(Action::LOCATE_AND_REPORT, "")).await.unwrap();
    assert_ne!(draft.id, id);
    assert_eq!(author.alert(&id).await.unwrap().action(), Some(Action::PROTECT));
}

/// The result of `write` after an attempt that met `fault`.
async fn repeated<T>(store: &TestStore, fault: Fault, write: impl AsyncFn() -> Result<T, Error>) -> T {
    store.inject(fault);
    assert_eq!(write().await.err().map(|it| it.kind()), Some(ErrorKind::OutcomeUnknown));
    store.heal();
    write().await.unwrap()
}

fn hasty(client: AlertClient) -> AlertClient {
    client.with_deadline(DEADLINE)
}

async fn repeats_each_write_once(fault: Fault) {
    let store = TestStore::start();
    let bureau = hasty(store.bureau());
    let (in_days, mut alert) = (|days: u64| SystemTime::now() + Duration::from_secs(days * 86_400), missing());
    alert.core.as_mut().unwrap().requested_expiry = Some(in_days(1).into());
    let created = repeated(&store, fault, async || bureau.create_alert(alert.clone()).await).await;
    assert_eq!((created.version, created.state), (1, AlertState::Active));
    let append = |alert: &mut Alert| alert.internal.get_or_insert_default().note.push('x');
    assert_eq!(repeated(&store, fault, async || bureau.change_alert(reference(), append).await).await.version, 2);
    assert_eq!(bureau.change_alert(reference(), append).await.unwrap().version, 3, "it is settled");
    let until = Some(in_days(9));
    let retention = Retention { reviewed_by: "b".into(), assessment: "Still missing.".into(), until };
    let extend = async || bureau.extend_alert(&created.id, retention.clone()).await;
    assert_eq!(repeated(&store, fault, extend).await.version, 4);
    assert!(bureau.alert(reference()).await.unwrap().expires_at() > Some(in_days(8)));

    let result = store.searcher().check(Query::person("Odile Varnquist")).await.unwrap();
    let hit = HitId::new(result.candidates()[0].report(Outcome::confirmed("Dover")).await.unwrap().id);
    repeated(&store, fault, async || bureau.answer(&hit, "Hold.").await).await;
    assert_eq!(bureau.conversation(&hit).await.unwrap().messages.len(), 1);
    let ended = repeated(&store, fault, async || bureau.cancel_alert(reference(), DeletionReason::LOCATED).await).await;
    assert_eq!((ended.version, ended.state), (5, AlertState::Deleted));
}

#[tokio::test]
async fn a_repeated_write_gives_its_first_result() {
    tokio::join!(
        repeats_each_write_once(Fault::UnknownOutcomeApplied),
        repeats_each_write_once(Fault::UnknownOutcomeLost)
    );
}

/// Makes `write` with an unknown outcome, then `later`. Returns the result of the second call after that.
async fn superseded<T>(store: &TestStore, write: impl AsyncFn() -> Result<T, Error>, later: impl Future) -> T {
    store.inject(Fault::UnknownOutcomeApplied);
    assert_eq!(write().await.err().map(|it| it.kind()), Some(ErrorKind::OutcomeUnknown));
    store.heal();
    later.await;
    assert_eq!(write().await.err().map(|it| it.kind()), Some(ErrorKind::Superseded));
    write().await.unwrap()
}

#[tokio::test]
async fn a_repetition_never_claims_an_effect_that_a_later_write_may_have_undone() {
    let store = TestStore::start();
    let (bureau, other) = (hasty(store.bureau()), store.bureau());
    let cancel = async || bureau.cancel_alert(reference(), DeletionReason::ERROR).await;
    let created = superseded(&store, async || bureau.create_alert(missing()).await, cancel()).await;
    assert_eq!(created.state, AlertState::Active);

    let warn = async || bureau.change_alert(reference(), |it| it.add_warning(Warning::MEDICAL)).await;
    superseded(&store, warn, other.change_alert(reference(), |it| *it = missing())).await;
    assert_eq!(bureau.alert(reference()).await.unwrap().warnings(), [Warning::MEDICAL]);

    let result = store.searcher().check(Query::person("Odile Varnquist")).await.unwrap();
    let hit = HitId::new(result.candidates()[0].report(Outcome::confirmed("Dover")).await.unwrap().id);
    superseded(&store, async || bureau.say(&hit, "Hold.").await, bureau.say(&hit, "Release.")).await;
    assert_eq!(bureau.conversation(&hit).await.unwrap().messages.last().unwrap().text, "Hold.");

    assert_ne!(superseded(&store, cancel, other.create_alert(missing())).await.id, created.id);
}

#[tokio::test]
async fn a_repeated_submission_does_not_hide_a_rejection() {
    let store = TestStore::start();
    let (author, reviewer) = (hasty(store.bureau()), store.bureau().with_defaults(|it| it.officer_ref = "b".into()));
    let id = author.draft_alert(missing()).await.unwrap().id;
    let reject = async { reviewer.reject_alert(&reviewer.alert(&id).await.unwrap(), "Too early.").await.unwrap() };
    superseded(&store, async || author.submit_alert(&id).await, reject).await;
    assert_eq!(reviewer.submitted_drafts().await.unwrap()[0].id(), id);
}

#[tokio::test]
async fn of_two_unknown_writes_on_one_alert_only_the_later_gives_its_first_result() {
    let store = TestStore::start();
    let bureau = hasty(store.bureau());
    bureau.create_alert(missing()).await.unwrap();
    let note = async |text: &str| {
        bureau.change_alert(reference(), |it| it.internal.get_or_insert_default().note = text.into()).await
    };
    store.inject(Fault::UnknownOutcomeApplied);
    for text in ["first", "second"] {
        assert_eq!(note(text).await.unwrap_err().kind(), ErrorKind::OutcomeUnknown);
    }
    store.heal();
    assert_eq!(note("first").await.unwrap_err().kind(), ErrorKind::Superseded);
    assert_eq!(note("second").await.unwrap().version, 3);
}

#[tokio::test]
async fn a_reference_that_two_bureaux_use_names_the_callers_own_alert() {
    let store = TestStore::start();
    let (ours, theirs) = (store.bureau(), store.client("GB/psni/desk/bureau", "alert-management"));
    let mut foreign = missing();
    foreign.core.as_mut().unwrap().owner =
        Some(Owner::new("GB", "psni", Contact::staffed_24h("Desk", "+44 28 9649 6100")));
    theirs.create_alert(foreign).await.unwrap();
    let id = ours.create_alert(missing()).await.unwrap().id;
    assert_eq!(store.searcher().alert(reference()).await.unwrap_err().kind(), ErrorKind::Invalid);
    assert!(ours.alert("M/1").await.unwrap_err().message.contains("Reference"));
    assert_eq!(ours.alert(AlertName::InSystem("UK".into(), reference())).await.unwrap().id(), id);
    assert_eq!(ours.cancel_alert(reference(), DeletionReason::ERROR).await.unwrap().id, id);
}

#[tokio::test]
async fn a_failed_read_has_no_unknown_outcome() {
    let store = TestStore::start();
    let id = store.create(samples::stolen_passport("PT", NUMBER)).await;
    let gate = hasty(store.searcher());
    assert_eq!(gate.check(Query::default()).await.unwrap_err().kind(), ErrorKind::Invalid);
    store.inject(Fault::LostQuorum);
    assert_eq!(gate.alert(&id).await.unwrap_err().kind(), ErrorKind::Unavailable);
}
