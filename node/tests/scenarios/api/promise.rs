//! The one-second guarantee: no node serves a cancelled or suspended alert one second after the acknowledgement, even
//! if the node was partitioned at that moment.

use std::{
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_api::{Api, ApiOptions};
use alert_core::{
    alert::{
        AlertId, Role,
        attachment::{hash_of, hash_text},
        time::from_ms,
    },
    pb,
    state::command::Command,
};
use alert_runtime::seam::Lane;
use futures::StreamExt;
use prost::Message;
use tokio::time::{Instant, sleep, timeout};

use super::{
    agreement_with_photos, caller,
    cluster::{Cluster, LEARNER, PHOTO, answered, call, messages, run, stream},
    code, context, nca, partner, refusal_code, search, under,
};
use crate::raft::world;

const PROMISE: Duration = Duration::from_secs(1);
const AGREEMENT: &str = "fr-1";
const LEADER: u64 = 1;
const FOLLOWER: u64 = 3;
const NODES: [u64; 4] = [1, 2, FOLLOWER, LEARNER];

/// Who asks, and how; partners first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd)]
enum Asked {
    PartnerSearches,
    PartnerSearchesForMany,
    PartnerSearchesWithSession,
    PartnerGets,
    PartnerFetchesPhoto,
    PartnerExports,
    PartnerWatches,
    NationalSearches,
    NationalSearchesForMany,
    NationalSearchesWithSession,
    NationalGets,
    NationalGetsWhatIsLinked,
    NationalFetchesPhoto,
    NationalLooksBack,
    NationalLists,
    NationalListsWhateverItsAge,
    OwnerReviews,
}

use Asked::*;

const EVERY_WAY: [Asked; 17] = [
    PartnerSearches,
    PartnerSearchesForMany,
    PartnerSearchesWithSession,
    PartnerGets,
    PartnerFetchesPhoto,
    PartnerExports,
    PartnerWatches,
    NationalSearches,
    NationalSearchesForMany,
    NationalSearchesWithSession,
    NationalGets,
    NationalGetsWhatIsLinked,
    NationalFetchesPhoto,
    NationalLooksBack,
    NationalLists,
    NationalListsWhateverItsAge,
    OwnerReviews,
];

impl Asked {
    fn is_partner(self) -> bool {
        self <= PartnerWatches
    }

    /// At a level that needs a quorum, named in so many words.
    fn insists(self) -> bool {
        matches!(self, NationalLists | NationalListsWhateverItsAge)
    }
}

/// One answer: when it left the node, and whether it shows the alert. A partner's answer counts too: under a suspended
/// agreement there is none.
#[derive(Debug, Clone, Copy)]
struct Seen {
    at: Instant,
    asked: Asked,
    shows: bool,
}

/// What callers hold from before: the alerts' ids, a session's token, and a partner's cursor of the feed.
#[derive(Debug, Clone)]
struct Begun {
    id: String,
    linked: String,
    token: Vec<u8>,
    foreign_token: Vec<u8>,
    cursor: Vec<u8>,
}

/// Asks `api` once. `None`: refused.
async fn ask(api: &Api, asked: Asked, begun: &Begun) -> Option<bool> {
    let Begun { id, linked, token, foreign_token, cursor } = begun.clone();
    let (who, why) =
        if asked.is_partner() { (partner(), under(AGREEMENT)) } else { (caller(Role::Search, "met"), context()) };
    let at = |level: pb::ReadLevel| Some(pb::ReadOptions { level: level as i32, ..Default::default() });
    let within = |seconds| {
        let bound = Some(prost_types::Duration { seconds, nanos: 0 });
        at(pb::ReadLevel::Bounded).map(|read| pb::ReadOptions { bound, ..read })
    };
    let read = match asked {
        PartnerSearchesWithSession => {
            at(pb::ReadLevel::Session).map(|read| pb::ReadOptions { token: foreign_token, ..read })
        }
        NationalSearchesWithSession => at(pb::ReadLevel::Session).map(|read| pb::ReadOptions { token, ..read }),
        NationalLists => within(1),
        NationalListsWhateverItsAge => within(3600),
        _ => None,
    };
    let shows = |sources: &[pb::SourceAnswer]| sources.iter().any(|source| !source.candidates.is_empty());
    let names = |records: &[pb::AlertRecord]| records.iter().any(|one| one.info.as_ref().unwrap().id == id);
    match asked {
        PartnerSearches | PartnerSearchesWithSession | NationalSearches | NationalSearchesWithSession => {
            let search = pb::SearchRequest { read, ..search(why) };
            Some(shows(&answered(api.call(call(who, search)).await).ok()?.sources))
        }
        PartnerSearchesForMany | NationalSearchesForMany => {
            let queries = vec![pb::KeyedQuery { key: "one of many".into(), query: search(None).query }];
            let batch = pb::SearchBatchRequest { context: why, queries, read, ..Default::default() };
            let mut answers = answered(api.call(messages(who, &[batch])).await).ok()?;
            Some(shows(&answers.next().await?.ok()?.answers[0].sources))
        }
        PartnerGets | NationalGets => {
            let get = pb::GetRequest { context: why, alert_id: id, ..Default::default() };
            answered(api.call(call(who, get)).await).ok().map(|_| true)
        }
        NationalGetsWhatIsLinked => {
            let get = pb::GetRequest { context: why, alert_id: linked, with_links: true, ..Default::default() };
            Some(!answered(api.call(call(who, get)).await).ok()?.links.is_empty())
        }
        PartnerFetchesPhoto | NationalFetchesPhoto => {
            let content_hash = hash_text(&hash_of(PHOTO));
            let fetch = pb::GetAttachmentRequest { context: why, alert_id: id, content_hash, ..Default::default() };
            let parts = answered(api.call(call(who, fetch)).await).ok()?;
            let parts: Vec<_> = parts.collect().await;
            parts.iter().any(|part| part.as_ref().is_ok_and(|part| part.chunk == PHOTO)).then_some(true)
        }
        NationalLooksBack => {
            let history = pb::HistoryRequest { context: why, alert_id: id, ..Default::default() };
            Some(!answered(api.call(call(who, history)).await).ok()?.entries.is_empty())
        }
        NationalLists | NationalListsWhateverItsAge => {
            let list = pb::ListRequest { context: why, read, ..Default::default() };
            Some(names(&answered(api.call(call(who, list)).await).ok()?.records))
        }
        OwnerReviews => {
            let before = Some(prost_types::Timestamp { seconds: 4_000_000_000, nanos: 0 });
            let due = pb::DueForReviewRequest { context: why, before, ..Default::default() };
            Some(names(&answered(api.call(call(nca(), due)).await).ok()?.records))
        }
        PartnerExports => {
            let export = pb::ExportRequest { context: why, ..Default::default() };
            let mut pages = answered(api.call(call(who, export)).await).ok()?;
            Some(names(&pages.next().await?.ok()?.records))
        }
        PartnerWatches => {
            let watch = pb::WatchRequest { context: why, cursor, ..Default::default() };
            let mut said = answered(api.call(stream(who, watch)).await).ok()?;
            let message = timeout(Duration::from_secs(5), said.next()).await.ok()??.ok()?;
            let pb::watch_response::Item::Events(events) = message.item? else { return None };
            let upserts = |event: &pb::FeedEvent| matches!(event.change, Some(pb::feed_event::Change::Upsert(_)));
            Some(events.events.iter().any(|event| upserts(event) && event.alert_id == id))
        }
    }
}

/// What is ended at the node's worst moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Ended {
    /// The alert is cancelled.
    Alert,
    /// The alert is suspended, here and at the partner's.
    Effect,
    /// The agreement is suspended.
    Agreement,
}

impl Ended {
    fn command(self, id: AlertId, now_ms: u64) -> Command {
        match self {
            Ended::Alert => Command::Cancel { id, expected_version: 0, reason: "executed".into(), by: "desk".into() },
            Ended::Effect => Command::Restrict {
                id,
                expected_version: 0,
                restriction: pb::Restriction {
                    kind: pb::RestrictionKind::Suspended as i32,
                    territories: ["GB", "FR"].map(|code| pb::Party { code: code.into() }).into(),
                    requested_by: "desk".into(),
                    from: Some(from_ms(now_ms)),
                    until: Some(from_ms(now_ms + 86_400_000)),
                    ..Default::default()
                }
                .encode_to_vec(),
            },
            Ended::Agreement => Command::SetAgreementState {
                id: AGREEMENT.into(),
                state: pb::AgreementState::Suspended as i32,
                purge_proof: None,
            },
        }
    }

    /// Whether this way of asking may no longer show the alert. Its owner goes on seeing what is suspended.
    fn ends(self, asked: Asked) -> bool {
        match self {
            Ended::Alert => true,
            Ended::Effect => asked != OwnerReviews,
            Ended::Agreement => asked.is_partner(),
        }
    }
}

/// Four nodes with the alert, another that is linked to it, and its photo; and what callers hold.
async fn stage(options: ApiOptions) -> (Cluster, AlertId, Begun) {
    let mut world = world::World::new();
    world.api = options;
    let cluster = Cluster::with_learner(world.formed(3).await).await;
    cluster.put_agreement(&agreement_with_photos(AGREEMENT)).await;
    let export = pb::ExportRequest { context: under(AGREEMENT), ..Default::default() };
    let mut pages = answered(cluster.api(LEADER).call(call(partner(), export)).await).unwrap();
    let page = pages.next().await.unwrap().unwrap();

    let (id, _) = cluster.create_with_photo(1).await;
    let linked = cluster.create(2).await;
    let link = pb::Link {
        alert_a: id.to_string(),
        alert_b: linked.to_string(),
        kind: code("link-kind", "same-case"),
        ..Default::default()
    };
    cluster.run(Command::Link { id: AlertId::from_bytes([9; 16]), link: link.encode_to_vec() }).await;
    let officer = caller(Role::Search, "met");
    let searched = answered(cluster.api(LEADER).call(call(officer, search(context()))).await).unwrap();
    let begun = Begun {
        id: id.to_string(),
        linked: linked.to_string(),
        token: searched.answer.unwrap().token,
        foreign_token: page.answer.unwrap().token,
        cursor: page.feed_cursor,
    };
    sleep(Duration::from_millis(700)).await;
    (cluster, id, begun)
}

/// Cuts `cut_off` off `cut_after` after the change was sent, asks it all the time in every way, and gives back the time of
/// the acknowledgement and all answers.
async fn story(ended: Ended, cut_off: u64, cut_after: Duration, options: ApiOptions) -> (Instant, Vec<Seen>) {
    let (cluster, id, begun) = stage(options).await;
    let seen: Arc<Mutex<Vec<Seen>>> = Arc::default();
    let asking: Vec<_> = EVERY_WAY
        .into_iter()
        .enumerate()
        .map(|(position, asked)| {
            let (api, seen, begun) = (cluster.api(cut_off), seen.clone(), begun.clone());
            tokio::spawn(async move {
                sleep(Duration::from_millis(position as u64)).await;
                loop {
                    if let Some(shows) = ask(&api, asked, &begun).await {
                        seen.lock().unwrap().push(Seen { at: Instant::now(), asked, shows });
                    }
                    sleep(Duration::from_millis(17)).await;
                }
            })
        })
        .collect();
    sleep(Duration::from_millis(300)).await;

    let others = NODES.into_iter().filter(|node| *node != cut_off);
    let command = ended.command(id, cluster.world.host(LEADER).clock.wall_ms());
    let cut = async {
        sleep(cut_after).await;
        others.clone().for_each(|other| cluster.world.pipes.cut(cut_off, other));
    };
    let acknowledged = async {
        // A leader that is cut off may have made the change without hearing of it: then it is refused as made already.
        drop(run(&cluster.alive, command).await);
        Instant::now()
    };
    let ((), acknowledged) = tokio::join!(cut, acknowledged);
    sleep(Duration::from_secs(4)).await;
    for asking in asking {
        asking.abort();
    }
    // The others went on serving, and what they serve is right.
    for other in others {
        let shown = ask(&cluster.api(other), NationalSearches, &begun).await;
        assert_eq!(shown, Some(ended == Ended::Agreement), "node {other}");
        let partner = ask(&cluster.api(other), PartnerSearches, &begun).await;
        assert_eq!(partner, (ended != Ended::Agreement).then_some(false), "node {other}");
    }
    let seen = seen.lock().unwrap().clone();
    (acknowledged, seen)
}

/// The moments of the cut, relative to when the change was sent. On virtual time an entry takes no time to replicate, so
/// these lie before it, at it, and after.
const CUTS: [(u64, u64); 12] = [
    (FOLLOWER, 0),
    (FOLLOWER, 1),
    (FOLLOWER, 2),
    (FOLLOWER, 5),
    (FOLLOWER, 40),
    (FOLLOWER, 333),
    (LEARNER, 0),
    (LEARNER, 2),
    (LEARNER, 40),
    (LEADER, 0),
    (LEADER, 2),
    (LEADER, 40),
];

/// Nothing that was ended is shown a second after the acknowledgement.
async fn nobody_sees_it_a_second_later(ended: Ended) {
    for (cut_off, cut_ms) in CUTS {
        let story = story(ended, cut_off, Duration::from_millis(cut_ms), ApiOptions::default()).await;
        let (acknowledged, seen) = story;
        for asked in EVERY_WAY.into_iter().filter(|asked| ended.ends(*asked)) {
            let of_it = seen.iter().filter(|seen| seen.asked == asked);
            assert!(of_it.clone().any(|seen| seen.shows && seen.at < acknowledged), "{asked:?} saw it before");
            let late: Vec<_> = of_it.filter(|seen| seen.shows && seen.at > acknowledged + PROMISE).collect();
            assert!(
                late.is_empty(),
                "node {cut_off} cut after {cut_ms} ms: {asked:?} {:?} late",
                late[0].at - acknowledged
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_alert_is_shown_nowhere_a_second_later_not_by_a_node_cut_off_at_that_moment() {
    nobody_sees_it_a_second_later(Ended::Alert).await;
}

#[tokio::test(start_paused = true)]
async fn a_suspended_alert_is_shown_nowhere_a_second_later_not_by_a_node_cut_off_at_that_moment() {
    nobody_sees_it_a_second_later(Ended::Effect).await;
}

#[tokio::test(start_paused = true)]
async fn a_suspended_agreement_serves_nobody_a_second_later_not_at_a_node_cut_off_at_that_moment() {
    // By policy the national callers go on with what is there.
    let options = ApiOptions { local_without_quorum: true, ..ApiOptions::default() };
    for (cut_off, cut_ms) in CUTS {
        let (acknowledged, seen) = story(Ended::Agreement, cut_off, Duration::from_millis(cut_ms), options).await;
        let told = format!("node {cut_off} cut after {cut_ms} ms");
        for asked in EVERY_WAY {
            let of_it = seen.iter().filter(|seen| seen.asked == asked);
            assert!(of_it.clone().any(|seen| seen.shows && seen.at < acknowledged), "{asked:?} was served before");
            let late = of_it.clone().filter(|seen| seen.at > acknowledged + PROMISE).count();
            if asked.is_partner() {
                assert_eq!(late, 0, "{told}: {asked:?}");
            } else if asked.insists() {
                // Who asks for such a level gets it or is refused: here nothing after a second without the others.
                let since = acknowledged + Duration::from_millis(cut_ms) + PROMISE;
                assert_eq!(of_it.filter(|seen| seen.at > since).count(), 0, "{told}: {asked:?}");
            } else {
                assert!(late > 50, "{told}: {asked:?}: the border goes on");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_session_goes_on_without_a_quorum_by_policy_alone_and_says_so() {
    for allowed in [false, true] {
        let (cluster, _, begun) = stage(ApiOptions { local_without_quorum: allowed, ..ApiOptions::default() }).await;
        let node = cluster.api(FOLLOWER);
        let (level, token) = (pb::ReadLevel::Session as i32, begun.token);
        let asked = pb::SearchRequest {
            read: Some(pb::ReadOptions { level, token, ..Default::default() }),
            ..search(context())
        };
        [1, 2, LEARNER].into_iter().for_each(|other| cluster.world.pipes.cut(FOLLOWER, other));
        sleep(Duration::from_secs(2)).await;
        let answer = answered(node.call(call(caller(Role::Search, "met"), asked.clone())).await);
        if allowed {
            let told = answer.unwrap().answer.unwrap();
            assert_eq!((told.level(), told.without_quorum), (pb::ReadLevel::Session, true));
            let staleness = told.staleness_bound.unwrap();
            assert!((2..4).contains(&staleness.seconds), "{staleness:?}");
        } else {
            assert_eq!(refusal_code(answer.map(tonic::Response::new)), "NO_QUORUM");
        }
        let foreign = pb::SearchRequest { context: under(AGREEMENT), ..asked };
        assert_ne!(refusal_code(node.call(call(partner(), foreign)).await), "");
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_a_national_answer_says_that_it_is_local() {
    let mut world = world::World::new();
    world.api.local_without_quorum = true;
    let cluster = Cluster::over(world.formed(3).await, 1..=3);
    cluster.create(1).await;
    sleep(Duration::from_millis(500)).await;
    for other in [1, 2] {
        cluster.world.pipes.cut(FOLLOWER, other);
    }
    sleep(Duration::from_secs(2)).await;
    let officer = caller(Role::Search, "met");
    let answer = answered(cluster.api(FOLLOWER).call(call(officer, search(context()))).await).unwrap();
    assert_eq!(answer.sources[0].candidates.len(), 1);
    let told = answer.answer.unwrap();
    assert_eq!((told.level(), told.without_quorum, told.staleness_bound), (pb::ReadLevel::Local, true, None));
    // From when it is, the answer of the source says: two seconds ago, and no later.
    let as_of = alert_core::alert::time::to_ms(&answer.sources[0].as_of.unwrap()).unwrap();
    let now = cluster.world.host(FOLLOWER).clock.wall_ms();
    assert!((1900..3000).contains(&(now - as_of)), "{} ms", now - as_of);
    let foreign = call(partner(), search(under(AGREEMENT)));
    assert_eq!(refusal_code(cluster.api(FOLLOWER).call(foreign).await), "NO_QUORUM");
}

/// Searches whose work takes 1.5 s. Returns whether each shows the alert, or `None` if it failed.
async fn slow_searches(cluster: &Cluster, begun: &Begun, meanwhile: impl Future) -> [Option<bool>; 2] {
    let api = cluster.api(FOLLOWER);
    cluster.world.hold(FOLLOWER, Lane::Read);
    let (national, foreign, ()) =
        tokio::join!(ask(&api, NationalSearchesForMany, begun), ask(&api, PartnerSearchesForMany, begun), async {
            sleep(Duration::from_millis(100)).await;
            meanwhile.await;
            sleep(Duration::from_millis(1400)).await;
            cluster.world.release(FOLLOWER, Lane::Read);
        });
    [national, foreign]
}

#[tokio::test(start_paused = true)]
async fn a_slow_search_succeeds_only_if_a_fresh_state_confirms_its_candidates() {
    for ended in [Some(Ended::Alert), Some(Ended::Effect), Some(Ended::Agreement), None] {
        let (cluster, id, begun) = stage(ApiOptions::default()).await;
        assert_eq!(slow_searches(&cluster, &begun, cluster.create(3)).await, [Some(true); 2]);
        let meanwhile = async {
            match ended {
                Some(ended) => {
                    cluster.run(ended.command(id, cluster.world.host(LEADER).clock.wall_ms())).await;
                }
                None => [1, 2, LEARNER].into_iter().for_each(|other| cluster.world.pipes.cut(FOLLOWER, other)),
            }
        };
        assert_eq!(slow_searches(&cluster, &begun, meanwhile).await, [None; 2], "{ended:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_search_whose_level_a_quorum_confirmed_is_complete_despite_a_later_gap_in_the_quorum() {
    let (cluster, ..) = stage(ApiOptions::default()).await;
    let (world, api, others) = (&cluster.world, cluster.api(FOLLOWER), [1, 2, LEARNER]);
    [Lane::Apply, Lane::Read].into_iter().for_each(|lane| world.hold(FOLLOWER, lane));
    world.write(LEADER, 7, 7).await.unwrap().unwrap();
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable as i32, ..Default::default() });
    let queries = vec![pb::KeyedQuery { key: "one".into(), query: search(None).query }];
    let batch = pb::SearchBatchRequest { context: context(), queries, read, ..Default::default() };
    let searched = async {
        let answers = answered(api.call(messages(caller(Role::Search, "met"), &[batch])).await);
        answers.unwrap().next().await.unwrap().unwrap()
    };
    let (searched, ()) = tokio::join!(searched, async {
        sleep(Duration::from_millis(100)).await;
        others.into_iter().for_each(|other| world.pipes.cut(FOLLOWER, other));
        world.until("the quorum is lost", |world| world.node(FOLLOWER).pump().without_quorum()).await;
        world.release(FOLLOWER, Lane::Apply);
        sleep(Duration::from_millis(100)).await;
        others.into_iter().for_each(|other| world.pipes.heal(FOLLOWER, other));
        world.until("it is back", |world| !world.node(FOLLOWER).pump().without_quorum()).await;
        world.release(FOLLOWER, Lane::Read);
    });
    assert_eq!(searched.answers[0].sources[0].candidates.len(), 1);
    assert!(!searched.answer.unwrap().without_quorum);
}
