// Computes the shapes of the space-time diagram as SVG paths: lanes, messages and events. Both the page
// and the SVG export use them, each with its own colours.

import { PARTITION_TIMERS } from '../trace/data.js';
import { isRouteShown } from './filter.js';
import { MOST_WITHIN, WITHIN, eventY, laneX } from './layout.js';

const MOST_ARROWS = 320;

/** Returns the lines of the lanes between two heights, with a band wherever a server is down or cut off. */
export function laneShapes(trace, geometry, top, bottom, hidden = null) {
  const { lanes, offsets } = geometry;
  const shapes = [];
  const end = Math.min(bottom, offsets[offsets.length - 1]);
  trace.crashes.forEach((spans, lane) => {
    if (hidden?.lanes.has(lane)) return;
    const x = laneX(lanes, lane);
    shapes.push({ kind: 'life', d: `M${x} ${top}V${end}` });
    const bands = [...trace.cuts[lane].map((span) => ['cut-off', 9, span]), ...spans.map((span) => ['down', 5, span])];
    for (const [kind, half, [from, to]] of bands) {
      const y0 = Math.max(top, eventY(offsets, from));
      const y1 = Math.min(end, to === Infinity ? end : eventY(offsets, to));
      if (y1 > y0) shapes.push({ kind, d: `M${x - half} ${y0}h${2 * half}V${y1}h${-2 * half}z` });
    }
  });
  return shapes;
}

/** Returns the arrows of the messages that touch the rows from `first` to `last`. */
export function messageShapes(trace, geometry, first, last, view, most = MOST_ARROWS) {
  const routes = trace.passing(first, last, most).filter((route) => isRouteShown(route, view?.hidden));
  return routes.map((route) => arrow(route, geometry, view));
}

function arrow(route, { lanes, offsets }, view) {
  const down = route.place === undefined ? 0 : (1 + Math.min(route.place, MOST_WITHIN - 1)) * WITHIN;
  const from = [laneX(lanes, route.from), eventY(offsets, route.sent) + down];
  const kind = `message ${route.how} ${emphasis(route, view)}`;
  if (route.row === null) return { kind, d: stub(from, laneX(lanes, route.to), lanes.pitch) };
  const to = [laneX(lanes, route.to), eventY(offsets, route.row) + down];
  if (route.from === route.to) return { kind, d: loop(from, to, lanes.pitch) };
  const length = Math.hypot(to[0] - from[0], to[1] - from[1]) || 1;
  const unit = [(to[0] - from[0]) / length, (to[1] - from[1]) / length];
  const start = along(from, unit, 5);
  const isLost = route.how === 'lost';
  const end = along(to, unit, isLost ? -lanes.pitch * 0.28 : -6);
  let d = `M${point(start)}L${point(end)}`;
  if (isLost) d += cross(end);
  else d += chevron(end, unit);
  if (route.how === 'copied') d += chevron(along(end, unit, -6), unit);
  return { kind, d };
}

function emphasis(route, view) {
  if (!view) return '';
  if (route.row === view.at || (view.at > 0 && route.sent === view.at)) return 'now';
  if (!view.past) return '';
  return route.row !== null && view.past.has(route.row) ? 'past' : 'aside';
}

function along([x, y], [dx, dy], length) {
  return [x + dx * length, y + dy * length];
}

function point([x, y]) {
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

function chevron(tip, [dx, dy]) {
  const back = [tip[0] - dx * 7, tip[1] - dy * 7];
  const left = [back[0] - dy * 3.5, back[1] + dx * 3.5];
  const right = [back[0] + dy * 3.5, back[1] - dx * 3.5];
  return `M${point(left)}L${point(tip)}L${point(right)}`;
}

function cross([x, y]) {
  return `M${point([x - 4, y - 4])}l8 8M${point([x + 4, y - 4])}l-8 8`;
}

// Draws a message that is still in flight at the end: a short arrow towards the lane of its receiver.
function stub([x, y], target, pitch) {
  const way = Math.sign(target - x) * pitch * 0.62;
  const end = [x + way, y + 14];
  const length = Math.hypot(way, 14) || 1;
  return `${dashes([x, y], end)}${chevron(end, [way / length, 14 / length])}`;
}

// Draws a dashed line as separate pieces. A dashed style would also apply to the arrowhead, which is in
// the same path.
function dashes(from, to) {
  const length = Math.hypot(to[0] - from[0], to[1] - from[1]) || 1;
  const unit = [(to[0] - from[0]) / length, (to[1] - from[1]) / length];
  let d = '';
  for (let at = 0; at < length - 4; at += 6) d += `M${point(along(from, unit, at))}L${point(along(from, unit, Math.min(length, at + 3)))}`;
  return d;
}

function loop(from, to, pitch) {
  const out = Math.min(24, pitch * 0.4);
  const end = [to[0] + 5, to[1] - 2];
  return `M${point([from[0] + 4, from[1] + 2])}C${point([from[0] + out, from[1] + 8])} ${point([to[0] + out, to[1] - 8])} ${point(end)}${chevron(end, [-0.9, 0.4])}`;
}

/** Returns the signs of the events in the rows from `first` to `last`. */
export function eventShapes(trace, geometry, first, last, view) {
  const { lanes, offsets } = geometry;
  const shapes = [];
  for (let row = Math.max(1, first); row <= last; row += 1) {
    if (view?.hidden?.has(row)) continue;
    const step = trace.steps[row - 1];
    const { kind } = step.action;
    for (const { actor } of trace.culprits.get(row) ?? []) {
      const lane = trace.names.indexOf(actor);
      if (lane >= 0 && !view?.hidden?.lanes.has(lane)) shapes.push({ kind: 'culprit', d: circle(laneX(lanes, lane), eventY(offsets, row), 10) });
    }
    if (kind === 'timeout' && PARTITION_TIMERS.includes(step.action.detail)) continue;
    if (step.lane === null || step.lane === undefined || step.how === 'lost' || view?.hidden?.lanes.has(step.lane)) continue;
    const [x, y] = [laneX(lanes, step.lane), eventY(offsets, row)];
    const state = !view ? '' : row === view.at ? 'now' : view.past && !view.past.has(row) ? 'aside' : 'past';
    if (kind === 'round') shapes.push({ kind: `reach ${state}`, d: reach(trace, step, lanes, x, y) });
    shapes.push({ kind: `event ${kind} ${state}`, d: (GLYPHS[kind] ?? GLYPHS.deliver)(x, y) });
  }
  return shapes;
}

function reach(trace, step, lanes, x, y) {
  const peers = (step.action.peers ?? []).map((name) => trace.names.indexOf(name)).filter((lane) => lane >= 0);
  return peers.map((lane) => `M${x} ${y}H${laneX(lanes, lane)}m0 -3v6`).join('');
}

const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0z`;

// Draws the sign for each kind of event, centred at a point.
const GLYPHS = {
  deliver: (x, y) => circle(x, y, 4.5),
  duplicate: (x, y) => circle(x, y, 4.5) + circle(x, y, 7),
  timeout: (x, y) => `${circle(x, y, 7)}M${x} ${y - 4}V${y}h3.2`,
  client: (x, y) => `M${x - 6} ${y - 6}h12v12h-12zM${x - 2.5} ${y - 3}l4 3l-4 3`,
  crash: (x, y) => `M${x - 6} ${y - 6}h12v12h-12zM${x - 3.2} ${y - 3.2}l6.4 6.4M${x + 3.2} ${y - 3.2}l-6.4 6.4`,
  restart: (x, y) => `${circle(x, y, 7.5)}M${x - 3.4} ${y + 0.6}a3.5 3.5 0 1 0 1.2 -3.2M${x - 3.6} ${y - 4.2}l1.2 2l2.2 -.8`,
  random: (x, y) => `M${x} ${y - 7}l7 7l-7 7l-7 -7zM${x} ${y - 2}v4M${x - 2} ${y}h4`,
  round: (x, y) => `M${x - 4} ${y - 7}h8l4 7l-4 7h-8l-4 -7z`,
};

/** The legend: CSS class, shape and description of each kind of event and message. */
export const LEGEND = [
  ['event deliver', GLYPHS.deliver(9, 9), 'receives a message'],
  ['event timeout', GLYPHS.timeout(9, 9), 'time-out'],
  ['event client', GLYPHS.client(9, 9), 'a client’s command'],
  ['event random', GLYPHS.random(9, 9), 'a random choice'],
  ['event crash', GLYPHS.crash(9, 9), 'crash; the lane is grey until the restart'],
  ['cut-off', 'M2 1h14v16H2z', 'cut off from the other servers'],
  ['event restart', GLYPHS.restart(9, 9), 'restart'],
  ['event round', GLYPHS.round(9, 9), 'a round: several servers exchange messages in one step'],
  ['culprit', circle(9, 9, 7.5), 'an actor that the verdict names'],
  ['message delivered', `M1 3L16 13${chevron([16, 13], [0.83, 0.55])}`, 'a message, from its send to its delivery'],
  ['message copied', `M1 3L16 13${chevron([16, 13], [0.83, 0.55])}${chevron([11, 9.7], [0.83, 0.55])}`, 'delivered, and a copy stays in flight'],
  ['message lost', `M1 3L12 11${cross([12, 11])}`, 'lost'],
  ['message ignored', `M1 3L16 13${chevron([16, 13], [0.83, 0.55])}`, 'has no effect any more, whenever it arrives'],
  ['message flying', `${dashes([1, 3], [16, 13])}${chevron([16, 13], [0.83, 0.55])}`, 'in flight at the end'],
];
