// The findings about the guarantees of a store, prepared for the chart.

/** Gives each row of a finding its letter and its `operation`. Rows without one, such as the events of a watch, get
 * `lanes`. `times` has the recorded times of all rows. */
export function placedFinding(finding, history) {
  const rows = finding.rows.map((row, index) => ({ ...row, letter: String.fromCharCode(65 + index), operation: history.byId(row.id) }));
  const letters = new Map();
  const lanes = new Map();
  for (const row of rows) {
    if (row.operation) {
      letters.set(row.id, (letters.get(row.id) ?? '') + row.letter);
      continue;
    }
    const owner = row.watch ? `watch ${row.watch.id}` : `process ${row.process}`;
    if (!lanes.has(owner)) lanes.set(owner, { name: laneName(row, history), responses: [], rows: [] });
    lanes.get(owner).rows.push(row);
    lanes.get(owner).responses.push(...row.watch?.responses ?? []);
  }
  const times = rows.flatMap((row) => [row.call, row.return]).filter(Number.isFinite);
  return { ...finding, rows, letters, times, lanes: [...lanes.values()], operations: [...letters.keys()].map((id) => history.byId(id)) };
}

function laneName({ watch, process }, history) {
  if (watch) return watch.node === null ? 'watch' : `watch ${watch.node}`;
  return history.original.processes[process]?.name ?? 'answer';
}
