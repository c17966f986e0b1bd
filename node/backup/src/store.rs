//! A directory, an S3 bucket or an Azure container, and the names of the objects in it.

use std::{
    collections::BTreeMap,
    fmt, fs,
    path::{Path, PathBuf},
    pin::pin,
    sync::Arc,
};

use futures::{StreamExt, TryStreamExt, stream};
use object_store::{
    ObjectStore, ObjectStoreExt, PutPayload, local::LocalFileSystem, path::Path as Key, prefix::PrefixStore,
};
use serde::{Serialize, de::DeserializeOwned};

use crate::{Error, S3Options, azure, http::Variables, index::is_plain, limits, s3, safety::is_cold};

pub(crate) const BACKUPS: &str = "backups";
pub(crate) const PENDING: &str = "pending";
pub(crate) const PIECES: &str = "pieces";

/// The place where backups or audit archives are stored. Cheap to clone.
#[derive(Clone)]
pub struct Store {
    pub(crate) objects: Arc<dyn ObjectStore>,
    location: String,
    /// Set if the store is in Azure.
    pub(crate) container: Option<Arc<azure::Container>>,
    /// The root, if the store is a directory.
    pub(crate) directory: Option<PathBuf>,
    /// See [`Store::with_cache`].
    cache: Option<PathBuf>,
    notify: Option<fn(String)>,
    /// See [`Store::simulated`].
    is_simulated: bool,
}

/// The stored pieces by file id and position. Concurrent writers may each have stored a copy.
pub(crate) type Pieces = BTreeMap<(String, u32), Vec<String>>;

enum Location<'a> {
    Directory(&'a Path),
    S3 { bucket: &'a str, prefix: Key },
    Azure(azure::Location),
}

impl<'a> Location<'a> {
    fn parse(text: &'a str) -> Result<Self, Error> {
        let invalid = || Error::Invalid(format!("'{text}' is not a directory, an s3:// or an azure:// location"));
        if text.starts_with(azure::SCHEME) {
            return azure::Location::parse(text).map(Self::Azure);
        }
        let Some(rest) = text.strip_prefix("s3://") else {
            let is_path = !text.is_empty() && !text.contains("://");
            return is_path.then(|| Self::Directory(Path::new(text))).ok_or_else(invalid);
        };
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        let prefix = Key::parse(prefix).ok().filter(|_| is_plain(bucket)).ok_or_else(invalid)?;
        Ok(Self::S3 { bucket, prefix })
    }
}

impl Store {
    /// Validates a location and its endpoint. It reads no file.
    pub fn check_location(location: &str, options: &S3Options) -> Result<(), Error> {
        match Location::parse(location)? {
            Location::Directory(_) | Location::Azure(_) => Ok(()),
            Location::S3 { .. } => s3::endpoint(options).map(drop),
        }
    }

    /// Validates a location and its options. It creates nothing and sends no request.
    pub fn check(location: &str, options: &S3Options) -> Result<(), Error> {
        match Location::parse(location)? {
            Location::Directory(_) => Ok(()),
            Location::S3 { bucket, .. } => s3::client(bucket, options, &Variables::of_process()).map(drop),
            Location::Azure(azure) => azure.client(&Variables::of_process()).map(drop),
        }
    }

    /// Opens a directory, `s3://BUCKET/PREFIX` or `azure://ACCOUNT/CONTAINER/PREFIX?...`. It sends no request.
    pub fn open(location: &str, options: &S3Options) -> Result<Self, Error> {
        Self::open_with(location, options, &Variables::of_process())
    }

    pub(crate) fn open_with(location: &str, options: &S3Options, variables: &Variables) -> Result<Self, Error> {
        let mut container = None;
        let (objects, directory): (Arc<dyn ObjectStore>, _) = match Location::parse(location)? {
            Location::Directory(path) => {
                let missing = || Error::NotFound(format!("{location} is not a directory"));
                let files = LocalFileSystem::new_with_prefix(path).ok().filter(|_| path.is_dir());
                (Arc::new(files.ok_or_else(missing)?.with_fsync(true)), Some(path.to_owned()))
            }
            Location::S3 { bucket, prefix } => {
                (Arc::new(PrefixStore::new(s3::client(bucket, options, variables)?, prefix)), None)
            }
            Location::Azure(azure) => {
                let client = azure.client(variables)?;
                container = Some(azure.container(&client, variables).into());
                (Arc::new(PrefixStore::new(client, azure.prefix)), None)
            }
        };
        Ok(Self {
            objects,
            location: location.to_owned(),
            container,
            directory,
            cache: None,
            notify: None,
            is_simulated: false,
        })
    }

    /// True if the credentials of this location come from the cloud's identity service, and renew themselves.
    pub fn has_cloud_identity(location: &str, options: &S3Options) -> bool {
        match Location::parse(location) {
            Ok(Location::S3 { .. }) => options.instance_credentials,
            Ok(Location::Azure(azure)) => azure.has_identity(),
            Ok(Location::Directory(_)) | Err(_) => false,
        }
    }

    /// Like [`Store::open`], but creates a missing directory. A bucket must exist.
    pub fn create(location: &str, options: &S3Options) -> Result<Self, Error> {
        if let Location::Directory(path) = Location::parse(location)? {
            fs::create_dir_all(path).map_err(Error::io(path))?;
        }
        Self::open(location, options)
    }

    /// A store over `objects` that uses no thread, so that a simulation stays deterministic.
    pub fn simulated(objects: Arc<dyn ObjectStore>) -> Self {
        Self {
            objects,
            location: "the simulated store".into(),
            container: None,
            directory: None,
            cache: None,
            notify: None,
            is_simulated: true,
        }
    }

    /// True if the store is a directory, which may be a bare mount point.
    pub fn is_directory(&self) -> bool {
        self.directory.is_some()
    }

    /// Runs CPU-bound work off the async runtime.
    pub(crate) async fn compute<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Error> {
        if self.is_simulated {
            return Ok(work());
        }
        tokio::task::spawn_blocking(work).await.map_err(|error| Error::Io(error.to_string()))
    }

    /// Keeps the encrypted objects that are read from S3 in `directory`, so that a repeated restore resumes.
    #[must_use]
    pub fn with_cache(self, directory: PathBuf) -> Self {
        Self { cache: self.directory.is_none().then_some(directory), ..self }
    }

    /// True if reads are kept in the directory of [`Store::with_cache`].
    pub fn is_cached(&self) -> bool {
        self.cache.is_some()
    }

    /// Calls `notify` with a message when a request is slow, because retries can take minutes.
    #[must_use]
    pub fn with_notices(self, notify: fn(String)) -> Self {
        Self { notify: Some(notify), ..self }
    }

    async fn request<T>(&self, request: impl Future<Output = T>) -> T {
        let mut request = pin!(request);
        if let Some(notify) = self.notify {
            match tokio::time::timeout(limits::SLOW_NOTICE_AFTER, &mut request).await {
                Ok(done) => return done,
                Err(_) => notify(format!("{self} is slow or failing; still trying")),
            }
        }
        request.await
    }

    pub(crate) fn failed(&self, action: &str, name: &str, error: &object_store::Error) -> Error {
        if is_cold(error) {
            return Error::Cold(format!(
                "{name} in {self} is in cold storage: restore it there, and exempt the store from the rule that moved it"
            ));
        }
        Error::Unavailable(format!("failed to {action} {name} in {self}: {error}"))
    }

    /// Writes an object atomically and durably.
    pub async fn put(&self, name: &str, content: Vec<u8>) -> Result<(), Error> {
        let (key, content) = (Key::from(name), PutPayload::from(content));
        let mut written = self.request(self.objects.put(&key, content.clone())).await;
        // Azure does not overwrite an object in cold storage.
        if written.as_ref().is_err_and(is_cold) {
            self.delete(vec![name.into()]).await?;
            written = self.request(self.objects.put(&key, content)).await;
        }
        written.map(drop).map_err(|error| self.failed("write", name, &error))
    }

    /// Reads an object. Returns `None` if it does not exist.
    pub async fn get(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        let found = match self.request(self.objects.get(&name.into())).await {
            Err(object_store::Error::NotFound { .. }) => return Ok(None),
            found => found.map_err(|error| self.failed("read", name, &error))?,
        };
        if found.meta.size > limits::OBJECT_BYTES_MAX {
            return Err(Error::Corrupt(format!("{name} in {self} is too large: {} bytes", found.meta.size)));
        }
        found.bytes().await.map(|bytes| Some(bytes.into())).map_err(|error| self.failed("read", name, &error))
    }

    /// Reads an object whose name ends in its checksum, and checks that.
    pub(crate) async fn get_intact(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        let is_intact = |bytes: &Vec<u8>| name.ends_with(&format!("-{}.age", checksum(bytes)));
        let cached = self.cache.as_ref().map(|cache| (cache, cache.join(checksum(name.as_bytes()))));
        if let Some(bytes) = cached.as_ref().and_then(|(_, file)| fs::read(file).ok()).filter(is_intact) {
            return Ok(Some(bytes));
        }
        let Some(bytes) = self.get(name).await? else { return Ok(None) };
        if !is_intact(&bytes) {
            return Err(Error::Corrupt(format!("{name} is corrupt")));
        }
        if let Some((cache, file)) = cached {
            let write = |()| std::io::Write::write_all(&mut crate::read::Synced(fs::File::create(&file)?), &bytes);
            fs::create_dir_all(cache).and_then(write).map_err(Error::io(&file))?;
        }
        Ok(Some(bytes))
    }

    pub(crate) async fn get_json<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, Error> {
        let parsed = self.get(name).await?.map(|bytes| serde_json::from_slice(&bytes)).transpose();
        parsed.map_err(|error| {
            Error::Corrupt(format!("{name} in {self} is corrupt ({error}): delete it, and a node writes it again"))
        })
    }

    pub(crate) async fn put_json(&self, name: &str, value: &impl Serialize) -> Result<(), Error> {
        self.put(name, serde_json::to_vec_pretty(value).expect("it has only strings and numbers")).await
    }

    /// The names of all objects below `folder`, sorted.
    pub async fn list(&self, folder: &str) -> Result<Vec<String>, Error> {
        self.list_after(folder, None).await
    }

    /// As [`Store::list`], without the names up to `offset`.
    pub(crate) async fn list_after(&self, folder: &str, offset: Option<&str>) -> Result<Vec<String>, Error> {
        self.list_first(folder, offset, usize::MAX).await
    }

    /// As [`Store::list_after`], but at most `count` names. A bucket returns the first ones, and a directory any.
    pub(crate) async fn list_first(
        &self,
        folder: &str,
        offset: Option<&str>,
        count: usize,
    ) -> Result<Vec<String>, Error> {
        let listed = match offset {
            Some(offset) => self.objects.list_with_offset(Some(&folder.into()), &offset.into()),
            None => self.objects.list(Some(&folder.into())),
        };
        let listed = self.request(listed.map_ok(|object| object.location.to_string()).take(count).try_collect());
        let mut names: Vec<String> = listed.await.map_err(|error| self.failed("list", folder, &error))?;
        // Not every service honours the offset.
        names.retain(|name| Some(name.as_str()) > offset);
        names.sort();
        Ok(names)
    }

    /// Deletes as many of the objects as the store allows, and returns the first error. One that is gone is no error.
    pub(crate) async fn delete(&self, names: Vec<String>) -> Result<(), Error> {
        let keys: Vec<object_store::Result<Key>> = names.into_iter().map(|name| Ok(name.into())).collect();
        let (mut results, mut first) = (self.objects.delete_stream(stream::iter(keys).boxed()), Ok(()));
        while let Some(result) = results.next().await {
            match result {
                Ok(_) | Err(object_store::Error::NotFound { .. }) => {}
                Err(error) => first = first.and(Err(self.failed("delete", "objects", &error))),
            }
        }
        first
    }

    /// Lists the pieces. Objects with other names are ignored, and so never deleted.
    pub(crate) async fn pieces(&self) -> Result<Pieces, Error> {
        let mut pieces = Pieces::new();
        for name in self.list(PIECES).await? {
            if let Some(key) = parse_piece_name(&name) {
                pieces.entry(key).or_default().push(name);
            }
        }
        Ok(pieces)
    }
}

impl fmt::Display for Store {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.location)
    }
}

pub(crate) fn index_name(folder: &str, id: &str) -> String {
    format!("{folder}/{id}.json")
}

pub(crate) fn piece_name(file_id: &str, piece: u32, encrypted: &[u8]) -> String {
    format!("{PIECES}/{file_id}-{piece}-{}.age", checksum(encrypted))
}

pub(crate) fn checksum(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_hex()[..32].to_owned()
}

fn parse_piece_name(name: &str) -> Option<(String, u32)> {
    let mut parts = name.strip_prefix(PIECES)?.strip_prefix('/')?.strip_suffix(".age")?.split('-');
    let file_id = parts.next().filter(|id| blake3::Hash::from_hex(id).is_ok())?;
    Some((file_id.to_owned(), parts.next()?.parse().ok()?))
}
