// The chart of a run: a lane for each node and each client, on one axis.

import { html, classes, useMemo, useRef, useSize, useState } from '../common/preact-helpers.js';
import { firstIn } from '../history/data.js';
import { momentAt } from './data.js';

// Sizes in pixels: the column of names, the margin at the right, the axis, and the kinds of rows.
const RUN_SIZES = { names: 64, margin: 14, axis: 22, events: 26, ticks: 14, operations: 20 };

// A click takes anything within so many pixels, and a longer move of the pointer is a drag.
const RUN_REACH = 6;

// Pixels for a character of a name, at the font size 11.
const RUN_CHARACTER = 6.5;

/** Draws the rows of a run within the `span` of time. A click calls `select` with a moment, and a drag `zoom` with a span. */
export function RunChart({ run, span, moment, select, zoom }) {
  const box = useRef(null);
  const { width } = useSize(box);
  const [drag, setDrag] = useState(null);
  const rows = useMemo(() => stackedRows(run.rows), [run]);
  const scale = useMemo(() => runScale(span, width), [span[0], span[1], width]);
  const drawing = useMemo(() => rows.map((row) => html`<${RunRow} row=${row} scale=${scale} />`), [rows, scale]);
  const height = rows.at(-1)?.bottom ?? RUN_SIZES.axis;
  const pointOf = (event) => {
    const { left, top } = box.current.getBoundingClientRect();
    return [Math.min(Math.max(event.clientX - left, scale.left), scale.right), event.clientY - top];
  };
  const onPointerDown = (event) => {
    event.currentTarget.setPointerCapture(event.pointerId);
    setDrag([pointOf(event)[0], pointOf(event)[0]]);
  };
  const onPointerUp = (event) => {
    const [x, y] = pointOf(event);
    if (drag && Math.abs(x - drag[0]) > RUN_REACH) zoom([Math.min(x, drag[0]), Math.max(x, drag[0])].map(scale.time));
    else select(nearestMoment(rows.find(({ top, bottom }) => top <= y && y < bottom), x, scale));
    setDrag(null);
  };
  const mark = (at, kind) => at !== null && scale.has(at) && html`<path class=${kind} d=${`M${scale.x(at)} ${RUN_SIZES.axis - 4}V${height}`} />`;
  return html`<div class="run-chart" ref=${box}>${width > 0 && html`<svg width=${width} height=${height} role="img" aria-label="The nodes and the clients over time. The logs list the same events."
      onPointerDown=${onPointerDown} onPointerMove=${(event) => drag && setDrag([drag[0], pointOf(event)[0]])} onPointerUp=${onPointerUp} onPointerCancel=${() => setDrag(null)}>
    <${RunAxis} scale=${scale} height=${height} />
    ${drawing}
    ${mark(run.data.moment, 'run-finding')}${mark(moment.at, 'run-cursor')}
    ${drag && html`<rect class="run-drag" x=${Math.min(...drag)} width=${Math.abs(drag[1] - drag[0])} y="0" height=${height} />`}
  </svg>`}</div>`;
}

/** Says what the signs of the chart mean. */
export function RunLegend() {
  const signs = [['fault', 'fault'], ['start', 'start'], ['failure', 'failure, or an operation that shows it'], ['assertion', 'assertion that holds'], ['ok', 'operation'], ['failed', 'failed operation'], ['pending', 'unknown outcome'], ['cut', 'write to a cut link']];
  return html`<ul class="run-legend">${signs.map(([kind, name]) => html`<li key=${kind}><svg width="10" height="10" aria-hidden="true"><path class=${`run-${kind}`} d=${signOf(kind, 5, 5)} /></svg>${name}</li>`)}</ul>`;
}

function signOf(kind, x, y) {
  if (kind === 'start') return `M${x - 3} ${y - 5}l8 5l-8 5z`;
  if (kind === 'failure') return `M${x} ${y - 5}l5 5l-5 5l-5-5z`;
  if (kind === 'assertion') return `M${x - 4} ${y}a4 4 0 1 0 8 0a4 4 0 1 0-8 0`;
  return kind === 'cut' ? `M${x - 3} ${y}v-4m3 0v4m3 0v-4` : `M${x - 4} ${y - 4}h8v8h-8z`;
}

function stackedRows(rows) {
  let bottom = RUN_SIZES.axis;
  return rows.map((row) => {
    const top = bottom;
    bottom += row.events ? RUN_SIZES.events : RUN_SIZES[row.ticks ? 'ticks' : 'operations'];
    return { ...row, top, bottom };
  });
}

function runScale([from, to], width) {
  const [left, right] = [RUN_SIZES.names, Math.max(RUN_SIZES.names + 1, width - RUN_SIZES.margin)];
  const perPixel = (to - from) / (right - left);
  return {
    from, to, left, right, perPixel,
    has: (at) => from <= at && at <= to,
    x: (at) => Math.round(left + (Math.min(Math.max(at, from), to) - from) / perPixel),
    time: (x) => from + (x - left) * perPixel,
  };
}

function RunAxis({ scale, height }) {
  // Leaves room for a label with six decimals.
  const least = scale.perPixel * 80;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * [1, 2, 5, 10].find((factor) => power * factor >= least);
  const digits = Math.max(0, Math.ceil(9 - Math.log10(step)));
  const first = Math.ceil(scale.from / step);
  const times = Array.from({ length: Math.floor(scale.to / step) - first + 1 }, (_, index) => (first + index) * step);
  const isWhole = (at) => scale.x(at) + (digits + 5) * RUN_CHARACTER / 2 < scale.right + RUN_SIZES.margin;
  return html`<g class="run-axis">${times.map((at) => html`<path d=${`M${scale.x(at)} ${RUN_SIZES.axis - 4}V${height}`} />
    ${isWhole(at) && html`<text x=${scale.x(at)} y="12">${(at / 1e9).toFixed(digits)} s</text>`}`)}</g>`;
}

function RunRow({ row, scale }) {
  const middle = (row.top + row.bottom) / 2;
  return html`<g class=${classes('run-row', !row.ticks && 'run-lane')} data-row=${row.name}>
    ${!row.ticks && html`<path class="run-rule" d=${`M0 ${row.top + 0.5}H${scale.right}`} />`}
    <text class="run-name" x=${row.ticks ? 12 : 0} y=${middle + 4}><title>${row.title ?? row.name}</title>${row.name}</text>
    ${row.ticks?.map(({ kind, times }) => html`<path class=${`run-${kind}`} d=${ticksPath(times, scale, kind === 'cut' ? middle - 5 : middle - 4, kind === 'cut' ? 4 : 8)} />`)}
    ${row.events && html`<${RunEvents} events=${row.events} scale=${scale} middle=${middle} />`}
    ${row.operations && html`<${RunOperations} operations=${row.operations} scale=${scale} middle=${middle} />`}
  </g>`;
}

// Draws at most one tick in each pixel.
function ticksPath(times, scale, top, length) {
  const after = (time) => firstIn(times, (at) => at >= time);
  let path = '';
  for (let index = after(scale.from); times[index] <= scale.to;) {
    const x = scale.x(times[index]);
    path += `M${x + 0.5} ${top}v${length}`;
    index = Math.max(index + 1, after(scale.time(x + 0.5)));
  }
  return path;
}

function RunEvents({ events, scale, middle }) {
  const shown = events.filter(({ from, to }) => from <= scale.to && to >= scale.from);
  const bars = shown.filter(({ kind }) => kind === 'fault');
  const signs = shown.filter(({ kind }) => kind !== 'fault');
  const bar = ({ from, to, name, text }, index) => {
    const [x, room] = [scale.x(from), (bars[index + 1] ? scale.x(bars[index + 1].from) : scale.right) - scale.x(from)];
    return html`<rect class="run-fault" x=${x} y=${middle + 1} width=${Math.max(3, scale.x(to) - x)} height="10"><title>${text}</title></rect>
      ${room > name.length * RUN_CHARACTER && html`<text x=${x} y=${middle - 2}>${name}</text>`}`;
  };
  return html`${bars.map(bar)}${signs.map(({ kind, from, text }) => html`<path class=${`run-${kind}`} d=${signOf(kind, scale.x(from) + (kind === 'start' ? 3 : 0), middle + 6)}><title>${text}</title></path>`)}`;
}

function RunOperations({ operations, scale, middle }) {
  const shown = operations.filter(({ from, at }) => from <= scale.to && at >= scale.from);
  const box = ({ from, at }, least) => `M${scale.x(from)} ${middle - 5}h${Math.max(least, scale.x(at) - scale.x(from))}v10H${scale.x(from)}z`;
  const pathOf = (outcome) => [...new Set(shown.filter((one) => one.outcome === outcome).map((one) => box(one, outcome === 'ok' ? 2 : 4)))].join('');
  const marked = shown.filter(({ letter }) => letter);
  // Of letters that would cover each other, the last one stays.
  const hasRoom = (one, next) => !next || scale.x(next.from) - scale.x(one.from) > (one.letter.length + 1) * RUN_CHARACTER;
  return html`${['ok', 'failed', 'pending'].map((outcome) => html`<path class=${`run-${outcome}`} d=${pathOf(outcome)} />`)}
    ${marked.map((one) => html`<path class="run-failure" d=${box(one, 3)} />`)}
    ${marked.filter((one, index) => hasRoom(one, marked[index + 1])).map((one) => html`<text class="run-letter" x=${scale.x(one.from) - 2} y=${middle + 4}>${one.letter}</text>`)}`;
}

// Returns the nearest thing of a row, or else the time itself.
function nearestMoment(row, x, scale) {
  const time = scale.time(x);
  const ofTicks = ({ times, moments }) => {
    const next = firstIn(times, (at) => at >= time);
    return [next - 1, next].filter((index) => index in times).map((index) => moments?.[index] ?? momentAt(times[index]));
  };
  const distance = (one) => Math.max((one.from ?? one.at) - time, time - (one.to ?? one.at), 0);
  const near = (row?.ticks?.flatMap(ofTicks) ?? row?.events ?? row?.operations ?? []).filter((one) => distance(one) <= RUN_REACH * scale.perPixel);
  return near.sort((one, other) => distance(one) - distance(other))[0] ?? momentAt(time);
}
