//! Three nodes of the store and three members of etcd, side by side on this machine.

use std::path::Path;

use alert_peers::Etcd;

use super::{CompareOptions, headline::Headline, part, skip};
use crate::{
    cpu,
    report::Report,
    target::{Records, Target},
};

/// The release series of etcd that the published figures are compared with.
const ETCD_SERIES: &str = "3.5";

/// Both clusters, which run until this is dropped.
pub(super) struct Clusters {
    _groups: Option<cpu::Groups>,
    pub target: Target,
    /// `None` if etcd is not installed.
    pub etcd: Option<Etcd>,
}

impl Clusters {
    /// Starts both, and imports the store's alerts. Names etcd's release in a note about `what`, and in the headline.
    pub async fn start(
        what: &str,
        directory: &Path,
        records: &Records,
        options: &CompareOptions,
        report: &mut Report,
        headline: &mut Headline,
    ) -> anyhow::Result<Self> {
        let target = Target::start(3, Some(directory)).await?;
        target.import(futures::stream::iter(records.mixed(0..options.objects / 10, 0..options.objects))).await?;
        let etcd = match Etcd::start(directory).await {
            Ok(etcd) => {
                let release = release(&etcd.version().await?);
                report.note(format!("{what}: the peer is {release}. It runs without TLS or an audit log."));
                headline.0.title = format!("Headline, with {release}");
                Some(etcd)
            }
            Err(error) => {
                skip(report, error)?;
                None
            }
        };
        let mut servers = target.pids();
        servers.extend(etcd.iter().flat_map(Etcd::pids));
        Ok(Self { _groups: part(what, &servers, report), target, etcd })
    }
}

/// Names etcd's `version`, with a warning unless it is of [`ETCD_SERIES`].
fn release(version: &str) -> String {
    if version.starts_with(&format!("{ETCD_SERIES}.")) {
        return format!("etcd {version}");
    }
    format!("etcd {version}, NOT the etcd {ETCD_SERIES} of the published figures (put that first on the PATH)")
}

#[cfg(test)]
mod tests {
    #[test]
    fn another_series_of_etcd_is_pointed_out() {
        assert_eq!(super::release("3.5.16"), "etcd 3.5.16");
        for version in ["3.4.23", "3.6.0", "3.50.1"] {
            assert!(super::release(version).contains("NOT the etcd 3.5"), "{version}");
        }
    }
}
