//! The program `quorate-bench`.

fn main() -> std::process::ExitCode {
    bench::main()
}
