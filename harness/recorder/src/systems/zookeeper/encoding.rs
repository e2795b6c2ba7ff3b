//! Encodes requests and decodes answers of the protocol of ZooKeeper.

/// Maximum length of an answer in bytes. Answers to the recorder are much shorter. The limit keeps a wrong
/// length from filling the memory.
const LONGEST: usize = 16 << 20;

/// Metadata of a node in the tree of ZooKeeper.
#[derive(Debug, Clone, Copy)]
pub(super) struct Stat {
    /// ID of the last transaction that changed the node.
    pub(super) mzxid: i64,
    pub(super) version: i32,
}

/// A request that is being encoded.
#[derive(Default)]
pub(super) struct Packet(Vec<u8>);

impl Packet {
    pub(super) fn int(mut self, value: i32) -> Packet {
        self.0.extend(value.to_be_bytes());
        self
    }

    pub(super) fn long(mut self, value: i64) -> Packet {
        self.0.extend(value.to_be_bytes());
        self
    }

    pub(super) fn flag(mut self, value: bool) -> Packet {
        self.0.push(u8::from(value));
        self
    }

    pub(super) fn buffer(mut self, bytes: &[u8]) -> Packet {
        self = self.int(bytes.len() as i32);
        self.0.extend(bytes);
        self
    }

    pub(super) fn text(self, text: &str) -> Packet {
        self.buffer(text.as_bytes())
    }

    /// Returns the length of the request, followed by its bytes.
    pub(super) fn framed(self) -> Vec<u8> {
        let mut bytes = (self.0.len() as i32).to_be_bytes().to_vec();
        bytes.extend(self.0);
        bytes
    }
}

/// An answer that is being decoded.
pub(super) struct Answer {
    bytes: Vec<u8>,
    at: usize,
}

impl Answer {
    /// Removes the first answer from the bytes that have arrived. Returns `None` if the answer is not
    /// complete yet.
    pub(super) fn first_of(arrived: &mut Vec<u8>) -> Result<Option<Answer>, String> {
        let Some(length) = arrived.first_chunk::<4>() else { return Ok(None) };
        let length = usize::try_from(i32::from_be_bytes(*length)).unwrap_or(usize::MAX);
        if length > LONGEST {
            return Err("the length of an answer is negative or too large".to_owned());
        }
        if arrived.len() < 4 + length {
            return Ok(None);
        }
        let bytes = arrived.drain(..4 + length).skip(4).collect();
        Ok(Some(Answer { bytes, at: 0 }))
    }

    fn take(&mut self, length: usize) -> Result<&[u8], String> {
        let bytes = self.bytes.get(self.at..self.at + length);
        self.at += length;
        bytes.ok_or_else(|| "an answer is shorter than expected".to_owned())
    }

    pub(super) fn int(&mut self) -> Result<i32, String> {
        let bytes = self.take(4)?.try_into().unwrap_or_default();
        Ok(i32::from_be_bytes(bytes))
    }

    pub(super) fn long(&mut self) -> Result<i64, String> {
        let bytes = self.take(8)?.try_into().unwrap_or_default();
        Ok(i64::from_be_bytes(bytes))
    }

    pub(super) fn buffer(&mut self) -> Result<Vec<u8>, String> {
        // ZooKeeper encodes absent data with the length -1.
        let length = usize::try_from(self.int()?).unwrap_or(0);
        self.take(length.min(LONGEST)).map(<[u8]>::to_vec)
    }

    pub(super) fn text(&mut self) -> Result<String, String> {
        String::from_utf8(self.buffer()?).map_err(|error| error.to_string())
    }

    pub(super) fn stat(&mut self) -> Result<Stat, String> {
        let _created = self.long()?;
        let mzxid = self.long()?;
        let _times = (self.long()?, self.long()?);
        Ok(Stat { mzxid, version: self.int()? })
    }
}
