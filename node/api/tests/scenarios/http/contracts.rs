//! Validates responses against the OpenAPI file of the last release, and against today's. An unknown enum value is an
//! error. So is an unknown field in today's file; the clients of a release ignore those, as the manual requires.

use std::{fs::File, sync::LazyLock};

use alert_api::http::{ROUTES, message};
use alert_core::pb;
use alert_proto::json::{CONTRACT, Defaults, Writer};
use boon::{Compiler, Schemas};
use flate2::read::GzDecoder;
use prost::Message;
use prost_reflect::{DynamicMessage, Kind, MessageDescriptor, SerializeOptions, Value as Field};
use serde_json::{Value, json};

const RELEASE: &str = "0.5.0";

/// The release's, and today's.
static CONTRACTS: LazyLock<[Contract; 2]> = LazyLock::new(|| {
    let file = File::open(format!("../../proto/released/openapi-{RELEASE}.json.gz")).unwrap();
    let released = Contract { release: RELEASE, document: serde_json::from_reader(GzDecoder::new(file)).unwrap() };
    let mut document = super::openapi::document();
    for schema in document["components"]["schemas"].as_object_mut().unwrap().values_mut() {
        schema["additionalProperties"] = false.into();
    }
    [released, Contract { release: "this build", document }]
});

struct Contract {
    release: &'static str,
    document: Value,
}

impl Contract {
    fn validate(&self, path: &str, status: u16, bodies: &[Value]) -> Result<(), String> {
        let response = match (status, self.document["paths"].get(path)) {
            (200, Some(item)) => &item["post"]["responses"]["200"],
            // The release's clients do not know this path.
            (200, None) => return Ok(()),
            _ => &self.document["components"]["responses"]["Error"],
        };
        let mut schema = response["content"]["application/json"]["schema"].clone();
        schema["components"] = self.document["components"].clone();
        let (mut compiler, mut schemas) = (Compiler::new(), Schemas::new());
        compiler.enable_format_assertions();
        compiler.add_resource("urn:response", schema).unwrap();
        let index = compiler.compile("urn:response", &mut schemas).unwrap();
        let rejected = |error| format!("a client of {} rejects the response of {path}: {error:#}", self.release);
        bodies.iter().try_for_each(|body| schemas.validate(body, index).map_err(rejected))
    }
}

/// Panics unless every client accepts these responses.
pub fn assert_valid(path: &str, status: u16, bodies: &[Value]) {
    for contract in &*CONTRACTS {
        contract.validate(path, status, bodies).unwrap_or_else(|error| panic!("{error}"));
    }
}

/// An empty message, and one for each value of each field, at any depth. Together they have every field, member of a
/// oneof and enum value.
fn samples(descriptor: &MessageDescriptor) -> Vec<DynamicMessage> {
    let mut messages = vec![DynamicMessage::new(descriptor.clone())];
    for field in descriptor.fields() {
        let values: Vec<_> = match field.kind() {
            Kind::Message(inner) => samples(&inner).into_iter().map(Field::Message).collect(),
            Kind::Enum(inner) => inner.values().map(|value| Field::EnumNumber(value.number())).collect(),
            Kind::String => vec![Field::String("\"é\\\n,".into())],
            Kind::Bytes => vec![Field::Bytes(vec![0xfb, 0xff].into())],
            Kind::Bool => vec![Field::Bool(true)],
            Kind::Int32 => vec![Field::I32(if field.name() == "nanos" { 1000 } else { -7 })],
            Kind::Int64 => vec![Field::I64(1 << 31)],
            Kind::Uint32 => vec![Field::U32(0), Field::U32(u32::MAX)],
            Kind::Uint64 | Kind::Fixed64 => vec![Field::U64(u64::MAX)],
            scalar => vec![Field::default_value(&scalar)],
        };
        for value in values {
            let value = match value {
                Field::Message(entry) if field.is_map() => {
                    let [key, value] = [1, 2].map(|number| entry.get_field_by_number(number).unwrap().into_owned());
                    Field::Map([(key.into_map_key().unwrap(), value)].into())
                }
                value if field.is_list() => Field::List(vec![value]),
                value => value,
            };
            let mut message = messages[0].clone();
            message.set_field(&field, value);
            messages.push(message);
        }
    }
    messages
}

fn encoded_samples(descriptor: MessageDescriptor) -> impl Iterator<Item = Value> {
    let writer = Writer::of(descriptor.name()).unwrap();
    samples(&descriptor).into_iter().map(move |message| {
        let sent = match descriptor.name() {
            "SearchResponse" => alert_proto::encode(message.transcode_to::<pb::SearchResponse>().unwrap()),
            "SearchBatchResponse" => alert_proto::encode(message.transcode_to::<pb::SearchBatchResponse>().unwrap()),
            "WatchListResponse" => alert_proto::encode(message.transcode_to::<pb::WatchListResponse>().unwrap()),
            _ => message.encode_to_vec(),
        };
        serde_json::to_value(writer.json(&sent, Defaults::Written)).unwrap()
    })
}

#[test]
fn the_json_writer_agrees_with_prost_reflect_on_every_field_of_the_contract() {
    for descriptor in CONTRACT.all_messages().filter(|it| !it.is_map_entry()) {
        let Some(name) = descriptor.full_name().strip_prefix("alertstore.v1.") else { continue };
        let writer = Writer::of(name).unwrap();
        for message in samples(&descriptor) {
            let sent = message.encode_to_vec();
            for defaults in [Defaults::Written, Defaults::Omitted] {
                let options = SerializeOptions::new().skip_default_fields(defaults == Defaults::Omitted);
                let mut expected = Vec::new();
                message.serialize_with_options(&mut serde_json::Serializer::new(&mut expected), &options).unwrap();
                let json = serde_json::to_string(&writer.json(&sent, defaults)).unwrap();
                assert_eq!(json, str::from_utf8(&expected).unwrap(), "{name}");
            }
        }
    }
}

#[test]
fn the_json_writer_refuses_bytes_of_another_type() {
    let write = |bytes: &[u8]| serde_json::to_string(&Writer::of("Code").unwrap().json(bytes, Defaults::Omitted)).ok();
    assert_eq!(write(b"\x0a\x01a\x78\x01").as_deref(), Some(r#"{"list":"a"}"#), "an unknown field is skipped");
    for malformed in [&b"\x08\x01"[..], b"\x0a\x05a", b"\x0a\x01\xff"] {
        assert_eq!(write(malformed), None);
    }
}

#[test]
fn the_clients_of_the_last_release_accept_every_field_of_every_response() {
    for route in &*ROUTES {
        let body = |part| if route.is_batch() { json!({"parts": [part], "failedQueries": 0}) } else { part };
        let bodies: Vec<_> = encoded_samples(route.method().output()).map(body).collect();
        assert_valid(route.path, 200, &bodies);
    }
    let errors = encoded_samples(message("ErrorDetail")).map(|error| json!({"error": error}));
    assert_valid("/v1/search", 400, &Vec::from_iter(errors));
}

#[test]
fn no_released_path_or_field_is_gone() {
    let [old, today] = &*CONTRACTS;
    let names =
        |pointer: &str| old.document.pointer(pointer).and_then(Value::as_object).into_iter().flat_map(|it| it.keys());
    let fields = names("/components/schemas").map(|name| format!("/components/schemas/{name}/properties"));
    for pointer in fields.chain(["/paths".into()]) {
        for name in names(&pointer) {
            let is_kept = today.document.pointer(&pointer).is_some_and(|it| it.get(name).is_some());
            assert!(is_kept, "{name} in {pointer} of {} is gone", old.release);
        }
    }
}

#[test]
fn validation_rejects_unknown_and_missing_fields() {
    let mut body = encoded_samples(message("SearchResponse")).next().unwrap();
    body["added"] = true.into();
    let [released, today] = CONTRACTS.each_ref().map(|it| it.validate("/v1/search", 200, std::slice::from_ref(&body)));
    assert!(released.is_ok() && today.unwrap_err().contains("not allowed"));
    let error = CONTRACTS.last().unwrap().validate("/v1/search", 200, &[json!({"warnings": []})]).unwrap_err();
    assert!(error.contains("missing properties 'sources'"), "{error}");
}
