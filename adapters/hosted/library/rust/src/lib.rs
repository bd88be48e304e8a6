//! Connects a replication library without I/O to Stampede. `docs/libraries.md` is the manual, and
//! `stampede new NAME --library rust` writes a project that uses this crate.
//!
//! Implement [`Node`], and call the functions of this crate from inside it, also through the
//! library's traits. Nodes are numbered from 0, and log indexes from 1.

pub mod build;
mod ffi;
mod panics;

pub use ffi::main;
use std::ffi::CString;

/// One start of a node. After a crash it is dropped, and a new one starts.
pub trait Node {
    /// Builds a node from all records that it has stored, oldest first. The first start has none.
    fn start(records: &[&[u8]]) -> Self;
    fn receive(&mut self, from: usize, message: &[u8]);
    fn tick(&mut self);
    /// Asks the library to replicate a command. Returns false only if the command will certainly
    /// never be applied, as when the node is not the leader.
    fn propose(&mut self, command: &str) -> bool;
    /// Called after each of the others.
    fn status(&self, status: &mut Status);

    /// Takes a command that only reads. Call [`serve_read`] when the library allows it, or propose
    /// the command. Returns false if the node refuses.
    fn read(&mut self, command: &str) -> bool {
        self.propose(command)
    }
    /// An operator asks this node for one of the actions in `build.rs`, which has a `target` if it
    /// was declared with `NODE`. Returns whether the library has accepted it.
    fn act(&mut self, action: &str, _target: Option<usize>) -> bool {
        ffi::default_act(action)
    }
    /// The records before the call of [`sync`] with this token are durable.
    fn synced(&mut self, _token: u64) {}
}

/// What a node reports: see `docs/node-reports.md`. Set what the library knows, and leave the rest.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Status {
    /// Or the view, or the round of a ballot.
    pub term: u64,
    /// The node of that ballot, if terms are ballots.
    pub ballot_node: Option<usize>,
    /// Whom it has voted for in this term.
    pub vote: Option<usize>,
    pub leading: bool,
    /// Starts as true.
    pub serving: bool,
    /// It has lost its memory, and needs its peers.
    pub recovering: bool,
    /// The length of its log.
    pub last: u64,
    /// Starts as [`applied`].
    pub committed: u64,
    /// Of the state at `committed`. Starts as that of the key-value state.
    pub digest: u64,
    /// The number of its configuration.
    pub epoch: u64,
    /// Empty: all nodes.
    pub voters: Vec<usize>,
    pub pending_voters: Vec<usize>,
}

// SAFETY of the functions below: Stampede copies the bytes before it returns, and ends the process
// if no node is running on this thread.

pub fn id() -> usize {
    unsafe { ffi::stampede_id() as usize }
}

pub fn nodes() -> usize {
    unsafe { ffi::stampede_nodes() as usize }
}

/// The message leaves when all records stored before this call are durable. `kind` is a `Message`
/// of [`messages!`]. Findings show JSON by its fields.
pub fn send(to: usize, kind: impl Into<usize>, bytes: impl AsRef<[u8]>) {
    let (to, kind, bytes) = (ffi::int(to), ffi::int(kind.into()), bytes.as_ref());
    unsafe { ffi::stampede_send(to, kind, bytes.as_ptr(), bytes.len()) }
}

/// Like [`send`]. Findings, scenarios and `compare` see the description, which is text or a JSON
/// object.
pub fn send_described(
    to: usize,
    kind: impl Into<usize>,
    bytes: impl AsRef<[u8]>,
    description: impl ToString,
) {
    let (to, kind, bytes) = (ffi::int(to), ffi::int(kind.into()), bytes.as_ref());
    let text = CString::new(description.to_string().replace('\0', "\\0")).unwrap_or_default();
    unsafe { ffi::stampede_send_described(to, kind, bytes.as_ptr(), bytes.len(), text.as_ptr()) }
}

/// The value in this run of an option in `build.rs`. False is 0, and true is 1.
pub fn option(name: &str) -> i64 {
    let name = CString::new(name).unwrap_or_default();
    unsafe { ffi::stampede_option(name.as_ptr()) }
}

/// Whether that value is not false or 0.
pub fn is_on(name: &str) -> bool {
    option(name) != 0
}

/// Appends a record to the node's journal. A crash keeps or loses the records of one call of a
/// [`Node`] together, unless there is a send between them.
pub fn store(record: impl AsRef<[u8]>) {
    let record = record.as_ref();
    unsafe { ffi::stampede_store(record.as_ptr(), record.len()) }
}

/// Empties the journal. Together with the records that follow, that replaces it atomically.
pub fn clear_records() {
    unsafe { ffi::stampede_clear_records() }
}

/// Makes all records stored so far durable in the background: nothing waits for them any more.
/// Calls [`Node::synced`] when they are, in the order of these calls.
pub fn sync(token: u64) {
    let synced = *ffi::SYNCED.lock().expect("nothing panics with the lock");
    unsafe { ffi::stampede_sync(synced, token) }
}

/// Responds to a command of [`Node::read`] from this node's state, once that has reached `index`.
pub fn serve_read(index: u64, command: impl AsRef<[u8]>) {
    let command = command.as_ref();
    unsafe { ffi::stampede_serve_read(index, command.as_ptr(), command.len()) }
}

/// Executes a committed command, and responds if this node has proposed it. Indexes must rise, from
/// the beginning of the log after each start. Entries of the library's own may be skipped, or
/// applied as empty commands.
pub fn apply(index: u64, command: impl AsRef<[u8]>) {
    let command = command.as_ref();
    unsafe { ffi::stampede_apply(index, command.as_ptr(), command.len()) }
}

/// The latest index that was applied or restored.
pub fn applied() -> u64 {
    unsafe { ffi::stampede_applied() }
}

/// The key-value state, with its index.
pub fn snapshot() -> String {
    String::from_utf8_lossy(unsafe { ffi::stampede_snapshot().as_slice() }).into_owned()
}

pub fn restore(snapshot: impl AsRef<[u8]>) {
    let snapshot = snapshot.as_ref();
    unsafe { ffi::stampede_restore(snapshot.as_ptr(), snapshot.len()) }
}

/// Whether log lines are collected. They are not while a hunt searches.
pub fn logs() -> bool {
    unsafe { ffi::stampede_logs() }
}

/// Whether `--defect` has named this defect of `build.rs`.
pub fn is_planted(defect: &str) -> bool {
    let defect = CString::new(defect).unwrap_or_default();
    unsafe { ffi::stampede_is_planted(defect.as_ptr()) }
}

/// Defines `enum Message`, with the names in `build.rs`.
#[macro_export]
macro_rules! messages {
    () => {
        include!(concat!(env!("OUT_DIR"), "/messages.rs"));
    };
}

/// Shows the lines of the crate `log` in findings, like all that a node prints. Call it before
/// [`main`], in a package that depends on `log`.
#[macro_export]
macro_rules! forward_log {
    () => {{
        struct Forward;
        impl ::log::Log for Forward {
            fn enabled(&self, _: &::log::Metadata) -> bool {
                $crate::logs()
            }
            fn log(&self, record: &::log::Record) {
                if $crate::logs() {
                    println!("{}", record.args());
                }
            }
            fn flush(&self) {}
        }
        ::log::set_logger(&Forward).expect("there is no other logger");
        ::log::set_max_level(::log::LevelFilter::Debug);
    }};
}
