//! A partner keeps a copy over HTTP alone.

use std::sync::{Arc, atomic::AtomicU64};

use alert_core::state::{Loss, command::Command, exchange::read_copies, read_agreement};

use super::*;
use crate::{change_under, fake::FakeClock, world::START_MS};

#[tokio::test]
async fn a_partner_registers_exports_follows_and_purges() {
    let world = World::of("GB", Arc::new(FakeClock(AtomicU64::new(START_MS))));
    world.agree("fr-1");
    let ids = Vec::from_iter((1..=251).map(|number| world.create(number, "arrest")));
    let port = Port::of(&world);
    let call = async |path: &str, mut body: Value| {
        body["context"] = json_of(&change_under("fr-1", 1).unwrap());
        port.send(partner(), post(path), body).await
    };
    let token = call("/v1/copies/register", json!({"copyId": "one"})).await.ok()["exportToken"].take();
    let first = call("/v1/alerts/export", json!({"resumeToken": token})).await.ok();
    world.cancel(&ids[0]);
    world.create(252, "discreet-check");
    let last = call("/v1/alerts/export", json!({"resumeToken": first["resumeToken"]})).await.ok();
    assert_eq!([&first, &last].map(|page| page["records"].as_array().unwrap().len()), [250, 1]);
    assert_eq!(last["resumeToken"], "");

    let events = call("/v1/feed/watch", json!({"cursor": last["feedCursor"]})).await.ok()["events"]["events"].take();
    assert_eq!(events, json!([{"alertId": ids[0], "removal": {}, "cursor": events[0]["cursor"]}]));
    let cursor = || json!({"cursor": events[0]["cursor"]});
    call("/v1/feed/acknowledge", cursor()).await.ok();
    assert!(call("/v1/feed/watch", cursor()).await.ok()["progress"]["asOf"].is_string());
    assert_eq!(world.api.admission().under_way(Class::Feed), 0);

    world.run(nca(), Command::ReportLoss { loss: Loss { from_ms: START_MS, to_ms: START_MS + 1 } });
    for (path, body) in [("/v1/feed/watch", cursor()), ("/v1/alerts/export", json!({"resumeToken": token}))] {
        assert!(call(path, body).await.headers.contains_key(alert_proto::Gap::HEADER), "{path}");
    }

    world.set_agreement("fr-1", pb::AgreementState::Ended);
    assert_eq!(call("/v1/feed/watch", cursor()).await.error(), "403 AGREEMENT_NOT_IN_FORCE PURGE_ORDERED");
    assert_eq!(call("/v1/copies/purge-order", json!({})).await.ok()["order"]["agreementId"], "fr-1");
    call("/v1/copies/confirm-purge", json!({"copy": "one", "proof": {"statement": "Deleted.", "statedBy": "desk"}}))
        .await
        .ok();
    let ended = read_agreement(&world.store.view(), "fr-1").unwrap().unwrap();
    assert!(ended.purge_proof.is_some() && read_copies(&world.store.view(), &ended).unwrap().len() == 1);
}
