//! Narrows a gap to the reads from which it could hide an alert.

use std::collections::BTreeSet;

use alert_core::{
    alert::{
        Label, MissingEntry, RuleSet, party,
        rules::{attributes, lists},
    },
    pb::{self, SubjectKind},
};

/// The alerts that a gap may hide. It describes only alerts that the caller may see, so narrowing reveals no other.
#[derive(Debug, Clone, Default)]
pub(crate) struct Extent {
    pub sources: Sources,
    /// Empty = any alert of these sources.
    pub outlines: BTreeSet<Outline>,
}

#[derive(Debug, Clone, Default)]
pub(crate) enum Sources {
    #[default]
    Any,
    One(String),
    /// For a list whose name the caller may not learn, which a filter would otherwise reveal.
    AnyBut(BTreeSet<String>),
}

/// What is known of a missing alert. `None` stands for any value.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Outline {
    category: Option<String>,
    owner: Option<String>,
    content: Option<Content>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Content {
    has_names: bool,
    object_classes: BTreeSet<String>,
}

/// The alerts that a read asks for.
#[derive(Debug, Clone)]
pub(crate) enum Interest {
    /// Those of a list, an export or a watch.
    Filter(Box<pb::AlertFilter>),
    /// Those about persons and organisations.
    Names,
    /// The same, and those with an object that may be an identity document.
    Travellers,
    /// Those with an object.
    Objects,
}

impl Interest {
    pub fn of_filter(filter: Option<&pb::AlertFilter>) -> Option<Self> {
        filter.map(|filter| Self::Filter(Box::new(filter.clone())))
    }

    /// `None` if any alert may match.
    pub fn of_query(query: Option<&pb::Query>) -> Option<Self> {
        let pb::Query { document, mrz, person, vehicle, object, any_number, legs: _, mrz_with_coincidences: _ } =
            query?;
        if object.is_some() || !any_number.is_empty() {
            return None;
        }
        let has_number =
            document.is_some() || !mrz.is_empty() || person.as_ref().is_some_and(|it| !it.national_number.is_empty());
        match (vehicle.is_some(), has_number) {
            (false, false) => Some(Self::Names),
            (false, true) => Some(Self::Travellers),
            (true, false) if person.is_none() => Some(Self::Objects),
            (true, _) => None,
        }
    }
}

impl Outline {
    /// `None` is an entry that may be anything.
    pub fn of_entry(entry: Option<&MissingEntry>) -> Self {
        let stated = |value: &String| Some(value.clone()).filter(|value| !value.is_empty());
        let label = entry.map(MissingEntry::label).filter(|it| it.subject_kind != SubjectKind::Unspecified as i32);
        label.map_or_else(Self::default, |label| {
            let category = stated(&label.category);
            // An unknown category may be a covert one, whose owner a filter must not reveal.
            Self { owner: stated(&label.owner_party).filter(|_| category.is_some()), category, ..Self::like(label) }
        })
    }

    /// An alert with the kind of subject and the objects of this one.
    pub fn like(label: &Label) -> Self {
        let has_names = match SubjectKind::try_from(label.subject_kind) {
            Ok(SubjectKind::Person | SubjectKind::Organisation) => Some(true),
            Ok(SubjectKind::Object) if !label.object_classes.is_empty() => Some(false),
            _ => None,
        };
        let content = has_names.map(|has_names| Content { has_names, object_classes: label.object_classes.clone() });
        Self { content, ..Self::default() }
    }

    fn may_answer(&self, interest: &Interest, rules: &RuleSet) -> bool {
        let content = self.content.as_ref();
        let filter = match interest {
            Interest::Names => return content.is_none_or(|it| it.has_names),
            Interest::Travellers => {
                let detail = |class| rules.attribute(lists::OBJECT_CLASS, class, attributes::DETAIL);
                let is_vehicle = |class| matches!(detail(class), Some("vehicle" | "number_plate"));
                return content
                    .is_none_or(|it| it.has_names || !it.object_classes.iter().map(String::as_str).all(is_vehicle));
            }
            Interest::Objects => return content.is_none_or(|it| !it.object_classes.is_empty()),
            Interest::Filter(filter) => filter,
        };
        let takes = |list: &str, codes: &[pb::Code], value: &str| {
            codes.is_empty() || codes.iter().any(|code| rules.resolve(list, &code.value).eq_ignore_ascii_case(value))
        };
        let takes_owner =
            |owner: &String| filter.owners.iter().any(|it| party::lookup(&it.code).is_none_or(|it| it.code == owner));
        let takes_class = |class: &String| takes(lists::OBJECT_CLASS, &filter.object_classes, class);
        self.category.as_ref().is_none_or(|category| takes(lists::CATEGORY, &filter.categories, category))
            && (filter.owners.is_empty() || self.owner.as_ref().is_none_or(takes_owner))
            && (filter.object_classes.is_empty() || content.is_none_or(|it| it.object_classes.iter().any(takes_class)))
    }
}

/// False if `query` finds no alert with this label, whatever its names and numbers.
pub fn may_match(query: Option<&pb::Query>, label: &Label, rules: &RuleSet) -> bool {
    Interest::of_query(query).is_none_or(|interest| Outline::like(label).may_answer(&interest, rules))
}

impl Extent {
    pub fn of_source(source: &str) -> Self {
        Self { sources: Sources::One(source.into()), outlines: BTreeSet::new() }
    }

    /// False only if the read would take none of these alerts. A filter's states and expiry narrow nothing, because a
    /// missing change may alter them.
    pub fn concerns(&self, interest: &Interest, rules: &RuleSet) -> bool {
        let asked = if let Interest::Filter(filter) = interest { &filter.sources[..] } else { &[] };
        let includes = |asked: &String| {
            let is_asked = |source: &String| rules.resolve(lists::SOURCE_SYSTEM, asked).eq_ignore_ascii_case(source);
            match &self.sources {
                Sources::Any => true,
                Sources::One(source) => is_asked(source),
                Sources::AnyBut(others) => !others.iter().any(is_asked),
            }
        };
        (asked.is_empty() || asked.iter().any(includes))
            && (self.outlines.is_empty() || self.outlines.iter().any(|it| it.may_answer(interest, rules)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::{prelude::*, sample::subsequence, test_runner::RngSeed};

    use super::*;
    use crate::services::alerts::Filter;

    const CATEGORIES: [&str; 3] = ["missing", "locate", "arrest"];
    const CLASSES: [&str; 3] = ["vehicle", "document-issued", "firearm"];
    const OWNERS: [&str; 3] = ["GB", "NL", "FR"];
    const SOURCES: [&str; 3] = ["UK", "WATCHLIST", "watchlist"];

    fn some(values: [&'static str; 3]) -> impl Strategy<Value = Vec<&'static str>> {
        subsequence(values.to_vec(), 0..=2)
    }

    fn alert(kind: SubjectKind, category: &str, owner: &str, classes: &[&str]) -> pb::Alert {
        let object = |class| pb::Object { class: Some(pb::Code::new("object-class", class)), ..Default::default() };
        let core = pb::Core {
            subject_kind: kind.into(),
            category: Some(pb::Code::new("category", category)),
            owner: Some(pb::Owner { party: Some(pb::Party::new(owner)), ..Default::default() }),
            source: Some(pb::Source { system: "WATCHLIST".into(), ..Default::default() }),
            ..Default::default()
        };
        let objects = Some(pb::ObjectSection { objects: classes.iter().copied().map(object).collect() });
        pb::Alert { core: Some(core), objects, ..Default::default() }
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 2_000,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        /// The rejected entry is the alert with some fields misspelt or absent.
        #[test]
        fn a_gap_stays_if_the_read_would_take_the_alert_and_goes_if_that_is_known_not_to_be_so(
            (is_person, category, owner, classes) in (any::<bool>(), 0..3_usize, 0..3_usize, some(CLASSES)),
            flaws in subsequence(vec!["kind", "category", "owner", "class", "objects"], 0..=2),
            asked in (some(CATEGORIES), some(CLASSES), some(OWNERS), some(SOURCES)),
        ) {
            let rules = RuleSet::defaults();
            let kind = if is_person || classes.is_empty() { SubjectKind::Person } else { SubjectKind::Object };
            let meant = alert(kind, CATEGORIES[category], OWNERS[owner], &classes);
            let label = Label::of(&meant, pb::AlertState::Active, &rules, 0);
            let spelt = |field, value| if flaws.contains(&field) { "misspelt" } else { value };
            let mut written = alert(
                if flaws.contains(&"kind") { SubjectKind::Unspecified } else { kind },
                spelt("category", CATEGORIES[category]),
                spelt("owner", OWNERS[owner]),
                &Vec::from_iter(classes.iter().enumerate().map(|(at, it)| if at == 0 { spelt("class", it) } else { it })),
            );
            written.objects.take_if(|_| flaws.contains(&"objects"));
            let extent = |outline| Extent { outlines: [outline].into(), ..Extent::of_source("WATCHLIST") };
            let rejected = extent(Outline::of_entry(Some(&MissingEntry::of(written, &rules))));

            let codes = |list, values: Vec<&str>| values.into_iter().map(|it| pb::Code::new(list, it)).collect();
            let filter = pb::AlertFilter {
                categories: codes("category", asked.0),
                object_classes: codes("object-class", asked.1),
                owners: asked.2.into_iter().map(pb::Party::new).collect(),
                sources: asked.3.into_iter().map(str::to_owned).collect(),
                ..Default::default()
            };
            for (interest, is_taken) in [
                (Interest::of_filter(Some(&filter)).unwrap(), Filter::new(Some(&filter)).unwrap().takes(&label)),
                (Interest::Names, kind == SubjectKind::Person),
                (Interest::Travellers, kind == SubjectKind::Person || classes != ["vehicle"]),
                (Interest::Objects, !classes.is_empty()),
            ] {
                let stays = rejected.concerns(&interest, &rules);
                prop_assert!(stays == is_taken || stays && !flaws.is_empty(), "{interest:?}");
                prop_assert!(!is_taken || extent(Outline::like(&label)).concerns(&interest, &rules));
                prop_assert!(!is_taken || extent(Outline::of_entry(None)).concerns(&interest, &rules));
            }
        }
    }

    #[test]
    fn a_filter_cannot_find_the_name_of_an_unnamed_list() {
        let extent = Extent { sources: Sources::AnyBut(["UK".to_owned()].into()), ..Extent::default() };
        let stays = |source: &str| {
            let filter = pb::AlertFilter { sources: vec![source.into()], ..Default::default() };
            extent.concerns(&Interest::of_filter(Some(&filter)).unwrap(), &RuleSet::defaults())
        };
        assert_eq!(["uk", "WATCHLIST", "OPENSANCTIONS"].map(stays), [false, true, true]);
    }
}
