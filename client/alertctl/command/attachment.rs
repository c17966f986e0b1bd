//! `alertctl attachment`: an alert's photos and documents.

use std::path::{Path, PathBuf};

use alert_base::attachment::{hash_of, hash_text};
use alert_client::{NewAttachment, pb};
use clap::{Args, Subcommand};

use crate::{
    App,
    exit::{Exit, Failure},
    files::private,
    input,
    output::facts,
};

/// Arguments of `attachment`.
#[derive(Args)]
pub struct Attachment {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Print a file's attachment reference, as JSON for an alert's "attachments" section.
    Reference {
        /// The file.
        file: PathBuf,
        /// A value of the code list "attachment-kind".
        #[arg(long)]
        kind: String,
        /// The media type, for example image/jpeg.
        #[arg(long)]
        media_type: String,
        /// A free-text description.
        #[arg(long, default_value = "", hide_default_value = true)]
        description: String,
    },
    /// Upload the content of an attachment that the alert references.
    Put {
        /// The alert's id.
        id: String,
        /// The file.
        file: PathBuf,
    },
    /// Fetch the content of one attachment.
    Get {
        /// The alert's id.
        id: String,
        /// The attachment's hash, as shown by `alertctl get`.
        content_hash: String,
        /// The output file, which must not exist.
        #[arg(long)]
        to: PathBuf,
    },
}

fn read(file: &Path) -> Result<Vec<u8>, Failure> {
    input::bytes(file, alert_client::limits::ATTACHMENT_BYTES_MAX)
}

/// The part of a reference that follows from the content.
fn named(content: &[u8]) -> pb::AttachmentReference {
    let content_hash = hash_text(&hash_of(content));
    pb::AttachmentReference { content_hash, size_bytes: content.len() as u64, ..Default::default() }
}

/// Works on files alone, which needs no cluster; `None` for all else.
pub fn offline(attachment: &Attachment, output: &crate::Output) -> Option<Result<Exit, Failure>> {
    let Verb::Reference { file, kind, media_type, description } = &attachment.verb else { return None };
    Some(read(file).and_then(|content| {
        let reference = pb::AttachmentReference {
            kind: Some(pb::Code::new("attachment-kind", kind)),
            media_type: media_type.clone(),
            description: description.clone(),
            ..named(&content)
        };
        // A piece of a record: JSON is what a person pastes, too.
        output.text(&alert_client::json::to_string_pretty(&reference))?;
        Ok(Exit::Ok)
    }))
}

pub async fn run(app: &App, attachment: Attachment) -> Result<Exit, Failure> {
    match attachment.verb {
        Verb::Reference { .. } => Err(Failure::usage("internal error: 'attachment reference' must run offline")),
        Verb::Put { id, file } => {
            let content = read(&file)?;
            let reference = named(&content);
            let attachment =
                NewAttachment { alert_id: id, reference, content: content.into(), ..NewAttachment::default() };
            let answer = app.client.put_attachment(attachment).await?;
            app.output.message(&answer, |answer| shown(&answer.reference.clone().unwrap_or_default()))?;
            Ok(Exit::Ok)
        }
        Verb::Get { id, content_hash, to } => {
            let request = pb::GetAttachmentRequest { alert_id: id, content_hash, ..Default::default() };
            let attachment = app.client.get_attachment(request).await?;
            let wrong = |error: std::io::Error| Failure::failed(format!("{}: {error}", to.display()));
            let mut file = private().create_new(true).open(&to).map_err(wrong)?;
            std::io::Write::write_all(&mut file, &attachment.content).map_err(wrong)?;
            app.output.message(&attachment.reference, shown)?;
            Ok(Exit::Ok)
        }
    }
}

fn shown(reference: &pb::AttachmentReference) -> String {
    facts([
        ("attachment", reference.content_hash.clone()),
        ("kind", reference.kind.clone().unwrap_or_default().value),
        ("media type", reference.media_type.clone()),
        ("bytes", reference.size_bytes.to_string()),
        ("description", reference.description.clone()),
    ])
}
