//! Finds a followed alert by its owner's reference or id.

use crate::{
    alert::AlertId,
    state::{
        Overlay, View, ViewError,
        alerts::Loaded,
        exchange::mirror,
        family::{Family, key},
        view::read_ids,
    },
};

fn prefix(alias: &str) -> Vec<u8> {
    key(&[b"r", &blake3::hash(alias.as_bytes()).as_bytes()[..16]])
}

/// An entry depends on the record alone, so every record that looks like a followed one has aliases.
fn aliases(loaded: &Loaded) -> Option<Vec<&str>> {
    loaded.alert.core.as_ref()?.distribution.as_ref().filter(|it| it.no_onward)?;
    Some(mirror::origin(&loaded.alert)?.0.reference.rsplitn(2, ' ').collect())
}

pub(super) fn note(state: &mut Overlay<'_>, id: AlertId, before: Option<&Loaded>, after: Option<&Loaded>) {
    let [before, after] = [before, after].map(|it| it.and_then(aliases).unwrap_or_default());
    if before != after {
        for (aliases, value) in [(before, None), (after, Some(Vec::new()))] {
            for alias in aliases {
                state.set(Family::Catalogue, key(&[&prefix(alias), id.as_bytes()]), value.clone());
            }
        }
    }
}

/// The alerts that may have this reference or id in their owner's store.
pub fn read_aliased(view: &dyn View, alias: &str) -> Result<Vec<AlertId>, ViewError> {
    read_ids(view, Family::Catalogue, &prefix(alias))
}
