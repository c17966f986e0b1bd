//! Which partners get an alert, and how copies differ from their owner's store.

use std::collections::BTreeSet;

use alert_core::{
    alert::{Agreement, AlertId, Caller, Partition, Role, Sight, StoredAlert},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{
        exchange::{ExchangeCommand, may_hold_copy, read_comparison, read_copies, read_reported_comparisons},
        family::Family,
        read_agreements,
    },
};
use alert_runtime::{backend::Level, limits::ANSWER_BYTES_MAX};
use prost::Message;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{parse_id, short_text, time_ms},
        unary::Operate,
        worker::Gone,
    },
    services::agreements::purge::own_agreement,
};

fn running_agreements(reading: &Reading) -> ApiResult<impl Iterator<Item = pb::Agreement>> {
    Ok(read_agreements(&*reading.handle.view)?.into_iter().filter(|it| it.state() != pb::AgreementState::Ended))
}

/// One entry for each store that holds a copy, whether or not it has reported. The id of its copy is "CLUSTER.SOURCE".
fn reports(reading: &Reading, agreement: &pb::Agreement, epoch: u64) -> ApiResult<Vec<pb::Comparison>> {
    let mut all = read_reported_comparisons(&*reading.handle.view, &agreement.id, epoch)?;
    let copies = read_copies(&*reading.handle.view, agreement)?.into_iter().filter(|it| it.id.contains('.'));
    let (held, purged): (Vec<_>, Vec<_>) = copies.partition(|it| it.is_held_by(&it.holder));
    let [held, purged] =
        [held, purged].map(|copies| BTreeSet::from_iter(copies.iter().map(|it| holder_name(&it.holder))));
    all.retain(|it| held.contains(&it.holder) || !purged.contains(&it.holder));
    for holder in held {
        if all.iter().all(|it| it.holder != holder) {
            all.push(pb::Comparison { agreement_id: agreement.id.clone(), holder, ..Default::default() });
        }
    }
    Ok(all)
}

fn holder_name(caller: &Caller) -> String {
    format!("{}/{}", caller.authority, caller.system)
}

impl Operate for pb::ListRecipientsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let work = move |state: &Reading, _: &Gone| finder.recipients(state, id);
        let (reading, recipients) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::Recipients { answer: Some(api.answer_poll(call, &reading, recipients.is_empty()).await?), recipients })
    }
}

impl Operate for pb::ListComparisonsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let work = move |state: &Reading, _: &Gone| finder.comparisons(state);
        let (reading, comparisons) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::Comparisons { answer: Some(api.disclose(call, &reading, Vec::new()).await?), comparisons })
    }
}

impl Operate for pb::ReportComparisonRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let mut report = self.comparison.clone().unwrap_or_default();
        if report.differences.len() > PAGE_RECORDS_MAX {
            return Err(ApiError::field(
                "comparison.differences",
                "TOO_MANY",
                format!("at most {PAGE_RECORDS_MAX} are allowed"),
            ));
        }
        time_ms("comparison.compared_at", &report.compared_at)?;
        for difference in &mut report.differences {
            difference.alert_id = parse_id("comparison.differences.alert_id", &difference.alert_id)?.to_string();
            short_text("comparison.differences.reason", &difference.reason)?;
            if !difference.hit_id.is_empty() {
                parse_id("comparison.differences.hit_id", &difference.hit_id)?;
            }
        }
        let (reading, caller) = (api.reading_at(call, Level::Linearizable).await?, call.caller());
        let (agreement_id, holder) = (own_agreement(&reading)?.id.clone(), holder_name(caller));
        let report = pb::Comparison { source: String::new(), agreement_id, holder, ..report }.encode_to_vec();
        let done = api
            .propose(
                call,
                reading.handle.meta.rules_revision,
                ExchangeCommand::ReportComparison { report, epoch: api.store().cluster().epoch }.into(),
            )
            .await?;
        Ok(pb::ReportComparisonResponse { answer: Some(api.written(call, &done).await?) })
    }
}

impl Api {
    fn recipients(&self, reading: &Reading, id: AlertId) -> ApiResult<Vec<pb::Recipient>> {
        let seen = self.find_or_refuse(reading, id)?;
        if seen.sight != Sight::Owner {
            return Err(ApiError::new(
                ErrorCode::NotOwner,
                "only the bureau that owns the alert may list its recipients",
            ));
        }
        let (label, id) = (self.labels(reading).get(seen.stored.header.label)?, id.to_string());
        let recipient = |agreement: pb::Agreement| {
            let obstacle = Agreement::new(&agreement).obstacle(&label, &reading.rules, reading.now_ms);
            let mut reported =
                read_reported_comparisons(&*reading.handle.view, &agreement.id, self.store().cluster().epoch)?
                    .into_iter()
                    .flat_map(|it| it.differences);
            let lack = reported.find(|it| it.alert_id == id && it.hit_id.is_empty());
            let copies = read_copies(&*reading.handle.view, &agreement)?;
            let may_only_search =
                !copies.is_empty() && !copies.iter().any(|it| may_hold_copy(&it.holder, &agreement, &reading.rules));
            let lack = may_only_search
                .then(|| "it has lost the right to a copy".to_owned())
                .or(lack.map(|it| format!("its store reports: {}", it.reason)));
            Ok(pb::Recipient {
                agreement_id: agreement.id,
                partner: agreement.partner,
                is_shared: obstacle.is_none(),
                reason: obstacle.or(lack).unwrap_or_default(),
            })
        };
        running_agreements(reading)?.map(recipient).collect()
    }

    fn comparisons(&self, reading: &Reading) -> ApiResult<Vec<pb::Comparison>> {
        let (view, is_policy) = (&*reading.handle.view, reading.viewer.caller().role == Role::Policy);
        let (mut all, is_gateway) = (Vec::new(), reading.viewer.keeps_foreign());
        let epoch = self.store().cluster().epoch;
        for name in reading.rules.followed_names().iter().filter(|_| is_policy || is_gateway) {
            let mut comparison = read_comparison(view, name, epoch)?;
            // The policy role may not know of covert alerts, so it gets only the reasons.
            if is_policy {
                comparison.differences.iter_mut().for_each(|it| (it.alert_id, it.hit_id) = Default::default());
            }
            all.push(comparison);
        }
        for agreement in running_agreements(reading)? {
            for mut report in reports(reading, &agreement, epoch)? {
                for difference in std::mem::take(&mut report.differences) {
                    let is_shown =
                        match view.get(Family::Alerts, parse_id("alert_id", &difference.alert_id)?.as_bytes())? {
                            None => is_gateway,
                            Some(bytes) => {
                                let label = self.labels(reading).get(StoredAlert::decode_header(&bytes)?.label)?;
                                reading.viewer.sight(&label) != Sight::Hidden
                                    || is_policy && label.partition == Partition::Open
                            }
                        };
                    report.differences.extend(is_shown.then_some(difference));
                }
                all.push(report);
            }
        }
        let bytes_max = ANSWER_BYTES_MAX / all.len().max(1);
        for comparison in &mut all {
            while comparison.encoded_len() > bytes_max && !comparison.differences.is_empty() {
                comparison.differences.truncate(comparison.differences.len() / 2);
                comparison.is_truncated = true;
            }
        }
        Ok(all)
    }
}
