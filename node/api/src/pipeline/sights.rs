//! Caches how one viewer sees each label. A name search asks for hundreds of labels, so reads take no lock.

use std::sync::{Arc, OnceLock};

use alert_core::{
    alert::{LabelId, Sight, Viewer},
    state::ViewError,
};

const PAGE_LABELS: usize = 256;
/// Bounds the cache at 128 KiB per viewer. Later labels are decided for each search.
const PAGES: usize = 32;

type Page = [OnceLock<Sight>; PAGE_LABELS];

#[derive(Clone, Copy)]
pub enum When {
    Now,
    OnceStarted,
}

/// Valid for one epoch, in which a label's number never changes its meaning.
pub struct Sights {
    viewer: Arc<Viewer>,
    /// By [`When`].
    pages: [[OnceLock<Box<Page>>; PAGES]; 2],
}

impl Sights {
    pub fn new(viewer: Arc<Viewer>) -> Self {
        Self { viewer, pages: [const { [const { OnceLock::new() }; PAGES] }; 2] }
    }

    /// The cached sight, or the result of `decide`. Any other viewer bypasses the cache.
    pub fn get(
        &self,
        viewer: &Viewer,
        (label, when): (LabelId, When),
        decide: impl FnOnce() -> Result<Sight, ViewError>,
    ) -> Result<Sight, ViewError> {
        let page =
            self.pages[when as usize].get(label as usize / PAGE_LABELS).filter(|_| std::ptr::eq(viewer, &*self.viewer));
        let Some(page) = page else { return decide() };
        let page = page.get_or_init(|| Box::new([const { OnceLock::new() }; PAGE_LABELS]));
        let slot = &page[label as usize % PAGE_LABELS];
        slot.get().map_or_else(|| decide().map(|sight| *slot.get_or_init(|| sight)), |sight| Ok(*sight))
    }
}

#[cfg(test)]
mod tests {
    use alert_core::alert::{Caller, Role};

    use super::*;

    #[test]
    fn a_sight_is_reused_only_for_the_same_viewer_and_label() {
        let viewer = |role| {
            let caller = Caller { country: "GB".into(), authority: "met".into(), system: "test".into(), role };
            Arc::new(Viewer::new(caller, None))
        };
        let (own, other) = (viewer(Role::Search), viewer(Role::SearchOpen));
        let sights = Sights::new(own.clone());
        let get = |viewer: &Viewer, label: usize, sight| {
            sights.get(viewer, (label as LabelId, When::Now), || Ok(sight)).unwrap()
        };
        assert!(sights.get(&own, (1, When::Now), || Err(ViewError("unreadable".into()))).is_err());
        assert_eq!(get(&own, 1, Sight::Domestic), Sight::Domestic);
        assert_eq!(get(&own, 1, Sight::Hidden), Sight::Domestic);
        assert_eq!(get(&other, 1, Sight::Hidden), Sight::Hidden);
        for label in [2, 1 + PAGE_LABELS, 1 + PAGES * PAGE_LABELS] {
            assert_eq!(get(&own, label, Sight::Hidden), Sight::Hidden);
        }
    }
}
