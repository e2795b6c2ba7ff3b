//! Parses times from their digits, because a float loses the nanoseconds of a date.

/// Nanoseconds in a second.
const SECOND: u64 = 1_000_000_000;

/// Whole times from this one on stand for "never" in any unit. Most tools write the largest `int64`.
pub(crate) const NEVER: u64 = 1 << 62;

/// A time as it is written. All times of a history are seconds if one has a fraction, and otherwise nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Time {
    pub whole: u64,
    pub billionths: u32,
}

impl Time {
    /// Parses a number such as `12`, `12.5` or `1.25e-05`, to the nearest billionth.
    pub fn parse(text: &str) -> Option<Time> {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let digits = whole.bytes().chain(fraction.bytes());
        if whole.is_empty() || !digits.clone().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        // The tenth decimal decides the rounding.
        let kept = (whole.len() + 10).saturating_add_signed(exponent.parse::<i8>().ok()?.into());
        let mut tenths = 0_u128;
        for digit in digits.chain(std::iter::repeat(b'0')).take(kept) {
            tenths = tenths.checked_mul(10)?.checked_add((digit - b'0').into())?;
        }
        let billionths = tenths.checked_add(5)? / 10;
        let whole = (billionths / u128::from(SECOND)).try_into().ok()?;
        Some(Time { whole, billionths: (billionths % u128::from(SECOND)) as u32 })
    }

    pub fn has_fraction(self) -> bool {
        self.billionths > 0
    }

    /// Takes the time as seconds, and returns its nanoseconds, unless they are too many.
    pub fn seconds_to_nanoseconds(self) -> Option<u64> {
        if self.whole >= NEVER && !self.has_fraction() {
            return Some(self.whole);
        }
        let nanoseconds = self.whole.checked_mul(SECOND)?.checked_add(self.billionths.into())?;
        (nanoseconds < NEVER).then_some(nanoseconds)
    }
}

impl From<u64> for Time {
    fn from(whole: u64) -> Time {
        Time { whole, billionths: 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_keep_each_nanosecond() {
        let read = |text: &str| Time::parse(text)?.seconds_to_nanoseconds();
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..1_000 {
            let time = random.u64(..NEVER) >> random.u32(..62);
            assert_eq!(read(&format!("{}.{:09}", time / SECOND, time % SECOND)), Some(time));
            assert_eq!(read(&format!("{time}e-9")), Some(time));
        }
        assert_eq!(read("0.29999999999999993"), Some(300_000_000));
        for wrong in ["", ".", "-1.5", "1.2.3", "1e", "1e99", "1767225600000.5"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }
}
