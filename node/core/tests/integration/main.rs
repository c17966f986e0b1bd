//! Tests of the public interface of `alert-core`, and of the documents that describe it.

mod design_document;
mod fuzz;
mod model_document;
mod normaliser_change;
