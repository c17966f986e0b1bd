//! The simulated backup store. Its requests take time, and some of its writes fail, before or after they take effect.

use std::{fmt, time::Duration};

use futures::stream::BoxStream;
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta, ObjectStore,
    PutMultipartOptions, PutOptions, PutPayload, PutResult, Result, memory::InMemory, path::Path,
};
use parking_lot::Mutex;
use rand::{Rng, SeedableRng, rngs::SmallRng};

/// One write in so many fails in each of the two ways.
const FAILS_ONE_IN: u32 = 30;

#[derive(Debug)]
pub struct Bucket {
    objects: InMemory,
    random: Mutex<SmallRng>,
}

impl Bucket {
    /// Clones of `objects` see its content at once, and without faults.
    pub fn new(objects: InMemory, seed: u64) -> Self {
        Self { objects, random: Mutex::new(SmallRng::seed_from_u64(seed)) }
    }

    async fn travel(&self, may_fail: bool) -> Result<()> {
        let delay_ms = self.random.lock().random_range(0..10);
        tokio::time::sleep(Duration::from_millis(delay_ms)).await;
        match may_fail && self.random.lock().random_ratio(1, FAILS_ONE_IN) {
            true => Err(Error::Generic { store: "bucket", source: "the connection was lost".into() }),
            false => Ok(()),
        }
    }
}

impl fmt::Display for Bucket {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("bucket")
    }
}

#[tonic::async_trait]
impl ObjectStore for Bucket {
    async fn put_opts(&self, path: &Path, payload: PutPayload, options: PutOptions) -> Result<PutResult> {
        self.travel(true).await?;
        let result = self.objects.put_opts(path, payload, options).await;
        self.travel(true).await.and(result)
    }

    async fn get_opts(&self, path: &Path, options: GetOptions) -> Result<GetResult> {
        let result = self.objects.get_opts(path, options).await;
        self.travel(false).await.and(result)
    }

    async fn put_multipart_opts(&self, path: &Path, options: PutMultipartOptions) -> Result<Box<dyn MultipartUpload>> {
        self.objects.put_multipart_opts(path, options).await
    }

    fn delete_stream(&self, paths: BoxStream<'static, Result<Path>>) -> BoxStream<'static, Result<Path>> {
        self.objects.delete_stream(paths)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.objects.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.objects.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.objects.copy_opts(from, to, options).await
    }
}
