//! Joins the parts of PAXLST lists, and checks that no part and no traveller is missing.

use std::collections::{BTreeSet, HashMap};

use super::{List, Manifest, paxlst::Message};

/// PAXLST numbers parts with two digits.
const PARTS_MAX: u32 = 99;

pub(super) fn join(messages: Vec<Message>) -> Vec<List> {
    let mut lists: Vec<Vec<Message>> = Vec::new();
    let mut by_key = HashMap::new();
    for message in messages {
        let Message { sender, common_reference, kind, manifest, .. } = &message;
        let key = [sender, &manifest.flight, &manifest.departs, common_reference, kind].map(String::clone);
        let index = if message.part.is_some() { *by_key.entry(key).or_insert(lists.len()) } else { lists.len() };
        if index == lists.len() {
            lists.push(Vec::new());
        }
        lists[index].push(message);
    }
    lists.into_iter().map(list).collect()
}

fn list(mut parts: Vec<Message>) -> List {
    // Of a part that was sent twice, the intact copy comes first.
    parts.sort_by_key(|part| (part.part, part.manifest.problems.len()));
    parts.dedup_by(|copy, first| copy.part == first.part && copy.manifest.travellers == first.manifest.travellers);
    let first = &parts[0].manifest;
    let mut list = Manifest {
        flight: first.flight.clone(),
        from: first.from.clone(),
        to: first.to.clone(),
        departs: first.departs.clone(),
        ..Manifest::default()
    };
    for part in &mut parts {
        list.files.append(&mut part.manifest.files);
        list.travellers.append(&mut part.manifest.travellers);
        list.problems.append(&mut part.manifest.problems);
        list.warnings.append(&mut part.manifest.warnings);
    }
    list.files.dedup();
    let is_counted = check_counts(&parts, &mut list);
    let numbers: BTreeSet<u32> = parts.iter().filter_map(|part| part.part).collect();
    let last = numbers.last().copied().unwrap_or(0).min(PARTS_MAX);
    list.problems
        .extend((1..last).filter(|number| !numbers.contains(number)).map(|it| format!("part {it} is missing")));
    // Some senders number a list of one part 01, and mark it neither as continued nor as final.
    let may_continue = last > 1 || parts.iter().any(|part| part.is_continued) || last == 1 && !is_counted;
    if may_continue && !parts.last().is_some_and(|part| part.is_final) {
        list.problems.push(format!("the final part is missing: part {last} is not marked as final"));
    }
    let mut list = List::from(list);
    parts.iter().flat_map(|part| &part.craft).for_each(|craft| list.add_craft(craft));
    list
}

/// Returns true if the list declares its travellers, and has them all.
fn check_counts(parts: &[Message], list: &mut Manifest) -> bool {
    let crew = list.travellers.iter().filter(|traveller| traveller.role.is_crew()).count() as u64;
    let total = list.travellers.len() as u64;
    let counts: BTreeSet<_> =
        parts.iter().map(|part| (part.passengers, part.crew)).filter(|it| *it != (None, None)).collect();
    let mut is_right = !counts.is_empty();
    for (declared_passengers, declared_crew) in counts {
        let declared = declared_passengers.unwrap_or(0).saturating_add(declared_crew.unwrap_or(0));
        list.declared = list.declared.max(Some(declared));
        // A list with one count may mean everybody by it, or only its own kind of traveller.
        let is_each_right = declared_passengers.is_none_or(|count| count == total - crew)
            && declared_crew.is_none_or(|count| count == crew);
        if declared != total && !is_each_right {
            list.problems.push(format!("the list declares {declared} travellers, but has {total}"));
            is_right = false;
        }
    }
    if list.declared.is_none() && list.problems.is_empty() {
        let is_whole = total > 0 && parts.iter().all(|part| part.has_all_segments);
        let notes = if is_whole { &mut list.warnings } else { &mut list.problems };
        notes.push("the list does not declare its number of travellers".to_owned());
    }
    is_right
}
