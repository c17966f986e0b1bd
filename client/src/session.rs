//! The session token of the newest state that this client has seen. A session read never returns an older state.

use alert_proto::v1 as pb;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{codes, limits};

#[derive(Default)]
pub(crate) struct Session {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    newest: Option<Seen>,
    /// Of two tokens nobody knows which is newer, because they are sealed: one was taken over from another process or came
    /// with an answer that may be an old one, or both were given while two calls overlapped. The number says of which two.
    unsettled: Option<u64>,
    /// Times that it became unsettled.
    doubts: u64,
    /// Tokens that were taken.
    noted: u64,
    /// The newest write that was acknowledged, and when the last one was.
    written: Option<(Seen, Instant)>,
}

/// Whose answers were known when a call began, or when a stream had its last one.
#[derive(Clone)]
pub(crate) struct Mark(u64);

struct Seen {
    epoch: u64,
    /// 0 where the cluster does not tell (partners).
    revision: u64,
    token: Vec<u8>,
}

/// What a session read must ask for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Demand {
    /// Nothing was seen yet.
    Nothing,
    /// A state not older than this token.
    Token(Vec<u8>),
    /// A state not older than two tokens of which nobody knows which is newer: one that is newer than both, because it
    /// holds all that was acknowledged before the call. Its answer settles this number ([`Session::settle`]).
    Newest(u64),
}

impl Session {
    /// The newest token of this client's own calls, or the one that was carried before the first of them.
    pub fn token(&self) -> Option<Vec<u8>> {
        self.state.lock().newest.as_ref().map(|seen| seen.token.clone())
    }

    pub fn demand(&self) -> Demand {
        let state = self.state.lock();
        match (&state.newest, state.unsettled) {
            (_, Some(number)) => Demand::Newest(number),
            (Some(seen), None) => Demand::Token(seen.token.clone()),
            (None, None) => Demand::Nothing,
        }
    }

    pub fn note_write(&self, answer: &pb::AnswerContext) {
        let (written, new) = (&mut self.state.lock().written, (answer.epoch, answer.revision));
        let newest = written.take().map(|it| it.0).filter(|it| (it.epoch, it.revision) > new);
        let seen = || Seen { epoch: answer.epoch, revision: answer.revision, token: answer.token.clone() };
        *written = Some((newest.unwrap_or_else(seen), Instant::now()));
    }

    /// The token of this client's writes, while a search at the default level may lack one.
    pub fn recent_write(&self) -> Option<Vec<u8>> {
        let state = self.state.lock();
        let (seen, at) = state.written.as_ref()?;
        (at.elapsed() < limits::SEARCH_STALENESS_MAX && !seen.token.is_empty()).then(|| seen.token.clone())
    }

    /// Takes a token over from another process. What was seen here counts as well.
    pub fn carry(&self, token: Vec<u8>) {
        let mut state = self.state.lock();
        match &state.newest {
            _ if token.is_empty() => {}
            None => {
                state.noted += 1;
                state.newest = Some(Seen { epoch: 0, revision: 0, token });
            }
            Some(seen) if seen.token == token => {}
            Some(_) => state.doubt(),
        }
    }

    /// To be taken before a call begins.
    pub fn mark(&self) -> Mark {
        Mark(self.state.lock().noted)
    }

    /// An answer came to a read that asked for the newest state because of `number`.
    pub fn settle(&self, number: u64) {
        let mut state = self.state.lock();
        // Not when another token was carried since.
        if state.unsettled == Some(number) {
            state.unsettled = None;
        }
    }

    /// A call that asked for `demand` was refused with `code`. A token that the cluster does not take is forgotten: it would
    /// be refused for ever. Whatever it stood for, the next session read is newer.
    pub fn refused(&self, demand: &Demand, code: &str) {
        let Demand::Token(token) = demand else { return };
        let mut state = self.state.lock();
        if matches!(code, codes::TOKEN_INVALID | codes::TOKEN_EPOCH | codes::TOKEN_FROM_FUTURE)
            && state.newest.as_ref().is_some_and(|seen| seen.token == *token)
        {
            state.newest = None;
            state.doubt();
        }
    }

    /// Answers may come out of order. Those with a revision are compared by it. Sealed ones are taken unless their level may
    /// have answered from an older state than the one seen. There, and where another answer came since `mark`, nobody knows
    /// which of the two is newer.
    pub fn note(&self, answer: &pb::AnswerContext, mark: &mut Mark) {
        if answer.token.is_empty() {
            return;
        }
        let mut state = self.state.lock();
        let is_sealed = answer.revision == 0 || state.newest.as_ref().is_some_and(|seen| seen.revision == 0);
        let is_newer = match &state.newest {
            None => true,
            Some(seen) if seen.token == answer.token => false,
            Some(seen) if seen.revision != 0 => (answer.epoch, answer.revision) > (seen.epoch, seen.revision),
            Some(_) => !matches!(answer.level(), pb::ReadLevel::Bounded | pb::ReadLevel::Local),
        };
        if is_newer {
            if is_sealed && state.noted != mark.0 {
                state.doubt();
            }
            state.noted += 1;
            state.newest = Some(Seen { epoch: answer.epoch, revision: answer.revision, token: answer.token.clone() });
        } else if state.newest.as_ref().is_some_and(|seen| seen.revision == 0 && seen.token != answer.token) {
            state.doubt();
        }
        mark.0 = state.noted;
    }
}

impl State {
    fn doubt(&mut self) {
        self.doubts += 1;
        self.unsettled = Some(self.doubts);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(epoch: u64, revision: u64, level: pb::ReadLevel, token: u8) -> pb::AnswerContext {
        pb::AnswerContext { epoch, revision, level: level as i32, token: vec![token], ..Default::default() }
    }

    /// The answer to a call that was alone.
    fn note(session: &Session, answer: &pb::AnswerContext) {
        session.note(answer, &mut session.mark());
    }

    #[test]
    fn an_answer_that_comes_late_does_not_turn_the_session_back() {
        let session = Session::default();
        note(&session, &answer(1, 11, pb::ReadLevel::Unspecified, 11));
        note(&session, &answer(1, 10, pb::ReadLevel::Unspecified, 10));
        assert_eq!(session.token(), Some(vec![11]));
        note(&session, &answer(2, 3, pb::ReadLevel::Unspecified, 3));
        assert_eq!(session.token(), Some(vec![3]));
    }

    #[test]
    fn a_token_of_another_process_turns_no_session_back_and_is_not_forgotten_either() {
        let session = Session::default();
        assert_eq!(session.demand(), Demand::Nothing);
        session.carry(vec![1]);
        assert_eq!(session.demand(), Demand::Token(vec![1]), "nothing was seen here: it is all there is");
        note(&session, &answer(1, 5, pb::ReadLevel::Unspecified, 5));
        session.carry(vec![5]);
        assert_eq!(session.demand(), Demand::Token(vec![5]), "it comes back from where it went");
        session.carry(Vec::new());
        assert_eq!(session.demand(), Demand::Token(vec![5]), "no token says nothing");

        session.carry(vec![9]);
        let Demand::Newest(first) = session.demand() else { panic!("sealed tokens cannot be compared") };
        assert_eq!(session.token(), Some(vec![5]));
        session.carry(vec![8]);
        note(&session, &answer(1, 7, pb::ReadLevel::Linearizable, 7));
        session.settle(first);
        let Demand::Newest(second) = session.demand() else { panic!("the read began before the second was carried") };
        note(&session, &answer(1, 9, pb::ReadLevel::Linearizable, 9));
        session.settle(second);
        assert_eq!(session.demand(), Demand::Token(vec![9]));
    }

    #[test]
    fn an_answer_without_a_revision_does_not_turn_back_a_session_that_knows_its_own() {
        let session = Session::default();
        note(&session, &answer(1, 11, pb::ReadLevel::Linearizable, 11));
        note(&session, &answer(1, 0, pb::ReadLevel::Linearizable, 1));
        assert_eq!(session.token(), Some(vec![11]));
    }

    #[test]
    fn of_two_sealed_tokens_from_calls_that_overlapped_neither_is_trusted_to_be_newer() {
        let session = Session::default();
        let (mut slow, mut quick) = (session.mark(), session.mark());
        session.note(&answer(1, 0, pb::ReadLevel::Linearizable, 2), &mut quick);
        assert_eq!(session.demand(), Demand::Token(vec![2]));
        session.note(&answer(1, 0, pb::ReadLevel::Linearizable, 1), &mut slow);
        let Demand::Newest(number) = session.demand() else { panic!("the slow answer may be the older one") };
        note(&session, &answer(1, 0, pb::ReadLevel::Linearizable, 3));
        session.settle(number);
        assert_eq!(session.demand(), Demand::Token(vec![3]));
        // The answers of one stream come in order.
        session.note(&answer(1, 0, pb::ReadLevel::Session, 4), &mut slow);
        assert!(matches!(session.demand(), Demand::Newest(_)));
        session.settle(2);
        session.note(&answer(1, 0, pb::ReadLevel::Session, 5), &mut slow);
        assert_eq!(session.demand(), Demand::Token(vec![5]));
    }

    #[test]
    fn a_sealed_token_of_a_stale_read_does_not_replace_a_newer_one_and_is_not_forgotten_either() {
        let session = Session::default();
        note(&session, &answer(1, 0, pb::ReadLevel::Linearizable, 1));
        note(&session, &answer(1, 0, pb::ReadLevel::Bounded, 2));
        assert_eq!(session.token(), Some(vec![1]));
        assert_eq!(session.demand(), Demand::Newest(1), "its state may be newer all the same");
        note(&session, &answer(1, 0, pb::ReadLevel::Session, 3));
        assert_eq!(session.token(), Some(vec![3]));
    }
}
