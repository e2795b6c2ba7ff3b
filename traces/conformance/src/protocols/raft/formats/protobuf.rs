//! Reads the fields of a Protocol Buffers message without its schema. The few fields of etcd's write-ahead log that
//! matter are not worth a compiler for schemas.

/// The fields of a message. The iterator ends at the first byte that is no field.
#[derive(Clone, Copy)]
pub(super) struct Fields<'a>(pub &'a [u8]);

/// A field, which has a number or bytes.
#[derive(Clone, Copy, Default)]
pub(super) struct Field<'a> {
    pub tag: u64,
    pub number: u64,
    pub bytes: &'a [u8],
}

impl<'a> Fields<'a> {
    /// Returns the first fields by their tags. A missing field is 0 or empty.
    pub(super) fn by_tag<const N: usize>(self) -> [Field<'a>; N] {
        let mut fields = [Field::default(); N];
        for field in self.filter(|field| field.tag < N as u64) {
            fields[field.tag as usize] = field;
        }
        fields
    }

    /// Iterates over the messages in a repeated field.
    pub(super) fn repeated(self, tag: u64) -> impl Iterator<Item = Fields<'a>> {
        self.filter(move |field| field.tag == tag).map(|field| Fields(field.bytes))
    }

    /// Returns the numbers in a repeated field, packed or not.
    pub(super) fn numbers(self, tag: u64) -> Vec<u64> {
        let numbers = |field: Field<'a>| {
            let mut packed = Fields(field.bytes);
            std::iter::from_fn(move || packed.varint())
                .chain(field.bytes.is_empty().then_some(field.number))
        };
        self.filter(|field| field.tag == tag).flat_map(numbers).collect()
    }

    fn varint(&mut self) -> Option<u64> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let (&byte, rest) = self.0.split_first()?;
            self.0 = rest;
            number |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(number);
            }
        }
        None
    }
}

impl<'a> Iterator for Fields<'a> {
    type Item = Field<'a>;

    fn next(&mut self) -> Option<Field<'a>> {
        let key = self.varint()?;
        let (number, length) = match key & 7 {
            0 => (self.varint()?, 0),
            1 => (0, 8),
            2 => (0, usize::try_from(self.varint()?).ok()?),
            5 => (0, 4),
            _ => return None,
        };
        let (bytes, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        Some(Field { tag: key >> 3, number, bytes })
    }
}
