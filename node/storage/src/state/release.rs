//! The features that this release supports. A node does not start on a store that needs newer ones, and reports why.

use alert_core::{
    search::Normalisers,
    state::{
        COMMAND_LEVEL, MIGRATIONS, Migration, View, command::Command, family::FIRST_LAYOUT_VERSION,
        normaliser_in_force, read_command_level, read_rules,
    },
};

use super::StateError;

/// One release, as far as the state goes. Tests play a change of release with others than this one.
#[derive(Debug, Clone, Copy)]
pub struct Release {
    pub normalisers: Normalisers,
    /// The highest level of commands.
    pub command_level: u32,
    /// The level that a command came with.
    pub level_of: fn(&Command) -> u32,
    /// It takes a state whose normaliser it lacks: a restore gives it another one before anything else.
    pub renews_index: bool,
    /// From the first storage layout to this release's.
    pub migrations: &'static [Migration],
}

impl Default for Release {
    fn default() -> Self {
        Self::with(Normalisers::default())
    }
}

impl Release {
    /// This release with other normalisers.
    pub const fn with(normalisers: Normalisers) -> Self {
        Self {
            normalisers,
            command_level: COMMAND_LEVEL,
            level_of: Command::level,
            renews_index: false,
            migrations: MIGRATIONS,
        }
    }

    /// The storage layout that it writes.
    pub const fn layout(self) -> u32 {
        FIRST_LAYOUT_VERSION + self.migrations.len() as u32
    }

    /// Whether it can keep the state that `view` shows.
    pub(crate) fn check(self, view: &dyn View) -> Result<(), StateError> {
        self.require_level(read_command_level(view)?)?;
        if !self.renews_index
            && let Some(rules) = read_rules(view)?
        {
            normaliser_in_force(&rules, self.normalisers).map_err(StateError::OtherNormaliser)?;
        }
        Ok(())
    }

    /// Whether it knows the commands of `level`.
    pub(super) fn require_level(self, level: u32) -> Result<(), StateError> {
        let known = self.command_level;
        if level > known { Err(StateError::NewerCommands { level, known }) } else { Ok(()) }
    }
}
