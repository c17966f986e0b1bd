//! The console while something between it and the data is broken.

use alert_harness::{
    process::{Links, LocalCluster},
    stand_ins::{CSV, PARTNER, PASSPORT, StandIns},
    states,
};
use alert_synth::known;
use tokio::{io::copy_bidirectional, net::TcpListener, net::TcpStream};

use super::{
    Console,
    browser::Browser,
    officer::{create_wanted, search, verdict},
    start,
};
use crate::{
    changed_answers::until_enabled,
    desk::Desk,
    stage::{bureau, form_when_serving, three},
};

#[tokio::test(flavor = "multi_thread")]
async fn a_site_that_is_cut_off_gives_no_negative_result_and_no_all_clear() {
    let Some(mut browser) = Browser::start("the console in a partition") else { return };
    let cluster = three().data_centres(&["lon", "man", "edi"]).write().unwrap();
    let links = Links::of(&cluster).await.unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    until_enabled(&cluster).await;
    create_wanted(&bureau(&cluster)).await;
    let (desk, address) = (Desk::new(&cluster), cluster.node(3).unwrap().client_address().unwrap());
    let officer = Console::spawn(desk.command("search", &["console", "--node", &address, "--deadline", "2s"]));
    browser.open(&officer.url);
    search(&mut browser, &[("document", "507741268")]);
    browser.click(".candidate button");
    browser.fill(&[("outcome", "confirmed"), ("place", "Leith")]);
    browser.click("#send");
    browser.shows(&["Hit reported"]);

    links.part_from_nodes(3);
    browser.shows(&["Notices cannot be checked"]);
    browser.inspect("notices-cut-off");
    search(&mut browser, &[("document", "ZX9999999")]);
    assert_eq!(verdict(&mut browser)[0], "Not searched");
    browser.click("nav a[href=hits]");
    browser.shows(&["The hits could not be listed"]);

    let operator = Console::start(&desk, "operator");
    browser.open(&operator.url);
    browser.shows(&["attention", "Not ready", "BROKEN"]);
    browser.inspect("cluster-partition");
    links.heal();
    browser.shows(&["Every node is ready"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forwarded_port_works_and_a_page_says_when_its_tunnel_is_gone() {
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let console = Console::start(&Desk::new(&cluster), "operator");
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (local, remote) = (listener.local_addr().unwrap().to_string(), console.host().to_owned());
    let Some(mut browser) = Browser::behind_tunnel("the console behind a tunnel", &remote, &local) else { return };
    let tunnel = tokio::spawn(async move {
        let mut connections = tokio::task::JoinSet::new();
        while let Ok((mut near, _)) = listener.accept().await {
            let mut far = TcpStream::connect(&remote).await.unwrap();
            connections.spawn(async move { copy_bidirectional(&mut near, &mut far).await });
        }
    });
    browser.open(&console.url);
    browser.shows(&["Every node is ready"]);
    browser.click("nav a[href=sources]");
    browser.click("nav a[href=cluster]");
    tunnel.abort();
    browser.shows(&["The console does not respond"]);
    assert!(!browser.text().contains("Every node is ready"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_live_source_that_hangs_is_named_beside_the_other_candidates() {
    let Some(mut browser) = Browser::start("the console with live sources") else { return };
    let home = start(LocalCluster::builder().nodes(1)).await;
    let stand_ins = StandIns::start().await.unwrap();
    stand_ins.connect(&home).await.unwrap();
    let console = Console::start(&Desk::new(&home), "search");
    browser.open(&console.url);
    stand_ins.partner.node(1).unwrap().pause().unwrap();
    search(&mut browser, &[("document", PASSPORT)]);
    assert_eq!(verdict(&mut browser)[0], "Not fully searched");
    browser.shows(&[PARTNER, CSV]);
    browser.inspect("live-source-hangs");
    search(&mut browser, &[("document", "NOBODY123")]);
    assert!(verdict(&mut browser)[0] == "Not fully searched" && !browser.text().contains("No hit"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hit_on_a_followed_source_says_that_its_owner_lacks_it() {
    let Some(mut browser) = Browser::start("the console with a followed source") else { return };
    let home = start(LocalCluster::builder().nodes(1).partners(&["NL"])).await;
    let abroad = start(states::netherlands().nodes(1)).await;
    states::agree(&home, "NL").await.unwrap();
    states::agree(&abroad, "GB").await.unwrap();
    bureau(&abroad).create_alert(states::owned_by(&abroad, known::wanted_holder().alert)).await.unwrap();
    states::follow(&home, &abroad, states::addresses(&abroad).unwrap()).await.unwrap();
    let console = Console::start(&Desk::new(&home), "search");
    browser.open(&console.url);
    browser.click("nav a[href=sources]");
    browser.shows(&[&states::source_of("NL"), "up to date"]);
    abroad.node(1).unwrap().kill().unwrap();

    search(&mut browser, &[("document", "507741268")]);
    browser.click(".candidate button");
    browser.fill(&[("outcome", "confirmed"), ("place", "Harwich")]);
    browser.click("#send");
    browser.shows(&["Stored here, but not yet with the owner"]);
    assert!(!browser.text().contains("Hit reported"));
    browser.inspect("not-delivered");
    browser.click("nav a[href=hits]");
    browser.shows(&["Not delivered"]);
}

#[test]
fn a_console_without_a_node_offers_no_menu() {
    let Some(mut browser) = Browser::start("the console without nodes") else { return };
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let console = Console::start(&Desk::new(&cluster), "search");
    browser.open(&console.url);
    browser.shows(&["No node responds"]);
    assert_eq!(browser.eval("document.querySelectorAll('nav a').length"), 0);
}
