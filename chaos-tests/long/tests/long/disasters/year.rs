//! `make year`: 400 days on stepped clocks and small audit disks, without an operator.

use std::{collections::BTreeMap, time::SystemTime};

use alert_cluster_config::dev_ca::Holder;
use alert_core::alert::time::iso_text;
use alert_harness::process::FakeClock;
use futures::{StreamExt, stream};

use super::{archives::receipts, *};

const DAY: Duration = Duration::from_secs(86_400);
const AUDIT_DISK_MIB: u64 = 28;
const SEARCHES_PER_NODE_AND_DAY: u64 = 100;
/// Each day has a new alert that expires after this many days.
const ALERT_DAYS: u32 = 10;

/// The harness's certificates last a year.
fn issue_long_certificates(Site { cluster, .. }: &Site) {
    let (ca, not_after) = (cluster.ca().unwrap(), SystemTime::now() + 1000 * DAY);
    let issue = |name: &str, holder: Holder| {
        ca.issue(&Holder { not_after, ..holder }).unwrap().write(&cluster.directory().join("tls"), name).unwrap();
    };
    for id in 1..=3 {
        issue(&format!("node{id}"), cluster.node_holder(id).unwrap());
    }
    for name in ["operator", "bureau", "search", "auditor"] {
        issue(name, cluster.caller_holder(name).unwrap());
    }
}

fn kib(paths: &[String]) -> u64 {
    let total = String::from_utf8(Command::new("du").arg("-kc").args(paths).output().unwrap().stdout).unwrap();
    total.lines().last().unwrap().split('\t').next().unwrap().parse().unwrap()
}

/// Searches for an alert with a justification that compresses badly.
async fn search_at(client: &AlertClient, alert: u64, seed: u64) -> pb::SearchResponse {
    let mut noise = [0; 750];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut noise);
    let context = Some(pb::CallContext { justification: data_encoding::BASE64.encode(&noise), ..Default::default() });
    let request = pb::SearchRequest::new(alert_synth::query_for(&known::numbered("disaster", alert)).unwrap());
    client.search(pb::SearchRequest { context, ..request }).await.unwrap()
}

/// Each receipt of the ledger is in the answer or in a gap, and only the ids in `lost` have one.
fn check_answer(site: &Site, alert_id: &str, ledger: &BTreeMap<String, u64>, lost: &[u64]) {
    let ran = site.with_archive("auditor", &["audit", "who-saw", alert_id]);
    let (found, answer) = (receipts(&ran, if lost.is_empty() { 0 } else { 5 }), ran.json());
    let number =
        |value: &serde_json::Value| value.as_str().unwrap_or_else(|| panic!("{}", ran.talk)).parse::<u64>().unwrap();
    let gaps = Vec::from_iter(
        answer["missing"].as_array().unwrap().iter().map(|it| (number(&it["nodeId"]), number(&it["firstSequence"]))),
    );
    assert!(gaps.iter().map(|it| &it.0).eq(lost), "{}", ran.talk);
    let absent = Vec::from_iter(ledger.iter().filter(|(receipt, _)| !found.contains(*receipt)));
    for (receipt, node_id) in &absent {
        let sequence: u64 = receipt.split('-').nth(1).unwrap().parse().unwrap();
        assert!(gaps.iter().any(|gap| gap.0 == **node_id && gap.1 <= sequence), "{receipt} is in no gap: {}", ran.talk);
    }
    assert!(found.iter().all(|it| it.starts_with("change-") || ledger.contains_key(it)));
    println!(
        "who-saw has {} of {} disclosures; the others are in {} gaps",
        ledger.len() - absent.len(),
        ledger.len(),
        gaps.len()
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a long drill that needs root and libfaketime: run `make year`"]
async fn a_compressed_year_passes() {
    let days: u64 = std::env::var("YEAR_DAYS").map_or(400, |it| it.parse().unwrap());
    let mut site = Site::new(3);
    site.section.interval_s = Some(4);
    issue_long_certificates(&site);
    let (_disks, nodes) = ([1, 2, 3].map(|id| site.give_audit_disk(id, AUDIT_DISK_MIB)), site.cluster.nodes());
    let clocks = Vec::from_iter(nodes.iter().map(|node| FakeClock::of(node).unwrap()));
    for node in &nodes {
        node.set_environment("ALERTD_REJOIN", "true");
        node.configure(|it| it.policy.time_step_max_s = 5 * DAY.as_secs()).unwrap();
    }
    let site = site.start_with_store().await;
    let (watched, writer) = (site.put(1).await, bureau(&site.cluster).with_deadline(LIMIT));
    let searcher = site.searcher().with_read_level(pb::ReadLevel::Linearizable);
    let searchers = Vec::from_iter(nodes.iter().map(|node| searcher.at_node(node.client_address().unwrap())));
    let backups = ["pieces", "backups", "log", "positions"].map(|it| site.path(&format!("store/{it}")));
    let data = Vec::from_iter(
        nodes.iter().flat_map(|it| it.directories().unwrap().into_iter().take(2)).map(|it| it.display().to_string()),
    );
    let (mut ledger, mut lost, mut sizes, mut pace) =
        (BTreeMap::new(), Vec::new(), Vec::new(), tokio::time::interval(Duration::from_secs(1)));
    pace.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    for day in 1..=days {
        pace.tick().await;
        clocks.iter().for_each(|clock| clock.set_offset((day * DAY.as_secs()) as i64).unwrap());
        let mut alert = known::numbered("disaster", 100 + day);
        alert.core.get_or_insert_default().requested_expiry =
            Some((SystemTime::now() + DAY * (day as u32 + ALERT_DAYS)).into());
        traffic::create(&writer, alert).await.unwrap();
        for (id, client) in (1..).zip(&searchers) {
            let searches =
                (0..SEARCHES_PER_NODE_AND_DAY).map(|number| search_at(client, 100 + day, day << 16 | number));
            assert!(stream::iter(searches).buffer_unordered(32).all(async |it| Verdict::from(&it).count() > 0).await);
            let answer = search_at(client, 1, day).await.answer.unwrap();
            ledger.insert(answer.receipt, site.cluster.status(id).await.unwrap().node_id);
        }
        sizes.push([kib(&backups), kib(&data)]);
        if day % (days / 4) == 0 {
            println!(
                "day {day}: backups and data {:?} KiB, archive {} KiB",
                sizes[sizes.len() - 1],
                kib(&[site.path("store/audit")])
            );
            match day / (days / 4) {
                1 => site.lose_disks(3, 2).await,
                2 => {
                    site.lose_disks(2, 3).await;
                    lost.push(2);
                }
                3 => site.lose_disks(1, 2).await,
                _ => {}
            }
            check_answer(&site, &watched, &ledger, &lost);
        }
    }
    assert_eq!(
        Verdict::from(&search_at(&searcher, 100 + days - 2 * u64::from(ALERT_DAYS), 0).await).count(),
        0,
        "it has expired"
    );
    // The state grows, because expired alerts keep their history. Without retention the sizes would more than double.
    let (early, late) = sizes.split_at(sizes.len() / 2);
    let peaks = [0, 1].map(|kind| [early, late].map(|half| half.iter().map(|it| it[kind]).max().unwrap()));
    println!("peak KiB of the backups and of the data, in each half: {peaks:?}");
    assert!(peaks.iter().all(|[early, late]| *late < 2 * early));
    let oldest =
        site.operator(&["backup", "list", &site.path("store"), "-o", "json"]).json()["backups"][0]["takenAt"].take();
    assert!(
        *oldest.as_str().unwrap() > *iso_text(now().as_millisecond() as u64 + (days - 20) * DAY.as_millis() as u64)
    );
    let logs = String::from_iter(nodes.iter().map(|node| fs::read_to_string(node.log_path()).unwrap()));
    println!("{} audit files left the disks", logs.matches("deleted an archived audit file").count());
    assert!(!logs.contains("the audit disk is full") && !logs.contains("nearly full"));
    until("every check to pass", async || site.operator(&["status"]).code == 0).await;

    site.put(2).await;
    for node in &nodes {
        node.terminate(LIMIT).await.unwrap();
        node.directories().unwrap()[..2].iter().for_each(|path| fs::remove_dir_all(path).unwrap());
    }
    site.restore(&nodes[0], &[]).shows(&["restored"]);
    site.cluster.start_all().unwrap();
    site.cluster.wait_all_ready().await.unwrap();
    check_answer(&site, &watched, &ledger, &lost);
    for alert in [1, 2, 100 + days] {
        assert!(site.verdict_at(&nodes[0], alert).await.count() > 0);
    }
}
