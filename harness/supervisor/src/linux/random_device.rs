//! Lets `std::random_device` of GCC's C++ library take its numbers from the supervisor. It prefers the instructions
//! `rdseed` and `rdrand`, which many processors cannot hide.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;

use elf::ElfBytes;
use elf::endian::LittleEndian;

use super::descriptors::Descriptor;
use super::procfs::{self, FileId};
use super::tracee::Tracee;

const LIBRARY: &str = "/libstdc++.so";

/// The symbol of `std::random_device::_M_getval`, which returns four random bytes.
const FUNCTION: &str = "_ZNSt13random_device9_M_getvalEv";

/// The code that takes its place.
#[rustfmt::skip]
const REPLACEMENT: [u8; 20] = [
    0x50,                         // push rax
    0x48, 0x89, 0xe7,             // mov rdi, rsp
    0xbe, 0x04, 0x00, 0x00, 0x00, // mov esi, 4
    0x31, 0xd2,                   // xor edx, edx
    0xb8, 0x3e, 0x01, 0x00, 0x00, // mov eax, SYS_getrandom
    0x0f, 0x05,                   // syscall
    0x58,                         // pop rax
    0xc3,                         // ret
];

/// Must be called when a process closes a file, as the loader does once it has mapped a library.
pub(super) fn replace_if_loaded(tracee: &Tracee, file: &Descriptor) -> Option<()> {
    static OFFSETS: Mutex<BTreeMap<FileId, Option<u64>>> = Mutex::new(BTreeMap::new());
    let path = file.path.to_str().filter(|path| path.contains(LIBRARY))?;
    let offset = (*OFFSETS.lock().ok()?.entry(file.id).or_insert_with(|| offset_in(&file.path)))?;
    let start = procfs::start_of_library(tracee.tid, path)?;
    tracee.write_code(start + offset, &REPLACEMENT).ok()
}

/// Returns the distance of the function from the beginning of the loaded library.
fn offset_in(library: &Path) -> Option<u64> {
    let bytes = std::fs::read(library).ok()?;
    let file = ElfBytes::<LittleEndian>::minimal_parse(&bytes).ok()?;
    let (symbols, names) = file.dynamic_symbol_table().ok()??;
    let symbol =
        symbols.iter().find(|one| names.get(one.st_name as usize).ok() == Some(FUNCTION))?;
    (symbol.st_size >= REPLACEMENT.len() as u64).then_some(symbol.st_value)
}
