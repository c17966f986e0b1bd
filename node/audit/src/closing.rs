//! The closing record. A hash chain cannot show that its end is missing, so only this record proves a log complete.

use std::{io, path::Path};

use alert_core::{
    alert::{Role, time::from_ms},
    audit::{Chain, End, file_name},
    pb,
};

use crate::{Directory, Disk, Filter, Indexes, Members, damaged};

/// The operation of a closing record.
pub const CLOSE: &str = "close-log";

/// Ends the log in `directory` with a closing record, unless it has one. No node may write there again. Returns that
/// record's sequence.
pub fn close(disk: &dyn Disk, directory: &Path, by: &str, at_ms: u64) -> io::Result<u64> {
    let mut files = Directory::new(directory).list_archive(disk)?;
    let (file, reader, last) = loop {
        let file = files.pop().ok_or_else(|| damaged(directory, "it has no audit record"))?;
        let mut reader = Indexes::default().open(disk, file.clone(), &Filter::default(), End::MayBeCut)?;
        let end = reader.blocks().last().map_or(0, |(block, _)| block.place.end);
        // No response has waited for an incomplete record.
        if let Ok(torn) = disk.read_at(&file.path, end, file.size_bytes.saturating_sub(end) as usize)
            && !torn.is_empty()
        {
            disk.replace(&file.path.with_added_extension(format!("cut-at-{end}")), &torn)?;
            disk.replace(&file.path, &file.read(disk, 0..end)?)?;
        }
        if let Some(last) = reader.last_record(disk)? {
            break (file, reader, last);
        }
    };
    if last.operation == CLOSE {
        return Ok(last.sequence);
    }
    let (mut chain, mut bytes) = (Chain { next_sequence: last.sequence + 1, head: reader.links().1 }, Vec::new());
    let members = Members::read(disk, directory)?;
    let mut record = pb::AuditRecord {
        // Unique for each log, so that readers do not merge two closing records.
        search_id: alert_core::alert::AlertId::from_bytes(*chain.head.first_chunk().expect("a hash has 32 bytes"))
            .to_string(),
        at: Some(from_ms(at_ms)),
        caller: Some(pb::AuditCaller {
            system: last.node.clone(),
            role: Role::Node.name().into(),
            ..Default::default()
        }),
        node: last.node,
        context: Some(pb::CallContext {
            officer_ref: by.into(),
            // The feature version is not known here, so the cluster may still go back.
            justification: members.summary(at_ms),
            ..Default::default()
        }),
        members: members.listed(at_ms),
        operation: CLOSE.into(),
        attempt: 1,
        outcome: "Ok".into(),
        ..Default::default()
    };
    chain.append(&mut record, &mut bytes);
    disk.replace(&file.path.with_file_name(file_name(record.sequence)), &bytes)?;
    Ok(record.sequence)
}
