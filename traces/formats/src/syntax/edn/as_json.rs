//! Converts EDN to JSON: keywords and symbols become texts without a colon, sets become arrays, and tags are dropped.

use super::{Scanner, Stop, closing, unescape};

impl Scanner<'_> {
    /// Reads the next form, which is within `depth` others.
    pub fn json(&mut self, depth: usize) -> Result<String, Stop> {
        self.deeper(depth)?;
        self.skip_blank_at(depth)?;
        match self.bytes[self.at..] {
            [open @ (b'(' | b'['), ..] => self.json_array(closing(open), depth),
            [b'#', b'{', ..] => {
                self.advance();
                self.json_array(b'}', depth)
            }
            [b'{', ..] => self.json_object(depth),
            [b'#', next, ..] if next != b'#' => self.tag().and_then(|()| self.json(depth + 1)),
            [b'"', ..] => Ok(quoted(&unescape(self.string()?).map_err(|text| self.wrong(text))?)),
            _ => {
                let atom = self.raw()?;
                Ok(json_atom(self.utf8(atom.bytes)?))
            }
        }
    }

    fn json_array(&mut self, close: u8, depth: usize) -> Result<String, Stop> {
        Ok(format!("[{}]", self.json_elements(close, depth)?.join(",")))
    }

    fn json_object(&mut self, depth: usize) -> Result<String, Stop> {
        let elements = self.json_elements(b'}', depth)?;
        let (pairs, []) = elements.as_chunks() else {
            return Err(self.wrong("a map has a key without a value"));
        };
        let fields = pairs.iter().map(|[name, value]| match name.starts_with('"') {
            true => Ok(format!("{name}:{value}")),
            // Each level of quoting doubles the backslashes, so maps within keys could fill the memory.
            false if name.contains('{') => Err(self.wrong("the key of a map cannot contain a map")),
            false => Ok(format!("{}:{value}", quoted(name))),
        });
        Ok(format!("{{{}}}", fields.collect::<Result<Vec<_>, _>>()?.join(",")))
    }

    fn json_elements(&mut self, close: u8, depth: usize) -> Result<Vec<String>, Stop> {
        self.advance();
        let mut elements = Vec::new();
        loop {
            self.skip_blank_at(depth)?;
            if self.close(close) {
                return Ok(elements);
            }
            elements.push(self.json(depth + 1)?);
        }
    }
}

fn json_atom(atom: &str) -> String {
    let digits = atom.trim_start_matches('+').trim_end_matches(['N', 'M']);
    match atom {
        "nil" => "null".to_owned(),
        "true" | "false" => atom.to_owned(),
        _ if digits.parse::<serde_json::Number>().is_ok() => digits.to_owned(),
        _ => quoted(atom.strip_prefix(':').unwrap_or(atom)),
    }
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}
