//! Asks a server for its name, its version and its mode.

use super::connection::{Connection, Reply};

/// The facts that a server states about itself.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Description {
    /// Name and version, such as `Valkey 9.1.0`.
    pub(super) version: String,
    pub(super) is_cluster: bool,
}

impl Description {
    /// Asks with `INFO`, or with `HELLO` if the user may not run `INFO`. Versions before 6 have no `HELLO`.
    pub(super) fn of(connection: &mut Connection) -> Option<Description> {
        if let Ok(Reply::Text(Some(info))) = connection.ask(&["INFO", "server"]) {
            return Description::of_info(&info);
        }
        let Ok(Reply::List(hello)) = connection.ask(&["HELLO", "2"]) else { return None };
        let field = |name: &str| {
            hello.chunks(2).find_map(|pair| match pair {
                [Reply::Text(Some(key)), Reply::Text(Some(value))] if key == name => {
                    Some(value.as_str())
                }
                _ => None,
            })
        };
        Description::new(field("server")?, field("version")?, field("mode"))
    }

    /// Prefers `NAME_version` to `redis_version`, which is always 7.2.4 in Valkey, for the sake of old clients.
    fn of_info(info: &str) -> Option<Description> {
        let field =
            |name: &str| info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        let named = |name| Some((name, field(&format!("{name}_version"))?));
        let (name, version) = ["valkey", "redis"].into_iter().find_map(named)?;
        Description::new(name, version, field("redis_mode").or(field("server_mode")))
    }

    fn new(name: &str, version: &str, mode: Option<&str>) -> Option<Description> {
        let (first, rest) = name.split_at_checked(1)?;
        let version = format!("{}{rest} {version}", first.to_uppercase());
        Some(Description { version, is_cluster: mode == Some("cluster") })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valkey_is_named_with_its_own_version() {
        for (info, version, is_cluster) in [
            (
                "# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\n",
                "Redis 7.0.15",
                false,
            ),
            (
                "redis_version:7.2.4\r\nvalkey_version:9.1.0\r\nserver_mode:cluster\r\n",
                "Valkey 9.1.0",
                true,
            ),
        ] {
            assert_eq!(
                Description::of_info(info),
                Some(Description { version: version.to_owned(), is_cluster })
            );
        }
    }
}
