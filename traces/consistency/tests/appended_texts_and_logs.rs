//! Compares the verdicts on texts and logs, to which clients append, with a search through all
//! permutations.

use crate::common::{assert_is_core, brute_force, core_of};
use consistency::judge::Recorded;
use consistency::objects::{KeyValue, Log};
use fastrand::Rng;
use history::{Function, History, Operation, Outcome, Value};
use linearize::{
    Attention, Engine, Level, LevelVerdict, Limits, Verdict, check, check_by, check_level, verify,
    verify_sequential,
};

/// Number of random histories for each variant of [`Words`] and each of the two tested objects, a text and a
/// log.
const ROUNDS: u64 = if cfg!(feature = "long") { 1_000_000 } else { 8_000 };

/// Kind of words that clients add in a random history.
#[derive(Clone, Copy, Debug)]
enum Words {
    /// Every word is added once.
    Distinct,
    /// There are only two different words.
    Few,
    /// The words are `a`, `b` and `ab`, so some texts can be composed in several ways.
    Unclear,
}

/// Generator of a random history of one text or log, in which a few results are wrong.
struct Generator {
    rng: Rng,
    words: Words,
    is_log: bool,
    history: History,
    text: Vec<Value>,
}

impl Generator {
    fn new(words: Words, is_log: bool, seed: u64) -> Generator {
        let mut history = History::default();
        let rng = Rng::with_seed(seed);
        history.conventions.initial = match (is_log, seed % 3) {
            (true, _) | (_, 0) => Value::Nil,
            (_, 1) => Value::Text(history.names.intern("")),
            _ => Value::Text(history.names.intern("z")),
        };
        let text = Vec::new();
        let mut generator = Generator { rng, words, is_log, history, text };
        if let (Value::Text(_), 2) = (generator.history.conventions.initial, seed % 3) {
            generator.text.push(generator.history.conventions.initial);
        }
        generator
    }

    fn word(&mut self) -> Value {
        let number = self.history.operations.len();
        let word = match self.words {
            Words::Distinct => format!("{number};"),
            Words::Few => ["a", "b"][self.rng.usize(..2)].to_owned(),
            Words::Unclear => ["a", "b", "ab"][self.rng.usize(..3)].to_owned(),
        };
        Value::Text(self.history.names.intern(&word))
    }

    /// Returns the current text or log in the form in which a read returns it.
    fn read(&mut self) -> Value {
        let names = &mut self.history.names;
        if self.is_log {
            return Value::List(names.intern_list(&self.text));
        }
        if self.text.is_empty() {
            return self.history.conventions.initial;
        }
        let text = |word: &Value| if let Value::Text(word) = word { names.text(*word) } else { "" };
        let text: String = self.text.iter().map(text).collect();
        Value::Text(names.intern(&text))
    }

    /// Adds a random operation that takes effect at the time `point`.
    fn operation(&mut self, point: u64, width: u64) {
        let word = self.word();
        let is_lost = self.rng.u8(..8) == 0;
        let has_effect = !is_lost || self.rng.bool();
        let mut result = Value::Nil;
        let (function, argument) = match self.rng.u8(..8) {
            0..=2 => {
                result = self.read();
                (Function::Read, Value::Nil)
            }
            3 if !self.is_log => {
                if has_effect {
                    self.text = vec![word];
                }
                (Function::Write, word)
            }
            _ => {
                if self.is_log && self.rng.bool() {
                    result = Value::Int(self.text.len() as i64);
                }
                if has_effect {
                    self.text.push(word);
                }
                (Function::Append, word)
            }
        };
        if self.rng.u8(..12) == 0 {
            result = match (function, self.is_log) {
                (Function::Append, false) => Value::Nil,
                (Function::Append, true) => Value::Int(self.rng.i64(0..4)),
                _ => {
                    self.text.pop();
                    self.read()
                }
            };
        }
        let call = point - self.rng.u64(..=width);
        let at = point + self.rng.u64(..=width);
        let outcome = if is_lost { Outcome::Pending } else { Outcome::Ok { at } };
        let process = self.history.names.intern_process(Value::Int(self.rng.i64(..9)));
        self.history.operations.push(Operation {
            process,
            key: None,
            function,
            argument,
            result: if is_lost { Value::Nil } else { result },
            call,
            outcome,
            version: None,
            node: None,
            line: 0,
        });
    }
}

fn history(words: Words, is_log: bool, seed: u64) -> History {
    let mut generator = Generator::new(words, is_log, seed);
    let (length, width) = (generator.rng.u64(1..=8), generator.rng.u64(1..=6));
    (0..length).for_each(|point| generator.operation(10 + 2 * point, width));
    generator.history
}

/// Returns a history in Quorate's own format, for the messages of failed assertions.
fn shown(history: &History) -> String {
    let mut text = Vec::new();
    formats::write_json_lines(history, &mut text).expect("there is room");
    String::from_utf8(text).expect("it is UTF-8")
}

/// Asserts that every engine that can judge the history agrees with the oracle. Returns the number of these
/// engines, and whether the history is linearizable.
fn judge<T: Recorded>(history: &History, told: &str) -> (usize, bool) {
    let translated = T::translate(history).expect("the history fits the object");
    let (object, entries) = (translated.object, translated.entries);
    let expected = brute_force(&object, &entries);
    let members: Vec<u32> = (0..entries.len() as u32).collect();
    let engines = Engine::ALL.into_iter();
    let verdicts: Vec<Verdict> =
        engines.filter_map(|e| check_by(e, &object, &entries, &Limits::default())).collect();
    let count = verdicts.len();
    for verdict in
        verdicts.into_iter().chain([check(&object, &entries, &Limits::default()).verdict])
    {
        match verdict {
            Verdict::Linearizable(orders) => {
                assert!(expected, "there is no order: {told}");
                for order in &orders {
                    assert_eq!(verify(&object, &entries, &members, order), Ok(()), "{told}");
                }
            }
            Verdict::NotLinearizable(_) => assert!(!expected, "there is an order: {told}"),
            Verdict::Unknown(reason) => panic!("{reason:?} without limits: {told}"),
        }
    }
    if let Some(core) = core_of(&object, &entries) {
        assert_is_core(&object, &entries, &core, 0);
    }
    let processes: Vec<u32> =
        translated.places.iter().map(|&place| history.operations[place as usize].process).collect();
    let (limits, nobody) = (Limits::default(), Attention::default());
    match check_level(Level::Sequential, &object, &entries, &processes, &limits, &nobody) {
        LevelVerdict::Yes(Some(order)) => {
            assert_eq!(verify_sequential(&object, &entries, &processes, &order), Ok(()), "{told}");
        }
        kept => assert!(!expected && matches!(kept, LevelVerdict::No(_)), "{kept:?}: {told}"),
    }
    (count, expected)
}

#[test]
#[ignore = "slow"]
fn verdicts_on_random_texts_and_logs_agree_with_brute_force() {
    for words in [Words::Distinct, Words::Few, Words::Unclear] {
        for is_log in [false, true] {
            let (mut engines, mut linearizable) = (0, 0);
            for seed in 0..ROUNDS {
                let history = history(words, is_log, seed);
                let told = format!("{words:?}, {is_log}, {seed}: {}", shown(&history));
                let (count, expected) = if is_log {
                    judge::<Log>(&history, &told)
                } else {
                    judge::<KeyValue>(&history, &told)
                };
                engines += count;
                linearizable += u64::from(expected);
            }
            let share = linearizable as f64 / ROUNDS as f64;
            assert!((0.2..0.95).contains(&share), "{words:?}, {is_log}: {share}");
            // The search for any object judges every history. On average, other engines must judge at least
            // half of the histories as well.
            assert!(engines as u64 > ROUNDS * 3 / 2, "{words:?}, {is_log}: {engines}");
        }
    }
}
