//! The Rust side of the C ABI in rust_node.h. It works with any library: the crate's root defines
//! a `Node` with `new` and `handle`.

use crate::Node;
use std::cell::Cell;
use std::ffi::c_void;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

/// The output kind that reports a panic.
const PANIC: u32 = u32::MAX;

/// Passes outputs to C++.
#[repr(C)]
pub struct Host {
    context: *mut c_void,
    emit: extern "C" fn(*mut c_void, u32, usize, *const u8, usize),
}

impl Host {
    pub fn emit(&self, kind: u32, number: usize, bytes: &[u8]) {
        (self.emit)(self.context, kind, number, bytes.as_ptr(), bytes.len());
    }

    /// Runs `call`, and reports a panic instead of letting it unwind into C++.
    fn guard<T>(&self, call: impl FnOnce() -> T) -> Option<T> {
        // Only a hook sees the location. It also replaces the default one, which prints.
        thread_local!(static MESSAGE: Cell<String> = Cell::default());
        static HOOK: Once = Once::new();
        HOOK.call_once(|| {
            panic::set_hook(Box::new(|info| {
                // Saved tests keep this text, and `info` prints differently in each Rust version.
                let payload = info.payload();
                let text = match payload.downcast_ref::<String>() {
                    Some(text) => text.as_str(),
                    None => payload.downcast_ref().copied().unwrap_or("no message"),
                };
                let place = info.location().map(|at| at.to_string()).unwrap_or_default();
                let claim = format!("Rust does not panic at {place}: {text}");
                MESSAGE.with(|message| message.set(claim.replace('\n', "; ")));
            }));
        });
        let result = panic::catch_unwind(AssertUnwindSafe(call));
        if result.is_err() {
            self.emit(PANIC, 0, MESSAGE.with(Cell::take).as_bytes());
        }
        result.ok()
    }
}

/// Returns null after a panic.
#[no_mangle]
extern "C" fn rust_node_new(
    host: &Host,
    id: usize,
    nodes: usize,
    options: u32,
) -> Option<Box<Node>> {
    host.guard(|| Box::new(Node::new(id, nodes, options)))
}

/// `data` must point to `size` bytes, unless `size` is 0.
#[no_mangle]
unsafe extern "C" fn rust_node_handle(
    host: &Host,
    node: &mut Node,
    kind: u32,
    number: usize,
    data: *const u8,
    size: usize,
) {
    let bytes = match size {
        0 => &[], // an empty string_view may be null, but a slice may not
        _ => std::slice::from_raw_parts(data, size),
    };
    host.guard(|| node.handle(kind, number, bytes, host));
}

#[no_mangle]
extern "C" fn rust_node_free(host: &Host, node: Option<Box<Node>>) {
    host.guard(|| drop(node));
}
