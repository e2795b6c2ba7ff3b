//! Tools for testing the explorer's page: a Chromium browser that is controlled by the test, and a running
//! `quorate explore`. The tests use the page in the browser, as a user does.
//!
//! A test fails if no browser is installed. `cargo test` leaves this crate out, and `.ci/browser` runs it.

mod browser;
mod explorer;

pub use browser::{Browser, Failure};
pub use explorer::{Explorer, program, run_program};

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// Runs a test with a new browser. Panics if none is installed.
pub fn with_browser(test: impl AsyncFnOnce(&Browser)) {
    if let Some(missing) = browser::missing() {
        panic!("{missing} is not installed; `.ci/install browser` installs it");
    }
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    let browser = runtime.block_on(Browser::start());
    let outcome = catch_unwind(AssertUnwindSafe(|| runtime.block_on(test(&browser))));
    if outcome.is_err() {
        runtime.block_on(browser.leave_picture());
    }
    // Closes the session even after a failure, so that the driver deletes the browser's profile.
    runtime.block_on(browser.close());
    if let Err(panic) = outcome {
        resume_unwind(panic);
    }
}

/// Whether a test must fail if axe-core is missing.
pub fn is_required() -> bool {
    std::env::var("QUORATE_BROWSER").is_ok_and(|value| value == "required")
}

/// Returns the source of axe-core, which checks accessibility. `QUORATE_AXE` names its file.
///
/// # Panics
/// The file cannot be read, or `QUORATE_AXE` is not set although `QUORATE_BROWSER=required`.
pub fn axe() -> Option<String> {
    match std::env::var("QUORATE_AXE") {
        Ok(path) => Some(std::fs::read_to_string(&path).unwrap_or_else(|e| panic!("{path}: {e}"))),
        Err(_) if is_required() => {
            panic!("QUORATE_BROWSER=required, so QUORATE_AXE must name the file with axe-core")
        }
        Err(_) => {
            eprintln!(
                "accessibility is not tested, because QUORATE_AXE names no file with axe-core"
            );
            None
        }
    }
}
