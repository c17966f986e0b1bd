//! Tests that a retried request takes effect only once.

use super::{Store, bureau, cancel, create};
use crate::{
    limits,
    state::{
        COMMAND_LEVEL, Caches, apply,
        command::{Batch, Command, Done, Rejection, RequestKey},
        family::Family,
        full_hash,
    },
};

#[test]
fn a_retry_has_one_effect_and_other_content_is_refused() {
    let mut store = Store::new();
    let request = |sequence, content| Some(RequestKey { session: [7; 16], sequence, content_hash: [content; 16] });
    let first = store.proposal(Some(bureau("nca")), request(1, 1), create(1));
    let answer = store.apply(std::slice::from_ref(&first)).remove(0).remove(0).unwrap();
    let again = store.apply(&[first]).remove(0).remove(0).unwrap();
    assert_eq!(again, Done { repeated: true, ..answer });
    assert_eq!(store.meta().revision, 1);
    let other = store.proposal(Some(bureau("nca")), request(1, 2), create(2));
    assert_eq!(store.apply(&[other]).remove(0).remove(0), Err(Rejection::RequestIdReused));
    // Rejections are kept too: the retry of a refused change is refused again, even if it would pass now.
    let refused = store.proposal(Some(bureau("nca")), request(2, 3), cancel(9));
    assert_eq!(store.apply(std::slice::from_ref(&refused)).remove(0).remove(0), Err(Rejection::NotFound));
    store.run(create(9)).unwrap();
    assert_eq!(store.apply(&[refused]).remove(0).remove(0), Err(Rejection::NotFound));
    // The same id from another caller is another request.
    let stranger = store.proposal(Some(bureau("border-force")), request(1, 1), create(3));
    assert_eq!(store.apply(&[stranger]).remove(0).remove(0), Err(Rejection::NotOwner));
}

#[test]
fn request_ids_are_bounded_by_time_and_count_and_never_executed_again() {
    let mut store = Store::new();
    let tick = |store: &Store, sequence| {
        let request = Some(RequestKey { session: [7; 16], sequence, content_hash: [0; 16] });
        store.proposal(Some(bureau("nca")), request, Command::Tick)
    };
    let first = tick(&store, 1);
    store.apply(std::slice::from_ref(&first));
    let far = tick(&store, limits::REQUESTS_PER_SESSION + limits::REQUESTS_CLOSED_AT_ONCE);
    store.apply(std::slice::from_ref(&far));
    assert_eq!(store.apply(&[first]).remove(0).remove(0), Err(Rejection::RequestExpired));
    store.now_ms += limits::REQUEST_TTL_MS + 1;
    let any = store.proposal(None, None, Command::Tick);
    store.apply(&[any]);
    assert_eq!(store.apply(&[far]).remove(0).remove(0), Err(Rejection::RequestExpired));
    // What is left of the session is its floor, and when it was raised; of a session silent for long, nothing.
    let left = |store: &Store| store.view.entries(Family::Requests).count();
    assert_eq!(left(&store), 2);
    for (step, expected) in [(limits::REQUEST_SESSION_TTL_MS, 2), (1, 0)] {
        store.now_ms += step;
        let any = store.proposal(None, None, Command::Tick);
        store.apply(&[any]);
        assert_eq!(left(&store), expected);
    }
}

/// What is known of the oldest kept answer spares a search; it must never hide one that is due.
#[test]
fn kept_answers_end_at_their_time_whether_or_not_their_age_is_remembered() {
    let mut remembers = Store::new();
    let mut forgets = Store::new();
    for step in 0..400 {
        for store in [&mut remembers, &mut forgets] {
            let session = [step as u8 % 3; 16];
            let request = Some(RequestKey { session, sequence: step + 1, content_hash: [0; 16] });
            let tick = store.proposal(Some(bureau("nca")), request, Command::Tick);
            store.apply(&[tick]);
            store.now_ms +=
                [limits::REQUEST_TTL_MS / 7, limits::REQUEST_TTL_MS / 90, limits::REQUEST_SESSION_TTL_MS / 5]
                    [step as usize / 150];
        }
        forgets.caches = Caches::default();
        let kept =
            |store: &Store| store.view.entries(Family::Requests).map(|(key, _)| key.to_vec()).collect::<Vec<_>>();
        assert_eq!(kept(&remembers), kept(&forgets), "step {step}");
        assert_eq!(remembers.meta().state_hash, forgets.meta().state_hash);
    }
}

fn store_at(level: u32) -> Store {
    let mut store = Store::new();
    store.apply(&[store.proposal(None, None, Command::Enable { level })]);
    store
}

/// One entry with these commands, each under a session and a sequence number.
fn entry(store: &Store, commands: impl IntoIterator<Item = (u8, u64, Command)>) -> Batch {
    let proposals = commands.into_iter().flat_map(|(session, sequence, command)| {
        let request = RequestKey { session: [session; 16], sequence, content_hash: [0; 16] };
        store.proposal(Some(bureau("nca")), Some(request), command).proposals
    });
    Batch { proposed_at_ms: store.now_ms, proposals: proposals.collect() }
}

#[test]
fn an_entry_writes_each_counter_once_and_one_time_key_for_each_session() {
    for (level, time_keys) in [(4, 20), (COMMAND_LEVEL, 2)] {
        let mut store = store_at(level);
        let batch = entry(&store, (1..=20).map(|number| (number % 2, number.into(), create(number))));
        let writes = apply(&store.view, &mut store.caches, &[batch]).unwrap().writes;
        let count = |family, tag| writes.iter().filter(|(of, key, _)| *of == family && key[0] == tag).count();
        assert_eq!([count(Family::Requests, b'a'), count(Family::Requests, b't')], [20, time_keys]);
        assert_eq!([count(Family::Catalogue, b'a'), count(Family::Catalogue, b'c')], [20, 1]);
    }
}

/// Sequence numbers repeat, arrive out of order and jump. One store changes its kind of time key on the way.
#[test]
fn retries_get_the_same_answers_with_either_kind_of_time_key_and_nothing_is_left_behind() {
    let mut state = alert_synth::test_seed();
    let mut below = move |limit: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) % limit
    };
    let mut stores = [store_at(4), store_at(COMMAND_LEVEL), store_at(4)];
    let mut next = [1_u64; 3];
    for step in 0..300 {
        let requests = Vec::from_iter((0..below(12)).map(|_| {
            let session = below(3);
            next[session as usize] += if below(40) == 0 { limits::REQUESTS_PER_SESSION / 2 } else { 1 };
            (session as u8, next[session as usize].saturating_sub(below(8)).max(1), Command::Tick)
        }));
        let pause_ms = [0, 1, limits::REQUEST_TTL_MS / 3][below(3) as usize];
        let answers = stores.each_mut().map(|store| {
            store.now_ms += pause_ms;
            store.apply(&[entry(store, requests.clone())])
        });
        assert!(answers.iter().all(|it| *it == answers[0]), "step {step}");
        if step == 150 {
            stores[2].apply(&[stores[2].proposal(None, None, Command::Enable { level: COMMAND_LEVEL })]);
        }
    }
    for mut store in stores {
        assert_eq!(store.meta().state_hash, full_hash(&store.view).unwrap());
        for pause_ms in [limits::REQUEST_TTL_MS + 1, 0, 0, limits::REQUEST_SESSION_TTL_MS + 1] {
            store.now_ms += pause_ms;
            store.apply(&[entry(&store, [])]);
        }
        assert_eq!(store.view.entries(Family::Requests).count(), 0);
    }
}
