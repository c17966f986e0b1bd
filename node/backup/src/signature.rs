//! Signatures with a key that only the nodes hold. Encryption alone lets anyone who knows a recipient forge a backup.

use serde::Serialize;

use crate::{Index, Position};

/// The key of a keyed BLAKE3 hash, and other keys whose signatures are accepted.
#[derive(Clone)]
pub struct SigningKey([u8; 32], Vec<SigningKey>);

impl SigningKey {
    /// Derives it from the cluster's token key.
    pub fn derive(token_key: &[u8; 32]) -> Self {
        Self(blake3::derive_key("alertstore backup signature 1", token_key), Vec::new())
    }

    /// Also accepts the signatures of these token keys.
    #[must_use]
    pub fn accepting(self, token_keys: &[[u8; 32]]) -> Self {
        Self(self.0, token_keys.iter().map(Self::derive).collect())
    }

    /// Accepts only the signatures that it makes.
    #[must_use]
    pub fn current(self) -> Self {
        self.accepting(&[])
    }

    pub(crate) fn accepted(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(&self.1)
    }

    /// `name` keeps one object from standing in for another.
    pub(crate) fn sign(&self, name: &str, content: &[u8]) -> blake3::Hash {
        blake3::Hasher::new_keyed(&self.0).update(name.as_bytes()).update(&[0]).update(content).finalize()
    }
}

/// A record whose signature covers its compact JSON. A later field must be left out of the JSON while it is unset.
pub trait Signed: Serialize + Clone {
    /// The field that holds the signature.
    fn signature(&mut self) -> &mut String;

    /// Returns the record with its signature.
    #[must_use]
    fn signed(mut self, key: &SigningKey) -> Self {
        self.signature().clear();
        let json = serde_json::to_vec(&self).expect("it has only strings and numbers");
        *self.signature() = key.sign("json", &json).to_string();
        self
    }

    /// False if the record is unsigned, was changed, or was signed with another key.
    fn is_signed_by(&self, key: &SigningKey) -> bool {
        let hash = |mut it: Self| blake3::Hash::from_hex(it.signature()).ok();
        key.accepted().any(|key| hash(self.clone()) == hash(self.clone().signed(key)))
    }
}

impl Signed for Index {
    fn signature(&mut self) -> &mut String {
        &mut self.signature
    }
}

impl Signed for Position {
    fn signature(&mut self) -> &mut String {
        &mut self.signature
    }
}
