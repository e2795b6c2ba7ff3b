//! Records the last panic, so that an error can report it.

use std::sync::Mutex;

/// Message and source location of the last panic.
static LAST_PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Replaces the panic hook: panics are stored and no longer printed. The search catches the panics of a
/// model, and `main` catches all others; both report them as errors.
pub fn remember() {
    std::panic::set_hook(Box::new(|info| {
        // Ignores timely's threads, which report the end of a connection by a panic.
        if std::thread::current().name().is_some_and(|name| name.starts_with("timely:")) {
            return;
        }
        let payload = info.payload();
        let text = payload.downcast_ref::<&str>().copied();
        let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
        let text = text.unwrap_or("a panic without a message");
        let place = info.location().map(|place| format!("{}:{}", place.file(), place.line()));
        let place = place.unwrap_or_else(|| "an unknown place".to_owned());
        if let Ok(mut last) = LAST_PANIC.lock() {
            *last = Some(format!("{text} (at {place})"));
        }
    }));
}

/// Returns message and source location of the last panic.
pub fn last() -> Option<String> {
    LAST_PANIC.lock().ok()?.clone()
}
