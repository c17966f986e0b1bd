//! The owner's links between followed alerts. They keep the owner's ids, so either alert may arrive first.

use prost::Message;

use super::{mirror, read_mirrored_id};
use crate::{
    alert::AlertId,
    pb,
    state::{
        View, ViewError,
        commands::links::ends,
        context::{Applied, undecodable},
        family::{self, Family},
        scan_prefix,
        writer::Writer,
    },
};

fn prefix(source: &str, remote: AlertId) -> Vec<u8> {
    family::key(&[&family::of_source(family::MIRRORED_LINKS, source), remote.as_bytes()])
}

/// The links of a partner's alert, by their ids.
pub fn read_owners_links(view: &dyn View, source: &str, remote: AlertId) -> Result<Vec<pb::Link>, ViewError> {
    let mut links = Vec::new();
    scan_prefix(view, Family::Sources, &prefix(source, remote), |_, value| {
        links.push(pb::Link::decode(value).map_err(|error| ViewError(format!("a link of {source}: {error}")))?);
        Ok(true)
    })?;
    Ok(links)
}

/// The owner's links of the record `id`, with our ids at their ends.
pub fn read_mirrored_links(view: &dyn View, id: AlertId, alert: &pb::Alert) -> Result<Vec<pb::Link>, ViewError> {
    let Some((source, remote)) = mirror::origin(alert) else { return Ok(Vec::new()) };
    let (local, mut links) = (|remote| read_mirrored_id(view, &source.system, remote), Vec::new());
    for link in read_owners_links(view, &source.system, remote)? {
        if let Some((a, b)) = ends(&link)
            && let (Some(a), Some(b)) = (local(a)?, local(b)?)
            && [a, b].contains(&id)
        {
            links.push(pb::Link { alert_a: a.to_string(), alert_b: b.to_string(), ..link });
        }
    }
    Ok(links)
}

fn set(writer: &mut Writer<'_>, source: &str, link: &pb::Link, is_stored: bool) -> Result<(), ViewError> {
    ends(link).into_iter().flat_map(<[_; 2]>::from).try_for_each(|end| {
        let key = family::key(&[&prefix(source, end), link.id.as_bytes()]);
        writer.set(Family::Sources, key, is_stored.then(|| link.encode_to_vec()))
    })
}

pub(super) fn remove(writer: &mut Writer<'_>, source: &str, remote: AlertId) -> Result<(), ViewError> {
    read_owners_links(writer.view(), source, remote)?.iter().try_for_each(|link| set(writer, source, link, false))
}

pub(super) fn replace(writer: &mut Writer<'_>, source: &str, remote: AlertId, links: &[Vec<u8>]) -> Applied<()> {
    // The alert may have left the feed, or been purged, since they were fetched.
    if read_mirrored_id(writer.view(), source, remote)?.is_some() {
        remove(writer, source, remote)?;
        for link in links {
            set(writer, source, &pb::Link::decode(link.as_slice()).map_err(undecodable)?, true)?;
        }
    }
    Ok(())
}
