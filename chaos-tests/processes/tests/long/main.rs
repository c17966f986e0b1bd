//! The long tier of the tests with real processes.

mod histories;
