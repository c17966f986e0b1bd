//! What an auditor learns of a sync and of a screened list.

use alert_harness::process::LocalCluster;

use super::{Console, browser::Browser, start};
use crate::{
    changed_answers::until_enabled,
    desk::{Desk, Form},
};

const SURNAMES: [&str; 11] = [
    "Abrelow",
    "Brintcombe",
    "Caldervane",
    "Dunmarrow",
    "Eskwith",
    "Fenlacey",
    "Garrowby",
    "Hollinshaw",
    "Ivermoor",
    "Jastrow",
    "Kelbrack",
];

#[tokio::test(flavor = "multi_thread")]
async fn a_sync_has_its_counts_and_a_list_shows_the_traveller_sought() {
    let Some(mut browser) = Browser::start("the console's audit pages") else { return };
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let desk = Desk::new(&cluster);
    until_enabled(&cluster).await;
    let rows = SURNAMES.iter().enumerate().map(|(at, name)| format!("M/{at},missing,{name},Ilse,09/06/1979\n"));
    let list = format!(
        "Reference,Category,Surname,Forenames,Date of birth\n{}M/x,nonsense,Lorne,Ilse,\n",
        String::from_iter(rows)
    );
    let (file, phone) = (desk.file("list.csv", list), "Contact phone=+44 20 7946 0100");
    let synced = desk.run("bureau", &["sync", &file, "--source", "UK", "--set", phone, "--yes", "--officer", "loader"]);
    assert_eq!(synced.code, 5, "{synced:?}");

    let officer = Console::start(&desk, "search");
    browser.open(&officer.url);
    browser.click("nav a[href=sources]");
    browser.shows(&["1 incomplete source"]);
    let rows = String::from_iter(SURNAMES.map(|name| format!("{name},Maud,01/02/1990\n")));
    browser.click("nav a[href=screen]");
    browser
        .upload("files", &desk.file("flight.csv", format!("Who,Given names,Date of birth\n{rows}\"Lorne,A,\nB,C,\n")));
    browser.fill(&[("columns", "Who=Surname")]);
    browser.click("#screen");
    browser.shows(&["11 travellers read", "line 13: a quote is never closed", "lines that were not read: 2"]);
    browser.inspect("screen-unclosed");

    let auditor = Console::start(&desk, "auditor");
    browser.open(&auditor.url);
    browser.click("a[href$=requests]");
    browser.fill(&[("name", "Jastrow")]);
    browser.click("#find");
    browser.shows(&["1 sought of", "Jastrow"]);
    assert!(!browser.text().contains("Kelbrack"));
    browser.inspect("audit-list");
    browser.fill(&[("name", ""), ("by", "loader"), ("authority", "National Crime Agency")]);
    browser.click("#find");
    browser.shows(&["Alerts: 11 added", "a sync of UK: 12 entries, 1 rejected"]);
    browser.inspect("audit-sync");
    browser.click("button[name=alert]");
    browser.shows(&["Alert: UK M/", "change, version 1"]);
    let by_reference = desk.run("auditor", &["audit", "who-saw", "M/3"]).shows(&["Alert UK M/3"]);
    assert!(!by_reference.data.contains("M/0"), "{by_reference:?}");
    let id = desk.done("bureau", Form::Json, &["get", "--reference", "M/4"]).value(Form::Json, "/record/info/id", "");
    desk.done("bureau", Form::Table, &["cancel", &id, "--reason", "located", "--yes", "--officer", "loader"]);
    let file = desk
        .file("more.csv", "Reference,Category,Surname,Forenames,Date of birth\nM/20,missing,Lorne,Ilse,09/06/1979\n");
    desk.run("bureau", &["sync", &file, "--source", "UK", "--set", phone, "--partial", "--yes", "--officer", "loader"]);
    let asked = desk.run("auditor", &["audit", "asked", "--by", "loader"]).shows(&["Alerts: 12 added, 1 cancelled"]);
    assert_eq!(asked.data.matches("that was partial").count(), 1, "{asked:?}");
    desk.refused("auditor", &["audit", "who-saw", "M/99"], 1, "no alert with this reference");
}
