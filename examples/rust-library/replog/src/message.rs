//! Messages and their wire format.

pub enum Message {
    /// The entries that follow index `after`, and the primary's commit index.
    Append {
        after: usize,
        committed: usize,
        entries: Vec<Vec<u8>>,
    },
    /// The follower has this many entries on disk.
    Ack { durable: usize },
}

impl Message {
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        match self {
            Self::Append {
                after,
                committed,
                entries,
            } => {
                bytes.extend(format!("0 {after} {committed} ").bytes());
                for entry in entries {
                    bytes.extend(format!("{} ", entry.len()).bytes());
                    bytes.extend(entry);
                }
            }
            Self::Ack { durable } => bytes.extend(format!("1 {durable} ").bytes()),
        }
        bytes
    }

    /// Returns `None` if the message is malformed.
    pub fn decode(mut bytes: &[u8]) -> Option<Self> {
        match take_number(&mut bytes)? {
            0 => {
                let after = take_number(&mut bytes)?;
                let committed = take_number(&mut bytes)?;
                let mut entries = Vec::new();
                while !bytes.is_empty() {
                    let size = take_number(&mut bytes)?;
                    entries.push(bytes.get(..size)?.to_vec());
                    bytes = &bytes[size..];
                }
                Some(Self::Append {
                    after,
                    committed,
                    entries,
                })
            }
            1 => take_number(&mut bytes).map(|durable| Self::Ack { durable }),
            _ => None,
        }
    }
}

fn take_number(bytes: &mut &[u8]) -> Option<usize> {
    let end = bytes.iter().position(|&byte| byte == b' ')?;
    let digits = std::str::from_utf8(&bytes[..end]).ok()?;
    *bytes = &bytes[end + 1..];
    digits.parse().ok()
}
