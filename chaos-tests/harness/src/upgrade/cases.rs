//! The part of a fixture that needs feature version 5: notices on hits, a restriction of an erased alert, a draft
//! change under the two-officer rule, an added caller, a stored officer policy, a site's maximum age, an acknowledged
//! warning and an accepted audit gap. With the modules that it calls, it causes every command of that feature version.

use alert_client::pb;
use alert_synth::plain;
use anyhow::Context;

use super::{Release, decisions, fixture::Question, manager, notices, sign_in, sites};
use crate::{process::LocalCluster, traffic::create};

/// No other alert of the fixture has it, so the rule hinders no test.
const CATEGORY: &str = "judicial-procedure";
const OFFICER_POLICY: &str = "rules = [{ callers = 'GB/met/*', roles = ['search'], officer = 'certificate' }]";

/// Returns the questions about them, and none before feature version 5.
pub(super) async fn fill(release: &Release, cluster: &LocalCluster) -> anyhow::Result<Vec<Question>> {
    let feature_version = cluster.client("operator")?.admin().versions().await?.feature_version;
    if feature_version < 5 {
        return Ok(Vec::new());
    }
    let (bureau, officer) = (manager(cluster, "bureau")?, cluster.client("search")?);
    let mut questions = vec![Question::Restrictions, Question::ApprovalRule];
    questions.extend(decisions::fill(release, cluster).await?);
    for (number, is_erased) in [(120, false), (121, true)] {
        let alert_id = create(&bureau, plain::person(number, format!("CASE-{number}"))).await?.alert_id;
        let hit = Some(pb::Hit {
            alert_id: alert_id.clone(),
            version_seen: 1,
            search_id: alert_id.clone(),
            outcome: Some(pb::Code::new("hit-outcome", "not-possible")),
            reason_not_possible: "the subject had left".into(),
            ..Default::default()
        });
        let hit = officer.report_hit(pb::ReportHitRequest { hit, context: None }).await?.hit.context("the hit")?;
        decisions::block(&bureau, alert_id.clone()).await?;
        if is_erased {
            bureau.erase(pb::EraseRequest { alert_id, ground: "court order".into(), context: None }).await?;
        } else {
            // The notice of an erased alert is kept only for a month.
            questions.push(Question::Hit(hit.id));
        }
    }

    if feature_version >= 6 {
        questions.extend(notices::fill(cluster).await?);
    }

    let mut alert = plain::person(122, "CASE-122".into());
    alert.core.get_or_insert_default().category = Some(pb::Code::new("category", CATEGORY));
    alert.id = create(&bureau, alert.clone()).await?.alert_id;
    let rule = pb::PutApprovalRuleRequest { context: None, categories: vec![CATEGORY.into()] };
    manager(cluster, "policy")?.put_approval_rule(rule).await?;
    alert.identities = plain::person(123, String::new()).identities;
    let draft = pb::DraftChangeRequest { context: None, alert: Some(alert), expected_version: 1 };
    questions.push(Question::Record(bureau.draft_change(draft).await?.alert_id));

    let policy = manager(cluster, "policy")?;
    let site = policy.sites(Default::default()).await?.sites.pop().context("the node's site")?.name;
    policy.put_max_age(pb::PutMaxAgeRequest { context: None, site, max_age_s: 600 }).await?;
    questions.extend(sites::fill(release, cluster, feature_version >= 6).await?);
    questions.push(Question::MaxAges);
    accept_risks(cluster).await?;
    sign_in::fill(cluster).await?;

    let (name, role, authority) = ("fixture-desk".into(), "search".into(), "met".into());
    let caller = Some(pb::AddedCaller { name, role, authority, ..Default::default() });
    let (operator, edit) = (cluster.client("operator")?, Some(pb::CallerEdit { caller, ..Default::default() }));
    operator.put_caller(pb::PutCallerRequest { edit, ..Default::default() }).await?;
    let policy = Some(pb::OfficerPolicy { text: OFFICER_POLICY.into(), ..Default::default() });
    operator.put_officer_policy(pb::PutOfficerPolicyRequest { policy, ..Default::default() }).await?;
    questions.extend([Question::AddedCallers, Question::OfficerPolicy]);
    Ok(questions)
}

/// Acknowledges a warning, and accepts a gap in the audit log of the barred node.
async fn accept_risks(cluster: &LocalCluster) -> anyhow::Result<()> {
    let (check, texts, reason) = ("drain".into(), vec!["the port is out of leadership".into()], "planned work".into());
    let warnings = pb::AcknowledgeWarningsRequest { context: None, check, texts, days: 1, reason };
    cluster.client("operator")?.acknowledge_warnings(warnings).await?;

    let gap = Some(pb::AuditGap {
        node_id: super::access::BARRED_NODE,
        reason: "the files with records 1 to 4 were deleted or moved to an archive".into(),
        first_sequence: 1,
        last_sequence: 4,
        ..Default::default()
    });
    let context = Some(pb::CallContext { justification: "the disk was destroyed".into(), ..Default::default() });
    cluster
        .client("auditor")?
        .accept_audit_gap(pb::AcceptAuditGapRequest { context, gap, has_read_archive: true })
        .await?;
    Ok(())
}
