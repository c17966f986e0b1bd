//! Sequences that random steps rarely reach. The model knows the right answers.

use super::{
    check::replay,
    content::{BUREAUX, Category, Content, Key, ListId, Reader, SOURCES, Subject, Terms, barrier},
    step::{Edit, Kind, Name, Step},
};

const OWN: ListId = ListId { owner: BUREAUX[0], source: SOURCES[0] };
const RENAMED: ListId = ListId { source: SOURCES[1], ..OWN };
const FOREIGN: ListId = ListId { owner: BUREAUX[1], ..RENAMED };
const FIRST: Name = Name { step: 1, reference: 1 };
const SECOND: Name = Name { step: 2, reference: 1 };

fn line(list: ListId, reference: u8, name: usize) -> Content {
    let (key, subject) = (Key { list, reference }, Subject { name, passport: None });
    Content {
        key,
        subject,
        category: Category::Locate,
        warrant: None,
        barriers: 0,
        is_armed: false,
        phone: 0,
        start: None,
        end: None,
        version: 0,
    }
}

fn sync<const N: usize>(lines: [Content; N]) -> Step {
    Step::Sync { list: lines[0].key.list, lines: lines.into(), is_partial: false }
}

/// The steps are numbered from 1.
#[track_caller]
fn check<const N: usize>(steps: [Step; N]) {
    match replay(&Vec::from_iter((1..).zip(steps))) {
        Ok(compared) => assert_eq!(compared, N, "some steps were not compared"),
        Err(failure) => panic!("{failure}"),
    }
}

#[test]
fn a_new_number_that_follows_two_erased_entries_is_held_back() {
    let partial = Step::Sync { list: OWN, lines: vec![line(OWN, 4, 0)], is_partial: true };
    let (first, other) = (line(OWN, 1, 0), line(RENAMED, 3, 0));
    let erase_other = Step::Erase(Name { step: 4, reference: 3 });
    check([sync([first]), Step::Erase(FIRST), partial, sync([other]), erase_other, sync([other, line(RENAMED, 4, 0)])]);
}

#[test]
fn an_alert_goes_on_after_its_duplicate_was_cancelled() {
    let first = line(OWN, 1, 0);
    let with_passport = Content { subject: Subject { name: 0, passport: Some(0) }, ..first };
    check([sync([first]), sync([line(RENAMED, 1, 0)]), Step::Cancel(SECOND, "duplicate"), sync([with_passport])]);
}

#[test]
fn a_list_does_not_show_a_covert_alert_that_was_transferred() {
    let list = sync([line(OWN, 1, 0)]);
    check([list.clone(), Step::Edit(FIRST, Edit::Category(Category::Covert)), Step::Transfer(FIRST), list]);
}

#[test]
fn an_alert_that_was_transferred_back_can_be_listed_again() {
    let list = sync([line(OWN, 1, 0)]);
    check([list.clone(), Step::Transfer(FIRST), Step::Transfer(FIRST), sync([line(OWN, 2, 1)]), list]);
}

#[test]
fn a_put_in_another_source_leaves_the_erased_reference_free_for_other_cases() {
    check([sync([line(OWN, 1, 0)]), Step::Erase(FIRST), Step::Put(line(RENAMED, 1, 0)), sync([line(OWN, 1, 1)])]);
}

#[test]
fn another_bureaus_transfer_ends_no_erasure() {
    let list = sync([line(OWN, 1, 0)]);
    check([list.clone(), sync([line(FOREIGN, 1, 0)]), Step::Erase(FIRST), Step::Transfer(SECOND), list]);
}

#[test]
fn a_restore_does_not_bring_an_erased_person_back_under_an_earlier_reference() {
    let shifted = sync([line(OWN, 1, 1), line(OWN, 2, 0)]);
    check([sync([line(OWN, 1, 0)]), shifted, Step::Erase(Name { step: 2, reference: 2 }), Step::Restore(2)]);
}

#[test]
fn an_entry_stays_covert_after_changes_of_its_category_and_number() {
    let missing = |reference| sync([Content { category: Category::Missing, ..line(OWN, reference, 0) }]);
    let covert = Step::Edit(FIRST, Edit::Category(Category::Covert));
    check([sync([line(OWN, 1, 0)]), covert, missing(1), Step::Edit(FIRST, Edit::Phone(1)), missing(2)]);
}

#[test]
fn a_covert_alert_keeps_its_lists_category_through_an_edit() {
    let covert = Step::Edit(FIRST, Edit::Category(Category::Covert));
    let again = sync([Content { warrant: Some(2), ..line(OWN, 1, 0) }]);
    check([sync([line(OWN, 1, 0)]), covert, Step::Edit(FIRST, Edit::Warrant(Some(2))), Step::Transfer(FIRST), again]);
}

#[test]
fn a_shifted_list_makes_only_the_right_person_covert() {
    let (before, after) = (sync([line(OWN, 1, 0), line(OWN, 2, 1)]), sync([line(OWN, 1, 1), line(OWN, 2, 0)]));
    check([before.clone(), Step::Edit(FIRST, Edit::Category(Category::Covert)), after, before]);
}

#[test]
fn a_stored_entry_does_not_pass_for_an_ended_one_that_is_still_listed() {
    let missing = Content { category: Category::Missing, ..line(OWN, 2, 0) };
    let both = sync([line(OWN, 1, 0), line(OWN, 2, 0)]);
    check([sync([line(OWN, 1, 0), missing]), Step::Cancel(FIRST, "revoked"), both]);
}

#[test]
fn a_restriction_reaches_an_alert_under_an_erased_reference_once_it_has_the_subject() {
    let [third, fifth] = [3, 5].map(|step| Name { step, reference: 1 });
    let subject = |name| Step::Edit(third, Edit::Subject(Subject { name, passport: None }));
    check([
        sync([line(OWN, 1, 0)]),
        Step::Erase(FIRST),
        Step::Put(line(OWN, 1, 0)),
        subject(1),
        Step::Put(line(RENAMED, 1, 0)),
        Step::Restrict { alert: fifth, kind: Kind::Blocked, whole_person: false },
        subject(0),
    ]);
}

#[test]
fn a_feed_works_with_gaps_in_two_lists_whose_names_the_reader_may_not_know() {
    let without_locate = Terms { excluded: Some(Category::Locate), ..Terms::FRANCE };
    let rejected =
        |list| sync([Content { category: Category::Missing, barriers: barrier::BORDER_ONLY, ..line(list, 1, 0) }]);
    check([
        sync([line(OWN, 1, 0)]),
        sync([line(RENAMED, 1, 0)]),
        Step::Edit(FIRST, Edit::Narrow(barrier::POLICE_ONLY)),
        Step::Edit(SECOND, Edit::Narrow(barrier::POLICE_ONLY)),
        Step::Agree(Reader::France, without_locate),
        rejected(OWN),
        rejected(RENAMED),
    ]);
}

#[test]
fn a_list_does_not_free_an_alert_that_is_blocked_because_it_is_covert() {
    let listed = line(RENAMED, 1, 0);
    check([
        Step::Put(Content { category: Category::Covert, ..line(OWN, 2, 0) }),
        sync([listed]),
        Step::Restrict { alert: Name { step: 1, reference: 2 }, kind: Kind::Blocked, whole_person: false },
        Step::Edit(SECOND, Edit::Category(Category::Covert)),
        sync([Content { phone: 1, ..listed }]),
    ]);
}

#[test]
fn a_cancellation_holds_after_a_new_number_and_a_renamed_source() {
    let cancelled = [sync([line(OWN, 1, 0)]), Step::Cancel(FIRST, "revoked")];
    let [first, second] = cancelled.clone();
    check([first, second, sync([line(OWN, 2, 0)]), sync([line(OWN, 2, 0)]), sync([line(RENAMED, 2, 0)])]);
    let [first, second] = cancelled;
    check([first, second, sync([line(RENAMED, 1, 0)]), sync([line(RENAMED, 2, 0)])]);
}

#[test]
fn a_cancellation_holds_after_the_bureau_has_corrected_the_warrant() {
    let list = sync([line(OWN, 1, 0)]);
    check([list.clone(), Step::Edit(FIRST, Edit::Warrant(Some(2))), Step::Cancel(FIRST, "revoked"), list]);
}

#[test]
fn a_cancellation_does_not_hold_back_a_category_that_the_list_had_replaced() {
    let arrest = Content { category: Category::Arrest, ..line(OWN, 1, 0) };
    let (list, narrow) = (sync([line(OWN, 1, 0)]), Step::Edit(FIRST, Edit::Narrow(barrier::DENY_FR)));
    check([list.clone(), narrow, sync([arrest]), Step::Cancel(FIRST, "revoked"), list]);
}

#[test]
fn an_order_stays_with_its_bureau_after_a_transfer() {
    let other = |reference| Step::Import(Content { warrant: Some(reference), ..line(OWN, reference, 0) });
    let block = Step::Restrict { alert: FIRST, kind: Kind::Blocked, whole_person: false };
    let lift = Step::Lift(FIRST, Kind::Blocked);
    check([other(1), other(2), block, Step::Transfer(FIRST), other(3), Step::Transfer(FIRST), lift]);
}

#[test]
fn an_import_after_two_restores_is_compared_with_the_restored_line() {
    let (import, list) = (Step::Import(line(OWN, 1, 0)), sync([line(OWN, 1, 0)]));
    check([import.clone(), list.clone(), Step::Restore(2), list, Step::Restore(4), import]);
}

#[test]
fn a_sync_that_revives_an_alert_keeps_the_last_imported_line() {
    let (put, import) = (Step::Put(line(OWN, 1, 0)), Step::Import(line(OWN, 1, 0)));
    let (cancel, list) = (Step::Cancel(FIRST, "duplicate"), sync([line(OWN, 1, 0)]));
    check([put.clone(), import.clone(), cancel, put, Step::Restore(4), list, import]);
}

#[test]
fn a_revert_that_allows_a_partner_in_place_of_the_owner_sets_no_limit() {
    let allowing = |barriers| Content { barriers, ..line(OWN, 1, 0) };
    let revert = Step::Revert { alert: FIRST, to: 1, revive: false };
    check([sync([allowing(barrier::OMIT_FR)]), Step::Import(allowing(barrier::ALLOW)), revert, sync([allowing(0)])]);
}

#[test]
fn a_new_number_is_reported_again_when_the_erased_one_returns_beside_it() {
    let (erased, new) = (line(OWN, 4, 0), line(OWN, 3, 0));
    check([sync([erased]), Step::Erase(Name { step: 1, reference: 4 }), sync([new]), sync([new, erased])]);
}

#[test]
fn another_source_may_list_a_second_case_beside_the_erased_number() {
    let erase = Step::Erase(Name { step: 1, reference: 4 });
    check([sync([line(OWN, 4, 0)]), erase, sync([line(RENAMED, 3, 0), line(RENAMED, 4, 0)])]);
}

#[test]
fn a_further_number_is_no_difference_and_a_lost_one_is() {
    let subject = |passport| Step::Edit(FIRST, Edit::Subject(Subject { name: 0, passport }));
    check([Step::Put(line(OWN, 1, 0)), subject(Some(0)), subject(Some(1)), subject(None)]);
}

#[test]
fn an_open_desk_learns_nothing_from_a_covert_version_or_its_erasure() {
    let edit = |edit| Step::Edit(FIRST, edit);
    let (covert, armed) = (edit(Edit::Category(Category::Covert)), edit(Edit::Armed(true)));
    check([Step::Put(line(OWN, 1, 0)), covert, edit(Edit::Warrant(Some(1))), armed, Step::Erase(FIRST)]);
}

#[test]
fn a_partner_is_told_when_it_loses_the_right_to_covert_alerts() {
    let covert = Content { category: Category::Covert, ..line(RENAMED, 1, 1) };
    let narrowed = Step::Agree(Reader::Germany, Terms { covert: false, ..Terms::GERMANY });
    let (hidden, widened) =
        (Step::Edit(FIRST, Edit::Category(Category::Covert)), Step::Agree(Reader::Germany, Terms::GERMANY));
    check([Step::Put(line(OWN, 1, 0)), Step::Put(covert), hidden, narrowed, widened]);
}
