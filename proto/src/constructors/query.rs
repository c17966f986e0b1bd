//! Search queries.

use std::fmt;

use crate::{
    v1::{
        DocumentQuery, GetRequest, NumberPlate, ObjectQuery, PartialDate, PersonQuery, Query, SearchRequest, Traveller,
        VehicleQuery,
    },
    values::{Country, Gender, ObjectClass},
};

/// Two queries cannot be joined, because one would replace a part of the other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QueriesOverlap;

impl fmt::Display for QueriesOverlap {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a query holds one person, document, vehicle and object at most; search for each instead")
    }
}

impl std::error::Error for QueriesOverlap {}

impl Query {
    /// A person by name. The words may be in any order and script.
    pub fn person(name: impl Into<String>) -> Self {
        Self { person: Some(PersonQuery { names: vec![name.into()], ..Default::default() }), ..Default::default() }
    }

    /// Sets the person's date of birth.
    #[must_use]
    pub fn born(mut self, date: PartialDate) -> Self {
        self.person.get_or_insert_default().birth_date = Some(date);
        self
    }

    /// Sets the person's gender. Another one lowers a candidate's score.
    #[must_use]
    pub fn with_gender(mut self, gender: impl Into<Gender>) -> Self {
        self.person.get_or_insert_default().gender = Some(gender.into().into());
        self
    }

    /// Adds a nationality of the person. Another one lowers a candidate's score.
    #[must_use]
    pub fn with_nationality(mut self, country: impl Into<Country>) -> Self {
        self.person.get_or_insert_default().nationalities.push(country.into().into());
        self
    }

    /// Also returns the likely namesakes that a search by name or MRZ leaves out. Call it after those are set.
    #[must_use]
    pub fn with_namesakes(mut self) -> Self {
        self.person.iter_mut().for_each(|person| person.with_coincidences = true);
        self.mrz_with_coincidences = !self.mrz.is_empty();
        self
    }

    /// A person by a personal number that a state has issued.
    pub fn national_number(number: impl Into<String>) -> Self {
        Self {
            person: Some(PersonQuery { national_number: number.into(), ..Default::default() }),
            ..Default::default()
        }
    }

    /// Sets the country of the document, or of the number plate, that the query has. Another one lowers the score.
    #[must_use]
    pub fn issued_by(mut self, country: impl Into<Country>) -> Self {
        let country = Some(country.into().into());
        self.vehicle.iter_mut().flat_map(|it| &mut it.plate).for_each(|it| it.country.clone_from(&country));
        self.document.iter_mut().for_each(|it| it.issuing_country.clone_from(&country));
        self
    }

    /// Searches for both, such as a person and the passport that they present.
    ///
    /// # Errors
    /// Both have a part of the same kind, such as a document. Search for each instead.
    pub fn and(self, other: Self) -> Result<Self, QueriesOverlap> {
        fn either<T: Default + PartialEq>(one: T, other: T) -> Result<T, QueriesOverlap> {
            match (one == T::default(), other == T::default()) {
                (false, false) => Err(QueriesOverlap),
                (is_unset, _) => Ok(if is_unset { other } else { one }),
            }
        }
        // A choice of sub-queries would leave out the other query.
        if !self.legs.is_empty() || !other.legs.is_empty() {
            return Err(QueriesOverlap);
        }
        Ok(Self {
            document: either(self.document, other.document)?,
            mrz: either(self.mrz, other.mrz)?,
            person: either(self.person, other.person)?,
            vehicle: either(self.vehicle, other.vehicle)?,
            object: either(self.object, other.object)?,
            any_number: either(self.any_number, other.any_number)?,
            legs: Vec::new(),
            mrz_with_coincidences: self.mrz_with_coincidences || other.mrz_with_coincidences,
        })
    }

    /// An identity document of any type and country, by its number.
    pub fn document(number: impl Into<String>) -> Self {
        Self { document: Some(DocumentQuery { number: number.into(), ..Default::default() }), ..Default::default() }
    }

    /// A document and its holder, by the machine-readable zone. Line feeds separate its lines.
    pub fn mrz(zone: impl Into<String>) -> Self {
        Self { mrz: zone.into(), ..Default::default() }
    }

    /// A vehicle by its VIN, or by the last eight characters of it.
    pub fn vin(vin: impl Into<String>) -> Self {
        Self { vehicle: Some(VehicleQuery { vin: vin.into(), ..Default::default() }), ..Default::default() }
    }

    /// A vehicle by its number plate, of any country.
    pub fn plate(number: impl Into<String>) -> Self {
        let plate = Some(NumberPlate { number: number.into(), country: None });
        Self { vehicle: Some(VehicleQuery { plate, ..Default::default() }), ..Default::default() }
    }

    /// A vehicle by its engine's number.
    pub fn engine_number(number: impl Into<String>) -> Self {
        let vehicle = VehicleQuery { engine_number: number.into(), ..Default::default() };
        Self { vehicle: Some(vehicle), ..Default::default() }
    }

    /// An object of one class, by any of its numbers.
    pub fn object(class: ObjectClass, number: impl Into<String>) -> Self {
        let object = ObjectQuery { class: Some(class.into()), number: number.into(), ..Default::default() };
        Self { object: Some(object), ..Default::default() }
    }

    /// A number of any kind.
    pub fn any_number(number: impl Into<String>) -> Self {
        Self { any_number: number.into(), ..Default::default() }
    }

    /// False if it has only numbers, whose search takes microseconds.
    pub fn may_have_name(&self) -> bool {
        self.person.is_some() || !self.mrz.is_empty()
    }

    /// The person that it asks for, for a hit report. `None` if it has no name, document or MRZ.
    pub fn traveller(&self) -> Option<Traveller> {
        let traveller = Traveller {
            name: self.person.as_ref().map(|it| it.names.join(" ")).unwrap_or_default(),
            birth_date: self.person.as_ref().and_then(|it| it.birth_date),
            documents: Vec::from_iter(self.document.clone()),
            mrz: self.mrz.clone(),
            ..Default::default()
        };
        (traveller != Traveller::default()).then_some(traveller)
    }
}

impl From<Query> for SearchRequest {
    fn from(query: Query) -> Self {
        Self::new(query)
    }
}

impl SearchRequest {
    /// A search with the client's default context and read level.
    pub fn new(query: Query) -> Self {
        Self { query: Some(query), ..Default::default() }
    }
}

impl GetRequest {
    /// A request for one alert, with the client's default context and read level.
    pub fn new(alert_id: impl Into<String>) -> Self {
        Self { alert_id: alert_id.into(), ..Default::default() }
    }

    /// A request for the alert with this `Source.reference`, whatever its owner and source system.
    pub fn by_reference(reference: impl Into<String>) -> Self {
        let reference = crate::v1::AlertReference { reference: reference.into(), ..Default::default() };
        Self { reference: Some(reference), ..Default::default() }
    }
}
