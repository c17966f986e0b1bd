//! Words for travellers, clearances, and the differences between two answers.

use alert_proto::v1::{self as pb, AnswerDifference};

use super::{
    one_line,
    words::{code, country, date, joined, party, time},
};

/// The two answers that a [`AnswerDifference`] compares.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Compared {
    /// Two results of a query under watch.
    Watch,
    /// The alert that the reporter of a hit knew, and the present one.
    Notice,
    /// An answer from older data, and the one that fresh data would have given.
    Finding,
}

/// Formats the `differences` of a message. One that this release does not know is never left out.
pub fn differences(differences: &[i32], compared: Compared) -> String {
    let words = |number: &i32| {
        let [watch, notice, finding] = match AnswerDifference::try_from(*number).unwrap_or_default() {
            AnswerDifference::NewCandidate => ["new candidate", "in force again", "not shown"],
            AnswerDifference::Gone => ["no longer a candidate", "ended or no longer available", "wrongly shown"],
            AnswerDifference::OtherSubject => ["other subject", "other subject", "shown with another subject"],
            AnswerDifference::OtherAction => ["other action", "other action", "shown with another action"],
            AnswerDifference::OtherWarning => ["other warning", "other warning", "shown with another warning"],
            AnswerDifference::SecondLook => ["needs a second look"; 3],
            AnswerDifference::Unspecified => ["changed: read it again", "changed: read it again", "shown differently"],
        };
        match compared {
            Compared::Watch => watch,
            Compared::Notice => notice,
            Compared::Finding => finding,
        }
    };
    Vec::from_iter(differences.iter().map(words)).join(", ")
}

/// Formats the traveller of a hit on one line: "Anna Berg, born 1990-05-17, document X12 of SE (Sweden), no. 7 of ZZ12".
pub fn traveller(traveller: &pb::Traveller) -> String {
    let pb::Traveller { list, position, name, birth_date, documents, mrz } = traveller;
    let name = if name.is_empty() { mrz.replace('\n', " ") } else { name.clone() };
    let born = birth_date.map(|it| format!("born {}", date(it.year, it.month, it.day)));
    let document = |it: &pb::DocumentQuery| {
        let issuer = it.issuing_country.as_ref().map(country).unwrap_or_default();
        joined([format!("document {}", it.number), issuer], " of ")
    };
    let number = if position.is_empty() { String::new() } else { format!("no. {position}") };
    let parts = [name].into_iter().chain(born).chain(documents.iter().map(document));
    one_line(&joined(parts.chain([joined([number, list.clone()], " of ")]), ", ")).into_owned()
}

/// A clearance is advice, so the sentence ends with the officer's duty.
pub(super) fn clearance(clearance: &pb::Clearance) -> String {
    let authority = [clearance.cleared_by.as_ref().map(party), code(&clearance.authority)];
    let by = joined([joined(authority.into_iter().flatten(), " "), clearance.officer.clone()], ", ");
    let at = clearance.cleared_at.as_ref().map(time).unwrap_or_default();
    format!(
        "the holder of document {} was not the subject at an earlier check ({}). Confirm the identity all the same.",
        clearance.document_number,
        joined([at, by], ", by ")
    )
}
