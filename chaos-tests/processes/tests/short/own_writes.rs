//! A client finds what it has just written, whichever node answers.

use alert_client::typed::Verdict;
use alert_synth::{known, query_for};

use crate::stage::{bureau, three};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_search_right_after_a_write_finds_it() {
    let cluster = three().start().await.unwrap();
    let client = bureau(&cluster);
    for number in 0..200 {
        let alert = known::numbered("own-writes", number);
        let query = query_for(&alert).unwrap();
        client.create_alert(alert).await.unwrap();
        assert_ne!(client.check(query).await.unwrap().verdict(), Verdict::Clear, "alert {number}");
    }
}
