//! Encryption with age.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{BufReader, Read, Seek, SeekFrom, Write},
    path::PathBuf,
    str::FromStr,
    sync::Arc,
};

use age::{DecryptError, EncryptError, Encryptor, pq, secrecy::ExposeSecret};

use crate::Error;

type Recipient = Box<dyn age::Recipient + Send + Sync>;

/// The public keys that data is encrypted to, by their canonical text. There is at least one.
#[derive(Clone)]
pub struct Recipients(Arc<BTreeMap<String, Recipient>>);

fn parse_as<R: age::Recipient + FromStr + ToString + Send + Sync + 'static>(text: &str) -> Option<(String, Recipient)> {
    text.parse::<R>().ok().map(|key| (key.to_string(), Box::new(key) as _))
}

#[allow(deprecated, reason = "age prefers post-quantum keys, but most existing keys are X25519")]
fn parse_recipient(text: &str) -> Option<(String, Recipient)> {
    parse_as::<pq::Recipient>(text).or_else(|| parse_as::<age::x25519::Recipient>(text))
}

impl Recipients {
    /// Parses `age1...` keys. An error never repeats the text, which may be a secret key that was pasted by mistake.
    pub fn parse(texts: &[String]) -> Result<Self, Error> {
        if texts.is_empty() {
            return Err(Error::Invalid("at least one age recipient is required".into()));
        }
        let parse = |(position, text): (usize, &String)| {
            let invalid = || format!("recipient {} is not a post-quantum or X25519 age public key", position + 1);
            parse_recipient(text).ok_or_else(invalid).map_err(Error::Invalid)
        };
        let recipients = Self(Arc::new(texts.iter().enumerate().map(parse).collect::<Result<_, _>>()?));
        let unusable = |error| format!("the recipients must be all post-quantum (age1pq1...) or all X25519: {error}");
        recipients.encryptor().map_err(unusable).map_err(Error::Invalid)?;
        Ok(recipients)
    }

    /// The keys as text, sorted.
    pub fn texts(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }

    fn encryptor(&self) -> Result<Encryptor, EncryptError> {
        Encryptor::with_recipients(self.0.values().map(|key| &**key as _))
    }

    /// Returns `plaintext` as a complete age file.
    pub fn encrypt(&self, plaintext: &[u8]) -> Vec<u8> {
        let encryptor = self.encryptor().expect("`parse` has encrypted to these recipients");
        let encrypted = encryptor.wrap_output(Vec::new()).and_then(|mut writer| {
            writer.write_all(plaintext)?;
            writer.finish()
        });
        encrypted.expect("writing to memory cannot fail")
    }
}

/// The secret keys that data is decrypted with.
#[derive(Default)]
pub struct Identities(Vec<Box<dyn age::Identity + Send + Sync>>);

impl Identities {
    /// Reads identity files in the format of `age-keygen`.
    pub fn read(paths: &[PathBuf]) -> Result<Self, Error> {
        let mut all = Vec::new();
        for path in paths {
            let invalid = |reason: &str| Error::Invalid(format!("identity file {}: {reason}", path.display()));
            let file = File::open(path).map_err(|error| invalid(&error.to_string()))?;
            let parsed = age::IdentityFile::from_buffer(BufReader::new(file)).ok();
            let keys = parsed.and_then(|file| file.into_identities().ok()).filter(|keys| !keys.is_empty());
            all.extend(keys.ok_or_else(|| invalid("expected unencrypted age secret keys (AGE-SECRET-KEY-...)"))?);
        }
        Ok(Self(all))
    }

    /// Decrypts and authenticates only the chunks with these plaintext bytes.
    pub(crate) fn decrypt_at(
        &self,
        encrypted: impl Read + Seek,
        offset: u64,
        length: usize,
    ) -> Result<Vec<u8>, DecryptError> {
        let keys = self.0.iter().map(|key| &**key as &dyn age::Identity);
        let (mut reader, mut plaintext) = (age::Decryptor::new(encrypted)?.decrypt(keys)?, vec![0; length]);
        reader.seek(SeekFrom::Start(offset))?;
        reader.read_exact(&mut plaintext)?;
        Ok(plaintext)
    }

    /// Decrypts and authenticates the content of the object `name`.
    pub(crate) fn decrypt(&self, name: &str, encrypted: &[u8]) -> Result<Vec<u8>, Error> {
        let decrypt = || -> Result<Vec<u8>, DecryptError> {
            let keys = self.0.iter().map(|key| &**key as &dyn age::Identity);
            let mut plaintext = Vec::new();
            age::Decryptor::new_buffered(encrypted)?.decrypt(keys)?.read_to_end(&mut plaintext)?;
            Ok(plaintext)
        };
        decrypt().map_err(|error| match error {
            DecryptError::NoMatchingKeys => {
                Error::Invalid(format!("none of the given identities can decrypt {name}: it has other recipients"))
            }
            error => Error::Corrupt(format!("failed to decrypt {name}: {error}")),
        })
    }
}

/// Generates a post-quantum key pair. Returns the text of the identity file, and the recipient.
pub fn generate_identity() -> (String, String) {
    let identity = pq::Identity::generate();
    let recipient = identity.to_public().to_string();
    (format!("# public key: {recipient}\n{}\n", identity.to_string().expose_secret()), recipient)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[allow(deprecated, reason = "X25519 keys must keep working")]
    fn x25519_keys_work_but_not_together_with_post_quantum_keys() {
        let identity = age::x25519::Identity::generate();
        let classic = identity.to_public().to_string();
        let encrypted = Recipients::parse(std::slice::from_ref(&classic)).unwrap().encrypt(b"text");
        assert_eq!(Identities(vec![Box::new(identity)]).decrypt("object", &encrypted).unwrap(), b"text");
        let error = Recipients::parse(&[classic, generate_identity().1]).err().unwrap().to_string();
        assert!(error.contains("all post-quantum"), "{error}");
    }
}
