//! The console's limits. `docs/console.md` states them for users.

use std::time::Duration;

/// Open connections. A browser uses six.
pub const CONNECTIONS_MAX: usize = 256;
/// An idle connection is closed after this time.
pub const HEADER_TIMEOUT: Duration = Duration::from_secs(10);
/// Time to receive the body of a request.
pub const BODY_TIMEOUT: Duration = Duration::from_secs(60);
/// Time for the last responses after the user has closed the console.
pub const CLOSE_GRACE: Duration = Duration::from_millis(500);
/// A form without files.
pub const FORM_BYTES_MAX: usize = 1 << 20;
/// All files of one upload.
pub const UPLOAD_BYTES_MAX: usize = 32 << 20;
/// Files of one upload. A PAXLST list has at most 99 parts.
pub const UPLOAD_FILES_MAX: usize = 100;
/// Rows in a table of hits or disclosures.
pub const ROWS_MAX: usize = 2000;
/// Deadline of a call that a page can do without: one node's status.
pub const PROBE_DEADLINE: Duration = Duration::from_secs(2);
/// The same under a longer `--deadline`. A sample has up to three such calls in turn, and `live.js` waits 15 s for it.
pub const PROBE_DEADLINE_MAX: Duration = Duration::from_secs(4);
/// The cluster page samples the nodes at most this often, however many tabs show it.
pub const SAMPLE_INTERVAL_MIN: Duration = Duration::from_secs(1);
/// The period that the plots show.
pub const PLOT_WINDOW: Duration = Duration::from_secs(300);
/// The length of the timeline on the cluster page.
pub const EVENTS_SHOWN: u32 = 30;
