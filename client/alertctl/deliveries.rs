//! Whether hits on foreign alerts have reached their owners.

use std::{collections::HashMap, time::Duration};

use alert_client::{AlertClient, Error, pb, present};
use tokio::time::{Instant, sleep};

const IDS_PER_CALL: usize = 1000;
/// How long a new report or message waits for its delivery before it is shown as waiting.
const WAIT: Duration = Duration::from_secs(2);
const POLL: Duration = Duration::from_millis(250);

/// By hit id. A hit on a national alert has no entry.
#[derive(Default)]
pub struct Deliveries(HashMap<String, pb::HitDelivery>);

impl Deliveries {
    pub async fn of(client: &AlertClient, hits: &[pb::Hit]) -> Result<Self, Error> {
        let mut all = HashMap::new();
        // A partner's hits are with their owner already, and so is a hit whose id names a source.
        let ids = hits.iter().map(|hit| hit.id.clone());
        let ids: Vec<_> = ids.filter(|id| client.defaults().agreement_id.is_empty() && !id.contains(':')).collect();
        for ids in ids.chunks(IDS_PER_CALL) {
            let request = pb::GetHitDeliveriesRequest { hit_ids: ids.into(), ..Default::default() };
            let found = client.hit_deliveries(request).await?.deliveries;
            all.extend(found.into_iter().map(|delivery| (delivery.hit_id.clone(), delivery)));
        }
        Ok(Self(all))
    }

    /// Waits briefly for the first attempt. The hit is stored, so a failure to ask is only part of the result.
    pub async fn after_write(client: &AlertClient, hit: &pb::Hit) -> Self {
        let until = Instant::now() + WAIT;
        loop {
            let found = Self::of(client, std::slice::from_ref(hit)).await.unwrap_or_else(|error| {
                let (source, problem) = ("the owner".into(), format!("its state is unknown: {error}"));
                Self([(hit.id.clone(), pb::HitDelivery { source, problem, ..Default::default() })].into())
            });
            if !found.is_waiting(hit) || !found.0[&hit.id].problem.is_empty() || Instant::now() >= until {
                return found;
            }
            sleep(POLL).await;
        }
    }

    pub fn is_foreign(&self, hit: &pb::Hit) -> bool {
        self.0.contains_key(&hit.id)
    }

    /// True if the owner lacks the report or a message.
    pub fn is_waiting(&self, hit: &pb::Hit) -> bool {
        self.0.get(&hit.id).is_some_and(|it| it.delivered_at.is_none() || it.messages_waiting > 0)
    }

    /// One line; empty for a hit on a national alert.
    pub fn text(&self, hit: &pb::Hit) -> String {
        let Some(pb::HitDelivery { source, delivered_at, messages_waiting, problem, .. }) = self.0.get(&hit.id) else {
            return String::new();
        };
        let state = match (delivered_at, messages_waiting) {
            (None, _) => format!("NOT YET DELIVERED to {source}"),
            (Some(at), 0) => format!("delivered to {source} {}", present::time(at)),
            (Some(_), _) => format!("delivered to {source}, but NOT YET the latest message"),
        };
        if problem.is_empty() { state } else { format!("{state} ({problem})") }
    }
}
