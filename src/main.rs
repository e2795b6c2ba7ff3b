//! The program `quorate`: the command line with the built-in protocols.

fn main() -> std::process::ExitCode {
    quorate::main(models::PROTOCOLS)
}
