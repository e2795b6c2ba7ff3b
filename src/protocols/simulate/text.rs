//! The report of `simulate` as text: a counterexample, or else what the runs have covered and what they have not.

use checker::Verdict;
use simulation::{Finding, Recoveries, Symptom};

use super::report::SimulateReport;
use crate::protocols::output::counterexample::{self, ShownPath, lasso_text};
use crate::protocols::output::instance::{bounds, event_kind};
use crate::protocols::output::real_code;
use crate::shared::output::formatting::{
    UNBROKEN, bytes, counted, paragraph, seconds, thousands, width,
};
use crate::shared::output::next_steps::commands;

fn line(label: &str, text: &str) -> String {
    paragraph(&format!("  {label:13}"), text, width())
}

fn quoted(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

impl SimulateReport<'_> {
    /// Names the protocol and its seeded bug.
    pub(super) fn subject(&self) -> String {
        let bug = self.figures.bug.as_ref().map(|bug| format!(" with the bug `{bug}`"));
        format!("{}{}", self.figures.protocol, bug.unwrap_or_default())
    }

    /// Lists what the runs leave open. Beside a violation, that does not matter.
    pub(super) fn not_checked(&self) -> Vec<String> {
        if self.result.verdict == Verdict::Violated {
            return Vec::new();
        }
        let mut gaps = vec!["all other runs: random runs are no proof".to_owned()];
        gaps.extend(self.figures.not_checked.iter().map(|name| format!("`{name}`")));
        gaps.extend(open_recoveries(&self.figures.recovery));
        if let Some(real) = &self.real {
            gaps.extend(real_code::not_checked(real.unchecked, &real.not_explored));
        }
        gaps
    }

    pub(super) fn headline(&self) -> String {
        let runs = format!("no violation in {}", counted(self.figures.runs, "run"));
        match &self.result.finding {
            Some(Finding { symptom: Symptom::Invariant(name), path, prefix_steps, .. }) => {
                format!(
                    "`{name}` is violated after {}",
                    counted((path.len() - prefix_steps) as u64, "step")
                )
            }
            Some(Finding { symptom: Symptom::Lasso(lasso), .. }) => {
                format!(
                    "`{}` is never reached after the faults have healed",
                    lasso.repeats.goal.name
                )
            }
            _ => self
                .figures
                .doubt
                .map_or(runs.clone(), |doubt| format!("inconclusive, {doubt}; {runs}")),
        }
    }

    pub(super) fn details(&self) -> String {
        let verdict = self.result.verdict;
        let remarks =
            self.real.iter().map(|real| real_code::remarks(&real.ignored_fields, &real.remarks));
        let remarks = String::from_iter(remarks);
        let found = self.result.finding.as_ref().map(|finding| (finding, steps(finding)));
        if let Some((finding, (steps, hint))) = &found
            && verdict == Verdict::Violated
        {
            return format!("\n{steps}\n{}{remarks}{}{hint}", self.origin(finding), self.cost());
        }
        let meaning = paragraph("  ", &self.meaning(), width());
        let runs = format!("{remarks}{}{}\n{meaning}", self.coverage(), self.cost());
        match found {
            Some((finding, (steps, hint))) => {
                format!("\nA suspicious run:\n\n{steps}\n{}\n{runs}{hint}", self.origin(finding))
            }
            None => format!("\n{runs}"),
        }
    }

    /// Returns the sentence that ends the report on all scopes if the runs have found nothing.
    pub(crate) fn after_scopes(&self) -> String {
        let runs = counted(self.figures.runs, "random run");
        paragraph("  ", &format!("{runs} with other combinations showed no violation."), width())
    }

    /// Names the commands with which a user can go on.
    pub(super) fn advice(&self) -> String {
        let (path, has_page) = (&self.replay, self.has_page);
        let Some(finding) = &self.result.finding else { return String::new() };
        let repeat = |title| commands(title, &[format!("{}{}", path.check, path.adapter)]);
        match (finding.violated().or(finding.suspected), finding.is_shrunk) {
            _ if path.is_for_kit => path.advice(has_page),
            (None, true) => repeat("To repeat this run"),
            (None, false) => repeat("To shrink these steps further"),
            (Some(_), true) => path.advice(has_page),
            (Some(_), false) => repeat("To shrink these steps further") + &path.advice(has_page),
        }
    }

    fn coverage(&self) -> String {
        let report = &self.figures;
        let (mut drawn, mut fixed) = (Vec::new(), Vec::new());
        for name in self.protocol.bounds().iter().map(|spec| spec.name) {
            match report.drawn.get(name) {
                // For real code, that means no limit.
                Some([_, highest])
                    if self.real.is_some() && (name, highest.number) == ("terms", 0) => {}
                Some([lowest, highest]) if lowest == highest => {
                    fixed.push(format!("{name}{UNBROKEN}{lowest}"))
                }
                Some([lowest, _]) if lowest.name.is_some() => drawn.push(name.to_owned()),
                Some([lowest, highest]) => {
                    drawn.push(format!("{name}{UNBROKEN}{lowest}..{highest}"))
                }
                None => {}
            }
        }
        let (reached, sometimes) =
            (report.reached.len(), report.reached.len() + report.not_reached.len());
        let invariants = counted(report.invariants.len() as u64, "invariant");
        let of_adapter = self.real.as_ref().map(|real| {
            real_code::goals(real.goals_reached)
                + &real_code::left_out(real.unchecked, &real.not_explored)
        });
        [
            line("drawn", &drawn.join(", ")),
            line("always", &fixed.join(", ")),
            line("timers", &real_code::timers(self.real.as_ref().map_or(&[], |real| &real.timers))),
            line(
                "checked",
                &format!(
                    "{invariants}; {reached} of {sometimes} `sometimes` properties were reached"
                ),
            ),
            line("not reached", &quoted(&report.not_reached)),
            line(
                "never fired",
                &report.never_fired.iter().map(event_kind).collect::<Vec<_>>().join(", "),
            ),
            line(
                "other bounds",
                &match &report.not_checked[..] {
                    [] => String::new(),
                    names => format!("are needed for {}", quoted(names)),
                },
            ),
            of_adapter.unwrap_or_default(),
            self.recovery(),
        ]
        .concat()
    }

    fn recovery(&self) -> String {
        let counts = &self.figures.recovery;
        let decided = counts.decided();
        if decided == 0 {
            return line("recovery", "not checked");
        }
        let all = counted(decided + counts.undecided, "run");
        let mut text = format!(
            "progress in {} of {all} whose faults were healed",
            thousands(counts.recovered)
        );
        for (count, what) in [(counts.suspected, "suspicious"), (counts.undecided, "undecided")] {
            text.extend((count > 0).then(|| format!(", {} {what}", thousands(count))));
        }
        let limits = counts.known_limits.iter();
        let limits = limits.map(|(limit, runs)| {
            line("known limit", &format!("{limit} ({})", counted(*runs, "run")))
        });
        line("recovery", &text) + &limits.collect::<String>()
    }

    fn cost(&self) -> String {
        let report = &self.figures;
        let rate = thousands((report.steps as f64 / report.seconds.max(1e-3)) as u64);
        let (steps, time, peak) =
            (counted(report.steps, "step"), seconds(report.seconds), bytes(self.peak_memory_bytes));
        let threads = counted(report.threads as u64, "thread");
        format!(
            "\n  {steps}, {time}, {rate} steps/s, {peak} at the peak, {threads}, seed {}\n",
            report.seed
        )
    }

    fn meaning(&self) -> String {
        let all = counted(self.figures.behaviours as u64, "behaviour");
        let trend = match self.figures.late_behaviours {
            _ if self.figures.behaviours == 0 => String::new(),
            0 => format!(
                "New behaviour had stopped appearing: the first half of the runs showed all {all}."
            ),
            late => format!(
                "New behaviour was still appearing: {} of {all} came only in the second half of the runs. More runs \
                 or another --seed may find more.",
                thousands(late as u64)
            ),
        };
        format!("This is no proof: random runs can miss a violation. {trend}")
    }

    fn origin(&self, finding: &Finding) -> String {
        let instance = &*finding.instance;
        let listed = if self.real.is_some() {
            real_code::bounds(instance)
        } else {
            bounds(&instance.bounds())
        };
        let found = format!(
            "in run {} of seed {}, by the strategy `{}`, after {}{}",
            finding.run,
            self.figures.seed,
            finding.strategy.name(),
            counted(finding.original_steps as u64, "step"),
            if finding.is_shrunk { "" } else { "; a limit has cut the shrinking short" }
        );
        [
            ("  bounds  ", &*listed),
            ("  bug     ", instance.bug().map_or("", |bug| bug.summary)),
            ("  found   ", &found),
        ]
        .map(|(label, text)| paragraph(label, text, width()))
        .concat()
    }
}

/// Returns the explanation with the steps, and the hint for the end of the report.
fn steps(finding: &Finding) -> (String, String) {
    let Finding { instance, path, prefix_steps, .. } = finding;
    let property = instance
        .properties()
        .into_iter()
        .find(|one| Some(one.name) == finding.violated().or(finding.suspected));
    let shown = property.map(|one| ShownPath::new(&**instance, one, *prefix_steps, path));
    let table = || counterexample::steps_as_table(path, *prefix_steps, width());
    let text = match (&finding.symptom, &shown) {
        (Symptom::Lasso(lasso), _) => lasso_text(lasso, width()),
        (Symptom::Suspicion(seen), None) => {
            let sentence = format!(
                "If all servers run after these steps, all messages arrive and timers are fair, {seen}. This is only a \
                 suspicion: no lasso proves it."
            );
            paragraph("", &sentence, width()) + "\n" + &table()
        }
        (_, Some(shown)) => shown.text(width()),
        (_, None) => table(),
    };
    let warning = finding
        .warning
        .map(|(name, step)| format!("The first sign is in step {step}, which violates `{name}`."));
    let warning = warning.map(|warning| format!("\n{}", paragraph("  ", &warning, width())));
    let hint = shown.map(|shown| shown.hint(width()));
    (text + &warning.unwrap_or_default(), hint.unwrap_or_default())
}

/// Counts the healed runs in which no progress was seen, but which do not speak against a pass.
pub(crate) fn open_recoveries(counts: &Recoveries) -> impl Iterator<Item = String> {
    let undecided =
        (counts.undecided > 0 && counts.decided() > 0).then_some((&"undecided", &counts.undecided));
    let open = counts.known_limits.iter().chain(undecided);
    open.map(|(why, runs)| format!("recovery in {}: {why}", counted(*runs, "run")))
}
