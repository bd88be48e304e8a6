//! The Rust side of `stampede/hosted/library/api.h`.

use crate::panics::{self, guard};
use crate::{Node, Status};
use std::ffi::{c_void, CStr, CString};
use std::os::raw::{c_char, c_int};
use std::os::unix::ffi::OsStringExt;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::Mutex;
use std::{process, ptr, slice, str};

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Bytes {
    data: *const u8,
    size: usize,
}

impl Bytes {
    /// The bytes must stay valid for `'a`.
    pub unsafe fn as_slice<'a>(self) -> &'a [u8] {
        slice_of(self.data, self.size)
    }
}

/// An empty range of C++ may be null, but a slice may not.
unsafe fn slice_of<'a, T>(data: *const T, size: usize) -> &'a [T] {
    match size {
        0 => &[],
        _ => slice::from_raw_parts(data, size),
    }
}

#[repr(C)]
struct RawStatus {
    term: u64,
    ballot_node: c_int,
    vote: c_int,
    leading: bool,
    serving: bool,
    recovering: bool,
    last: u64,
    committed: u64,
    digest: u64,
    epoch: u64,
    voters: u64,
    pending_voters: u64,
}

#[repr(C)]
struct Functions {
    start: unsafe extern "C" fn(*const Bytes, usize) -> *mut c_void,
    receive: unsafe extern "C" fn(*mut c_void, c_int, c_int, Bytes),
    tick: unsafe extern "C" fn(*mut c_void),
    propose: unsafe extern "C" fn(*mut c_void, Bytes) -> bool,
    status: unsafe extern "C" fn(*mut c_void, &mut RawStatus),
    free: unsafe extern "C" fn(*mut c_void),
}

#[repr(C)]
struct OptionalFunctions {
    read: unsafe extern "C" fn(*mut c_void, Bytes) -> bool,
    act: unsafe extern "C" fn(*mut c_void, *const c_char, c_int) -> bool,
}

type Synced = unsafe extern "C" fn(*mut c_void, u64);
/// `main` sets it, since only that knows the type of the nodes.
pub static SYNCED: Mutex<Option<Synced>> = Mutex::new(None);

extern "C" {
    fn stampede_set_optional_functions(all: *const c_void);
    fn stampede_library_main(argc: c_int, argv: *mut *mut c_char, all: *const c_void) -> c_int;
    fn stampede_has_actions() -> bool;
    pub fn stampede_id() -> c_int;
    pub fn stampede_nodes() -> c_int;
    pub fn stampede_send(to: c_int, kind: c_int, data: *const u8, size: usize);
    pub fn stampede_send_described(
        to: c_int,
        kind: c_int,
        data: *const u8,
        size: usize,
        description: *const c_char,
    );
    pub fn stampede_option(name: *const c_char) -> i64;
    pub fn stampede_sync(synced: Option<Synced>, token: u64);
    pub fn stampede_serve_read(index: u64, data: *const u8, size: usize);
    #[cfg(panic = "abort")]
    pub fn stampede_abandon() -> !;
    pub fn stampede_store(data: *const u8, size: usize);
    pub fn stampede_clear_records();
    pub fn stampede_apply(index: u64, data: *const u8, size: usize);
    pub fn stampede_applied() -> u64;
    pub fn stampede_snapshot() -> Bytes;
    pub fn stampede_restore(data: *const u8, size: usize);
    pub fn stampede_fail(claim: *const u8, size: usize);
    pub fn stampede_is_planted(defect: *const c_char) -> bool;
    pub fn stampede_is_in_node() -> bool;
    pub fn stampede_logs() -> bool;
    #[cfg(has_backtrace)]
    pub fn stampede_with_real_world(call: unsafe extern "C" fn(*mut c_void), argument: *mut c_void);
}

/// A number that is too large stays so, and Stampede reports it.
pub fn int(number: usize) -> c_int {
    number.try_into().unwrap_or(c_int::MAX)
}

static HAS_DEFAULT_ACT: AtomicBool = AtomicBool::new(false);
const UNUSED_ACT: &str = "build.rs declares `actions` if the node has `fn act`";

pub fn default_act(action: &str) -> bool {
    if action != UNUSED_ACT {
        unimplemented!("build.rs declares the action {action}, so the node needs `fn act`")
    }
    HAS_DEFAULT_ACT.store(true, Relaxed);
    false
}

/// Only a call can tell whether a type overrides a method. The default has no effect on the node.
unsafe fn refuse_unused_act<N: Node>(mut node: N) -> N {
    if !stampede_has_actions() {
        node.act(UNUSED_ACT, None);
        if !HAS_DEFAULT_ACT.load(Relaxed) {
            stampede_fail(UNUSED_ACT.as_ptr(), UNUSED_ACT.len());
        }
    }
    node
}

// After a panic Stampede makes no further call for that node.

unsafe extern "C" fn start<N: Node>(records: *const Bytes, count: usize) -> *mut c_void {
    let records = slice_of(records, count).iter();
    let records: Vec<&[u8]> = records.map(|record| record.as_slice()).collect();
    let start = || refuse_unused_act(N::start(&records));
    guard(|| Box::into_raw(Box::new(start())).cast()).unwrap_or(ptr::null_mut())
}

unsafe extern "C" fn receive<N: Node>(node: *mut c_void, from: c_int, _: c_int, message: Bytes) {
    guard(|| (*node.cast::<N>()).receive(from as usize, message.as_slice()));
}

unsafe extern "C" fn tick<N: Node>(node: *mut c_void) {
    guard(|| (*node.cast::<N>()).tick());
}

unsafe extern "C" fn propose<N: Node>(node: *mut c_void, command: Bytes) -> bool {
    let command = str::from_utf8(command.as_slice());
    guard(|| (*node.cast::<N>()).propose(command.expect("commands are text"))).unwrap_or(true)
}

unsafe extern "C" fn read<N: Node>(node: *mut c_void, command: Bytes) -> bool {
    let command = str::from_utf8(command.as_slice());
    guard(|| (*node.cast::<N>()).read(command.expect("commands are text"))).unwrap_or(true)
}

unsafe extern "C" fn act<N: Node>(node: *mut c_void, name: *const c_char, target: c_int) -> bool {
    let name = CStr::from_ptr(name).to_string_lossy();
    guard(|| (*node.cast::<N>()).act(&name, target.try_into().ok())).unwrap_or(false)
}

unsafe extern "C" fn synced<N: Node>(node: *mut c_void, token: u64) {
    guard(|| (*node.cast::<N>()).synced(token));
}

unsafe extern "C" fn status<N: Node>(node: *mut c_void, raw: &mut RawStatus) {
    let mut status = Status {
        term: 0,
        ballot_node: None,
        vote: None,
        leading: false,
        serving: raw.serving,
        recovering: false,
        last: 0,
        committed: raw.committed,
        digest: raw.digest,
        epoch: 0,
        voters: Vec::new(),
        pending_voters: Vec::new(),
    };
    guard(|| (*node.cast::<N>()).status(&mut status));
    let bits = |nodes: &[usize]| nodes.iter().fold(0, |all, &node| all | 1 << node.min(63));
    *raw = RawStatus {
        term: status.term,
        ballot_node: status.ballot_node.map_or(-1, int),
        vote: status.vote.map_or(-1, int),
        leading: status.leading,
        serving: status.serving,
        recovering: status.recovering,
        last: status.last,
        committed: status.committed,
        digest: status.digest,
        epoch: status.epoch,
        voters: bits(&status.voters),
        pending_voters: bits(&status.pending_voters),
    };
}

unsafe extern "C" fn free<N: Node>(node: *mut c_void) {
    guard(|| drop(Box::from_raw(node.cast::<N>())));
}

/// Runs the command line: `hunt`, `replay`, `save`, `run` and the others.
pub fn main<N: Node>() -> ! {
    panics::install_hook();
    let words = std::env::args_os().map(|word| CString::new(word.into_vec()).unwrap_or_default());
    let mut argv: Vec<*mut c_char> = words.map(CString::into_raw).collect();
    let argc = int(argv.len());
    argv.push(ptr::null_mut());
    let functions = Functions {
        start: start::<N>,
        receive: receive::<N>,
        tick: tick::<N>,
        propose: propose::<N>,
        status: status::<N>,
        free: free::<N>,
    };
    let optional: *const OptionalFunctions = &OptionalFunctions {
        read: read::<N>,
        act: act::<N>,
    };
    unsafe { stampede_set_optional_functions(optional.cast()) }
    *SYNCED.lock().expect("nothing has panicked yet") = Some(synced::<N>);
    let functions: *const Functions = &functions;
    process::exit(unsafe { stampede_library_main(argc, argv.as_mut_ptr(), functions.cast()) })
}
