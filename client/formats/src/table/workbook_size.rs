//! Measures a workbook before `calamine` opens it. `calamine` has no limits, and loads shared strings and styles whole.
//! The sizes in the zip directory may be false, so every part is unpacked and counted.

use std::io::{BufRead, BufReader, Read, Seek};

use quick_xml::events::Event;
use zip::ZipArchive;

use super::{workbook::damaged, workbook_notes::Notes};
use crate::{
    Error,
    limits::{
        ROW_BYTES_MAX, TABLE_BYTES_MAX, WORKBOOK_DEPTH_MAX, WORKBOOK_LOADED_BYTES_MAX, WORKBOOK_PARTS_MAX,
        WORKBOOK_STYLE_TAG_BYTES_MAX,
    },
    signature::{CONVERT, SAVE_AS_XLSX, UNPACK, unsupported},
};

/// Starts each entry of a zip directory.
const DIRECTORY_ENTRY: u32 = u32::from_be_bytes(*b"PK\x01\x02");
/// Longest XML of one row, shared string or other item.
const ITEM_BYTES_MAX: u64 = 2 * ROW_BYTES_MAX as u64;

/// The totals of a workbook.
#[derive(Default)]
pub(super) struct Size {
    unpacked_bytes: usize,
    loaded_bytes: usize,
    pub has_merged_cells: bool,
    /// The writer left the formulas for Excel to calculate, and may have stored 0 or "" as their results.
    pub needs_calculation: bool,
    /// Collected in the same pass.
    pub notes: Notes,
}

/// The memory that `calamine` needs for one element, apart from its text. 0 if it does not keep the element.
fn loaded_bytes(element: &str) -> usize {
    match element {
        "si" | "mergeCell" => 96,
        "xf" => 3 * WORKBOOK_STYLE_TAG_BYTES_MAX,
        "font" | "fill" | "border" | "numFmt" | "definedName" => 1024,
        "sheet" | "Relationship" => 4096,
        _ => 0,
    }
}

fn too_large(what: String) -> Error {
    Error::TooLarge(format!("the workbook is too large ({what}): split it, or save it as CSV"))
}

pub(super) fn check<R: BufRead + Seek>(file: &mut R) -> Result<Size, Error> {
    // The zip crate loads the whole directory, so count its entries first.
    let (mut window, mut parts) = (0_u32, 0);
    for byte in file.by_ref().bytes() {
        window = window << 8 | u32::from(byte?);
        parts += usize::from(window == DIRECTORY_ENTRY);
    }
    if parts > WORKBOOK_PARTS_MAX {
        return Err(unsupported(&format!("a zip archive of more than {WORKBOOK_PARTS_MAX} files"), UNPACK));
    }
    file.rewind()?;
    let mut archive = ZipArchive::new(file).map_err(damaged)?;
    refuse_other_archives(&archive)?;
    let mut size = Size::default();
    for index in 0..archive.len() {
        size.add_part(archive.by_index(index).map_err(damaged)?)?;
    }
    Ok(size)
}

fn refuse_other_archives<R: Read + Seek>(archive: &ZipArchive<R>) -> Result<(), Error> {
    let has = |name: &str| archive.file_names_raw().any(|found| found.to_ascii_lowercase().ends_with(name.as_bytes()));
    let others = [
        ("workbook.bin", "a binary Excel workbook (.xlsb)", SAVE_AS_XLSX),
        ("content.xml", "an OpenDocument file (.ods, .odt)", SAVE_AS_XLSX),
        ("document.iwa", "an Apple Numbers or Pages file", SAVE_AS_XLSX),
        ("word/document.xml", "a Word document", CONVERT),
        ("presentation.xml", "a PowerPoint presentation", CONVERT),
    ];
    if has("workbook.xml") {
        return Ok(());
    }
    match others.iter().find(|(name, ..)| has(name)) {
        Some((_, name, advice)) => Err(unsupported(name, advice)),
        None if has("[content_types].xml") => Ok(()),
        None => Err(unsupported("a zip archive", UNPACK)),
    }
}

impl Size {
    /// Any part can be named as a sheet, so each one is read as XML for as long as it is XML.
    fn add_part(&mut self, part: impl Read) -> Result<(), Error> {
        let mut xml = quick_xml::Reader::from_reader(BufReader::new(part).take(ITEM_BYTES_MAX));
        xml.config_mut().check_end_names = false;
        let mut buffer = Vec::new();
        let mut depth = 0_usize;
        // The depth at which the current row or shared string started, and whether it stays in memory.
        let mut item: Option<(usize, bool)> = None;
        loop {
            buffer.clear();
            let event = xml.read_event_into(&mut buffer);
            let item_bytes = (ITEM_BYTES_MAX - xml.get_ref().limit()) as usize;
            if xml.get_ref().limit() == 0 {
                return Err(too_large(format!("a row or text exceeds {} MiB", ROW_BYTES_MAX >> 20)));
            }
            if item.is_none()
                && let Ok(event) = &event
            {
                self.notes.follow(event);
            }
            match &event {
                Ok(Event::Start(tag) | Event::Empty(tag)) => {
                    let name = tag.local_name();
                    let name: &str = name.as_ref();
                    if matches!(name, "name" | "numFmt" | "sheet") && tag.len() > WORKBOOK_STYLE_TAG_BYTES_MAX {
                        return Err(too_large("a font name, sheet name or number format is too long".to_owned()));
                    }
                    self.has_merged_cells |= name == "mergeCell";
                    self.needs_calculation |=
                        name == "calcPr" && matches!(tag.try_get_attribute("fullCalcOnLoad"), Ok(Some(_)));
                    self.loaded_bytes += loaded_bytes(name);
                    let is_start = matches!(event, Ok(Event::Start(_)));
                    if is_start && item.is_none() && matches!(name, "row" | "c" | "si" | "definedName") {
                        item = Some((depth, false));
                    }
                    item = item.map(|(depth, is_loaded)| (depth, is_loaded || loaded_bytes(name) > 0));
                    depth += usize::from(is_start);
                }
                Ok(Event::End(_)) => depth = depth.saturating_sub(1),
                Err(quick_xml::Error::Io(error)) => return Err(damaged(error)),
                Ok(Event::Eof) | Err(_) => return self.add(item_bytes, true),
                Ok(_) => {}
            }
            if depth > WORKBOOK_DEPTH_MAX {
                return Err(too_large(format!("its XML is nested more than {WORKBOOK_DEPTH_MAX} levels deep")));
            }
            if item.is_none_or(|(start, _)| depth <= start) {
                self.add(item_bytes, item.take().is_none_or(|(_, is_loaded)| is_loaded))?;
                xml.get_mut().set_limit(ITEM_BYTES_MAX);
            }
        }
    }

    fn add(&mut self, bytes: usize, is_loaded: bool) -> Result<(), Error> {
        self.unpacked_bytes += bytes;
        self.loaded_bytes += if is_loaded { bytes } else { 0 };
        if self.unpacked_bytes > TABLE_BYTES_MAX {
            return Err(too_large(format!("it unpacks to more than {} MiB", TABLE_BYTES_MAX >> 20)));
        }
        if self.loaded_bytes > WORKBOOK_LOADED_BYTES_MAX {
            return Err(too_large(format!(
                "its texts and styles need more than {} MiB",
                WORKBOOK_LOADED_BYTES_MAX >> 20
            )));
        }
        Ok(())
    }
}
