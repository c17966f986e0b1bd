//! Reads the few figures that the page shows from a node's metrics, which are in Prometheus text format.

const SEARCH_BUCKET: &str = "alertstore_call_duration_seconds_bucket";

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Metrics {
    /// Changes when the node restarts, which resets its counters.
    started_s: Option<f64>,
    /// Upper bound in seconds and cumulative count of each bucket of the search latency. The last bound is infinite.
    buckets: Vec<(f64, f64)>,
    /// Each query of a batch counts, unlike in the buckets.
    searches: f64,
    pub certificate_expires_s: Option<f64>,
    /// The age of the newest backup that was taken on this node.
    pub backup_age_s: Option<f64>,
}

/// The searches between two readings.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Load {
    pub per_second: f64,
    /// `None` without searches.
    pub p99_ms: Option<f64>,
}

impl Metrics {
    pub fn parse(text: &str) -> Self {
        let mut metrics = Self::default();
        for (series, value) in text.lines().filter_map(|line| line.rsplit_once(' ')) {
            let Ok(value) = value.parse::<f64>() else { continue };
            let (name, labels) = series.trim_end_matches('}').split_once('{').unwrap_or((series, ""));
            let label = |wanted: &str| {
                let mut pairs = labels.split(',').filter_map(|pair| pair.split_once('='));
                pairs.find(|(key, _)| *key == wanted).map(|(_, value)| value.trim_matches('"'))
            };
            match name {
                "alertstore_start_time_seconds" => metrics.started_s = Some(value),
                "alertstore_searches_total" => metrics.searches += value,
                "alertstore_certificate_expires_seconds" => metrics.certificate_expires_s = Some(value),
                "alertstore_backup_age_seconds" if value.is_finite() => {
                    metrics.backup_age_s = Some(metrics.backup_age_s.map_or(value, |other| other.min(value)));
                }
                SEARCH_BUCKET if label("method") == Some("search") => {
                    metrics.buckets.extend(label("le").and_then(|bound| Some((bound.parse().ok()?, value))));
                }
                _ => {}
            }
        }
        metrics
    }

    /// `None` if the node has restarted since `earlier`. The percentile is interpolated within its bucket.
    pub fn load_since(&self, earlier: &Self, seconds: f64) -> Option<Load> {
        // The histogram does not exist before the first search.
        let before = earlier.buckets.iter().map(|(_, count)| *count).chain(std::iter::repeat(0.0));
        let added = Vec::from_iter(self.buckets.iter().zip(before).map(|((bound, now), then)| (*bound, now - then)));
        let total = added.last().map_or(0.0, |(_, count)| *count);
        if self.started_s != earlier.started_s || total < 0.0 {
            return None;
        }
        let rank = total * 0.99;
        let lower = [(0.0, 0.0)].into_iter().chain(added.iter().copied());
        let bucket = lower.zip(&added).find(|(_, (_, count))| total > 0.0 && *count >= rank);
        let p99_s =
            bucket.map(
                |((from, below), &(to, count))| {
                    if to.is_finite() { from + (to - from) * (rank - below) / (count - below) } else { from }
                },
            );
        Some(Load {
            per_second: (self.searches - earlier.searches) / seconds,
            p99_ms: p99_s.map(|seconds| seconds * 1000.0),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reading(started_s: u32, counts: [u32; 3]) -> Metrics {
        let mut text = format!("alertstore_start_time_seconds {started_s}\n# TYPE {SEARCH_BUCKET} 1\n");
        for (bound, count) in ["0.001", "0.011", "+Inf"].iter().zip(counts) {
            text += &format!("{SEARCH_BUCKET}{{method=\"search\",le=\"{bound}\"}} {count}\n");
            text += &format!("{SEARCH_BUCKET}{{method=\"get\",le=\"{bound}\"}} 7\n");
        }
        for outcome in ["complete", "incomplete"] {
            text += &format!("alertstore_searches_total{{outcome=\"{outcome}\"}} {}\n", counts[2]);
        }
        Metrics::parse(&text)
    }

    #[test]
    fn load_is_the_difference_of_two_readings() {
        let earlier = reading(1, [10, 10, 10]);
        let load = reading(1, [108, 110, 110]).load_since(&earlier, 2.0).unwrap();
        assert_eq!((load.per_second, load.p99_ms.map(f64::round)), (100.0, Some(6.0)));
        assert_eq!(earlier.load_since(&earlier, 2.0), Some(Load { per_second: 0.0, p99_ms: None }));
        assert_eq!(reading(1, [10, 10, 20]).load_since(&earlier, 2.0).unwrap().p99_ms, Some(11.0));
        assert_eq!(reading(2, [50, 50, 50]).load_since(&earlier, 2.0), None, "the node restarted");
    }

    #[test]
    fn the_backup_age_is_the_newest_of_any_kind() {
        let age = |text| Metrics::parse(text).backup_age_s;
        assert_eq!(age("alertstore_backup_age_seconds{kind=\"scheduled\"} inf"), None);
        let both = "alertstore_backup_age_seconds{kind=\"a\"} 5\nalertstore_backup_age_seconds{kind=\"b\"} 9";
        assert_eq!(age(both), Some(5.0));
    }
}
