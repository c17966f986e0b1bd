//! The pages for officers, bureaux, policy officers and auditors.

use std::time::Duration;

use alert_client::{AlertClient, NewAttachment};
use alert_harness::{
    demo::partner_agreement,
    process::{LocalCluster, wait_until},
};
use alert_proto::v1 as pb;
use alert_synth::known;
use serde_json::json;

use super::{Console, browser::Browser, start};
use crate::{
    changed_answers::{show_a_cancelled_alert, until_enabled},
    desk::{Desk, Form},
    stage::{LIMIT, bureau, ours, three},
};

const MARKUP: &str = r#""><img src=x onerror=alert(1)><b>Vexmarrow</b>"#;
/// A PNG image of one pixel.
const PIXEL: &str = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNoAAAAggCBd81ytgAAAABJRU5ErkJggg==";

async fn create(client: &AlertClient, alert: pb::Alert, reference: &str) -> String {
    client.create(pb::CreateRequest::new(ours(alert, reference))).await.unwrap();
    client.get(pb::GetRequest::by_reference(reference)).await.unwrap().record.unwrap().info.unwrap().id
}

/// The wanted person, with a photo. Returns the alert's id.
pub async fn create_wanted(client: &AlertClient) -> String {
    let content = data_encoding::BASE64.decode(PIXEL.as_bytes()).unwrap();
    let reference = pb::AttachmentReference {
        content_hash: blake3::hash(&content).to_string(),
        kind: Some(pb::Code::new("attachment-kind", "photo")),
        media_type: "image/png".into(),
        description: "Taken in custody".into(),
        size_bytes: content.len() as u64,
        ..Default::default()
    };
    let attachments = Some(pb::AttachmentSection { attachments: vec![reference.clone()] });
    let alert_id = create(client, pb::Alert { attachments, ..known::wanted_holder().alert }, "wanted").await;
    let photo = NewAttachment { context: None, alert_id: alert_id.clone(), reference, content: content.into() };
    client.put_attachment(photo).await.unwrap();
    alert_id
}

pub fn search(browser: &mut Browser, values: &[(&str, &str)]) {
    browser.click("nav a[href=search]");
    browser.fill(values);
    browser.click("#search");
}

/// The heading, colour, border and icon of the first panel.
pub fn verdict(browser: &mut Browser) -> Vec<serde_json::Value> {
    let looks = "{ const panel = [...document.querySelectorAll('.panel')].find((it) => it.checkVisibility());
        const style = getComputedStyle(panel);
        [panel.querySelector('h2').textContent, style.borderColor, style.borderStyle,
         panel.querySelector('svg').innerHTML] }";
    browser.eval(looks).as_array().unwrap().clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_leads_to_one_hit_that_the_bureau_and_the_auditor_see() {
    let Some(mut browser) = Browser::start("the console's search and hit report") else { return };
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let (desk, owner) = (Desk::new(&cluster), bureau(&cluster));
    let alert_id = create_wanted(&owner).await;
    let hits = async || owner.hits(pb::ListHitsRequest::default()).await.unwrap().hits;

    // From the search to the report by keyboard alone.
    let console = Console::start(&desk, "search");
    browser.open(&console.url);
    browser.inspect("search");
    for (field, text) in [("#name", "Tamsin Quenthorp"), ("#born", "23/11/1987"), ("#case", "CASE-17")] {
        browser.tab_to(field);
        browser.type_text(text);
    }
    browser.enter();
    browser.shows(&["1 candidate", "QUENTHORPE", "VIOLENT", "Action to take", "ARREST", "date of birth exact"]);
    browser.wait("document.activeElement.matches('.panel')");
    browser.inspect("candidates");
    browser.tab_to(".candidate button");
    browser.enter();
    browser.shows(&["Full record", "507741268"]);
    assert_eq!(browser.eval("document.title"), "Alert record – Alert store");
    browser.inspect("record");
    browser.fill(&[("circumstances", "At the gate.\nAlone.")]);
    browser.tab_to("button[name=photo]");
    browser.enter();
    browser.wait("document.querySelector('.photo').naturalWidth === 1");
    browser.wait("document.querySelector('.photo + dl').textContent.includes('Taken in custody')");
    browser.tab_to("#outcome");
    browser.type_keys("Conf");
    browser.tab_to("#send");
    browser.enter();
    browser.shows(&["Not reported", "Enter the place of the hit"]);
    browser.inspect("report-rejected");
    assert_eq!(hits().await, []);
    browser.tab_to("#place");
    browser.type_text("Dover, lane 4");
    browser.enter();
    browser.shows(&["Hit reported", "Dover, lane 4", "At the gate.\nAlone."]);
    browser.inspect("reported");

    // A reload sends the form again. So does a double click, but before the first response.
    browser.navigate(|browser| drop(browser.call("Page.reload", json!({}))));
    browser.shows(&["Already reported"]);
    let stored = hits().await;
    assert_eq!(Vec::from_iter(stored.iter().map(|hit| (&hit.alert_id, hit.version_seen))), [(&alert_id, 1)]);
    assert!(!stored[0].receipt.is_empty());
    browser.fill(&[("outcome", "action-taken")]);
    browser.eval(
        "{ const body = new URLSearchParams(new FormData(document.getElementById('send').form));
           Promise.all([1, 2, 3, 4].map(() => fetch('report', { method: 'POST', body }))) }",
    );
    assert_eq!(hits().await.len(), 2, "one more hit for the other outcome");
    for _ in 0..2 {
        browser.click("#back");
        browser.shows(&["1 candidate"]);
        browser.click(".candidate button");
        browser.fill(&[("outcome", "confirmed"), ("place", "Dover")]);
        browser.click("#send");
        browser.shows(&["Already reported"]);
    }

    // The bureau sees a new hit arrive and answers the first one, and the officer reads the answer.
    let console = Console::start(&desk, "bureau");
    browser.open(&console.url);
    browser.click("nav a[href=hits]");
    browser.shows(&["2 unanswered hits"]);
    let button = format!("#hit-{}", stored[0].id);
    browser.tab_to(&button);
    owner.report_hit(pb::ReportHitRequest { context: None, hit: Some(stored[0].clone()) }).await.unwrap();
    browser.wait("document.querySelector('#live h2').textContent.includes('3 unanswered hits')");
    browser.enter();
    browser.fill(&[("text", "Hold her. The warrant follows.")]);
    browser.click("#answer");
    browser.shows(&["Your message is stored", &stored[0].id]);
    browser.inspect("hit");
    let console = Console::start(&desk, "search");
    browser.open(&console.url);
    browser.click("nav a[href=hits]");
    browser.shows(&["1 unanswered hit", "Answered hits", "Answer not opened here"]);
    browser.inspect("hits");
    browser.click(&button);
    browser.shows(&["Hold her. The warrant follows."]);
    browser.click("nav a[href=hits]");
    assert!(!browser.text().contains("Answer not opened here"));

    let console = Console::start(&desk, "auditor");
    browser.open(&console.url);
    browser.fill(&[("alert", "wanted")]);
    browser.click("#find");
    browser.shows(&["search-desk", "CASE-17", "candidate, version 1", "record, version 1", "attachment, version 1"]);
    assert!(!browser.text().contains("incomplete"));
    browser.inspect("who-saw");
    browser.fill(&[("alert", "ABROAD:17")]);
    browser.click("#find");
    browser.shows(&["ABROAD is not a live source"]);
    assert!(!browser.text().contains("disclosures found"));

    let found = desk.run("auditor", &["audit", "asked", "--for-case", "CASE-17", "-o", "json"]).json();
    let text = |pointer| found["records"][0].pointer(pointer).unwrap().as_str().unwrap();
    browser.click("a[href$=requests]");
    browser.fill(&[("by", text("/context/officerRef"))]);
    browser.click("#find");
    browser.shows(&["requests found", text("/receipt"), "UK wanted"]);
    browser.inspect("requests");
    browser.click("a[href$=receipt]");
    for (receipt, verdict) in [
        ("node1-1-00000000", "No record has"),
        ("altered", "This receipt is not valid"),
        (text("/receipt"), "matches its record"),
    ] {
        browser.fill(&[("receipt", receipt)]);
        browser.click("#find");
        browser.shows(&[verdict]);
    }
    browser.inspect("receipt");
}

#[tokio::test(flavor = "multi_thread")]
async fn results_are_unambiguous_and_limited_to_the_role() {
    let Some(mut browser) = Browser::start("the console's verdicts and roles") else { return };
    let cluster = start(LocalCluster::builder().nodes(1).partners(&[known::PARTNER])).await;
    let (desk, owner) = (Desk::new(&cluster), bureau(&cluster));
    create_wanted(&owner).await;
    create(&owner, known::covert().alert, "covert").await;
    create(&owner, known::stolen_van().alert, "van").await;
    let mut marked_up = known::misspelt().alert;
    marked_up.identities.as_mut().unwrap().identities[0].names = vec![pb::NameForm::full(MARKUP)];
    let marked_up = create(&owner, marked_up, "markup").await;
    let agreement = partner_agreement(&cluster).unwrap();
    let put = pb::PutAgreementRequest { agreement: Some(agreement.clone()), ..Default::default() };
    cluster.client("policy").unwrap().put_agreement(put).await.unwrap();

    let officer = Console::start(&desk, "search");
    browser.open(&officer.url);
    let officer_home = browser.eval("location.href").as_str().unwrap().to_owned();
    search(&mut browser, &[("mrz", &known::wanted_holder().query.mrz), ("plate", known::PLATE)]);
    browser.shows(&["2 candidates", "Quenthorpe", "number (plate) matches exactly"]);
    search(&mut browser, &[("document", "507741268"), ("issuer", "United Kingdom")]);
    browser.shows(&["1 candidate", "Quenthorpe"]);

    // Markup stays text: in the form, in the candidate and in the record.
    search(&mut browser, &[("name", MARKUP), ("born", "14/05/1979")]);
    assert_eq!(browser.eval("document.getElementById('name').value"), MARKUP);
    for next in [".candidate button", "#back"] {
        browser.shows(&[MARKUP]);
        assert_eq!(browser.eval("document.querySelectorAll('img, b').length"), 0);
        browser.inspect("markup");
        browser.click(next);
    }

    // The alert ends between the search and the record.
    desk.done("bureau", Form::Table, &["cancel", &marked_up, "--reason", "located", "--yes"]);
    browser.click(".candidate button");
    browser.shows(&["This alert is no", "Send the report"]);
    assert!(!browser.text().contains("REFUSE ENTRY"));

    let list = "Surname,Given names,Date of birth\nQuenthorpe,Tamsin,23/11/1987\nQuixwetherfold,Zebulonia,17/06/1966\n";
    for (content, expected) in [
        (list, &["Candidates for 1 traveller", "2 travellers read", "VIOLENT", "No hit"][..]),
        ("", &["Not fully searched", "the file is empty"]),
    ] {
        browser.click("nav a[href=screen]");
        browser.upload("files", &desk.file("flight.csv", content));
        browser.click("#screen");
        browser.shows(expected);
        assert_eq!(browser.text().contains("No hit"), !content.is_empty());
        browser.inspect(if content.is_empty() { "screen-empty" } else { "screen" });
    }

    // A partner gets "no hit" for a covert alert that the officer finds.
    let covert = [("name", "Ottoline Brackenshaw-Meer"), ("born", "02/08/1991")];
    search(&mut browser, &covert);
    browser.shows(&["1 candidate"]);
    let partner = Console::start(&desk, "partner-fr");
    browser.open(&partner.url);
    search(&mut browser, &covert);
    let no_hit = verdict(&mut browser);
    browser.inspect("no-hit");

    let is_enabled = async || Ok(owner.sources(Default::default()).await?.is_enabled.then_some(()));
    wait_until("source records are enabled", LIMIT, is_enabled).await.unwrap();
    let (sync, max_age) = (Some(pb::SourceSync::default()), Duration::from_millis(1).try_into().ok());
    owner.put_source(pb::PutSourceRequest { source: "UK".into(), sync, max_age, ..Default::default() }).await.unwrap();
    let is_stale = async || Ok(owner.sources(Default::default()).await?.sources[0].is_stale.then_some(()));
    wait_until("the source is stale", LIMIT, is_stale).await.unwrap();
    browser.open(&officer_home);
    search(&mut browser, &[("number", "ZX9999999")]);
    let incomplete = verdict(&mut browser);
    assert!(!browser.text().contains("No hit"));
    browser.inspect("not-fully-searched");

    let policy = Console::start(&desk, "policy");
    browser.open(&policy.url);
    browser.shows(&[&agreement.id, "In force", "FR (France)", "0 overdue or answered late"]);
    browser.inspect("agreements");
    browser.click("nav a[href=sources]");
    browser.shows(&["1 stale source", "Stale"]);
    browser.inspect("sources");

    // The menu does not offer these pages, and the store refuses them.
    assert_eq!(browser.eval("document.querySelector('nav').textContent"), "AgreementsSources");
    browser.click("a[href=all]");
    browser.click("main a[href=cluster]");
    browser.shows(&["role is not allowed"]);
    let operator = Console::start(&desk, "operator");
    browser.open(&operator.url);
    browser.click("a[href=all]");
    browser.click("main a[href=search]");
    browser.fill(&[("document", "507741268")]);
    browser.click("#search");
    browser.shows(&["role is not allowed", "cannot read alerts"]);
    assert!(!browser.text().to_lowercase().contains("quenthorpe"));
    let refused = verdict(&mut browser);
    browser.inspect("refused");

    assert_eq!([&no_hit[0], &incomplete[0], &refused[0]], ["No hit", "Not fully searched", "Not searched"]);
    for (a, b) in [(&no_hit, &incomplete), (&no_hit, &refused), (&incomplete, &refused)] {
        assert!(a.iter().zip(b).all(|(a, b)| a != b), "words, colour, border and icon all differ: {a:?} {b:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn travellers_have_their_own_hits_and_only_a_button_marks_a_notice_as_read() {
    let Some(mut browser) = Browser::start("the console's travellers and notices") else { return };
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let (desk, owner) = (Desk::new(&cluster), bureau(&cluster));
    until_enabled(&cluster).await;
    let alert_id = create_wanted(&owner).await;
    let console = Console::start(&desk, "search");
    browser.open(&console.url);

    let person = [("name", "Tamsin Quenthorpe"), ("born", "23/11/1987"), ("document", "700100200")];
    search(&mut browser, &person);
    browser.click(".candidate button");
    browser.fill(&[("outcome", "not-the-subject")]);
    browser.click("#send");
    browser.shows(&["Hit reported", "document 700100200"]);
    browser.click("#back");
    browser.shows(&["1 candidate", "ARREST", "the holder of document 700100200"]);
    browser.wait("document.querySelector('.cleared')");
    browser.inspect("cleared");

    // One upload, and for each traveller a report without a place.
    let row = "Quenthorpe,Tamsin,23/11/1987\n";
    browser.click("nav a[href=screen]");
    browser.upload("files", &desk.file("flight.csv", format!("Surname,Given names,Date of birth\n{row}{row}")));
    browser.click("#screen");
    let forms = browser.eval(
        "[...document.querySelectorAll('.candidate form')].map((it) => String(new URLSearchParams(new FormData(it))))",
    );
    for (index, expected) in [(0, "Hit reported"), (1, "Hit reported"), (1, "Already reported")] {
        let body = format!("new URLSearchParams({} + '&outcome=not-possible&reason=left')", forms[index]);
        let page =
            browser.eval(&format!("fetch('report', {{ method: 'POST', body: {body} }}).then((it) => it.text())"));
        assert!(page.as_str().unwrap().contains(expected), "{page}");
    }
    let hits = owner.hits(pb::ListHitsRequest::default()).await.unwrap().hits;
    assert_eq!(Vec::from_iter(hits.iter().map(|it| &it.traveller.as_ref().unwrap().position)), ["", "1", "2"]);
    browser.click("nav a[href=hits]");
    browser.shows(&["no. 1 of flight.csv", "no. 2 of flight.csv"]);

    // The alert ends while the hit's page is open.
    browser.click(&format!("#hit-{}", hits[1].id));
    desk.done("bureau", Form::Table, &["cancel", &alert_id, "--reason", "revoked", "--yes"]);
    browser.fill(&[("text", "She is still here.")]);
    browser.shows(&["1 new notice"]);
    let ended = "This alert has ended, or is no longer available";
    assert_eq!(verdict(&mut browser)[0], ended, "without a reload");
    browser.inspect("new-notice");
    let purpose = browser.eval("document.querySelector('form[action=record] [name=purpose]').value");
    assert_eq!(purpose, *hits[1].purpose.as_ref().unwrap().value, "the record opens under the hit's purpose");
    browser.click("#say");
    browser.shows(&["Your message is stored", "This alert has ended", "no. 1 of flight.csv"]);
    browser.shows(&["1 unread notice"]);
    browser.inspect("notice");
    browser.click("#read");
    browser.shows(&["Marked as read"]);
    assert_eq!(verdict(&mut browser)[0], ended, "also once it is read");
    browser.click("nav a[href=hits]");
    let heading = browser.eval("document.querySelector('#live h2').textContent");
    assert_eq!(heading, "1 unread notice", "that of the other traveller");
    browser.inspect("hits-with-notice");

    // A report from a page that was opened before the end.
    let body = format!("new URLSearchParams({} + '&outcome=confirmed&place=Dover')", forms[0]);
    let page = browser.eval(&format!("fetch('report', {{ method: 'POST', body: {body} }}).then((it) => it.text())"));
    let [notice, reported] = [ended, "Hit reported"].map(|text| page.as_str().unwrap().find(text));
    assert!(notice.is_some() && notice < reported, "{page}");

    browser.click(&format!("#hit-{}", hits[2].id));
    desk.done("bureau", Form::Table, &["erase", &alert_id, "--ground", "order", "--yes"]);
    browser.fill(&[("text", "Released.")]);
    browser.click("#say");
    browser.shows(&["Your message is not stored"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_bureau_closes_a_finding_and_an_open_page_drops_it() {
    let Some(mut browser) = Browser::start("the console's findings") else { return };
    let cluster = start(three()).await;
    let desk = Desk::new(&cluster);
    let button = format!("#finding-{}", show_a_cancelled_alert(&desk).await);
    let console = Console::start(&desk, "bureau");
    browser.open(&console.url);
    browser.click("nav a[href=hits]");
    browser.shows(&["open finding", "wrongly shown"]);
    browser.inspect("hits-with-finding");
    browser.click(&button);
    browser.click("#close");
    browser.shows(&["Not closed", "search-desk"]);
    browser.inspect("finding");
    browser.fill(&[("note", "Released at once.")]);
    let form = browser.eval("String(new URLSearchParams(new FormData(document.getElementById('close').form)))");

    // Another tab sends the form.
    browser.click("nav a[href=hits]");
    let body = format!("new URLSearchParams({form} + '&close=yes')");
    let page = browser.eval(&format!("fetch('finding', {{ method: 'POST', body: {body} }}).then((it) => it.text())"));
    assert!(page.as_str().unwrap().contains("The finding is closed"), "{page}");
    browser.wait(&format!("!document.querySelector('{button}')"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hit_under_another_purpose_names_its_subject_and_its_pages_stay_current() {
    let Some(mut browser) = Browser::start("the console's open pages of a hit") else { return };
    let cluster = start(LocalCluster::builder().nodes(1)).await;
    let (desk, owner) = (Desk::new(&cluster), bureau(&cluster));
    until_enabled(&cluster).await;
    let mut alert = known::wanted_holder().alert;
    alert.core.as_mut().unwrap().purposes =
        ["police-check", "alert-management"].map(|it| pb::Code::new("purpose", it)).into();
    alert.set_action("arrest".into(), "See X:\\new.\nCall first.");
    let owner = owner.with_defaults(|it| it.purpose = "alert-management".into());
    let alert_id = create(&owner, alert, "limited").await;
    let console = Console::start(&desk, "search");
    browser.open(&console.url);
    search(&mut browser, &[("document", "507741268"), ("purpose", "police-check")]);
    browser.shows(&["See X:\\new.\nCall first."]);
    browser.click(".candidate button");
    browser.fill(&[("outcome", "confirmed"), ("place", "Dover")]);
    browser.click("#send");
    browser.click("nav a[href=hits]");
    browser.shows(&["Quenthorpe"]);
    browser.click("button[name=hit]");
    browser.shows(&["Quenthorpe", "Owner's contact"]);
    let hit = owner.waiting_hits().await.unwrap().hits.remove(0).id;
    owner.answer(&hit, "Release her.").await.unwrap();
    browser.shows(&["1 new message", "Release her."]);

    browser.eval("document.querySelector('form[action=record]').target = ''");
    browser.click("form[action=record] button");
    browser.shows(&["Full record"]);
    browser.eval("scrollTo(0, document.body.scrollHeight)");
    owner.cancel_alert(&alert_id, "revoked").await.unwrap();
    browser.shows(&["1 new notice"]);
    browser.wait("scrollY > 0 && document.querySelector('#live h2').getBoundingClientRect().top >= 0");
    cluster.node(1).unwrap().kill().unwrap();
    browser.shows(&["Notices cannot be checked"]);
    assert_eq!(verdict(&mut browser)[0], "This alert has ended, or is no longer available");
}
