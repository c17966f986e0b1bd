//! Labelled records and queries with known matches, from the FEBRL sets or a `--pairs` file. The records are stored
//! alongside the generated ones.

use std::path::Path;

use alert_core::pb;
use anyhow::{Context, Result};

/// One person as a set has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// Given name and surname, or the whole name; in a set either part may be missing.
    pub names: Vec<String>,
    /// `None` where the set has no date, or a damaged one.
    pub born: Option<pb::PartialDate>,
}

/// A question with the record that it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Asked {
    /// What it is counted with.
    pub set: &'static str,
    /// Place in `Linked::stored`; `None` where it is about nobody in the store.
    pub wanted: Option<usize>,
    pub record: Record,
}

/// Records that go into the store, and what is asked about them.
#[derive(Debug, Default)]
pub struct Linked {
    pub stored: Vec<Record>,
    pub asked: Vec<Asked>,
}

impl Linked {
    /// Adds a file of one's own: a question a line, as `SET, NAME STORED, BORN, NAME ASKED, BORN` between tabs. Dates are
    /// `1975-03-21`, `1975` or empty; without a stored name the question is about nobody, and whoever is shown is a
    /// false hit.
    ///
    /// # Errors
    /// The file cannot be read, or a line is none of these: it says which.
    pub fn read_pairs(&mut self, path: &Path) -> Result<()> {
        let text = std::fs::read_to_string(path).with_context(|| path.display().to_string())?;
        for (number, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()) {
            self.add_pair(line).with_context(|| format!("{}, line {}", path.display(), number + 1))?;
        }
        Ok(())
    }

    fn add_pair(&mut self, line: &str) -> Result<()> {
        let fields: Vec<&str> = line.split('\t').map(str::trim).collect();
        let [set, stored, stored_born, asked, asked_born] = fields.as_slice() else {
            anyhow::bail!("found {} fields, expected 5 separated by tabs", fields.len());
        };
        anyhow::ensure!(!asked.is_empty(), "the query name (field 4) is empty");
        let record = |name: &str, born| -> Result<Record> {
            Ok(Record { names: vec![name.to_owned()], born: written_date(born)? })
        };
        let wanted = (!stored.is_empty()).then_some(self.stored.len());
        if wanted.is_some() {
            self.stored.push(record(stored, stored_born)?);
        }
        // A handful of names that live as long as the program.
        let known = self.asked.iter().map(|asked| asked.set).find(|known| known == set);
        let set = known.unwrap_or_else(|| String::leak((*set).to_owned()));
        self.asked.push(Asked { set, wanted, record: record(asked, asked_born)? });
        Ok(())
    }
}

fn written_date(text: &str) -> Result<Option<pb::PartialDate>> {
    if text.is_empty() {
        return Ok(None);
    }
    let parts = text.split('-').map(str::parse).collect::<Result<Vec<u32>, _>>();
    match parts.with_context(|| format!("invalid date '{text}': use YYYY-MM-DD or YYYY"))?[..] {
        [year] => Ok(Some(pb::PartialDate { year: Some(year), ..Default::default() })),
        [year, month, day] => Ok(Some(pb::PartialDate { year: Some(year), month: Some(month), day: Some(day) })),
        _ => anyhow::bail!("invalid date '{text}': use YYYY-MM-DD or YYYY"),
    }
}

/// The record as an alert.
pub fn alert(record: &Record) -> pb::Alert {
    let birth = record.born.map(|date| pb::BirthDate {
        year: date.year,
        month: date.month,
        day: date.day,
        ..Default::default()
    });
    let form = pb::NameForm { full_text: record.names.join(" "), ..Default::default() };
    let identity = pb::Identity { names: vec![form], birth_dates: birth.into_iter().collect(), ..Default::default() };
    pb::Alert {
        core: Some(pb::Core { subject_kind: pb::SubjectKind::Person as i32, ..Default::default() }),
        identities: Some(pb::IdentitySection { identities: vec![identity], ..Default::default() }),
        ..Default::default()
    }
}

/// The record as a question.
pub fn question(record: &Record) -> pb::PersonQuery {
    pb::PersonQuery { names: record.names.clone(), birth_date: record.born, ..Default::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_a_record_and_the_question_that_is_to_find_it() {
        let mut linked = Linked::default();
        linked.add_pair("greek\tΓιώργος Παππάς\t1975-03-21\tGIORGOS PAPPAS\t1975").unwrap();
        linked.add_pair("greek\t\t\tNOBODY KNOWN\t").unwrap();
        assert_eq!(linked.stored[0].names, ["Γιώργος Παππάς"]);
        assert_eq!(linked.stored[0].born.unwrap().day, Some(21));
        assert_eq!(linked.asked[0].record.born.unwrap().month, None);
        assert_eq!((linked.asked[0].wanted, linked.asked[1].wanted), (Some(0), None));
        assert!(linked.add_pair("greek\tA\t1975\tB").unwrap_err().to_string().contains("4 fields"));
        assert!(linked.add_pair("greek\tA\t21 March\tB\t").unwrap_err().to_string().contains("'21 March'"));
    }
}
