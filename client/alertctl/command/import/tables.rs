//! The options of `import` for CSV and workbooks.

use alert_base::time::civil_date;
use alert_formats::alerts::{Column, Options};
use clap::Args;

use crate::{App, exit::Failure};

#[derive(Args)]
#[command(next_help_heading = "CSV and Excel")]
pub struct Tables {
    /// A value for rows in which the column is empty or absent, such as Category=missing; may be repeated.
    #[arg(long = "set", value_name = "COLUMN=VALUE", value_parser = default)]
    defaults: Vec<(Column, String)>,
    /// The column that one of the file's headers stands for, such as Nom=Surname; may be repeated.
    #[arg(long = "column", value_name = "HEADER=COLUMN", value_parser = renamed)]
    renamed: Vec<(String, Column)>,
    /// A column to leave out, by its header or as "column C"; may be repeated.
    #[arg(long = "ignore-column", value_name = "HEADER")]
    ignored: Vec<String>,
    /// Read only this sheet; may be repeated. Default: every sheet.
    #[arg(long = "sheet", value_name = "NAME")]
    sheets: Vec<String>,
    /// A file that describes the sender's form: sheets, header row, columns and key.
    #[arg(long, value_name = "FILE", value_parser = crate::input::layout)]
    pub layout: Option<alert_formats::Layout>,
}

fn default(text: &str) -> Result<(Column, String), String> {
    let (column, value) = text.split_once('=').ok_or("expected COLUMN=VALUE, such as Category=missing")?;
    Ok((column.parse()?, value.trim().to_owned()))
}

fn renamed(text: &str) -> Result<(String, Column), String> {
    let (header, column) = text.rsplit_once('=').ok_or("expected HEADER=COLUMN, such as Nom=Surname")?;
    Ok((header.to_owned(), column.parse()?))
}

impl Tables {
    pub async fn options(self, app: &App) -> Result<Options, Failure> {
        let Self { defaults, renamed, ignored, sheets, layout, .. } = self;
        let defaults = [layout.unwrap_or_default().defaults(), defaults].concat();
        let today = civil_date(jiff::Timestamp::now().as_millisecond().try_into().unwrap_or_default());
        let caller = app.identity().await?;
        let owner = Some((caller.country, caller.authority));
        Ok(Options { defaults, renamed, ignored, sheets, owner, today })
    }
}
