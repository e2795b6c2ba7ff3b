//! Pins the counts of the mirrors in TLA+.
