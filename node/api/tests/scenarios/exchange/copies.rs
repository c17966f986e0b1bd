//! The register of copies, and the right to a bulk copy.

use super::{
    super::{partner, under},
    *,
};

async fn export(world: &World, caller: Caller) -> Result<(), String> {
    let request = pb::ExportRequest { context: under("fr"), ..Default::default() };
    let first = async { world.alerts(caller).await.export(request).await?.into_inner().message().await };
    first.await.map(drop).map_err(|status| detail_of(&status).unwrap().code)
}

async fn awaited(world: &World) -> Vec<String> {
    let request = pb::ListCopiesRequest { agreement_id: "fr".into(), ..Default::default() };
    let copies = call(world, caller(Role::Policy, "ministry"), request).await.unwrap().copies;
    copies.into_iter().filter(|copy| copy.order.is_some()).map(|copy| copy.name).collect()
}

#[tokio::test(start_paused = true)]
async fn each_copy_owes_its_own_proof() {
    let (world, customs) = (&States::new().gb, caller(Role::Partner, "douane"));
    world.agree("fr");
    for id in ["a", "b", "a"] {
        let request = pb::RegisterCopyRequest { context: under("fr"), copy_id: id.into(), was_unnamed: false };
        call(world, partner(), request).await.unwrap();
    }
    assert_eq!([export(world, partner()).await, export(world, customs.clone()).await], [Ok(()), Ok(())]);
    world.change_agreement("fr", |it| it.authorities = codes("authority", &["pjudiciaire"]));
    assert_eq!(awaited(world).await, ["douane/desk"]);
    assert_eq!(export(world, customs.clone()).await.unwrap_err(), "AGREEMENT_NOT_IN_FORCE");
    assert_eq!(export(world, caller(Role::Partner, "other")).await.unwrap_err(), "AGREEMENT_UNKNOWN");
    assert!(
        call(world, customs.clone(), pb::GetPurgeOrderRequest { context: under("fr") }).await.unwrap().order.is_some()
    );

    world.set_agreement("fr", pb::AgreementState::Ended);
    assert!(awaited(world).await.contains(&"pjudiciaire/desk".into()), "a plain export is a copy of its own");
    let proof = Some(pb::PurgeProof { statement: "purged".into(), stated_by: "desk".into(), ..Default::default() });
    for holder in [customs, partner()] {
        call(world, holder, pb::ConfirmPurgeRequest { context: under("fr"), proof: proof.clone() }).await.unwrap();
    }
    for (copy, left) in [("empty-file", 2), ("a", 1), ("b", 0)] {
        let request = pb::ConfirmCopyPurgeRequest {
            context: under("fr"),
            copy: copy.into(),
            proof: proof.clone(),
            ..Default::default()
        };
        call(world, partner(), request).await.unwrap();
        let is_proven = read_agreement(&world.store.view(), "fr").unwrap().unwrap().purge_proof.is_some();
        assert_eq!((awaited(world).await.len(), is_proven), (left, left == 0));
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_callers_in_the_rule_read_in_bulk() {
    let world = &States::new().gb;
    world.agree("fr");
    world.create(1, "arrest");
    export(world, partner()).await.unwrap();
    let allowed = vec![pb::CallerPattern { role: "search".into(), authority: "kent".into(), ..Default::default() }];
    change_rules(world, |rules| rules.bulk_copies = Some(pb::BulkCopyRule { allowed })).await.unwrap();
    assert_eq!(awaited(world).await, ["pjudiciaire/desk"]);
    assert_eq!(export(world, caller(Role::Search, "kent")).await, Ok(()));
    assert_eq!(export(world, officer()).await.unwrap_err(), "NOT_PERMITTED");
    let listed = async |caller| call(world, caller, pb::ListRequest::default()).await.map(|page| page.records.len());
    let counts = [listed(officer()).await, listed(caller(Role::Bureau, "met")).await, listed(nca()).await];
    assert_eq!(counts, [Err("NOT_PERMITTED".into()), Ok(0), Ok(1)]);
    assert!(call(world, partner(), pb::SearchRequest { context: under("fr"), ..by_passport(1) }).await.is_ok());
}
