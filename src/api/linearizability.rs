//! Checks whether a [`History`] is linearizable.
//!
//! [`check`] chooses among the built-in [`objects`]. For a data type of your own,
//! implement [`Object`] and [`Recorded`], as `examples/own_object.rs` does.
//!
//! ```
//! use quorate::history::{ReadOptions, Source, read};
//! use quorate::linearizability::{Answer, Limits, check};
//!
//! // The read begins first, and takes effect after the write.
//! let lines = r#"
//!     {"process":0,"f":"read","type":"ok","result":1,"invoke":0,"return":30}
//!     {"process":1,"f":"write","value":1,"type":"ok","invoke":10,"return":20}
//! "#;
//! let mut history = read([Source::bytes("example", lines)], &ReadOptions::default())?;
//! let answer = check(&mut history, &Limits::default())?.answer;
//! assert!(matches!(answer, Answer::Linearizable(orders) if orders == [[1, 0]]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

use std::time::Duration;

use consistency::judge::judge_as;
use history::History;

#[doc(inline)]
pub use consistency::judge::{
    Answer, Judge, JudgeOptions, Judgement, KeyStates, Misuse, Numbers, Of, Recorded, Refusal,
    StateChange, StateWords, Translated, Weaker, has_failed, has_result, key, operations_with,
};
#[doc(inline)]
pub use consistency::{OBJECTS, objects};
#[doc(inline)]
pub use linearize::{Attention, Contradiction, Core, Entry, Level, Limits, Object, Reason};

/// Time for shrinking a violation, and again for the weaker levels, so that both together delay a test by a second.
const EXPLAIN_TIME: Duration = Duration::from_millis(500);

/// Checks a history against the object that it names, or else the first of [`OBJECTS`] that has all its functions.
/// If something that was ignored or assumed can have decided the verdict, the answer is [`Answer::Weakened`], and
/// `history.why_inconclusive` says why. The `limits` hold for each reading that is tried.
///
/// # Errors
/// No object fits the operations of the history.
pub fn check(history: &mut History, limits: &Limits) -> Result<Judgement, Refusal> {
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits,
        core_time: EXPLAIN_TIME,
        weaker_time: EXPLAIN_TIME,
        attention: &Attention::default(),
    };
    Ok(judge_as(OBJECTS, None, history, &options)?.1)
}
