// Finds the entries that a server had committed, and that no log has any more. One state alone cannot show them.

// Each earlier state has to be computed, so a long trace is searched only this far back.
const MOST_ROWS_BACK = 500;

/** Returns the lost entries of a row, each with its `place`, its `label`, and the `server` and the `step` that first
 * committed it. Only a row with a violation has any, because elsewhere a log may merely have been compacted. */
export function lostEntries(trace, row) {
  const { view, table } = trace.state(row);
  if (table || !view?.servers || trace.observed || trace.isExample || trace.violation === null || row < trace.violation) return [];
  const logs = view.servers.map(placedEntries);
  const isKept = ({ key, place }) => logs.some((log) => log.some((entry) => entry.key === key) || log[0]?.place > place);
  const lost = new Map();
  for (let earlier = Math.max(0, row - MOST_ROWS_BACK); earlier < row; earlier += 1) {
    for (const server of trace.state(earlier).view?.servers ?? []) {
      for (const entry of placedEntries(server)) {
        if (entry.committed && !lost.has(entry.key) && !isKept(entry)) lost.set(entry.key, { ...entry, server: server.name, step: trace.number(earlier) });
      }
    }
  }
  return [...lost.values()];
}

/** Returns the entries of a log, each with its `place`, whether it is `committed`, and a `key` that identifies it.
 * If an entry does not contain its index, the log has no gaps, and the index follows from the position. */
export function placedEntries({ entries, commit }) {
  return entries.map((entry, position) => {
    const place = entry.index ?? position + 1;
    return { ...entry, place, committed: entry.committed ?? place <= (commit ?? 0), key: `${place} ${entry.term ?? entry.epoch}` };
  });
}
