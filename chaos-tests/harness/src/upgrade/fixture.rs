//! A small store that a release wrote, with the answers that this release gave.
//!
//! The archive holds `log/`, `state/` and `audit/` of one node that was killed, a `backup/` of the same state, and
//! `expected.json`. From release 0.2.0 on, it also holds a `store/` with an encrypted backup and an audit archive, their
//! `identity`, a partner's `copy.sqlite`, and the `token.key` of its cursor. The keys protect nothing else. From
//! 0.3.0 on, the store also has a shipped log with one more alert, the state has a followed source with hits in both
//! directions, and `audit/` has a sealed file. From 0.4.0 on, the state has a verified submission, a barred node,
//! import runs and decisions about followed alerts, and `log/` has the history of the CAs in `trust/`. From 0.5.0 on,
//! `log/` has every command of feature version 5, and the shipped log ends with a comparison of state hashes. From
//! feature version 6 on, the state has travellers, read and unread notices, an open and a closed finding, and a
//! layout.

use std::{fs, path::Path, process::Command, time::Duration};

use alert_base::attachment::{hash_of, hash_text};
use alert_client::{AlertClient, NewAttachment, json, pb};
use alert_synth::known;
use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use super::access::BARRED_NODE;
use super::{Release, manager, succeed};
use crate::{
    audit_log,
    demo::open_agreement,
    process::{LocalCluster, NodeProcess, wait_until},
    traffic::create,
};

/// The directories of a node, in the order of [`NodeProcess::directories`].
pub const DIRECTORIES: [&str; 3] = ["log", "state", "audit"];
const PHOTO: &[u8] = b"not a real photo";
const SEALED_SEARCHES: u64 = 3500;
const SEALED_FILE_BYTES: usize = 1 << 20;
const HASH_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const AGREEMENT: &str = "agreement-fr";

/// The content of `expected.json`.
#[derive(Serialize, Deserialize)]
pub struct Expected {
    /// The receipt of a search, and the alert that it disclosed.
    pub receipt: String,
    pub disclosed: String,
    /// The release's `alertd --version`. It is empty before 0.3.0.
    #[serde(default)]
    pub written_by: String,
    /// The state hash at the last comparison in the shipped log, in hexadecimal. Fixtures before 0.5.0 lack it.
    #[serde(default)]
    pub shipped_hash: String,
    answers: Answers,
}

/// Questions, each with the answer that one build gave.
#[derive(Serialize, Deserialize)]
pub(super) struct Answers(Vec<(Question, Value)>);

/// A question to the store.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Question {
    Record(String),
    Versions(String),
    /// A `SearchRequest`. The answer is the id of the best candidate.
    Search(Value),
    Attachment {
        alert_id: String,
        content_hash: String,
    },
    Hit(String),
    Agreement(String),
    Sources,
    LiveSources,
    ExchangeRules,
    Copies(String),
    /// The answer is whether the hit has reached the alert's owner, and when.
    Delivery(String),

    Turns,
    MissingAlerts,
    DecisionReviews,
    Runs,
    Restrictions,
    ApprovalRule,
    AddedCallers,
    OfficerPolicy,
    MaxAges,
    Finding(String),
    /// The answer is whether an unverified officer may approve the alert.
    ClaimedApproval(String),
}

impl Question {
    /// An error is answered with its code.
    async fn ask(&self, cluster: &LocalCluster, node: &NodeProcess) -> anyhow::Result<Value> {
        // The membership in the fixture has addresses of another run.
        let client = |name| anyhow::Ok(cluster.client(name)?.at_node(node.client_address()?));
        let bureau = client("bureau")?.with_defaults(|defaults| defaults.purpose = "alert-management".to_owned());
        let answer = match self {
            Self::Record(id) => {
                let answer = bureau.get(pb::GetRequest { with_links: true, ..pb::GetRequest::new(id) }).await;
                answer.map(|answer| json::to_value(&pb::GetResponse { answer: None, ..answer }))
            }
            Self::Versions(id) => {
                let answer = bureau.history(pb::HistoryRequest { alert_id: id.clone(), ..Default::default() }).await;
                answer.map(|answer| answer.entries.iter().map(json::to_value).collect())
            }
            Self::Search(request) => {
                client("search")?.search(json::from_str(&request.to_string())?).await.map(|answer| {
                    answer
                        .sources
                        .into_iter()
                        .flat_map(|source| source.candidates)
                        .map(|best| best.alert_id)
                        .next()
                        .into()
                })
            }
            Self::Attachment { alert_id, content_hash } => {
                let (alert_id, content_hash) = (alert_id.clone(), content_hash.clone());
                let answer = bureau
                    .get_attachment(pb::GetAttachmentRequest { alert_id, content_hash, ..Default::default() })
                    .await;
                answer.map(|attachment| String::from_utf8_lossy(&attachment.content).into())
            }
            Self::Hit(id) => {
                let answer = bureau.hit(pb::GetHitRequest { hit_id: id.clone(), ..Default::default() }).await;
                answer.map(|answer| json::to_value(&pb::HitResponse { answer: None, ..answer }))
            }
            Self::Agreement(id) => {
                let request = pb::GetAgreementRequest { agreement_id: id.clone(), ..Default::default() };
                client("policy")?
                    .agreement(request)
                    .await
                    .map(|answer| json::to_value(&answer.agreement.unwrap_or_default()))
            }
            Self::Sources => {
                let answer = client("policy")?.sources(pb::ListSourcesRequest::default()).await;
                answer.map(|answer| {
                    json::to_value(&pb::ListSourcesResponse { sources: answer.sources, ..Default::default() })
                })
            }
            Self::ExchangeRules => {
                let answer = client("policy")?.exchange(pb::GetExchangeRequest::default()).await;
                answer.map(|answer| json::to_value(&answer.rules.unwrap_or_default()))
            }
            Self::Copies(id) => {
                let request = pb::ListCopiesRequest { agreement_id: id.clone(), ..Default::default() };
                client("policy")?
                    .copies(request)
                    .await
                    .map(|answer| json::to_value(&pb::CopiesResponse { answer: None, ..answer }))
            }
            Self::Delivery(id) => {
                let request = pb::GetHitDeliveriesRequest { hit_ids: vec![id.clone()], ..Default::default() };
                let answer = bureau.hit_deliveries(request).await;
                let stored =
                    |it: pb::HitDelivery| serde_json::json!([it.source, it.delivered_at.map(|at| at.to_string())]);
                answer.map(|answer| answer.deliveries.into_iter().map(stored).collect())
            }
            Self::Turns => bureau
                .inbox(Default::default())
                .await
                .map(|answer| answer.entries.iter().map(|it| serde_json::json!([it.turn, it.officer])).collect()),
            Self::MissingAlerts => bureau.comparisons(Default::default()).await.map(|answer| {
                let alerts = |it: &pb::Comparison| {
                    Value::from_iter(
                        it.differences.iter().filter(|it| it.hit_id.is_empty()).map(|it| it.alert_id.clone()),
                    )
                };
                answer.comparisons.iter().map(alerts).collect()
            }),
            Self::DecisionReviews => {
                let answer = bureau.decision_reviews(Default::default()).await;
                answer.map(|answer| json::to_value(&pb::DecisionReviews { answer: None, ..answer }))
            }
            Self::Runs => {
                let answer = bureau.runs(Default::default()).await;
                answer.map(|answer| json::to_value(&answer)["runs"].take())
            }
            Self::Restrictions => {
                let answer = bureau.restrictions(Default::default()).await;
                answer.map(|answer| json::to_value(&answer)["alerts"].take())
            }
            Self::ApprovalRule => bureau.approval_rule(Default::default()).await.map(|rule| rule.categories.into()),
            Self::AddedCallers => {
                let answer = client("operator")?.added_callers(Default::default()).await;
                answer.map(|answer| json::to_value(&answer)["callers"].take())
            }
            Self::OfficerPolicy => {
                let answer = client("operator")?.officer_policy(Default::default()).await;
                answer.map(|answer| json::to_value(&answer)["policy"].take())
            }
            Self::MaxAges => {
                let answer = client("operator")?.sites(Default::default()).await;
                // A restored node may be at a further site, which has no setting.
                answer.map(|answer| answer.sites.iter().map(|site| site.max_age_s).filter(|age| *age > 0).collect())
            }
            Self::Finding(id) => {
                let request = pb::ListFindingsRequest { finding_id: id.clone(), ..Default::default() };
                bureau.findings(request).await.map(|answer| json::to_value(&answer)["findings"].take())
            }
            Self::ClaimedApproval(id) => {
                let second = bureau.with_defaults(|defaults| defaults.officer_ref = "second-officer".into());
                match second.approve(pb::ApproveRequest { alert_id: id.clone(), ..Default::default() }).await {
                    Err(error) if error.to_string().contains("verified in the same way") => Ok(false.into()),
                    answer => answer.map(|_| true.into()),
                }
            }
            Self::LiveSources => {
                let request = pb::GetRulesRequest { kind: pb::RuleKind::LiveSources.into(), ..Default::default() };
                client("policy")?.rules(request).await.map(|answer| json::to_value(&answer.rules.unwrap_or_default()))
            }
        };
        match answer {
            Err(error) if error.is_not_found() => Ok(error.code.clone().into()),
            answer => answer.with_context(|| format!("{self:?}")),
        }
    }
}

impl Expected {
    /// Unpacks the fixture `file` into `directory`.
    pub fn unpack(file: &Path, directory: &Path) -> anyhow::Result<Self> {
        succeed(Command::new("tar").arg("--no-same-owner").arg("-xzf").arg(file).arg("-C").arg(directory).output()?)?;
        Ok(serde_json::from_slice(&fs::read(directory.join("expected.json"))?)?)
    }

    /// Checks that `node` gives every answer that the release gave. Returns how many there are.
    pub async fn check(&self, cluster: &LocalCluster, node: &NodeProcess) -> anyhow::Result<usize> {
        self.answers.check(cluster, node).await
    }
}

impl Answers {
    pub(super) async fn record(
        questions: Vec<Question>,
        cluster: &LocalCluster,
        node: &NodeProcess,
    ) -> anyhow::Result<Self> {
        let mut answers = Vec::new();
        for question in questions {
            let answer = question.ask(cluster, node).await?;
            answers.push((question, answer));
        }
        Ok(Self(answers))
    }

    /// Checks that `node` gives the same answers. Returns how many there are.
    pub(super) async fn check(&self, cluster: &LocalCluster, node: &NodeProcess) -> anyhow::Result<usize> {
        for (question, expected) in &self.0 {
            let mut answer = question.ask(cluster, node).await?;
            remove_derived_notices(&mut answer, expected);
            ensure!(answer == *expected, "{question:?} was answered with {answer}, and earlier with {expected}");
        }
        Ok(self.0.len())
    }
}

/// Release 0.5.0 gives only the text of a notice. A later build derives the field `notice` from that text.
fn remove_derived_notices(answer: &mut Value, expected: &Value) {
    let messages = answer.pointer_mut("/hit/conversation").and_then(Value::as_array_mut);
    for (position, message) in messages.into_iter().flatten().filter_map(Value::as_object_mut).enumerate() {
        let earlier = &expected["hit"]["conversation"][position];
        if earlier["sentBy"] == "alert store" && earlier["notice"].is_null() {
            message.remove("notice");
        }
    }
}

/// Fills a node of `release`, which is 0.3.0 or later, and writes its files to `file`.
pub async fn write(release: &Release, file: &Path) -> anyhow::Result<()> {
    let cluster = release.start(LocalCluster::builder().nodes(1).partners(&["FR", "DE"])).await?;
    let (node, place) = (cluster.node(1)?, tempfile::tempdir()?);
    let path = |name: &str| place.path().join(name).display().to_string();
    let alertctl = async |client, arguments: &[&str]| succeed(release.alertctl(&cluster, client, arguments).await?);
    let help = succeed(Command::new(release.program("alertd")).arg("--help").output()?)?;
    let is_0_4_0_or_later = help.contains("--officer-policy");
    // This goes first, because a restart empties the write-ahead logs.
    let approval = if is_0_4_0_or_later { Some(super::access::fill(&cluster).await?) } else { None };
    let (mut questions, receipt, disclosed) = fill(&cluster).await?;
    questions.extend(approval);
    questions.extend(fill_feature_version_2(&cluster).await?);
    questions.extend(fill_feature_version_3(&cluster).await?);
    let partner = release.start(LocalCluster::builder().nodes(1).home("DE").partners(&["GB"])).await?;
    questions.extend(super::exchange::fill(&cluster, &partner).await?);
    if is_0_4_0_or_later {
        questions.push(super::runs::fill(&cluster).await?);
        questions.extend(super::cases::fill(release, &cluster).await?);
        super::trust::fill(&cluster, &node, &place.path().join("trust")).await?;
        // This takes effect at the next start, which ships the log.
        node.configure(|config| config.storage.hash_check_interval_s = HASH_CHECK_INTERVAL.as_secs())?;
    }
    alertctl("partner-fr", &["copy", "--once", &path("copy.sqlite")]).await?;
    fs::copy(node.config()?.tls.token_key.context("the token key")?, path("token.key"))?;
    // A search may be up to a second stale.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let answers = Answers::record(questions, &cluster, &node).await?;
    let written_by = succeed(Command::new(release.program("alertd")).arg("--version").output()?)?.trim().to_owned();

    node.kill()?;
    for (name, directory) in DIRECTORIES.iter().zip(node.directories()?) {
        succeed(Command::new("cp").arg("-a").arg(directory).arg(place.path().join(name)).output()?)?;
    }

    audit_log::append(&node, SEALED_SEARCHES, SEALED_FILE_BYTES)?;
    let audit = node.config()?.storage.audit_directory;
    alertctl("auditor", &["audit", "seal", &audit.to_string_lossy()]).await?;
    succeed(Command::new("cp").arg("-aT").arg(&audit).arg(path("audit")).output()?)?;
    let recipient = alertctl("operator", &["backup", "keygen", &path("identity")]).await?;
    let (recipients, store) = ([recipient.trim()], path("store"));
    let backup = format!(
        "[backup]\nrecipients = {recipients:?}\naudit_recipients = {recipients:?}\naudit_store = {store:?}\nstore = {store:?}"
    );
    fs::write(node.config_path(), format!("{}\n{backup}\n", fs::read_to_string(node.config_path())?))?;
    node.start()?;
    node.wait_for_log("backup stored").await?;
    cluster.client("operator")?.admin().trigger_snapshot().await?;
    succeed(node.run_verb(&["backup".as_ref(), "--to".as_ref(), place.path().join("backup").as_os_str()])?)?;
    alertctl("operator", &["backup", "--to", &store]).await?;
    create(&manager(&cluster, "bureau")?, known::numbered("shipped", 7)).await?;
    let shipped_hash = if is_0_4_0_or_later { compared_hash(&cluster).await? } else { String::new() };
    // A stopping node uploads the rest of its logs.
    node.terminate(Duration::from_secs(60)).await?;
    let expected = Expected { receipt, disclosed, written_by, shipped_hash, answers };
    fs::write(place.path().join("expected.json"), serde_json::to_vec_pretty(&expected)?)?;
    // RocksDB's own text logs name this machine's paths.
    let tar = ["--exclude=LOG", "--exclude=LOG.old.*", "--owner=0", "--group=0", "--numeric-owner", "-czf"];
    succeed(Command::new("tar").args(tar).arg(file).arg("-C").arg(place.path()).arg(".").output()?).map(drop)
}

/// Returns the state hash once it has lasted long enough for the leader to compare it through the log.
async fn compared_hash(cluster: &LocalCluster) -> anyhow::Result<String> {
    wait_until("a state that does not change", Duration::from_secs(60), || async {
        let hash = cluster.status(1).await?.state_hash;
        tokio::time::sleep(3 * HASH_CHECK_INTERVAL).await;
        Ok((cluster.status(1).await?.state_hash == hash).then_some(hash))
    })
    .await
}

/// Writes data of every kind: some before a snapshot, and some that is only in the write-ahead logs. Returns the questions
/// about it, the receipt of a search, and the alert that this search found.
async fn fill(cluster: &LocalCluster) -> anyhow::Result<(Vec<Question>, String, String)> {
    let (bureau, searcher) = (manager(cluster, "bureau")?, cluster.client("search")?);
    let search = |query| Question::Search(json::to_value(&pb::SearchRequest::new(query)));
    let (mut questions, mut ids) = (vec![search(known::no_hit()), Question::Agreement(AGREEMENT.into())], Vec::new());
    let agreement = Some(open_agreement(AGREEMENT.into()));
    manager(cluster, "policy")?.put_agreement(pb::PutAgreementRequest { agreement, ..Default::default() }).await?;
    let numbered = (1..=6).map(|number| known::numbered("fixture", number));
    let numbered = numbered.filter_map(|alert| Some((alert_synth::query_for(&alert)?, alert)));
    for (query, mut alert) in numbered.chain(known::records().into_iter().map(|known| (known.query, known.alert))) {
        alert.core.get_or_insert_default().owner.get_or_insert_default().authority =
            Some(pb::Code::new("authority", "nca"));
        ids.push(create(&bureau, alert).await?.alert_id);
        questions.push(search(query));
    }
    cluster.client("operator")?.admin().trigger_snapshot().await?;

    questions.extend(change_alerts(&bureau, &ids).await?);

    let search_id = "01890000-0000-7000-8000-000000000001".to_owned();
    let context = Some(pb::CallContext { search_id: search_id.clone(), ..Default::default() });
    let found =
        searcher.search(pb::SearchRequest { context, ..pb::SearchRequest::new(known::stolen_van().query) }).await?;
    let van = found.sources.iter().flat_map(|source| &source.candidates).next().context("the van")?.alert_id.clone();
    let outcome = Some(pb::Code::new("hit-outcome", "not-the-subject"));
    let hit = Some(pb::Hit { alert_id: van.clone(), version_seen: 1, search_id, outcome, ..Default::default() });
    let hit = searcher.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.context("the hit")?;
    questions.push(Question::Hit(hit.id));
    questions.extend(ids.into_iter().map(Question::Record));
    Ok((questions, found.answer.unwrap_or_default().receipt, van))
}

/// Changes the first five alerts: one gets a photo, one is cancelled, one is erased, and two are linked.
pub(super) async fn change_alerts(bureau: &AlertClient, ids: &[String]) -> anyhow::Result<[Question; 2]> {
    let photo = attach_photo(bureau, &ids[0]).await?;
    let reason = Some(pb::Code::new("deletion-reason", "located"));
    bureau.cancel(pb::CancelRequest { alert_id: ids[1].clone(), reason, ..Default::default() }).await?;
    bureau
        .erase(pb::EraseRequest { alert_id: ids[2].clone(), ground: "court order".into(), ..Default::default() })
        .await?;
    let kind = Some(pb::Code::new("link-kind", "same-case"));
    bureau
        .link(pb::LinkRequest { alert_a: ids[3].clone(), alert_b: ids[4].clone(), kind, ..Default::default() })
        .await?;
    Ok([photo, Question::Versions(ids[0].clone())])
}

/// Writes a source record, a live source, and an ended agreement with a received source. Returns the questions about them.
async fn fill_feature_version_2(cluster: &LocalCluster) -> anyhow::Result<[Question; 3]> {
    let (bureau, policy) = (manager(cluster, "bureau")?, manager(cluster, "policy")?);
    let sync = Some(pb::SourceSync { entries: 3, ..Default::default() });
    // A maximum age of zero never makes it stale.
    let source =
        pb::PutSourceRequest { source: "UK".into(), sync, max_age: Some(Default::default()), ..Default::default() };
    bureau.put_source(source).await?;

    // No search of the fixture has this purpose, so the address is never called.
    let rules = r#"{"liveSources": {"sources": [{"name": "NL-LIVE", "party": "NL", "addresses": ["127.0.0.1:1"],
        "roles": ["search"], "purposes": ["police-check"], "legs": ["document"]}]}}"#;
    policy.put_rules(pb::PutRulesRequest { rules: Some(json::from_str(rules)?), ..Default::default() }).await?;

    let agreement_id = "agreement-be".to_owned();
    let (partner, received) =
        (Some(pb::Party::new("BE")), Some(pb::ReceivedData { sources: vec!["BE-ALERTS".into()] }));
    let agreement = Some(pb::Agreement { partner, received, ..open_agreement(agreement_id.clone()) });
    policy.put_agreement(pb::PutAgreementRequest { agreement, ..Default::default() }).await?;
    let end = pb::EndAgreementRequest { agreement_id: agreement_id.clone(), ..Default::default() };
    policy.end_agreement(end).await?;
    Ok([Question::Sources, Question::LiveSources, Question::Agreement(agreement_id)])
}

/// Writes exchange rules, an alert with purposes, and a hit that waits for a live source without certificates.
async fn fill_feature_version_3(cluster: &LocalCluster) -> anyhow::Result<[Question; 5]> {
    crate::states::change_rules(cluster, |rules| rules.hit_deadline = Duration::from_secs(3600).try_into().ok())
        .await?;
    let mut alert = alert_synth::plain::person(1, "PURPOSES".into());
    alert.core.get_or_insert_default().purposes.push(pb::Code::new("purpose", "immigration"));
    let search =
        Question::Search(json::to_value(&pb::SearchRequest::new(pb::Query::document(alert_synth::plain::passport(1)))));
    let id = create(&manager(cluster, "bureau")?, alert).await?.alert_id;
    let officer = cluster.client("search")?.with_defaults(|defaults| defaults.purpose = "police-check".into());
    let outcome = Some(pb::Code::new("hit-outcome", "not-the-subject"));
    let hit = Some(pb::Hit {
        alert_id: "NL-LIVE:R1".into(),
        version_seen: 1,
        search_id: id.clone(),
        outcome,
        ..Default::default()
    });
    let hit = officer.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.context("the hit")?;
    Ok([
        Question::ExchangeRules,
        Question::Copies(AGREEMENT.into()),
        Question::Record(id),
        search,
        Question::Hit(hit.id),
    ])
}

/// Updates an alert with a photo, and uploads that.
pub(super) async fn attach_photo(bureau: &AlertClient, alert_id: &str) -> anyhow::Result<Question> {
    let reference = pb::AttachmentReference {
        content_hash: hash_text(&hash_of(PHOTO)),
        size_bytes: PHOTO.len() as u64,
        kind: Some(pb::Code::new("attachment-kind", "photo")),
        media_type: "image/jpeg".into(),
        ..Default::default()
    };
    let record = bureau.get(pb::GetRequest::new(alert_id)).await?.record;
    let attachments = Some(pb::AttachmentSection { attachments: vec![reference.clone()] });
    let alert = record.and_then(|record| record.alert).map(|alert| pb::Alert { attachments, ..alert });
    bureau.update(pb::UpdateRequest { alert, expected_version: 1, context: None }).await?;
    let question = Question::Attachment { alert_id: alert_id.into(), content_hash: reference.content_hash.clone() };
    bureau
        .put_attachment(NewAttachment { context: None, alert_id: alert_id.into(), reference, content: PHOTO.into() })
        .await?;
    Ok(question)
}
