//! Validates responses against the OpenAPI file of each release, and against today's. Validation is as strict as a
//! generated client: an unknown field or enum value is an error, unless [`ADDED`] has it.

use std::{fs::File, sync::LazyLock};

use alert_api::internal::http::{ROUTES, Verdicts, Writer, message};
use alert_core::pb;
use boon::{Compiler, Schemas};
use flate2::read::GzDecoder;
use prost::Message;
use prost_reflect::{DynamicMessage, Kind, MessageDescriptor, Value as Field};
use serde_json::{Value, json};

/// The releases with an HTTP API, and the setting that their clients need.
const RELEASES: [(&str, Verdicts); 4] = [
    ("0.2.0", Verdicts::Omitted),
    ("0.3.0", Verdicts::Included),
    ("0.4.0", Verdicts::Included),
    ("0.5.0", Verdicts::Included),
];

/// The fields that responses have gained, as the manual allows. The changelog names each. Searches gain none.
const ADDED: [(&str, &str); 3] =
    [("Restriction", "wholePerson"), ("SourceRecord", "isUnfinished"), ("ListSourcesResponse", "recordsSteps")];

static CONTRACTS: LazyLock<Vec<Contract>> = LazyLock::new(|| {
    let released = RELEASES.map(|(release, verdicts)| {
        let file = File::open(format!("../../proto/released/openapi-{release}.json.gz")).unwrap();
        Contract::new(release, verdicts, serde_json::from_reader(GzDecoder::new(file)).unwrap())
    });
    let today = |verdicts| Contract::new("this build", verdicts, super::openapi::document());
    released.into_iter().chain([Verdicts::Omitted, Verdicts::Included].map(today)).collect()
});

struct Contract {
    release: &'static str,
    verdicts: Verdicts,
    document: Value,
}

impl Contract {
    fn new(release: &'static str, verdicts: Verdicts, mut document: Value) -> Self {
        for schema in document["components"]["schemas"].as_object_mut().unwrap().values_mut() {
            schema["additionalProperties"] = false.into();
        }
        for (schema, field) in ADDED {
            if let Some(fields) = document.pointer_mut(&format!("/components/schemas/{schema}/properties")) {
                fields.as_object_mut().unwrap().entry(field).or_insert(json!({"type": "boolean"}));
            }
        }
        Self { release, verdicts, document }
    }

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

/// Panics unless every client that gets `verdicts` accepts these responses.
pub fn assert_valid(verdicts: Verdicts, path: &str, status: u16, bodies: &[Value]) {
    for contract in CONTRACTS.iter().filter(|contract| contract.verdicts == verdicts) {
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

fn encoded_samples(descriptor: MessageDescriptor, verdicts: Verdicts) -> impl Iterator<Item = Value> {
    let writer = Writer::new(descriptor.clone(), verdicts);
    samples(&descriptor).into_iter().map(move |message| {
        let sent = match descriptor.name() {
            "SearchResponse" => alert_proto::encode(&message.transcode_to::<pb::SearchResponse>().unwrap()),
            "SearchBatchResponse" => alert_proto::encode(&message.transcode_to::<pb::SearchBatchResponse>().unwrap()),
            _ => message.encode_to_vec(),
        };
        let json = writer.encode(&sent).unwrap();
        if verdicts == Verdicts::Included {
            let reflected = Writer::Reflected(descriptor.clone()).encode(&sent).unwrap();
            assert_eq!(str::from_utf8(&json), str::from_utf8(&reflected));
        }
        serde_json::from_slice(&json).unwrap()
    })
}

#[test]
fn the_clients_of_each_release_accept_every_field_of_every_response() {
    for verdicts in [Verdicts::Included, Verdicts::Omitted] {
        for route in ROUTES {
            let body = |part| if route.is_batch() { json!({"parts": [part], "failedQueries": 0}) } else { part };
            let bodies: Vec<_> = encoded_samples(route.method().output(), verdicts).map(body).collect();
            assert_valid(verdicts, route.path, 200, &bodies);
        }
        let errors = encoded_samples(message("ErrorDetail"), verdicts).map(|error| json!({"error": error}));
        assert_valid(verdicts, "/v1/search", 400, &Vec::from_iter(errors));
    }
}

#[test]
fn no_released_path_or_field_is_gone() {
    let (today, released) = (CONTRACTS.last().unwrap(), &CONTRACTS[..RELEASES.len()]);
    for old in released {
        let names = |pointer: &str| {
            old.document.pointer(pointer).and_then(Value::as_object).into_iter().flat_map(|it| it.keys())
        };
        let fields = names("/components/schemas").map(|name| format!("/components/schemas/{name}/properties"));
        for pointer in fields.chain(["/paths".into()]) {
            for name in names(&pointer) {
                let is_kept = today.document.pointer(&pointer).is_some_and(|it| it.get(name).is_some());
                assert!(is_kept, "{name} in {pointer} of {} is gone", old.release);
            }
        }
    }
}

#[test]
fn validation_rejects_unknown_and_missing_fields() {
    let bodies: Vec<_> = encoded_samples(message("SearchResponse"), Verdicts::Included).collect();
    assert!(CONTRACTS[0].validate("/v1/search", 200, &bodies).unwrap_err().contains("not allowed"));
    let error = CONTRACTS.last().unwrap().validate("/v1/search", 200, &[json!({"warnings": []})]).unwrap_err();
    assert!(error.contains("missing properties 'sources'"), "{error}");
}
