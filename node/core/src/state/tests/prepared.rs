//! Prepared and grouped commands write the same bytes as plain ones.

use prost::Message;

use super::{DAY_MS, START_MS, Store, bearer, bureau, cancel, code, id, person};
use crate::{
    alert::{sample, time::from_ms},
    pb,
    search::Normaliser,
    state::{
        COMMAND_LEVEL,
        command::{Batch, Command, LinePosition, Proposal},
        context::Context,
        prepared::{self, Shortcut},
        register,
        writer::Writer,
    },
};

struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % limit
    }

    fn one_in(&mut self, count: u64) -> bool {
        self.below(count) == 0
    }

    fn time(&mut self, now_ms: u64) -> Option<prost_types::Timestamp> {
        self.one_in(5).then(|| from_ms(now_ms - 100 * DAY_MS + self.below(3000 * DAY_MS)))
    }

    fn around(&mut self, now_ms: u64) -> Option<prost_types::Timestamp> {
        self.one_in(3).then(|| from_ms(now_ms + 1 - self.below(3)))
    }

    /// Every field that storing a record reads varies.
    fn alert(&mut self, now_ms: u64) -> pb::Alert {
        let (number, category) =
            (self.below(80) as u8, ["arrest", "missing", "discreet-check"][self.below(3) as usize]);
        let mut alert = match self.below(5) {
            0 => bearer(number, category, &format!("ZX98123{:02}", self.below(12))),
            1 => sample::vehicle(),
            2 => sample::organisation(),
            _ => person(number, category),
        };
        alert.id.clear();
        alert.victims = self.one_in(12).then(|| {
            let identity = bearer(200, category, "VV1234567").identities.unwrap().identities.pop();
            pb::VictimSection { victims: vec![pb::Victim { identity, ..Default::default() }] }
        });
        if self.one_in(6) {
            let (certified_at, withdrawn_at) = (self.around(now_ms), self.around(now_ms));
            let effect = pb::LocalEffect { certified_at, withdrawn_at, ..Default::default() };
            alert.action.get_or_insert_default().local_effects.push(effect);
        }
        let core = alert.core.as_mut().unwrap();
        let (party, authority) =
            [("GB", "met"), ("FR", "police")].get(self.below(8) as usize).map_or(("GB", "nca"), |it| *it);
        core.owner = Some(sample::owner(party, authority));
        let reference = match self.below(20) {
            0 => String::new(),
            1 => format!("REF {}", id(number)),
            _ => format!("REF-{number}"),
        };
        let system = ["UK", "PNC", "fr-alerts"][self.below(3) as usize].into();
        core.source = Some(pb::Source { system, reference, source_version: self.below(3), ..Default::default() });
        core.distribution = self.one_in(4).then(|| pb::Distribution { no_onward: true, ..Default::default() });
        core.purposes = Vec::from_iter(code("purpose", "border-control").filter(|_| self.one_in(4)));
        core.urgency = code("urgency", "immediate").filter(|_| self.one_in(4));
        core.valid_from = self.around(now_ms);
        core.requested_expiry = self.time(now_ms);
        core.decision.get_or_insert_default().ends_at = self.time(now_ms);
        if self.one_in(15) {
            core.parent_alert_id = id(self.below(250) as u8).to_string();
        }
        alert
    }

    fn new_alert(&mut self, store: &Store, is_line: bool) -> Command {
        let (alert, id) = (self.alert(store.now_ms), id(self.below(250) as u8));
        let prepared = Shortcut::of(&store.view, &alert, (sample::rules(), Normaliser::default()), is_line).unwrap();
        let command = match is_line {
            true => Command::Import { id, alert: alert.encode_to_vec(), line_hash: self.below(3) },
            false => Command::Create { id, alert: alert.encode_to_vec(), as_draft: self.one_in(8) },
        };
        let command = Shortcut::around(prepared, command);
        match is_line && register::is_enabled(&store.view).unwrap() {
            true => Command::Ordered {
                position: LinePosition { sender: self.below(6), position: self.below(9) },
                command: command.into(),
            },
            false => command,
        }
    }

    fn command(&mut self, store: &Store) -> Command {
        let number = self.below(250) as u8;
        match self.below(40) {
            0..=5 => cancel(number),
            6 => {
                let kind = pb::RestrictionKind::Blocked as i32;
                let restriction = pb::Restriction { kind, ..Default::default() }.encode_to_vec();
                Command::Restrict { id: id(number), expected_version: 0, restriction }
            }
            7 => Command::PutApprovalRule { categories: self.one_in(2).then(|| "arrest".into()).into_iter().collect() },
            8 => Command::PutChangeLimit { alerts: self.below(3) },
            9..=16 => {
                let commands = (0..1 + self.below(6)).map(|_| self.new_alert(store, true)).collect();
                let command =
                    Command::InRun { run: id(self.below(3) as u8), command: Command::Group { commands }.into() };
                Command::Audited { node_id: 1, record: vec![number], command: command.into() }
            }
            _ => {
                let is_line = self.one_in(2);
                self.new_alert(store, is_line)
            }
        }
    }
}

fn takes_the_shortcut(store: &Store, proposal: &Proposal) -> bool {
    let (rules, mut caches) = (sample::rules(), Default::default());
    let mut writer = Writer::new(&store.view, &mut caches).unwrap();
    let mut step = Context { writer: &mut writer, rules, caller: proposal.caller.as_ref(), rules_changed: false };
    matches!(prepared::execute(&mut step, &proposal.command), Ok(Some(_)))
}

#[test]
fn prepared_and_grouped_commands_write_the_same_bytes_as_plain_ones() {
    let (mut shortcuts, mut all) = (0, 0);
    for seed in 1..=40_u64 {
        let mut dice = Dice(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1);
        let mut stores = [Store::new(), Store::new()];
        for store in &mut stores {
            store.run(Command::Enable { level: COMMAND_LEVEL - u32::from(seed % 3 == 0) }).unwrap();
        }
        let [fast, plain] = &mut stores;
        for step in 0..120 {
            fast.now_ms = START_MS + step * DAY_MS + dice.below(DAY_MS);
            let command = dice.command(fast);
            let mut batch = fast.proposal(Some(bureau("nca")), None, command);
            batch.proposals[0].rules_revision += u64::from(dice.one_in(20));
            (shortcuts, all) = (shortcuts + usize::from(takes_the_shortcut(fast, &batch.proposals[0])), all + 1);
            let proposals = batch.proposals[0].clone().into_plain();
            let answers = plain.apply(&[Batch { proposed_at_ms: batch.proposed_at_ms, proposals }]);
            assert_eq!(fast.apply(&[batch]), answers, "seed {seed}, step {step}");
            assert_eq!(fast.meta(), plain.meta(), "seed {seed}, step {step}");
        }
        assert!(fast.view == plain.view, "seed {seed}");
    }
    assert!(shortcuts * 20 > all, "only {shortcuts} of {all} commands took the shortcut");
}
