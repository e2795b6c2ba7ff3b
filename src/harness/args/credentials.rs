//! The arguments with which `record` logs in to a cluster. Their names are those of `etcdctl`.

use std::path::PathBuf;

use clap::Args;

/// The options for users and TLS.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
#[command(next_help_heading = "Users and TLS")]
pub(crate) struct CredentialArgs {
    /// Log in as this user. The password comes from --password-file, from the variable QUORATE_PASSWORD, or from a
    /// prompt. NAME:PASSWORD works too, but other users of this machine can read it
    #[arg(long, value_name = "NAME")]
    pub(crate) user: Option<String>,
    /// Read the password from the first line of this file
    #[arg(long, value_name = "FILE")]
    pub(crate) password_file: Option<PathBuf>,
    /// How to log in to ZooKeeper [default: sasl if the servers offer it, else digest]
    #[arg(long, value_name = "SCHEME", value_parser = ["sasl", "digest"])]
    pub(crate) auth_scheme: Option<String>,
    /// Use TLS, and trust the authorities in this file instead of those of the operating system
    #[arg(long, value_name = "FILE")]
    pub(crate) cacert: Option<PathBuf>,
    /// Use TLS, and show the nodes the certificate in this file
    #[arg(long, value_name = "FILE")]
    pub(crate) cert: Option<PathBuf>,
    /// The private key for --cert [default: the key beside the certificate in its file]
    #[arg(long, value_name = "FILE", requires = "cert")]
    pub(crate) key: Option<PathBuf>,
    /// Use TLS for addresses without https:// or rediss://
    #[arg(long)]
    pub(crate) tls: bool,
    /// Use TLS, but accept any certificate from a node; an impostor could then learn the password
    #[arg(long)]
    pub(crate) insecure_skip_tls_verify: bool,
}
