//! The libFuzzer target of `make fuzz`. The seeds select the parser: PAXLST, MRZ lines or tables.

#![no_main]

use std::io::Cursor;

use alert_base::time::CivilDate;
use alert_formats::manifest::Reader;

libfuzzer_sys::fuzz_target!(|file: &[u8]| {
    let mut reader = Reader::new(CivilDate { year: 2026, month: 8, day: 4 });
    reader.read("file", Cursor::new(file.to_vec()));
    let lists = reader.into_lists();
    assert!(!lists.is_empty(), "the file left no list and no problem");
    for list in lists {
        assert!(!list.craft_readings().contains(""));
        for (index, traveller) in list.manifest.travellers.iter().enumerate() {
            let names = traveller.name_readings(list.extras.get(&index).map_or(&[], |it| &it.other_names));
            assert!(!names.is_empty() || !traveller.mrz.is_empty() || !traveller.problems.is_empty(), "{traveller:?}");
        }
    }
});
