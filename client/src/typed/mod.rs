//! The API for services. `use alert_client::typed::*` brings in all of it.
//!
//! | Job | Calls |
//! |---|---|
//! | Search | [`check`](AlertClient::check) a [`Query`], or [`check_all`](AlertClient::check_all) |
//! | Confirm and report a hit | [`Candidate::record`], [`Candidate::report`] |
//! | The same, later or in another process | [`Candidate::save`], then [`record_of`](AlertClient::record_of) and [`report`](AlertClient::report) |
//! | Follow up hits | [`waiting_hits`](AlertClient::waiting_hits), [`answered_hits`](AlertClient::answered_hits), [`conversation`](AlertClient::conversation), [`answer`](AlertClient::answer), [`say`](AlertClient::say), [`mark_as_read`](AlertClient::mark_as_read) |
//! | Read alerts | [`alert`](AlertClient::alert), [`feed`](AlertClient::feed) |
//! | Keep a bureau's alerts | [`create_alert`](AlertClient::create_alert), [`change_alert`](AlertClient::change_alert), [`extend_alert`](AlertClient::extend_alert), [`cancel_alert`](AlertClient::cancel_alert) |
//! | The same, with two officers | [`draft_alert`](AlertClient::draft_alert), [`draft_alert_change`](AlertClient::draft_alert_change), [`submit_alert`](AlertClient::submit_alert), [`submitted_drafts`](AlertClient::submitted_drafts), [`approve_alert`](AlertClient::approve_alert), [`reject_alert`](AlertClient::reject_alert) |
//! | Handle an error | [`Error::kind`](crate::Error::kind) |
//!
//! Constructors take types such as [`Category`] and [`Surname`], so the compiler rejects two that are swapped. Most also
//! take plain text, without that check.
//!
//! # Repeat a write
//!
//! After [`ErrorKind::OutcomeUnknown`], or if its future was dropped, make the same call again, on the same client or a
//! clone, within 50 minutes. It is applied once, and gives its first result. A closure must make the same change.
//!
//! - If the first attempt was applied and another write has followed it, the call fails with
//!   [`ErrorKind::Superseded`]. A further call is a new write.
//! - A hit report that follows this client's correction is stored again, as the latest outcome.
//! - A client remembers 4,096 such writes. Another process knows none of them.

mod conversation;
mod feed;
mod hit;
mod record;
mod saved;
mod search;
mod write;

#[doc(inline)]
pub use alert_proto::QueriesOverlap;
#[doc(hidden)]
pub use alert_proto::values::CONSTANTS;
#[doc(inline)]
pub use alert_proto::values::{
    Action, Authority, Category, Country, DecisionKind, DeletionReason, DocumentType, Forenames, Gender, IdentityKind,
    MissingPersonCase, ObjectClass, ObjectStatus, Phone, Purpose, Reason, Reference, SourceSystem, Surname, Warning,
};

pub use self::{
    conversation::{Conversation, HitId, Said, WaitingHits},
    feed::{Event, Feed, FeedOptions},
    hit::Outcome,
    record::AlertName,
    saved::SavedCandidate,
    search::{Candidate, SearchResult, Verdict},
    write::{Retention, Stored},
};
#[cfg(doc)]
use crate::AlertClient;
#[doc(inline)]
pub use crate::{
    ErrorKind, Grade,
    pb::{
        Aircraft, Alert, AlertFilter, AlertRecord, AlertState, AnswerDifference, Banknote, Boat, Contact, Container,
        Core, Engine, Equipment, Firearm, Hit, HitTurn, Identity, IdentityDocument, NameForm, NumberPlate, Object,
        OtherObject, Owner, PartialDate, PaymentMeans, Query, RegistrationCertificate, Source, Traveller, Vehicle,
        object::Detail,
    },
    state::{HitNotice, HitStatus},
};
