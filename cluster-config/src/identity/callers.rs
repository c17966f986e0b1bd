//! The certificates that callers have presented lately, and which of them need an operator's attention.

use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{Arc, Mutex, PoisonError},
};

use rustls_pki_types::{CertificateDer, UnixTime};

use super::{Identity, IdentityError, expires_s, subject};
use crate::expiry::Kind;

const DAY_S: i64 = 24 * 3600;
const KEPT_S: i64 = 7 * DAY_S;
const REFUSAL_WARNING_S: i64 = 15 * 60;
/// Certificates that were never admitted have a limit of their own, so strangers displace no caller.
const ADMITTED_MAX: usize = 2048;
const STRANGERS_MAX: usize = 256;
const TEXT_BYTES_MAX: usize = 256;

/// One certificate. Times are in seconds since 1970, and 0 means never.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct RecentCaller {
    /// Anyone can choose the subject and the issuer of a refused certificate.
    pub subject: String,
    /// The issuer's name.
    pub issuer: String,
    /// Hexadecimal.
    pub serial: String,
    /// As it was last admitted.
    pub identity: Option<Identity>,
    /// When it became valid. Of two certificates of one subject, the later one counts.
    pub issued_s: i64,
    /// The earliest expiry in its chain.
    pub expires_s: i64,
    /// When it was last admitted. An open connection is checked every minute.
    pub admitted_s: i64,
    /// When it was last refused.
    pub refused_s: i64,
    /// How often it was refused.
    pub refusals: u64,
    /// The reason of the last refusal.
    pub reason: String,
    /// It was just refused, but not revoked, and its subject has not been admitted since.
    pub is_locked_out: bool,
    /// It expires soon, and its subject has not moved to a later certificate.
    pub is_expiring: bool,
    /// It is admitted, and its subject has not moved to a later certificate.
    pub(crate) is_current: bool,
    pub(crate) lifetime_s: i64,
    /// As it was admitted.
    chain: Arc<[Vec<u8>]>,
}

impl RecentCaller {
    /// Its chain in DER form, if it is admitted and its subject has no later certificate.
    pub fn current_chain(&self) -> Option<&[Vec<u8>]> {
        self.is_current.then_some(&self.chain)
    }
}

/// The start of the signature, and the subject, issuer and serial number.
type Key = (Vec<u8>, [String; 3]);

type Entries = BTreeMap<Key, RecentCaller>;

/// One node's list.
#[derive(Debug, Default)]
pub struct RecentCallers {
    seen: Mutex<Entries>,
    /// Those that the cluster remembers, and that this node would admit.
    recalled: Mutex<Entries>,
}

/// The entry of a certificate, without any result.
fn entry(chain: &[CertificateDer<'_>]) -> Option<(Key, RecentCaller)> {
    let parsed = subject::parse(chain.first()?).ok()?;
    let names = [parsed.subject().to_string(), parsed.issuer().to_string(), subject::serial_of(&parsed)].map(short);
    let key = (parsed.signature_value.data.iter().copied().take(32).collect(), names.clone());
    let ([subject, issuer, serial], expires_s) = (names, expires_s(chain).unwrap_or(0));
    let issued_s = parsed.validity().not_before.timestamp();
    let lifetime_s = parsed.validity().not_after.timestamp() - issued_s;
    let chain = chain.iter().map(|it| it.to_vec()).collect();
    Some((key, RecentCaller { subject, issuer, serial, issued_s, expires_s, lifetime_s, chain, ..Default::default() }))
}

fn short(text: String) -> String {
    text[..text.floor_char_boundary(TEXT_BYTES_MAX)].replace(char::is_control, " ")
}

impl RecentCallers {
    pub(super) fn recall<'a>(&self, admitted: impl Iterator<Item = (&'a [CertificateDer<'a>], Identity)>) {
        let entries = admitted.filter_map(|(chain, identity)| {
            entry(chain).map(|(key, it)| (key, RecentCaller { identity: Some(identity), ..it }))
        });
        let entries = entries.collect();
        *self.recalled.lock().unwrap_or_else(PoisonError::into_inner) = entries;
    }

    pub(super) fn note(&self, chain: &[CertificateDer<'_>], result: &Result<Identity, IdentityError>, now: UnixTime) {
        let Some((key, new)) = entry(chain) else { return };
        let mut all = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let mut it = all.remove(&key).unwrap_or_else(|| RecentCaller { chain: Arc::default(), ..new.clone() });
        if result.is_ok() {
            (it.expires_s, it.chain) = (new.expires_s, new.chain);
        }
        let is_new = if result.is_ok() { it.identity.is_none() } else { it.identity.is_none() && it.refusals == 0 };
        it.is_locked_out = !matches!(
            result,
            Ok(_)
                | Err(IdentityError::Revoked { .. }
                    | IdentityError::OfRemovedCaller { .. }
                    | IdentityError::Denied { .. })
        );
        match result {
            Ok(identity) => (it.identity, it.admitted_s) = (Some(identity.clone()), now.as_secs() as i64),
            Err(error) => {
                (it.reason, it.refused_s, it.refusals) =
                    (short(error.to_string()), now.as_secs() as i64, it.refusals + 1)
            }
        }
        insert(&mut all, key, it, is_new);
    }

    /// Notes a caller that has rejected this node's certificate. It has then sent none, so only its address is known.
    pub fn note_distrust(&self, from: IpAddr, now: UnixTime) {
        let subject = format!("a caller at {from}");
        let key = (Vec::new(), [subject.clone(), String::new(), String::new()]);
        let mut all = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let refusals = all.remove(&key).map_or(0, |it| it.refusals) + 1;
        let reason = "it does not trust this node's certificate; give it the current file of the cluster CA".into();
        let refused_s = now.as_secs() as i64;
        let it = RecentCaller { subject, reason, refused_s, refusals, is_locked_out: true, ..Default::default() };
        insert(&mut all, key, it, refusals == 1);
    }

    /// Those of the last week, and the recalled ones.
    pub fn list(&self, now_s: i64) -> Vec<RecentCaller> {
        let mut all = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, it| it.admitted_s.max(it.refused_s) + KEPT_S > now_s);
        let recalled = self.recalled.lock().unwrap_or_else(PoisonError::into_inner);
        let unseen = recalled.iter().filter(|(key, _)| !all.contains_key(key)).map(|(_, it)| it);
        let (all, mut newest) = (Vec::from_iter(all.values().chain(unseen)), BTreeMap::new());
        for it in all.iter().filter(|it| it.identity.is_some()) {
            let known = newest.entry(&it.subject).or_insert((0, (i64::MIN, 0)));
            *known = (it.admitted_s.max(known.0), (it.issued_s, it.expires_s).max(known.1));
        }
        let judge = |it: &RecentCaller| {
            // An empty subject says nothing of the holder.
            let (admitted_s, latest) =
                newest.get(&it.subject).copied().filter(|_| !it.subject.is_empty()).unwrap_or((0, (i64::MIN, 0)));
            let is_admitted = it.identity.is_some() && (it.refusals == 0 || it.admitted_s > it.refused_s);
            let is_current = is_admitted && latest <= (it.issued_s, it.expires_s);
            RecentCaller {
                is_locked_out: it.is_locked_out
                    && it.refused_s + REFUSAL_WARNING_S > now_s
                    && admitted_s <= it.refused_s,
                is_expiring: is_current
                    && (now_s..now_s + Kind::Caller.notice_s(it.lifetime_s)).contains(&it.expires_s),
                is_current,
                ..it.clone()
            }
        };
        all.iter().copied().map(judge).collect()
    }
}

/// An entry that `is_new` among the admitted or the strangers displaces the oldest of a full kind.
fn insert(all: &mut Entries, key: Key, it: RecentCaller, is_new: bool) {
    let is_admitted = it.identity.is_some();
    let alike = || all.iter().filter(|(_, other)| other.identity.is_some() == is_admitted);
    if is_new
        && alike().count() >= if is_admitted { ADMITTED_MAX } else { STRANGERS_MAX }
        && let Some(oldest) = alike().min_by_key(|(_, it)| it.admitted_s.max(it.refused_s)).map(|(key, _)| key.clone())
    {
        all.remove(&oldest);
    }
    all.insert(key, it);
}
