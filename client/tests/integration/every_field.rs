//! Checks by reflection that formatted output shows every field of a record, and that no stored text adds a line.

use alert_client::present;
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage, Kind, MessageDescriptor, Value};

/// Fields that `present::record` omits, because the field's label or the heading already gives their value.
const IMPLIED: [&str; 2] = ["alertstore.v1.Code.list", "alertstore.v1.Alert.id"];

fn descriptor(name: &str) -> MessageDescriptor {
    let pool = DescriptorPool::decode(alert_proto::DESCRIPTOR_SET).unwrap();
    pool.get_message_by_name(&format!("alertstore.v1.{name}")).unwrap()
}

/// One message for each scalar field at any depth, with only that field set: strings to `text`, others to `number`.
fn singles(message: &MessageDescriptor, text: &str, number: u8) -> Vec<(String, DynamicMessage)> {
    let mut all = Vec::new();
    for field in message.fields().filter(|field| !IMPLIED.contains(&field.full_name())) {
        let scalar = |value| vec![(String::new(), value)];
        let values = match field.kind() {
            Kind::Message(time) if time.package_name() == "google.protobuf" => {
                let mut time = DynamicMessage::new(time);
                time.set_field_by_name("seconds", Value::I64(i64::from(number) * 86_400));
                scalar(Value::Message(time))
            }
            Kind::Message(inner) => {
                let inner = singles(&inner, text, number).into_iter();
                inner.map(|(path, message)| (path, Value::Message(message))).collect()
            }
            Kind::String => scalar(Value::String(text.into())),
            Kind::Bytes => scalar(Value::Bytes(vec![number].into())),
            Kind::Bool => scalar(Value::Bool(number == 1)),
            Kind::Enum(_) => scalar(Value::EnumNumber(number.into())),
            Kind::Int32 => scalar(Value::I32(number.into())),
            Kind::Uint32 => scalar(Value::U32(number.into())),
            Kind::Uint64 => scalar(Value::U64(number.into())),
            other => panic!("{}: add a value of kind {other:?}", field.full_name()),
        };
        for (path, value) in values {
            let mut single = DynamicMessage::new(message.clone());
            single.set_field(&field, if field.is_list() { Value::List(vec![value]) } else { value });
            all.push((format!(".{}{path}", field.name()), single));
        }
    }
    all
}

/// The path of each field with the output for a message that has only that field.
fn outputs<M: Message + Default>(name: &str, text: &str, number: u8, show: fn(&M) -> String) -> Vec<(String, String)> {
    let singles = singles(&descriptor(name), text, number).into_iter();
    singles.map(|(path, message)| (path, show(&message.transcode_to().unwrap()))).collect()
}

fn omitted<M: Message + Default>(name: &str, show: fn(&M) -> String) -> Vec<String> {
    let pairs = outputs(name, "one", 1, show).into_iter().zip(outputs(name, "two", 2, show));
    pairs.filter(|(one, two)| one == two).map(|((path, _), _)| path).collect()
}

#[test]
fn a_record_and_a_link_show_every_field() {
    assert!(singles(&descriptor("AlertRecord"), "", 0).len() > 300);
    assert_eq!(omitted("AlertRecord", present::record), [""; 0]);
    assert_eq!(omitted("Link", present::link), [""; 0]);
}

#[test]
fn no_text_of_a_record_or_a_search_response_starts_a_line() {
    let text = "a\nFORGED\u{2028}FORGED\rFORGED";
    let all = [
        outputs("AlertRecord", text, 1, present::record),
        outputs("Alert", text, 1, present::subject),
        outputs("Link", text, 1, present::link),
        outputs("Candidate", text, 1, present::candidate),
        outputs("SearchResponse", text, 1, present::search),
        outputs("Fault", text, 1, present::fault),
    ];
    for (path, output) in all.concat() {
        let mut lines = output.split(['\n', '\r', '\u{2028}']);
        assert!(!lines.any(|line| line.trim_start().starts_with("FORGED")), "{path}: {output}");
    }
}
