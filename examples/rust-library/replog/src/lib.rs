//! A replicated log without I/O. It knows nothing of Stampede.
//!
//! Replica 0 is the primary, and there is no failover. An entry is committed once a majority has
//! it on disk. The caller supplies messages and ticks, and carries out what `poll` returns.
#![forbid(unsafe_code)]

mod message;

pub use message::Message;
use std::collections::VecDeque;

const PRIMARY: usize = 0;
const MAX_BATCH: usize = 64;

/// Planted bugs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Defect {
    /// A follower appends all of a batch that overlaps the end of its log.
    AppendsOverlap,
    /// The primary sends entries that are not yet on its own disk.
    SendsEarly,
}

/// Work for the caller. Log indexes start at 1.
pub enum Output {
    /// Send the message. It may be lost, duplicated or reordered.
    Send { to: usize, message: Message },
    /// Append the entry to the disk, and call `synced(index)` once it is durable.
    Store { index: usize, entry: Vec<u8> },
    /// Execute the committed entry.
    Apply { index: usize, entry: Vec<u8> },
}

pub struct Replica {
    id: usize,
    defect: Option<Defect>,
    log: Vec<Vec<u8>>,
    /// How many entries each replica is known to have on disk.
    durable: Vec<usize>,
    committed: usize,
    outputs: VecDeque<Output>,
}

impl Replica {
    pub fn new(id: usize, replicas: usize, defect: Option<Defect>) -> Self {
        Self {
            id,
            defect,
            log: Vec::new(),
            durable: vec![0; replicas],
            committed: 0,
            outputs: VecDeque::new(),
        }
    }

    /// Loads the next entry from the disk. Call it before any other input.
    pub fn restore(&mut self, entry: Vec<u8>) {
        self.log.push(entry);
        self.durable[self.id] = self.log.len();
    }

    /// Followers ignore proposals.
    pub fn propose(&mut self, entry: Vec<u8>) {
        if self.id == PRIMARY {
            self.append(entry);
        }
    }

    pub fn synced(&mut self, index: usize) {
        self.durable[self.id] = index;
        if self.id == PRIMARY {
            self.tick();
        } else {
            self.acknowledge();
        }
    }

    /// Call periodically. The primary retransmits missing entries and announces its commit index.
    pub fn tick(&mut self) {
        if self.id == PRIMARY {
            self.commit_majority();
            for follower in 1..self.durable.len() {
                self.replicate(follower);
            }
        }
    }

    pub fn receive(&mut self, from: usize, message: Message) {
        match message {
            Message::Append {
                after,
                committed,
                entries,
            } => {
                let mut known = self.log.len() - after;
                if self.defect == Some(Defect::AppendsOverlap) && known < entries.len() {
                    known = 0;
                }
                for entry in entries.into_iter().skip(known) {
                    self.append(entry);
                }
                self.commit(committed.min(self.log.len()));
                if after < self.durable[self.id] {
                    self.acknowledge();
                }
            }
            Message::Ack { durable } => {
                let last = self.log.len();
                assert!(
                    durable <= last,
                    "a follower is ahead of the primary\nfollower: {durable}, primary: {last}"
                );
                self.durable[from] = self.durable[from].max(durable);
                self.commit_majority();
            }
        }
    }

    /// After each input, call this until it returns `None`.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    fn append(&mut self, entry: Vec<u8>) {
        self.log.push(entry.clone());
        let index = self.log.len();
        self.outputs.push_back(Output::Store { index, entry });
    }

    fn acknowledge(&mut self) {
        let durable = self.durable[self.id];
        self.send(PRIMARY, Message::Ack { durable });
    }

    fn replicate(&mut self, follower: usize) {
        // After a crash, the primary may reuse the index of an entry that was not durable.
        let last = match self.defect {
            Some(Defect::SendsEarly) => self.log.len(),
            _ => self.durable[PRIMARY],
        };
        let after = self.durable[follower];
        let message = Message::Append {
            after,
            committed: self.committed,
            entries: self.log[after..last.min(after + MAX_BATCH)].to_vec(),
        };
        self.send(follower, message);
    }

    fn send(&mut self, to: usize, message: Message) {
        self.outputs.push_back(Output::Send { to, message });
    }

    fn commit_majority(&mut self) {
        let mut durable = self.durable.clone();
        durable.sort_unstable();
        self.commit(durable[(durable.len() - 1) / 2]);
    }

    fn commit(&mut self, last: usize) {
        for index in self.committed + 1..=last {
            let entry = self.log[index - 1].clone();
            self.outputs.push_back(Output::Apply { index, entry });
            self.committed = index;
        }
    }
}
