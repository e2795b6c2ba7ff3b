// The cluster as a ring of servers, with the messages on their links.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';

// Sizes in the units of the picture. Messages keep to the right of their link, at the distance `side`.
const STAGE = { width: 440, height: 330, server: 37, margin: 8, message: 7, side: 14 };
// Number of colours for terms, as in the pictures of logs.
const STAGE_TINTS = 8;
// Parts of a link: where a lost message ends, and how far waiting messages are apart.
const LOST_AT = 0.4;
const QUEUE_GAP = 0.06;

/** Shows the cluster. A message takes `interval` milliseconds to move on. */
export function Stage({ player, interval }) {
  const { game } = player;
  const places = ringPlaces(game.state.actors.length);
  const { links } = game.answer;
  const box = `0 0 ${STAGE.width} ${STAGE.height}`;
  return html`<div class="stage" style=${`--interval: ${interval}ms`}>
    <svg viewBox=${box} role="img" aria-label="The servers, and the messages on their links">
      ${links.map((link) => html`<path class=${classes('wire', game.isCut(link) && 'cut')} d=${`M${places[link[0]]}L${places[link[1]]}`} />`)}
      <g>${places.map((place, lane) => html`<${StageServer} key=${lane} player=${player} lane=${lane} place=${place} />`)}</g>
    </svg>
    ${links.map((link) => html`<${LinkSwitch} key=${String(link)} player=${player} link=${link} places=${places} />`)}
    <svg class="packets" viewBox=${box} aria-hidden="true">
      ${game.state.network.map((message) => html`<${StageMessage} key=${`${message.id} ${message.from} ${message.to}`} player=${player} message=${message} places=${places} />`)}
    </svg>
  </div>`;
}

// Spreads the servers over an ellipse, so that they fill the picture.
function ringPlaces(servers) {
  const angles = Array.from({ length: servers }, (_, lane) => (2 * Math.PI * lane) / servers);
  const border = STAGE.server + STAGE.margin;
  const fitted = (values, size) => {
    const least = Math.min(...values);
    return values.map((value) => border + ((value - least) / (Math.max(...values) - least || 1)) * (size - 2 * border));
  };
  const ys = fitted(angles.map((angle) => -Math.cos(angle)), STAGE.height);
  return fitted(angles.map(Math.sin), STAGE.width).map((x, lane) => [x, ys[lane]]);
}

// Returns the point at a part of the way from the rim of one server to that of another.
function alongLink([x, y], [toX, toY], part, side) {
  const length = Math.hypot(toX - x, toY - y);
  const [dx, dy] = [(toX - x) / length, (toY - y) / length];
  const rim = STAGE.server + STAGE.message;
  const way = rim + part * (length - 2 * rim);
  return [x + dx * way - dy * side, y + dy * way + dx * side];
}

function StageServer({ player: { game, take }, lane, place }) {
  const { name, crashed } = game.state.actors[lane];
  const badge = game.position.badges[lane];
  const kind = crashed ? 'restart' : 'crash';
  const tint = (badge?.counter[1] ?? 0) % STAGE_TINTS;
  return html`<g class=${classes('server', crashed && 'down', badge?.leads && 'leads')} data-name=${name} transform=${`translate(${place})`}
      onClick=${() => take((now) => now.moves(kind, name)[0])}>
    ${game.moves(kind, name).length > 0 && html`<title>Click to ${kind} ${name}</title>`}
    <circle r=${STAGE.server} style=${`--tint: var(--t${tint})`} />
    ${game.upcoming?.action.kind === 'timeout' && game.upcoming.lane === lane && html`<circle key=${game.at} class="countdown" r=${STAGE.server + STAGE.margin / 2} pathLength="1" />`}
    <text class="name" y="-10">${name}</text>
    <text y="5">${badge?.role ?? 'crashed'}</text>
    <text y="19">${badge?.counter.join(' ')}</text>
  </g>`;
}

function StageMessage({ player: { game, take }, message, places }) {
  const { from, to } = game.trace.data.messages[message.id];
  const at = (part) => `translate(${alongLink(places[from], places[to], part, STAGE.side).map((value) => `${value}px`)})`;
  const mayDrop = Boolean(game.moveOf('drop', message));
  return html`<circle class=${classes('packet', game.upcoming?.consumes === message.id && 'upcoming', mayDrop && 'may-drop')} r=${STAGE.message}
      style=${`--start: ${at(0)}; --now: ${at(travelled(game, message))}`} onClick=${() => take((now) => now.moveOf('drop', message))}>
    <title>${message.label}${mayDrop ? '. Click to drop it' : ''}</title>
  </circle>`;
}

// Returns the part of its link that a message has passed just before the next step.
function travelled(game, { id, from, to }) {
  const { sent, ends: [end] } = game.answer.trace.messages[id];
  if (end) return ((end.how === 'lost' ? LOST_AT : 1) * (game.at - sent)) / (end.step - sent);
  const ahead = game.state.network.filter((other) => other.from === from && other.to === to && other.id < id);
  return Math.max(0, LOST_AT - QUEUE_GAP * (ahead.length + 1));
}

function LinkSwitch({ player: { game, act }, link, places }) {
  const [one, other] = link;
  // The links between opposite servers all cross in the middle.
  const part = 2 * (other - one) === places.length ? 0.25 : 0.5;
  const [x, y] = alongLink(places[one], places[other], part, 0);
  const isCut = game.isCut(link);
  const name = `${isCut ? 'Heal' : 'Cut'} the link between ${game.trace.names[one]} and ${game.trace.names[other]}`;
  return html`<button type="button" class=${classes('link-switch', isCut && 'cut')} aria-label=${name} title=${name}
    style=${{ left: `${(100 * x) / STAGE.width}%`, top: `${(100 * y) / STAGE.height}%` }}
    onClick=${() => act((now) => now.withLinks([link], !isCut))}>${icon(isCut ? 'cross' : 'scissors')}</button>`;
}
