// Selects the operations of a large recording for a report, which cannot have all of them.

import { firstIn } from './data.js';

/** Returns the ids of the operations for a report: all that the page names in a violation, and then up to `most` in all.
 * These are the ones on each key with a violation, on the selected key, and in the chart. Of each group that is too
 * large, those nearest to its violation or to the visible time remain. */
export function idsForReport(history, view, most) {
  const violations = [...new Set([...history.cores.values(), ...history.anomalies])];
  const named = violations.flatMap(({ core, explanation }) => [...core.operations.slice(-most), ...(explanation?.rows ?? []).flatMap((row) => row.operations)]);
  const ofFindings = history.findings.flatMap(({ letters }) => [...letters.keys()]);
  const chosen = new Set([...named, ...ofFindings, ...view.selected ? [view.selected.id] : []]);
  const groups = groupsOf(history, view).sort((one, other) => one.size - other.size);
  // Small groups come first, and leave the rest of their share to the large ones.
  groups.forEach((group, index) => {
    const limit = chosen.size + (most - chosen.size) / (groups.length - index);
    for (const place of outwards(group.middle, history.count)) {
      if (chosen.size + 1 > limit) break;
      if (group.has(place)) chosen.add(history.id[place]);
    }
  });
  return [...chosen].sort((one, other) => one - other);
}

// Returns the groups, each with its `size`, the place in its `middle`, and a test whether it `has` a place.
function groupsOf(history, { key, window: [from, to] }) {
  const seen = firstIn(history.call, (call) => call >= (from + to) / 2);
  const ofKey = (name, middle) => {
    const number = history.numberOf(name);
    const size = history.data.keys.find((one) => one.key === name)?.operations ?? history.count;
    return { size, middle, has: (place) => history.key[place] === number };
  };
  const ofCores = [...history.cores].map(([name, { core }]) => ofKey(name, history.placeOfId[core.operations.at(-1)]));
  const ofFindings = history.findings.flatMap(({ operations }) => operations.slice(-1)).map((one) => ofKey(one.key, one.place));
  const isVisible = (place) => history.call[place] <= to && history.end[place] >= from;
  const visible = firstIn(history.call, (call) => call > to) - firstIn(history.call, (call) => call >= from);
  const selected = key === null ? { size: history.count, middle: seen, has: () => true } : ofKey(key, seen);
  return [...ofCores, ...ofFindings, { size: visible, middle: seen, has: isVisible }, selected];
}

// Yields the numbers from 0 to before `count`, by their distance from `middle`.
function* outwards(middle, count) {
  for (let distance = 0; distance <= count; distance += 1) {
    if (middle + distance < count) yield middle + distance;
    if (middle - distance > 0) yield middle - distance - 1;
  }
}
