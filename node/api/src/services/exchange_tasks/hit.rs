//! Delivers one hit and our messages to the alert's owner, and fetches the owner's messages.
//!
//! Every step can be repeated. A report carries the hit's id, by which the owner's store recognises it at any later
//! time. A message is sent only if the owner's conversation lacks it. Request ids cover the attempts still in flight,
//! and are all that an adapter or an older release has to go by.

use alert_core::{
    alert::{Viewer, rules::lists, time::field_ms},
    codec, pb,
    state::{
        HitStatus,
        exchange::{Delivery, HitSync},
        is_cleared, is_same_message,
    },
};
use prost::Message;

use super::courier::{Courier, Here, Problem, Step};
use crate::{
    outbound::{link::Failure, outgoing::Outgoing},
    services::live::{Access, untrusted},
};

pub struct Exchange<'a> {
    pub courier: &'a Courier,
    pub here: &'a Here,
    pub hit: &'a pb::Hit,
    pub status: &'a HitStatus,
}

impl Exchange<'_> {
    /// `sync` keeps what was achieved before a failure.
    pub async fn run(&self, sync: &mut HitSync) -> Step {
        self.check_reporter(&mut sync.delivery).await?;
        let mut theirs = self.report_or_get(sync).await?;
        let delivery = &mut sync.delivery;
        let storable = |mut hit: pb::Hit| {
            if !self.here.keeps_notices {
                hit.conversation.iter_mut().for_each(|it| it.notice = None);
            }
            hit
        };
        theirs = storable(theirs);
        let home = self.here.rules.home();
        let us = theirs.reported_by.take();
        let is_ours = |message: &&pb::HitMessage| {
            message.from.as_ref().is_some_and(|from| from.code == home || Some(from) == us.as_ref())
        };
        sync.is_answered = theirs.answered_at.is_some();
        let (ours, is_followed) =
            (Delivery::own_messages(self.hit, home), self.here.rules.followed(&delivery.source).is_some());
        let is_new = |it: &&pb::HitMessage| {
            // Before feature version 6, this store got an open desk's text of a notice. A second one would reveal that.
            let is_open = it.notice.as_ref().is_some_and(|it| !it.open_differences.is_empty());
            let is_held = |held: &pb::HitMessage| {
                is_same_message(held, it)
                    || is_open && (&held.from, held.sent_at, &held.sent_by) == (&it.from, it.sent_at, &it.sent_by)
            };
            !self.hit.conversation.iter().any(is_held) && !self.status.has_purged(it)
        };
        let mut unmatched = ours.clone();
        for message in &theirs.conversation {
            if !is_ours(&message) {
                sync.messages.extend(is_new(&message).then(|| message.encode_to_vec()));
            } else if let Some(at) = unmatched.iter().position(|it| it.text == message.text) {
                unmatched.swap_remove(at);
            } else if is_followed {
                // Our restore lost it. The source cannot put words in the name of one of our officers.
                let (from, sent_by) = (Some(pb::Party::new(home)), "recovered from the owner".into());
                sync.messages.push(pb::HitMessage { from, sent_by, ..message.clone() }.encode_to_vec());
            }
        }
        // The owner's store may have been restored to before any of them: recovered messages are in another order here.
        if is_followed {
            delivery.sent = 0;
        }
        while let Some(next) = ours.get(delivery.sent) {
            let written = ours[..=delivery.sent].iter().filter(|it| it.text == next.text).count();
            if theirs.conversation.iter().filter(is_ours).filter(|it| it.text == next.text).count() < written {
                let request =
                    pb::ConverseRequest { hit_id: theirs.id.clone(), text: next.text.clone(), ..Default::default() };
                let response = self.send(delivery, Some(self.write_name(delivery, delivery.sent + 1)), request).await?;
                // A message that the owner wrote since the fetch is no reply to ours, so it belongs to this exchange.
                let now = storable(untrusted::hit(response, &self.courier.source).unwrap_or_default());
                let end = now.conversation.iter().rposition(|it| is_ours(&it)).unwrap_or(0);
                for message in now.conversation[..end].iter().filter(|it| !is_ours(it) && is_new(it)) {
                    sync.is_answered |= now.answered_at.is_some() && now.answered_at == message.sent_at;
                    let bytes = message.encode_to_vec();
                    if !sync.messages.contains(&bytes) {
                        sync.messages.push(bytes);
                    }
                }
            }
            delivery.sent += 1;
        }
        self.acknowledge(delivery, &theirs).await
    }

    /// Marks the owner's notices as read, once our reporter has read all of ours, and one that is as new.
    async fn acknowledge(&self, delivery: &Delivery, theirs: &pb::Hit) -> Step {
        let notices = |hit: &pb::Hit| {
            Vec::from_iter(hit.conversation.iter().filter_map(|it| Some((field_ms(&it.sent_at), it.notice.clone()?))))
        };
        let ours = notices(self.hit);
        let read_until = ours.iter().map(|(at_ms, _)| *at_ms).max().filter(|_| !self.status.has_notice());
        let is_read = |(at_ms, it): &(Option<u64>, pb::Notice)| it.is_unread && Some(*at_ms) <= read_until;
        let notice_ids = Vec::from_iter(notices(theirs).into_iter().filter(is_read).map(|(_, it)| it.id));
        if notice_ids.is_empty() {
            return Ok(());
        }
        let name = codec::encode(&(&self.hit.id, "notices", &notice_ids));
        let request = pb::ConverseRequest { hit_id: theirs.id.clone(), notice_ids, ..Default::default() };
        match self.send(delivery, Some(name), request).await {
            // The owner holds feature version 5, at which only a message marks a notice as read.
            Err(Problem::Source(Failure::Unsupported)) => Ok(()),
            result => result.map(drop),
        }
    }

    /// An open desk that reported while the source was down must not learn of a covert alert from the answer.
    async fn check_reporter(&self, delivery: &mut Delivery) -> Step {
        let Some(reporter) = delivery.unchecked.clone() else { return Ok(()) };
        let (rules, id) = (&self.here.rules, &delivery.alert_id);
        let viewer = Viewer::of_authority(reporter, None, rules);
        let record = match self.send(delivery, None, pb::GetRequest::new(id)).await {
            Ok(response) => untrusted::record(response, &self.courier.source, id, &viewer, rules).ok(),
            Err(problem) if super::deliver::is_outage(&problem) => return Err(problem),
            Err(_) => None,
        };
        (delivery.is_covert, delivery.unchecked) = (!matches!(record, Some((_, Access::Shown))), None);
        Ok(())
    }

    /// The hit as the owner has it.
    async fn report_or_get(&self, sync: &mut HitSync) -> Step<pb::Hit> {
        let (delivery, source) = (&mut sync.delivery, &self.courier.source);
        if let Some((id, _)) = delivery.delivered.clone() {
            match self.send(delivery, None, pb::GetHitRequest { hit_id: id.clone(), ..Default::default() }).await {
                // An adapter may only take reports.
                Err(Problem::Source(Failure::Unsupported)) => {
                    sync.is_finished = true;
                    return Ok(pb::Hit { id, ..Default::default() });
                }
                // The owner's store was restored from a backup without it.
                Err(Problem::Source(Failure::NotFound)) if id == self.hit.id => {
                    (delivery.delivered, delivery.sent) = (None, 0)
                }
                response => return Ok(untrusted::hit(response?, source)?),
            }
        }
        // The reporter's authority and our receipt stay here. So does a traveller who is not the subject.
        let pb::Hit { id, search_id, outcome, reason_not_possible, report, traveller, .. } = self.hit.clone();
        let (alert_id, version_seen) = (delivery.alert_id.clone(), delivery.version);
        let hit = pb::Hit {
            id,
            alert_id,
            version_seen,
            search_id,
            outcome,
            reason_not_possible,
            report,
            traveller: traveller.filter(|_| !is_cleared(self.hit)),
            ..Default::default()
        };
        let response = self
            .send(delivery, Some(self.write_name(delivery, 0)), pb::ReportHitRequest { context: None, hit: Some(hit) })
            .await?;
        let theirs = untrusted::hit(response, source)?;
        (delivery.delivered, delivery.sent) = (Some((theirs.id.clone(), self.here.now_ms)), 0);
        Ok(theirs)
    }

    /// The name of the report, which has the number 0, or of one of our messages.
    fn write_name(&self, delivery: &Delivery, number: usize) -> Vec<u8> {
        let mut name = codec::encode(&(&self.hit.id, number));
        // After our restore, a new message can take the number of a lost one.
        if number > 0 && self.here.rules.followed(&delivery.source).is_some() {
            name.extend(Delivery::own_messages(self.hit, self.here.rules.home())[number - 1].encode_to_vec());
        }
        name
    }

    /// A write has a `name`, so that it has the same request id on every leader.
    async fn send<M: Outgoing>(&self, delivery: &Delivery, name: Option<Vec<u8>>, request: M) -> Step<M::Answer> {
        let mut context = pb::CallContext { search_id: self.hit.search_id.clone(), ..self.courier.context(self.here) };
        if let Some(purpose) = &delivery.purpose {
            context.purpose = Some(pb::Code::new(lists::PURPOSE, purpose));
        }
        context.request_id =
            name.map(|name| pb::RequestId { session: blake3::hash(&name).as_bytes()[..16].to_vec(), sequence: 1 });
        self.courier.disclose(context, request).await
    }
}
