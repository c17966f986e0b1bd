//! Generates `proto/openapi.json` from the routes and the `.proto` files, and checks that the file is current.
//!
//! After a change to either, run
//! `UPDATE_OPENAPI=1 .ci/cargo test -p alert-api -p workspace-features --test scenarios openapi`.

use std::{collections::BTreeMap, env, fs};

use alert_api::http::{ROUTES, Route, TIMEOUT_HEADER, message};
use alert_proto::OlderData;
use prost_reflect::{EnumDescriptor, FieldDescriptor, FileDescriptor, Kind, MessageDescriptor};
use serde_json::{Value, json};

const FILE: &str = "../../proto/openapi.json";

/// The fields without which every request is rejected. Other rules depend on the caller or on the code lists.
const REQUIRED_IN_CONTEXT: [&str; 3] = ["officerRef", "purpose", "searchId"];

pub(super) fn document() -> Value {
    let mut schemas = Schemas::default();
    // Requests come first, so that a type that goes in both directions requires no more than a request must have.
    for route in &*ROUTES {
        schemas.message(&route.method().input());
    }
    schemas.has_all_requests = true;
    let paths: BTreeMap<_, _> = ROUTES.iter().map(|route| (route.path, operation(route, &mut schemas))).collect();
    let error = json!({
        "type": "object",
        "description": "The body of every response with an error status.",
        "required": ["error"],
        "additionalProperties": true,
        "properties": { "error": schemas.message(&message("ErrorDetail")) },
    });
    schemas.add("ErrorResponse", error);
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "UK alert store",
            "version": "1",
            "description": "The HTTP/JSON API; see docs/other-languages.md. Bodies use the protobuf JSON mapping. \
                Unknown request fields are rejected. Responses may gain fields and enum values. \
                This file is generated from the .proto files.",
        },
        "servers": [{
            "url": "https://{node}",
            "variables": { "node": { "default": "127.0.0.1:7105", "description": "A node's `listen.http` address." } },
        }],
        "security": [{ "clientCertificate": [] }],
        "paths": paths,
        "components": {
            "securitySchemes": { "clientCertificate": { "type": "mutualTLS" } },
            "parameters": { "Timeout": {
                "name": TIMEOUT_HEADER,
                "in": "header",
                "description": "The request's timeout in milliseconds.",
                "schema": { "type": "integer", "format": "int64", "minimum": 1, "maximum": u32::MAX },
            }, "AcceptAge": {
                "name": OlderData::HEADER,
                "in": "header",
                "description": "The oldest data that the search accepts, in seconds. It allows the verdict NO_HIT_AS_OF.",
                "schema": { "type": "integer", "minimum": 1, "maximum": OlderData::AGE_MAX.as_secs() },
            } },
            "responses": { "Error": {
                "description": "The request failed. Check `error.code`; docs/errors.md lists the codes.",
                "headers": { "Retry-After": {
                    "description": "`error.retryAfter`, rounded up to seconds.",
                    "schema": { "type": "integer" },
                } },
                "content": content(reference("ErrorResponse")),
            } },
            "schemas": schemas.by_name,
        },
    })
}

fn operation(route: &Route, schemas: &mut Schemas) -> Value {
    let method = route.method();
    let mut response = schemas.message(&method.output());
    if route.is_batch() {
        let batch = json!({
            "type": "object",
            "description": "The results of a batch. Each query has exactly one entry in the `answers` of one part.",
            "required": ["parts", "failedQueries"],
            "additionalProperties": true,
            "properties": {
                "parts": { "type": "array", "items": response },
                "failedQueries": {
                    "type": "integer",
                    "description": "The number of queries that were not searched. Their entries have an `error`.",
                },
            },
        });
        response = schemas.add("BatchResults", batch);
    }
    let roles: Vec<_> = route.operation.roles.iter().map(|role| role.name()).collect();
    let mut description = format!("{} Roles: {}.", comment(&method.parent_file(), method.path()), roles.join(", "));
    if method.is_server_streaming() && !route.is_batch() {
        description += " Each request returns one message. Repeat it with that message's token or cursor.";
    }
    if route.operation.needs_request_id() {
        description += " Requires `context.requestId`.";
    }
    let mut parameters = vec![json!({ "$ref": "#/components/parameters/Timeout" })];
    if method.parent_service().name() == "SearchService" {
        parameters.push(json!({ "$ref": "#/components/parameters/AcceptAge" }));
    }
    json!({ "post": {
        "operationId": route.operation.name,
        "tags": [method.parent_service().name().trim_end_matches("Service")],
        "description": description,
        "parameters": parameters,
        "requestBody": { "required": true, "content": content(schemas.message(&method.input())) },
        "responses": {
            "200": { "description": "The response.", "content": content(response) },
            "default": { "$ref": "#/components/responses/Error" },
        },
    } })
}

fn content(schema: Value) -> Value {
    json!({ "application/json": { "schema": schema } })
}

fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

/// The comment before an item of a `.proto` file, on one line.
fn comment(file: &FileDescriptor, path: &[i32]) -> String {
    let mut locations = file.file_descriptor_proto().source_code_info.iter().flat_map(|info| &info.location);
    let text = locations.find(|location| location.path == path).map_or("", |location| location.leading_comments());
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The schemas that the routes use. Each method adds a type and returns a reference to it.
#[derive(Default)]
struct Schemas {
    by_name: BTreeMap<String, Value>,
    /// Once set, each further type occurs only in responses.
    has_all_requests: bool,
}

impl Schemas {
    fn add(&mut self, name: &str, schema: Value) -> Value {
        assert!(self.by_name.insert(name.into(), schema).is_none(), "two types are named {name}");
        reference(name)
    }

    fn message(&mut self, message: &MessageDescriptor) -> Value {
        if self.by_name.contains_key(message.name()) {
            return reference(message.name());
        }
        let mut properties: BTreeMap<_, _> =
            message.fields().map(|field| (field.json_name().to_owned(), self.field(&field))).collect();
        let has_verdict = matches!(message.name(), "SearchResponse" | "KeyedAnswer");
        if let Some(verdict) = properties.get_mut("verdict").filter(|_| has_verdict) {
            verdict["enum"] = json!(["CANDIDATES", "NOT_FULLY_SEARCHED", "PERSONS_LEFT_OUT", "NO_HIT", "NO_HIT_AS_OF"]);
        }
        let mut description = comment(&message.parent_file(), message.path());
        for oneof in message.oneofs().filter(|oneof| oneof.fields().len() > 1) {
            let names: Vec<_> = oneof.fields().map(|field| format!("`{}`", field.json_name())).collect();
            description += &format!(" At most one of {} is set.", names.join(", "));
        }
        let is_required = |name: &&String| match message.name() {
            // A response has every default value. It lacks only unset messages, optional fields and an omitted verdict.
            _ if has_verdict && ["verdict", "reasons"].contains(&name.as_str()) => false,
            _ if self.has_all_requests => {
                message.get_field_by_json_name(name).is_some_and(|it| !it.supports_presence())
            }
            "CallContext" => REQUIRED_IN_CONTEXT.contains(&name.as_str()),
            _ => *name == "context",
        };
        let required: Vec<_> = properties.keys().filter(is_required).collect();
        let mut schema = json!({ "type": "object", "description": description, "properties": properties });
        // This is the default of JSON Schema, but not of code generators.
        schema["additionalProperties"] = true.into();
        if !required.is_empty() {
            schema["required"] = json!(required);
        }
        self.add(message.name(), schema)
    }

    fn enumeration(&mut self, enumeration: &EnumDescriptor) -> Value {
        if self.by_name.contains_key(enumeration.name()) {
            return reference(enumeration.name());
        }
        let file = enumeration.parent_file();
        let mut description = comment(&file, enumeration.path()) + "\n";
        for value in enumeration.values() {
            description += &format!("\n- `{}`: {}", value.name(), comment(&file, value.path()));
        }
        let names: Vec<_> = enumeration.values().map(|value| value.name().to_owned()).collect();
        self.add(enumeration.name(), json!({ "type": "string", "description": description, "enum": names }))
    }

    fn field(&mut self, field: &FieldDescriptor) -> Value {
        let mut schema = match field.kind() {
            Kind::Message(entry) if field.is_map() => {
                json!({ "type": "object", "additionalProperties": self.value(entry.map_entry_value_field().kind()) })
            }
            kind if field.is_list() => json!({ "type": "array", "items": self.value(kind) }),
            kind => self.value(kind),
        };
        schema["description"] = comment(&field.parent_file(), field.path()).into();
        schema
    }

    fn value(&mut self, kind: Kind) -> Value {
        match kind {
            Kind::Bool => json!({ "type": "boolean" }),
            Kind::String => json!({ "type": "string" }),
            Kind::Bytes => json!({ "type": "string", "contentEncoding": "base64" }),
            Kind::Float | Kind::Double => json!({ "type": "number" }),
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => json!({ "type": "integer", "format": "int32" }),
            Kind::Uint32 | Kind::Fixed32 => json!({ "type": "integer", "format": "int64", "minimum": 0 }),
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => json!({ "type": "string", "format": "int64" }),
            Kind::Uint64 | Kind::Fixed64 => json!({ "type": "string", "format": "uint64" }),
            Kind::Enum(enumeration) => self.enumeration(&enumeration),
            Kind::Message(message) => match message.full_name() {
                "google.protobuf.Timestamp" => json!({ "type": "string", "format": "date-time" }),
                "google.protobuf.Duration" => json!({ "type": "string", "pattern": r"^-?[0-9]+(\.[0-9]{1,9})?s$" }),
                name if name.starts_with("google.") => panic!("add the JSON form of {name} here and in strict.rs"),
                _ => self.message(&message),
            },
        }
    }
}

#[test]
fn the_openapi_file_is_current() {
    let mut document = document();
    document.sort_all_objects();
    let text = format!("{document:#}\n");
    if env::var_os("UPDATE_OPENAPI").is_some() {
        fs::write(FILE, &text).unwrap();
    }
    assert!(
        fs::read_to_string(FILE).is_ok_and(|published| published == text),
        "proto/openapi.json is out of date; run: \
         UPDATE_OPENAPI=1 .ci/cargo test -p alert-api -p workspace-features --test scenarios openapi"
    );
}
