//! The units that timely sends, and the check of their lengths. timely itself buffers a frame of any length.

use std::io::Write;

use timely_bytes::arc::Bytes;
use timely_communication::Bytesable;

/// Largest content of a frame in bytes. Longer messages are sent in parts.
pub(super) const MOST_CONTENT: usize = 4 << 20;
/// Number of bytes of a frame before its content.
const HEAD: usize = 24;
/// Number of bytes that timely writes before a frame: six numbers, of which the fifth is the length.
const ENVELOPE: usize = 48;

// Kinds of frames.
/// A part of a message. The frame's number says how many parts follow.
pub(super) const MESSAGE: u64 = 0;
/// The frame's number says how many bytes of messages have arrived. Also the sign of life.
pub(super) const RECEIPT: u64 = 1;
/// The sender needs no further message. The frame's number is the peak of its memory.
pub(super) const GOODBYE: u64 = 2;

/// A unit that one process sends to another: a part of a message, a receipt or a goodbye.
pub(super) struct Frame {
    pub(super) kind: u64,
    pub(super) from: usize,
    pub(super) number: u64,
    pub(super) content: Vec<u8>,
}

impl Bytesable for Frame {
    fn from_bytes(bytes: Bytes) -> Frame {
        let (head, content) = bytes.split_at(HEAD);
        let word = |index: usize| u64::from_le_bytes(head.as_chunks().0[index]);
        Frame { kind: word(0), from: word(1) as usize, number: word(2), content: content.to_vec() }
    }

    fn length_in_bytes(&self) -> usize {
        HEAD + self.content.len()
    }

    fn into_bytes<W: Write>(&self, writer: &mut W) {
        let head = [self.kind, self.from as u64, self.number].map(u64::to_le_bytes);
        let written =
            writer.write_all(head.as_flattened()).and_then(|()| writer.write_all(&self.content));
        written.expect("timely has reserved room for the frame");
    }
}

/// Follows the frames in the bytes of a connection.
#[derive(Default)]
pub(super) struct Lengths {
    envelope: Vec<u8>,
    /// Number of bytes of the current frame that have not arrived yet.
    missing: usize,
}

impl Lengths {
    /// Takes the next bytes, and returns whether all frames that they announce have a possible length.
    pub(super) fn accept(&mut self, mut bytes: &[u8]) -> bool {
        while let Some(rest) = bytes.get(self.missing..).filter(|rest| !rest.is_empty()) {
            let (part, rest) = rest.split_at(rest.len().min(ENVELOPE - self.envelope.len()));
            self.envelope.extend(part);
            (bytes, self.missing) = (rest, 0);
            if self.envelope.len() == ENVELOPE {
                let length = u64::from_be_bytes(self.envelope.as_chunks().0[4]);
                if !(HEAD as u64..=(HEAD + MOST_CONTENT) as u64).contains(&length) {
                    return false;
                }
                self.missing = length as usize;
                self.envelope.clear();
            }
        }
        self.missing -= bytes.len();
        true
    }
}

#[cfg(test)]
mod tests {
    use timely_communication::networking::MessageHeader;

    use super::*;

    #[test]
    fn an_impossible_length_is_refused_however_the_bytes_arrive() {
        let most = HEAD + MOST_CONTENT;
        for (last, is_possible) in
            [(HEAD, true), (most, true), (HEAD - 1, false), (most + 1, false), (usize::MAX, false)]
        {
            let mut bytes = Vec::new();
            for (length, sent) in [(HEAD, HEAD), (100, 100), (last, 0)] {
                let header = MessageHeader {
                    channel: 0,
                    source: 1,
                    target_lower: 0,
                    target_upper: 1,
                    length,
                    seqno: 0,
                };
                header.write_to(&mut bytes).unwrap();
                bytes.resize(bytes.len() + sent, 0xff);
            }
            for size in 1..=bytes.len() {
                let mut lengths = Lengths::default();
                assert_eq!(
                    bytes.chunks(size).all(|part| lengths.accept(part)),
                    is_possible,
                    "{last} by {size}"
                );
            }
        }
    }
}
