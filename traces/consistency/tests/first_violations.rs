//! Tests the reason of one sentence: the line that it names is compared with the first line at which a file that
//! is cut off has no order.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::judge::{Answer, JudgeOptions, Judgement, decide_as};
use explanations::ShortReason;
use formats::{Options, Source};
use history::{History, Operation};
use linearize::{Attention, Level, Limits};

fn describe(history: &History, operation: &Operation) -> String {
    operation.function.name(&history.names).to_owned()
}

/// Judges lines of EDN, and explains a violation within `time`.
fn judged(lines: &[String], time: Duration) -> (History, Judgement, Option<ShortReason>) {
    let source = Source::bytes("f", lines.join("\n"));
    let mut history = formats::read([source], &Options::default()).expect("it can be read");
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits::default(),
        core_time: time,
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    let (object, mut judgement) =
        decide_as(OBJECTS, None, &mut history, &options).expect("it fits");
    let reason = explanations::explain(&mut judgement, object, &history, &options, describe);
    (history, judgement, reason)
}

fn is_violated(lines: &[String]) -> bool {
    matches!(judged(lines, Duration::ZERO).1.answer, Answer::NotLinearizable(_))
}

fn line(process: usize, kind: &str, function: &str, value: &str) -> String {
    format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}")
}

/// Records three clients of a register with three values. Each operation takes effect at its call. Late in the
/// recording, some reads return any value, and some writes that took effect are recorded as failed.
fn recording(random: &mut fastrand::Rng) -> Vec<String> {
    let (mut lines, mut value) = (Vec::new(), 0);
    lines.extend(["invoke", "ok"].map(|kind| line(0, kind, "write", "0")));
    let mut returns: [Option<String>; 3] = Default::default();
    for step in 0..240 {
        let process = random.usize(..3);
        if let Some(end) = returns[process].take() {
            lines.push(end);
            continue;
        }
        let (from, to, is_wrong) =
            (random.u8(..3), random.u8(..3), step > 150 && random.u8(..8) == 0);
        let (function, argument, kind, result) = match random.u8(..3) {
            0 => ("read", "nil".to_owned(), "ok", Some(if is_wrong { to } else { value })),
            1 => ("write", to.to_string(), if is_wrong { "fail" } else { "ok" }, None),
            _ => ("cas", format!("[{from} {to}]"), if value == from { "ok" } else { "fail" }, None),
        };
        if function == "write" || function == "cas" && value == from {
            value = to;
        }
        lines.push(line(process, "invoke", function, &argument));
        let result = result.map_or(argument, |result| result.to_string());
        returns[process] = Some(line(process, kind, function, &result));
    }
    lines
}

#[test]
fn the_named_line_is_the_first_one_without_an_order() {
    let (mut of_reads, mut of_failures) = (0, 0);
    for seed in 0..150 {
        let lines = recording(&mut fastrand::Rng::with_seed(seed));
        let (history, _, reason) = judged(&lines, Duration::from_secs(60));
        let Some(reason) = reason else { continue };
        let first = reason.first_unexplained.expect("there was enough time");
        let line = history.return_line(first as usize).expect("it returned") as usize;
        assert!(is_violated(&lines[..line]) && !is_violated(&lines[..line - 1]), "seed {seed}");
        let begin =
            format!("Up to line {} there is an order; with line {line} there is none: ", line - 1);
        assert!(reason.sentence.contains(&begin), "seed {seed}: {}", reason.sentence);
        assert!(reason.rows.len() <= 5 && reason.rows[reason.rows.len() - 1].operations == [first]);
        of_reads += usize::from(reason.sentence.contains("operations that wrote"));
        of_failures += usize::from(reason.sentence.contains("the failure of"));
    }
    assert!(of_reads > 20 && of_failures > 0, "{of_reads} and {of_failures} reasons");
}

/// Records 60 writes of 0 and 60 of 1, a write of 9, and a read of 0.
fn stale_read() -> Vec<String> {
    let writes =
        (0..120).map(|number| number % 2).chain([9]).map(|value| ("write", value.to_string()));
    let operations = writes.chain([("read", "0".to_owned())]);
    operations
        .flat_map(|(f, value)| ["invoke", "ok"].map(|kind| line(0, kind, f, &value)))
        .collect()
}

#[test]
fn earlier_writes_of_a_value_are_counted_in_one_row() {
    let (_, judgement, reason) = judged(&stale_read(), Duration::from_secs(60));
    let reason = reason.expect("the core is large");
    assert_eq!(
        reason.sentence,
        "Stale read: process 0 saw 0 after 9 was acknowledged. \
         Up to line 243 there is an order; with line 244 there is none: `read` (line 243) needs the value 0, \
         but `write` (line 241) had returned before, and all 60 operations that wrote 0 had returned before \
         that one was called."
    );
    let rows: Vec<_> = reason.rows.iter().map(|row| row.operations.len()).collect();
    assert_eq!(rows, [60, 1, 1]);
    let Answer::NotLinearizable(core) = judgement.answer else { panic!("it is violated") };
    assert_eq!((core.operations.len(), core.is_minimal), (62, true));
}

#[test]
fn without_time_the_reason_claims_no_order() {
    let reason = judged(&stale_read(), Duration::ZERO).2.expect("the core is large");
    assert!(
        reason.first_unexplained.is_none() && reason.sentence.starts_with("There is no order: ")
    );
}
