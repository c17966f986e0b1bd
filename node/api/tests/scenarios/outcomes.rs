//! Every way in counts its searches by outcome. The modules `http` and `multiplex` test their own.

use futures::{TryStreamExt, stream};
use metrics_exporter_prometheus::PrometheusBuilder;

use super::*;

/// Calls `search` on a healthy store, on one with a gap, and on one that cannot answer. It must send two valid queries,
/// and one that is invalid.
pub async fn assert_counted(search: impl AsyncFn(&World)) {
    let recorder = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    let counts = || {
        let page = recorder.handle().render();
        ["complete", "incomplete", "rejected", "failed"].map(|outcome| {
            let series = format!("alertstore_searches_total{{outcome=\"{outcome}\"}} ");
            page.lines().find_map(|line| line.strip_prefix(&series)).expect(&series).parse::<u32>().unwrap()
        })
    };
    let world = World::new();
    world.create(1, "arrest");
    assert_eq!(counts(), [0; 4], "each series exists before its first search");
    search(&world).await;
    assert_eq!(counts(), [2, 0, 1, 0]);
    world.api.await_load();
    search(&world).await;
    assert_eq!(counts(), [2, 2, 2, 0]);
    *world.store.no_quorum.lock() = true;
    search(&world).await;
    assert_eq!(counts(), [2, 2, 2, 3]);
}

pub fn searches() -> [pb::SearchRequest; 3] {
    [search(context()), search(context()), pb::SearchRequest { query: None, ..search(context()) }]
}

pub fn batch() -> pb::SearchBatchRequest {
    let queries =
        searches().into_iter().zip(0..).map(|(it, key)| pb::KeyedQuery { key: format!("{key}"), query: it.query });
    pb::SearchBatchRequest { context: search(context()).context, queries: queries.collect(), ..Default::default() }
}

#[tokio::test(start_paused = true)]
async fn unary_searches_are_counted() {
    assert_counted(async |world| {
        for request in searches() {
            drop(world.search(nca()).await.search(request).await);
        }
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn the_latency_of_a_partner_is_left_out() {
    let recorder = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    let world = World::new();
    world.agree("a");
    world.search(nca()).await.search(search(context())).await.unwrap();
    world.search(partner()).await.search(search(under("a"))).await.unwrap();
    let page = recorder.handle().render();
    for line in ["alertstore_search_duration_seconds_count 1\n", "alertstore_searches_total{outcome=\"complete\"} 2\n"]
    {
        assert!(page.contains(line), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_search_that_is_refused_at_entry_is_counted() {
    let recorder = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    World::new().search(nca()).await.search(search(None)).await.unwrap_err();
    let page = recorder.handle().render();
    assert!(page.contains("alertstore_searches_total{outcome=\"rejected\"} 1\n"), "{page}");
}

#[tokio::test(start_paused = true)]
async fn each_query_of_a_batch_is_counted() {
    assert_counted(async |world| {
        let answers = world.search(nca()).await.search_batch(stream::iter([batch()])).await.unwrap();
        drop(answers.into_inner().try_collect::<Vec<_>>().await);
    })
    .await;
}
