//! Runs the first example of the README.

use alert_harness::process::LocalCluster;

use crate::{
    desk::Desk,
    pages::{blocks, run},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_readme_shows_a_real_search() {
    let cluster = LocalCluster::builder().nodes(1).start().await.unwrap();
    let script = format!("ln -s \"$EXAMPLES/..\" client{}", blocks("README.md", "sh")[0]);
    run(&Desk::new(&cluster), &script, &blocks("README.md", "text")[0]);
}
