//! A restore that is made on purpose: later decisions, rebooted machines, token keys and drills.

use std::net::TcpListener;

use alert_harness::states;

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_to_an_earlier_time_keeps_every_later_decision_limit_and_hit() {
    let site = Site::new(1).start_with_store().await;
    let (node, desk) = (site.node(1), Desk::new(&site.cluster));
    let run = |role, line: &str| {
        let ran = desk.run(role, &Vec::from_iter(line.split(' ')));
        assert!([0, 5].contains(&ran.code), "{ran:?}");
        ran
    };
    let sync = |surnames: &[&str]| {
        let header = "Reference,Owner country,Category,Action,Contact phone,Surname,Forenames,Date of birth\n";
        let row = |(number, surname)| {
            format!("L/{number},GB,locate,locate-and-report,+44 20 7946 0100,{surname},Ines,196{number}-05-17\n")
        };
        let file =
            desk.file("list.csv", &(header.to_owned() + &String::from_iter(surnames.iter().enumerate().map(row))));
        run("bureau", &format!("sync --source UK-LIST {file}"))
    };
    let id_of = |number: u8| {
        let found = run("bureau", &format!("-o json get --reference L/{number}")).json();
        found["record"]["info"]["id"].as_str().unwrap().to_owned()
    };
    let ask = |surname, number: u8| {
        let (name, born) = (format!("Ines {surname}"), format!("196{number}-05-17"));
        desk.run("search", &["-o", "json", "search", "person", &name, "--born", &born, "--read-level", "linearizable"])
    };
    let finds = |surname, number| ask(surname, number).data.contains("alertId");
    let place = node.config().unwrap().node.data_centre;

    sync(&["Abernault", "Birchenall"]);
    run("policy", &format!("site max-age {place} 24h --yes"));
    let max_age_s = || run("policy", "-o json site list").json()["sites"][0]["maxAgeS"].as_u64().unwrap_or(0);
    assert_eq!(max_age_s(), 24 * 3600);
    site.shipped().await;
    let before = now().to_string();
    site.shipped().await;
    let later_list = ["Abernault", "Imberlow", "Pargetter"];
    sync(&later_list);
    let [revoked, changed, blocked] = [0, 1, 2].map(id_of);
    run("bureau", &format!("restrict {blocked} --kind blocked --requested-by Court --decision Order-17"));
    run("policy", &format!("site max-age {place} off --yes"));
    run("policy", "rules limit 5 --yes");
    let search_id = ask("Abernault", 0).json()["searchId"].as_str().unwrap().to_owned();
    let report = "--version 1 --outcome confirmed --city Dover --contact Lane-4 --phone +441304960100";
    run("search", &format!("hit report {revoked} {report} --search-id {search_id}"));
    run("bureau", &format!("cancel {revoked} --reason revoked --yes"));
    let hits = || run("search", "-o json hit list").json()["hits"].take();
    let (reported, limit) = (hits(), run("policy", "rules limit").data);
    site.shipped().await;
    node.kill().unwrap();
    node.wipe().unwrap();

    let (went_back, cancelled) = (format!("content again:\n  {changed}"), format!("are cancelled:\n  {blocked}"));
    site.restore(&node, &["--until", &before]).shows(&[&went_back, &cancelled]);
    site.found_after_start(&node).await;
    run("operator", "cluster accept-loss --yes");
    assert!(finds("Birchenall", 1) && !finds("Imberlow", 1) && !finds("Abernault", 0));
    assert!(ask("Imberlow", 1).data.contains("UK-LIST"), "the source is a gap");
    assert!(reported.as_array().unwrap().len() == 1 && hits() == reported, "{reported}");
    assert!(limit.contains('5') && run("policy", "rules limit").data == limit, "{limit}");
    assert_eq!(max_age_s(), 0);
    sync(&later_list);
    assert!(finds("Imberlow", 1) && !finds("Pargetter", 2));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_across_a_key_rotation_reopens_only_what_is_named_and_outlasts_a_reboot() {
    let site = Site::new(3).start_with_store().await;
    let (node, ids, desk) = (site.node(1), [site.put(1).await, site.put(2).await], Desk::new(&site.cluster));
    states::agree(&site.cluster, "FR").await.unwrap();
    let page = async |page_token| {
        bureau(&site.cluster)
            .with_deadline(LIMIT)
            .list(pb::ListRequest { page_size: 1, page_token, ..Default::default() })
            .await
    };
    let token = page(Vec::new()).await.unwrap().next_page_token;
    site.shipped().await;
    let before = now().to_string();
    site.shipped().await;

    let (file, new_key) = (node.config().unwrap().tls.token_key.unwrap(), "7".repeat(64));
    let both = format!("{new_key}\n{}", fs::read_to_string(&file).unwrap());
    fs::write(&file, &both).unwrap();
    for node in site.cluster.nodes() {
        node.wait_for_log("the token key changed").await.unwrap();
    }
    assert_eq!(page(token.clone()).await.unwrap().records.len(), 1);
    fs::write(&file, &new_key).unwrap();
    until("the retirement", async || page(token.clone()).await.is_err_and(|it| it.code == "TOKEN_INVALID")).await;

    site.put(3).await;
    futures::future::join_all(ids.iter().map(|id| site.cancel(id))).await;
    desk.run("policy", &["agreement", "end", "agreement-fr", "--yes"]).shows(&["ended"]);
    assert_eq!(site.operator(&["cluster", "revoke", "--serial", "abc123", "--yes"]).code, 0);
    site.operator(&["cluster", "may-stop", "node2"]).shows(&["node2 may stop"]);
    site.shipped().await;
    node.kill().unwrap();
    let refused = site.restore(&node, &["--until", &before]);
    assert!(
        ["problems", "not empty", "may be forged", "stop every node"].iter().all(|it| refused.talk.contains(it)),
        "{refused:?}"
    );

    site.cluster.kill_all().unwrap();
    node.wipe().unwrap();
    fs::write(&file, &both).unwrap();
    assert_refused(site.restore(&node, &["--until", &before, "--reopen", "typo"]), "names no later change");
    assert_refused(site.restore(&node, &["--reopen", "cancellations"]), "pass --until or --backup");
    let restored = site.restore(&node, &["--until", &before, "--reopen", &ids[1]]);
    assert!(
        !restored.shows(&["agreements agreement-fr", "revocations abc123", "1 x create"]).data.contains("incomplete")
    );
    assert_eq!(site.found_after_start(&node).await, [2]);
    let address = node.client_address().unwrap();
    desk.run("policy", &["agreement", "list", "--node", &address]).shows(&["ended"]);
    site.operator(&["cluster", "revocations", "--node", &address]).shows(&["abc123"]);

    until("the new epoch", async || !site.later_positions().is_empty()).await;
    node.kill().unwrap();
    [2, 3].into_iter().for_each(|id| site.node(id).start().unwrap());
    for id in [2, 3] {
        until_not_ready(&site.node(id), "restored or recovered elsewhere").await;
    }
    assert_eq!(site.found_after_start(&node).await, [2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_recovery_repeats_the_writes_that_only_the_store_has() {
    let site = Site::new(3).start_with_store().await;
    let (survivor, cancelled, _) = (site.node(3), site.put(1).await, site.put(2).await);
    site.cluster.wait_same_state().await.unwrap();
    survivor.kill().unwrap();
    site.cancel(&cancelled).await;
    site.put(3).await;
    site.shipped().await;
    site.cluster.kill_all().unwrap();
    assert_refused(alertd(&survivor, &["recover", "--yes"]), "pass --identity");
    let recover = ["recover", "--yes", "--identity", &site.path("key")];
    assert_refused(alertd(&survivor, &[&recover[..], &["--reopen", "typo"]].concat()), "names no later change");
    assert!(!alertd(&survivor, &recover).shows(&[&cancelled, "x create"]).data.contains("CHECK"));
    assert_eq!(site.found_after_start(&survivor).await, [2, 3]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drill_connects_to_no_source_or_listed_member_and_says_what_it_is() {
    let site = Site::new(1).start_with_store().await;
    let (copy, outside) = (site.new_node(), TcpListener::bind("127.0.0.1:0").unwrap());
    let address = outside.local_addr().unwrap().to_string();
    states::put_live_sources(&site.cluster, vec![states::live_source("NL-LIVE", "NL", vec![address.clone()])])
        .await
        .unwrap();
    site.shipped().await;
    let partner = states::netherlands().nodes(1).write().unwrap();
    let tls = states::certificates(&site.cluster, &partner, "NL-LIVE").unwrap();
    copy.configure(|it| {
        (it.cluster.initial_members, it.tls.live_sources) = (vec![address, it.raft_address()], Some(vec![tls]))
    })
    .unwrap();
    site.restore(&copy, &["--drill"]).shows(&["restored"]);
    site.found_after_start(&copy).await;
    site.operator(&["status", "--node", &copy.client_address().unwrap()]).shows(&["drill copy"]);
    assert!(!site.verdict_at(&copy, 1).await.is_complete());
    outside.set_nonblocking(true).unwrap();
    assert!(outside.accept().is_err());
}
