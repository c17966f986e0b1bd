//! The right to a copy: its registration, and its lock or purge when the right ends.

use alert_proto::v1 as pb;
use tokio::time::sleep;

use super::{CopyError, End, Event, NationalCopy, PAUSE, State, Status, Step, Storage, bind_cluster};
use crate::Error;

/// How often to try again when calls are refused under an agreement that is neither suspended nor ended. One whose
/// validity has just run out ends a moment later.
const ACTIVE_RETRIES: u32 = 2;

impl<S: Storage> NationalCopy<S> {
    /// Gives the copy up: deletes every alert, and sends the proof of purge. The storage cannot be used again.
    ///
    /// # Errors
    /// The first error. Call it again until it succeeds.
    pub async fn purge(&mut self) -> Result<End, CopyError<S::Error>> {
        self.storage.rollback().await.map_err(CopyError::Storage)?;
        let mut status = self.status().await?;
        if status.cluster.is_empty() && status.copy_id.is_empty() {
            return Err(CopyError::OtherCopy("this has never held a copy".into()));
        }
        if !status.agreement.is_empty() {
            bind_cluster(&mut status, &self.client.purge_order(pb::GetPurgeOrderRequest::default()).await?.answer)?;
        }
        if !matches!(status.state, State::Purging | State::Purged) {
            self.begin_purge(status).await.map_err(CopyError::Storage)?;
        }
        self.catch_up().await
    }

    /// A new copy stores its id first, so that a crash leaves no registration without a copy. A stored copy
    /// without an id stays unnamed until the store has its id.
    pub(super) async fn register(&mut self, mut status: Status) -> Step<Option<End>, S> {
        let was_unnamed = !status.cluster.is_empty();
        if status.copy_id.is_empty() {
            status.copy_id = self.client.routing().random().search_id();
            if !was_unnamed {
                self.set_status(&status).await?;
            }
        }
        let request = pb::RegisterCopyRequest { context: None, copy_id: status.copy_id.clone(), was_unnamed };
        self.export_token.clear();
        let response = self.client.register_copy(request).await?;
        bind_cluster(&mut status.clone(), &response.answer)?;
        self.export_token = response.export_token;
        self.set_status(&status).await?;
        self.is_registered = true;
        Ok(None)
    }

    /// Locks the copy, then asks whether it must be purged. An error alone never deletes anything.
    pub(super) async fn refused(&mut self, refusal: Error) -> Step<(), S> {
        let mut status = self.status().await?;
        if std::mem::replace(&mut status.state, State::Suspended) == State::Empty {
            status.cursor.clear();
        }
        self.set_status(&status).await?;
        let response = match self.client.purge_order(pb::GetPurgeOrderRequest::default()).await {
            Ok(response) => response,
            Err(error) if error.retryable && !self.once => return Err(error.into()),
            Err(error) => {
                (self.report)(Event::PurgeOrderUnknown(error));
                return Err(CopyError::NotInForce(refusal));
            }
        };
        if response.order.as_ref().is_some_and(|order| order.agreement_id == status.agreement) {
            bind_cluster(&mut status, &response.answer)?;
            return self.begin_purge(status).await.map_err(CopyError::Storage);
        }
        self.refusals += 1;
        if response.state() != pb::AgreementState::Active || self.refusals > ACTIVE_RETRIES {
            return Err(CopyError::NotInForce(refusal));
        }
        sleep(PAUSE).await;
        Ok(())
    }

    /// Deletes every alert, and keeps their count and hash for the proof.
    async fn begin_purge(&mut self, mut status: Status) -> Result<(), S::Error> {
        (self.report)(Event::Purging(status.agreement.clone()));
        (status.purged_alerts, status.purged_hash) = self.storage.digest().await?;
        self.storage.begin().await?;
        self.storage.clear().await?;
        self.storage.commit(&Status { state: State::Purging, cursor: Vec::new(), as_of: None, ..status }).await
    }

    /// Removes the traces of the deleted alerts, and only then sends the proof. Safe to repeat.
    pub(super) async fn finish_purge(&mut self, mut status: Status) -> Step<End, S> {
        while status.state == State::Purging {
            let Some(statement) = self.storage.scrub().await.map_err(CopyError::Storage)? else {
                if self.once {
                    return Err(CopyError::ScrubBlocked);
                }
                (self.report)(Event::ScrubBlocked);
                sleep(PAUSE).await;
                continue;
            };
            let (stated_by, contents_hash) = (self.client.defaults().officer_ref.clone(), status.purged_hash.clone());
            let proof = pb::PurgeProof { statement, stated_by, stated_at: None, contents_hash };
            if !status.agreement.is_empty() {
                let (copy, proof) = (status.copy_id.clone(), Some(proof));
                self.client
                    .confirm_copy_purge(pb::ConfirmCopyPurgeRequest { copy, proof, ..Default::default() })
                    .await?;
            }
            status.state = State::Purged;
            self.set_status(&status).await?;
        }
        Ok(End::Purged(status.purged_alerts))
    }
}
