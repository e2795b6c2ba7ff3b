// The chart of a history: one row for each process, with its operations as bars over time. Only the
// visible part is drawn. If it has too many bars, those that touch the same pixel are drawn as one.

import { html, classes, useEffect, useLayoutEffect, useRef, useSize, useState } from '../common/preact-helpers.js';
import { textWidth } from '../diagram/layout.js';
import { cycleArrows, rowHeight } from './cycle.js';
import { NO_KEY, OUTCOMES, endOf } from './data.js';
import { FAULT_LANE, faultLanes, fitted, placedFaults } from './faults.js';
import { extraLanes } from './lanes.js';
import { label, moment, shorten } from '../common/text.js';

const BAR = 20;
const AXIS = 26;
const MOST_BARS = 240;
// Largest number of marked operations in a crowded row that get a bar of their own. These are the last ones.
const MOST_MARKED_IN_A_ROW = 40;

/** Returns the width of the column with the names of the processes. */
function gutterOf(history, width) {
  const named = [...history.data.processes.slice(0, 200), ...history.finding?.lanes ?? []];
  const longest = Math.max(48, ...named.map(({ name }) => textWidth(shorten(name, 20), 12, 600)));
  return Math.min(width * 0.3, longest + 20);
}

/** Shows the chart for the time `view.window` and the processes `view.shown`. When the user zooms or drags,
 * `move` is called with the new window of time. When `view.sought` changes, the chart scrolls to the row of
 * the selected operation. `above` gets the `plot` and the `gutter`, and returns what shares the time axis. */
export function HistoryChart({ history, view, move, select, above }) {
  const scroller = useRef(null);
  const { width, height } = useSize(scroller);
  const [top, setTop] = useState(0);
  const row = rowHeight(history);
  const gutter = width ? gutterOf(history, width) : 0;
  const plot = { width: Math.max(1, width - gutter), window: view.window };
  // The chart has no rows until its width is known, so scrolling must wait until then.
  useLayoutEffect(() => {
    if (!view.selected || width === 0) return;
    showRow(scroller.current, view.shown.indexOf(view.selected.process), { head, row });
    // The browser reports the scrolling only with the next frame. Until then, the row would not be drawn.
    setTop(scroller.current.scrollTop);
  }, [view.sought, width > 0]);
  useWheel(scroller, gutter, plot, move);
  const first = Math.max(0, Math.floor(top / row) - 1);
  const last = Math.min(view.shown.length - 1, Math.ceil((top + height) / row) + 1);
  const extra = extraLanes(history, plot);
  const head = AXIS + faultLanes(history.data.faults) * FAULT_LANE + extra.height;
  const onKeyDown = (event) => chartKey(event, history, view, select);
  return html`${above({ plot, gutter })}<div class="history-chart" ref=${scroller} onScroll=${() => setTop(scroller.current.scrollTop)} onKeyDown=${onKeyDown} tabindex="0" role="listbox"
      aria-label="Operations per process, over time: left and right along a process, up and down to another" aria-activedescendant="operation-now">
    <${Current} history=${history} operation=${view.selected} />
    ${width > 0 && html`<div class="history-head" style=${{ height: `${head}px` }}><${Head} history=${history} plot=${plot} gutter=${gutter} height=${head} extra=${extra} move=${move} /></div>
    <div class="history-body" style=${{ height: `${view.shown.length * row}px` }}>
      <${Rows} history=${history} view=${view} plot=${plot} gutter=${gutter} first=${first} last=${last} select=${select} move=${move} />
    </div>`}
  </div>`;
}

// Describes the selected operation for screen readers. The bars are hidden from screen readers, because there
// may be thousands of bars.
function Current({ history, operation }) {
  const { unit } = history.data.clock ?? {};
  if (!operation) return html`<div class="sr" id="operation-now" role="option" aria-selected="false">no operation is selected</div>`;
  const span = Math.max(1, Math.min(endOf(operation), history.last) - operation.call);
  const returned = endOf(operation) === Infinity ? 'never returned' : `returned ${moment(operation.return, unit, span)}`;
  const did = history.inBrief(operation);
  const parts = [shorten(did, 200), `process ${shorten(history.data.processes[operation.process]?.name ?? '', 60)}`,
    operation.key !== NO_KEY && `key ${shorten(operation.key, 60)}`, !did.includes(operation.outcome) && operation.outcome,
    `called ${moment(operation.call, unit, span)}`, returned, operation.core && 'in the core'];
  return html`<div class="sr" id="operation-now" role="option" aria-selected="true" aria-posinset=${operation.place + 1} aria-setsize=${history.count}>${parts.filter(Boolean).join(', ')}</div>`;
}

// Handles the arrow keys: left and right select another operation of the same process, up and down the
// operation of the neighbouring process at that time. The page handles all other keys.
function chartKey(event, history, { selected, window, shown }, select) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const ways = {
    ArrowRight: (from) => history.alongside(from, 1), ArrowLeft: (from) => history.alongside(from, -1),
    ArrowDown: (from) => history.across(from, 1, shown), ArrowUp: (from) => history.across(from, -1, shown),
    Home: () => history.at(0), End: () => history.at(history.count - 1),
  };
  if (!ways[event.key]) return;
  event.preventDefault();
  select(selected ? ways[event.key](selected) : history.firstAt(window));
}

function showRow(element, place, { head, row }) {
  const y = place * row;
  const end = y + head + row * 1.5;
  if (y < element.scrollTop) element.scrollTop = y;
  else if (end > element.scrollTop + element.clientHeight) element.scrollTop = Math.min(y, end - element.clientHeight);
}

/** Handles the mouse wheel: with Ctrl or Cmd it zooms around the pointer, sideways it moves the time,
 * otherwise the rows scroll. */
export function useWheel(ref, gutter, plot, move) {
  const latest = useRef(null);
  latest.current = { gutter, plot, move };
  useEffect(() => {
    const onWheel = (event) => {
      const { gutter: left, plot: { width, window: [from, to] }, move: go } = latest.current;
      const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
      if (!event.ctrlKey && !event.metaKey && !sideways) return;
      event.preventDefault();
      if (sideways) {
        const way = ((event.deltaX || event.deltaY) / width) * (to - from);
        go([from + way, to + way]);
      } else {
        const share = (event.clientX - ref.current.getBoundingClientRect().left - left) / width;
        go(zoomed([from, to], Math.exp(event.deltaY / 300), share));
      }
    };
    ref.current.addEventListener('wheel', onWheel, { passive: false });
    return () => ref.current?.removeEventListener('wheel', onWheel);
  }, []);
}

/** Returns a window that is scaled by `factor`. The point at the position `share` (0 to 1) stays in place. */
export function zoomed([from, to], factor, share = 0.5) {
  const middle = from + (to - from) * share;
  return [middle - (middle - from) * factor, middle + (to - middle) * factor];
}

/** Returns the horizontal position of a time, in pixels. */
export function scale({ width, window: [from, to] }, time) {
  return ((time - from) / (to - from)) * width;
}

function Head({ history, plot, gutter, height, extra, move }) {
  const { unit } = history.data.clock ?? {};
  const span = plot.window[1] - plot.window[0];
  const ticks = axisTicks(plot, unit);
  const drag = useDrag(plot, move);
  return html`<svg width=${gutter + plot.width} height=${height} aria-hidden="true" focusable="false" class="axis" ...${drag}>
    ${ticks.map((time) => {
      const x = gutter + scale(plot, time);
      const text = moment(time, unit, span, Math.max(...plot.window));
      const fits = x + 4 + textWidth(text, 11) < gutter + plot.width;
      return html`<g key=${time}><path class="grid" d=${`M${x} 14V${height}`} />${fits && html`<text x=${x + 4} y="16">${text}</text>`}</g>`;
    })}
    ${placedFaults(history.data.faults, plot).map((fault) => faultLabel(fault, gutter))}
    ${extra.lanes.map((lane) => html`<g class=${`extra-lane ${lane.kind}`} transform=${`translate(${gutter} ${height - extra.height + lane.top})`}>
      <text class="name" x=${16 - gutter} y=${lane.height - 8}>${fitted(lane.name, gutter - 20)}</text>
      ${lane.shapes.map(([tag, attributes, text]) => html`<${tag} ...${attributes}>${text}<//>`)}</g>`)}
  </svg>`;
}

/** Returns the times at which the chart has lines. */
export function axisTicks(plot, unit) {
  return ticksOf(plot.window, Math.max(2, Math.floor(plot.width / 120)), unit);
}

function faultLabel({ index, lane, x0, x1, text }, gutter) {
  const y = AXIS + lane * FAULT_LANE;
  return lane >= 0 && html`<g key=${`fault-${index}`} class="fault"><rect x=${gutter + x0} y=${y - 1} width=${x1 - x0} height=${FAULT_LANE - 4} rx="3" />
    ${text && html`<text x=${gutter + x0 + 5} y=${y + 12}>${text}</text>`}</g>`;
}

/** Returns the times at which the axis has labels: at most about `most`, at round numbers. */
export function ticksOf([from, to], most, unit) {
  const rough = (to - from) / most;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = Math.max(unit === 'ns' ? 1e-3 : 1, [1, 2, 5, 10].map((one) => one * power).find((one) => one >= rough) ?? power);
  const ticks = [];
  for (let time = Math.ceil(from / step) * step; time <= to && ticks.length < 60; time += step) ticks.push(time);
  return ticks;
}

function Rows({ history, view, plot, gutter, first, last, select, move }) {
  const rows = seenRows(history, view, plot, view.shown.slice(first, last + 1));
  const isDense = isDenseIn(rows);
  const row = rowHeight(history);
  const height = rows.length * row;
  const drag = useDrag(plot, move);
  const name = (process) => history.data.processes[process].name;
  return html`
    ${rows.map(([process], index) => html`<span class="process" key=${process} title=${shorten(name(process), 200)} style=${{ top: `${(first + index) * row}px`, height: `${BAR * 2}px`, width: `${gutter}px` }}>${label(name(process), 20)}</span>`)}
    <svg class="bars" ...${drag} style=${{ top: `${first * row}px`, left: `${gutter}px` }} width=${plot.width} height=${height} aria-hidden="true" focusable="false">
      <path class="grid" d=${rows.map((_, index) => `M0 ${(index + 1) * row - 0.5}H${plot.width}`).join('')} />
      ${placedFaults(history.data.faults, plot).map(({ index, x0, x1 }) => html`<rect key=${`fault-${index}`} class="fault" x=${x0} y="0" width=${x1 - x0} height=${height} />`)}
      ${rows.map(([process, seen], index) => html`<${BarRow} key=${process} y=${index * row} seen=${seen} history=${history} view=${view} plot=${plot} isDense=${isDense} select=${select} />`)}
      <${CycleArrows} history=${history} shown=${view.shown} first=${first} plot=${plot} />
    </svg>`;
}

// Draws the dependencies of a cycle. `first` is the index of the first row that is drawn.
function CycleArrows({ history, shown, first, plot }) {
  const topOf = (process) => (shown.includes(process) ? (shown.indexOf(process) - first) * rowHeight(history) : null);
  const arrows = cycleArrows(history, { width: plot.width, xOf: (time) => scale(plot, time), topOf });
  return arrows.map(({ path, head, kind, text, x, y }, index) => html`<g key=${index} class=${classes('dependency', kind)}>
    <path d=${path} /><path class="head" d=${head} /><text x=${x} y=${y}>${text}</text></g>`);
}

/** Returns the visible operations of each process. If there are too many to draw and a key is selected,
 * only the operations on that key and the selected operation remain. */
export function seenRows(history, { key, selected }, plot, processes) {
  const rows = processes.map((process) => [process, history.visible(process, ...plot.window)]);
  if (key === null || !isDenseIn(rows)) return rows;
  const wanted = history.numberOf(key);
  return rows.map(([process, seen]) => [process, seen.filter((place) => history.key[place] === wanted || place === selected?.place)]);
}

/** Whether the rows have too many visible operations to draw each one. */
export function isDenseIn(rows) {
  return rows.reduce((sum, [, seen]) => sum + seen.length, 0) > MOST_BARS;
}

/** Returns the outline of a bar. The bar of a pending operation is open on the right. */
export function barPath(left, right, y, isPending) {
  return isPending ? `M${right} ${y + 12}H${left}v${BAR}H${right}` : `M${left} ${y + 12}H${right}v${BAR}H${left}z`;
}

/** Returns the handlers with which dragging an element moves the time. */
export function useDrag(plot, move) {
  const start = useRef(null);
  return {
    onPointerDown: (event) => { start.current = { x: event.clientX, window: plot.window }; },
    onPointerMove: (event) => {
      if (!start.current || event.buttons !== 1) return;
      const [from, to] = start.current.window;
      const way = ((start.current.x - event.clientX) / plot.width) * (to - from);
      if (Math.abs(start.current.x - event.clientX) > 3) move([from + way, to + way]);
    },
    onPointerUp: () => { start.current = null; },
  };
}

function BarRow({ y, seen, history, view, plot, isDense, select }) {
  const isShown = (operation) => view.key === null || operation.key === view.key;
  const operations = isDense ? remarkable(history, seen, view) : Array.from(seen, (place) => history.at(place));
  // The marks of an order stand above the bars, where the descriptions would be.
  const hasEvidence = operations.some((operation) => history.evidence(operation));
  const hasPoints = !hasEvidence && operations.some((operation) => operation.order !== null);
  const callouts = calloutsOf(history, operations, view.numbers, plot).map(({ operation, x, letter, text }) => html`<text key=${`callout-${operation.id}`} class="callout" x=${x} y=${y + 9} onClick=${() => select(operation)}><tspan class="badge-number">${letter}</tspan>${text && !hasPoints && ` ${text}`}</text>`);
  const bars = operations.map((operation) => html`<${Bar} key=${operation.id} operation=${operation} y=${y} history=${history} view=${view} plot=${plot} isAside=${!isShown(operation)} hasPoint=${hasPoints} select=${select} />`);
  if (!isDense) return html`<g>${bars}${callouts}</g>`;
  const paths = merged(history, seen, view.key, plot, y);
  return html`<g>
    ${OUTCOMES.map((outcome, index) => html`<path key=${outcome} class=${`bar dense ${outcome}`} d=${paths[index]} onClick=${(event) => select(nearest(history, seen, event, plot))} />`)}
    ${bars}${callouts}
  </g>`;
}

// Returns the operations that always get a bar of their own, even if there are too many bars: the operations
// that contradict each other, and the selected one.
function remarkable(history, seen, { selected, key }) {
  if (!seen.length) return [];
  const [first, last] = [seen[0], seen[seen.length - 1]];
  const isSeen = (one) => one.process === history.process[first] && one.place >= first && one.place <= last;
  const known = history.marked.filter((one) => isSeen(one) && (key === null || one.key === key)).slice(-MOST_MARKED_IN_A_ROW);
  if (selected && isSeen(selected) && !known.includes(selected)) known.push(selected);
  return known.sort((one, other) => one.place - other.place);
}

// Smallest width of a bar that has room for a letter, in pixels.
const ROOM_FOR_LETTER = 18;
const LETTER = 12;

// Returns the width that a bar needs for its letter. The revision in a finding matters, so it needs its words, too.
function roomNeeded(history, operation) {
  return history.evidence(operation) ? textWidth(shorten(history.inBrief(operation), 80), 12) + ROOM_FOR_LETTER * 2 : ROOM_FOR_LETTER;
}

/** Returns the left and right end of the visible part of an operation. */
function extentOf(operation, plot) {
  const left = scale(plot, operation.call);
  const right = endOf(operation) === Infinity ? plot.width : Math.max(left + 2, scale(plot, operation.return));
  return [Math.max(0, left), Math.min(plot.width, right)];
}

/** The operations that contradict each other have letters. Returns the letters that do not fit into their
 * bars, with positions above the bars, and side by side if the bars are close together. Adds a description
 * of the operation where there is room. */
export function calloutsOf(history, seen, numbers, plot) {
  const narrow = seen.filter((one) => numbers.has(one.id)).map((operation) => ({ operation, extent: extentOf(operation, plot) }))
    .filter(({ operation, extent: [left, right] }) => right >= left && right - left < roomNeeded(history, operation)).slice(-Math.ceil(plot.width / LETTER / 2));
  let free = 2;
  const places = narrow.map(({ extent: [left, right] }, index) => {
    const last = plot.width - (narrow.length - index) * LETTER;
    const x = Math.min(Math.max(free, (left + right) / 2 - 4), Math.max(free, last));
    free = x + LETTER + (numbers.get(narrow[index].operation.id).length - 1) * 7;
    return x;
  });
  return narrow.map(({ operation }, index) => {
    const room = (places[index + 1] ?? plot.width) - places[index] - LETTER - 6;
    const text = shorten(history.inBrief(operation), 80);
    return { operation, x: places[index], letter: numbers.get(operation.id), text: textWidth(text, 11) < room ? text : '' };
  });
}

/** Draws bars that touch within a pixel as one shape. Returns one path for each outcome. */
export function merged(history, seen, key, plot, y) {
  const wanted = key === null ? null : history.numberOf(key);
  const paths = OUTCOMES.map(() => ({ d: '', from: NaN, to: NaN }));
  const flush = (path) => { if (path.to >= path.from) path.d += `M${path.from.toFixed(1)} ${y + 12}H${path.to.toFixed(1)}v${BAR}H${path.from.toFixed(1)}z`; };
  for (const place of seen) {
    if (wanted !== null && history.key[place] !== wanted) continue;
    const path = paths[history.outcome[place]];
    const x0 = Math.max(-2, scale(plot, history.call[place]));
    const x1 = Math.max(x0 + 1, Math.min(plot.width + 2, scale(plot, history.end[place])));
    if (x0 <= path.to + 1) path.to = Math.max(path.to, x1);
    else {
      flush(path);
      [path.from, path.to] = [x0, x1];
    }
  }
  paths.forEach(flush);
  return paths.map(({ d }) => d);
}

function nearest(history, seen, event, plot) {
  const box = event.currentTarget.ownerSVGElement.getBoundingClientRect();
  const time = plot.window[0] + ((event.clientX - box.left) / plot.width) * (plot.window[1] - plot.window[0]);
  const distance = (place) => Math.max(history.call[place] - time, time - history.end[place], 0);
  return history.at(seen.reduce((best, place) => (distance(place) < distance(best) ? place : best)));
}

/** Returns the longest form of an operation's label that fits: the whole label, the function's first
 * letter with the rest, or null. */
export function fittingLabel(history, operation, room) {
  if (room < 8) return null;
  const [text, name] = [history.inBrief(operation), operation.function];
  const whole = shorten(text, 80);
  if (textWidth(whole, 12) < room) return whole;
  if (!name || !text.startsWith(name)) return null;
  const brief = shorten(name[0] + text.slice(name.length).replaceAll(' ', ''), 40);
  return textWidth(brief, 12) < room ? brief : null;
}

function Bar({ operation, y, history, view, plot, isAside, hasPoint, select }) {
  const isPending = endOf(operation) === Infinity;
  const x0 = scale(plot, operation.call);
  const x1 = isPending ? plot.width + 8 : Math.max(x0 + 2, scale(plot, operation.return));
  const [left, right] = [Math.max(-8, x0), Math.min(plot.width + 8, x1)];
  const visible = extentOf(operation, plot);
  // A process that calls again without waiting for an answer has overlapping bars. Their labels must not
  // overlap, so each label ends where the next bar begins.
  const next = history.alongside(operation, 1);
  if (next !== operation) visible[1] = Math.max(visible[0], Math.min(visible[1], scale(plot, next.call)));
  const [from, to] = history.finding ? extentOf(operation, plot) : visible;
  const number = to - from < roomNeeded(history, operation) ? undefined : view.numbers.get(operation.id);
  const indent = number ? 6 + 8 * number.length : 0;
  const room = visible[1] - visible[0] - (number ? indent + 4 : 0);
  const text = fittingLabel(history, operation, room - 12);
  const point = hasPoint ? history.point(operation) : undefined;
  const kind = classes('bar', operation.outcome, view.numbers.has(operation.id) && 'core', operation === history.unordered && !history.finding && !history.hasTransactions && 'unordered', operation === view.selected && 'now', isAside && 'aside', view.found.has(operation.place) && 'found');
  const x = point === undefined ? 0 : scale(plot, point);
  return html`<g class=${kind} onClick=${() => select(operation)}>
    <path d=${barPath(left, right, y, isPending)} />
    ${point !== undefined && html`<path class="point" d=${`M${x} ${y + 9}v6M${x} ${y + 29}v7M${x - 4} ${y + 4}h8l-4 6z`} />`}
    ${number && html`<text class="badge-number" x=${visible[0] + 5} y=${y + 26}>${number}</text>`}
    ${text !== null && html`<text x=${visible[0] + 6 + indent} y=${y + 26}>${text}</text>`}
  </g>`;
}
