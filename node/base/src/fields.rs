//! Names of the fields that an agreement can grant to a partner.

/// Sections that an agreement can give a right to; single kinds of attachment as "attachments.photo".
pub const RECORD_FIELDS: [&str; 4] = ["identities", "objects", "action", "attachments"];
/// Fields of a candidate that an agreement can give a right to. The id, version, score, category, kind of subject and how the query
/// matched are always there.
pub const CANDIDATE_FIELDS: [&str; 10] = [
    "identity_kind",
    "action",
    "action_texts",
    "markers",
    "owner",
    "has_photo",
    "title",
    "object_class",
    "source",
    "urgency",
];
