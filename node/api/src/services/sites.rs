//! Sites: their maximum age of data, their maintenance, and their votes.

use std::collections::BTreeMap;

use alert_core::{
    alert::time::{field_ms, from_ms},
    pb,
    state::{
        View,
        command::Command,
        findings,
        sites::{REPORTS_MAX, Report, SiteCommand, read_reports, read_sites},
    },
};
use alert_proto::OlderData;

use super::findings::sees_doubts;
use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, call::Call, unary::Operate},
};

impl Api {
    fn sites(&self, view: &dyn View) -> ApiResult<pb::Sites> {
        let (stored, members) = (read_sites(view)?, self.store().topology().nodes);
        let limited = stored.max_age_s.keys().filter(|site| stored.max_age(site).is_some());
        let names = members.iter().map(|it| &it.data_centre).chain(limited).chain(&stored.drained);
        let site = |name: &String| {
            let here = |votes| {
                members
                    .iter()
                    .filter(move |it| it.data_centre == *name && it.voter == votes)
                    .map(|it| it.name.clone())
                    .collect()
            };
            pb::Site {
                name: name.clone(),
                voters: here(true),
                read_replicas: here(false),
                max_age_s: stored.max_age_s.get(name).copied().unwrap_or(0),
                drained: stored.drained.contains(name),
            }
        };
        let sites = BTreeMap::from_iter(names.map(|name| (name, site(name)))).into_values().collect();
        let report = |Report { at_ms, unchecked: it }| pb::UncheckedSearches {
            node: it.node,
            searches: it.searches,
            from: (it.from_ms > 0).then(|| from_ms(it.from_ms)),
            until: Some(from_ms(it.until_ms)),
            reason: it.reason,
            reported_at: Some(from_ms(at_ms)),
            finding_id: String::new(),
        };
        let mut unchecked = Vec::from_iter(read_reports(view)?.into_iter().map(report));
        for id in findings::open_doubts(view)? {
            let pb::Finding { id, node, doubt, from, until, search_count, reported_at, .. } =
                findings::read(view, id)?.unwrap_or_default();
            let (searches, reason, finding_id) = (search_count, doubt, id);
            unchecked.push(pb::UncheckedSearches { node, searches, from, until, reason, reported_at, finding_id });
        }
        unchecked.sort_by_key(|it| field_ms(&it.reported_at));
        unchecked.drain(..unchecked.len().saturating_sub(REPORTS_MAX));
        Ok(pb::Sites { answer: None, sites, unchecked })
    }

    /// Changes the site with this name, as `judge` says. It gets all sites.
    async fn change_site(
        &self,
        call: &Call,
        name: &str,
        judge: impl FnOnce(&[pb::Site]) -> ApiResult<SiteCommand>,
    ) -> ApiResult<pb::Sites> {
        let here = self.here(call).await?;
        let sites = self.sites(&*here.handle.view)?.sites;
        let judged = if sites.iter().any(|it| it.name == name) {
            judge(&sites).map(|command| (Command::Site(command.into()), Vec::new()))
        } else {
            let known = Vec::from_iter(sites.iter().map(|it| it.name.as_str())).join(", ");
            Err(ApiError::field("site", "INVALID", format!("no member is at this site; the sites are: {known}")))
        };
        let (done, _) = self.propose_judged(call, &here, judged).await?;
        let sites = self.sites(&*self.applied_here(call).await?)?;
        Ok(pb::Sites { answer: Some(self.written(call, &done).await?), ..sites })
    }
}

impl Operate for pb::ListSitesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let mut sites = api.sites(&*reading.handle.view)?;
        if !sees_doubts(call.caller().role) {
            sites.unchecked.clear();
        }
        Ok(pb::Sites { answer: Some(api.disclose(call, &reading, Vec::new()).await?), ..sites })
    }
}

impl Operate for pb::PutMaxAgeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let most = OlderData::AGE_MAX.as_secs();
        if u64::from(self.max_age_s) > most {
            return Err(ApiError::field(
                "max_age_s",
                "OUT_OF_RANGE",
                format!("must be at most {most}, which is a day"),
            ));
        }
        let command = SiteCommand::PutMaxAge { site: self.site.clone(), max_age_s: self.max_age_s };
        api.change_site(call, &self.site, |_| Ok(command)).await
    }
}

impl Operate for pb::DrainSiteRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let judge = |sites: &[pb::Site]| {
            if !self.undo && !sites.iter().any(|it| it.name != self.site && !it.drained && !it.voters.is_empty()) {
                return Err(ApiError::field(
                    "site",
                    "INVALID",
                    "no other site could lead: each is drained, or has no voter",
                ));
            }
            Ok(SiteCommand::Drain { site: self.site.clone(), undo: self.undo })
        };
        api.change_site(call, &self.site, judge).await
    }
}
