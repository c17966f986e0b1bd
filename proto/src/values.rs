//! Types for the arguments of the constructors, so that the compiler rejects two that are swapped.
//!
//! Each also converts from text. A cluster's code lists can have more values than there are constants, and the node
//! checks them.

use std::{borrow::Cow, fmt};

use crate::v1::{Code, Party};

macro_rules! texts {
    ($($(#[$doc:meta])* $name:ident)*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq, Hash)]
        pub struct $name(Cow<'static, str>);

        impl $name {
            /// The value with this text.
            pub fn new(text: impl Into<String>) -> Self {
                Self(Cow::Owned(text.into()))
            }

            /// Its text.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl<T: AsRef<str> + ?Sized> From<&T> for $name {
            fn from(text: &T) -> Self {
                Self::new(text.as_ref())
            }
        }

        impl From<String> for $name {
            fn from(text: String) -> Self {
                Self::new(text)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(&self.0)
            }
        }
    )*};
}

macro_rules! code_lists {
    ($($(#[$doc:meta])* $name:ident $list:literal { $($constant:ident = $value:literal,)* })*) => {
        $(
            texts! {
                $(#[$doc])*
                #[doc = concat!("A value of the code list `", $list, "`.")]
                $name
            }

            impl $name {
                $(
                    #[doc = concat!("`", $value, "`")]
                    pub const $constant: Self = Self(Cow::Borrowed($value));
                )*
            }

            impl From<$name> for Code {
                fn from(value: $name) -> Self {
                    Self::new($list, value.0)
                }
            }
        )*

        /// The list and the value of each constant.
        #[doc(hidden)]
        pub const CONSTANTS: &[(&str, &str)] = &[$($(($list, $value),)*)*];
    };
}

texts! {
    /// A country or organisation, by code or name.
    Country
    /// A person's given names.
    Forenames
    /// A person's family name.
    Surname
    /// A telephone number, with its country calling code.
    Phone
    /// The system that holds the original of an alert, such as "UK".
    SourceSystem
    /// The name that a bureau or a court gives its own record.
    Reference
}

impl From<Country> for Party {
    fn from(country: Country) -> Self {
        Self::new(country.0)
    }
}

code_lists! {
    /// Why a subject is sought.
    Category "category" {
        ARREST="arrest", CHILD_AT_RISK="child-at-risk", MISSING="missing", VULNERABLE_PERSON="vulnerable-person",
        IMMINENT_THREAT="imminent-threat", REFUSAL_OF_ENTRY="refusal-of-entry", UN_SANCTIONS="un-sanctions",
        SANCTIONS="sanctions", SPECIFIC_CHECK="specific-check", INQUIRY_CHECK="inquiry-check",
        DISCREET_CHECK="discreet-check", INFORMATION_ALERT="information-alert", JUDICIAL_PROCEDURE="judicial-procedure",
        LOCATE="locate", UNKNOWN_WANTED="unknown-wanted", UNIDENTIFIED_BODY="unidentified-body",
        CRIMINAL_ACTIVITY_WARNING="criminal-activity-warning", MODUS_OPERANDI="modus-operandi",
        ASSET_TRACE="asset-trace", OBJECT_SEIZURE="object-seizure", OBJECT_EVIDENCE="object-evidence",
        DOCUMENT_INVALID="document-invalid",
    }
    /// The ground of an alert.
    Reason "reason" {
        WARRANT_FIRST_INSTANCE="warrant-first-instance", WARRANT_CONVICTION="warrant-conviction",
        FAILURE_TO_APPEAR="failure-to-appear", RECALL_TO_PRISON="recall-to-prison",
        ESCAPE_FROM_CUSTODY="escape-from-custody", BREACH_OF_BAIL="breach-of-bail",
        TCA_ARREST_WARRANT="tca-arrest-warrant", EXTRADITION_REQUEST="extradition-request",
        PROVISIONAL_ARREST="provisional-arrest", MISSING_REPORT="missing-report",
        PARENTAL_ABDUCTION="parental-abduction", FORCED_MARRIAGE_RISK="forced-marriage-risk", FGM_RISK="fgm-risk",
        TRAFFICKING_RISK="trafficking-risk", TERRORIST_RECRUITMENT_RISK="terrorist-recruitment-risk",
        WITNESS_SUMMONS="witness-summons", SUMMONS="summons", JUDGMENT_SERVICE="judgment-service",
        SERIOUS_CRIME="serious-crime", NATIONAL_SECURITY="national-security", TERRORISM="terrorism",
        DEPORTATION_ORDER="deportation-order", EXCLUSION_ORDER="exclusion-order", TRAVEL_BAN="travel-ban",
        SANCTIONS_LISTING="sanctions-listing", WATCH_LISTING="watch-listing", THEFT="theft", ROBBERY="robbery",
        FRAUD="fraud", LOSS="loss", PROCEEDS_OF_CRIME="proceeds-of-crime", EVIDENCE="evidence",
    }
    /// What an officer must do.
    Action "action" {
        ARREST="arrest", ARREST_PROVISIONAL="arrest-provisional", ARREST_LOCAL="arrest-local",
        LOCATE_AND_REPORT="locate-and-report", PROTECT="protect", PREVENT_TRAVEL="prevent-travel",
        INFORM_OWNER="inform-owner", REFUSE_ENTRY="refuse-entry", REFER_TO_BORDER_FORCE="refer-to-border-force",
        DISCREET_CHECK="discreet-check", INQUIRY_CHECK="inquiry-check", SPECIFIC_CHECK="specific-check",
        REPORT_PRESENCE="report-presence", COMMUNICATE_PLACE_OF_RESIDENCE="communicate-place-of-residence",
        SERVE_DOCUMENT="serve-document", IDENTIFY="identify", SEIZE="seize", SECURE_EVIDENCE="secure-evidence",
        SECURE_AND_REPORT="secure-and-report", SEIZE_DOCUMENT="seize-document", CAUTION="caution",
        TRACE_ASSET="trace-asset", NO_ACTION="no-action",
    }
    /// The kind of a legal basis.
    DecisionKind "decision-kind" {
        WARRANT="warrant", JUDGMENT="judgment", COURT_ORDER="court-order", SUMMONS="summons",
        EXTRADITION_REQUEST="extradition-request", CERTIFICATE="certificate",
        ADMINISTRATIVE_ORDER="administrative-order", EXPULSION_ORDER="expulsion-order", AUTHORISATION="authorisation",
        POLICE_REPORT="police-report", SANCTIONS_LISTING="sanctions-listing",
    }
    /// The kind of a missing person's case.
    MissingPersonCase "missing-person-case" {
        CHILD_UNACCOMPANIED="child-unaccompanied", CHILD_ABDUCTED="child-abducted",
        CHILD_ABDUCTED_BY_OTHER="child-abducted-by-other", CHILD_RUNAWAY="child-runaway",
        CHILD_UNACCOMPANIED_MIGRANT="child-unaccompanied-migrant", CHILD_OTHER="child-other",
        ADULT_PROTECTION="adult-protection", ADULT_CATASTROPHE="adult-catastrophe", ADULT_OTHER="adult-other",
    }
    /// How sure an identity is.
    IdentityKind "identity-kind" {
        CONFIRMED="confirmed", UNCONFIRMED="unconfirmed", ALIAS_GOOD="alias-good", ALIAS_LOW="alias-low",
        MISUSED="misused",
    }
    /// A person's gender.
    Gender "gender" {
        FEMALE="female", MALE="male", OTHER="other", UNKNOWN="unknown",
    }
    /// A warning marker for officers.
    Warning "warning-marker" {
        ARMED="armed", FIREARMS="firearms", WEAPONS="weapons", EXPLOSIVES="explosives", VIOLENT="violent",
        ASSAULTS_POLICE="assaults-police", ESCAPED="escaped", SUICIDE_RISK="suicide-risk", SELF_HARM="self-harm",
        HEALTH_THREAT="health-threat", CONTAGIOUS="contagious", MENTAL_HEALTH="mental-health", MEDICAL="medical",
        DRUGS="drugs", TERRORISM_RELATED="terrorism-related", SEX_OFFENDER="sex-offender", CHILD_RISK="child-risk",
        DOMESTIC_ABUSE="domestic-abuse", CONCEALS="conceals", ALLEGES="alleges", ABSCONDER="absconder",
        RADIOLOGICAL="radiological", VULNERABLE="vulnerable",
    }
    /// The kind of an identity document.
    DocumentType "document-type" {
        PASSPORT="passport", IDENTITY_CARD="identity-card", RESIDENCE_PERMIT="residence-permit", VISA="visa",
        DRIVING_LICENCE="driving-licence", OTHER="other",
    }
    /// The kind of an object.
    ObjectClass "object-class" {
        VEHICLE="vehicle", TRAILER="trailer", CARAVAN="caravan", BOAT="boat", BOAT_ENGINE="boat-engine",
        AIRCRAFT="aircraft", AIRCRAFT_ENGINE="aircraft-engine", CONTAINER="container",
        INDUSTRIAL_EQUIPMENT="industrial-equipment", FIREARM="firearm", DOCUMENT_BLANK="document-blank",
        DOCUMENT_ISSUED="document-issued", REGISTRATION_CERTIFICATE="registration-certificate",
        NUMBER_PLATE="number-plate", BANKNOTE="banknote", NON_CASH_PAYMENT="non-cash-payment",
        IT_EQUIPMENT="it-equipment", COMPONENT_PART="component-part", OTHER="other",
    }
    /// Why an object is sought.
    ObjectStatus "object-status" {
        STOLEN="stolen", LOST="lost", REVOKED="revoked", INVALID="invalid", STOLEN_BLANK="stolen-blank",
        MISAPPROPRIATED="misappropriated", SOUGHT_AS_EVIDENCE="sought-as-evidence", FALSE="false", SOUGHT="sought",
    }
    /// Why an alert is cancelled.
    DeletionReason "deletion-reason" {
        EXECUTED="executed", REVOKED="revoked", LOCATED="located", EXPIRED="expired", WITHDRAWN="withdrawn",
        ERROR="error", ERASED="erased", PARENT_ENDED="parent-ended", SURRENDERED="surrendered", DECEASED="deceased",
        RECOVERED="recovered", CITIZENSHIP="citizenship", DUPLICATE="duplicate",
    }
    /// Why a call is made.
    Purpose "purpose" {
        BORDER_CONTROL="border-control", POLICE_CHECK="police-check", CRIMINAL_INVESTIGATION="criminal-investigation",
        JUDICIAL_COOPERATION="judicial-cooperation", MISSING_PERSONS="missing-persons", PUBLIC_SAFETY="public-safety",
        IMMIGRATION="immigration", VEHICLE_REGISTRATION="vehicle-registration",
        FIREARM_REGISTRATION="firearm-registration", DOCUMENT_ISSUING="document-issuing", SAFEGUARDING="safeguarding",
        ALERT_MANAGEMENT="alert-management", CLUSTER_OPERATION="cluster-operation", DATA_PROTECTION="data-protection",
        SYSTEM_TEST="system-test",
    }
    /// A police force or other body, such as "nca".
    Authority "authority" {}
}
