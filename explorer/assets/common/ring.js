// A cluster as a ring of servers, with the messages on their links. Free play and lessons say what it shows.

import { html, classes } from './preact-helpers.js';

// Sizes in the units of the picture. Messages keep to the right of their link, at the distance `side`.
export const RING = { width: 440, height: 330, server: 37, margin: 8, message: 9, side: 12 };
// Number of colours for terms, as in the pictures of logs.
const RING_TINTS = 8;
/** The part of its link at which a lost message ends. */
export const LOST_AT = 0.4;

// The name of a message: the width of a letter, its height, and the distances above or below the message that are tried.
const CAPTION = { letter: 6.6, height: 14, offsets: [15, -15, 29, -29] };

const PACKET_SHAPES = { flying: 'M-9-7L10 0L-9 7l4-7z', lost: 'M-6-6l12 12M6-6l-12 12' };

/** Shows the ring. A message takes `interval` milliseconds to move on.
 * - `servers` have a `name` and a `badge` unless they are down, and may have a `title`, `onClick` and `countdown`.
 * - `links` are pairs of their indices.
 * - `packets` have a `key`, a `label`, the indices `from` and `to`, and the `part` of the way that they have passed. They
 *   may have `isLost`, `isCurrent`, and `drop`, which a click calls. */
export function ClusterRing({ servers, links, isCut, packets, interval, children }) {
  const places = ringPlaces(servers.length);
  const box = `0 0 ${RING.width} ${RING.height}`;
  return html`<div class="stage" style=${`--interval: ${interval}ms`}>
    <svg viewBox=${box} role="img" aria-label="The servers, and the messages on their links">
      ${links.map((link) => html`<path class=${classes('wire', isCut(link) && 'cut')} d=${`M${places[link[0]]}L${places[link[1]]}`} />`)}
      <g>${servers.map((server, lane) => html`<${RingServer} key=${lane} ...${server} place=${places[lane]} />`)}</g>
    </svg>
    ${children}
    <svg class="packets" viewBox=${box} aria-hidden="true">
      ${withCaptions(packets, places).map((packet) => html`<${RingPacket} ...${packet} places=${places} />`)}
    </svg>
  </div>`;
}

/** Spreads the servers over an ellipse, so that they fill the picture. */
export function ringPlaces(servers) {
  const angles = Array.from({ length: servers }, (_, lane) => (2 * Math.PI * lane) / servers);
  const border = RING.server + RING.margin;
  const fitted = (values, size) => {
    const least = Math.min(...values);
    return values.map((value) => border + ((value - least) / (Math.max(...values) - least || 1)) * (size - 2 * border));
  };
  const ys = fitted(angles.map((angle) => -Math.cos(angle)), RING.height);
  return fitted(angles.map(Math.sin), RING.width).map((x, lane) => [x, ys[lane]]);
}

/** Returns the point at a part of the way from the rim of one server to that of another. */
export function alongLink([x, y], [toX, toY], part, side) {
  const length = Math.hypot(toX - x, toY - y);
  const [dx, dy] = [(toX - x) / length, (toY - y) / length];
  const rim = RING.server + RING.message;
  const way = rim + part * (length - 2 * rim);
  return [x + dx * way - dy * side, y + dy * way + dx * side];
}

function RingServer({ name, badge, title, onClick, countdown, place }) {
  const tint = (badge?.counter[1] ?? 0) % RING_TINTS;
  return html`<g class=${classes('server', !badge && 'down', badge?.leads && 'leads', onClick && 'clickable')} data-name=${name} transform=${`translate(${place})`} onClick=${onClick}>
    ${title && html`<title>${title}</title>`}
    <circle r=${RING.server} style=${`--tint: var(--t${tint})`} />
    ${countdown && html`<circle key=${countdown} class="countdown" r=${RING.server + RING.margin / 2} pathLength="1" />`}
    <text class="name" y="-10">${name}</text>
    <text y="5">${badge?.role ?? 'crashed'}</text>
    <text y="19">${badge?.counter.join(' ')}</text>
  </g>`;
}

/** Gives each packet its `caption`, and the `offset` at which that covers no server and no other caption, if any. */
function withCaptions(packets, places) {
  const taken = places.map(([x, y]) => ({ x, y, width: 2 * RING.server, height: 2 * RING.server }));
  const isFree = (box) => taken.every((other) => (
    2 * Math.abs(box.x - other.x) >= box.width + other.width || 2 * Math.abs(box.y - other.y) >= box.height + other.height
  ));
  return packets.map((packet) => {
    const [start, end] = [places[packet.from], places[packet.to]];
    const [x, y] = alongLink(start, end, packet.part, RING.side);
    const [kind] = packet.label.split(/[([]/);
    const caption = isRefusal(packet.label) && !isRefusal(kind) ? `${kind}: no` : kind;
    const boxAt = (offset) => ({ x, y: y + offset, width: CAPTION.letter * caption.length, height: CAPTION.height });
    // The side away from the link comes first, because the messages of the other direction are not there.
    const away = end[0] < start[0] ? -1 : 1;
    const offset = CAPTION.offsets.map((distance) => away * distance).find((one) => isFree(boxAt(one)));
    if (offset) taken.push(boxAt(offset));
    return { ...packet, caption, offset };
  });
}

function isRefusal(text) {
  return /refus/i.test(text);
}

function RingPacket({ label, caption, offset, from, to, part, isLost, isCurrent, drop, places }) {
  const [start, end] = [places[from], places[to]];
  const at = (way) => `translate(${alongLink(start, end, way, RING.side).map((value) => `${value}px`)})`;
  const degrees = (Math.atan2(end[1] - start[1], end[0] - start[0]) * 180) / Math.PI;
  return html`<g class=${classes('packet', isCurrent && 'upcoming', isRefusal(label) && 'refusal', isLost && 'lost', drop && 'may-drop')}
      style=${`--start: ${at(0)}; --now: ${at(part)}`} onClick=${drop}>
    <title>${label}${drop ? '. Click to drop it' : ''}</title>
    <path d=${PACKET_SHAPES[isLost ? 'lost' : 'flying']} transform=${isLost ? undefined : `rotate(${degrees})`} />
    ${offset && html`<text y=${offset} dominant-baseline="central">${caption}</text>`}
  </g>`;
}
