// The plot of latency and throughput over the whole recording, with the faults shaded.

import { html, useMemo, useRef, useSize, useState } from '../common/preact-helpers.js';
import { ticksOf } from './chart.js';
import { OUTCOMES } from './data.js';
import { placedFaults } from './faults.js';
import { count, moment } from '../common/text.js';

// Places in the plot, in pixels.
const PLOT = { left: 64, right: 16, top: 18, bottom: 138, rateTop: 152, rateBottom: 188, height: 206 };
const QUANTILE_NAMES = ['median', '95%', '99%'];
// Each outcome has a shape of its own, so that no information is in a colour alone.
const DOT_SHAPES = ['h0', 'm-2 -2l4 4m0 -4l-4 4', 'm0 -3l3 5h-6z'];

/** Shows the plot. `goTo` is called with the time at which the visitor clicks. */
export function LatencyPlot({ history, window, goTo }) {
  const { outage: [from, to] } = history.data.latency;
  // On a small screen, a violation needs the room.
  const [isOpen, setOpen] = useState(history.count >= 50 && (history.core.length === 0 || innerHeight >= 860));
  return html`<div class="latency">
    <div class="latency-head">
      <button type="button" class="plain" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>${isOpen ? '▾' : '▸'} <b>Latency and throughput</b></button>
      <button type="button" class="link-button" title="The longest time without a successful operation" onClick=${() => goTo(from)}>longest outage: ${latencyText(to - from)}</button>
      ${isOpen && OUTCOMES.map((name, index) => legendEntry(name, `dots of-${name}`, `M8 5${DOT_SHAPES[index]}`))}
      ${isOpen && QUANTILE_NAMES.map((name, index) => legendEntry(name, `quantile q${index}`, 'M0 5h16'))}
    </div>
    ${isOpen && html`<${LatencyPicture} data=${history.data} window=${window} goTo=${goTo} />`}
  </div>`;
}

function legendEntry(name, kind, d) {
  return html`<span class="quiet" key=${name}><svg width="16" height="10" aria-hidden="true"><path class=${kind} d=${d} /></svg> ${name}</span>`;
}

function LatencyPicture({ data: { latency, faults }, window, goTo }) {
  const box = useRef(null);
  const width = Math.max(100, useSize(box).width - PLOT.left - PLOT.right);
  const [pointed, setPointed] = useState(null);
  const [first, last] = latency.span;
  const x = (time) => Math.max(0, Math.min(width, ((time - first) / (last - first)) * width));
  const timeOf = (event) => first + Math.max(0, Math.min(0.9999, (event.clientX - box.current.getBoundingClientRect().left - PLOT.left) / width)) * (last - first);
  const drawn = useMemo(() => html`<svg width="100%" height=${PLOT.height} role="img" aria-label="Latency and throughput over time, by outcome">
    <g transform=${`translate(${PLOT.left})`}>
      ${placedFaults(faults, { width, window: latency.span }).map(({ x0, x1, lane, text }) => html`
        <rect class="fault" x=${x0} width=${x1 - x0} height=${PLOT.rateBottom} />${lane === 0 && html`<text x=${x0 + 3} y="11">${text}</text>`}`)}
      ${ticksOf(latency.span, width / 90, 'ns').map((time) => html`<text x=${x(time)} y=${PLOT.height - 4} text-anchor="middle">${moment(time, 'ns', last - first, last)}</text>`)}
      ${latencyMarks(latency, width)}${throughputMarks(latency, width)}
    </g></svg>`, [latency, width]);
  return html`<div class="latency-picture" ref=${box} onClick=${(event) => goTo(timeOf(event))}
      onMouseMove=${(event) => setPointed(timeOf(event))} onMouseLeave=${() => setPointed(null)}>
    ${drawn}
    <div class="latency-window" style=${{ left: PLOT.left + x(window[0]), width: Math.max(2, x(window[1]) - x(window[0])), height: PLOT.rateBottom }}></div>
    ${pointed !== null && html`<div class="latency-tip" style=${x(pointed) > width / 2 ? { left: PLOT.left } : { right: PLOT.right }}>${intervalLines(latency, faults, pointed).map((line) => html`<div>${line}</div>`)}</div>`}
  </div>`;
}

// Draws the dots and the quantiles on a logarithmic axis. Operations without an end lie on its upper edge.
function latencyMarks({ dots, columns, rows_per_decade: rows, intervals }, width) {
  const powers = [...new Set(dots.flat().map(([, row]) => row))].filter((row) => row !== null).map((row) => row / rows);
  const least = Math.floor(Math.min(19, ...powers));
  const most = Math.max(least + 1, ...powers) + 0.2;
  const y = (power) => (PLOT.bottom - ((Math.max(power, least) - least) / (most - least)) * (PLOT.bottom - PLOT.top)).toFixed(1);
  const step = Math.ceil((most - least) / 7);
  const decades = powers.length ? Array.from({ length: Math.floor((most - least) / step) + 1 }, (_, index) => least + index * step) : [];
  const dot = (shape) => ([column, row]) => `M${(((column + 0.5) / columns) * width).toFixed(1)} ${y(row === null ? most : row / rows)}${shape}`;
  return html`${decades.map((power) => gridLine(y(power), latencyText(10 ** power), width))}
    ${OUTCOMES.map((name, index) => html`<path class=${`dots of-${name}`} d=${dots[index].map(dot(DOT_SHAPES[index])).join('')} />`)}
    ${QUANTILE_NAMES.map((_, index) => html`<path class=${`quantile q${index}`} d=${stepLine(intervals.map(({ quantiles }) => quantiles && y(Math.log10(quantiles[index]))), width)} />`)}`;
}

function throughputMarks(latency, width) {
  const most = Math.max(1, ...latency.intervals.flatMap(({ ended }) => ended));
  const y = (many) => (PLOT.rateBottom - (many / most) * (PLOT.rateBottom - PLOT.rateTop)).toFixed(1);
  const line = (index) => stepLine(latency.intervals.map(({ ended }) => (index === 0 || ended[index] > 0) && y(ended[index])), width);
  return html`${gridLine(y(most), rateText(latency, most), width)}${gridLine(y(0), '0/s', width)}
    ${OUTCOMES.map((name, index) => html`<path class=${`rate of-${name}`} d=${line(index)} />`)}`;
}

function gridLine(y, text, width) {
  return html`<path class="grid" d=${`M0 ${y}H${width}`} /><text x="-6" y=${y} dy="4" text-anchor="end">${text}</text>`;
}

// Returns a path with a step for each interval, and a gap for those without a height.
function stepLine(heights, width) {
  const x = (index) => ((index / heights.length) * width).toFixed(1);
  return heights.map((y, index) => (y ? `${heights[index - 1] ? 'V' : `M${x(index)} `}${y}H${x(index + 1)}` : '')).join('');
}

function intervalLines(latency, faults, time) {
  const { span: [first, last], intervals } = latency;
  const { ended, quantiles } = intervals[Math.floor(((time - first) / (last - first)) * intervals.length)];
  return [
    `${moment(time, 'ns', (last - first) / 10, last)}: ${OUTCOMES.map((name, index) => `${rateText(latency, ended[index])} ${name}`).join(', ')}`,
    quantiles?.map((one, index) => `${QUANTILE_NAMES[index]} ${latencyText(one)}`).join(', '),
    ...faults.filter(({ from, to }) => from <= time && time <= to).slice(0, 3).map((fault) => fault.label.slice(0, 120)),
  ].filter(Boolean);
}

function rateText({ span: [first, last], intervals }, many) {
  const rate = Number(((many * intervals.length * 1e9) / (last - first)).toPrecision(3));
  return rate >= 1e5 ? `${count(rate / 1000)}k/s` : `${count(rate)}/s`;
}

function latencyText(time) {
  const [size, name] = [[1e9, 's'], [1e6, 'ms'], [1e3, 'µs']].find(([one]) => time >= one) ?? [1, 'ns'];
  return `${count(Number((time / size).toPrecision(3)))} ${name}`;
}
