//! The store's code lists, as choices for forms.

use std::sync::OnceLock;

use alert_client::{AlertClient, pb};

use super::limits::PROBE_DEADLINE;

/// A code and its label.
pub type Choice = (String, String);

/// Fetched once. Empty for a role that may not read the rules; forms then take codes as text.
#[derive(Default)]
pub struct CodeLists(OnceLock<Vec<pb::CodeList>>);

impl CodeLists {
    /// Fetches the lists unless that is done. If the cluster is unavailable, the next page tries again.
    pub async fn load(&self, client: &AlertClient) {
        if self.0.get().is_some() {
            return;
        }
        let request = pb::GetRulesRequest { kind: pb::RuleKind::CodeLists.into(), ..Default::default() };
        let lists = match client.with_deadline(PROBE_DEADLINE).rules(request).await {
            Ok(response) => match response.rules.and_then(|rules| rules.rules) {
                Some(pb::rules::Rules::CodeLists(lists)) => lists.lists,
                _ => Vec::new(),
            },
            Err(error) if error.is_unavailable() => return,
            Err(_) => Vec::new(),
        };
        self.0.get_or_init(|| lists);
    }

    /// The values of a list that are in force.
    pub fn choices(&self, name: &str) -> Vec<Choice> {
        let lists = self.0.get().into_iter().flatten().filter(|list| list.name == name);
        let choice = |entry: &pb::CodeEntry| {
            let label = entry.labels.iter().find(|label| label.language == "en");
            (entry.value.clone(), label.map_or(&entry.value, |label| &label.text).clone())
        };
        lists.flat_map(|list| &list.entries).filter(|entry| !entry.withdrawn).map(choice).collect()
    }
}
