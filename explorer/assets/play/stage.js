// The ring of free play, on which a click crashes a server, drops a message or cuts a link.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { ClusterRing, LOST_AT } from '../common/ring.js';

// The part of a link by which waiting messages are apart.
const QUEUE_GAP = 0.1;

/** Shows the cluster. A message takes `interval` milliseconds to move on. */
export function Stage({ player, interval }) {
  const { game } = player;
  const { actors, network } = game.state;
  const { links } = game.answer;
  return html`<${ClusterRing} servers=${actors.map((actor, lane) => stageServer(player, actor, lane))} links=${links} isCut=${(link) => game.isCut(link)}
      packets=${network.map((message) => stagePacket(player, message))} interval=${interval}
      onLink=${(link, style) => html`<${LinkSwitch} key=${String(link)} player=${player} link=${link} style=${style} />`} />`;
}

function stageServer({ game, take }, { name, crashed }, lane) {
  const kind = crashed ? 'restart' : 'crash';
  const isDue = game.upcoming?.action.kind === 'timeout' && game.upcoming.lane === lane;
  return {
    name,
    badge: game.position.badges[lane],
    title: game.moves(kind, name).length > 0 && `Click to ${kind} ${name}`,
    onClick: () => take((now) => now.moves(kind, name)[0]),
    countdown: isDue && `after ${game.at}`,
  };
}

function stagePacket({ game, take }, message) {
  const { from, to } = game.trace.data.messages[message.id];
  return {
    key: `${message.id} ${message.from} ${message.to}`,
    label: message.label,
    from,
    to,
    part: travelled(game, message),
    isCurrent: game.upcoming?.consumes === message.id,
    drop: game.moveOf('drop', message) && (() => take((now) => now.moveOf('drop', message))),
  };
}

// Returns the part of its link that a message has passed just before the next step.
function travelled(game, { id, from, to }) {
  const { sent, ends: [end] } = game.answer.trace.messages[id];
  if (end) return ((end.how === 'lost' ? LOST_AT : 1) * (game.at - sent)) / (end.step - sent);
  const ahead = game.state.network.filter((other) => other.from === from && other.to === to && other.id < id);
  return Math.max(0, LOST_AT - QUEUE_GAP * (ahead.length + 1));
}

function LinkSwitch({ player: { game, act }, link, style }) {
  const [one, other] = link;
  const isCut = game.isCut(link);
  const name = `${isCut ? 'Heal' : 'Cut'} the link between ${game.trace.names[one]} and ${game.trace.names[other]}`;
  return html`<button type="button" class=${classes('link-switch', isCut && 'cut')} aria-label=${name} title=${name}
    style=${style} onClick=${() => act((now) => now.withLinks([link], !isCut))}>${icon(isCut ? 'cross' : 'scissors')}</button>`;
}
