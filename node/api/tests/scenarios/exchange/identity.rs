//! The officer abroad gets the photos, links and texts that confirm an identity.

use alert_core::{
    alert::AlertId,
    limits::ATTACHMENT_CHUNK_BYTES,
    state::{family::Family, read_attachment},
};

use super::{compare::compare_again, *};

fn grant(states: &States, field: &str) {
    states.nl.change_agreement(THEIRS, |it| it.record_fields.as_mut().unwrap().fields.push(field.into()));
}

#[tokio::test(start_paused = true)]
async fn granted_attachments_arrive_whenever_they_were_uploaded() {
    let (states, content) = (States::new(), vec![7; ATTACHMENT_CHUNK_BYTES + 1]);
    let hash = blake3::hash(&content);
    grant(&states, "attachments.photo");
    let [early, late, warrant] = [(1, "photo"), (2, "photo"), (3, "warrant")].map(|(number, kind)| {
        let reference = pb::AttachmentReference {
            content_hash: hash.to_string(),
            kind: code("attachment-kind", kind),
            media_type: "image/png".into(),
            size_bytes: content.len() as u64,
            ..Default::default()
        };
        states.create(number, |it| it.attachments = Some(pb::AttachmentSection { attachments: vec![reference] }))
    });
    let upload = |id: &str| {
        let (id, hash) = (id.parse().unwrap(), *hash.as_bytes());
        for (number, bytes) in (0..).zip(content.chunks(ATTACHMENT_CHUNK_BYTES)) {
            states.nl.run(dutch(Role::Bureau), Command::PutAttachmentChunk { id, hash, number, bytes: bytes.into() });
        }
        states.nl.run(dutch(Role::Bureau), Command::SealAttachment { id, hash });
    };
    let has_content = async |number| {
        let found = states.search(number).await.1.remove(0);
        found.has_photo
            && read_attachment(&states.gb.store.view(), found.alert_id.parse().unwrap(), hash.as_bytes())
                .unwrap()
                .is_some()
    };
    [&early, &warrant].into_iter().for_each(|id| upload(id));
    states.follow().await;
    until("the first photo", async || has_content(1).await).await;
    upload(&late);
    until("the second photo", async || has_content(2).await).await;
    [&early, &late].into_iter().for_each(|id| states.cancel(id));
    until("their removal", async || states.gb.store.view().entries(Family::Attachments).count() == 0).await;
    states.leader.abort();
}

#[tokio::test(start_paused = true)]
async fn a_link_follows_its_owner_and_reveals_no_hidden_alert() {
    let mut states = States::new();
    let [first, open, covert, unshared] = [(1, "arrest"), (2, "arrest"), (3, "discreet-check"), (4, "missing")]
        .map(|(number, category)| states.create(number, |it| core(it).category = code("category", category)));
    let link = |other: &str| {
        let link =
            pb::Link { alert_a: first.clone(), alert_b: other.into(), note: "ours".into(), ..Default::default() };
        states.nl.run(dutch(Role::Bureau), Command::Link { id: states.nl.api.new_id(), link: link.encode_to_vec() }).id
    };
    let [to_open, _] = [link(&open), link(&unshared)];
    states.follow().await;
    let request = pb::GetRequest { with_links: true, ..pb::GetRequest::new(&first) };
    let links = async |caller| call(&states.gb, caller, request.clone()).await.unwrap().links;
    until("the first link", async || links(nca()).await.len() == 1).await;
    let shown = links(nca()).await.remove(0);
    assert_eq!((&shown.alert_b, &*shown.note), (&states.search(2).await.1[0].alert_id, ""));
    link(&covert);
    until("the second link", async || links(officer()).await.len() == 2).await;
    assert_eq!(links(caller(Role::SearchOpen, "met")).await, [shown]);
    states.nl.run(dutch(Role::Bureau), Command::Unlink { id: to_open });
    until("the removal", async || links(officer()).await.len() == 1).await;

    states.nl.audit.entries.lock().clear();
    link(&states.create(5, |it| core(it).category = code("category", "missing")));
    compare_again(&mut states).await;
    let entries = states.nl.audit.entries.lock();
    assert!(entries.iter().all(|it| it.disclosed.is_empty() && it.operation != "get-digest"));
}

#[tokio::test(start_paused = true)]
async fn the_card_has_the_owners_text_and_how_to_tell_the_victim_apart_as_granted() {
    for is_live in [false, true] {
        let states = States::new();
        states
            .nl
            .change_agreement(THEIRS, |it| it.candidate_fields.as_mut().unwrap().fields.push("action_texts".into()));
        let id: AlertId = states
            .create(1, |it| {
                let mut misused = person(2, "arrest").identities.unwrap().identities.remove(0);
                let victim = pb::Victim {
                    identity: Some(misused.clone()),
                    how_to_tell_apart: "She is short.".into(),
                    consents: vec![pb::Consent {
                        field_category: code("victim-field", "physical"),
                        ..Default::default()
                    }],
                };
                misused.kind = code("identity-kind", "misused");
                it.identities.as_mut().unwrap().identities.push(misused);
                it.victims = Some(pb::VictimSection { victims: vec![victim] });
                it.action.as_mut().unwrap().texts =
                    vec![pb::LocalisedText { language: "en".into(), text: "Needs insulin.".into() }];
            })
            .parse()
            .unwrap();
        if is_live {
            states.ask_live()
        } else {
            states.follow().await
        }
        let has = async |text| states.search(2).await.1.remove(0).explanation.unwrap().notes.concat().contains(text);
        assert!(has("Needs insulin.").await && !has("short").await);

        grant(&states, "victims.how_to_tell_apart");
        until("the text", async || has("She is short.").await).await;
        for (world, caller, id) in [
            (&states.gb, officer(), states.search(2).await.1.remove(0).alert_id),
            (&*states.nl, dutch(Role::Search), id.to_string()),
        ] {
            let victims =
                call(world, caller, pb::GetRequest::new(id)).await.unwrap().record.unwrap().alert.unwrap().victims;
            assert_eq!(
                victims.unwrap().victims,
                [pb::Victim { how_to_tell_apart: "She is short.".into(), ..Default::default() }]
            );
        }
        states.nl.run(
            dutch(Role::Bureau),
            Command::WithdrawConsent {
                id,
                expected_version: 0,
                victim_index: 0,
                field_categories: vec!["physical".into()],
            },
        );
        until("the withdrawal", async || !has("short").await).await;
        assert!(
            states
                .gb
                .store
                .view()
                .entries(Family::History)
                .all(|(_, it)| !String::from_utf8_lossy(it).contains("short"))
        );
        states.leader.abort();
    }
}
