//! The searches whose time is in doubt, by their positions in the audit log.
//!
//! A node that starts while it is cut off dates its searches by its wall clock, and can check that clock only once it is
//! fresh again. A file marks that period, so a process that ends before the check leaves the doubt to the next one.

use alert_raft::RaftNode;
use alert_runtime::seam::Lane;
use alert_storage::{
    data_directory::replace_file,
    records::{seal, unseal},
};

use super::{OlderData, age::Dating};
use crate::audit::AuditLog;

pub const MISDATED: &str =
    "its clock was wrong or could not be checked, so these searches may have been checked for the wrong time";

/// It holds `Option<u64>`: `Dates::trusted_until`, while later searches are in doubt or await the check.
const FILE: &str = "dated-until";

pub struct Dates {
    /// The searches up to this record have the right time.
    trusted_until: u64,
    /// Those from there up to this record may not.
    doubted_until: u64,
    /// The content of the file.
    saved: Option<u64>,
    /// The searches in doubt may have been checked before the doubt arose.
    must_repeat: bool,
}

impl Dates {
    /// `head` is the last record of the earlier processes. A corrupt file puts all of them in doubt.
    pub async fn load(node: &RaftNode, head: u64) -> Self {
        let (files, path) = (node.host().files.clone(), node.storage().directory.log_root().join(FILE));
        let read =
            move || files.exists(&path).then(|| unseal(&files.read(&path).unwrap_or_default()).unwrap_or(Some(0)));
        let saved: Option<u64> = node.host().run(Lane::Snapshot, read).await.flatten();
        Self {
            trusted_until: saved.unwrap_or(head).min(head),
            doubted_until: head,
            saved,
            must_repeat: saved.is_some(),
        }
    }

    /// Marks the searches of this process as unchecked. It must succeed before the first one.
    pub async fn begin(&mut self, node: &RaftNode, head: u64) -> Option<()> {
        if self.saved.is_none() {
            (self.trusted_until, self.doubted_until) = (head, head);
        }
        self.save(node, Some(self.trusted_until)).await
    }

    async fn save(&mut self, node: &RaftNode, content: Option<u64>) -> Option<()> {
        if self.saved != content {
            let (files, path) = (node.host().files.clone(), node.storage().directory.log_root().join(FILE));
            let saved = node.host().run(Lane::Snapshot, move || replace_file(&*files, &path, &seal(&content))).await;
            saved
                .inspect_err(|error| tracing::warn!(%error, "failed to save which searches have the right time"))
                .ok()?;
            self.saved = content;
        }
        Some(())
    }

    pub fn is_in_doubt(&self, sequence: u64) -> bool {
        (self.trusted_until + 1..=self.doubted_until).contains(&sequence)
    }

    /// Takes the latest check of the clock into account. The log is checked up to the record `checked_until`.
    ///
    /// Returns the record to which that check must go back, if any, and `None` if the attempt must be repeated.
    pub async fn review(&mut self, older: &OlderData, audit: &AuditLog, checked_until: u64) -> Option<Option<u64>> {
        // In this order, so that the verdict covers every search up to `head`.
        let head = audit.head().borrow().0;
        let dating = older.ages.lock().dating();
        match dating {
            Dating::Wrong => {
                self.save(&older.node, Some(self.trusted_until)).await?;
                older.ages.lock().was_wrong = false;
                audit.flush().await;
                (self.doubted_until, self.must_repeat) = (audit.head().borrow().0, true);
            }
            Dating::Right if !self.must_repeat && checked_until >= self.doubted_until.min(head) => {
                self.save(&older.node, None).await?;
                (self.trusted_until, self.doubted_until) = (head, 0);
            }
            Dating::Right | Dating::Unchecked => {}
        }
        Some(std::mem::take(&mut self.must_repeat).then_some(self.trusted_until.min(checked_until)))
    }
}
