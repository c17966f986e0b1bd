//! Sites: their maximum age of data, their maintenance, and their votes.

use std::collections::BTreeMap;

use alert_core::{
    alert::{
        Role,
        time::{field_ms, from_ms},
    },
    pb,
    state::{
        DAY_MS, LAYOUT_LEVEL, Meta, View,
        command::Command,
        findings,
        leases::{self, Lease, Target, read_leases},
        sites::{REPORTS_MAX, Report, SiteCommand, read_reports, read_sites},
    },
};
use alert_proto::OlderData;

use super::findings::sees_doubts;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, call::Call, read::Reading, redact::short_text, unary::Operate},
};

const LEASE_MAX_MS: u64 = 30 * DAY_MS;

impl Api {
    fn sites(&self, call: &Call, view: &dyn View) -> ApiResult<pb::Sites> {
        let (stored, members) = (read_sites(view)?, self.store().topology().nodes);
        let limited = stored.max_age_s.keys().filter(|site| stored.max_age(site).is_some());
        let now_ms = Meta::read(view)?.time_ms.max(self.host().clock.wall_ms());
        let leases = Vec::from_iter(read_leases(view, now_ms)?.iter().map(Lease::to_proto));
        let drained = || leases.iter().map(|it| &it.site).filter(|it| !it.is_empty());
        let names = members.iter().map(|it| &it.data_centre).chain(limited).chain(drained());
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
                drained: drained().any(|it| it == name),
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
        let leases = if call.caller().role == Role::Operator { leases } else { Vec::new() };
        Ok(pb::Sites { answer: None, sites, unchecked, leases })
    }

    fn check_site(&self, call: &Call, here: &Reading, name: &str) -> ApiResult<()> {
        let known = Vec::from_iter(self.sites(call, &*here.handle.view)?.sites.into_iter().map(|it| it.name));
        if known.iter().any(|it| it == name) {
            return Ok(());
        }
        let message = format!("no member is at this site; the sites are: {}", known.join(", "));
        Err(ApiError::field("site", "INVALID", message))
    }

    /// Proposes the command that `judge` makes, and returns all sites.
    async fn change_site(
        &self,
        call: &Call,
        judge: impl FnOnce(&Reading) -> ApiResult<Command>,
    ) -> ApiResult<pb::Sites> {
        let here = self.here(call).await?;
        let judged = judge(&here).map(|command| (command, Vec::new()));
        let (done, _) = self.propose_judged(call, &here, judged).await?;
        let sites = self.sites(call, &*self.applied_here(call).await?)?;
        Ok(pb::Sites { answer: Some(self.written(call, &done).await?), ..sites })
    }
}

impl Operate for pb::ListSitesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let mut sites = api.sites(call, &*reading.handle.view)?;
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
        api.change_site(call, |here| api.check_site(call, here, &self.site).map(|()| Command::Site(command.into())))
            .await
    }
}

impl Operate for pb::DrainSiteRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.change_site(call, |here| api.judge_drain(call, here, self)).await
    }
}

impl Api {
    fn judge_drain(&self, call: &Call, here: &Reading, asked: &pb::DrainSiteRequest) -> ApiResult<Command> {
        let (members, now_ms) = (self.store().topology().nodes, here.now_ms);
        let open = read_leases(&*here.handle.view, now_ms)?;
        let target = if asked.node.is_empty() {
            self.check_site(call, here, &asked.site)?;
            Target::Site(asked.site.clone())
        } else {
            here.require_level(LAYOUT_LEVEL)?;
            let target = Target::Node(asked.node.clone());
            let is_known = members.iter().any(|it| it.name == asked.node) || open.iter().any(|it| it.target == target);
            if !is_known || !asked.site.is_empty() {
                return Err(ApiError::field("node", "INVALID", "give either a site or the name of a member"));
            }
            target
        };
        let duration_ms = if asked.duration_s == 0 { leases::DEFAULT_MS } else { u64::from(asked.duration_s) * 1000 };
        if duration_ms > LEASE_MAX_MS {
            return Err(ApiError::field("duration_s", "OUT_OF_RANGE", "a lease lasts at most 30 days"));
        }
        let (covered, others): (Vec<_>, Vec<_>) =
            members.iter().filter(|it| it.voter).partition(|it| target.covers(&it.name, &it.data_centre));
        let (system, officer) = (&call.caller().system, &call.context.message.officer_ref);
        let lease = Lease {
            target,
            has_voters: !covered.is_empty(),
            holder: if system == officer { system.clone() } else { format!("{system} ({officer})") },
            reason: short_text("reason", &asked.reason)?,
            since_ms: now_ms,
            until_ms: now_ms + duration_ms,
        };
        if !asked.undo {
            if let Some(other) = open.iter().find(|it| it.excludes(&lease)) {
                let (other, name) = (other.to_proto().describe(), other.target.name());
                let message = format!("{other}; wait, or have its holder run 'alertctl cluster undrain {name}'");
                return Err(ApiError::new(ErrorCode::AdminRefused, message));
            }
            if others.is_empty() {
                return Err(ApiError::field("site", "INVALID", "no other site could lead, because none has a voter"));
            }
        }
        Ok(match here.has_level(LAYOUT_LEVEL)? {
            false => Command::Site(SiteCommand::Drain { site: asked.site.clone(), undo: asked.undo }.into()),
            true if asked.undo => Command::EndLease(lease.target),
            true => Command::TakeLease(lease.into()),
        })
    }
}
