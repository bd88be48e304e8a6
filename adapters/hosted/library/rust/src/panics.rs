//! Turns a panic in a node into a finding that says where it happened, and who called that code.

use crate::ffi;
use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};

thread_local!(static CLAIM: Cell<String> = Cell::default());

/// Runs `call`, and reports a panic instead of letting it unwind into C++.
pub fn guard<T>(call: impl FnOnce() -> T) -> Option<T> {
    let result = panic::catch_unwind(AssertUnwindSafe(call));
    if result.is_err() {
        let claim = CLAIM.with(Cell::take);
        unsafe { ffi::stampede_fail(claim.as_ptr(), claim.len()) }
    }
    result.ok()
}

/// Only a hook sees the location and the stack.
pub fn install_hook() {
    let usual = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        if !unsafe { ffi::stampede_is_in_node() } {
            return usual(info);
        }
        // Saved tests keep this text, and `info` prints differently in each Rust version.
        let payload = info.payload();
        let text = match payload.downcast_ref::<String>() {
            Some(text) => text.as_str(),
            None => payload.downcast_ref().copied().unwrap_or("no message"),
        };
        let place = match info.location() {
            Some(at) => format!("{}:{}", short_path(at.file()), at.line()),
            None => "an unknown place".into(),
        };
        for frame in stack().iter().take(4) {
            println!("panic in {frame}");
        }
        report(format!("Rust does not panic at {place}: {text}").replace('\n', "; "));
    }));
}

#[cfg(panic = "unwind")]
fn report(claim: String) {
    CLAIM.with(|own| own.set(claim));
}

/// The process would end after the hook. So this leaves the node as a failed `assert` of C does,
/// and its memory is never freed.
#[cfg(panic = "abort")]
fn report(claim: String) {
    unsafe {
        ffi::stampede_fail(claim.as_ptr(), claim.len());
        ffi::stampede_abandon()
    }
}

/// From the folder of the package on, so that findings are the same on each machine.
fn short_path(path: &str) -> &str {
    let package = path.rfind("/src/").and_then(|end| path[..end].rfind('/'));
    package.map_or(path, |slash| &path[slash + 1..])
}

/// The functions of the node and its library that are running, innermost first. Empty in a hunt,
/// which would spend its time on them.
#[cfg(has_backtrace)]
#[allow(clippy::incompatible_msrv)]
fn stack() -> Vec<String> {
    unsafe extern "C" fn capture(text: *mut std::ffi::c_void) {
        *text.cast::<String>() = std::backtrace::Backtrace::force_capture().to_string();
    }
    let mut text = String::new();
    if crate::logs() {
        unsafe { ffi::stampede_with_real_world(capture, (&mut text as *mut String).cast()) }
    }
    // A frame is a line "12: function", and with debug information a line "at file:line:column".
    let of_node = |line: &&str| !line.contains("stampede::panics::guard");
    let lines: Vec<&str> = text.lines().map(str::trim).take_while(of_node).collect();
    let frames = lines.windows(2).filter_map(|pair| {
        let function = pair[0].split_once(": ")?.1;
        let place = pair[1].strip_prefix("at ")?.rsplit_once(':')?.0;
        let is_of_rust = place.starts_with("/rustc/") || place.contains("/library/");
        // A path below the working directory is printed as a relative one.
        let is_ours = function.starts_with("stampede::")
            || place.contains(env!("CARGO_MANIFEST_DIR"))
            || place.contains("third_party/stampede/src/");
        (!is_of_rust && !is_ours).then(|| format!("{function}, {}", short_path(place)))
    });
    frames.collect()
}

#[cfg(not(has_backtrace))]
fn stack() -> Vec<String> {
    Vec::new()
}
