//! Who pays for a shared resource, and the rule that divides it between partners.

use std::{
    collections::{HashMap, hash_map::Entry},
    hash::{DefaultHasher, Hash, Hasher},
};

use alert_core::alert::{Caller, Role, party};

/// A country alone can take three quarters of the partners' pool, and an agreement one half.
const COUNTRY_FACTOR: usize = 3;
/// An agreement with less than this fraction of the pool is admitted until its country has seven eighths.
const SMALL_DIVISOR: usize = 32;
const SMALL_COUNTRY_FACTOR: usize = 7;

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// The identity in a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallerKey(u64);

impl From<&Caller> for CallerKey {
    fn from(caller: &Caller) -> Self {
        Self(hash(caller))
    }
}

/// A national caller, or all callers under one agreement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Account {
    National(u64),
    /// The agreement is only claimed at admission. The country is certified, so it bounds invented agreements.
    Partner {
        country: u64,
        agreement: u64,
    },
}

impl Account {
    pub fn new(caller: &Caller, agreement: &str) -> Self {
        match caller.role {
            Role::Partner => {
                Self::Partner { country: hash(party::canonical(&caller.country)), agreement: hash(agreement) }
            }
            _ => Self::National(hash(caller)),
        }
    }

    /// The key of `caller`, whose account this is.
    pub(crate) fn key_of(self, caller: &Caller) -> CallerKey {
        match self {
            Self::National(hash) => CallerKey(hash),
            Self::Partner { .. } => CallerKey::from(caller),
        }
    }

    pub fn is_partner(self) -> bool {
        matches!(self, Self::Partner { .. })
    }
}

/// A connection or an unread request names no agreement yet, so the partner's authority pays.
impl From<&Caller> for Account {
    fn from(caller: &Caller) -> Self {
        Self::new(caller, &caller.authority)
    }
}

/// How much of one resource each account holds.
#[derive(Default)]
pub(super) struct Ledger {
    pub national: usize,
    partners: usize,
    callers: HashMap<u64, usize>,
    countries: HashMap<u64, usize>,
    agreements: HashMap<(u64, u64), usize>,
}

impl Ledger {
    pub fn total(&self) -> usize {
        self.national + self.partners
    }

    pub fn national_callers(&self) -> usize {
        self.callers.len()
    }

    pub fn held(&self, account: Account) -> usize {
        let held = match account {
            Account::National(caller) => self.callers.get(&caller),
            Account::Partner { country, agreement } => self.agreements.get(&(country, agreement)),
        };
        held.copied().unwrap_or(0)
    }

    /// True if the pool of `account` has reached `limit`, and the account holds at least an equal part of that.
    pub fn should_yield(&self, account: Account, limit: usize) -> bool {
        let (total, accounts) = match account {
            Account::National(_) => (self.national, self.callers.len()),
            Account::Partner { .. } => (self.partners, self.agreements.len()),
        };
        total >= limit && self.held(account) * accounts >= limit
    }

    /// A dynamic threshold: a partner gets more only while it holds less than is free in the partners' `pool`.
    pub fn admits_partner(&self, account: Account, pool: usize) -> bool {
        let (Account::Partner { country, .. }, free) = (account, pool.saturating_sub(self.partners)) else {
            return false;
        };
        let held = self.held(account);
        let factor = if held < pool.div_ceil(SMALL_DIVISOR) { SMALL_COUNTRY_FACTOR } else { COUNTRY_FACTOR };
        held < free && self.countries.get(&country).is_none_or(|held| *held < factor * free)
    }

    /// A negative `amount` releases.
    pub fn add(&mut self, account: Account, amount: isize) {
        match account {
            Account::National(caller) => {
                self.national = self.national.strict_add_signed(amount);
                add(self.callers.entry(caller), amount);
            }
            Account::Partner { country, agreement } => {
                self.partners = self.partners.strict_add_signed(amount);
                add(self.countries.entry(country), amount);
                add(self.agreements.entry((country, agreement)), amount);
            }
        }
    }
}

fn add<K>(entry: Entry<'_, K, usize>, amount: isize) {
    match entry {
        Entry::Occupied(held) if held.get().strict_add_signed(amount) == 0 => drop(held.remove()),
        entry => {
            let held = entry.or_default();
            *held = held.strict_add_signed(amount);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_partner_leaves_room_for_the_next_however_many_agreements_it_names() {
        let (mut ledger, mut taken) = (Ledger::default(), Vec::new());
        let held =
            [(1, 1), (1, 2), (1, 3), (1, 4), (1, 5), (1, 6), (1, 7), (2, 1), (3, 1)].map(|(country, agreement)| {
                let account = Account::Partner { country, agreement };
                while ledger.admits_partner(account, 64) {
                    ledger.add(account, 1);
                    taken.push(account);
                }
                ledger.held(account)
            });
        assert_eq!(held, [32, 16, 2, 2, 2, 2, 0, 4, 2]);
        taken.into_iter().for_each(|account| ledger.add(account, -1));
        assert!(ledger.total() == 0 && ledger.countries.is_empty() && ledger.agreements.is_empty());
    }
}
