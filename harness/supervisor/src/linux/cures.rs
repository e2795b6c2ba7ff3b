//! Says what to change on a machine that does not permit the supervisor.

use std::io;
use std::path::Path;

use crate::job::Error;

/// The options with which Docker and Podman permit the supervisor.
const OPTIONS: &str = "--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined";

/// The command that lifts Ubuntu's restriction of user namespaces.
const LIFT: &str = "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0";

/// Returns the error for a step that the machine does not permit, with the cure that fits its settings.
pub(super) fn forbidden(step: &str, error: &io::Error) -> Error {
    Error::Unavailable(format!("{step} fails with: {error}; {}", cure()))
}

fn cure() -> String {
    let is = |setting: &str, value| {
        std::fs::read_to_string(format!("/proc/sys/{setting}"))
            .is_ok_and(|text| text.trim() == value)
    };
    if is("user/max_user_namespaces", "0") {
        return "user namespaces are switched off; raise the sysctl user.max_user_namespaces"
            .into();
    }
    if is("kernel/unprivileged_userns_clone", "0") {
        return "only root may create user namespaces; set the sysctl kernel.unprivileged_userns_clone to 1".into();
    }
    if is("kernel/yama/ptrace_scope", "3") {
        return "Yama forbids ptrace; boot with the sysctl kernel.yama.ptrace_scope below 3".into();
    }
    let is_container =
        ["/.dockerenv", "/run/.containerenv"].iter().any(|mark| Path::new(mark).exists());
    let is_restricted = is("kernel/apparmor_restrict_unprivileged_userns", "1");
    let is_github = std::env::var_os("GITHUB_ACTIONS").is_some();
    // AppArmor's restriction also hits an unconfined container, unless its process has `CAP_SYS_ADMIN`.
    match (is_container, is_restricted, is_github) {
        (true, _, true) => format!("run the job's container as root, with `options: --cap-add SYS_ADMIN {OPTIONS}`"),
        (true, true, false) => format!(
            "start the container with `{OPTIONS}`. AppArmor on its host also restricts user namespaces, so run as root \
             with `--cap-add SYS_ADMIN`, or else run `{LIFT}` on the host"
        ),
        (true, false, false) => format!("start the container with `{OPTIONS}`"),
        (false, true, true) => format!("AppArmor restricts user namespaces; add the step `run: {LIFT}` to the workflow"),
        (false, true, false) => format!(
            "AppArmor restricts user namespaces; allow them for this program alone: write `abi <abi/4.0>, profile \
             quorate {:?} flags=(unconfined) {{ userns, }}` to /etc/apparmor.d/quorate, and run `apparmor_parser -r` \
             on that file",
            std::env::current_exe().unwrap_or_default()
        ),
        (false, false, _) => "they need Linux 5.11 or later, with user namespaces, seccomp and ptrace, and no debugger \
                              or sandbox around them"
            .into(),
    }
}
