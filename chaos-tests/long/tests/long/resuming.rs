//! An interrupted import and an interrupted first copy continue where they stopped.

use std::{collections::BTreeSet, process::Stdio};

use alert_client::{
    copy::{NationalCopy, State, Status, Storage},
    json, pb,
};
use alert_harness::process::wait_until;
use alert_synth::plain;

use crate::{
    desk::Desk,
    stage::{LIMIT, bureau, three},
};

const RECORDS: u64 = 9_000;

/// Fails once, at its 2,500th alert.
#[derive(Default)]
struct Failing {
    status: Status,
    committed: BTreeSet<String>,
    open: BTreeSet<String>,
    puts: u64,
}

impl Storage for Failing {
    type Error = &'static str;

    async fn status(&mut self) -> Result<Status, Self::Error> {
        Ok(self.status.clone())
    }

    async fn begin(&mut self) -> Result<(), Self::Error> {
        self.open.clone_from(&self.committed);
        Ok(())
    }

    async fn put(&mut self, id: &str, _: &pb::AlertRecord) -> Result<(), Self::Error> {
        self.open.insert(id.into());
        self.puts += 1;
        if self.puts == 2_500 { Err("the disk is full") } else { Ok(()) }
    }

    async fn remove(&mut self, id: &str) -> Result<(), Self::Error> {
        self.open.remove(id);
        Ok(())
    }

    async fn clear(&mut self) -> Result<(), Self::Error> {
        self.open.clear();
        Ok(())
    }

    async fn commit(&mut self, status: &Status) -> Result<(), Self::Error> {
        (self.committed, self.status) = (self.open.clone(), status.clone());
        Ok(())
    }

    async fn rollback(&mut self) -> Result<(), Self::Error> {
        Ok(())
    }

    async fn digest(&mut self) -> Result<(u64, String), Self::Error> {
        Err("no purge is expected")
    }

    async fn scrub(&mut self) -> Result<Option<String>, Self::Error> {
        Err("no purge is expected")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_and_a_first_copy_resume() {
    let cluster = three().nodes(1).start().await.unwrap();
    let desk = Desk::new(&cluster);
    // The first record is invalid, and the last repeats an early reference.
    let lines = (0..=RECORDS).map(|it| json::to_string(&plain::person(it, format!("R-{}", it % RECORDS))) + "\n");
    let file = desk.file("alerts", format!("{{}}\n{}", lines.collect::<String>()));
    let mut first = desk.command("bureau", &["import", &file]).stderr(Stdio::null()).spawn().unwrap();
    let checkpoint = desk.path("alerts.progress");
    wait_until("a checkpoint", LIMIT, || async { Ok(checkpoint.exists().then_some(())) }).await.unwrap();
    first.kill().and_then(|()| first.wait()).unwrap();
    let second = desk.run("bureau", &["import", &file, "--output", "json"]);
    assert!(second.talk.contains("Resuming after record 5000") && !checkpoint.exists(), "{second:?}");
    assert_eq!((second.code, &second.json()["rejected"]), (5, &2.into()));

    let mut copy = NationalCopy::new(cluster.client("search").unwrap(), Failing::default());
    copy.catch_up().await.unwrap_err();
    assert_eq!((copy.storage().status.state, copy.storage().committed.len()), (State::Empty, 2_000));
    let alert_id = copy.storage().committed.first().unwrap().clone();
    let reason = Some(pb::Code::new("deletion-reason", "withdrawn"));
    bureau(&cluster).cancel(pb::CancelRequest { alert_id, reason, ..Default::default() }).await.unwrap();
    assert!(matches!(copy.catch_up().await.unwrap(), alert_client::copy::End::UpToDate));
    let Failing { status, committed, puts, .. } = copy.storage();
    assert!(status.is_current(LIMIT));
    assert_eq!((committed.len() as u64, *puts), (RECORDS - 1, RECORDS + 500));
}
