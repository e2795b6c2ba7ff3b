//! Runs the program `quorate`, whose page is tested.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::OnceLock;

/// Returns the root folder of the repository.
fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("this is explorer/browser")
}

/// Returns the path of the program `quorate`: the one in `QUORATE_PROGRAM`, or a new build of this
/// repository.
///
/// # Panics
/// The build fails.
pub fn program() -> &'static Path {
    static PROGRAM: OnceLock<PathBuf> = OnceLock::new();
    PROGRAM.get_or_init(|| std::env::var_os("QUORATE_PROGRAM").map_or_else(build, PathBuf::from))
}

fn build() -> PathBuf {
    // The path of this test program is target/<profile>/build/<package>/<hash>/out/<name>.
    let test = std::env::current_exe().expect("the path of the running test program is known");
    let folder = test.ancestors().nth(5).expect("a profile");
    let mut command = Command::new(env!("CARGO"));
    command.args(["build", "--quiet", "--locked", "--package", "quorate", "--bin", "quorate"]);
    if folder.ends_with("release") {
        command.arg("--release");
    }
    let status = command.current_dir(root()).status().expect("cargo runs");
    assert!(status.success(), "quorate builds");
    folder.join("quorate")
}

/// Runs the program and waits for its end.
///
/// # Panics
/// The program cannot be started.
pub fn run_program(arguments: &[&str], folder: &Path) -> Output {
    Command::new(program()).args(arguments).current_dir(folder).output().expect("quorate runs")
}

/// A running `quorate explore`. Dropping the value stops the program.
pub struct Explorer {
    child: Child,
    address: String,
}

impl Explorer {
    /// Starts the program on a free port.
    ///
    /// # Panics
    /// The program ends without printing a URL.
    pub fn start(arguments: &[&str]) -> Explorer {
        Explorer::start_at("0", arguments)
    }

    /// Stops the program, and starts it on the same port with other arguments.
    ///
    /// # Panics
    /// The program ends without printing a URL.
    pub fn restart(self, arguments: &[&str]) -> Explorer {
        let port = self.address.rsplit(':').next().unwrap_or_default().to_owned();
        drop(self);
        Explorer::start_at(&port, arguments)
    }

    fn start_at(port: &str, arguments: &[&str]) -> Explorer {
        let mut command = Command::new(program());
        command.args(["explore", "--port", port]).args(arguments).current_dir(root());
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().expect("quorate runs");
        let lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        let found = lines.map_while(Result::ok).find_map(|line| address_in(&line));
        let Some(address) = found else {
            let _ = child.kill();
            panic!("quorate explore {arguments:?} printed no URL: {:?}", child.wait());
        };
        Explorer { child, address }
    }

    /// Returns the URL of the server, without a slash at the end.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Returns the URL of a page, such as `#/home`.
    pub fn page(&self, route: &str) -> String {
        format!("{}/{route}", self.address)
    }
}

fn address_in(line: &str) -> Option<String> {
    let begin = line.find("http://")?;
    let address = line[begin..].split_whitespace().next()?;
    Some(address.trim_end_matches('/').to_owned())
}

impl Drop for Explorer {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
