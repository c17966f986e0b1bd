//! Property tests on damaged files. The seed is fixed, so every run tries the same files.

use alert_formats::{Error, Input, alerts};
use proptest::{collection::vec, prelude::*, sample::Index, test_runner::RngSeed};

use crate::files::{PERSONS, Rows, gzip, open, options, records, workbook, workbook_parts, zip};

const LINE: &str = r#"{"core":{"source":{"reference":"R/1"},"handling":["a",{"value":"b\"}"}]},"id":""}"#;

pub type Damage = (Vec<(Index, u8)>, Option<Index>);

/// Bytes to overwrite, mostly with syntax, and perhaps a truncation.
pub fn damage() -> impl Strategy<Value = Damage> {
    let byte = prop_oneof![any::<u8>(), prop::sample::select(&b"{}[]\",;:\\<>/=\n\r 09A"[..])];
    (vec((any::<Index>(), byte), 1..4), prop::option::weighted(0.2, any::<Index>()))
}

pub fn damaged(mut bytes: Vec<u8>, (changes, cut): &Damage) -> Vec<u8> {
    for (at, byte) in changes {
        *at.get_mut(&mut bytes) = *byte;
    }
    bytes.truncate(cut.map_or(usize::MAX, |cut| cut.index(bytes.len())));
    bytes
}

/// Reads any format to its end. Every row must be an alert or have an error, and an error must be one line.
fn check(bytes: Vec<u8>) {
    let read = open(bytes).and_then(|input| match input {
        Input::Json(mut records) => records.try_for_each(|record| record.map(drop)),
        Input::Table(mut table) => {
            alerts::survey(&mut table, &options())?;
            alerts::read(&mut table, &options(), |_, row| {
                assert_eq!(row.alert.is_none(), row.faults.iter().any(|fault| !fault.warning), "{row:?}");
                Ok::<_, Error>(())
            })
        }
    });
    if let Err(error) = read {
        assert_eq!(error.to_string().lines().count(), 1, "{error}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 500,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_damaged_file_is_read_or_refused_in_one_line(damage in damage(), part in any::<Index>()) {
        let mut parts = workbook_parts(&[("A", crate::workbooks::persons())]);
        for file in [PERSONS.into(), format!("[{LINE},\n{LINE}]").into(), gzip(PERSONS.as_bytes()), zip(&parts)] {
            check(damaged(file, &damage));
        }
        let (_, xml) = part.get_mut(&mut parts);
        *xml = String::from_utf8_lossy(&damaged(xml.clone().into(), &damage)).into_owned();
        check(zip(&parts));
    }

    #[test]
    fn a_damaged_line_of_text_costs_no_other_line(damage in damage()) {
        let line = damaged(LINE.into(), &damage);
        let file = [LINE.as_bytes(), &line, LINE.as_bytes(), LINE.as_bytes()].join(&b'\n');
        if str::from_utf8(&line).is_err() || line.contains(&0) {
            prop_assert!(records(file).unwrap_err().to_string().contains("--encoding"));
            return Ok(());
        }
        let intact = records(file).unwrap().iter().filter(|record| record.text == LINE).count();
        prop_assert!(intact >= 3, "{intact} lines are left around {}", String::from_utf8_lossy(&line));
    }

    #[test]
    fn a_damaged_compressed_table_never_gives_other_alerts(damage in damage()) {
        for file in [gzip(PERSONS.as_bytes()), workbook(&[("A", crate::workbooks::persons())])] {
            let file = damaged(file, &damage);
            if matches!(open(file.clone()), Ok(Input::Table(_)))
                && let Ok(read) = Rows::read(file, &options())
            {
                let right = Rows::of(PERSONS).alerts();
                let alerts = read.rows.into_iter().filter_map(|(_, row)| row.alert);
                prop_assert_eq!(alerts.filter(|alert| !right.contains(alert)).count(), 0);
            }
        }
    }
}
