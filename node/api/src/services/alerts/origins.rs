//! Finds stored alerts by their owner's reference, whatever the case of the authority and the source system.
//!
//! The state keys an alert by a hash of its origin and reference, exactly as they were written. Every origin in use
//! appears in a label, so the labels give the spellings to look up.

use alert_core::{
    pb,
    state::{Origin, catalogue::read_aliased, read_reference},
};

use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        read::Reading,
        redact::{Seen, known_party},
    },
};

impl Api {
    /// The one alert with this reference that the viewer sees. A hidden one answers as a missing one.
    pub(super) fn find_by_reference(&self, reading: &Reading, wanted: &pb::AlertReference) -> ApiResult<Seen> {
        let owner = wanted.owner.as_ref().map(|owner| known_party("reference.owner", &owner.code)).transpose()?;
        let fits = |wanted: &str, held: &str| wanted.is_empty() || wanted.eq_ignore_ascii_case(held);
        let mut found = Vec::new();
        let is_wanted = |origin: &Origin| {
            owner.is_none_or(|owner| owner.code == origin.party)
                && fits(&wanted.authority, &origin.authority)
                && fits(&wanted.system, &origin.system)
        };
        for origin in self.origins(reading)?.iter() {
            if is_wanted(origin)
                && let Some((id, true)) = read_reference(&*reading.handle.view, origin, &wanted.reference)?
            {
                found.extend(self.find(reading, id)?);
            }
        }
        if found.is_empty() {
            found = self.find_followed(reading, &wanted.reference, is_wanted)?;
        }
        if found.len() > 1 {
            let message = "several alerts have this reference; also give the source system, owner or authority";
            return Err(ApiError::field("reference", "INVALID", message));
        }
        found.pop().ok_or_else(|| ApiError::not_found("alert"))
    }

    /// The visible followed alerts that have this reference or id in their owner's store.
    pub(super) fn find_followed(
        &self,
        reading: &Reading,
        alias: &str,
        is_wanted: impl Fn(&Origin) -> bool,
    ) -> ApiResult<Vec<Seen>> {
        let mut found = Vec::new();
        for id in read_aliased(&*reading.handle.view, alias)? {
            let Some(seen) = self.find(reading, id)? else { continue };
            let origin = Origin::of(&seen.stored.to_alert()?);
            found.extend((reading.rules.followed(&origin.system).is_some() && is_wanted(&origin)).then_some(seen));
        }
        Ok(found)
    }

    /// Gives `alert` the spelling of its origin under which the store already knows its reference. Otherwise a record
    /// stored as "uk" would be created again as "UK". `sent` is the origin before canonicalisation.
    pub(super) fn keep_stored_origin(&self, here: &Reading, sent: &Origin, alert: &mut pb::Alert) -> ApiResult<()> {
        let Some(source) = alert.core.as_ref().and_then(|core| core.source.as_ref()) else { return Ok(()) };
        let canonical = Origin::of(alert);
        let sent = Origin { party: canonical.party.clone(), ..sent.clone() };
        let origins = self.origins(here)?;
        let first = Origin { party: canonical.party.clone(), ..Origin::default() };
        let of_party = origins.range(first..).take_while(|origin| origin.party == canonical.party);
        let spellings: Vec<&Origin> = of_party
            .filter(|origin| {
                let is_same = origin.authority.eq_ignore_ascii_case(&canonical.authority)
                    && origin.system.eq_ignore_ascii_case(&canonical.system);
                (is_same || **origin == sent) && here.viewer.keeps(&origin.party, &origin.authority)
            })
            .collect();
        if spellings.iter().all(|origin| **origin == canonical) {
            return Ok(());
        }
        let mut stored = Vec::new();
        for origin in spellings {
            stored.extend(read_reference(&*here.handle.view, origin, &source.reference)?.map(|held| (origin, held)));
        }
        let best = stored.into_iter().max_by_key(|(origin, (_, is_live))| (*is_live, **origin == sent));
        if let Some((origin, _)) = best {
            respell(alert, origin);
        }
        Ok(())
    }
}

/// Spells the record's authority and source system as in `origin`.
pub(super) fn respell(alert: &mut pb::Alert, origin: &Origin) {
    let Some(core) = &mut alert.core else { return };
    if let Some(authority) = core.owner.as_mut().and_then(|owner| owner.authority.as_mut()) {
        authority.value.clone_from(&origin.authority);
    }
    if let Some(source) = &mut core.source {
        source.system.clone_from(&origin.system);
    }
}
