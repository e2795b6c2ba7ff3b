//! Virtual time in nanoseconds, the clocks of a node, and the page from which programs read them without a stop.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::sync::atomic::AtomicI64;
use std::sync::atomic::Ordering::Relaxed;

use nix::libc;
use nix::unistd::Pid;

use super::x86_64::{SYSCALL, VdsoFunction, clock_image};
use super::{procfs, raw};

/// A moment or a duration of virtual time, in nanoseconds.
pub(super) type Time = i64;

pub(super) const MICROSECOND: Time = 1_000;
pub(super) const MILLISECOND: Time = 1_000_000;
pub(super) const SECOND: Time = 1_000_000_000;

/// Later than any run, and small enough for sums.
pub(super) const FAR: Time = Time::MAX / 2;

/// The wall clock at the beginning of each run: 2030-01-01.
pub(super) const EPOCH: Time = 1_893_456_000 * SECOND;

/// How long a machine has been up when a run begins: a minute to a hundred days.
pub(super) const UPTIMES: Range<Time> = 60 * SECOND..8_640_000 * SECOND;

/// The time that a server takes from its boot to the start of its services.
pub(super) const BOOT_TIMES: Range<Time> = 5 * SECOND..60 * SECOND;

/// Twice what x86_64.s adds for a read, so that a slow clock never runs backwards.
const COST_OF_A_READ: Time = 100;

/// Number of reads without a stop after which a thread seems to wait for the clock.
const MOST_READS: i64 = 2_000;

/// The file that each program maps: the page with the time, and the code that reads it.
pub(super) const IMAGE: &str = "/tmp/.supervisor/clock";

/// One of the two clocks of a node. Only the wall clock can jump.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Clock {
    Monotonic,
    Wall,
}

impl Clock {
    pub fn of(id: u64) -> Option<Clock> {
        match id as i32 {
            libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI => {
                Some(Clock::Wall)
            }
            libc::CLOCK_MONOTONIC
            | libc::CLOCK_MONOTONIC_RAW
            | libc::CLOCK_MONOTONIC_COARSE
            | libc::CLOCK_BOOTTIME => Some(Clock::Monotonic),
            _ => None,
        }
    }
}

/// A reading of one of a node's clocks.
#[derive(Clone, Copy)]
pub(super) struct Deadline(pub Clock, pub Time);

/// The clocks of a node.
#[derive(Default)]
pub(super) struct Clocks {
    /// The last change, and what the clocks had gained until then.
    since: Time,
    gained: Time,
    drift_ppm: i64,
    jump: Time,
    /// How far the clocks had run when the machine last booted. Negative for a boot before the run.
    booted: Time,
}

impl Clocks {
    fn gain(&self, now: Time) -> Time {
        if self.drift_ppm == 0 {
            return self.gained;
        }
        self.gained
            + (i128::from(now - self.since) * i128::from(self.drift_ppm) / 1_000_000) as Time
    }

    pub fn read(&self, clock: Clock, now: Time) -> Time {
        now + self.gain(now) + self.origin(clock)
    }

    /// Returns what a clock would have shown at the beginning of the run, as it is set now.
    fn origin(&self, clock: Clock) -> Time {
        match clock {
            Clock::Wall => EPOCH + self.jump,
            Clock::Monotonic => -self.booted,
        }
    }

    /// Lets the monotonic clock begin again, so that it shows `uptime` now.
    pub fn reboot(&mut self, now: Time, uptime: Time) {
        self.booted = now + self.gain(now) - uptime;
    }

    /// Whether no fault makes the clocks jump or drift.
    pub fn is_right(&self) -> bool {
        self.jump == 0 && self.drift_ppm == 0
    }

    /// Returns the seconds of the wall clock that `/proc/stat` has for the last boot.
    pub fn boot_time(&self) -> Time {
        (EPOCH + self.booted) / SECOND
    }

    pub fn after(&self, length: Time, now: Time) -> Deadline {
        Deadline(Clock::Monotonic, self.read(Clock::Monotonic, now) + length)
    }

    pub fn left(&self, Deadline(clock, reading): Deadline, now: Time) -> Time {
        (reading - self.read(clock, now)).max(0)
    }

    /// Returns the virtual time of a deadline, or `None` if it has passed.
    pub fn when(&self, deadline: Deadline, now: Time) -> Option<Time> {
        let left = self.left(deadline, now) as u128;
        (left > 0).then(|| {
            now + (left * 1_000_000).div_ceil((1_000_000 + self.drift_ppm) as u128) as Time
        })
    }

    pub fn set(&mut self, jump: Time, drift_ppm: i64, now: Time) {
        let (jump, drift_ppm) = (jump.clamp(-EPOCH, EPOCH), drift_ppm.clamp(-250_000, 250_000));
        *self = Clocks { since: now, gained: self.gain(now), drift_ppm, jump, ..*self };
    }
}

/// Returns the seconds, and the rest in a `unit`.
pub(super) fn split(time: Time, unit: Time) -> [u64; 2] {
    [(time / SECOND) as u64, (time % SECOND / unit) as u64]
}

/// Reads a `timespec` or a `timeval`.
pub(super) fn join([seconds, rest]: [u64; 2], unit: Time) -> nix::Result<Time> {
    if (seconds as i64) < 0 || rest >= SECOND as u64 {
        return Err(nix::errno::Errno::EINVAL);
    }
    Ok((seconds as Time).min(FAR / SECOND) * SECOND + rest as Time * unit)
}

/// The page that all processes share. One suffices, because only one thread runs.
pub(super) struct ClockPage {
    words: &'static [AtomicI64; 512],
    pub image_size: u64,
    /// Where the kernel's vDSO has an instruction for system calls.
    pub syscall_offset: u64,
    pub functions: Vec<VdsoFunction>,
}

impl ClockPage {
    pub fn create() -> io::Result<ClockPage> {
        let lacking = || io::Error::other("the kernel has no usable vDSO");
        let place = procfs::vdso(Pid::this()).ok_or_else(lacking)?;
        let mut vdso = vec![0; (place.end - place.start) as usize];
        File::open("/proc/self/mem")?.read_exact_at(&mut vdso, place.start)?;
        let offset =
            vdso.windows(SYSCALL.len()).position(|code| code == SYSCALL).ok_or_else(lacking)?;
        let (image, functions) = (clock_image(), VdsoFunction::all(&vdso)?);
        std::fs::write(IMAGE, &image)?;
        let words = raw::shared_words(&File::options().read(true).write(true).open(IMAGE)?)?;
        Ok(ClockPage {
            words,
            image_size: image.len() as u64,
            syscall_offset: offset as u64,
            functions,
        })
    }

    pub fn show(&self, clocks: &Clocks, now: Time) {
        self.words[0].store(clocks.read(Clock::Monotonic, now), Relaxed);
        self.words[1].store(clocks.origin(Clock::Wall) - clocks.origin(Clock::Monotonic), Relaxed);
        self.words[2].store(MOST_READS, Relaxed);
    }

    /// Returns the time that reads have taken since [`Self::show`].
    pub fn spent(&self) -> Time {
        (MOST_READS - self.words[2].load(Relaxed).clamp(0, MOST_READS)) * COST_OF_A_READ
    }

    /// Lets the next thread take so many of its process's shortcuts.
    pub fn offer(&self, shortcuts: &[u64], count: u32) {
        let [_, _, _, left, length, _, _, _, _, table @ ..] = self.words;
        left.store(count.into(), Relaxed);
        length.store(shortcuts.len() as i64, Relaxed);
        table.iter().zip(shortcuts).for_each(|(word, calls)| word.store(*calls as i64, Relaxed));
    }

    /// Returns how many of those that were `offered` it has taken.
    pub fn taken(&self, offered: u32) -> u32 {
        offered - self.words[3].load(Relaxed).clamp(0, offered.into()) as u32
    }

    /// Returns the descriptors to which shortcuts have written since the last call.
    pub fn written_descriptors(&self) -> impl Iterator<Item = i32> + use<> {
        (0..).step_by(64).zip(&self.words[5..9]).flat_map(|(first, word)| {
            let bits = word.swap(0, Relaxed);
            (0..64 - bits.leading_zeros() as i32)
                .filter(move |bit| bits >> bit & 1 != 0)
                .map(move |bit| first + bit)
        })
    }

    pub fn is_used_up(&self) -> bool {
        self.words[2].load(Relaxed) < 0
    }
}
