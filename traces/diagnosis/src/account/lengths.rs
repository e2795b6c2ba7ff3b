//! Lengths of time, which are no more exact than the times of the lines at their ends.

use std::fmt;

use super::endings::Point;
use conformance::observed::{SECOND, Time};

/// The time between two lines, with the bounds that their clocks allow.
#[derive(Clone, Copy)]
pub(super) struct Length {
    /// The difference between the times that the account shows.
    pub nominal: Time,
    pub least: Time,
    /// `None` if the line at the end has no time.
    pub most: Option<Time>,
}

impl Length {
    pub(super) const ZERO: Length = Length { nominal: 0, least: 0, most: Some(0) };

    pub(super) fn between(from: impl Into<Point>, until: impl Into<Point>) -> Length {
        let (from, until) = (from.into(), until.into());
        if from.place == until.place {
            return Length::ZERO;
        }
        let nominal = until.time - from.time;
        Length {
            nominal,
            least: from.slack.known().map_or(0, |slack| (nominal - slack).max(0)),
            most: until.slack.known().map(|slack| nominal + slack),
        }
    }

    fn is_nearly_exact(self) -> bool {
        self.most.is_some_and(|most| most >= 120 * SECOND && most - self.least <= 2 * SECOND)
    }

    pub(super) fn plus(self, other: Length) -> Length {
        Length {
            nominal: self.nominal + other.nominal,
            least: self.least + other.least,
            most: self.most.zip(other.most).map(|(one, other)| one + other),
        }
    }
}

impl fmt::Display for Length {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (least, least_unit) = rounded(self.least);
        match self.most.map(rounded) {
            None if self.least == 0 => write!(f, "an unknown time"),
            None => write!(f, "at least {least} {least_unit}"),
            _ if self.most <= Some(0) => write!(f, "a moment"),
            Some((most, unit)) if self.least == 0 => write!(f, "at most {most} {unit}"),
            // Rounding to minutes hides more than the slack does.
            Some((most, unit)) if self.is_nearly_exact() => write!(f, "{most} {unit}"),
            Some((most, unit)) if unit != least_unit => {
                write!(f, "{least} {least_unit} to {most} {unit}")
            }
            Some((most, unit)) if most != least => write!(f, "{least} to {most} {unit}"),
            Some((most, unit)) => write!(f, "{most} {unit}"),
        }
    }
}

fn rounded(time: Time) -> (String, &'static str) {
    match time as f64 / SECOND as f64 {
        seconds @ ..0.9995 => (format!("{:.0}", (seconds * 1000.0).max(1.0)), "ms"),
        seconds @ ..10.0 => (format!("{seconds:.1}"), "s"),
        seconds @ ..120.0 => (format!("{seconds:.0}"), "s"),
        seconds @ ..7200.0 => (format!("{:.0}", seconds / 60.0), "minutes"),
        seconds @ ..172_800.0 => (format!("{:.0}", seconds / 3600.0), "hours"),
        seconds => (format!("{:.0}", seconds / 86_400.0), "days"),
    }
}
