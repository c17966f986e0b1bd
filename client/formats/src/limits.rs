//! All limits of the readers. `docs/importing.md` and `docs/watch-lists.md` state them for users.

const MIB: usize = 1024 * 1024;

/// Bytes at the start of a file from which its format and separator are detected.
pub const HEAD_BYTES: usize = 64 * 1024;
/// Layers of gzip that are unpacked. A web server may compress a compressed file again.
pub const GZIP_LAYERS_MAX: usize = 2;
/// Longest JSON record. A stored record is at most 256 KiB, and its JSON a few times that.
pub const RECORD_BYTES_MAX: usize = 4 * MIB;
/// Reading stops if a record has not ended after this many bytes.
pub const RECORD_SKIP_BYTES_MAX: usize = 256 * MIB;
/// Bytes kept of a record that is too long, so that the user can recognise it.
pub const RECORD_EXCERPT_BYTES: usize = 1024;
/// Consecutive truncated lines of NDJSON that are reported separately.
pub const TRUNCATED_LINES_MAX: usize = 16;
/// Largest table: the text of a CSV file, or the unpacked content of a workbook.
pub const TABLE_BYTES_MAX: usize = 256 * MIB;
/// A larger table is kept in an anonymous temporary file while it is read.
pub const TABLE_IN_MEMORY_BYTES: usize = 8 * MIB;
/// Longest row of a table.
pub const ROW_BYTES_MAX: usize = MIB;
/// Columns of a table, as in Excel.
pub const COLUMNS_MAX: usize = 16_384;
/// Items of a list in one cell.
pub const CELL_ITEMS_MAX: usize = 512;
/// Sheets of a workbook.
pub const SHEETS_MAX: usize = 256;
/// Largest workbook file.
pub const WORKBOOK_BYTES_MAX: usize = 32 * MIB;
/// Files in a workbook's zip archive.
pub const WORKBOOK_PARTS_MAX: usize = 4096;
/// Estimated memory for the parts of a workbook that are loaded whole: shared strings, styles and sheet names.
pub const WORKBOOK_LOADED_BYTES_MAX: usize = 96 * MIB;
/// Nesting of XML elements in a workbook.
pub const WORKBOOK_DEPTH_MAX: usize = 64;
/// Longest XML tag with a font name or number format. Excel allows 255 characters.
pub const WORKBOOK_STYLE_TAG_BYTES_MAX: usize = 1024;
/// Largest published list, unpacked.
pub const LIST_BYTES_MAX: u64 = 4 << 30;
/// Nesting of XML elements in a published list.
pub const XML_DEPTH_MAX: usize = 32;
/// XML elements in one entry, which is also limited to [`RECORD_BYTES_MAX`].
pub const XML_ENTRY_ELEMENTS_MAX: usize = 65_536;
/// Values in one JSON record of a published list.
pub const JSON_RECORD_VALUES_MAX: usize = 131_072;
/// INTERPOL notices on result pages. They stay in memory until their details have been read.
pub const NOTICE_SUMMARIES_MAX: usize = 100_000;
/// Values of one kind that are read of one entry.
pub const ENTRY_ITEMS_MAX: usize = 1024;
/// Names of one alert: as many as the search index takes.
pub const ALERT_NAMES_MAX: usize = 256;
/// Dates of birth of one identity: as many as the search index takes.
pub const ALERT_DATES_MAX: usize = 16;
/// Documents of one alert.
pub const ALERT_NUMBERS_MAX: usize = 256;
/// Largest passenger list in text.
pub const MANIFEST_BYTES_MAX: usize = 16 * MIB;
/// Travellers in one file.
pub const TRAVELLERS_MAX: usize = 50_000;
/// Documents, problems or warnings of one traveller.
pub const TRAVELLER_VALUES_MAX: usize = 16;
/// Different guesses that are searched for one list.
pub const GUESSES_MAX: usize = 500_000;
/// Largest layout file.
pub const LAYOUT_BYTES_MAX: usize = 64 * 1024;
/// Longest EDIFACT segment.
pub const SEGMENT_BYTES_MAX: usize = 4096;
/// Elements and components of one EDIFACT segment.
pub const SEGMENT_VALUES_MAX: usize = 128;
/// Notes on one file that are reported.
pub const NOTES_MAX: usize = 100;
/// Characters of a value that a message quotes.
pub const QUOTED_CHARACTERS_MAX: usize = 40;
