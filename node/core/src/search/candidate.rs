//! Builds the candidate that a caller sees for a matching alert.

use alert_proto::Note;
use prost::Message;

use super::{explain, run::Found};
use crate::{
    alert::{
        EVERYWHERE, RecordError, RuleSet, Viewer,
        lifecycle::{ActionGround, action_for, effective, owners_text},
        subject::{
            Subject, {self},
        },
        tell_apart,
    },
    pb,
};

/// What a candidate is made for.
#[derive(Clone, Copy)]
pub struct CandidateScope<'a> {
    /// Who asks: action and flags follow from where the caller stands.
    pub viewer: &'a Viewer,
    /// The rules in force: what an action means where the caller stands.
    pub rules: &'a RuleSet,
    /// Replicated time, milliseconds since 1970: restrictions begin and end.
    pub now_ms: u64,
    /// Whether the caller may have a field of `pb::Candidate` ("markers", "owner", "title"...), by its name. Alert id,
    /// version, score, kind of subject and how the query matched are always shown.
    pub may_have: &'a dyn Fn(&str) -> bool,
}

impl CandidateScope<'_> {
    fn may_fetch(&self, attachment: &pb::AttachmentReference) -> bool {
        self.viewer.agreement().is_none_or(|agreement| agreement.gives(attachment))
    }

    /// After a search by number, the name is more than the title discloses, so a partner also needs the right to read
    /// identities. A misused identity is never named without its kind.
    fn may_name(&self, identity_kind: &str) -> bool {
        (self.may_have)("title")
            && self.viewer.agreement().is_none_or(|agreement| agreement.record_field("identities"))
            && ((self.may_have)("identity_kind") || !subject::is_misused(identity_kind, self.rules))
    }

    /// What hides the alert from others, so that nobody takes it for one in force everywhere.
    pub(super) fn add_restrictions(&self, lifecycle: &pb::Lifecycle, explanation: &mut pb::Explanation) {
        let effective = effective(lifecycle, self.rules, self.now_ms);
        let (suspended_in, territories) = (effective.suspended_in, self.viewer.territories());
        if suspended_in.contains(EVERYWHERE) || !suspended_in.is_disjoint(territories) {
            explanation.add_note(Note::Suspended);
        } else if self.viewer.agreement().is_none() && territories.iter().eq([self.rules.home()]) {
            // Whoever stands in no single jurisdiction may be in one of these. A partner is not told, wherever its agreement places it.
            let jurisdictions = self.rules.jurisdictions().into_iter();
            let parts: Vec<_> = jurisdictions.filter(|territory| suspended_in.contains(*territory)).collect();
            explanation
                .notes
                .extend((!parts.is_empty()).then(|| format!("{} {}", explain::SUSPENDED_IN, parts.join(", "))));
        }
        if effective.blocked {
            explanation.add_note(Note::Blocked);
        }
    }
}

/// What a candidate needs of `pb::Alert`, under the same field numbers.
#[derive(Message)]
struct Shown {
    #[prost(message, optional, tag = "2")]
    core: Option<ShownCore>,
    #[prost(message, optional, tag = "3")]
    identities: Option<pb::IdentitySection>,
    #[prost(message, optional, tag = "5")]
    objects: Option<pb::ObjectSection>,
    #[prost(message, optional, tag = "6")]
    action: Option<pb::ActionSection>,
    #[prost(message, optional, tag = "8")]
    attachments: Option<pb::AttachmentSection>,
    #[prost(message, optional, tag = "9")]
    lifecycle: Option<pb::Lifecycle>,
}

/// The same of `pb::Core`.
#[derive(Message)]
struct ShownCore {
    #[prost(message, optional, tag = "1")]
    owner: Option<pb::Owner>,
    #[prost(message, optional, tag = "2")]
    source: Option<pb::Source>,
    #[prost(enumeration = "pb::SubjectKind", tag = "3")]
    subject_kind: i32,
    #[prost(message, optional, tag = "4")]
    category: Option<pb::Code>,
    #[prost(message, optional, tag = "17")]
    urgency: Option<pb::Code>,
}

/// Makes the candidate of one found alert.
pub fn to_proto(found: &Found, scope: &CandidateScope<'_>) -> Result<pb::Candidate, RecordError> {
    let Shown { core, identities, objects, action, attachments, lifecycle } =
        Shown::decode(found.stored.alert.as_slice())?;
    let ShownCore { owner, source, subject_kind, category, urgency } = core.unwrap_or_default();
    let core = Some(pb::Core { owner, source, subject_kind, category, urgency, ..Default::default() });
    let alert = pb::Alert { core, action, lifecycle, ..Default::default() };
    let shown = action_for(&alert, scope.viewer.territories(), scope.rules, scope.now_ms);
    let core = alert.core.unwrap_or_default();
    let mut identities = identities.unwrap_or_default();
    let markers = std::mem::take(&mut identities.markers);
    let attachments = attachments.unwrap_or_default().attachments;
    let object_class = objects.into_iter().flat_map(|section| section.objects).find_map(|object| object.class);
    let may = scope.may_have;
    // Generated names never go to partners.
    let source_title = found.source_title.as_ref().filter(|_| scope.viewer.agreement().is_some());
    let mut explanation = found.explanation.clone();
    explanation.adjustments.push(found.grade.to_adjustment());
    if !may("title") || source_title.is_some() {
        // What matched is the record's own text.
        for token in &mut explanation.tokens {
            token.matched.clear();
        }
    }
    alert.lifecycle.iter().for_each(|lifecycle| scope.add_restrictions(lifecycle, &mut explanation));
    // A flag that the owner set for a partner's territory replaces the text too.
    if shown.ground != ActionGround::Own
        && scope.viewer.agreement().is_none()
        && let Some(text) = alert.action.as_ref().and_then(owners_text)
    {
        explanation.add_note(Note::OwnersText(text));
    }
    if subject::is_misused(&found.identity_kind, scope.rules) {
        let victims = tell_apart(&found.stored.alert, scope.viewer)?.unwrap_or_default().victims;
        victims.iter().for_each(|it| explanation.add_note(Note::TellApart(&it.how_to_tell_apart)));
    }
    let identity_kind = Some(found.identity_kind.as_str()).filter(|kind| !kind.is_empty());
    let title = source_title.unwrap_or(&found.title);
    let Subject { name, birth_dates } = match scope.may_name(&found.identity_kind) {
        true => subject::matched(identities, &found.identity_kind, title, scope.rules),
        false => Subject::default(),
    };
    Ok(pb::Candidate {
        alert_id: found.id.to_string(),
        version: found.stored.header.version,
        score: found.score,
        explanation: Some(explanation),
        subject_kind: core.subject_kind,
        identity_kind: identity_kind
            .filter(|_| may("identity_kind"))
            .map(|kind| pb::Code { list: "identity-kind".into(), value: kind.into() }),
        category: core.category.filter(|_| may("category")),
        action: shown.action.filter(|_| may("action")),
        action_texts: if may("action_texts") { shown.texts } else { Vec::new() },
        markers: if may("markers") { markers } else { Vec::new() },
        owner: core.owner.filter(|_| may("owner")),
        has_photo: may("has_photo")
            && attachments.iter().any(|attachment| is_photo(attachment) && scope.may_fetch(attachment)),
        title: if may("title") { title.clone() } else { String::new() },
        name,
        birth_dates,
        object_class: object_class.filter(|_| may("object_class")),
        source: core.source.filter(|_| may("source")),
        urgency: core.urgency.filter(|_| may("urgency")),
        clearance: None,
    })
}

fn is_photo(attachment: &pb::AttachmentReference) -> bool {
    attachment.kind.as_ref().is_some_and(|kind| kind.value == "photo")
}
