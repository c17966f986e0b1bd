//! The store's code lists, as choices for forms and as instructions for officers.

use std::{sync::OnceLock, time::Duration};

use alert_base::spelling::fold;
use alert_client::{AlertClient, pb};

/// Output can do without the lists, so it waits no longer than this.
const DEADLINE: Duration = Duration::from_secs(2);
/// For a covert category without the attribute "instruction".
const COVERT_INSTRUCTION: &str = "Do not alert the subject";

/// A code and its label.
pub type Choice = (String, String);

/// Fetched once. Empty for a role that may not read the rules; forms then take codes as text.
#[derive(Default)]
pub struct CodeLists {
    lists: OnceLock<Vec<pb::CodeList>>,
    /// For a partner.
    covert_categories: OnceLock<Vec<String>>,
}

impl CodeLists {
    /// Fetches the lists unless that is done. If the cluster is unavailable, the next page tries again.
    pub async fn load(&self, client: &AlertClient) {
        if self.lists.get().is_some() {
            return;
        }
        // Partners may not read the rules, but their terms name the covert categories.
        if !client.defaults().agreement_id.is_empty() {
            if self.covert_categories.get().is_none()
                && let Ok(terms) = client.with_deadline(DEADLINE).terms(pb::GetTermsRequest::default()).await
            {
                self.covert_categories.get_or_init(|| terms.covert_categories);
            }
            return;
        }
        let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
        let request = pb::GetRulesRequest { kind: pb::RuleKind::CodeLists.into(), read, context: None };
        let lists = match client.with_deadline(DEADLINE).rules(request).await {
            Ok(response) => match response.rules.and_then(|rules| rules.rules) {
                Some(pb::rules::Rules::CodeLists(lists)) => lists.lists,
                _ => Vec::new(),
            },
            Err(error) if error.is_unavailable() => return,
            Err(_) => Vec::new(),
        };
        self.lists.get_or_init(|| lists);
    }

    /// Puts the code lists' instructions before the owner's words.
    pub async fn instruct<'a>(&self, client: &AlertClient, candidates: impl Iterator<Item = &'a mut pb::Candidate>) {
        let mut candidates = candidates.peekable();
        if candidates.peek().is_some() {
            self.load(client).await;
        }
        candidates.for_each(|it| self.prepend(&it.category, &it.action, &mut it.action_texts));
    }

    /// The same for the action that a record shows.
    pub async fn instruct_record(&self, client: &AlertClient, record: &mut Option<pb::AlertRecord>) {
        let Some(pb::AlertRecord { alert: Some(alert), shown_action: Some(shown), .. }) = record else { return };
        self.load(client).await;
        let category = alert.core.as_ref().and_then(|core| core.category.clone());
        // The owner's action gets a row of its own only if it differs.
        let same = alert.action.as_mut().filter(|own| (&own.action, &own.texts) == (&shown.action, &shown.texts));
        for section in same.into_iter().chain([shown]) {
            self.prepend(&category, &section.action, &mut section.texts);
        }
    }

    fn entry(&self, list: &str, code: &Option<pb::Code>) -> Option<&pb::CodeEntry> {
        let (list, code) = (self.lists.get()?.iter().find(|it| it.name == list)?, code.as_ref()?);
        list.entries.iter().find(|entry| entry.value == code.value)
    }

    fn prepend(&self, category: &Option<pb::Code>, action: &Option<pb::Code>, texts: &mut Vec<pb::LocalisedText>) {
        let is_english = |text: &pb::LocalisedText| text.language.split('-').next() == Some("en");
        let of_category = self.entry("category", category).and_then(|entry| {
            let is_covert = entry.attributes.get("covert").is_some_and(|it| it == "true");
            entry.attributes.get("instruction").cloned().or(is_covert.then(|| COVERT_INSTRUCTION.to_owned()))
        });
        let is_covert =
            self.covert_categories.get().zip(category.as_ref()).is_some_and(|(all, it)| all.contains(&it.value));
        let of_category = of_category.or(is_covert.then(|| COVERT_INSTRUCTION.to_owned()));
        let of_action = self.entry("action", action).and_then(|entry| {
            let label = entry.labels.iter().find(|label| is_english(label))?;
            (fold(&label.text) != fold(&entry.value)).then(|| label.text.clone())
        });
        let mut parts: Vec<_> = of_category.into_iter().chain(of_action).collect();
        if !parts.is_empty() {
            let own = texts.iter().position(is_english).or((!texts.is_empty()).then_some(0));
            parts.extend(own.map(|position| texts.remove(position).text));
            texts.insert(0, pb::LocalisedText { language: "en".into(), text: parts.join(". ") });
        }
    }

    /// The values of a list that are in force.
    pub fn choices(&self, name: &str) -> Vec<Choice> {
        let lists = self.lists.get().into_iter().flatten().filter(|list| list.name == name);
        let choice = |entry: &pb::CodeEntry| {
            let label = entry.labels.iter().find(|label| label.language == "en");
            (entry.value.clone(), label.map_or(&entry.value, |label| &label.text).clone())
        };
        lists.flat_map(|list| &list.entries).filter(|entry| !entry.withdrawn).map(choice).collect()
    }
}
