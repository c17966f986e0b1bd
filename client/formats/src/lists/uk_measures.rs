//! The measures of the UK Sanctions List, and what they mean at the border.

use super::{
    Entry, Listing, Subject,
    element::{Element, is_among},
};
use crate::field;

/// These bar a listed ship from UK ports. For a person or an organisation, they concern only its ships.
const PORT_BANS: &str = "ProhibitionOfPortEntry ShippingSanctions Shipping&TradeSanctions TransportSanctions";
/// These ask for nothing at the border.
const OTHERS: &str = "AssetFreeze ArmsEmbargo TargetedArmsEmbargo CharteringOfShips ClosureOfRepresentativeOffices \
    CrewServicingOfShipsAndAircraft Deflag DirectorDisqualificationSanction InternetServicesSanctions \
    PreventionOfBusinessArrangements PreventionOfCharteringOfShips PreventionOfCharteringOfShipsAndAircraft \
    TechnicalAssistanceRelatedToAircraft TrustServicesSanctions CorrespondentBankingSanctionsAndProcessingPayments \
    ProhibitionOnCorrespondentBankingAndClearing ProhibitionOnCorrespondentBankingAndSterlingClearing \
    ProhibitionOnCorrespondentBankingRelationshipsAndProcessingPayments";

/// Reads the measures in words and, in XML, as indicators. An entry without any counts as having an unknown one.
pub(super) fn read(entry: &mut Entry, record: &Element) {
    let texts = record.texts("SanctionsImposed").flat_map(|text| text.split('|')).map(field::line);
    for measure in texts.filter(|measure| !measure.is_empty()) {
        impose(entry, &measure);
        entry.push(|entry| &mut entry.measures, measure);
    }
    let mut has_measure = !entry.measures.is_empty();
    for indicator in record.all("SanctionsImposedIndicators").into_iter().flat_map(|all| &all.children) {
        match &*indicator.read().to_lowercase() {
            "" | "false" | "0" => continue,
            "true" | "1" => impose(entry, &indicator.name),
            other => impose(entry, &format!("{}={other}", indicator.name)),
        }
        has_measure = true;
    }
    if !has_measure {
        impose(entry, "none stated");
    }
}

/// The strictest measure decides the listing.
fn impose(entry: &mut Entry, measure: &str) {
    // "Shipping sanctions: (see 'Other information')".
    let parts = measure.split_once(':').filter(|(_, rest)| is_among(rest, "SeeOtherInformation"));
    let name = parts.map_or(measure, |(name, _)| name);
    let listing = if is_among(name, "TravelBan") {
        Listing::TravelBan
    } else if is_among(name, PORT_BANS) && entry.subject == Subject::Ship {
        Listing::PortBan
    } else if is_among(name, PORT_BANS) || is_among(name, OTHERS) {
        return;
    } else {
        entry.unknown_measure(measure);
        Listing::UnknownMeasure
    };
    if entry.listing == Listing::Sanctions || listing == Listing::TravelBan {
        entry.listing = listing;
    }
}
