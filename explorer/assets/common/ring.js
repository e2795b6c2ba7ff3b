// A cluster as a ring of servers, with the messages on their links. Free play and lessons say what it shows.

import { html, classes, useRef, useSize } from './preact-helpers.js';

// Sizes in the units of the picture. A larger element magnifies the picture, and a smaller one gets a smaller picture, so
// that its texts stay legible. Messages keep to the right of their link, at the distance `side`.
const RING = { width: 440, height: 330, margin: 8, message: 9, side: 12 };
// The radius of a server, and the baselines of its three texts. A picture that is lower than `LOW_RING` has small servers.
const SERVER_SHAPES = { usual: { radius: 37, lines: [-10, 5, 19] }, small: { radius: 29, lines: [-9, 4, 16] } };
const LOW_RING = 300;
// A button on a link: its radius, and the parts of the link at which it is tried, from the middle outwards.
const LINK_BUTTON = { radius: 12, parts: [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1, 0.9] };
// Number of colours for terms, as in the pictures of logs.
const RING_TINTS = 8;
/** The part of its link at which a lost message ends. */
export const LOST_AT = 0.4;

// The name of a message: the width of a letter, its height, and the distances above or below the message that are tried.
const CAPTION = { letter: 6.6, height: 14, offsets: [15, -15, 29, -29] };

const PACKET_SHAPES = { flying: 'M-9-7L10 0L-9 7l4-7z', lost: 'M-6-6l12 12M6-6l-12 12' };

/** Shows the ring. A message takes `interval` milliseconds to move on.
 * - `servers` have a `name` and a `badge` unless they are down, and may have a `title`, `onClick` and `countdown`.
 * - `links` are pairs of their indices. `onLink` may return an element for a link, given the style that puts it there.
 * - `packets` have a `key`, a `label`, the indices `from` and `to`, and the `part` of the way that they have passed. They
 *   may have `isLost`, `isCurrent`, and `drop`, which a click calls. */
export function ClusterRing({ servers, links, isCut, onLink, packets, interval }) {
  const element = useRef(null);
  const size = useSize(element);
  const ring = new RingLayout(servers.length, size.width > 0 ? size : RING);
  const box = `0 0 ${ring.width} ${ring.height}`;
  return html`<div class=${classes('stage', ring.isLow && 'low')} ref=${element} style=${`--interval: ${interval}ms`}>
    <svg viewBox=${box} role="img" aria-label="The servers, and the messages on their links">
      ${links.map((link) => html`<path class=${classes('wire', isCut(link) && 'cut')} d=${`M${ring.places[link[0]]}L${ring.places[link[1]]}`} />`)}
      <g>${servers.map((server, lane) => html`<${RingServer} key=${lane} ...${server} shape=${ring.server} place=${ring.places[lane]} />`)}</g>
    </svg>
    ${onLink && ring.buttonStyles(links).map((style, index) => onLink(links[index], style))}
    <svg class="packets" viewBox=${box} aria-hidden="true">
      ${withCaptions(packets, ring).map((packet) => html`<${RingPacket} ...${packet} ring=${ring} />`)}
    </svg>
  </div>`;
}

/** The places of servers on an ellipse that fills an element. */
class RingLayout {
  constructor(servers, { width, height }) {
    const scale = Math.max(1, Math.min(width / RING.width, height / RING.height));
    this.width = width / scale;
    this.height = height / scale;
    this.isLow = this.height < LOW_RING;
    this.server = SERVER_SHAPES[this.isLow ? 'small' : 'usual'];
    const angles = Array.from({ length: servers }, (_, lane) => (2 * Math.PI * lane) / servers);
    const border = this.server.radius + RING.margin;
    const fitted = (values, size) => {
      const least = Math.min(...values);
      return values.map((value) => border + ((value - least) / (Math.max(...values) - least || 1)) * (size - 2 * border));
    };
    const ys = fitted(angles.map((angle) => -Math.cos(angle)), this.height);
    this.places = fitted(angles.map(Math.sin), this.width).map((x, lane) => [x, ys[lane]]);
  }

  /** Returns the point at a part of the way from the rim of one server to that of another. */
  along(from, to, part, side) {
    const [[x, y], [toX, toY]] = [this.places[from], this.places[to]];
    const length = Math.hypot(toX - x, toY - y);
    const [dx, dy] = [(toX - x) / length, (toY - y) / length];
    const rim = this.server.radius + RING.message;
    const way = rim + part * (length - 2 * rim);
    return [x + dx * way - dy * side, y + dy * way + dx * side];
  }

  /** Returns for each link the style that puts a button on it, if possible where it covers no server and no other button. */
  buttonStyles(links) {
    const taken = this.places.map((place) => ({ place, radius: this.server.radius }));
    const isFree = ([x, y]) => taken.every(({ place, radius }) => Math.hypot(x - place[0], y - place[1]) >= radius + LINK_BUTTON.radius);
    return links.map(([one, other]) => {
      const tried = LINK_BUTTON.parts.map((part) => this.along(one, other, part, 0));
      const place = tried.find(isFree) ?? tried[0];
      taken.push({ place, radius: LINK_BUTTON.radius });
      return { left: `${(100 * place[0]) / this.width}%`, top: `${(100 * place[1]) / this.height}%` };
    });
  }
}

function RingServer({ name, badge, title, onClick, countdown, shape: { radius, lines }, place }) {
  const tint = (badge?.counter[1] ?? 0) % RING_TINTS;
  return html`<g class=${classes('server', !badge && 'down', badge?.leads && 'leads', onClick && 'clickable')} data-name=${name} transform=${`translate(${place})`} onClick=${onClick}>
    ${title && html`<title>${title}</title>`}
    <circle r=${radius} style=${`--tint: var(--t${tint})`} />
    ${countdown && html`<circle key=${countdown} class="countdown" r=${radius + RING.margin / 2} pathLength="1" />`}
    <text class="name" y=${lines[0]}>${name}</text>
    <text y=${lines[1]}>${badge?.role ?? 'crashed'}</text>
    <text y=${lines[2]}>${badge?.counter.join(' ')}</text>
  </g>`;
}

/** Gives each packet its `caption`, and the `offset` at which that is in the picture and covers no server and no other caption, if any. */
function withCaptions(packets, ring) {
  const { places, server: { radius } } = ring;
  const taken = places.map(([x, y]) => ({ x, y, width: 2 * radius, height: 2 * radius }));
  const isInside = ({ x, y, width, height }) => Math.abs(2 * x - ring.width) + width <= ring.width && Math.abs(2 * y - ring.height) + height <= ring.height;
  const isFree = (box) => isInside(box) && taken.every((other) => (
    2 * Math.abs(box.x - other.x) >= box.width + other.width || 2 * Math.abs(box.y - other.y) >= box.height + other.height
  ));
  return packets.map((packet) => {
    const [start, end] = [places[packet.from], places[packet.to]];
    const [x, y] = ring.along(packet.from, packet.to, packet.part, RING.side);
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

function RingPacket({ label, caption, offset, from, to, part, isLost, isCurrent, drop, ring }) {
  const [start, end] = [ring.places[from], ring.places[to]];
  const at = (way) => `translate(${ring.along(from, to, way, RING.side).map((value) => `${value}px`)})`;
  const degrees = (Math.atan2(end[1] - start[1], end[0] - start[0]) * 180) / Math.PI;
  return html`<g class=${classes('packet', isCurrent && 'upcoming', isRefusal(label) && 'refusal', isLost && 'lost', drop && 'may-drop')}
      style=${`--start: ${at(0)}; --now: ${at(part)}`} onClick=${drop}>
    <title>${label}${drop ? '. Click to drop it' : ''}</title>
    <path d=${PACKET_SHAPES[isLost ? 'lost' : 'flying']} transform=${isLost ? undefined : `rotate(${degrees})`} />
    ${offset && html`<text y=${offset} dominant-baseline="central">${caption}</text>`}
  </g>`;
}
