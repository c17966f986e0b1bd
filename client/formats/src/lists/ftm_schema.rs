//! What the reader skips in FollowTheMoney 4.11, because it is no name or number of the subject. Also its topics.

/// Beside `properties`.
pub(super) const ENVELOPE: &str = "id schema caption datasets referents target first_seen last_seen last_change origin";

/// Of any entity: its provenance, and keys in other databases.
const PROVENANCE: &str = "sourceUrl publisher publisherUrl alephUrl wikipediaUrl opencorporatesUrl proof indexText \
    createdAt modifiedAt retrievedAt recordId wikidataId bvdId sayariId brightQueryId brightQueryOrgId icijId permId";

/// Many entities share the code of a trade, an office, a district or a type of aircraft.
pub(super) const SHARED_CODES: &str = "okvedCode okopfCode kppCode fnsCode fssCode postalCode icaoCode";

/// Of a person, an organisation or a means of transport.
pub(super) const SUBJECT: [&str; 7] = [
    PROVENANCE,
    SHARED_CODES,
    "country keywords address addressEntity program programId email phone website",
    "title nameSuffix birthCountry deathDate position biography gender ethnicity height weight eyeColor hairColor \
     appearance religion political profession education spokenLanguage",
    "legalForm incorporationDate dissolutionDate taxStatus status sector classification jurisdiction mainCountry \
     capital ticker amount currency amountUsd amountEur",
    "type model manufacturer buildDate registrationDate deregistrationDate registrationPort navigationArea tonnage \
     grossRegisteredTonnage deadweightTonnage nameChangeDate pastFlags pastTypes",
    // Ids of other entities.
    "parent owner operator riskSource",
];

/// Of a sanction or an identity document.
pub(super) const ATTACHED: [&str; 4] = [
    PROVENANCE,
    "startDate endDate date summary description namesMentioned country",
    "entity unscId programId programUrl status duration listingDate",
    "holder type authority birthPlace gender",
];

pub(super) const TOPICS: &str = "asset.frozen corp.clone corp.disqual corp.offshore corp.public corp.shell crime \
    crime.boss crime.cyber crime.env crime.fin crime.fraud crime.terror crime.theft crime.traffick crime.traffick.drug \
    crime.traffick.human crime.war debarment export.control export.control.linked export.risk fin fin.adivsor fin.bank \
    fin.fund forced.labor geo.risk gov gov.admin gov.executive gov.financial gov.head gov.igo gov.judicial \
    gov.legislative gov.muni gov.national gov.religion gov.security gov.soe gov.state invest.ban invest.risk \
    mare.detained mare.shadow mare.sts mil poi pol.party pol.union reg.action reg.warn rel role.acct role.act \
    role.civil role.diplo role.journo role.judge role.lawyer role.lobby role.oligarch role.pep role.pep.frmr \
    role.pep.intl role.pep.natl role.pol role.rca role.spy sanction sanction.control sanction.counter sanction.linked \
    wanted";

/// Targets that are no person, organisation or means of transport.
pub(super) fn is_unsearchable(schema: &str) -> bool {
    matches!(schema, "CryptoWallet" | "Security" | "Address" | "BankAccount" | "Position" | "RealEstate" | "Asset")
}
