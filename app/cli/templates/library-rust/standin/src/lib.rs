//! A stand-in for your library: a replicated log without I/O, which knows nothing of Stampede.
//! Node 0 is always the primary. An entry is committed when a majority has stored it.

use std::collections::HashMap;

pub enum Message {
    /// An `index` of 0 has no entry.
    Append {
        index: usize,
        committed: usize,
        entry: String,
    },
    Ack {
        last: usize,
    },
}

impl Message {
    pub fn encode(&self) -> String {
        match self {
            Self::Append {
                index,
                committed,
                entry,
            } => format!("{index} {committed} {entry}"),
            Self::Ack { last } => last.to_string(),
        }
    }

    pub fn decode(text: &str) -> Option<Self> {
        let mut words = text.splitn(3, ' ');
        let first = words.next()?.parse().ok()?;
        Some(match words.next() {
            None => Self::Ack { last: first },
            Some(committed) => Self::Append {
                index: first,
                committed: committed.parse().ok()?,
                entry: words.next()?.into(),
            },
        })
    }
}

/// The caller makes a `Store` durable before it does the next.
pub enum Output {
    Send(usize, Message),
    Store(String),
    Apply(usize, String),
}

pub struct Replica {
    /// A planted bug: the primary sends an entry before it has stored it.
    pub sends_early: bool,
    id: usize,
    log: Vec<String>,
    committed: usize,
    /// By follower: the length of its log.
    stored: HashMap<usize, usize>,
    outputs: Vec<Output>,
}

impl Replica {
    pub fn new(id: usize, nodes: usize, log: Vec<String>) -> Self {
        let stored = (1..nodes).map(|follower| (follower, 0)).collect();
        Self {
            sends_early: false,
            id,
            log,
            committed: 0,
            stored,
            outputs: Vec::new(),
        }
    }

    pub fn is_primary(&self) -> bool {
        self.id == 0
    }

    pub fn last(&self) -> usize {
        self.log.len()
    }

    pub fn take_outputs(&mut self) -> Vec<Output> {
        std::mem::take(&mut self.outputs)
    }

    pub fn propose(&mut self, entry: String) -> bool {
        if self.is_primary() {
            self.log.push(entry.clone());
            for follower in 1..=self.stored.len() {
                self.replicate(follower, self.last());
            }
            let place = if self.sends_early {
                self.outputs.len()
            } else {
                0
            };
            self.outputs.insert(place, Output::Store(entry));
            self.commit_majority();
        }
        self.is_primary()
    }

    pub fn tick(&mut self) {
        if self.is_primary() {
            self.commit_majority();
            for (follower, stored) in self.stored.clone() {
                self.replicate(follower, stored + 1);
            }
        }
    }

    pub fn receive(&mut self, from: usize, message: Message) {
        match message {
            Message::Append {
                index,
                committed,
                entry,
            } => {
                if index == self.last() + 1 {
                    eprintln!("appended {entry}");
                    self.log.push(entry.clone());
                    self.outputs.push(Output::Store(entry));
                }
                self.commit(committed.min(self.last()));
                if index > 0 {
                    let last = self.last();
                    self.outputs.push(Output::Send(from, Message::Ack { last }));
                }
            }
            Message::Ack { last } if last > self.stored[&from] => {
                assert!(last <= self.last(), "a follower is ahead of the primary");
                self.stored.insert(from, last);
                self.commit_majority();
                if last < self.last() {
                    self.replicate(from, last + 1);
                }
            }
            Message::Ack { .. } => {}
        }
    }

    fn replicate(&mut self, to: usize, index: usize) {
        let entry = self.log.get(index - 1);
        let message = Message::Append {
            index: entry.map_or(0, |_| index),
            committed: self.committed,
            entry: entry.cloned().unwrap_or_default(),
        };
        self.outputs.push(Output::Send(to, message));
    }

    fn commit_majority(&mut self) {
        let mut lengths: Vec<usize> = self.stored.values().copied().chain([self.last()]).collect();
        lengths.sort_unstable();
        self.commit(lengths[(lengths.len() - 1) / 2]);
    }

    fn commit(&mut self, last: usize) {
        while self.committed < last {
            let entry = self.log[self.committed].clone();
            self.committed += 1;
            self.outputs.push(Output::Apply(self.committed, entry));
        }
    }
}
