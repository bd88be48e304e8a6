//! Connects the library to Stampede. `cargo doc --open -p stampede` describes each function.

use standin::{Output, Replica};

stampede::messages!();

struct Node(Replica);

impl Node {
    /// Does what the library asks for, in its order.
    fn handle_outputs(&mut self) {
        for output in self.0.take_outputs() {
            match output {
                Output::Store(entry) => stampede::store(entry),
                Output::Apply(index, entry) => stampede::apply(index as u64, entry),
                Output::Send(to, message) => {
                    let kind = match message {
                        standin::Message::Append { .. } => Message::Append,
                        standin::Message::Ack { .. } => Message::Ack,
                    };
                    stampede::send(to, kind, message.encode());
                }
            }
        }
    }
}

fn text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).expect("only text is sent and stored")
}

impl stampede::Node for Node {
    fn start(records: &[&[u8]]) -> Self {
        let log = records.iter().map(|record| text(record).into()).collect();
        let mut replica = Replica::new(stampede::id(), stampede::nodes(), log);
        replica.sends_early = stampede::is_planted("planted-defect");
        Self(replica)
    }

    fn receive(&mut self, from: usize, message: &[u8]) {
        let message = standin::Message::decode(text(message)).expect("a valid message");
        self.0.receive(from, message);
        self.handle_outputs();
    }

    fn tick(&mut self) {
        self.0.tick();
        self.handle_outputs();
    }

    fn propose(&mut self, command: &str) -> bool {
        let is_taken = self.0.propose(command.into());
        self.handle_outputs();
        is_taken
    }

    fn status(&self, status: &mut stampede::Status) {
        status.leading = self.0.is_primary();
        status.last = self.0.last() as u64;
    }
}

fn main() {
    stampede::main::<Node>()
}
