//! What a hit's notices add up to.

use crate::pb::{self, AnswerDifference};

/// True if a notice, read or not, says that the alert has ended or is no longer available, and no later one says that
/// it is in force again. It needs the hit with its conversation.
pub fn alert_has_ended(hit: &pb::Hit) -> bool {
    let differences = hit.conversation.iter().flat_map(|it| &it.notice).flat_map(|it| it.differences());
    let mut ends = differences.filter(|it| matches!(it, AnswerDifference::Gone | AnswerDifference::NewCandidate));
    ends.next_back() == Some(AnswerDifference::Gone)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alert_has_ended_until_it_is_in_force_again() {
        use AnswerDifference::{Gone, NewCandidate, OtherAction};
        let after = |differences: &[AnswerDifference]| {
            let notice = |it: &AnswerDifference| pb::Notice { differences: vec![*it as i32], ..Default::default() };
            let messages =
                differences.iter().map(|it| pb::HitMessage { notice: Some(notice(it)), ..Default::default() });
            alert_has_ended(&pb::Hit { conversation: messages.collect(), ..Default::default() })
        };
        let cases = [&[OtherAction][..], &[OtherAction, Gone], &[Gone, NewCandidate], &[Gone, NewCandidate, Gone]];
        assert_eq!(cases.map(after), [false, true, false, true]);
    }
}
