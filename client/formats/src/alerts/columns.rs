//! The columns of a table of alerts. `docs/importing.md` lists them, and a test keeps it complete.

use std::{collections::HashMap, fmt, str::FromStr, sync::LazyLock};

use crate::error::quoted;

macro_rules! columns {
    ($($column:ident = $name:literal $(| $other:literal)*;)*) => {
        /// A known column.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Column {
            $(#[doc = $name] $column,)*
        }

        impl Column {
            /// Every column.
            pub const ALL: &[Self] = &[$(Self::$column),*];

            /// The headers that stand for this column. The first is its documented name.
            pub fn names(self) -> &'static [&'static str] {
                match self {
                    $(Self::$column => &[$name $(, $other)*],)*
                }
            }
        }
    };
}

columns! {
    Reference = "Reference" | "Ref" | "Reference number" | "Our reference" | "Source reference" | "Alert reference";
    Source = "Source" | "Source system";
    SourceVersion = "Source version";
    OwnerCountry = "Owner country";
    Authority = "Authority" | "Owner authority";
    ContactName = "Contact name";
    ContactPhone = "Contact phone" | "Contact telephone";
    ContactEmail = "Contact email";
    Category = "Category" | "Alert category";
    Reason = "Reason";
    Action = "Action";
    MissingPersonCase = "Missing person case";
    Handling = "Handling";
    Urgency = "Urgency";
    ValidFrom = "Valid from";
    AlertExpiry = "Alert expiry" | "Requested expiry";
    DecisionReference = "Decision reference" | "Warrant number";
    DecisionAuthority = "Decision authority" | "Court";
    DecisionDate = "Decision date";
    Offence = "Offence" | "Offences";
    OffenceDescription = "Offence description";
    CaseReference = "Case reference";
    Note = "Note" | "Notes" | "Comments" | "Remarks";

    Surname = "Surname" | "Last name" | "Family name";
    Forenames = "Forenames" | "Forename" | "First name" | "First names" | "Given name" | "Given names";
    MiddleNames = "Middle names" | "Middle name";
    FullName = "Full name" | "Name";
    Aliases = "Aliases" | "Alias" | "Also known as" | "AKA";
    IdentityKind = "Identity kind";
    DateOfBirth = "Date of birth" | "DOB" | "Birth date" | "Born";
    Sex = "Sex" | "Gender";
    Nationality = "Nationality" | "Nationalities" | "Citizenship";
    PlaceOfBirth = "Place of birth" | "Birthplace";
    Address = "Address";
    WarningMarkers = "Warning markers" | "Warning marker" | "Markers";
    PncId = "PNC ID";
    NationalInsuranceNumber = "National Insurance number" | "NI number" | "NINO";
    Description = "Description";

    DocumentNumber = "Document number";
    DocumentType = "Document type";
    PassportNumber = "Passport number" | "Passport";
    IssuingCountry = "Issuing country" | "Country of issue" | "Issuing state" | "Document country" | "Passport country";
    IssueDate = "Issue date" | "Date of issue";
    ExpiryDate = "Expiry date" | "Date of expiry" | "Document expiry";

    Registration = "Registration" | "Registration number" | "Registration mark" | "VRM" | "Plate" | "Number plate";
    RegistrationCountry = "Registration country" | "Country of registration" | "Plate country";
    Vin = "VIN" | "Chassis number";
    EngineNumber = "Engine number";
    Make = "Make";
    Model = "Model";
    Colour = "Colour" | "Color";
    VehicleType = "Vehicle type";

    Status = "Status";
    Country = "Country";
}

static BY_KEY: LazyLock<HashMap<String, Column>> = LazyLock::new(|| {
    Column::ALL.iter().flat_map(|column| column.names().iter().map(|name| (key(name), *column))).collect()
});

/// A header without case, spaces and punctuation. A last word "No" stands for "number".
pub(super) fn key(header: &str) -> String {
    let header = header.to_lowercase();
    let mut words: Vec<_> =
        header.split(|next: char| !next.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    if let [_, .., last @ ("no" | "num")] = &mut words[..] {
        *last = "number";
    }
    words.concat()
}

impl Column {
    /// The documented name.
    pub fn name(self) -> &'static str {
        self.names()[0]
    }

    /// The column that a header stands for.
    pub fn find(header: &str) -> Option<Self> {
        // Hints that do not change the meaning. "(mm/dd/yyyy)" does, so such a header stays unknown.
        let key = key(header);
        let hints = ["", "ddmmyyyy", "yyyymmdd", "mf", "mfx", "optional", "required"];
        hints.iter().find_map(|hint| BY_KEY.get(key.strip_suffix(hint)?)).copied()
    }
}

impl FromStr for Column {
    type Err = String;

    fn from_str(header: &str) -> Result<Self, String> {
        Self::find(header).ok_or_else(|| {
            let names: Vec<_> = Self::ALL.iter().map(|column| column.name()).collect();
            format!("{} is not a column; the columns are {}", quoted(header), names.join(", "))
        })
    }
}

impl fmt::Display for Column {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}
