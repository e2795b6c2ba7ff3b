//! A session with Redis, for operations on registers, sets and queues.

use std::time::{Duration, Instant};

use super::connection::{Connection, Reply};
use super::routing::Router;
use crate::bank::{ACCOUNTS, OPENING_BALANCE, Transfer};
use crate::live::Session;
use crate::{Call, Outcome, Request, RequestError, Returned};

/// Compare-and-set as a script. Returns whether the value was replaced, and the value that was found.
const CAS: &str = "local found = redis.call('GET', KEYS[1]) \
                   if found == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return {1, found} end \
                   return {0, found}";

/// A transfer as a script, on a hash with the gain of each account. Takes two accounts, the amount and the opening balance,
/// and returns whether there was enough money.
const TRANSFER: &str = "if (redis.call('HGET', KEYS[1], ARGV[1]) or 0) + ARGV[4] < ARGV[3] + 0 then return 0 end \
                        redis.call('HINCRBY', KEYS[1], ARGV[1], -ARGV[3]) \
                        redis.call('HINCRBY', KEYS[1], ARGV[2], ARGV[3]) return 1";

/// A session with Redis.
pub(super) struct Client {
    pub(super) router: Router,
    pub(super) prefix: String,
    /// Number of replicas that must have received a write before the write counts as acknowledged.
    pub(super) waits_for: usize,
    pub(super) timeout: Duration,
    /// The primary, if each operation first waits until this replica has caught up with it.
    pub(super) primary: Option<Connection>,
}

impl Session for Client {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        self.catch_up().map_err(RequestError::into_refusal)?;
        let outcome = self.perform(request)?;
        if self.waits_for > 0 && !request.call.is_read() {
            self.wait().map_err(RequestError::into_unknown_outcome)?;
        }
        Ok(outcome)
    }

    fn redirected_to(&self) -> Option<usize> {
        self.router.last_node
    }

    fn keep_alive(&mut self) -> Result<(), String> {
        if self.router.is_closed() {
            Err("the server closed the connection".to_owned())
        } else {
            Ok(())
        }
    }
}

impl Client {
    fn perform(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let key = format!("{}/{}", self.prefix, request.key);
        let mut ask = |words: &[&str]| self.router.ask(&key, words, request.call.is_read());
        let outcome = match request.call {
            Call::Read => Outcome::Ok(ask(&["GET", &key])?.number()?.into(), None),
            Call::Write(value) => {
                ask(&["SET", &key, &value.to_string()])?;
                Outcome::Ok(Returned::Nothing, None)
            }
            Call::Cas(expected, value) => {
                let (expected, value) = (expected.to_string(), value.to_string());
                let reply = ask(&["EVAL", CAS, "1", &key, &expected, &value])?;
                match reply {
                    Reply::List(parts) if parts.len() == 2 && parts[0] == Reply::Number(1) => {
                        Outcome::Ok(Returned::Nothing, None)
                    }
                    Reply::List(mut parts) if parts.len() == 2 => {
                        Outcome::Failed(parts.remove(1).number()?.into(), None)
                    }
                    other => return Err(format!("unexpected answer {other:?}").into()),
                }
            }
            Call::Delete | Call::Transaction(_) => {
                return Err(RequestError::Refused(
                    "the client neither deletes nor runs transactions".to_owned(),
                ));
            }
            Call::Add(element) => {
                ask(&["SADD", &key, &element.to_string()])?;
                Outcome::Ok(Returned::Nothing, None)
            }
            Call::Elements => {
                let Reply::List(members) = ask(&["SMEMBERS", &key])? else {
                    return Err("the answer to SMEMBERS is not a list".to_owned().into());
                };
                let mut elements = Vec::new();
                for member in members {
                    elements.extend(member.number()?);
                }
                elements.sort_unstable();
                Outcome::Ok(Returned::Numbers(elements), None)
            }
            Call::Enqueue(value) => {
                ask(&["RPUSH", &key, &value.to_string()])?;
                Outcome::Ok(Returned::Nothing, None)
            }
            Call::Dequeue => Outcome::Ok(ask(&["LPOP", &key])?.number()?.into(), None),
            Call::Generate => match ask(&["INCR", &key])? {
                Reply::Number(identifier) => Outcome::Ok(Returned::Number(identifier), None),
                other => return Err(format!("unexpected answer {other:?}").into()),
            },
            Call::Transfer(one) => transfer(&key, one, &mut ask)?,
            Call::Balances => balances(&key, &mut ask)?,
        };
        Ok(outcome)
    }

    fn catch_up(&mut self) -> Result<(), RequestError> {
        let Some(primary) = &mut self.primary else { return Ok(()) };
        let (began, (stream, offset)) = (Instant::now(), replicated(primary)?);
        while began.elapsed() < self.timeout.min(Duration::from_secs(1)) {
            let own = replicated(&mut self.router.first)?;
            if own.0 == stream && own.1 >= offset {
                return Ok(());
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        Err("the replica has not caught up with the primary".to_owned().into())
    }

    /// Waits until all replicas have the last write. If they do not have it in time, the outcome of the
    /// write is unknown.
    fn wait(&mut self) -> Result<(), RequestError> {
        let (count, patience) = (self.waits_for.to_string(), self.timeout.as_millis() / 2);
        match self.router.first.ask(&["WAIT", &count, &patience.to_string()])? {
            Reply::Number(reached) if reached >= self.waits_for as i64 => Ok(()),
            other => Err(format!(
                "the command WAIT returned {other:?}, but {count} replicas should have the write"
            )
            .into()),
        }
    }
}

/// Sends a command, and returns its answer.
type Ask<'a> = &'a mut dyn FnMut(&[&str]) -> Result<Reply, RequestError>;

fn transfer(
    key: &str,
    Transfer { from, to, amount }: Transfer,
    ask: Ask<'_>,
) -> Result<Outcome, RequestError> {
    let [from, to, amount, opening] =
        [from as i64, to as i64, amount, OPENING_BALANCE].map(|one| one.to_string());
    match ask(&["EVAL", TRANSFER, "1", key, &from, &to, &amount, &opening])? {
        Reply::Number(1) => Ok(Outcome::Ok(Returned::Nothing, None)),
        Reply::Number(0) => Ok(Outcome::Failed(Returned::Nothing, None)),
        other => Err(format!("unexpected answer {other:?}").into()),
    }
}

fn balances(key: &str, ask: Ask<'_>) -> Result<Outcome, RequestError> {
    let accounts = Vec::from_iter((0..ACCOUNTS).map(|account| account.to_string()));
    let words =
        Vec::from_iter(["HMGET", key].into_iter().chain(accounts.iter().map(String::as_str)));
    let Reply::List(gains) = ask(&words)? else {
        return Err("the answer to HMGET is not a list".to_owned().into());
    };
    let mut balances = Vec::new();
    for gain in gains {
        balances.push(OPENING_BALANCE + gain.number()?.unwrap_or(0));
    }
    Ok(Outcome::Ok(Returned::Numbers(balances), None))
}

/// Returns the ID of a server's stream of replication, and its offset in it.
fn replicated(server: &mut Connection) -> Result<(String, u64), RequestError> {
    let info = match server.ask(&["INFO", "replication"])? {
        Reply::Text(Some(info)) => info,
        _ => String::new(),
    };
    let field = |name| info.lines().find_map(|line| line.strip_prefix(name));
    let found = field("master_replid:")
        .zip(field("master_repl_offset:").and_then(|text| text.parse().ok()));
    let (stream, offset) = found.ok_or_else(|| "INFO shows no offset of replication".to_owned())?;
    Ok((stream.to_owned(), offset))
}
