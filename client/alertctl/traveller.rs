//! The traveller of a hit report.

use alert_client::pb;
use clap::Args;

/// The options of `hit report` that say who was checked.
#[derive(Args)]
#[command(next_help_heading = "Traveller")]
pub struct Traveller {
    /// The name of the person who was checked, as presented.
    #[arg(long, default_value = "", hide_default_value = true)]
    name: String,
    /// Their date of birth, as presented.
    #[arg(long)]
    born: Option<pb::PartialDate>,
    /// Their document, such as 533190426 or FR:533190426; may be repeated. With the outcome not-the-subject, later
    /// searches for it show the clearance.
    #[arg(long = "document", value_name = "[COUNTRY:]NUMBER", value_parser = document)]
    documents: Vec<pb::DocumentQuery>,
    /// The list that they are on, such as a flight and its date.
    #[arg(long, default_value = "", hide_default_value = true)]
    list: String,
    /// Their number in that list.
    #[arg(long, default_value = "", hide_default_value = true)]
    position: String,
}

impl Traveller {
    /// `None` if no option was given.
    pub fn into_message(self) -> Option<pb::Traveller> {
        let Self { name, born: birth_date, documents, list, position } = self;
        let traveller = pb::Traveller { list, position, name, birth_date, documents, mrz: String::new() };
        (traveller != pb::Traveller::default()).then_some(traveller)
    }
}

/// The store rejects no traveller, so a mistyped country must fail here.
fn document(text: &str) -> Result<pb::DocumentQuery, String> {
    let (country, number) = text.rsplit_once(':').map_or((None, text), |(country, number)| (Some(country), number));
    if number.trim().is_empty() {
        return Err("give the document's number".to_owned());
    }
    let party = |name: &str| match alert_base::party::resolve(name.trim()) {
        Some(entry) => Ok(pb::Party::new(entry.code)),
        None => Err(format!("'{name}' is no known country; give its code, such as FR")),
    };
    Ok(pb::DocumentQuery {
        number: number.trim().into(),
        issuing_country: country.map(party).transpose()?,
        r#type: None,
    })
}

/// True if `stored` is the traveller that was `sent`. The store adds the name, date and document of an MRZ.
pub fn is_same(sent: &Option<pb::Traveller>, stored: &Option<pb::Traveller>) -> bool {
    let (sent, stored) = (sent.clone().unwrap_or_default(), stored.clone().unwrap_or_default());
    let numbers = |it: &pb::Traveller| Vec::from_iter(it.documents.iter().map(|it| it.number.clone()));
    let is_same_person = match sent.mrz.as_str() {
        "" => (&sent.name, sent.birth_date, numbers(&sent)) == (&stored.name, stored.birth_date, numbers(&stored)),
        mrz => mrz == stored.mrz,
    };
    is_same_person && (sent.list, sent.position) == (stored.list, stored.position)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_may_have_a_known_country() {
        let country = |text| document(text).map(|it| (it.issuing_country.map(|it| it.code), it.number));
        assert_eq!(country("France:533190426"), Ok((Some("FR".into()), "533190426".into())));
        assert_eq!(country("533190426"), Ok((None, "533190426".into())));
        assert!(country("Frankland:533190426").is_err() && country("FR:").is_err());
    }

    #[test]
    fn what_the_store_adds_from_a_zone_makes_no_other_traveller() {
        let sent = pb::Traveller { mrz: "P<UTOBERG<<ANNA".into(), position: "1".into(), ..Default::default() };
        let stored = pb::Traveller { name: "ANNA BERG".into(), ..sent.clone() };
        assert!(is_same(&Some(sent.clone()), &Some(stored.clone())) && is_same(&None, &None));
        assert!(!is_same(&Some(pb::Traveller { position: "2".into(), ..sent.clone() }), &Some(stored)));
        assert!(!is_same(&Some(sent), &None));
    }
}
