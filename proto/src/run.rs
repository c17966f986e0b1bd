//! The id of an import or sync, and how it travels with a call.

use prost::{Message, bytes::Bytes};

use crate::v1::RunMetadata;

impl RunMetadata {
    /// The name of the HTTP and gRPC header.
    pub const HEADER: &str = "alertstore-run";

    /// Appends it to an encoded request.
    pub fn add_to_message(&self, request: &mut Bytes) {
        *request = [request, &self.encode_to_vec()[..]].concat().into();
    }
}
