//! The members that a node has seen while it wrote one log. A restore forgets a node that joined after its backup, and
//! this list still shows that its log exists.

use std::{collections::BTreeMap, io, path::Path};

use alert_core::pb;

use crate::{Disk, damaged, disk::if_present};

const FILE: &str = "members";
const FILE_BYTES_MAX: usize = 1 << 20;
const SUMMARY_PREFIX: &str = "members:";

/// By Raft id: the incarnation, and the time at which it left in milliseconds, or 0.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Members(BTreeMap<u64, (String, u64)>);

impl Members {
    /// Empty for the log of an earlier release.
    pub fn read(disk: &dyn Disk, directory: &Path) -> io::Result<Self> {
        let bytes = if_present(disk.read_at(&directory.join(FILE), 0, FILE_BYTES_MAX))?.unwrap_or_default();

        let all: Option<_> = String::from_utf8_lossy(&bytes).lines().map(parse).collect();
        all.map(Self).ok_or_else(|| damaged(&directory.join(FILE), "a line is not ID INCARNATION TIME"))
    }

    /// Adds the `current` ids and incarnations to the stored list, and notes that the others have left.
    pub fn update(disk: &dyn Disk, directory: &Path, current: BTreeMap<u64, String>, now_ms: u64) -> io::Result<()> {
        let before = Self::read(disk, directory)?;
        let mut all =
            BTreeMap::from_iter(before.until(now_ms).map(|(id, data, left_ms)| (id, (data.to_owned(), left_ms))));
        all.extend(current.into_iter().map(|(id, data)| (id, (data, 0))));
        let text = String::from_iter(all.iter().map(|(id, (data, left_ms))| format!("{id} {data} {left_ms}\n")));
        if all == before.0 { Ok(()) } else { disk.replace(&directory.join(FILE), text.as_bytes()) }
    }

    /// Each id with its incarnation and the end of its membership, for a log that ends at `end_ms`.
    pub fn until(&self, end_ms: u64) -> impl Iterator<Item = (u64, &str, u64)> {
        self.0.iter().map(move |(id, (data, left_ms))| (*id, &**data, if *left_ms == 0 { end_ms } else { *left_ms }))
    }

    /// The `members` of a closing record.
    pub fn listed(&self, end_ms: u64) -> Vec<pb::AuditMember> {
        let member =
            |(node_id, data, until_ms): (_, &str, _)| pb::AuditMember { node_id, incarnation: data.into(), until_ms };
        self.until(end_ms).map(member).collect()
    }

    /// The members that a closing record lists.
    pub fn of_closing(record: pb::AuditRecord) -> Self {
        if record.members.is_empty() {
            return Self::from_summary(&record.context.unwrap_or_default().justification);
        }
        Self(record.members.into_iter().map(|it| (it.node_id, (it.incarnation, it.until_ms))).collect())
    }

    /// The same as text. Below feature version 6, it is the justification of a closing record.
    pub fn summary(&self, end_ms: u64) -> String {
        self.until(end_ms)
            .fold(SUMMARY_PREFIX.into(), |text, (id, data, until_ms)| format!("{text} {id}/{data}/{until_ms}"))
    }

    /// Reads a [summary](Self::summary).
    pub(crate) fn from_summary(text: &str) -> Self {
        Self(text.strip_prefix(SUMMARY_PREFIX).unwrap_or("").split(' ').filter_map(parse).collect())
    }
}

fn parse(member: &str) -> Option<(u64, (String, u64))> {
    let mut words = member.split([' ', '/']);
    Some((words.next()?.parse().ok()?, (words.next()?.into(), words.next()?.parse().ok()?)))
}

/// Stands for an incarnation in a cluster's lineage.
/// Never 0, which means "not known". The top bit is set, so that the encoded length is constant.
pub fn fingerprint(incarnation: &str) -> u64 {
    let hash = blake3::hash(incarnation.as_bytes());
    u64::from_le_bytes(*hash.as_bytes().first_chunk().expect("a hash has 32 bytes")) | (1 << 63)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RealDisk;

    #[test]
    fn a_member_that_left_stays_listed_with_that_time() {
        let directory = tempfile::tempdir().unwrap();
        let (read, file) = (|| Members::read(&RealDisk, directory.path()), directory.path().join(FILE));
        for (ids, now_ms) in [([1, 2], 10), ([1, 3], 20), ([1, 3], 30)] {
            Members::update(&RealDisk, directory.path(), ids.map(|id| (id, "a".into())).into(), now_ms).unwrap();
        }
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "1 a 0\n2 a 20\n3 a 0\n");
        let summary = read().unwrap().summary(40);
        assert_eq!(summary, "members: 1/a/40 2/a/20 3/a/40");
        let context = Some(pb::CallContext { justification: summary.clone(), ..Default::default() });
        let members = read().unwrap().listed(40);
        for closing in
            [pb::AuditRecord { context, ..Default::default() }, pb::AuditRecord { members, ..Default::default() }]
        {
            assert_eq!(Members::of_closing(closing).summary(0), summary);
        }
        std::fs::write(&file, "1 a 0\n2 a").unwrap();
        assert!(read().is_err());
    }
}
