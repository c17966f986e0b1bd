//! Audit receipts. A receipt is the position of a record in a node's audit log. Gaps between positions would reveal
//! other callers' volumes, so partners get receipts that are encrypted, randomised and of constant length.

use alert_runtime::backend::Receipt;
use data_encoding::{BASE32_DNSSEC, Encoding};

use super::{api::Api, call::Call};
use crate::{
    errors::{ApiError, ApiResult},
    request::tokens::TokenKind,
};

/// Every receipt is sealed at this length, in bytes, that of the longest: a name of 63 letters, a sequence of 20 digits
/// and 8 of the hash. What comes of it fits where a hit holds a receipt.
const RECEIPT_BYTES: usize = 93;
/// How a sealed one is written: in small letters and digits, a fifth shorter than in hexadecimal digits.
const SEALED: Encoding = BASE32_DNSSEC;

impl Api {
    /// The receipt as this caller gets it.
    pub(crate) fn receipt_for(&self, call: &Call, receipt: &Receipt) -> String {
        if receipt.0.is_empty() { String::new() } else { self.receipts_for(call, vec![receipt.clone()]).remove(0) }
    }

    /// The same for the receipts of a group, none of which is empty.
    pub(crate) fn receipts_for(&self, call: &Call, receipts: Vec<Receipt>) -> Vec<String> {
        let receipts = receipts.into_iter().map(|receipt| receipt.0);
        if !call.is_partner() {
            return receipts.collect();
        }
        let padded =
            receipts.map(|receipt| [&*receipt, &" ".repeat(RECEIPT_BYTES.saturating_sub(receipt.len()))].concat());
        let cluster = self.store().cluster();
        self.sealer().seal_each(TokenKind::Receipt, &cluster, padded).map(|sealed| SEALED.encode(&sealed)).collect()
    }

    /// What a receipt that somebody holds stands for.
    pub(crate) fn open_receipt(&self, field: &str, held: &str) -> ApiResult<Receipt> {
        let plain = Receipt(held.to_owned());
        if held.is_empty() || plain.sequence().is_some() {
            return Ok(plain);
        }
        let opened = SEALED
            .decode(held.as_bytes())
            .ok()
            .and_then(|sealed| self.sealer().open::<String>(TokenKind::Receipt, &self.store().cluster(), &sealed).ok());
        let receipt = opened.map(|padded| Receipt(padded.trim_end().to_owned()));
        receipt.ok_or_else(|| {
            ApiError::field(field, "MALFORMED", "not a receipt issued by this store, or its token key was retired")
        })
    }

    /// The same for a receipt that the caller says it was given: a partner's is sealed.
    pub(crate) fn receipt_from(&self, call: &Call, field: &str, held: &str) -> ApiResult<Receipt> {
        if call.is_partner() && Receipt(held.to_owned()).sequence().is_some() {
            return Err(ApiError::field(field, "MALFORMED", "not a receipt issued by this store"));
        }
        self.open_receipt(field, held)
    }
}
