//! Signal handling before the async runtime has its handlers. By default SIGHUP kills a process, so a reload sent to a
//! starting node would stop it.
//!
//! 1. [`block`] runs first, and keeps the signals pending.
//! 2. A one-off command calls [`unblock`], and has the default behaviour. A node calls [`prepare_node`].
//! 3. The node calls [`hand_over`] once the runtime listens. A pending SIGHUP then causes a reload.

#![allow(unsafe_code, reason = "the standard library has no signal masks or dispositions")]

use std::{
    mem::MaybeUninit,
    sync::atomic::{AtomicBool, Ordering},
};

use libc::{SIGHUP, SIGINT, SIGTERM, SIGUSR1, SIGUSR2, SIGXFSZ, c_int};

const BLOCKED: [c_int; 5] = [SIGHUP, SIGINT, SIGTERM, SIGUSR1, SIGUSR2];
const STOPPING: [c_int; 2] = [SIGINT, SIGTERM];
/// Log rotation scripts send the first two. Without the third, a file size limit is a write error with a message.
const IGNORED: [c_int; 3] = [SIGUSR1, SIGUSR2, SIGXFSZ];

static RUNTIME_LISTENS: AtomicBool = AtomicBool::new(false);

/// Keeps signals pending. Needs no initialised runtime, so it can run before `main`.
pub extern "C" fn block() {
    mask(libc::SIG_BLOCK, &BLOCKED);
}

/// Delivers the pending signals and all later ones.
pub fn unblock() {
    mask(libc::SIG_UNBLOCK, &BLOCKED);
}

/// Until [`hand_over`], SIGTERM and SIGINT end the process at once and with success: it has opened no data yet.
pub fn prepare_node() {
    // SAFETY: the handler calls only async-signal-safe functions.
    unsafe {
        for signal in IGNORED {
            libc::signal(signal, libc::SIG_IGN);
        }
        for signal in STOPPING {
            libc::signal(signal, exit_early as extern "C" fn(c_int) as libc::sighandler_t);
        }
    }
    mask(libc::SIG_UNBLOCK, &STOPPING);
}

/// Leaves all signals to the runtime's handlers, which must be installed.
pub fn hand_over() {
    RUNTIME_LISTENS.store(true, Ordering::SeqCst);
    unblock();
}

/// The runtime's handler calls the one that it replaced, so this one has to know when to stand aside.
extern "C" fn exit_early(_: c_int) {
    if !RUNTIME_LISTENS.load(Ordering::SeqCst) {
        // SAFETY: `_exit` is async-signal-safe.
        unsafe { libc::_exit(0) }
    }
}

fn mask(how: c_int, signals: &[c_int]) {
    let mut set = MaybeUninit::<libc::sigset_t>::uninit();
    // SAFETY: `sigemptyset` initialises the set before it is used. The calls fail only for invalid constants.
    unsafe {
        libc::sigemptyset(set.as_mut_ptr());
        for signal in signals {
            libc::sigaddset(set.as_mut_ptr(), *signal);
        }
        libc::pthread_sigmask(how, set.as_ptr(), std::ptr::null_mut());
    }
}
