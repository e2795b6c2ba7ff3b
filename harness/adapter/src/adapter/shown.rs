//! Reads the fields of a server's `state` and `invariants` that the invariants need.

use std::sync::{Arc, OnceLock};

use base::spelling::{field, whole_number};
use rustc_hash::FxHashSet;
use serde::Serialize;
use serde_json::Value;

use super::input::index_of;
use crate::json::Json;

/// The field of a `state` that only the request `judge` has.
const UNSHOWN: &str = "quorate-unshown";

/// What a server shows of itself. A field is `None` if the adapter does not show it.
#[derive(Debug, Default)]
pub(crate) struct Shown {
    pub(crate) state: Value,
    whole: OnceLock<Json>,
    pub(crate) is_recovering: Option<bool>,
    pub(crate) term: Option<u64>,
    pub(crate) is_leader: Option<bool>,
    pub(crate) log: Option<Arc<Log>>,
    pub(crate) commit_index: Option<u64>,
    /// Sets of servers, each of which needs a majority; empty if all servers vote.
    pub(crate) voters: Vec<Vec<usize>>,
    pub(crate) applied: Option<Vec<Applied>>,
    /// The other form of the field `applied`.
    pub(crate) machine: Option<Machine>,
    /// The adapter's own invariants, each with its name.
    pub(crate) invariants: Vec<(String, Claim)>,
}

/// A log whose first entries may be compacted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct Log {
    /// Number of entries before the first one in `entries`.
    pub(crate) snapshot_index: u64,
    pub(crate) entries: Vec<Entry>,
}

/// An entry of a server's log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct Entry {
    #[serde(skip)]
    pub(crate) term: u64,
    /// The whole entry, with its term.
    pub(crate) content: Json,
}

/// A value that a server has applied to its state machine.
#[derive(Clone, Debug)]
pub(crate) struct Applied {
    pub(crate) value: Json,
    /// The number of the command, if the value is one.
    pub(crate) command: Option<u64>,
}

/// The state of an application, after the entries up to an index.
#[derive(Debug)]
pub(crate) struct Machine {
    pub(crate) index: u64,
    pub(crate) state: Json,
}

/// What a server says about one of the adapter's own invariants.
#[derive(Debug)]
pub(crate) enum Claim {
    IsTrue(bool),
    /// Keys, each with the value on which all servers must agree.
    Facts(Vec<(String, Json)>),
}

/// A field of `state` that decides which invariants are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Field {
    Term,
    Role,
    Log,
    CommitIndex,
    Applied,
}

impl Field {
    pub(crate) const ALL: [Field; 5] =
        [Field::Term, Field::Role, Field::Log, Field::CommitIndex, Field::Applied];

    /// Returns the name of the field, followed by other names that are accepted.
    fn names(self) -> &'static [&'static str] {
        match self {
            Field::Term => &["current_term", "term"],
            Field::Role => &["role"],
            Field::Log => &["log"],
            Field::CommitIndex => &["commit_index", "commit"],
            Field::Applied => &["applied"],
        }
    }

    pub(crate) fn name(self) -> &'static str {
        self.names()[0]
    }

    pub(crate) fn of(self, state: &Value) -> Option<&Value> {
        self.names().iter().find_map(|name| field(state, name))
    }
}

impl Shown {
    /// Reads the fields of an answer from a cluster of `servers`. An error says what is wrong with them. Entries that
    /// the server has shown `before` are not read again.
    pub(crate) fn read(
        mut state: Value,
        invariants: &Value,
        servers: usize,
        before: &Shown,
    ) -> Result<Shown, String> {
        if !state.is_object() {
            return Err("it has no `state` that is an object".to_owned());
        }
        let whole = state.get(UNSHOWN).map_or_else(OnceLock::new, |_| Json::of(&state).into());
        if let Value::Object(fields) = &mut state {
            fields.shift_remove(UNSHOWN);
        }
        let number_in = |field: Field| field.of(&state).map(|value| number(value, field.name()));
        let term = number_in(Field::Term).transpose()?;
        // A protocol without terms may have a log of another form.
        let log = Field::Log.of(&state).filter(|_| term.is_some());
        // Many libraries call an index `applied`.
        let applied = Field::Applied.of(&state).filter(|value| !value.is_number());
        let machine = applied.filter(|value| value.is_object());
        let applied = applied.filter(|_| machine.is_none());
        let role = Field::Role.of(&state).map(role_name).transpose()?;
        Ok(Shown {
            term,
            is_leader: role.as_ref().map(|role| ["leader", "primary"].contains(&&**role)),
            log: log.map(|entries| Log::read(entries, &state, before).map(Arc::new)).transpose()?,
            commit_index: number_in(Field::CommitIndex).transpose()?,
            voters: field(&state, "voters").map_or(Ok(Vec::new()), |sets| voters(sets, servers))?,
            applied: applied.map(|values| Applied::read_all(values, before)).transpose()?,
            machine: machine.map(Machine::read).transpose()?,
            invariants: claims(invariants)?,
            is_recovering: field(&state, "recovering").and_then(Value::as_bool),
            whole,
            state,
        })
    }

    /// Returns the `state` in a form that is cheap to compare.
    pub(crate) fn whole(&self) -> &Json {
        self.whole.get_or_init(|| Json::of(&self.state))
    }

    pub(crate) fn has(&self, field: Field) -> bool {
        match field {
            Field::Term => self.term.is_some(),
            Field::Role => self.is_leader.is_some(),
            Field::Log => self.log.is_some(),
            Field::CommitIndex => self.commit_index.is_some(),
            Field::Applied => self.applied.is_some() || self.machine.is_some(),
        }
    }

    pub(crate) fn is_leading(&self) -> bool {
        self.is_leader == Some(true)
    }

    pub(crate) fn may_vote(&self, server: usize) -> bool {
        self.voters.is_empty() || self.voters.iter().any(|set| set.contains(&server))
    }

    /// Whether the term or the role has changed, as by an election.
    pub(crate) fn has_other_standing(&self, before: &Shown) -> bool {
        self.term != before.term || Field::Role.of(&self.state) != Field::Role.of(&before.state)
    }

    /// Whether the role is one of a protocol with leaders.
    pub(crate) fn implies_leader(&self) -> bool {
        let role = Field::Role.of(&self.state).and_then(|role| role_name(role).ok());
        self.is_leading()
            || role.is_some_and(|role| {
                self.term.is_some() || ["follower", "candidate"].contains(&&*role)
            })
    }

    /// Returns the number of applied values that are not no-ops, or else the applied index or the commit index.
    pub(crate) fn progress(&self) -> Option<u64> {
        // Counts values of other forms too, because they may be commands that the adapter shows in its own way.
        let is_no_op = |one: &Applied| {
            matches!(one.value.text(), "null" | "0" | r#"{"command":0}"# | r#"{"command":null}"#)
        };
        let applied =
            self.applied.as_ref().map(|all| all.iter().filter(|one| !is_no_op(one)).count());
        let index = self.machine.as_ref().map(|machine| machine.index);
        applied.map(|count| count as u64).or(index).or(self.commit_index)
    }

    /// Returns the first command that the server has applied a second time, with that position.
    pub(crate) fn repeated_command(&self) -> Option<(u64, usize)> {
        let mut seen = FxHashSet::default();
        let all = self.applied.iter().flatten().zip(1..);
        let mut commands = all.filter_map(|(one, position)| Some((one.command?, position)));
        commands.find(|(command, _)| !seen.insert(*command))
    }

    /// Returns the term that the server leads.
    pub(crate) fn leads(&self) -> Option<u64> {
        self.term.filter(|_| self.is_leading())
    }

    /// Says why this cannot follow `first`, the answer to the first `start`, which has decided what is checked.
    pub(crate) fn mismatch(&self, first: &Shown) -> Option<String> {
        let are_mixed =
            |one: &Shown, other: &Shown| one.applied.is_some() && other.machine.is_some();
        if are_mixed(self, first) || are_mixed(first, self) {
            return Some("`applied` is a list in some answers, and an object in others".to_owned());
        }
        // Without terms, no invariant reads the role.
        let mut needed =
            Field::ALL.into_iter().filter(|field| *field != Field::Role || first.has(Field::Term));
        let field = needed.find(|field| self.has(*field) != first.has(*field));
        let is_new = |name: &&String| first.invariants.iter().all(|(known, _)| known != *name);
        let invariant = self.invariants.iter().map(|(name, _)| name).find(is_new);
        let name = field.map(Field::name).or(invariant.map(String::as_str))?;
        Some(format!(
            "`{name}` is in some answers and not in others; show it in all, also if it is 0 or empty"
        ))
    }
}

impl Log {
    fn read(entries: &Value, state: &Value, before: &Shown) -> Result<Log, String> {
        let entry = |entry: &Value| {
            let term = field(entry, "term").ok_or("an entry of `log` has no `term`")?;
            Ok::<_, String>(Entry { term: number(term, "term")?, content: Json::of(entry) })
        };
        let compacted = field(state, "snapshot_index").filter(|index| !index.is_null());
        let snapshot_index = compacted.map_or(Ok(0), |index| number(index, "snapshot_index"))?;
        let values = list(entries, "log")?;
        let mut entries = unchanged(
            values,
            Field::Log.of(&before.state),
            before.log.as_ref().map(|log| &log.entries),
        );
        for value in &values[entries.len()..] {
            entries.push(entry(value)?);
        }
        if snapshot_index.checked_add(entries.len() as u64 + 1).is_none() {
            return Err("`snapshot_index` is too large".to_owned());
        }
        Ok(Log { snapshot_index, entries })
    }

    /// Iterates over the entries that are not compacted, each with its index.
    pub(crate) fn indexed(&self) -> impl Iterator<Item = (u64, &Entry)> {
        (self.snapshot_index + 1..).zip(&self.entries)
    }

    /// Returns the last term and index, by which elections compare logs. A log without entries may have any term.
    pub(crate) fn end(&self) -> (u64, u64) {
        (self.entries.last().map_or(u64::MAX, |entry| entry.term), self.last_index())
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.snapshot_index + self.entries.len() as u64
    }

    pub(crate) fn get(&self, index: u64) -> Option<&Entry> {
        self.entries.get(usize::try_from(index.checked_sub(self.snapshot_index + 1)?).ok()?)
    }

    /// Whether the log has this entry, or has compacted its index.
    pub(crate) fn has(&self, index: u64, entry: &Entry) -> bool {
        index <= self.snapshot_index || self.get(index) == Some(entry)
    }
}

impl Applied {
    fn read_all(values: &Value, before: &Shown) -> Result<Vec<Applied>, String> {
        let read = |value: &Value| {
            let command = field(value, "command").unwrap_or(value).as_u64();
            // 0 is the usual number of a no-op.
            Applied { value: Json::of(value), command: command.filter(|number| *number > 0) }
        };
        let values = list(values, "applied")?;
        let mut applied =
            unchanged(values, Field::Applied.of(&before.state), before.applied.as_ref());
        applied.extend(values[applied.len()..].iter().map(read));
        Ok(applied)
    }
}

impl Machine {
    fn read(applied: &Value) -> Result<Machine, String> {
        let (index, state) = field(applied, "index").zip(field(applied, "state")).ok_or(
            r#"`applied` is not a list; show any other state with its applied index, as {"index":N,"state":…}"#,
        )?;
        Ok(Machine { index: number(index, "index")?, state: Json::of(state) })
    }
}

/// Returns what was `read` of an `old` list, as far as the new one begins with the same values.
fn unchanged<T: Clone>(new: &[Value], old: Option<&Value>, read: Option<&Vec<T>>) -> Vec<T> {
    let pairs = new.iter().zip(old.and_then(Value::as_array).into_iter().flatten());
    let same = pairs.take_while(|(new, old)| new == old);
    same.zip(read.into_iter().flatten()).map(|(_, read)| read.clone()).collect()
}

fn number(value: &Value, name: &str) -> Result<u64, String> {
    whole_number(value)
        .and_then(|number| number.try_into().ok())
        .ok_or_else(|| format!("`{name}` is {value}, and not a whole number from 0 upwards"))
}

fn list<'a>(value: &'a Value, name: &str) -> Result<&'a [Value], String> {
    match value {
        Value::Array(items) => Ok(items),
        // Go writes an empty list as `null`.
        Value::Null => Ok(&[]),
        _ => Err(format!("`{name}` is not a list")),
    }
}

/// Reads a role, which may be written like `leader`, `StateLeader`, `Role.LEADER` or `{"Leader":{…}}`.
fn role_name(role: &Value) -> Result<String, String> {
    let variant = role.as_object().filter(|fields| fields.len() == 1);
    let name =
        role.as_str().or(variant.and_then(|fields| fields.keys().next()).map(String::as_str));
    let name =
        name.ok_or_else(|| format!("`role` is {role}, and not a word such as \"leader\""))?;
    let last = name.rsplit(['.', ':']).next().unwrap_or(name).replace('_', "").to_lowercase();
    Ok(last.strip_prefix("state").unwrap_or(&last).to_owned())
}

fn voters(value: &Value, servers: usize) -> Result<Vec<Vec<usize>>, String> {
    let set = |names: &Value| {
        let index = |name: &Value| {
            let index = name.as_str().and_then(|name| index_of(name, servers));
            index.ok_or_else(|| format!("`voters` has {name}, which is no name from `begin`"))
        };
        let mut set = list(names, "voters")?.iter().map(index).collect::<Result<Vec<_>, _>>()?;
        set.sort_unstable();
        set.dedup();
        Ok(set)
    };
    match list(value, "voters")? {
        sets @ [Value::Array(_), ..] => sets.iter().map(set).collect(),
        _ => Ok(vec![set(value)?]),
    }
}

fn claims(invariants: &Value) -> Result<Vec<(String, Claim)>, String> {
    let claim = |(name, value): (&String, &Value)| {
        let claim = match value {
            Value::Bool(is_true) => Claim::IsTrue(*is_true),
            Value::Null => Claim::Facts(Vec::new()),
            Value::Object(facts) => Claim::Facts(
                facts.iter().map(|(key, fact)| (key.clone(), Json::of(fact))).collect(),
            ),
            _ => {
                return Err(format!("the invariant `{name}` is neither true, false nor an object"));
            }
        };
        Ok((name.clone(), claim))
    };
    match invariants {
        Value::Null => Ok(Vec::new()),
        Value::Object(named) => named.iter().map(claim).collect(),
        _ => Err("`invariants` is not an object with a value for each name".to_owned()),
    }
}
