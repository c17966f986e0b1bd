//! `alertd`: one node of the alert store.

use std::path::PathBuf;

use alert_cluster_config::build_info;
use alert_node::command;
use alert_runtime::ops::{finish_logging, signals};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand, error::ErrorKind};

/// A search makes hundreds of small pieces of memory and frees them on another thread: jemalloc is a tenth faster at that.
/// RocksDB keeps the C library's, for jemalloc in its place hangs where that library's clock is a wrapped one.
/// Development builds do without it, so that `.ci/cargo` need not compile it.
#[cfg(not(debug_assertions))]
#[global_allocator]
static MEMORY: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// Runs before `main` and before the initialisers of shared libraries, with the GNU C library.
#[allow(unsafe_code, reason = "the loader calls the functions in this section")]
#[used]
#[unsafe(link_section = ".preinit_array")]
static BLOCK_SIGNALS: extern "C" fn() = signals::block;

/// One node of the alert store. Shuts down gracefully on SIGTERM and reloads its certificates when they change.
#[derive(Parser)]
#[command(name = "alertd", version = build_info::version_and_commit())]
struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
    /// The node's configuration (TOML). `alert-config sample node` prints a sample. A variable
    /// ALERTD__SECTION__KEY overrides a setting. Beside NAME.toml, a file NAME.options may list options.
    #[arg(long, global = true, env = "ALERTD_CONFIG")]
    config: Option<PathBuf>,
    /// Validate the configuration, report any errors, and exit.
    #[arg(long)]
    check: bool,
    #[command(flatten)]
    options: alert_node::server::StartOptions,
}

#[derive(Subcommand)]
enum Verb {
    /// Initialise the cluster with this running node. Run it once, on the first node; repeating it changes nothing.
    Init,
    /// Make this stopped node the only member of its cluster, after the quorum is lost for good. Says what may be lost,
    /// and asks first.
    Recover {
        /// Do not ask for confirmation.
        #[arg(long)]
        yes: bool,
        #[command(flatten)]
        overrides: command::recover::Overrides,
    },
    /// Copy everything that this stopped node holds to a directory. A running node gives its latest snapshot, so use
    /// 'alertctl cluster snapshot' first.
    Backup {
        /// The backup directory. It must not exist yet, and should be on another disk.
        #[arg(long, value_name = "PATH")]
        to: PathBuf,
        /// Write only the erasure list, as one small file.
        #[arg(long)]
        erasures_only: bool,
    },
    /// Create a new single-node cluster from a backup, after all nodes are lost. The node needs empty directories. It
    /// may have an old node's configuration.
    Restore(command::restore::Restore),
    /// Test a restore: restore the newest backup and log of a store, check the result, report the time, and delete it.
    /// It needs no configuration, and runs on any machine.
    Rehearse(command::rehearse::Rehearse),
}

/// Makes glibc return RocksDB's large buffers to the kernel. By default it raises this threshold at the first `free`,
/// and each of its arenas then keeps its own peak.
#[allow(unsafe_code, reason = "there is no safe wrapper")]
fn pin_mmap_threshold() {
    // SAFETY: `mallopt` has no preconditions.
    #[cfg(all(target_env = "gnu", not(debug_assertions)))]
    unsafe {
        libc::mallopt(libc::M_MMAP_THRESHOLD, 256 << 10);
    }
}

/// The command line overrides the options file, which overrides the variables.
fn parse() -> Arguments {
    let (given, mut command) = (Arguments::parse(), Arguments::command().args_override_self(true));
    let Some(config) = &given.config else { return given };
    let stored = command::options_file::read(config).unwrap_or_else(|it| command.error(ErrorKind::Io, it).exit());
    let mut words = Vec::from_iter(std::env::args_os());
    words.splice(1..1, stored.into_iter().map(Into::into));
    command.try_get_matches_from(words).and_then(|it| Arguments::from_arg_matches(&it)).unwrap_or_else(|error| {
        eprintln!("alertd: the options file beside {} is invalid", config.display());
        error.exit()
    })
}

fn main() {
    signals::block();
    pin_mmap_threshold();
    alert_cluster_config::record_commit!();
    alert_cluster_config::manual::write_if_asked::<Arguments>("alertd");
    let arguments = parse();
    if arguments.verb.is_none() && !arguments.check {
        signals::prepare_node();
    } else {
        signals::unblock();
    }
    let code = match run(arguments) {
        Ok(said) => {
            said.iter().for_each(|sentence| println!("{sentence}"));
            finish_logging(None);
            libc::EXIT_SUCCESS
        }
        Err(sentence) => {
            finish_logging(Some(&format!("alertd: {sentence}")));
            libc::EXIT_FAILURE
        }
    };
    // SAFETY: `_exit` has no preconditions.
    #[allow(
        unsafe_code,
        reason = "`exit` destroys RocksDB's globals, which the thread of an abandoned job may still use"
    )]
    unsafe {
        libc::_exit(code)
    }
}

/// Returns the text to print.
fn run(arguments: Arguments) -> Result<Option<String>, String> {
    let load = || {
        let from_variables = || command::serve::environment().has_settings().then(|| "/dev/null".into());
        let Some(path) = arguments.config.clone().or_else(from_variables) else {
            // A required argument cannot also be one that may stand after the verb.
            Arguments::command()
                .error(ErrorKind::MissingRequiredArgument, "the argument '--config <CONFIG>' is missing")
                .exit()
        };
        arguments.options.check_mounts()?;
        command::serve::load(&path).map(|config| (config, path)).map_err(|it| it.to_string())
    };
    match &arguments.verb {
        _ if arguments.check => {
            let (config, path) = load()?;
            command::serve::check(&config, &arguments.options)?;
            Ok(Some(format!("{}: the configuration is valid", path.display())))
        }
        Some(Verb::Init) => command::init::init(&load()?.0).map(Some),
        Some(Verb::Recover { yes, overrides }) => command::recover::recover(&load()?.0, *yes, overrides).map(Some),
        Some(Verb::Backup { to, erasures_only }) => command::backup::back_up(&load()?.0, to, *erasures_only).map(Some),
        Some(Verb::Restore(restore)) => restore.run(&load()?.0).map(Some),
        Some(Verb::Rehearse(rehearse)) => rehearse.run().map(Some),
        None => load().and_then(|(config, path)| command::serve::run(config, &path, &arguments.options)).map(|()| None),
    }
}
