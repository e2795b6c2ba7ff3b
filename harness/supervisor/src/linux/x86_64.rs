//! What depends on the processor: registers, instructions that differ between runs, and the code that is replaced.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Mutex, PoisonError};

use elf::ElfBytes;
use elf::endian::LittleEndian;
use nix::libc::user_regs_struct;
use syscalls::Sysno;

use super::raw::{self, IMAGE_ADDRESS};

pub(super) const ARCHITECTURE: seccompiler::TargetArch = seccompiler::TargetArch::x86_64;

pub(super) const PAGE: usize = 4096;

/// The machine code of the instruction `syscall`.
pub(super) const SYSCALL: [u8; 2] = [0x0f, 0x05];

/// The instruction of `clock_getres` in x86_64.s.
pub(super) const SYSCALL_IN_IMAGE: u64 = IMAGE_ADDRESS + PAGE as u64 + 512 + 5;

/// The functions of the vDSO that are replaced, in the order of their code in x86_64.s.
const FUNCTIONS: [&str; 6] =
    ["clock_gettime", "gettimeofday", "time", "getcpu", "clock_getres", "getrandom"];

/// The registers of a thread, with accessors for the calling convention of system calls.
#[derive(Clone, Copy)]
pub(super) struct Registers(pub user_regs_struct);

impl Registers {
    pub fn number(&self) -> usize {
        self.0.orig_rax as usize
    }

    pub fn arguments(&self) -> [u64; 6] {
        let all = &self.0;
        [all.rdi, all.rsi, all.rdx, all.r10, all.r8, all.r9]
    }

    pub fn result(&self) -> i64 {
        self.0.rax as i64
    }

    pub fn stack(&self) -> u64 {
        self.0.rsp
    }

    pub fn instruction(&self) -> u64 {
        self.0.rip
    }

    pub fn is_64_bit(&self) -> bool {
        self.0.cs == 0x33
    }

    /// Makes the kernel skip the current call.
    pub fn set_result(&mut self, result: i64) {
        (self.0.orig_rax, self.0.rax) = (u64::MAX, result as u64);
    }

    /// Makes the kernel skip the current call, if there is one, and changes no register that a program sees.
    pub fn skip_call(&mut self) {
        self.0.orig_rax = u64::MAX;
    }

    pub fn with_call(mut self, call: Sysno, arguments: &[u64]) -> Registers {
        let user_regs_struct { rdi, rsi, rdx, r10, r8, r9, orig_rax, .. } = &mut self.0;
        *orig_rax = call.id() as u64;
        for (register, value) in [rdi, rsi, rdx, r10, r8, r9].into_iter().zip(arguments) {
            *register = *value;
        }
        self
    }

    /// Returns the registers that make the current call anew, by the instruction at `address`.
    pub fn calling_from(mut self, address: u64) -> Registers {
        self.set_result(self.0.orig_rax as i64);
        self.0.rip = address;
        self
    }

    /// Executes the instruction `code`, if it is one that the supervisor traps.
    pub fn emulate(&mut self, code: &[u8], time: u64) -> Option<Trapped> {
        let all = &mut self.0;
        let stamp = (time & 0xffff_ffff, time >> 32);
        let mut kind = Trapped::Clock;
        match code {
            // rdtsc
            [0x0f, 0x31, ..] => (all.rax, all.rdx) = stamp,
            // rdtscp
            [0x0f, 0x01, 0xf9] => ((all.rax, all.rdx), all.rcx, all.rip) = (stamp, 0, all.rip + 1),
            [0x0f, 0xa2, ..] => {
                [all.rax, all.rbx, all.rcx, all.rdx] =
                    cpuid(all.rax as u32, all.rcx as u32).map(u64::from);
                kind = Trapped::Cpuid;
            }
            _ => return None,
        }
        all.rip += 2;
        Some(kind)
    }
}

/// The kinds of instructions that the supervisor executes in place of a thread.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Trapped {
    /// A read of the time stamp counter.
    Clock,
    /// A question about the processor.
    Cpuid,
}

/// Lets `cpuid` and `rdtsc` fault in this thread as in the supervised ones. The kernel would otherwise change that at
/// each switch. This ends if the thread uses one after all, as an allocator that reads the clock does.
pub(super) fn speed_up_switches() -> nix::Result<()> {
    // The standard library asks only once, for all crates.
    std::hint::black_box(is_x86_feature_detected!("tbm"));
    raw::end_traps_at_first_fault()?;
    raw::trap_cpuid(true);
    raw::trap_time_stamps(true)
}

/// Hides the number of the core, and the instructions whose results no seed decides.
fn cpuid(leaf: u32, subleaf: u32) -> [u32; 4] {
    const RDRAND: u32 = 1 << 30;
    const RDSEED: u32 = 1 << 18;
    const TRANSACTIONS: u32 = 1 << 4 | 1 << 11;
    const RDPID: u32 = 1 << 22;
    // Each new program asks dozens of times, which is slow in a virtual machine.
    static KNOWN: Mutex<BTreeMap<[u32; 2], [u32; 4]>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let [a, b, c, d] = *known.entry([leaf, subleaf]).or_insert_with(|| {
        raw::trap_cpuid(false);
        let answer = raw::cpuid(leaf, subleaf);
        raw::trap_cpuid(true);
        answer
    });
    match (leaf, subleaf) {
        (1, _) => [a, b & 0x00ff_ffff, c & !RDRAND, d],
        (7, 0) => [a, b & !(RDSEED | TRANSACTIONS), c & !RDPID, d],
        (0xb | 0x1f, _) => [a, b, c, 0],
        (0x8000_001e, _) => [0; 4],
        _ => [a, b, c, d],
    }
}

/// Returns the clock's image: a page of data, and a page with the code of x86_64.s.
pub(super) fn clock_image() -> Vec<u8> {
    let mut image = [&[0; PAGE][..], &raw::QUORATE_CLOCK_CODE].concat();
    image.resize(2 * PAGE, 0);
    image
}

/// A function of the kernel's vDSO. It is changed in place, because programs have several ways to find it.
#[derive(Clone, Copy)]
pub(super) struct VdsoFunction {
    offset: u64,
    /// The address of the code that replaces it.
    target: u64,
}

impl VdsoFunction {
    pub fn all(vdso: &[u8]) -> io::Result<Vec<VdsoFunction>> {
        let unreadable = |error| io::Error::other(format!("the vDSO cannot be read: {error}"));
        let file = ElfBytes::<LittleEndian>::minimal_parse(vdso).map_err(unreadable)?;
        let table = file.dynamic_symbol_table().map_err(unreadable)?;
        let (symbols, names) = table.ok_or_else(|| io::Error::other("the vDSO has no symbols"))?;
        let (room, mut all) = (raw::QUORATE_CLOCK_CODE.len() / FUNCTIONS.len(), Vec::new());
        for symbol in symbols {
            let name =
                names.get(symbol.st_name as usize).map_err(unreadable)?.strip_prefix("__vdso_");
            if let Some(index) = FUNCTIONS.iter().position(|known| Some(*known) == name) {
                let target = IMAGE_ADDRESS + (PAGE + index * room) as u64;
                all.push(VdsoFunction { offset: symbol.st_value, target });
            }
        }
        Ok(all)
    }

    /// Returns an address and its new code, given the address of the vDSO; `None` if the image is out of reach.
    pub fn edit(self, vdso: u64) -> Option<(u64, Vec<u8>)> {
        Some((vdso + self.offset, jump(vdso + self.offset, self.target)?))
    }
}

/// Returns the code of a jump; `None` if it would go further than 2 GiB.
fn jump(from: u64, to: u64) -> Option<Vec<u8>> {
    let distance = i32::try_from(to.wrapping_sub(from + 5) as i64).ok()?;
    Some([&[0xe9][..], &distance.to_le_bytes()].concat())
}

/// The ways in which the GNU C library 2.36 and Go prepare a call. Instructions cannot be decoded backwards, so the
/// first part only identifies the second. That part can run at any address, and has room for a jump.
const PREPARATIONS: &[[&[u8]; 2]] = {
    // mov edi, [rsp + 8]
    const DESCRIPTOR: &[u8] = &[0x8b, 0x7c, 0x24, 0x08];
    // xor r8d, r8d
    const NO_ADDRESS: &[u8] = &[0x45, 0x31, 0xc0];
    &[
        // read
        [&[0x41, 0x89, 0xc0], &[0x8b, 0x7c, 0x24, 0x08, 0x31, 0xc0]],
        // write, writev, send and recv
        [DESCRIPTOR, &[0xb8, 1, 0, 0, 0]],
        [DESCRIPTOR, &[0xb8, 20, 0, 0, 0]],
        [NO_ADDRESS, &[0xb8, 44, 0, 0, 0]],
        [NO_ADDRESS, &[0xb8, 45, 0, 0, 0]],
        // Syscall6 of Go
        [&[0x49, 0x89, 0xf2, 0x48, 0x89, 0xfa], &[0x48, 0x89, 0xce, 0x48, 0x89, 0xdf]],
    ]
};

/// Number of bytes in the longest of them.
const LONGEST_PREPARATION: usize = 12;

/// The instruction `syscall`, and the beginning of a `cmp rax`, after which the old flags do not matter.
const CALL_AND_TEST: [u8; 4] = [SYSCALL[0], SYSCALL[1], 0x48, 0x3d];

/// An instruction for a system call that can get a shortcut.
pub(super) struct CallSite {
    address: u64,
    preparation: &'static [u8],
}

impl CallSite {
    /// Recognises the call that ends at an address. `read` returns a number of bytes from an address.
    pub fn before(end: u64, read: impl Fn(u64, usize) -> Option<Vec<u8>>) -> Option<CallSite> {
        let address = end - SYSCALL.len() as u64;
        let code =
            read(address - LONGEST_PREPARATION as u64, LONGEST_PREPARATION + CALL_AND_TEST.len())?;
        let before = code.strip_suffix(&CALL_AND_TEST)?;
        let [_, preparation] =
            PREPARATIONS.iter().find(|parts| before.ends_with(&parts.concat()))?;
        Some(CallSite { address, preparation })
    }

    /// Returns an address within the reach of a jump that is probably free.
    pub fn nearby(&self) -> u64 {
        self.address.saturating_sub(1 << 30).max(1 << 16) & !(PAGE as u64 - 1)
    }

    /// Returns the code for a new page and then the jump to it, each with its address. Nothing if it is out of reach.
    pub fn edits(&self, page: u64) -> Vec<(u64, Vec<u8>)> {
        let from = self.address - self.preparation.len() as u64;
        let Some(jump) = jump(from, page) else { return Vec::new() };
        let exits = [self.address, self.address + SYSCALL.len() as u64].map(u64::to_le_bytes);
        let shortcut = [self.preparation, &raw::QUORATE_SHORTCUT_CODE, exits.as_flattened()];
        vec![(page, shortcut.concat()), (from, jump)]
    }
}
