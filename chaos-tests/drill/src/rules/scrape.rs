//! Scrapes each node's `/metrics`, as Prometheus would.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, LazyLock},
    time::Duration,
};

use alert_harness::process::get;
use parking_lot::Mutex;
use tokio::{
    net::lookup_host,
    task::{JoinHandle, JoinSet},
    time::{sleep, timeout},
};

use super::{
    RULES,
    metrics::{LAST_SYNC, Metrics},
};
use crate::progress::Clock;

const DASHBOARD: &str = include_str!("../../../../cluster-config/deploy/grafana-dashboard.json");
const TIMEOUT: Duration = Duration::from_secs(2);
/// A longer drill is scraped less often, within the bounds of the interval.
const SCRAPES_WANTED: f64 = 1200.0;
const INTERVAL_MS_MIN: u64 = 500;
const INTERVAL_MS_MAX: u64 = 15_000;
/// These are times, and are moved to the drill's clock.
const TIMES: [&str; 3] = ["alertstore_expires_seconds", "alertstore_certificate_expires_seconds", LAST_SYNC];

/// The ops ports to scrape, as `HOST:PORT`. They change when a node is replaced.
pub type Targets = Arc<Mutex<BTreeSet<String>>>;

/// Scrapes until it is dropped.
pub(crate) struct Scraper {
    metrics: Arc<Mutex<Metrics>>,
    task: JoinHandle<()>,
}

#[derive(Clone)]
struct Job {
    targets: Targets,
    metrics: Arc<Mutex<Metrics>>,
    clock: Clock,
    interval_us: u64,
    /// The wall-clock time of the clock's start, in seconds since the Unix epoch.
    started_s: f64,
}

impl Scraper {
    /// `None` without targets.
    pub fn start(targets: &Targets, planned_s: f64, clock: Clock) -> Option<Self> {
        targets.lock().first()?;
        let interval_ms = ((planned_s * 1000.0 / SCRAPES_WANTED) as u64).clamp(INTERVAL_MS_MIN, INTERVAL_MS_MAX);
        let metrics = Arc::new(Mutex::new(Metrics::new(interval_ms)));
        let started_s = jiff::Timestamp::now().as_second() as f64;
        let job = Job {
            targets: targets.clone(),
            metrics: metrics.clone(),
            clock,
            interval_us: interval_ms * 1000,
            started_s,
        };
        Some(Self { metrics, task: tokio::spawn(job.run()) })
    }

    pub fn metrics(&self) -> Metrics {
        self.metrics.lock().clone()
    }
}

impl Drop for Scraper {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Job {
    fn tick(&self) -> u64 {
        self.clock.now_us() / self.interval_us
    }

    /// Keeps one scrape in flight for each target, so that a silent node does not delay the others.
    async fn run(self) {
        let (mut scrapes, mut in_flight, mut known) = (JoinSet::new(), BTreeSet::new(), BTreeSet::<String>::new());
        loop {
            while let Some(Ok(target)) = scrapes.try_join_next() {
                in_flight.remove(&target);
            }
            let targets = self.targets.lock().clone();
            for gone in known.extract_if(.., |it| !targets.contains(it) && !in_flight.contains(it)) {
                self.metrics.lock().add(&gone, self.tick(), BTreeMap::new());
            }
            for target in targets.into_iter().filter(|target| in_flight.insert(target.clone())) {
                known.insert(target.clone());
                scrapes.spawn(self.clone().scrape(target));
            }
            sleep(Duration::from_micros(self.interval_us - self.clock.now_us() % self.interval_us)).await;
        }
    }

    /// A silent node is down from the start of its scrape. A late answer describes the time of its arrival.
    async fn scrape(self, target: String) -> String {
        let began = self.tick();
        let page = timeout(TIMEOUT, fetch(&target)).await.ok().flatten();
        let mut samples = page.as_deref().map(|page| parse(page, self.started_s)).unwrap_or_default();
        samples.insert("up".to_owned(), page.is_some().into());
        self.metrics.lock().add(&target, if page.is_some() { self.tick() } else { began }, samples);
        target
    }
}

async fn fetch(target: &str) -> Option<String> {
    for address in lookup_host(target).await.ok()? {
        if let Ok(answer) = get(address, "/metrics", TIMEOUT).await {
            return (answer.status == 200).then_some(answer.body);
        }
    }
    None
}

/// The samples of the metrics that the rules or the dashboard read.
fn parse(page: &str, started_s: f64) -> BTreeMap<String, f64> {
    static USED: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
        let words = [RULES, DASHBOARD].into_iter().flat_map(|it| it.split(|c: char| !c.is_alphanumeric() && c != '_'));
        words.filter(|word| word.starts_with("alertstore_")).collect()
    });
    let sample = |line: &str| {
        let (series, value) = line.rsplit_once(' ')?;
        let name = series.split('{').next().filter(|name| USED.contains(name))?;
        let origin = if TIMES.contains(&name) { started_s } else { 0.0 };
        Some((series.to_owned(), value.parse::<f64>().ok()? - origin))
    };
    page.lines().filter_map(sample).collect()
}
