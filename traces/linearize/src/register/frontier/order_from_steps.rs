//! Reconstructs an order of the operations from the steps that led to a configuration, and removes steps that
//! are no longer needed for this.

use rustc_hash::FxHashMap;

use super::{Effect, Frontier, NONE, Step};

impl<const W: usize> Frontier<'_, W> {
    /// Returns the operations in an order that explains them, or `None` if that would use more pending
    /// operations than there are.
    pub(super) fn order(&self) -> Option<Vec<u32>> {
        let taken = self.taken()?;
        let mut is_taken = vec![false; self.operations.len()];
        taken.iter().for_each(|step| is_taken[step.operation as usize] = true);
        let mut unseen: FxHashMap<usize, Vec<u32>> = FxHashMap::default();
        let values = self.values_before(&taken);
        for operation in 0..self.operations.len() as u32 {
            if !is_taken[operation as usize] && self.returned[operation as usize] != NONE {
                unseen
                    .entry(self.unseen_before(operation, &taken, &values))
                    .or_default()
                    .push(operation);
            }
        }
        let place = |&operation: &u32| self.operations[operation as usize].place;
        let mut order = Vec::with_capacity(self.operations.len());
        for (index, step) in taken.iter().enumerate() {
            order.extend(unseen.get(&index).into_iter().flatten().map(place));
            order.push(place(&step.operation));
        }
        order.extend(unseen.get(&taken.len()).into_iter().flatten().map(place));
        Some(order)
    }

    /// Returns the steps that led to the configuration that used the fewest pending operations. Returns
    /// `None` if these are still more than the history has.
    ///
    /// Pending operations whose value was not observed are left out, because the search may have used more of
    /// them than the history has. The steps say only of which kind a pending operation is, so the operations
    /// of each kind that were called first are chosen.
    fn taken(&self) -> Option<Vec<Step>> {
        let mut steps = Vec::new();
        let mut step = self.configurations.iter().min_by_key(|c| c.uses).map_or(NONE, |c| c.step);
        while step != NONE {
            steps.push(self.steps[step as usize]);
            step = self.steps[step as usize].before;
        }
        steps.reverse();
        let values = self.values_before(&steps);
        let mut is_observed = false;
        let mut taken: Vec<Step> = Vec::with_capacity(steps.len());
        for (step, &value) in steps.iter().zip(&values).rev() {
            let own = self.operations[step.operation as usize];
            if is_observed || !own.is_pending() {
                taken.push(*step);
                is_observed = match own.effect {
                    Effect::Write(_) => false,
                    effect @ Effect::Append(_) => {
                        self.register.additions(effect).iter().any(|&(from, _)| from == value)
                    }
                    _ => true,
                };
            }
        }
        taken.reverse();
        let mut used: FxHashMap<u32, usize> = FxHashMap::default();
        for step in &mut taken {
            if self.operations[step.operation as usize].is_pending() {
                let kind = self.slot[step.operation as usize];
                let count = used.entry(kind).or_default();
                step.operation = self.pending.operation(kind, *count)?;
                if self.called[step.operation as usize] > step.event {
                    return None;
                }
                *count += 1;
            }
        }
        Some(taken)
    }

    /// Returns the value of the register before each step, and after the last one.
    fn values_before(&self, taken: &[Step]) -> Vec<u32> {
        let mut values = vec![self.register.initial];
        for step in taken {
            let value = values[values.len() - 1];
            let after = self.register.after(self.operations[step.operation as usize].effect, value);
            values.push(after.unwrap_or(value));
        }
        values
    }

    /// Finds a place for a write whose value nobody saw: where the register holds this value already, or
    /// where another write follows at once. Returns the index of the step before which the write can take
    /// effect.
    fn unseen_before(&self, operation: u32, taken: &[Step], values: &[u32]) -> usize {
        let from = taken.partition_point(|step| step.event <= self.called[operation as usize]);
        let own = self.operations[operation as usize].effect;
        let is_unseen = |index: &usize| {
            let value = values[*index];
            let follows =
                taken.get(*index).map(|step| self.operations[step.operation as usize].effect);
            follows.is_some_and(|effect| self.is_blind(effect, values[*index + 1]))
                || self.register.after(own, value) == Some(value)
        };
        (from..taken.len()).find(is_unseen).unwrap_or(taken.len())
    }

    /// Removes steps that led only to dropped configurations, to save memory.
    pub(super) fn forget_steps(&mut self) {
        if self.steps.len() < self.most_steps {
            return;
        }
        let mut is_needed = vec![false; self.steps.len()];
        for configuration in &self.configurations {
            let mut step = configuration.step;
            while step != NONE && !is_needed[step as usize] {
                is_needed[step as usize] = true;
                step = self.steps[step as usize].before;
            }
        }
        let mut number = vec![NONE; self.steps.len()];
        let mut kept = 0;
        for index in 0..self.steps.len() {
            if is_needed[index] {
                let Step { before, .. } = self.steps[index];
                let before = if before == NONE { NONE } else { number[before as usize] };
                self.steps[kept] = Step { before, ..self.steps[index] };
                number[index] = kept as u32;
                kept += 1;
            }
        }
        self.steps.truncate(kept);
        for configuration in self.configurations.iter_mut().filter(|c| c.step != NONE) {
            configuration.step = number[configuration.step as usize];
        }
        self.most_steps = (kept * 2).max(1 << 20);
    }
}
