//! Finds the time in a line of a log, whatever logger has written it.

use chrono::{DateTime, Datelike, NaiveDate};

/// Microseconds since 1970. Times without a date lie in 1970, and dates without a year in 1976.
pub type Time = i64;

/// One second as a [`Time`].
pub const SECOND: Time = 1_000_000;
const DAY: Time = 86_400 * SECOND;

/// A leap year, so that every day exists.
const NO_YEAR: i32 = 1976;

const MONTHS: [&[u8]; 12] = [
    b"Jan", b"Feb", b"Mar", b"Apr", b"May", b"Jun", b"Jul", b"Aug", b"Sep", b"Oct", b"Nov", b"Dec",
];

/// A time in a line.
#[derive(Clone, Copy)]
pub(crate) struct Stamp {
    pub time: Time,
    pub slack: Slack,
    pub has_zone: bool,
    /// Position of the byte after it.
    pub end: usize,
}

/// How much later than its time a line may have been written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Slack(u32);

impl Slack {
    /// For a line whose time is exact.
    pub const NONE: Slack = Slack(0);
    /// For a line that has only the time of an earlier one.
    pub(crate) const UNKNOWN: Slack = Slack(u32::MAX);
    const WHOLE_SECOND: Slack = Slack(SECOND as u32);

    /// Returns the slack, unless the line has only the time of an earlier one.
    pub fn known(self) -> Option<Time> {
        (self != Slack::UNKNOWN).then_some(self.0.into())
    }

    /// Returns whether the line has whole seconds.
    pub(crate) fn is_coarse(self) -> bool {
        self != Slack::NONE && self != Slack::UNKNOWN
    }

    /// Returns the slack of a line with whole seconds that is no earlier than `time`.
    pub(crate) fn rest_of_second(time: Time) -> Slack {
        Slack((SECOND - time.rem_euclid(SECOND)) as u32)
    }

    /// `rest` is the text after the seconds.
    fn before(rest: &[u8]) -> Slack {
        if matches!(rest, [b'.' | b',', b'0'..=b'9', ..]) {
            Slack::NONE
        } else {
            Slack::WHOLE_SECOND
        }
    }
}

fn number(text: &[u8]) -> Option<u32> {
    text.iter().try_fold(0, |sum, byte| Some(sum * 10 + char::from(*byte).to_digit(10)?))
}

/// Iterates over the times of the form `12:34:56` in a line.
pub(crate) fn stamps(text: &str) -> impl Iterator<Item = Stamp> {
    memchr::memchr_iter(b':', text.as_bytes())
        .filter_map(|colon| stamp(text.as_bytes(), colon.checked_sub(2)?))
}

fn stamp(text: &[u8], start: usize) -> Option<Stamp> {
    let (before, rest) = text.split_at(start);
    let &[h, hh, b':', m, mm, b':', s, ss, ref rest @ ..] = rest else { return None };
    let seconds = (number(&[h, hh])? * 60 + number(&[m, mm])?) * 60 + number(&[s, ss])?;
    // Groups of an IPv6 address look the same.
    if seconds > 86_400 || matches!(before.last(), Some(b':' | b'0'..=b'9')) {
        return None;
    }
    let slack = Slack::before(rest);
    let (fraction, rest) = fraction(rest);
    let zone = match *rest.strip_prefix(b" ").unwrap_or(rest) {
        [b'Z', b'a'..=b'z', ..] => None,
        [b'Z', ..] | [b'U', b'T', b'C', ..] => Some(0),
        [sign @ (b'+' | b'-'), h, hh, b':', m, mm, ..]
        | [sign @ (b'+' | b'-'), h, hh, m, mm, ..] => {
            let minutes =
                number(&[h, hh]).zip(number(&[m, mm])).map(|(h, m)| Time::from(h * 60 + m));
            minutes.map(|minutes| if sign == b'-' { -minutes } else { minutes })
        }
        _ => None,
    };
    let day = date(before).map_or(180, |date| Time::from(date.to_epoch_days()));
    let time = day * DAY + (Time::from(seconds) - 60 * zone.unwrap_or(0)) * SECOND + fraction;
    Some(Stamp { time, slack, has_zone: zone.is_some(), end: text.len() - rest.len() })
}

fn fraction(text: &[u8]) -> (Time, &[u8]) {
    let [b'.' | b',', rest @ ..] = text else { return (0, text) };
    let length = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let micros = number(&rest[..length.min(6)]).unwrap_or(0) * 10_u32.pow(6 - length.min(6) as u32);
    (micros.into(), &rest[length..])
}

/// Reads the date that ends one byte before the end of `text`.
fn date(text: &[u8]) -> Option<NaiveDate> {
    let (year, month, day) = match *text {
        [.., y, yy, b'-' | b'/', m, mm, b'-' | b'/', d, dd, _]
        | [.., b'I' | b'W' | b'E' | b'F', y @ b'0'..=b'9', yy, m, mm, d, dd, _] => {
            (2000 + number(&[y, yy])? as i32, number(&[m, mm])?, number(&[d, dd])?)
        }
        [.., b'I' | b'W' | b'E' | b'F', m @ (b'0' | b'1'), mm, d, dd, _] => {
            (NO_YEAR, number(&[m, mm])?, number(&[d, dd])?)
        }
        _ => {
            let mut words =
                text.rsplit(|byte| !byte.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
            let (day, month) = (words.next().filter(|day| day.len() <= 2)?, words.next()?);
            (NO_YEAR, MONTHS.iter().position(|name| *name == month)? as u32 + 1, number(day)?)
        }
    };
    NaiveDate::from_ymd_opt(year, month, day)
}

/// Returns the time of a line whose message is at `position`. The server's own time stands nearest to the message,
/// and is the same in every copy of the line.
pub(crate) fn of_line(text: &str, position: usize) -> Option<Stamp> {
    let (before, after) = text.split_at(position);
    let in_json = |stamp: &Stamp| since_1970(before[stamp.end..].split_once('{')?.1);
    stamps(before)
        .last()
        .map(|stamp| in_json(&stamp).unwrap_or(stamp))
        .or_else(|| since_1970(text))
        .or_else(|| stamps(after).find(|stamp| stamp.time > 365 * DAY))
}

fn since_1970(text: &str) -> Option<Stamp> {
    // The keys of servers come first. A collector may have escaped their quotes.
    let keys = ["\"ts", "\"timeMillis", "\"__REALTIME_TIMESTAMP", "\"timestamp"];
    let value = |key| {
        text.split(key).skip(1).find_map(|rest| rest.trim_start_matches('\\').strip_prefix("\":"))
    };
    let rest = keys.into_iter().find_map(value)?.trim_start_matches([' ', '"']);
    let length = rest.bytes().take_while(u8::is_ascii_digit).count();
    let unit =
        [(10, SECOND), (13, 1000), (16, 1)].into_iter().find(|(digits, _)| *digits == length)?.1;
    let time = rest[..length].parse::<Time>().ok()? * unit + fraction(&rest.as_bytes()[length..]).0;
    let slack =
        if unit == SECOND { Slack::before(&rest.as_bytes()[length..]) } else { Slack::NONE };
    Some(Stamp { time, slack, has_zone: true, end: 0 })
}

pub(crate) fn has_year(time: Time) -> bool {
    time > 20 * 365 * DAY
}

/// Gives a time the date or year that it lacks, so that it lies nearest to `other`.
pub(crate) fn near(time: Time, other: Time) -> Time {
    if time == 0 || other == 0 || has_year(time) {
        return time;
    }
    if time < 2 * 365 * DAY {
        return time + (other - time + DAY / 2).div_euclid(DAY) * DAY;
    }
    let [own, theirs] =
        [time, other].map(|time| DateTime::from_timestamp_micros(time).unwrap_or_default());
    let years = (-1..=1).filter_map(|step| own.with_year(theirs.year() + step));
    years
        .map(|time| time.timestamp_micros())
        .min_by_key(|time| (time - other).abs())
        .unwrap_or(time)
}

/// Writes a time without the parts that its line lacks.
pub fn text(time: Time) -> String {
    let moment = DateTime::from_timestamp_micros(time).unwrap_or_default().naive_utc();
    let (date, millis) = (moment.date().to_string(), time.rem_euclid(DAY) / 1000);
    let (seconds, millis) = (millis / 1000, millis % 1000);
    let clock =
        format!("{:02}:{:02}:{:02}.{millis:03}", seconds / 3600, seconds / 60 % 60, seconds % 60);
    match time {
        _ if has_year(time) => format!("{date} {clock}"),
        _ if time < 2 * 365 * DAY => clock,
        _ => format!("{} {clock}", &date[5..]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn time(line: &str) -> Time {
        of_line(line, line.find('!').unwrap()).unwrap().time
    }

    #[test]
    fn the_times_of_common_loggers_are_read() {
        for line in [
            r#"{"ts":"2026-03-04T17:00:01.250+0800","msg":"!"}"#,
            r#"{"@message":"!","@timestamp":"2026-03-04T04:00:01.250000-05:00"}"#,
            r#"{"ts":1772614801.25,"msg":"!"}"#,
            "2026-03-04 09:00:01,250 [Peer/fe80:0:0:0:10:20:30:40:2181] - !",
            "Mar  4 10:00:02 host server[7]: name2026/03/04 09:00:01.25 INFO: !",
            r#"2026-03-05T00:00:00Z stderr F {"ts":1772614801.25,"msg":"!"}"#,
            r#"{"time":"2026-03-05T00:00:00Z","log":"{\"ts\":1772614801.25,\"msg\":\"!\"}"}"#,
            "I260304 09:00:01.250000 12 !",
        ] {
            assert_eq!(text(time(line)), "2026-03-04 09:00:01.250", "{line}");
        }
        assert_eq!(text(time("Mar  4 09:00:01 host !")), "03-04 09:00:01.000");
        assert_eq!(text(time("I0304 09:00:01.250000 !")), "03-04 09:00:01.250");
        assert_eq!(text(time("09:00:01,250 INFO !")), "09:00:01.250");
    }

    #[test]
    fn incomplete_times_go_on_after_midnight_and_new_year() {
        for pair in [["23:59:59 !", "00:00:01 !"], ["Dec 31 23:59:59 !", "Jan  1 00:00:01 !"]] {
            let [before, after] = pair.map(time);
            assert_eq!(near(after, before) - before, 2 * SECOND);
            assert_eq!(after - near(before, after), 2 * SECOND);
        }
    }
}
