//! Tests how passwords are found in command lines, and masked in texts.

use formats::passwords::Passwords;
use proptest::prelude::*;

fn found_in(arguments: &[&str]) -> Passwords {
    let mut passwords = Passwords::default();
    passwords
        .add_from_arguments(&arguments.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>());
    passwords
}

fn only(password: &str) -> Passwords {
    let mut passwords = Passwords::default();
    passwords.add(password);
    passwords
}

#[test]
fn passwords_are_found_in_addresses_options_and_shell_commands() {
    for (arguments, password) in [
        (&["--endpoints", "http://h:1,http://me:s3cr@t:/@h:2"][..], "s3cr@t:/"),
        (&["--endpoints=me:s3cret@h:1"], "s3cret"),
        (&["--endpoints", "redis://:s3cret@h"], "s3cret"),
        (&["--endpoints", "rediss://s3cret@h"], "s3cret"),
        (&["--user", "me:s3:cret"], "s3:cret"),
        (&["--user=me:s3 cret"], "s3 cret"),
        (&["--fault-command", "etcdctl --user root:s3cret move-leader 1"], "s3cret"),
        (&["--fault-command=/opt/etcdctl --user root --password='s3 cret' defrag"], "s3 cret"),
        (&["--fault-command", "redis-cli -a s3cret debug sleep 1;echo"], "s3cret"),
        (&["--fault-command", "redis-cli -u redis://me:s3cret@h failover"], "s3cret"),
        (&["--fault-command", "ssh h 'REDISCLI_AUTH=s3cret redis-cli failover'"], "s3cret"),
        (&["--heal-command", "DB_PASSWORD=s3cret ./heal"], "s3cret"),
        (&["--heal-command", "curl -u me:s3cret https://h/heal"], "s3cret"),
        (&["--", "./client", "--password", "s3cret"], "s3cret"),
    ] {
        assert_eq!(found_in(arguments).masked(password), "***", "{arguments:?}");
    }
}

#[test]
fn other_words_are_not_taken_for_passwords() {
    for arguments in [
        &["--endpoints", "http://me@h:1,[::1]:2"][..],
        &["--endpoints", "http://me:***@h:1"],
        &["--user", "me", "--password-file", "secret.txt"],
        &["--password-file=secret.txt"],
        &["--fault-command", "docker exec --user 0:0 image:tag@sha256:12 ls -a /"],
        &["--fault-command", "etcdctl --user \"root:$QUORATE_PASSWORD\" defrag"],
        &["--fault-command", "redis-cli -a \"$QUORATE_PASSWORD\" failover"],
        &["--fault-command", "echo PASSWORD is wrong"],
    ] {
        assert!(found_in(arguments).is_empty(), "{arguments:?}");
    }
}

#[test]
fn passwords_are_masked_in_every_spelling() {
    let mut passwords = only("it's $1/ü\"x");
    passwords.add("it");
    for (text, masked) in [
        ("a it's $1/ü\"x b it's $1/ü\"x", "a *** b ***"),
        (r#"-a 'it'\''s $1/ü"x' ping"#, "-a '***' ping"),
        (r#"-a it\'s\ \$1/ü\"x ping"#, "-a *** ping"),
        (r#"{"password":"it's $1/ü\"x"}"#, r#"{"password":"***"}"#),
        ("http://me:it%27s%20%241%2f%C3%BC%22x@h", "http://me:***@h"),
        ("100% of 'ü'", "100% of 'ü'"),
    ] {
        assert_eq!(passwords.masked(text), masked);
    }
    assert_eq!(format!("{passwords:?}"), "Passwords(2 known)");
}

proptest! {
    #[test]
    fn no_password_remains_in_a_masked_text(
        password in "[a-c%2'\"\\\\ü]{1,6}",
        around in prop::collection::vec("[a-c%2'\"\\\\ü :@=]{0,6}", 1..4),
    ) {
        let text = around.join(&password);
        prop_assert!(!only(&password).masked(&text).contains(&password));
        found_in(&["--endpoints", &text, &text]);
    }
}
