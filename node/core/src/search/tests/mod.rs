//! End-to-end search tests over an in-memory state.

mod batch;
mod booked;
mod budget;
mod coincidence;
mod counted;
mod coverage;
mod crowds;
mod damaged;
mod doubted;
mod golden;
mod grades;
mod metamorphic;
mod model;
mod names;
mod numbers;
mod persons;
mod segments;
mod store;
mod subjects;
mod typed;
mod visibility;
