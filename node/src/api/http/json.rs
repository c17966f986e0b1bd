//! Converts between encoded protobuf messages and the protobuf JSON mapping.

use std::sync::LazyLock;

use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, MessageDescriptor, SerializeOptions};

use super::strict;
use crate::api::errors::{ApiError, ApiResult};

/// The descriptors of the gRPC API.
pub static CONTRACT: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(alert_proto::DESCRIPTOR_SET).expect("the build made the descriptors"));

/// The descriptor of a message of the package `alertstore.v1`.
pub fn message(name: &str) -> MessageDescriptor {
    CONTRACT.get_message_by_name(&format!("alertstore.v1.{name}")).expect("published messages are never removed")
}

/// Converts a request body to protobuf.
pub fn decode(descriptor: MessageDescriptor, json: &[u8]) -> ApiResult<Vec<u8>> {
    strict::check(&descriptor, json)?;
    // The parser's own message may quote a value.
    let message =
        DynamicMessage::deserialize(descriptor, &mut serde_json::Deserializer::from_slice(json)).map_err(|error| {
            let message = format!("invalid value at line {} column {}", error.line(), error.column());
            ApiError::field("body", "MALFORMED", message)
        })?;
    Ok(message.encode_to_vec())
}

/// Converts a response to JSON. Default values are written, so that an empty list of candidates is explicit.
pub fn encode(descriptor: MessageDescriptor, protobuf: &[u8]) -> ApiResult<Vec<u8>> {
    let message = DynamicMessage::decode(descriptor, protobuf).map_err(ApiError::internal)?;
    let mut serializer = serde_json::Serializer::new(Vec::new());
    let options = SerializeOptions::new().skip_default_fields(false);
    message.serialize_with_options(&mut serializer, &options).map_err(ApiError::internal)?;
    Ok(serializer.into_inner())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::tests::person;

    #[test]
    fn a_record_can_be_sent_back_as_it_was_received() {
        let protobuf = person(1, "arrest").encode_to_vec();
        let json = encode(message("Alert"), &protobuf).unwrap();
        let returned = decode(message("Alert"), &json).unwrap();
        assert_eq!(alert_core::pb::Alert::decode(returned.as_slice()).unwrap(), person(1, "arrest"));
    }
}
