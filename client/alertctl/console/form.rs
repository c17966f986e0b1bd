//! Reads submitted forms within their limits.

use std::collections::HashMap;

use alert_client::{Bytes, pb};
use http_body_util::{BodyExt, Limited};
use hyper::{HeaderMap, StatusCode, body::Incoming, header};
use tokio::time::timeout;

use super::limits::{BODY_TIMEOUT, FORM_BYTES_MAX, UPLOAD_BYTES_MAX, UPLOAD_FILES_MAX};

/// The fields of [`Form::context`].
pub const CONTEXT_FIELDS: [&str; 3] = ["purpose", "case", "justification"];

/// The name of a field, and what the user must correct.
pub type FieldError = (&'static str, String);

/// The values of a form, and the errors found in them.
#[derive(Default)]
pub struct Form {
    fields: HashMap<String, String>,
    /// Name and content of each uploaded file.
    pub files: Vec<(String, Bytes)>,
    /// The content of the upload `layout`.
    pub layout: Option<Bytes>,
    pub errors: Vec<FieldError>,
}

/// A body that could not be read.
pub struct Unreadable(pub StatusCode, pub String);

impl Form {
    pub async fn read(headers: &HeaderMap, mut body: Incoming) -> Result<Self, Unreadable> {
        let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let boundary = multer::parse_boundary(content_type).ok();
        let bytes_max = if boundary.is_some() { UPLOAD_BYTES_MAX } else { FORM_BYTES_MAX };
        let bytes = match timeout(BODY_TIMEOUT, Limited::new(&mut body, bytes_max).collect()).await {
            Ok(Ok(collected)) => collected.to_bytes(),
            Ok(Err(_)) => {
                // A browser shows the response only after it has sent the whole request.
                let discard = async { while let Some(Ok(_)) = body.frame().await {} };
                timeout(BODY_TIMEOUT, discard).await.ok();
                let reason = format!("The request is larger than {} MiB, or was cut short.", bytes_max >> 20);
                return Err(Unreadable(StatusCode::PAYLOAD_TOO_LARGE, reason));
            }
            Err(_) => return Err(Unreadable(StatusCode::REQUEST_TIMEOUT, "The request arrived too slowly.".into())),
        };
        let Some(boundary) = boundary else { return Ok(Self::from_urlencoded(&bytes)) };
        match Self::from_multipart(bytes, boundary).await {
            Ok(form) if form.files.len() <= UPLOAD_FILES_MAX => Ok(form),
            Ok(_) => {
                Err(Unreadable(StatusCode::PAYLOAD_TOO_LARGE, format!("Upload at most {UPLOAD_FILES_MAX} files.")))
            }
            Err(error) => Err(Unreadable(StatusCode::BAD_REQUEST, format!("The upload is malformed: {error}."))),
        }
    }

    pub fn from_urlencoded(bytes: &[u8]) -> Self {
        Self { fields: form_urlencoded::parse(bytes).into_owned().collect(), ..Self::default() }
    }

    async fn from_multipart(bytes: Bytes, boundary: String) -> multer::Result<Self> {
        let mut parts = multer::Multipart::new(futures::stream::iter([Ok::<_, multer::Error>(bytes)]), boundary);
        let mut form = Self::default();
        while let Some(part) = parts.next_field().await? {
            let name = part.name().unwrap_or_default().to_owned();
            match part.file_name().map(str::to_owned) {
                // A file input without a selection.
                Some(file) if file.is_empty() => {}
                Some(_) if name == "layout" => form.layout = Some(part.bytes().await?),
                Some(file) => form.files.push((file, part.bytes().await?)),
                None => drop(form.fields.insert(name, part.text().await?)),
            }
        }
        Ok(form)
    }

    /// The trimmed value of a field; empty if it is absent.
    pub fn get(&self, name: &str) -> &str {
        self.fields.get(name).map_or("", |value| value.trim())
    }

    /// The value of a field with plain line feeds; browsers send CRLF.
    pub fn text(&self, name: &str) -> String {
        self.get(name).replace("\r\n", "\n")
    }

    pub fn given(&self, name: &str) -> Option<String> {
        Some(self.text(name)).filter(|value| !value.is_empty())
    }

    pub fn set(&mut self, name: &str, value: impl Into<String>) {
        self.fields.insert(name.to_owned(), value.into());
    }

    /// Parses a field if it is given, and records an error if that fails.
    pub fn parse<T>(&mut self, name: &'static str, label: &str, parse: fn(&str) -> Result<T, String>) -> Option<T> {
        parse(&self.given(name)?).map_err(|error| self.errors.push((name, format!("{label}: {error}")))).ok()
    }

    /// The reasons that the user gave for a call. The client fills in the rest from its configuration.
    pub fn context(&self) -> pb::CallContext {
        let [purpose, case_ref, justification] = CONTEXT_FIELDS.map(|name| self.text(name));
        let purpose = (!purpose.is_empty()).then(|| pb::Code::new("purpose", purpose));
        pb::CallContext { purpose, case_ref, justification, ..Default::default() }
    }
}
