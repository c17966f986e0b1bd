//! Searches the guesses of the lists, in this store alone. Most guesses name nothing, so only close matches count.

use std::collections::{BTreeMap, BTreeSet};

use alert_base::readings::compact;
use alert_formats::{limits::GUESSES_MAX, manifest::Guess};
use alert_proto::Findings;
use futures::{StreamExt, stream};

use super::{List, Manifest, Namesakes, Screened, Traveller, is_chance};
use crate::{AlertClient, BatchOptions, Grade, codes, pb, present};

const CALLS_IN_FLIGHT: usize = 16;
const QUOTED_BYTES_MAX: usize = 60;
/// A shorter number with a look-alike character matches by chance.
const LOOK_ALIKE_CHARACTERS_MIN: usize = 9;
const STRONG_CHARACTERS_MIN: usize = 7;
/// A transliteration from a script without vowels scores less.
const SAME_LETTERS_POINTS: u32 = 9_500;
/// Starts the warning that names the guess behind a result.
pub(super) const FOUND_IN_TEXT: &str = "found in other text: ";

/// The guesses of one list.
pub(super) struct Guesses {
    /// The position of the list's first traveller among the results.
    first: usize,
    /// With the travellers that each concerns.
    all: BTreeMap<Guess, BTreeSet<Option<usize>>>,
    /// The travellers that are not fully searched if a live source misses their guesses.
    doubts: Vec<(usize, String)>,
    /// The travellers that are not fully searched without their guesses.
    identified: BTreeSet<usize>,
    outside_table: Option<String>,
}

/// The results so far, and the name of the store that gave them.
pub(super) struct Results<'a> {
    pub list: usize,
    pub manifest: &'a mut Manifest,
    pub travellers: &'a mut Vec<Screened>,
    pub store: &'a str,
}

impl Guesses {
    pub fn of(list: &mut List, first: usize) -> Self {
        let mut all = BTreeMap::<_, BTreeSet<_>>::new();
        let mut left_out = BTreeSet::new();
        for (traveller, guess) in list.guesses() {
            if all.len() < GUESSES_MAX || all.contains_key(&guess) {
                all.entry(guess).or_default().insert(traveller);
            } else {
                left_out.insert(traveller);
            }
        }
        for at in left_out.iter().flatten() {
            list.manifest.travellers[*at].problems.push("its other text was not searched".to_owned());
        }
        if !left_out.is_empty() {
            list.manifest.problems.push("it has too much other text to search: split it, or skip columns".to_owned());
        }
        let travellers = list.manifest.travellers.iter().enumerate();
        let doubts =
            travellers.filter_map(|(at, it)| Some((at, list.extras.get(&at)?.guessed_document(it)?))).collect();
        let may_identify = |(at, it): &(usize, &_)| list.extras.get(at).is_some_and(|extras| extras.may_identify(it));
        let identified = list.manifest.travellers.iter().enumerate().filter(may_identify).map(|(at, _)| at).collect();
        Self { first, all, doubts, identified, outside_table: list.text_outside_table().map(str::to_owned) }
    }

    pub async fn search(
        self,
        client: &AlertClient,
        options: &BatchOptions,
        namesakes: Namesakes,
        results: Results<'_>,
    ) {
        let Results { list, manifest, travellers, store } = results;
        let born = Vec::from_iter(
            travellers[self.first..].iter().take_while(|it| it.list == list).map(|it| it.traveller.birth_date),
        );
        let concerned: BTreeSet<usize> = self.all.values().flatten().flatten().copied().collect();
        if options.context.as_ref().is_some_and(|context| !context.agreement_id.is_empty()) {
            let cause = "a partner's guesses are not sent to this store";
            for at in concerned {
                let Screened { reasons, warnings, .. } = &mut travellers[self.first + at];
                if self.identified.contains(&at) {
                    reasons.push(format!("it has other text, and {cause}: name or ignore its columns"));
                } else {
                    warnings.push(format!("{}remarks and details of the journey, because {cause}", present::NOT_ASKED));
                }
            }
            if let Some(text) = self.outside_table {
                let text = alert_formats::field::shortened(&text, QUOTED_BYTES_MAX);
                manifest
                    .problems
                    .push(format!("'{text}' is outside the table, and {cause}: move it into the table, or delete it"));
            } else if self.all.values().any(|owners| owners.contains(&None)) {
                let note =
                    format!("{}guidance, and the names of sheets and ships, because {cause}", present::NOT_ASKED);
                travellers.iter_mut().filter(|it| it.list == list).for_each(|it| it.warnings.push(note.clone()));
            }
            return;
        }
        // The best guess for each traveller and alert.
        let mut best = BTreeMap::<(Option<usize>, String), Match>::new();
        let calls = stream::iter(self.all).map(|(guess, owners)| {
            let is_dated = matches!(guess, Guess::OwnName(_, at) if born[at].is_some());
            let (text, mut query) = match guess {
                Guess::Number(text) => (text.clone(), pb::Query { any_number: text, ..Default::default() }),
                Guess::Name(text) => (text.clone(), person(text, None)),
                Guess::OwnName(text, at) => (text.clone(), person(text, born[at])),
                _ => unreachable!("alert-formats has no other guess"),
            };
            query.person.iter_mut().for_each(|it| it.with_coincidences = is_dated && namesakes == Namesakes::Show);
            let BatchOptions { context, read, max_candidates } = options.clone();
            // Only a single search can name its sources.
            let request = pb::SearchRequest {
                context,
                read,
                query: Some(query),
                max_candidates,
                sources: vec![store.to_owned()],
            };
            async move { (text, is_dated, owners, client.search(request).await) }
        });
        let (mut responses, mut has_live_sources, mut failure) = (calls.buffered(CALLS_IN_FLIGHT), false, None);
        while let Some((text, is_dated, owners, response)) = responses.next().await {
            let mut response = match response {
                // The text is no name or number.
                Err(error) if error.code == codes::QUERY_INVALID => continue,
                Err(error) => {
                    failure = Some(error.to_string());
                    break;
                }
                Ok(response) => response,
            };
            has_live_sources |= response
                .warnings
                .iter()
                .any(|it| it.code == Findings::NOT_ASKED && it.field_path != Findings::PURPOSE_FIELD);
            // Without a date, nearly any two words have likely namesakes.
            if is_dated && response.warnings.iter().any(|it| it.code == Findings::SECOND_LOOK) {
                owners.iter().flatten().for_each(|at| travellers[self.first + at].add_guess(&text, None));
            }
            let older = alert_proto::OlderData::as_of(&response.sources, response.answer.as_ref());
            let older = older.map(|it| present::older_data(&it)).filter(|it| !manifest.warnings.contains(it));
            manifest.warnings.extend(older);
            let matches = sift(&text, is_dated && namesakes == Namesakes::Show, &mut response);
            failure = failure.or(Findings::of(&response.sources, response.answer.as_ref()).reasons.pop());
            for (owner, new) in owners.into_iter().flat_map(|owner| matches.iter().map(move |it| (owner, it))) {
                let known = best.entry((owner, new.candidate.alert_id.clone())).or_insert_with(|| new.clone());
                if (new.grade, new.candidate.rank()) < (known.grade, known.candidate.rank()) {
                    *known = new.clone();
                }
            }
        }
        let mut rows = BTreeMap::new();
        for ((owner, _), found) in best {
            let row = || {
                let traveller = Traveller { surname: found.text.clone(), ..Traveller::default() };
                travellers.push(Screened { list, traveller, ..Screened::default() });
                travellers.len() - 1
            };
            let at =
                owner.map_or_else(|| *rows.entry(found.text.clone()).or_insert_with(row), |index| self.first + index);
            if travellers[at].candidates.iter().all(|known| known.alert_id != found.candidate.alert_id) {
                let is_shown = found.grade == Grade::Strong || namesakes == Namesakes::Show;
                travellers[at].add_guess(&found.text, is_shown.then_some(found.candidate));
            } else {
                travellers[at].also_guessed.push(found.candidate.alert_id);
            }
        }
        if let Some(cause) = failure {
            let reason = format!("its other text was not fully searched: {cause}");
            for at in concerned {
                let reasons = &mut travellers[self.first + at].reasons;
                reasons.extend(reasons.is_empty().then(|| reason.clone()));
            }
            manifest.problems.push(reason);
        }
        if has_live_sources {
            manifest.warnings.push("live sources were not asked for free text and unrecognised columns".to_owned());
            self.doubts.into_iter().for_each(|(at, doubt)| travellers[self.first + at].reasons.push(doubt));
        }
    }
}

fn person(name: String, birth_date: Option<pb::PartialDate>) -> pb::Query {
    pb::Query {
        person: Some(pb::PersonQuery { names: vec![name], birth_date, ..Default::default() }),
        ..Default::default()
    }
}

/// A candidate of a guess. A possible match is a likely namesake.
#[derive(Clone)]
struct Match {
    text: String,
    grade: Grade,
    candidate: pb::Candidate,
}

/// Takes the candidates that are close enough.
fn sift(text: &str, takes_all: bool, response: &mut pb::SearchResponse) -> Vec<Match> {
    let mut matches = Vec::new();
    for source in &mut response.sources {
        // The best candidates come first, and the node's doubts about a query are expected of a guess.
        if source.truncation.as_ref().is_some_and(|cut| matches!(&*cut.limit, "candidates" | "query")) {
            source.set_status(pb::SourceStatus::Complete);
        }
        for mut candidate in source.candidates.drain(..) {
            let Some(grade) = grade(text, &candidate).or(takes_all.then_some(Grade::Possible)) else { continue };
            // A word may be a ship's name by chance, and a flight number a plate.
            if let Some(why) = candidate.explanation.as_mut().filter(|why| !why.number_how.is_empty())
                && (text.len() < STRONG_CHARACTERS_MIN || !text.contains(char::is_numeric))
            {
                why.adjustments
                    .iter_mut()
                    .filter(|it| it.grade().is_some())
                    .for_each(|it| *it = Grade::Possible.to_adjustment());
            }
            matches.push(Match { text: text.to_owned(), grade, candidate });
        }
    }
    matches
}

/// `None` if the match is too distant for a guess.
fn grade(text: &str, candidate: &pb::Candidate) -> Option<Grade> {
    // An agreement may withhold the explanation.
    let Some(why) = candidate.explanation.as_ref().filter(|it| !it.tokens.is_empty() || !it.number_how.is_empty())
    else {
        return Some(Grade::Possible);
    };
    let is_strong = candidate.grade() != Some(Grade::Possible);
    if !why.number_how.is_empty() {
        let is_close = matches!(&*why.number_how, "exact" | "in-range") || text.len() >= LOOK_ALIKE_CHARACTERS_MIN;
        let is_part =
            why.adjustments.iter().any(|it| it.what == "part-of-number") && text.contains(char::is_alphabetic);
        return (is_strong && is_close || is_part && text.len() > LOOK_ALIKE_CHARACTERS_MIN).then_some(Grade::Strong);
    }
    if candidate.subject_kind() == pb::SubjectKind::Organisation {
        return (compact(&candidate.title) == compact(text)).then_some(Grade::Strong);
    }
    // Run together, ordinary words sound like many a name.
    if why.tokens.iter().any(|it| it.how == "joined" && compact(&it.query) != compact(&it.matched)) {
        return None;
    }
    let names = || why.tokens.iter().filter(|it| it.how != "initial");
    let same = || names().filter(|it| matches!(&*it.how, "exact" | "transliteration" | "joined"));
    let exact = same().filter(|it| it.points >= SAME_LETTERS_POINTS).count();
    let is_whole = exact > 1 && exact >= text.split(' ').count().min(candidate.title.split(' ').count());
    match () {
        () if !text.contains(' ') && text.is_ascii() => {
            (compact(&candidate.title) == text).then_some(if is_strong { Grade::Strong } else { Grade::Possible })
        }
        () if is_strong && same().count() > 0 && names().count() > 1 || is_whole && why.date == "exact" => {
            Some(Grade::Strong)
        }
        // Across scripts, the same name seldom has the same letters.
        () if is_latin(text) != is_latin(&candidate.title)
            && same().count() >= candidate.title.split(' ').count().max(2) =>
        {
            Some(Grade::Possible)
        }
        () => is_whole.then_some(Grade::Possible),
    }
}

fn is_latin(text: &str) -> bool {
    text.contains(|it: char| it.is_ascii_alphabetic())
}

impl Screened {
    /// `None` counts a person as left out.
    fn add_guess(&mut self, text: &str, candidate: Option<pb::Candidate>) {
        if let Some(candidate) = candidate {
            self.add_candidates(vec![candidate]);
        } else {
            self.coincidences += 1;
            self.warnings.retain(|it| !is_chance(it));
        }
        let warning = format!("{FOUND_IN_TEXT}{text}");
        self.warnings.extend((!self.warnings.contains(&warning)).then_some(warning));
    }
}
