//! Assigns small numbers to operations. A number is reused as soon as its operation has returned.

/// Assigns a slot to each operation, such that operations that are open at the same time have different
/// slots. An operation is open from its call to its return. Returns the slots, and their number. Operations
/// are in the order of their calls; `by_end` lists them in the order of their returns.
pub(crate) fn assign_slots(call: &[u64], end: &[u64], by_end: &[u32]) -> (Vec<u32>, usize) {
    let mut slot = vec![0; call.len()];
    let (mut free, mut width, mut ended) = (Vec::new(), 0, 0);
    for operation in 0..call.len() {
        while ended < by_end.len() && end[by_end[ended] as usize] < call[operation] {
            free.push(slot[by_end[ended] as usize]);
            ended += 1;
        }
        slot[operation] = free.pop().unwrap_or_else(|| {
            width += 1;
            width - 1
        });
    }
    (slot, width as usize)
}
