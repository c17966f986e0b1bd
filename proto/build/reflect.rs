//! Generates the implementations of `reflect::Reflect`.

use prost_types::{
    DescriptorProto, FieldDescriptorProto, FileDescriptorSet,
    field_descriptor_proto::{Label, Type},
};

/// One implementation for each message of the package.
pub fn implementations(descriptors: &FileDescriptorSet) -> String {
    let files = descriptors.file.iter().filter(|file| file.package() == "alertstore.v1");
    files.flat_map(|file| &file.message_type).map(implementation).collect()
}

fn implementation(message: &DescriptorProto) -> String {
    let body: String = message.field.iter().filter_map(|field| statement(message, field)).collect();
    let visit = if body.is_empty() { "_" } else { "visit" };
    format!(
        "impl Reflect for v1::{} {{\n\
         fn each_field(&mut self, {visit}: &mut dyn FnMut(&'static str, Field<'_>)) {{\n{body}}}\n}}\n",
        message.name()
    )
}

/// The statement that visits one field if it is set.
fn statement(message: &DescriptorProto, field: &FieldDescriptorProto) -> Option<String> {
    let name = field.name();
    let visit = format!("visit({name:?}, {});", value(field)?);
    Some(if let Some(index) = field.oneof_index.filter(|_| !field.proto3_optional()) {
        let oneof = message.oneof_decl[usize::try_from(index).ok()?].name();
        let variant = format!("v1::{}::{}::{}", snake_case(message.name()), camel_case(oneof), camel_case(name));
        format!("if let Some({variant}(value)) = &mut self.r#{oneof} {{ {visit} }}\n")
    } else if field.label() == Label::Repeated {
        format!("for value in &mut self.r#{name} {{ {visit} }}\n")
    } else if field.proto3_optional() || field.r#type() == Type::Message {
        format!("if let Some(value) = &mut self.r#{name} {{ {visit} }}\n")
    } else {
        let is_set = match field.r#type() {
            Type::String => format!("!self.r#{name}.is_empty()"),
            Type::Bool => format!("self.r#{name}"),
            _ => format!("self.r#{name} != 0"),
        };
        format!("if {is_set} {{ let value = &mut self.r#{name}; {visit} }}\n")
    })
}

/// The expression that makes a `Field` of the variable `value`; `None` for bytes and maps.
fn value(field: &FieldDescriptorProto) -> Option<String> {
    // The entries of a map are the only nested type.
    let own_type = field.type_name().strip_prefix(".alertstore.v1.").filter(|name| !name.contains('.'));
    Some(match (field.r#type(), field.type_name()) {
        (Type::Bytes, _) => return None,
        (Type::String, _) => "Field::Text(value)".into(),
        (Type::Message, ".google.protobuf.Timestamp") => "Field::Time(value)".into(),
        (Type::Message, ".google.protobuf.Duration") => "Field::Scalar(value)".into(),
        (Type::Message, _) => own_type.map(|_| "Field::Message(value)".into())?,
        (Type::Enum, _) => {
            let (name, prefix) = (own_type?, format!("{}_", snake_case(own_type?).to_uppercase()));
            format!(
                "Field::Enumeration(v1::{name}::try_from(*value)\
                 .map_or(\"UNKNOWN\", |known| known.as_str_name().trim_start_matches({prefix:?})))"
            )
        }
        _ => "Field::Scalar(value)".into(),
    })
}

fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
    }
    snake
}

fn camel_case(name: &str) -> String {
    name.split('_').map(|word| word[..1].to_uppercase() + &word[1..]).collect()
}
