//! The reasons for which consensus sets data aside, as storage reads them.

use alert_audit::OPEN_ENDED;
use alert_raft::transport::handshake::HelloError;
use alert_runtime::seam::Host;
use alert_storage::{
    data_directory::DirectoryOptions,
    set_aside::{Disks, FOLDER, SUPERSEDED},
};

#[test]
fn only_a_rollback_leaves_the_audit_log_open_ended() {
    let rollback = HelloError::PutBack { node_id: 1, holds: 2, held: 3 }.to_string();
    for (reason, is_open) in [(&*rollback, true), (SUPERSEDED, true), ("fsync failed", false)] {
        let (root, host) = (tempfile::tempdir().unwrap(), Host::real());
        let [log, state, audit] = ["log", "state", "audit"].map(|it| root.path().join(it));
        [&log, &state, &audit].iter().for_each(|it| std::fs::create_dir(it).unwrap());
        let disks = Disks { data: DirectoryOptions { log, state, cluster_id: "test".into(), node_id: 1 }, audit };
        disks.renew(&host, reason, 1_000_001).unwrap();
        assert_eq!(host.files.list(&disks.audit.join(FOLDER)).unwrap()[0].path.join(OPEN_ENDED).exists(), is_open);
    }
}
