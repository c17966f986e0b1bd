//! The readers on invented files. One program, so that it is compiled and linked once.

mod alerts;
mod damage;
mod detection;
mod encodings;
mod files;
mod headers;
mod json;
mod layouts;
mod list_fields;
mod lists;
mod manifests;
mod planted;
mod tables;
mod workbooks;
