//! First layer of reading: from bytes to text, whatever the compression and the encoding.

pub(crate) mod gzip;
pub(crate) mod text_decoding;
pub(crate) mod text_lines;
