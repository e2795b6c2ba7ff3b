//! Makes the credentials of a recording from the arguments, and fetches the password.

use std::io::{IsTerminal, Read};
use std::path::Path;

use formats::passwords::AddressParts;
use formats::{Source, TextLines};
use recorder::{Credentials, PASSWORD_VARIABLE, System};

use crate::harness::args::{CredentialArgs, RecordArgs};
use crate::shared::output;
use crate::shared::runtime::error::{Failure, Kind};

/// Number of bytes of a password file that are read. A longer line is no password.
const LONGEST: u64 = 64 << 10;

/// Returns the credentials. Asks for the password if a user has none.
pub(super) fn credentials(system: &dyn System, args: &RecordArgs) -> Result<Credentials, Failure> {
    let (given, mut credentials) = (&args.credentials, Credentials::default());
    let is_built_in = recorder::SYSTEMS.iter().any(|known| known.name() == system.name());
    if is_built_in && args.endpoints.is_empty() {
        let what =
            "users and TLS are for a cluster that already runs; name its nodes with --endpoints";
        return if *given == CredentialArgs::default() {
            Ok(credentials)
        } else {
            Err(Failure::new(Kind::Usage, what))
        };
    }
    if given.auth_scheme.is_some() && system.name() != "zookeeper" {
        return Err(Failure::new(Kind::Usage, "--auth-scheme is only for ZooKeeper"));
    }
    let user = given.user.as_deref().unwrap_or_default();
    let (name, typed) =
        user.split_once(':').map_or((user, None), |(name, password)| (name, Some(password)));
    let addresses = || args.endpoints.iter().map(|address| AddressParts::of(address));
    if typed.is_some() || addresses().any(|address| !address.password.is_empty()) {
        output::note(&format!(
            "other users of this machine can read a password in the command line; prefer --password-file or \
             {PASSWORD_VARIABLE}"
        ));
    }
    credentials.user = (!name.is_empty()).then(|| name.to_owned());
    credentials.password = match (typed, &given.password_file) {
        (Some(_), Some(_)) => {
            return Err(Failure::new(
                Kind::Usage,
                "there are two passwords: in --user, and in --password-file",
            ));
        }
        (Some(typed), None) => Some(typed.to_owned()),
        (None, Some(path)) => {
            Some(read(path).map_err(|why| Failure::new(Kind::File, why).in_file(path))?)
        }
        (None, None) => {
            std::env::var(PASSWORD_VARIABLE).ok().filter(|password| !password.is_empty())
        }
    };
    // Leaves the addresses of a user's own system to its client, which may need no password for them.
    let mut open = addresses().filter(|one| one.password.is_empty());
    let waiting = match (is_built_in, credentials.user.as_deref()) {
        (false, user) => user,
        (true, Some(user)) => open.next().map(|_| user),
        (true, None) => open.map(|one| one.user).find(|user| !user.is_empty()),
    };
    if let Some(user) = waiting.filter(|_| credentials.password.is_none()) {
        credentials.password = Some(prompt(user)?);
    }
    credentials.auth_scheme.clone_from(&given.auth_scheme);
    credentials.authority.clone_from(&given.cacert);
    credentials.certificate.clone_from(&given.cert);
    credentials.key.clone_from(&given.key);
    (credentials.tls, credentials.skips_verification) = (given.tls, given.insecure_skip_tls_verify);
    Ok(credentials)
}

/// Returns the first line of a file, whatever its encoding and line breaks are.
fn read(path: &Path) -> Result<String, String> {
    let file = std::fs::File::open(path).map_err(|error| format!("cannot be read: {error}"))?;
    let mut lines = TextLines::new(Source::new("", file.take(LONGEST)))
        .map_err(|error| error.problem.to_string())?;
    let line = lines.next_line().map_err(|error| error.problem.to_string())?;
    match line.map(|(_, line, _)| line.into_owned()).unwrap_or_default() {
        line if line.is_empty() => Err("has no password in its first line".to_owned()),
        line if line.contains('\0') || line.len() as u64 >= LONGEST => {
            Err("is no text with a password".to_owned())
        }
        line => {
            if line.trim() != line {
                output::note(
                    "the password in the file begins or ends with white space, which counts as part of it",
                );
            }
            Ok(line)
        }
    }
}

/// Asks for a password on the terminal, without showing what the user types.
fn prompt(user: &str) -> Result<String, Failure> {
    let terminal = console::Term::stderr();
    let ask = || {
        terminal
            .write_str(&format!("Password of {user}: "))
            .and_then(|()| terminal.read_secure_line())
            .ok()
    };
    let typed = (terminal.is_term() && std::io::stdin().is_terminal()).then(ask).flatten();
    typed.filter(|password| !password.is_empty()).ok_or_else(|| {
        Failure::new(Kind::Usage, format!("the user `{user}` needs a password")).hint(format!(
            "put it into a file for --password-file, or into the variable {PASSWORD_VARIABLE}"
        ))
    })
}
