//! A border gate, written as a service outside this workspace. `.ci/outsider-test` builds it.
//!
//! Usage: `gate CLIENT_CONFIG PASSPORT_NUMBER`

use std::{env, error::Error};

use alert_client::{AlertClient, ClientConfig, Config, pb, present};

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let (config, number) = env::args().nth(1).zip(env::args().nth(2)).ok_or("give a configuration and a number")?;
    let client = AlertClient::builder().config(&ClientConfig::load(config.as_ref())?).build()?;
    let response = client.search(pb::SearchRequest::new(pb::Query::document(number))).await?;
    print!("{}", present::search(&response));
    Ok(())
}
