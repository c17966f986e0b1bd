//! Refuses bulk data while the cluster is short of disk space. The rest of the space is kept for the audit log, and for
//! cancellations and other changes to existing alerts.

use alert_core::state::{
    command::{Answer, Command, Done, Proposal},
    done_before,
};

use super::api::Api;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::call::Call,
};

/// True for the commands that are refused while a disk is nearly full.
fn adds_data(command: &Command) -> bool {
    matches!(command.kind(), Command::Create { .. } | Command::Import { .. } | Command::PutAttachmentChunk { .. })
}

impl Api {
    /// Proposes a caller's command, unless it adds data and a disk is nearly full.
    pub(super) async fn propose_if_room(&self, call: &Call, proposal: Proposal) -> ApiResult<Answer> {
        let Some(shortage) = adds_data(&proposal.command).then(|| self.store().disk_shortage()).flatten() else {
            let proposal = Proposal { command: self.with_record(call, proposal.command).await?, ..proposal };
            let _stage = call.trace.stage("replicate");
            return Ok(self.store().propose(proposal, call.deadline).await?);
        };
        // A retry of a write that was applied gets its first result.
        if let Some(request) = &proposal.request
            && let Some(done) = done_before(&*self.here(call).await?.handle.view, call.caller(), request)?
        {
            return Ok(Ok(Done { repeated: true, ..done }));
        }
        Err(disk_full(&shortage))
    }

    /// The same for a group, with one answer for each of its commands.
    pub(super) async fn propose_group_if_room(&self, call: &Call, proposal: Proposal) -> ApiResult<Vec<Answer>> {
        if let Some(shortage) = adds_data(&proposal.command).then(|| self.store().disk_shortage()).flatten() {
            return Err(disk_full(&shortage));
        }
        let proposal = Proposal { command: self.with_record(call, proposal.command).await?, ..proposal };
        let _stage = call.trace.stage("replicate");
        Ok(self.store().propose_group(proposal, call.deadline).await?)
    }
}

fn disk_full(shortage: &str) -> Box<ApiError> {
    let message =
        format!("{shortage}, so new alerts, imports and attachments are refused; ask the operator to free space");
    ApiError::new(ErrorCode::DiskFull, message)
}
