//! Translates between the library's API and the numbered inputs and outputs of the glue.

#[path = "../glue/glue.rs"]
mod glue;

use replog::{Defect, Message, Output, Replica};

// These match `Input` and `Output` in rust_log.h.
const RESTORE: u32 = 0;
const PROPOSE: u32 = 1;
const RECEIVE: u32 = 2;
const SYNCED: u32 = 3;
const TICK: u32 = 4;

const SEND_APPEND: u32 = 0;
const SEND_ACK: u32 = 1;
const STORE: u32 = 2;
const APPLY: u32 = 3;

struct Node(Replica);

impl Node {
    fn new(id: usize, nodes: usize, defect: u32) -> Self {
        let defects = [None, Some(Defect::AppendsOverlap), Some(Defect::SendsEarly)];
        Self(Replica::new(id, nodes, defects[defect as usize]))
    }

    fn handle(&mut self, kind: u32, number: usize, bytes: &[u8], host: &glue::Host) {
        let replica = &mut self.0;
        match kind {
            RESTORE => replica.restore(bytes.to_vec()),
            PROPOSE => replica.propose(bytes.to_vec()),
            RECEIVE => replica.receive(number, Message::decode(bytes).expect("malformed message")),
            SYNCED => replica.synced(number),
            TICK => replica.tick(),
            _ => panic!("unknown input {kind}"),
        }
        while let Some(output) = replica.poll() {
            match output {
                Output::Send { to, message } => match message {
                    Message::Append { .. } => host.emit(SEND_APPEND, to, &message.encode()),
                    Message::Ack { .. } => host.emit(SEND_ACK, to, &message.encode()),
                },
                Output::Store { index, entry } => host.emit(STORE, index, &entry),
                Output::Apply { index, entry } => host.emit(APPLY, index, &entry),
            }
        }
    }
}
