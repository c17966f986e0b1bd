//! A seeded model of a cluster's audit logs, through lost disks, rollbacks, rejoins, removals and restores. It knows
//! every record that was written, and compares that with the verdict on each answer.

use std::collections::{BTreeMap, BTreeSet};

use alert_cluster_config::identity::{REJOIN_ID_STEP, first_id};
use alert_core::{alert::time::from_ms, audit::Anchor, pb};
use rand::{Rng, SeedableRng, rngs::StdRng};

use super::*;
use crate::{Members, ROLLED_BACK};

const MINUTE_MS: u64 = 60_000;
const ALL_TIME: Range<u64> = 0..u64::MAX;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Record {
    /// Unique. The replicated time is this true time.
    true_ms: u64,
    /// By its node's clock.
    at_ms: u64,
    node_id: u64,
    sequence: u64,
}

#[derive(Default)]
struct Log {
    node_id: u64,
    /// Also serves as its incarnation.
    id: String,
    records: Vec<Record>,
    /// This many of the first records are only in the store.
    evicted: usize,
    /// This many are in the store.
    uploaded: usize,
    /// Archives from before a rollback, each with the time of that rollback.
    abandoned: Vec<(Vec<Record>, u64)>,
    /// Each member that its node has seen, and until when.
    seen: BTreeMap<(u64, String), u64>,
    is_closed: bool,
}

impl Log {
    fn members(&self) -> Members {
        let listed = self.seen.iter().map(|((id, incarnation), until_ms)| format!(" {id}/{incarnation}/{until_ms}"));
        Members::from_summary(&format!("members:{}", String::from_iter(listed)))
    }
}

struct Machine {
    /// Places in `World::logs`. It writes to the last, and has kept the others.
    logs: Vec<usize>,
    clock_behind_ms: u64,
    /// Its audit disk has seen every member since the backup.
    is_witness: bool,
    /// Its audit disk may be all that names a forgotten member, so it survives.
    is_last_witness: bool,
}

struct World {
    random: StdRng,
    now_ms: u64,
    has_store: bool,
    reads_store: bool,
    logs: Vec<Log>,
    machines: Vec<Machine>,
    members: BTreeMap<u64, Member>,
    backup: BTreeMap<u64, Member>,
    restored_ms: u64,
    accepted: Vec<pb::AcceptedAuditGap>,
    written: Vec<Record>,
    /// No period that starts later may be doubted.
    doubt_until_ms: u64,
    /// Nor an alert that is created later.
    alert_doubt_until_ms: u64,
    story: Vec<String>,
}

/// The cluster.
impl World {
    fn new(seed: u64, has_skew: bool) -> Self {
        let mut world = Self {
            random: StdRng::seed_from_u64(seed),
            now_ms: 1_000 * MINUTE_MS,
            has_store: !seed.is_multiple_of(3),
            reads_store: seed % 3 > 1,
            logs: Vec::new(),
            machines: Vec::new(),
            members: BTreeMap::new(),
            backup: BTreeMap::new(),
            restored_ms: 0,
            accepted: Vec::new(),
            written: Vec::new(),
            doubt_until_ms: 0,
            alert_doubt_until_ms: 0,
            story: vec![format!("seed {seed}")],
        };
        for machine in 0..3 {
            let clock_behind_ms = if has_skew { world.random.random_range(0..50 * MINUTE_MS) } else { 0 };
            world.machines.push(Machine {
                logs: Vec::new(),
                clock_behind_ms,
                is_witness: true,
                is_last_witness: false,
            });
            world.join(machine, machine as u64 + 1);
        }
        world.backup = world.members.clone();
        world
    }

    fn log(&mut self, machine: usize) -> &mut Log {
        &mut self.logs[*self.machines[machine].logs.last().unwrap()]
    }

    fn clock_ms(&self, machine: usize) -> u64 {
        self.now_ms - self.machines[machine].clock_behind_ms
    }

    fn write(&mut self, machine: usize) {
        self.now_ms += 2000;
        let (true_ms, at_ms, log) = (self.now_ms, self.clock_ms(machine), self.log(machine));
        let record = Record { true_ms, at_ms, node_id: log.node_id, sequence: log.records.len() as u64 + 1 };
        log.records.push(record);
        self.written.push(record);
    }

    fn write_and_anchor(&mut self, machine: usize) {
        self.write(machine);
        let Record { true_ms: at_ms, node_id, sequence, .. } = *self.written.last().unwrap();
        self.members.get_mut(&node_id).unwrap().anchors.push(Anchor { sequence, head: [0; 32], at_ms });
    }

    fn upload(&mut self, machine: usize) {
        let (has_store, log) = (self.has_store, self.log(machine));
        log.uploaded = if has_store { log.records.len() } else { 0 };
    }

    fn note_members(&mut self) {
        for machine in self.machines.iter().filter(|it| !it.logs.is_empty()) {
            let present = self.members.iter().filter(|(_, it)| it.is_present);
            let log = &mut self.logs[*machine.logs.last().unwrap()];
            if !log.is_closed {
                let at_ms = self.now_ms - machine.clock_behind_ms;
                log.seen.extend(present.map(|(id, it)| ((*id, it.incarnation.clone()), at_ms)));
            }
        }
    }

    fn join(&mut self, machine: usize, node_id: u64) {
        let id = format!("log{}", self.logs.len());
        self.members.insert(node_id, Member { incarnation: id.clone(), is_present: true, ..Member::default() });
        self.machines[machine].logs.push(self.logs.len());
        self.logs.push(Log { node_id, id, ..Log::default() });
        self.write_and_anchor(machine);
        self.note_members();
    }

    /// Ends the machine's membership, and returns its id. With its audit disk it closes its log.
    fn leave(&mut self, machine: usize, keeps_disk: bool) -> u64 {
        let node_id = self.log(machine).node_id;
        self.write(machine);
        self.note_members();
        self.members.get_mut(&node_id).unwrap().is_present = false;
        if keeps_disk {
            self.upload(machine);
            self.log(machine).is_closed = true;
        } else {
            self.machines[machine].logs.clear();
            self.machines[machine].is_witness = false;
        }
        node_id
    }

    /// Records may be missing until `margin_ms` from now.
    fn doubt(&mut self, margin_ms: u64, is_by_anchor: bool) {
        let until_ms = self.now_ms + margin_ms;
        self.doubt_until_ms = self.doubt_until_ms.max(until_ms);
        let clock_ms = if is_by_anchor { 0 } else { CLOCK_BEHIND_MS_MAX };
        self.alert_doubt_until_ms = self.alert_doubt_until_ms.max(until_ms + clock_ms);
    }

    fn rejoin(&mut self, machine: usize, keeps_disk: bool) {
        let is_clean = keeps_disk
            && self.members[&self.logs[*self.machines[machine].logs.last().unwrap()].node_id]
                .anchors
                .is_sorted_by_key(|it| it.sequence);
        let node_id = self.leave(machine, keeps_disk);
        self.join(machine, node_id + REJOIN_ID_STEP);
        if !is_clean {
            // A lost disk takes with it the logs that it has kept since a restore.
            let is_restored = self.restored_ms > 0;
            self.doubt(if is_restored { LINGERING_MS } else { 0 }, !is_restored);
        }
    }

    fn roll_back(&mut self, machine: usize) {
        (0..3).for_each(|_| self.write_and_anchor(machine));
        self.upload(machine);
        self.write(machine);
        let (has_store, at_ms, log) = (self.has_store, self.clock_ms(machine), self.log(machine));
        if has_store {
            log.abandoned.push((log.records[..log.uploaded].to_vec(), at_ms));
        }
        log.records.truncate(log.records.len() - 3);
        self.write_and_anchor(machine);
        self.upload(machine);
        self.doubt(0, false);
        // Without an archive only the anchors show it, and a restore to an earlier state would drop them.
        if !has_store {
            self.take_backup();
        }
    }

    /// With the shipped Raft log, the restore learns of all later members. Without it, only a kept log names them.
    fn restore(&mut self) {
        (0..self.machines.len()).for_each(|machine| self.write_and_anchor(machine));
        let keeps = Vec::from_iter(self.machines.iter().map(|it| it.is_last_witness || self.random.random_bool(0.7)));
        let witness = self.machines.iter_mut().zip(&keeps).find(|(it, keeps)| it.is_witness && **keeps);
        let witness = witness.filter(|_| self.random.random_bool(0.5));
        let has_raft_log = witness.map(|(it, _)| it.is_last_witness = true).is_none();
        self.story.push(format!("keeps {keeps:?}, with the Raft log: {has_raft_log}"));
        let ids = Vec::from_iter(keeps.iter().enumerate().map(|(machine, keeps)| self.leave(machine, *keeps)));
        for (id, lost) in mem::replace(&mut self.members, self.backup.clone()) {
            if self.members.get(&id).map_or(has_raft_log, |it| it.is_present) {
                let member = self.members.entry(id).or_insert(Member { anchors: Vec::new(), ..lost.clone() });
                let anchors = if has_raft_log { &lost.anchors } else { &member.anchors };
                member.dropped_sequence = anchors.iter().map(|it| it.sequence).max().unwrap_or(0);
                (member.is_present, member.dropped_ms) = (false, Some(self.now_ms));
            }
        }
        let generation = self.members.keys().max().unwrap() / REJOIN_ID_STEP + 1;
        (self.restored_ms, self.accepted) = (self.now_ms, Vec::new());
        for (machine, id) in ids.into_iter().enumerate() {
            self.join(machine, generation * REJOIN_ID_STEP + first_id(id));
        }
        if self.doubt_until_ms > 0 || keeps.contains(&false) || !has_raft_log {
            self.doubt(LINGERING_MS, false);
        }
        self.take_backup();
    }

    fn take_backup(&mut self) {
        self.backup = self.members.clone();
        self.machines.iter_mut().for_each(|it| it.is_witness = true);
    }

    fn step(&mut self) {
        self.now_ms += self.random.random_range(0..90 * MINUTE_MS);
        self.note_members();
        let (machine, event) = (self.random.random_range(0..self.machines.len()), self.random.random_range(0..16));
        self.story.push(format!("{}: event {event} on machine {machine}", self.now_ms));
        match event {
            0 | 5 if self.machines[machine].is_last_witness => {}
            0 => self.rejoin(machine, false),
            1 | 2 => self.rejoin(machine, true),
            3 if self.log(machine).evicted == 0 => self.roll_back(machine),
            4 => self.restore(),
            5 if self.machines.len() > 1 => {
                self.write_and_anchor(machine);
                self.leave(machine, true);
                self.machines.remove(machine);
                if !self.reads_store || self.doubt_until_ms > 0 {
                    self.doubt(LINGERING_MS, false);
                }
            }
            6 | 7 if self.has_store && self.log(machine).abandoned.is_empty() => {
                self.upload(machine);
                self.log(machine).evicted = self.log(machine).uploaded - 1;
                if !self.reads_store {
                    self.doubt(0, false);
                }
            }
            8 => self.take_backup(),
            9 | 10 => self.upload(machine),
            11 | 12 => self.write(machine),
            _ => self.write_and_anchor(machine),
        }
    }
}

/// A query.
impl World {
    fn ask_node(&self, machine: &Machine, read: &mut BTreeSet<Record>) -> pb::AuditCoverage {
        let (logs, mut found) = (Vec::from_iter(machine.logs.iter().map(|it| &self.logs[*it])), Vec::new());
        for log in &logs {
            read.extend(&log.records[log.evicted..]);
            let mark = log.abandoned.last().map(|(_, at_ms)| Gap::of_mark(ROLLED_BACK, at_ms.to_string().as_bytes()));
            let evicted = Gap::deleted(&log.id, 1..log.evicted as u64 + 1, None, Some(log.records[log.evicted].at_ms));
            found.extend(mark.into_iter().chain(evicted).map(|gap| Gap { node_id: log.node_id, ..gap }));
        }
        let (own, kept) = logs.split_last().unwrap();
        let kept_log = |log: &&Log| KeptLog {
            node_id: log.node_id,
            incarnation: log.id.clone(),
            // The closing record follows the others.
            sequence: log.records.len() as u64 + 1,
            members: log.members(),
        };
        let facts = NodeFacts {
            node_id: own.node_id,
            now_ms: self.now_ms,
            restored_ms: self.restored_ms,
            retirement: None,
            members: self.members.clone(),
            kept_logs: kept.iter().map(kept_log).collect(),
            reads_kept_logs: true,
            found,
        };
        let from = Some(from_ms(logs[0].records[logs[0].evicted].at_ms));
        facts.coverage(pb::AuditCoverage { from, ..Default::default() })
    }

    fn archives(&self) -> Vec<(Archive, &[Record])> {
        let (mut archives, stored) = (Vec::new(), self.logs.iter().filter(|log| log.uploaded > 0 && self.reads_store));
        for log in stored.clone() {
            let abandoned = log.abandoned.iter().map(|(records, at_ms)| (&records[..], Some(*at_ms)));
            for (records, abandoned_ms) in abandoned.chain([(&log.records[..log.uploaded], None)]) {
                let is_closed = log.is_closed && abandoned_ms.is_none();
                let archive = Archive {
                    name: format!("archive{}", archives.len()),
                    place: Place::Store,
                    node_id: log.node_id,
                    log_id: log.id.clone(),
                    incarnation: log.id.clone(),
                    lineage: self.members.values().map(|it| fingerprint(&it.incarnation)).collect(),
                    is_abandoned: abandoned_ms.is_some(),
                    abandoned_ms,
                    has_siblings: stored.clone().any(|it| it.node_id == log.node_id && it.id != log.id),
                    is_closed,
                    members: if is_closed { log.members() } else { Members::default() },
                    ..Archive::default()
                };
                archives.push((archive, records));
            }
        }
        archives
    }

    /// Returns the facts of an unbounded query, and the records that it has read. Each record is a file.
    fn ask(&self) -> (Facts, BTreeSet<Record>) {
        let (mut facts, mut read) = (Facts::new(Scope::Cluster, ALL_TIME), BTreeSet::new());
        self.machines.iter().for_each(|machine| facts.add_node(Some(self.ask_node(machine, &mut read))));
        for (mut archive, records) in self.archives() {
            archive.is_whole = facts.needs_whole(&archive);
            archive.is_closed &= archive.is_whole;
            for &record in records {
                let Record { sequence: first_sequence, at_ms, .. } = record;
                if archive.is_whole || facts.needs_file(&archive, first_sequence..first_sequence + 1, at_ms) {
                    read.insert(record);
                    let last_sequence = first_sequence;
                    archive.push(Run {
                        may_follow: true,
                        first_sequence,
                        first_ms: at_ms,
                        last_sequence,
                        last_ms: at_ms,
                    });
                }
            }
            if !archive.runs.is_empty() {
                let members = if archive.is_closed { archive.members } else { Members::default() };
                facts.add_archive(Archive { members, ..archive });
            }
        }
        (Facts { accepted: self.accepted.clone(), ..facts }, read)
    }

    /// True if an auditor was shown a gap with this record, and has accepted it.
    fn is_given_up(&self, record: &Record) -> bool {
        self.accepted.iter().map(|it| Gap::from(it.gap.clone().unwrap())).any(|gap| {
            [0, record.node_id].contains(&gap.node_id)
                && gap.until_ms >= Some(record.at_ms)
                && (gap.kind != GapKind::Deleted || record.sequence <= gap.last_sequence)
        })
    }

    fn accept_all(&mut self) {
        // By then every estimated end has passed.
        self.now_ms += 2 * LINGERING_MS;
        for (gap, _) in self.ask().0.assess().gaps {
            assert_eq!(gap.check_acceptable(self.now_ms), Ok(()), "{gap:?} after {:?}", self.story);
            self.accepted.push(pb::AcceptedAuditGap { gap: Some(gap.into()), ..Default::default() });
        }
        self.story.push("all gaps are accepted".into());
        assert!(!self.ask().0.assess().has_unaccepted_gap(), "{:?}", self.story);
    }

    /// Returns the verdict on the unbounded query.
    fn check(&self, has_skew: bool) -> Assessment {
        let (facts, read) = self.ask();
        let assess = |period_ms, alert_created_ms| Facts { period_ms, alert_created_ms, ..facts.clone() }.assess();
        for lost in self.written.iter().filter(|it| !read.contains(it)) {
            // A period is by the nodes' clocks, so it means little if they differ.
            let moment = (!has_skew).then(|| assess(lost.true_ms..lost.true_ms + 1, None));
            for verdict in moment.into_iter().chain([assess(ALL_TIME, Some(lost.true_ms))]) {
                let is_reported = verdict.has_unaccepted_gap() || !verdict.is_complete() && self.is_given_up(lost);
                assert!(is_reported, "{lost:?} is lost, but the verdict is {verdict:?} after {:?}", self.story);
            }
        }
        let later = assess(if self.doubt_until_ms == 0 { ALL_TIME } else { self.doubt_until_ms + 1..u64::MAX }, None);
        for verdict in [later, assess(ALL_TIME, Some(self.alert_doubt_until_ms + 1))] {
            assert!(verdict.is_complete(), "nothing is lost, but the verdict is {verdict:?} after {:?}", self.story);
        }
        facts.assess()
    }
}

#[test]
fn a_lost_record_is_always_reported_and_a_complete_period_never_doubted() {
    let mut kinds = BTreeSet::new();
    for seed in 0..std::env::var("AUDIT_MODEL_SEEDS").map_or(300, |it| it.parse().unwrap()) {
        let has_skew = seed % 2 == 1;
        let mut world = World::new(seed, has_skew);
        for _ in 0..16 {
            world.step();
            kinds.extend(world.check(has_skew).gaps.iter().map(|(gap, _)| format!("{:?}", gap.kind)));
            if world.random.random_bool(0.2) {
                world.accept_all();
            }
        }
    }
    for kind in ["Deleted", "RolledBack", "Overwritten", "Removed", "IdReused", "Forgotten", "OpenEnd"] {
        assert!(kinds.contains(kind), "no seed has led to {kind}");
    }
}
