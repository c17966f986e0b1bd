//! Digests of ranges of alerts and hits, and our side of them for a followed source. See `pb::RangeDigest`.

use std::collections::{BTreeMap, BTreeSet};

use super::{Delivery, mirror::Mirror, read_absent_attachments, read_owners_links};
use crate::{
    alert::{AlertId, StoredAlert},
    codec, pb,
    state::{
        HitStatus, View, ViewError,
        alerts::{Loaded, ends_ms},
        family::{self, Family},
        read_hit,
    },
};

/// The most entries in one of the owner's ranges.
pub const RANGE_ENTRIES_MAX: usize = 4096;

/// See `pb::DigestEntry`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Entry {
    pub version: u64,
    pub links: u64,
}

impl Entry {
    pub fn of_alert(version: u64, links: &[pb::Link]) -> Self {
        let ids = links.iter().filter_map(|link| link.id.parse::<AlertId>().ok());
        Self { version, links: ids.fold(0, |all, id| all ^ u128::from_be_bytes(*id.as_bytes()) as u64) }
    }

    pub fn of_hit(hit: &pb::Hit) -> Self {
        Self { version: hit.conversation.len() as u64, links: 0 }
    }
}

/// By the owner's ids.
pub type Entries = BTreeMap<AlertId, Entry>;

pub fn digest(entries: &Entries) -> Vec<u8> {
    let mut hasher = blake3::Hasher::new();
    for (id, entry) in entries {
        hasher.update(id.as_bytes()).update(&entry.version.to_be_bytes()).update(&entry.links.to_be_bytes());
    }
    hasher.finalize().as_bytes().to_vec()
}

/// Our side of one range.
#[derive(Debug, Default)]
pub struct Held {
    pub entries: Entries,
    /// The range's last id; `None` = it has no end. It is earlier than requested if we have far too many entries.
    pub last: Option<AlertId>,
    /// The alerts that lack the content of an attachment.
    pub incomplete: BTreeSet<AlertId>,
}

impl Held {
    fn scan(
        view: &dyn View,
        (family, prefix): (Family, &[u8]),
        (after, last): (Option<AlertId>, Option<AlertId>),
        mut visit: impl FnMut(&mut Self, AlertId, &[u8]) -> Result<(), ViewError>,
    ) -> Result<Self, ViewError> {
        let (mut held, mut cursor) = (Self { last, ..Self::default() }, view.cursor(family));
        cursor.seek(&after.map_or(prefix.to_vec(), |id| family::key(&[prefix, id.as_bytes(), &[0]])), prefix)?;
        while let Some((key, value)) = cursor.entry()
            && let Some(id) =
                AlertId::from_slice(&key[prefix.len()..]).filter(|id| held.last.is_none_or(|last| *id <= last))
        {
            visit(&mut held, id, value)?;
            if held.entries.len() == 2 * RANGE_ENTRIES_MAX {
                held.last = Some(id);
            }
            cursor.next()?;
        }
        Ok(held)
    }

    /// An alert has its owner's version if it is active, has expired on time, or is a listed difference. Any other has
    /// version 0.
    pub fn alerts(
        view: &dyn View,
        source: &str,
        range: (Option<AlertId>, Option<AlertId>),
        now_ms: u64,
    ) -> Result<Self, ViewError> {
        Self::scan(
            view,
            (Family::Sources, &family::of_source(family::MIRRORED, source)),
            range,
            |held, remote, value| {
                let Mirror { local, mut version, hash, .. } = codec::decode(value)?;
                if let Some(id) = local.filter(|_| hash.is_some())
                    && let Some(bytes) = view.get(Family::Alerts, id.as_bytes())?
                {
                    let stored = StoredAlert::decode(&bytes)?;
                    if stored.header.state != pb::AlertState::Active as i32 {
                        let last = Loaded::new(view, stored)?.last_content(view, id)?;
                        if last.as_ref().and_then(ends_ms).is_none_or(|at_ms| at_ms > now_ms) {
                            version = 0;
                        }
                    } else if !read_absent_attachments(view, id, &stored)?.is_empty() {
                        held.incomplete.insert(remote);
                    }
                }
                held.entries.insert(remote, Entry::of_alert(version, &read_owners_links(view, source, remote)?));
                Ok(())
            },
        )
    }

    /// The hits that the source has confirmed under our ids.
    pub fn hits(view: &dyn View, source: &str, range: (Option<AlertId>, Option<AlertId>)) -> Result<Self, ViewError> {
        Self::scan(view, (Family::Hits, family::DELIVERIES), range, |held, id, value| {
            let delivery: Delivery = codec::decode(value)?;
            if delivery.source.eq_ignore_ascii_case(source)
                && delivery.delivered.is_some_and(|it| it.0 == id.to_string())
            {
                let (mut hit, status) = (read_hit(view, id)?.unwrap_or_default(), HitStatus::read(view, id)?);
                hit.conversation.retain(|message| !crate::state::commands::notice_messages::is_local(message));
                let mut entry = Entry::of_hit(&hit);
                entry.version += (status.purged_ms.len() + status.notices.skipped_ms.len()) as u64;
                held.entries.insert(id, entry);
            }
            Ok(())
        })
    }
}
