//! Asks for transparent huge pages for large allocations. A name search reads the arrays of the name index at random, and
//! with small pages most of those reads also miss the TLB.

#![allow(unsafe_code, reason = "an allocator, and madvise")]

use std::alloc::{GlobalAlloc, Layout};

const HUGE_PAGE_BYTES: usize = 2 << 20;

/// Wraps an allocator.
pub struct HugePages<A>(pub A);

/// Advises only the huge pages that lie wholly within the allocation.
#[inline]
fn advise(start: *mut u8, bytes: usize) -> *mut u8 {
    if bytes >= 2 * HUGE_PAGE_BYTES && !start.is_null() {
        let offset = start.addr().wrapping_neg() % HUGE_PAGE_BYTES;
        let length = (bytes - offset) / HUGE_PAGE_BYTES * HUGE_PAGE_BYTES;
        // SAFETY: the range is within the allocation, and this advice changes no content. A failure only costs speed.
        unsafe { libc::madvise(start.add(offset).cast(), length, libc::MADV_HUGEPAGE) };
    }
    start
}

// SAFETY: every call goes to `A` unchanged, and so does its result.
unsafe impl<A: GlobalAlloc> GlobalAlloc for HugePages<A> {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        advise(unsafe { self.0.alloc(layout) }, layout.size())
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        advise(unsafe { self.0.alloc_zeroed(layout) }, layout.size())
    }

    unsafe fn realloc(&self, start: *mut u8, layout: Layout, bytes: usize) -> *mut u8 {
        advise(unsafe { self.0.realloc(start, layout, bytes) }, bytes)
    }

    unsafe fn dealloc(&self, start: *mut u8, layout: Layout) {
        unsafe { self.0.dealloc(start, layout) }
    }
}
