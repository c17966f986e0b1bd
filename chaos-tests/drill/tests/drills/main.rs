//! Runs the program `alert-chaos` as an SRE does. No test sets an objective, because timing depends on the machine.
//!
//! * `program`: starts the program and reads its output and report
//! * `usage`: the verbs that start no cluster, and bad input
//! * `local`: drills on a cluster that the program starts, planted anomalies, and the report in a browser
//! * `existing`: drills on a cluster that the test starts
//! * `rules`: the alert rules and the dashboard on a drill's metrics
//! * `probe`: the search for active alerts, against a node that gives wrong answers

mod existing;
mod local;
mod probe;
mod program;
mod rules;
mod usage;
