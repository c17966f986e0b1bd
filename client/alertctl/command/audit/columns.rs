//! The Parquet form of audit records. `docs/audit-export.md` lists the columns. Columns may be added, but never changed.

use std::sync::Arc;

use alert_audit::Subject;
use alert_base::{
    audit::{Frame, Question, called_at_ms, receipt},
    time::field_ms,
};
use alert_client::json;
use alert_proto::v1 as pb;
use data_encoding::HEXLOWER;
use parquet::{
    basic::{Compression, ZstdLevel},
    data_type::{BoolType, ByteArray, ByteArrayType, Int64Type},
    errors::{ParquetError, Result},
    file::{
        properties::WriterProperties,
        writer::{SerializedColumnWriter, SerializedFileWriter},
    },
    schema::parser::parse_message_type,
};

use self::Column::{Flag, Integer, Integers, Text, Texts, Time};

/// One record, and the hash of its frame.
pub struct Row {
    record: pb::AuditRecord,
    hash: [u8; 32],
}

impl Row {
    pub fn all_of(Frame { records, hash, .. }: Frame) -> impl Iterator<Item = Self> {
        records.into_iter().map(move |record| Self { record, hash })
    }
}

enum Column {
    Flag(fn(&Row) -> bool),
    Integer(fn(&Row) -> u64),
    Time(fn(&Row) -> u64),
    Text(fn(&Row) -> String),
    Integers(fn(&Row) -> Vec<u64>),
    Texts(fn(&Row) -> Vec<String>),
}

fn caller(row: &Row, field: fn(&pb::AuditCaller) -> &str) -> String {
    row.record.caller.as_ref().map_or("", field).into()
}

fn context(row: &Row, field: fn(&pb::CallContext) -> &str) -> String {
    row.record.context.as_ref().map_or("", field).into()
}

fn receipt_of(Row { record, hash }: &Row) -> String {
    if record.attempts.is_empty() { receipt(&record.node, record.sequence, hash) } else { record.receipt.clone() }
}

const COLUMNS: &[(&str, Column)] = &[
    ("request", Text(|it| HEXLOWER.encode(&Question::of(&it.record).key()))),
    ("called_at", Time(|it| called_at_ms(&it.record))),
    ("logged_at", Time(|it| field_ms(&it.record.at).unwrap_or(0))),
    ("node", Text(|it| it.record.node.clone())),
    ("sequence", Integer(|it| it.record.sequence)),
    ("receipt", Text(receipt_of)),
    ("is_secondary", Flag(|it| it.record.attempts.first().is_some_and(|copy| copy.attempt == 0))),
    ("search_id", Text(|it| it.record.search_id.clone())),
    ("country", Text(|it| caller(it, |it| it.country.as_ref().map_or("", |it| &it.code)))),
    ("authority", Text(|it| caller(it, |it| &it.authority))),
    ("system", Text(|it| caller(it, |it| &it.system))),
    ("role", Text(|it| caller(it, |it| &it.role))),
    ("certificate_serial", Text(|it| caller(it, |it| &it.certificate_serial))),
    ("officer_ref", Text(|it| context(it, |it| &it.officer_ref))),
    ("on_behalf_of", Text(|it| context(it, |it| &it.on_behalf_of))),
    ("case_ref", Text(|it| context(it, |it| &it.case_ref))),
    ("justification", Text(|it| context(it, |it| &it.justification))),
    ("agreement_id", Text(|it| context(it, |it| &it.agreement_id))),
    ("purpose", Text(|it| context(it, |it| it.purpose.as_ref().map_or("", |it| &it.value)))),
    ("operation", Text(|it| it.record.operation.clone())),
    ("outcome", Text(|it| it.record.outcome.clone())),
    ("revision", Integer(|it| it.record.revision)),
    ("question", Text(|it| json::asked(&it.record).unwrap_or_default().to_string())),
    ("numbers", Texts(|it| Subject::asked_in(&it.record).into_iter().flat_map(|it| it.numbers).collect())),
    ("name_words", Texts(|it| Subject::asked_in(&it.record).into_iter().flat_map(|it| it.words).collect())),
    ("alert_ids", Texts(|it| it.record.disclosed.iter().map(|it| it.alert_id.clone()).collect())),
    ("alert_versions", Integers(|it| it.record.disclosed.iter().map(|it| it.version).collect())),
    ("disclosed_as", Texts(|it| it.record.disclosed.iter().map(|it| it.what.clone()).collect())),
    ("officer_verified_by", Text(|it| it.record.officer_verified_by.clone())),
];

/// The values of a list column, with their definition and repetition levels.
fn flatten<T, V>(lists: impl Iterator<Item = Vec<T>>, convert: fn(T) -> V) -> (Vec<V>, Vec<i16>, Vec<i16>) {
    let (mut values, mut defined, mut repeated) = (Vec::new(), Vec::new(), Vec::new());
    for list in lists {
        for place in 0..list.len().max(1) {
            defined.push(i16::from(!list.is_empty()));
            repeated.push(i16::from(place > 0));
        }
        values.extend(list.into_iter().map(convert));
    }
    (values, defined, repeated)
}

impl Column {
    fn declare(&self, name: &str) -> String {
        let list =
            |element| format!("required group {name} (LIST) {{ repeated group list {{ required {element}; }} }}");
        match self {
            Flag(_) => format!("required boolean {name};"),
            Integer(_) => format!("required int64 {name};"),
            Time(_) => format!("required int64 {name} (TIMESTAMP(MILLIS, true));"),
            Text(_) => format!("required binary {name} (STRING);"),
            Integers(_) => list("int64 element"),
            Texts(_) => list("binary element (STRING)"),
        }
    }

    fn write(&self, rows: &[Row], out: &mut SerializedColumnWriter<'_>) -> Result<usize> {
        let (rows, bytes, signed) = (rows.iter(), |text: String| ByteArray::from(text.into_bytes()), u64::cast_signed);
        match self {
            Flag(of) => out.typed::<BoolType>().write_batch(&Vec::from_iter(rows.map(of)), None, None),
            Integer(of) | Time(of) => {
                out.typed::<Int64Type>().write_batch(&Vec::from_iter(rows.map(of).map(signed)), None, None)
            }
            Text(of) => out.typed::<ByteArrayType>().write_batch(&Vec::from_iter(rows.map(of).map(bytes)), None, None),
            Integers(of) => {
                let (values, defined, repeated) = flatten(rows.map(of), signed);
                out.typed::<Int64Type>().write_batch(&values, Some(&defined), Some(&repeated))
            }
            Texts(of) => {
                let (values, defined, repeated) = flatten(rows.map(of), bytes);
                out.typed::<ByteArrayType>().write_batch(&values, Some(&defined), Some(&repeated))
            }
        }
    }
}

/// A Parquet file with these row groups.
pub fn encode(groups: impl Iterator<Item = Vec<Row>>) -> Result<Vec<u8>> {
    let fields: String = COLUMNS.iter().map(|(name, column)| column.declare(name)).collect();
    let schema = Arc::new(parse_message_type(&format!("message audit {{ {fields} }}"))?);
    let properties = WriterProperties::builder().set_compression(Compression::ZSTD(ZstdLevel::default())).build();
    let mut file = SerializedFileWriter::new(Vec::new(), schema, Arc::new(properties))?;
    for rows in groups {
        let mut group = file.next_row_group()?;
        for (name, column) in COLUMNS {
            let mut out = group.next_column()?.ok_or_else(|| ParquetError::General(format!("no column {name}")))?;
            column.write(&rows, &mut out)?;
            out.close()?;
        }
        group.close()?;
    }
    file.into_inner()
}
