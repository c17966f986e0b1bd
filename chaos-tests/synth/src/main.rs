//! `alert-synth`: synthetic alerts as newline-delimited JSON on standard output.

use std::io::{self, BufWriter, Write};

use alert_synth::{Generator, json::JsonWriter, known, lists};
use clap::Parser;

/// Prints synthetic alerts as newline-delimited JSON (the protobuf JSON mapping of alertstore.v1.Alert).
///
/// The same arguments produce the same output on any machine.
#[derive(Debug, Parser)]
#[command(name = "alert-synth", version)]
struct Arguments {
    /// Seed of the generated records.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of person alerts, including the fixed records of `--known`.
    #[arg(long, default_value_t = 0)]
    persons: u64,
    /// Number of object alerts, including the fixed records of `--known`.
    #[arg(long, default_value_t = 0)]
    objects: u64,
    /// Index of the first generated person and object, for generating a file in shards.
    #[arg(long, default_value_t = 0)]
    first: u64,
    /// Start with the fixed records that the demo searches for.
    #[arg(long)]
    known: bool,
    /// Print a sanctions list with this many entries instead, in the XML of the UK Sanctions List.
    #[arg(long, value_name = "ENTRIES", conflicts_with_all = ["persons", "objects", "known", "flight"])]
    list: Option<u64>,
    /// Print the list as FollowTheMoney entities instead.
    #[arg(long, requires = "list")]
    ftm: bool,
    /// Print a flight with this many passengers instead, in PAXLST. One in a hundred is on the list of the same seed.
    #[arg(long, value_name = "PASSENGERS", conflicts_with_all = ["persons", "objects", "known"])]
    flight: Option<u64>,
    /// Print the flight as CSV instead, with addresses and remarks, and with nobody from the list.
    #[arg(long, requires = "flight")]
    csv: bool,
}

fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    match write(&arguments, BufWriter::with_capacity(1 << 20, io::stdout().lock())) {
        // The reader has enough.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => Ok(written?),
    }
}

fn write(arguments: &Arguments, mut out: impl Write) -> io::Result<()> {
    let (generator, writer) = (Generator::new(arguments.seed), JsonWriter::new());
    if let Some(entries) = arguments.list {
        let write = if arguments.ftm { lists::write_entities } else { lists::write_list };
        write(&generator, arguments.first..arguments.first + entries, &mut out)?;
    }
    if let Some(passengers) = arguments.flight {
        let write = if arguments.csv { lists::write_table } else { lists::write_flight };
        write(&generator, passengers, &mut out)?;
    }
    let (mut persons, mut objects) = (arguments.persons, arguments.objects);
    if arguments.known {
        for record in known::records() {
            let count = if record.alert.identities.is_some() { &mut persons } else { &mut objects };
            *count = count.saturating_sub(1);
            writer.write(&record.alert, &mut out)?;
        }
    }
    for number in arguments.first..arguments.first + persons {
        writer.write(&generator.person(number), &mut out)?;
    }
    for number in arguments.first..arguments.first + objects {
        writer.write(&generator.object(number), &mut out)?;
    }
    out.flush()
}
