//! Visits the fields of any message without knowing its type. The implementations are generated from the contracts, so
//! a new field is visited without a change to the visitors.

use std::{any::Any, fmt::Display};

use crate::v1;

/// The value of a field, or one element of a repeated field.
pub enum Field<'a> {
    /// A string.
    Text(&'a mut String),
    /// A number or a boolean.
    Scalar(&'a dyn Display),
    /// An enum value's name without the prefix of its type, such as "PERSON".
    Enumeration(&'a str),
    /// A point in time.
    Time(&'a prost_types::Timestamp),
    /// A message of the contracts.
    Message(&'a mut dyn Reflect),
}

/// A message of the contracts.
pub trait Reflect: Any {
    /// Calls `visit` with the name and value of each field that is set, in declaration order. Skips bytes and maps.
    fn each_field(&mut self, visit: &mut dyn FnMut(&'static str, Field<'_>));
}

impl dyn Reflect {
    /// The message as its concrete type, if that is `M`.
    pub fn downcast<M: Reflect>(&mut self) -> Option<&mut M> {
        (self as &mut dyn Any).downcast_mut()
    }
}

/// Calls `visit` with `message`, and then with every message inside it, parents first.
pub fn each_message(message: &mut dyn Reflect, visit: &mut dyn FnMut(&mut dyn Reflect)) {
    visit(message);
    message.each_field(&mut |_, field| {
        if let Field::Message(inner) = field {
            each_message(inner, visit);
        }
    });
}

/// Calls `visit` with every string in `message`, at any depth.
pub fn each_text(message: &mut dyn Reflect, visit: &mut dyn FnMut(&mut String)) {
    message.each_field(&mut |_, field| match field {
        Field::Text(text) => visit(text),
        Field::Message(inner) => each_text(inner, visit),
        Field::Scalar(_) | Field::Enumeration(_) | Field::Time(_) => {}
    });
}

include!(concat!(env!("OUT_DIR"), "/reflect.rs"));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fields_that_are_set_are_visited() {
        let mut core = v1::Core { subject_kind: v1::SubjectKind::Person as i32, ..Default::default() };
        let mut date = v1::BirthDate { month: Some(0), as_given: "spring".into(), ..Default::default() };
        let mut seen = Vec::new();
        for message in [&mut core as &mut dyn Reflect, &mut date] {
            message.each_field(&mut |name, field| match field {
                Field::Text(text) => seen.push(format!("{name} {text}")),
                Field::Scalar(value) => seen.push(format!("{name} {value}")),
                Field::Enumeration(value) => seen.push(format!("{name} {value}")),
                Field::Time(_) | Field::Message(_) => panic!("{name} is not set"),
            });
        }
        assert_eq!(seen, ["subject_kind PERSON", "month 0", "as_given spring"]);
    }

    #[test]
    fn texts_are_reached_through_lists_and_oneofs() {
        let section = |number: &str, country: &str| {
            let plate = v1::NumberPlate { number: number.into(), country: Some(v1::Party::new(country)) };
            let object = v1::Object { detail: Some(v1::object::Detail::NumberPlate(plate)), ..Default::default() };
            v1::ObjectSection { objects: vec![object; 2] }
        };
        let mut changed = section("ab12", "gb");
        each_text(&mut changed, &mut |text| text.make_ascii_uppercase());
        assert_eq!(changed, section("AB12", "GB"));
    }
}
