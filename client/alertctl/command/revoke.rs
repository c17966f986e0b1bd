//! `alertctl cluster revoke` and `revocations`.

use std::path::PathBuf;

use alert_cluster_config::identity::{Issued, normal_serial};
use alert_proto::v1 as pb;
use clap::Args;

use super::rollout;
use crate::{
    App,
    exit::{Exit, Failure},
    input, limits,
    output::table,
};

/// Arguments of `cluster revoke`.
#[derive(Args)]
pub struct Revoke {
    /// The certificate, in PEM or DER form.
    #[arg(required_unless_present = "serial", conflicts_with = "serial")]
    file: Option<PathBuf>,
    /// Its hexadecimal serial number, as in the audit log. This revokes that number of every CA.
    #[arg(long, value_parser = |text: &str| normal_serial(text).ok_or("must be hexadecimal"))]
    serial: Option<String>,
    /// Admit the certificate again.
    #[arg(long)]
    undo: bool,
}

pub async fn run(app: &App, Revoke { file, serial, undo }: Revoke) -> Result<Exit, Failure> {
    let (Issued { serial, issuer }, holder) = match file {
        Some(file) => Issued::read(&input::bytes(&file, limits::SETTINGS_BYTES_MAX)?)
            .map_err(|why| Failure::usage(format!("{} {why}", file.display())))?,
        None => (
            Issued { serial: serial.unwrap_or_default(), issuer: Vec::new() },
            "of any client or node, but not of a CA".into(),
        ),
    };
    let nodes = app.client.admin().topology().await?.nodes;
    app.confirm(&format!(
        "Every node will {} certificate {serial} ({holder}).",
        if undo { "admit" } else { "refuse" }
    ))?;
    let certificate = pb::RevokedCertificate { serial: serial.clone(), issuer };
    let request = pb::RevokeCertificateRequest { certificate: Some(certificate.clone()), undo, context: None };
    let of_serial =
        |list: pb::RevokedCertificates| Vec::from_iter(list.certificates.into_iter().filter(|it| it.serial == serial));
    let wanted = of_serial(app.client.revoke_certificate(request).await?);
    if undo && wanted.iter().any(|it| it.issuer.is_empty()) {
        return Err(Failure::failed(format!("it is still revoked by its number; undo that with --serial {serial}")));
    }
    let is_in_force = async |client: &alert_client::AlertClient| {
        client.revocations(Default::default()).await.is_ok_and(|list| of_serial(list) == wanted)
    };
    let late = rollout::late_nodes(app, &nodes, is_in_force).await;
    app.output.value(&serde_json::json!({ "serial": serial, "revoked": !undo, "unconfirmed": late }), || {
        format!(
            "certificate {serial} ({holder}) is {} on {} of {} nodes",
            if undo { "off the list" } else { "revoked" },
            nodes.len() - late.len(),
            nodes.len()
        )
    })?;
    Ok(rollout::report(&late))
}

/// The leader's list, unless `--node` is given.
pub async fn list(app: &App) -> Result<Exit, Failure> {
    let status = super::cluster::leader_status(app).await?;
    let node = status
        .members
        .iter()
        .find(|member| member.node_id == status.node_id)
        .filter(|_| app.client.defaults().only_node.is_none());
    let client = node.map_or(app.client.clone(), |node| app.client.at_node(&node.client_address));
    app.output.message(&client.revocations(Default::default()).await?, |list| {
        let row = |it: &pb::RevokedCertificate| {
            [it.serial.clone(), if it.issuer.is_empty() { "every CA" } else { "one CA" }.into()]
        };
        table(["SERIAL", "OF"], list.certificates.iter().map(row))
    })?;
    Ok(Exit::Ok)
}
