// Exports the visible part of a history as an SVG file, in colours for white paper. Processes without a
// visible operation are left out.

import { textWidth } from '../diagram/layout.js';
import { append, svgDocument, svgText } from '../diagram/svg-export.js';
import { barPath, calloutsOf, fittingLabel, isDenseIn, merged, scale, seenRows, ticksOf } from './chart.js';
import { cycleArrows, rowHeight } from './cycle.js';
import { OUTCOMES, endOf } from './data.js';
import { FAULT_LANE, faultLanes, placedFaults } from './faults.js';
import { extraLanes } from './lanes.js';
import { moment, shorten } from '../common/text.js';

const DRAWN_WIDTH = 1200;
const MOST_DRAWN_ROWS = 200;
const HISTORY_STYLE = `
text{font:12px Inter,Arial,sans-serif;fill:#1b2129}
.title{font-size:15px;font-weight:600}.name{font-weight:600}.tick,.note{font-size:11px;fill:#56606b}
.grid{fill:none;stroke:#dbe0e5}.fault{fill:#fbdfb0;opacity:.5}
.bar{fill:#d9e7f3;stroke:#0a5a9c}.failed{fill:#e6e9ec;stroke:#8b96a1}
.pending{fill:#fbebcf;stroke:#8b96a1;stroke-dasharray:4 3}
.core{fill:#fbeae3;stroke:#a8330e;stroke-width:2;stroke-dasharray:none}.letter{font-weight:600;fill:#a8330e}
.reign{fill:#c6ebdd}.leaderless{fill:#f7cdbf}.responses{fill:none;stroke:#8b96a1}.evidence{fill:#fbeae3;stroke:#a8330e}
.point{fill:#1b2129;stroke:#1b2129}
.arrow{fill:none;stroke:#a8330e;stroke-width:1.6}.head{fill:#a8330e}
.kind{font-size:11px;font-weight:600;fill:#a8330e;text-anchor:middle;paint-order:stroke;stroke:#fff;stroke-width:4}`;

/** Returns the content of the SVG file. `view` is the same object that the chart receives. */
export function drawHistory(history, view, title) {
  const rows = seenRows(history, view, view, view.shown).filter(([, seen]) => seen.length > 0);
  const shown = rows.slice(0, MOST_DRAWN_ROWS);
  const names = [...shown.map(([process]) => processName(history, process)), ...(history.finding?.lanes ?? []).map(({ name }) => shorten(name, 20))];
  const gutter = 24 + Math.max(40, ...names.map((name) => textWidth(name, 12, 600)));
  const plot = { width: DRAWN_WIDTH - gutter - 16, window: view.window };
  const extra = extraLanes(history, plot);
  const head = 66 + faultLanes(history.data.faults) * FAULT_LANE + extra.height;
  const height = head + shown.length * rowHeight(history) + (rows.length > shown.length ? 32 : 16);
  const root = svgDocument(DRAWN_WIDTH, height, title, HISTORY_STYLE);
  append(root, 'text', { class: 'title', x: 16, y: 24 }, shorten(title, 120));
  drawTime(root, history, plot, gutter, head, shown.length);
  for (const lane of extra.lanes) {
    const group = append(root, 'g', { transform: `translate(${gutter} ${head - extra.height + lane.top})` });
    append(group, 'text', { class: 'name', x: 16 - gutter, y: lane.height - 8 }, lane.name);
    for (const shape of lane.shapes) append(group, ...shape);
  }
  const isDense = isDenseIn(shown);
  shown.forEach(([process, seen], place) => {
    const y = head + place * rowHeight(history);
    append(root, 'text', { class: 'name', x: 16, y: y + 26 }, processName(history, process));
    const row = append(root, 'g', { transform: `translate(${gutter} ${y})` });
    append(row, 'path', { class: 'grid', d: `M0 ${rowHeight(history) - 0.5}H${plot.width}` });
    drawRow(row, seen, history, view, plot, isDense);
  });
  drawCycle(append(root, 'g', { transform: `translate(${gutter} ${head})` }), history, shown.map(([process]) => process), plot);
  if (rows.length > shown.length) append(root, 'text', { class: 'note', x: 16, y: height - 12 }, `and ${rows.length - shown.length} more processes`);
  return svgText(root);
}

function drawCycle(group, history, processes, plot) {
  const topOf = (process) => (processes.includes(process) ? processes.indexOf(process) * rowHeight(history) : null);
  for (const { path, head, text, x, y } of cycleArrows(history, { width: plot.width, xOf: (time) => scale(plot, time), topOf })) {
    append(group, 'path', { class: 'arrow', d: path });
    append(group, 'path', { class: 'head', d: head });
    append(group, 'text', { class: 'kind', x, y }, text);
  }
}

function processName(history, process) {
  return shorten(history.data.processes[process].name, 20);
}

function drawTime(root, history, plot, gutter, head, many) {
  const { unit } = history.data.clock ?? {};
  const span = plot.window[1] - plot.window[0];
  for (const time of ticksOf(plot.window, 10, unit)) {
    const x = gutter + scale(plot, time);
    const text = moment(time, unit, span, Math.max(...plot.window));
    append(root, 'path', { class: 'grid', d: `M${x} 44V${head + many * rowHeight(history)}` });
    if (x + 4 + textWidth(text, 11) < gutter + plot.width) append(root, 'text', { class: 'tick', x: x + 4, y: 54 }, text);
  }
  const faults = placedFaults(history.data.faults, plot);
  for (const { x0, x1 } of faults) append(root, 'rect', { class: 'fault', x: gutter + x0, y: 62, width: x1 - x0, height: head - 62 + many * rowHeight(history) });
  for (const { x0, lane, text } of faults) if (text) append(root, 'text', { class: 'note', x: gutter + x0 + 5, y: 76 + lane * FAULT_LANE }, text);
}

function drawRow(row, seen, history, view, plot, isDense) {
  const isShown = (one) => view.key === null || one.key === view.key;
  if (isDense) merged(history, seen, view.key, plot, 0).forEach((d, index) => append(row, 'path', { class: `bar ${OUTCOMES[index]}`, d }));
  const operations = isDense ? history.marked.filter((one) => seen.includes(one.place)) : Array.from(seen, (place) => history.at(place));
  for (const operation of operations) if (isShown(operation)) drawBar(row, operation, history, view, plot);
  for (const { x, letter, text } of calloutsOf(history, operations, view.numbers, plot)) {
    append(row, 'text', { class: 'letter', x, y: 9 }, letter);
    if (text) append(row, 'text', { class: 'note', x: x + 12, y: 9 }, text);
  }
}

function drawBar(row, operation, history, view, plot) {
  const isPending = endOf(operation) === Infinity;
  const left = Math.max(-2, scale(plot, operation.call));
  const right = isPending ? plot.width : Math.min(plot.width + 2, Math.max(left + 2, scale(plot, operation.return)));
  append(row, 'path', { class: `bar ${operation.outcome}${view.numbers.has(operation.id) ? ' core' : ''}`, d: barPath(left, right, 0, isPending) });
  const point = history.finding ? undefined : history.point(operation);
  if (point !== undefined) append(row, 'path', { class: 'point', d: `M${scale(plot, point)} 9v6m0 14v7` });
  const from = Math.max(0, left);
  const isOver = calloutsOf(history, [operation], view.numbers, plot).length > 0;
  const letter = isOver ? undefined : view.numbers.get(operation.id);
  if (letter) append(row, 'text', { class: 'letter', x: from + 5, y: 26 }, letter);
  const indent = letter ? 12 + 8 * letter.length : 6;
  const text = fittingLabel(history, operation, right - from - indent - (letter ? 10 : 6));
  if (text !== null) append(row, 'text', { x: from + indent, y: 26 }, text);
}
