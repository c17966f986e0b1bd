//! Pagination: page sizes and page tokens. A token is authenticated, encrypted and valid only for the same query.

use alert_core::limits::PAGE_RECORDS_MAX;
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, PAGE_RECORDS_DEFAULT, PAGE_SCAN_TIME_MAX, SCAN_ENTRIES_PER_CHECK},
};
use serde::{Deserialize, Serialize};

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, call::Call, worker::Gone},
    request::tokens::TokenKind,
};

#[derive(Serialize, Deserialize)]
struct Position {
    /// Hash of caller, operation and question.
    question: [u8; 16],
    /// The last key looked at.
    after: Vec<u8>,
}

/// One page of a list.
pub(crate) struct Page {
    /// Most records.
    pub size: usize,
    /// Go on after this key; `None` = from the beginning.
    pub after: Option<Vec<u8>>,
    question: [u8; 16],
}

/// How many records a page has when the caller asks for `asked`.
fn page_size(asked: u32) -> usize {
    match asked as usize {
        0 => PAGE_RECORDS_DEFAULT,
        asked => asked.min(PAGE_RECORDS_MAX),
    }
}

impl Page {
    /// The page that `token` leads to. `question` is what the caller asks apart from the page itself.
    pub fn open(api: &Api, call: &Call, size: u32, token: &[u8], question: &[u8]) -> ApiResult<Self> {
        let mut hasher = blake3::Hasher::new();
        for part in [call.operation.method.as_bytes(), call.caller().to_string().as_bytes(), question] {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        let question = *hasher.finalize().as_bytes().first_chunk().expect("a BLAKE3 hash is longer than 16 bytes");
        let after = if token.is_empty() {
            None
        } else {
            let position: Position = api.sealer().open(TokenKind::Page, &api.store().cluster(), token)?;
            if position.question != question {
                let message = "the page token belongs to a different query; start again without it";
                return Err(ApiError::new(ErrorCode::TokenInvalid, message));
            }
            Some(position.after)
        };
        Ok(Self { size: page_size(size), after, question })
    }

    /// The key of a list that is ordered by a number; 0 on the first page.
    pub fn after_number(&self) -> u64 {
        self.after.as_deref().and_then(|key| key.try_into().ok()).map_or(0, u64::from_be_bytes)
    }

    /// The token of the page that begins after `key`.
    pub fn next(&self, api: &Api, key: &[u8]) -> Vec<u8> {
        let position = Position { question: self.question, after: key.to_vec() };
        api.sealer().seal(TokenKind::Page, &api.store().cluster(), position)
    }
}

/// What a page still has room and time for.
pub(crate) struct Room<'a> {
    limit: usize,
    gone: &'a Gone,
    until: Deadline,
    looked_at: usize,
    taken: usize,
    bytes: usize,
}

impl<'a> Room<'a> {
    /// For at most `limit` records, as long as somebody waits for them.
    pub fn new(limit: usize, gone: &'a Gone) -> Self {
        Self { limit, gone, until: Deadline::now() + PAGE_SCAN_TIME_MAX, looked_at: 0, taken: 0, bytes: 0 }
    }

    /// A record of so many bytes goes into the page.
    pub fn take(&mut self, bytes: usize) {
        self.taken += 1;
        self.bytes += bytes;
    }

    /// To be asked after each entry that was looked at: the page ends with it.
    pub fn is_over(&mut self) -> bool {
        self.looked_at += 1;
        let looks_up = self.looked_at.is_multiple_of(SCAN_ENTRIES_PER_CHECK);
        let is_late = looks_up && (self.gone.is_gone() || Deadline::now() >= self.until);
        is_late || self.taken >= self.limit || self.bytes >= ANSWER_BYTES_MAX
    }
}

#[cfg(test)]
mod tests {
    use alert_core::codec;

    use super::*;

    #[test]
    fn bytes_of_a_place_in_a_list_do_not_change() {
        let position = Position { question: [7; 16], after: vec![1, 2, 3] };
        assert_eq!(codec::encode(&position), [&[1][..], &[7; 16], &[3, 1, 2, 3]].concat());
    }
}
