// The plot of latency and throughput on the time axis of the chart, with the faults shaded.

import { html, useMemo, useRef, useState } from '../common/preact-helpers.js';
import { axisTicks, scale, useDrag, useWheel } from './chart.js';
import { OUTCOMES, firstIn } from './data.js';
import { placedFaults } from './faults.js';
import { count, moment } from '../common/text.js';

// Places in the plot, in pixels.
const PLOT = { top: 8, bottom: 118, rateTop: 134, rateBottom: 166, height: 174 };
const QUANTILE_NAMES = ['median', '95%', '99%'];
// Each outcome has a shape of its own, so that no information is in a colour alone.
const DOT_SHAPES = ['h0', 'm-2 -2l4 4m0 -4l-4 4', 'm0 -3l3 5h-6z'];

/** Shows the plot. `goTo` is called with the time at which the visitor clicks. */
export function LatencyPlot({ history, plot, gutter, move, goTo }) {
  const { outage: [from, to] } = history.data.latency;
  // On a small screen, a violation needs the room.
  const [isOpen, setOpen] = useState(history.count >= 50 && (history.markedTimes.length === 0 || innerHeight >= 860));
  return html`<div class="latency">
    <div class="latency-head">
      <button type="button" class="plain" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>${isOpen ? '▾' : '▸'} <b>Latency and throughput</b></button>
      <button type="button" class="link-button" title="The longest time without a successful operation" onClick=${() => goTo(from)}>longest outage: ${latencyText(to - from)}</button>
      ${isOpen && OUTCOMES.map((name, index) => legendEntry(name, `dots of-${name}`, `M8 5${DOT_SHAPES[index]}`))}
      ${isOpen && QUANTILE_NAMES.map((name, index) => legendEntry(name, `quantile q${index}`, 'M0 5h16'))}
    </div>
    ${isOpen && html`<${LatencyPicture} history=${history} plot=${plot} gutter=${gutter} move=${move} goTo=${goTo} />`}
  </div>`;
}

function legendEntry(name, kind, d) {
  return html`<span class="quiet" key=${name}><svg width="16" height="10" aria-hidden="true"><path class=${kind} d=${d} /></svg> ${name}</span>`;
}

function LatencyPicture({ history, plot, gutter, move, goTo }) {
  const { latency, faults } = history.data;
  const { width, window: [from, to] } = plot;
  const box = useRef(null);
  const pressedAt = useRef(0);
  const [pointed, setPointed] = useState(null);
  const drag = useDrag(plot, move);
  useWheel(box, gutter, plot, move);
  const shareOf = (event) => Math.max(0, Math.min(1, (event.clientX - box.current.getBoundingClientRect().left - gutter) / width));
  const timeAt = (share) => Math.max(latency.span[0], Math.min(latency.span[1], from + share * (to - from)));
  // The end of a drag is a click, too.
  const onClick = (event) => { if (Math.abs(event.clientX - pressedAt.current) <= 3) goTo(timeAt(shareOf(event))); };
  const drawn = useMemo(() => html`<svg width="100%" height=${PLOT.height} role="img" aria-label="Latency and throughput over time, by outcome">
    <g transform=${`translate(${gutter})`}>
      ${placedFaults(faults, plot).map(({ x0, x1 }) => html`<rect class="fault" x=${x0} width=${x1 - x0} height=${PLOT.height} />`)}
      <path class="grid" d=${axisTicks(plot, 'ns').map((time) => `M${scale(plot, time)} 0V${PLOT.height}`).join('')} />
      ${latencyMarks(history, plot)}${throughputMarks(latency, plot)}
    </g></svg>`, [latency, gutter, width, from, to]);
  return html`<div class="latency-picture" ref=${box} ...${drag} onMouseDown=${(event) => { pressedAt.current = event.clientX; }} onClick=${onClick}
      onMouseMove=${(event) => setPointed(shareOf(event))} onMouseLeave=${() => setPointed(null)}>
    ${drawn}
    ${pointed !== null && html`<div class="latency-tip" style=${pointed > 0.5 ? { left: gutter } : { right: 16 }}>${intervalLines(latency, faults, timeAt(pointed)).map((line) => html`<div>${line}</div>`)}</div>`}
  </div>`;
}

// Returns the visible dots by outcome, each with the pixels between which it was called, and its row. The grid over the
// whole recording is too coarse for a short time, so there the dots come from the operations, if the page has them all.
function visibleDots(history, plot) {
  const { latency, omitted } = history.data;
  const isCoarse = (plot.window[1] - plot.window[0]) * 2 < latency.span[1] - latency.span[0];
  if (isCoarse && (history.handle || omitted === 0)) return dotsOfOperations(history, plot);
  const x = (column) => spanPixel(latency, plot, column / latency.columns);
  const dot = ([column, row]) => (isCoarse ? [x(column), x(column + 1), row] : [x(column + 0.5), x(column + 0.5), row]);
  return latency.dots.map((dots) => dots.filter(([column]) => x(column) < x(column + 1)).map(dot));
}

function dotsOfOperations({ data: { latency }, call, end, outcome }, plot) {
  const [from, to] = plot.window;
  // Only the grid knows when clients gave up.
  const givenUp = new Map(latency.dots[OUTCOMES.indexOf('pending')]);
  const rowOf = (place) => (end[place] === Infinity ? givenUp.get(spanPart(latency, call[place], latency.columns)) ?? null
    : Math.round(Math.log10(Math.max(1, end[place] - call[place])) * latency.rows_per_decade));
  const dots = OUTCOMES.map(() => []);
  const lastInRow = OUTCOMES.map(() => new Map());
  for (let place = firstIn(call, (time) => time >= from); call[place] <= to; place += 1) {
    const x = Math.round(((call[place] - from) / (to - from)) * plot.width);
    const row = rowOf(place);
    if (x - lastInRow[outcome[place]].get(row) < 2) continue;
    lastInRow[outcome[place]].set(row, x);
    dots[outcome[place]].push([x, x, row]);
  }
  return dots;
}

// Draws the dots and the quantiles on a logarithmic axis. Operations without an end lie on its upper edge.
function latencyMarks(history, plot) {
  const { latency } = history.data;
  const { dots, rows_per_decade: rows, intervals } = latency;
  const visible = visibleDots(history, plot);
  const powers = [...new Set(dots.flat().map(([, row]) => row))].filter((row) => row !== null).map((row) => row / rows);
  const least = Math.floor(Math.min(19, ...powers));
  const most = Math.max(least + 1, ...powers) + 0.2;
  const y = (power) => (PLOT.bottom - ((Math.max(power, least) - least) / (most - least)) * (PLOT.bottom - PLOT.top)).toFixed(1);
  const step = Math.ceil((most - least) / 7);
  const decades = powers.length ? Array.from({ length: Math.floor((most - least) / step) + 1 }, (_, index) => least + index * step) : [];
  const dot = (shape) => ([left, right, row]) => `M${left} ${y(row === null ? most : row / rows)}${right > left ? `H${right}` : ''}${shape}`;
  return html`${decades.map((power) => gridLine(y(power), latencyText(10 ** power), plot.width))}
    ${OUTCOMES.map((name, index) => html`<path class=${`dots of-${name}`} d=${visible[index].map(dot(DOT_SHAPES[index])).join('')} />`)}
    ${QUANTILE_NAMES.map((_, index) => html`<path class=${`quantile q${index}`} d=${stepLine(intervals.map(({ quantiles }) => quantiles && y(Math.log10(quantiles[index]))), latency, plot)} />`)}`;
}

function throughputMarks(latency, plot) {
  const { width } = plot;
  const most = Math.max(1, ...latency.intervals.flatMap(({ ended }) => ended));
  const y = (many) => (PLOT.rateBottom - (many / most) * (PLOT.rateBottom - PLOT.rateTop)).toFixed(1);
  const line = (index) => stepLine(latency.intervals.map(({ ended }) => (index === 0 || ended[index] > 0) && y(ended[index])), latency, plot);
  return html`${gridLine(y(most), rateText(latency, most), width)}${gridLine(y(0), '0/s', width)}
    ${OUTCOMES.map((name, index) => html`<path class=${`rate of-${name}`} d=${line(index)} />`)}`;
}

function gridLine(y, text, width) {
  return html`<path class="grid" d=${`M0 ${y}H${width}`} /><text x="-6" y=${y} dy="4" text-anchor="end">${text}</text>`;
}

// Returns a path with a step for each interval, and a gap for those without a height.
function stepLine(all, latency, plot) {
  const x = (index) => spanPixel(latency, plot, index / all.length);
  const heights = all.map((y, index) => x(index) < x(index + 1) && y);
  return heights.map((y, index) => (y ? `${heights[index - 1] ? 'V' : `M${x(index)} `}${y}H${x(index + 1)}` : '')).join('');
}

// Returns the pixel for a share of the whole recording, or the nearest edge of the plot.
function spanPixel({ span: [first, last] }, plot, share) {
  return Math.round(Math.max(0, Math.min(plot.width, scale(plot, first + share * (last - first)))) * 10) / 10;
}

function intervalLines(latency, faults, time) {
  const { span: [first, last], intervals } = latency;
  const { ended, quantiles } = intervals[spanPart(latency, time, intervals.length)];
  return [
    `${moment(time, 'ns', (last - first) / 10, last)}: ${OUTCOMES.map((name, index) => `${rateText(latency, ended[index])} ${name}`).join(', ')}`,
    quantiles?.map((one, index) => `${QUANTILE_NAMES[index]} ${latencyText(one)}`).join(', '),
    ...faults.filter(({ from, to }) => from <= time && time <= to).slice(0, 3).map((fault) => fault.label.slice(0, 120)),
  ].filter(Boolean);
}

// Returns in which of so many equal parts of the recording a time lies.
function spanPart({ span: [first, last] }, time, parts) {
  return Math.max(0, Math.min(parts - 1, Math.floor(((time - first) / (last - first)) * parts)));
}

function rateText({ span: [first, last], intervals }, many) {
  const rate = Number(((many * intervals.length * 1e9) / (last - first)).toPrecision(3));
  return rate >= 1e5 ? `${count(rate / 1000)}k/s` : `${count(rate)}/s`;
}

function latencyText(time) {
  const [size, name] = [[1e9, 's'], [1e6, 'ms'], [1e3, 'µs']].find(([one]) => time >= one) ?? [1, 'ns'];
  return `${count(Number((time / size).toPrecision(3)))} ${name}`;
}
