//! Tests whether response times reveal to a partner that an open alert exists outside its agreement. The test is
//! statistical and runs over a real connection. `hidden_timing` in `alert-node` is the in-process equivalent for covert
//! alerts.
//!
//! Two nodes hold the same partner-visible alerts. Two groups of persons have no such alert. One node holds
//! missing-person alerts for the first group, and the other node for the second. The agreement does not cover missing
//! persons. Searches for both groups go to both nodes in random order, so only the hidden alert can cause a difference.
//! The program compares searches with and without a hidden alert by Welch's t-test. It fails at 4.5 or above, the
//! leakage threshold of ISO/IEC 17825.
//!
//! With `national`, the caller is an officer, the hidden alerts are restricted to counter-terrorism units, and the
//! nodes pad response times (`national_answers_in_steps`).
//!
//! Needs a release build of `alertd`. Run with
//! `cargo run --release -p alert-harness --example partner_timing -- [searches [national]]`.

use std::{
    process::ExitCode,
    time::{Duration, Instant},
};

use alert_client::AlertClient;
use alert_harness::{
    demo::partner_agreement,
    process::{LocalCluster, block_on},
    traffic,
};
use alert_proto::v1 as pb;
use alert_synth::{Generator, codes::code, query_for, rng::Rng};
use futures::{StreamExt, TryStreamExt, future::try_join_all, stream};

/// From here on time tells that there is an alert.
const T_MAX: f64 = 4.5;
/// Persons of each group.
const GROUP: usize = 500;
/// Alerts that the partner may see.
const SEEN: usize = 10_000;
/// Calls under way at once: the machine stays half idle, or waiting for it drowns what is sought.
const CALLERS: u64 = 8;
const HIDDEN: &str = "missing";

fn main() -> anyhow::Result<ExitCode> {
    let searches = std::env::args().nth(1).map_or(Ok(100_000), |text| text.parse())?;
    let is_national = match std::env::args().nth(2).as_deref() {
        None => false,
        Some("national") => true,
        Some(other) => anyhow::bail!("unknown caller '{other}': pass 'national', or omit it to search as a partner"),
    };
    let told = block_on(measure(searches, is_national))?;
    Ok(if told.abs() < T_MAX { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn category(alert: &pb::Alert) -> &str {
    alert.core.as_ref().and_then(|core| core.category.as_ref()).map_or("", |category| &category.value)
}

async fn node(alerts: Vec<pb::Alert>, is_national: bool) -> anyhow::Result<LocalCluster> {
    let cluster = LocalCluster::builder()
        .nodes(1)
        .configure(move |config| {
            config.limits.caller_calls_per_s = 1_000_000;
            config.policy.national_answers_in_steps = is_national;
        })
        .start()
        .await?;
    let mut agreement = partner_agreement(&cluster)?;
    agreement.categories.retain(|category| category.value != HIDDEN);
    let managing = |name| {
        let client = cluster.client(name)?;
        anyhow::Ok(client.with_defaults(|defaults| defaults.purpose = "alert-management".to_owned()))
    };
    managing("policy")?
        .put_agreement(pb::PutAgreementRequest { agreement: Some(agreement), ..Default::default() })
        .await?;
    let bureau = managing("bureau")?;
    let created = stream::iter(alerts).map(|alert| traffic::create(&bureau, alert)).buffer_unordered(64);
    created.try_for_each(|_| async { Ok(()) }).await?;
    Ok(cluster)
}

/// Gives Welch's t.
async fn measure(searches: u64, is_national: bool) -> anyhow::Result<f64> {
    let generator = Generator::new(8);
    let mut persons = (0..).map(|number| {
        let mut alert = generator.person(number);
        let core = alert.core.get_or_insert_default();
        core.owner.get_or_insert_default().authority = Some(code("authority", "nca"));
        if is_national && core.category == Some(code("category", HIDDEN)) {
            core.handling.push(code("handling", "counter-terrorism"));
        }
        alert
    });
    let (mut seen, mut hidden) = (Vec::new(), Vec::new());
    while seen.len() < SEEN || hidden.len() < 2 * GROUP {
        let alert = persons.next().expect("there is no last person");
        let of_kind = if category(&alert) == HIDDEN { &mut hidden } else { &mut seen };
        of_kind.push(alert);
    }
    let groups = [&hidden[..GROUP], &hidden[GROUP..2 * GROUP]];
    let nodes = try_join_all(groups.map(|group| node([&seen[..SEEN], group].concat(), is_national))).await?;
    let asker = if is_national { "search" } else { "partner-fr" };
    let askers: Vec<AlertClient> = nodes
        .iter()
        .map(|cluster| Ok(cluster.client(asker)?.at_node(cluster.nodes()[0].client_address()?)))
        .collect::<anyhow::Result<_>>()?;
    let questions = groups.map(|group| group.iter().filter_map(query_for).collect::<Vec<_>>());

    let callers = (0..CALLERS).map(|caller| {
        let (askers, questions) = (&askers, &questions);
        async move {
            let mut rng = Rng::new(1, "order", caller);
            let mut times = [Vec::new(), Vec::new()];
            for round in 0..searches / CALLERS {
                let (at, group) = (rng.below(2) as usize, rng.below(2) as usize);
                let query = questions[group][rng.below(questions[group].len() as u64) as usize].clone();
                let began = Instant::now();
                let request = pb::SearchRequest { query: Some(query), ..Default::default() };
                askers[at].search(request).await?;
                // The first ones warm the caches.
                if round >= searches / CALLERS / 10 {
                    times[usize::from(at == group)].push(began.elapsed());
                }
            }
            anyhow::Ok(times)
        }
    });
    let times = try_join_all(callers).await?;
    let [without, with] = [0, 1].map(|side| {
        let micros = times.iter().flat_map(|times| &times[side]).map(|time: &Duration| time.as_secs_f64() * 1e6);
        Sample::of(&micros.collect::<Vec<_>>())
    });
    let t = (with.mean - without.mean) / (with.error + without.error).sqrt();
    println!(
        "{} + {} searches, {:.1} us without, {:.1} us with a hidden alert, t = {t:.2}",
        without.count, with.count, without.mean, with.mean
    );
    Ok(t)
}

struct Sample {
    count: usize,
    mean: f64,
    /// Variance of the mean.
    error: f64,
}

impl Sample {
    fn of(values: &[f64]) -> Self {
        let count = values.len() as f64;
        let mean = values.iter().sum::<f64>() / count;
        let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();
        Self { count: values.len(), mean, error: squares / (count - 1.0) / count }
    }
}
