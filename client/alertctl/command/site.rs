//! `alertctl site`.

use alert_client::{pb, present};
use clap::{Args, Subcommand};
use jiff::SignedDuration;

use super::{drain, sources::max_age};
use crate::{
    App,
    exit::{Exit, Failure},
    output::table,
};

/// Arguments of `site`.
#[derive(Args)]
pub struct Site {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Show each site's members and settings, and the searches that could not be checked again.
    List,
    /// Let a site answer searches from older data, for national callers that ask for it.
    MaxAge {
        /// The site's name.
        site: String,
        /// For example 30m, at most 24h, or "off".
        #[arg(value_parser = age_s)]
        age: u32,
    },
    /// The same as 'cluster drain', for a site.
    Drain {
        /// The site's name.
        site: String,
        #[command(flatten)]
        terms: drain::Terms,
    },
    /// The same as 'cluster undrain', for a site.
    Undrain {
        /// The site's name.
        site: String,
    },
}

/// The age in whole seconds; 0 for "off".
pub fn age_s(text: &str) -> Result<u32, String> {
    if text.eq_ignore_ascii_case("off") {
        return Ok(0);
    }
    let age_s = max_age(text).ok().and_then(|age| u32::try_from(age.seconds).ok());
    let is_valid = |age_s: &u32| (1..=alert_proto::OlderData::AGE_MAX.as_secs()).contains(&u64::from(*age_s));
    age_s.filter(is_valid).ok_or_else(|| "give an age from 1s to 24h, such as 30m, or 'off'".into())
}

fn age_text(age_s: u32) -> String {
    if age_s == 0 { "off".into() } else { format!("{:#}", SignedDuration::from_secs(age_s.into())) }
}

pub async fn run(app: &App, arguments: Site) -> Result<Exit, Failure> {
    let target = |site| pb::DrainSiteRequest { site, ..Default::default() };
    let mut exit = Exit::Ok;
    let sites = match arguments.verb {
        Verb::List => app.client.sites(Default::default()).await?,
        Verb::MaxAge { site, age: max_age_s } => {
            if max_age_s > 0 {
                app.confirm(&format!(
                    "When {site} is cut off, it may then report \"no hit\" from data that is up to {} old, and show alerts \
                     that have been withdrawn since. This applies only to national callers that ask for it.",
                    age_text(max_age_s)
                ))?;
            }
            app.client.put_max_age(pb::PutMaxAgeRequest { site, max_age_s, context: None }).await?
        }
        Verb::Drain { site, terms } => {
            let sites;
            (sites, exit) = drain::begin(app, target(site), terms).await?;
            sites
        }
        Verb::Undrain { site } => drain::end(app, target(site)).await?,
    };
    app.output.message(&sites, text)?;
    Ok(exit)
}

fn text(sites: &pb::Sites) -> String {
    let site = |it: &pb::Site| {
        let leads = if it.drained {
            "drained"
        } else if it.voters.is_empty() {
            "no"
        } else {
            "yes"
        };
        [it.name.clone(), it.voters.join(", "), it.read_replicas.join(", "), age_text(it.max_age_s), leads.into()]
    };
    let text = table(["SITE", "VOTERS", "READ REPLICAS", "MAX AGE", "MAY LEAD"], sites.sites.iter().map(site));
    if sites.unchecked.is_empty() {
        return text;
    }
    let report = |it: &pb::UncheckedSearches| {
        let [from, until] = [&it.from, &it.until].map(|time| time.as_ref().map_or("unknown".into(), present::time));
        let searches = if it.searches == 0 { "unknown".into() } else { it.searches.to_string() };
        [it.node.clone(), from, until, searches, it.finding_id.clone(), it.reason.clone()]
    };
    let reports = table(["NODE", "FROM", "UNTIL", "SEARCHES", "FINDING", "REASON"], sites.unchecked.iter().map(report));
    format!("{text}\n\nSearches of older data that could not be fully checked again:\n{reports}")
}
