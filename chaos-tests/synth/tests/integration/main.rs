//! Properties of the synthetic records.

mod records;
mod sound;
mod validity;
