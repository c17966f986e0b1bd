//! The caller's own identity. The nodes' rules decide it, so it is asked of a node.

use alert_client::pb;

use crate::{
    App,
    exit::{Exit, Failure},
    output::facts,
};

impl App {
    pub async fn identity(&self) -> Result<pb::CallerIdentity, Failure> {
        Ok(self.client.who_am_i(Default::default()).await?)
    }
}

/// `alertctl whoami`.
pub async fn run(app: &App) -> Result<Exit, Failure> {
    app.output.message(&app.identity().await?, |it| {
        let pb::CallerIdentity { country, authority, system, role, certificate_serial, .. } = it.clone();
        facts([
            ("country", country),
            ("authority", authority),
            ("system", system),
            ("role", role),
            ("certificate", certificate_serial),
        ])
    })?;
    Ok(Exit::Ok)
}
