//! The cursor of a watch or export: an encrypted resume position, bound to the caller's scope.

use alert_core::pb;
use prost::Message;
use serde::{Deserialize, Serialize};

use crate::{
    errors::ApiResult,
    pipeline::{api::Api, read::Reading},
    request::tokens::TokenKind,
};

/// Who looks, at what: all that decides which alerts a copy holds, apart from the alerts themselves. When it changes, the
/// changes of alerts no longer tell everything, and a copy begins anew.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scope([u8; 8]);

impl Scope {
    /// Of whoever reads, asking with this filter.
    pub fn of(reading: &Reading, filter: Option<&pb::AlertFilter>) -> Self {
        Self::hash(reading, filter, reading.viewer.purpose())
    }

    /// True if it is still the scope of the reader. One from before feature version 3 has no purpose.
    pub fn fits(self, reading: &Reading, filter: Option<&pb::AlertFilter>) -> bool {
        [reading.viewer.purpose(), None].into_iter().any(|purpose| self == Self::hash(reading, filter, purpose))
    }

    fn hash(reading: &Reading, filter: Option<&pb::AlertFilter>, purpose: Option<&str>) -> Self {
        let viewer = &reading.viewer;
        let caller = viewer.caller();
        let mut hasher = blake3::Hasher::new();
        let mut part = |bytes: &[u8]| {
            hasher.update(&(bytes.len() as u64).to_le_bytes());
            hasher.update(bytes);
        };
        for text in [&caller.country, &caller.authority] {
            part(text.as_bytes());
        }
        part(caller.role.name().as_bytes());
        // Where the rules place the caller: suspensions and flags have territories.
        viewer.territories().iter().for_each(|territory| part(territory.as_bytes()));
        if viewer.is_gateway() {
            part(b"gateway");
        }
        if let Some(agreement) = viewer.agreement() {
            part(agreement.id.as_bytes());
            part(&agreement.version.to_le_bytes());
        }
        viewer.hidden_sources().iter().for_each(|source| part(source.system.as_bytes()));
        part(reading.rules.sight_hash());
        part(&filter.map(pb::AlertFilter::encode_to_vec).unwrap_or_default());
        purpose.iter().for_each(|purpose| part(purpose.as_bytes()));
        Self(*hasher.finalize().as_bytes().first_chunk().expect("a BLAKE3 hash is longer than 8 bytes"))
    }
}

/// Where a watch goes on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// Everything up to here has been sent, or was not for this caller.
    pub revision: u64,
    /// For whom.
    pub scope: Scope,
}

/// A cursor behind which a watch goes on.
pub fn feed_cursor(api: &Api, revision: u64, scope: Scope) -> Vec<u8> {
    api.sealer().seal(TokenKind::Feed, &api.store().cluster(), Position { revision, scope })
}

/// What a cursor says.
///
/// # Errors
/// `TOKEN_INVALID`, `TOKEN_EPOCH`.
pub fn open_cursor(api: &Api, cursor: &[u8]) -> ApiResult<Position> {
    api.sealer().open(TokenKind::Feed, &api.store().cluster(), cursor)
}

/// How far a cursor is, for tests that keep a copy.
pub fn revision_of_cursor(api: &Api, cursor: &[u8]) -> u64 {
    open_cursor(api, cursor).expect("a cursor of this cluster").revision
}

#[cfg(test)]
mod tests {
    use alert_core::codec;

    use super::*;

    #[test]
    fn bytes_of_a_place_in_the_feed_do_not_change() {
        let position = Position { revision: 300, scope: Scope([1, 2, 3, 4, 5, 6, 7, 8]) };
        assert_eq!(codec::encode(&position), [1, 251, 44, 1, 1, 2, 3, 4, 5, 6, 7, 8]);
    }
}
