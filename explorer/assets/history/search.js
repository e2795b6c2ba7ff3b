// Searches for operations by description, key, process or node, and recognises times.

const UNITS_OF_TIME = { ns: 1, 'µs': 1e3, us: 1e3, ms: 1e6, s: 1e9, min: 60e9 };

/** Returns the time that a text such as `2.1 s` means, in nanoseconds, or null if the text is no time. */
export function timeIn(history, text) {
  const found = /^(\d+(?:\.\d+)?)\s*(ns|µs|us|ms|s|min)$/i.exec(text.trim());
  return found && history.data.clock?.unit === 'ns' ? Number(found[1]) * UNITS_OF_TIME[found[2].toLowerCase()] : null;
}

/** Returns the places of the operations that match a text, in their order. Texts such as `process 7`, `key x` and
 * `node n2` must match exactly, as must a name in the reason, such as `T1`. `ids` are the matches in descriptions, if
 * only the server knows these. */
export function placesOf(history, text, ids = null) {
  const wanted = text.trim().toLowerCase();
  if (!wanted) return [];
  if (timeIn(history, text) !== null) return [];
  const exact = /^(key|process|client|node)\s+(.+)$/.exec(wanted);
  const is = (name) => String(name).toLowerCase() === (exact ? exact[2] : wanted);
  const only = (kind) => !exact || exact[1] === kind || (exact[1] === 'client' && kind === 'process');
  const keys = history.keys.map((key) => only('key') && (exact ? is(key) : key.toLowerCase().includes(wanted)));
  const nodes = history.nodes.map((node) => only('node') && is(node));
  const processes = history.data.processes.map(({ name }) => Boolean(exact) && only('process') && is(name));
  const worded = wordedPlaces(history, wanted, ids);
  for (const [id, letter] of history.finding?.letters ?? history.letters) if (letter.toLowerCase() === wanted) worded.add(history.placeOfId[id]);
  // A transaction has no key of its own. For a large recording, the server has looked at the keys of its steps.
  if (exact && only('key')) for (const { id, keys: used } of history.original.operations) if (used?.some(is)) worded.add(history.placeOfId[id]);
  const places = [];
  for (let place = 0; place < history.count; place += 1) {
    if (keys[history.key[place]] || nodes[history.node[place]] || processes[history.process[place]] || worded.has(place)) places.push(place);
  }
  return places;
}

function wordedPlaces(history, wanted, ids) {
  if (ids) return new Set(ids.map((id) => history.placeOfId[id]));
  if (history.handle) return new Set();
  history.lowered ??= Array.from({ length: history.count }, (_, place) => (history.at(place).label ?? '').toLowerCase());
  const places = new Set();
  history.lowered.forEach((label, place) => { if (label.includes(wanted)) places.add(place); });
  return places;
}
