// The buttons with which a player acts on servers and messages, and the menus that start another game.

import { html, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';

/** A row of buttons for each server. */
export function ServerControls({ player }) {
  return html`<ul class="server-controls">${player.game.state.actors.map((actor, lane) => html`<${ServerButtons} key=${lane} player=${player} actor=${actor} lane=${lane} />`)}</ul>`;
}

function ServerButtons({ player, actor: { name, crashed }, lane }) {
  const { game, act } = player;
  const power = crashed ? 'restart' : 'crash';
  const links = game.answer.links.filter((link) => link.includes(lane));
  const isIsolated = links.every((link) => game.isCut(link));
  const verb = isIsolated ? 'connect' : 'isolate';
  return html`<li data-name=${name}><b>${name}</b><div role="group" aria-label=${name}>
    <${MoveButton} player=${player} kind=${power} find=${(now) => now.moves(power, name)[0]}>${power}<//>
    <button type="button" class="text-button" data-move=${verb} title=${`${isIsolated ? 'Heal' : 'Cut'} all links of ${name}`} onClick=${() => act((now) => now.withLinks(links, !isIsolated))}>${verb}</button>
    <${MoveButton} player=${player} kind="client" find=${(now) => now.moves('client', name)[0]} otherwise=${`${name} takes no command now`}>command<//>
    ${game.moves('timeout', name).map(({ label, detail }) => html`<${MoveButton} key=${label} player=${player} kind="timeout"
      find=${(now) => now.moves('timeout', name).find((move) => move.label === label)}>${icon('clock')} ${typeof detail === 'string' ? detail : Object.entries(detail).flat().join(' ')}<//>`)}
  </div></li>`;
}

/** The buttons for a message in flight. */
export function MessageButtons({ player, message }) {
  const { game } = player;
  const { from, to } = game.trace.data.messages[message.id];
  const isCut = game.isCut([from, to]);
  const isDown = game.state.actors[to].crashed;
  const obstacle = (isCut && 'The link is cut') || (isDown && `${message.to} is down`) || 'It waits behind another message, or has no effect now';
  return html`<span class="buttons">
    <${MoveButton} player=${player} kind="deliver" find=${(now) => !isCut && now.moveOf('deliver', message)} otherwise=${obstacle}>deliver<//>
    ${'losses' in game.trace.data.bounds
      ? html`<${MoveButton} player=${player} kind="drop" find=${(now) => now.moveOf('drop', message)}>drop<//>`
      : html`<${MoveButton} player=${player} kind="drop" find=${(now) => closingTimeout(now, message)} otherwise="Neither server can close this connection now">close<//>`}
  </span>`;
}

// A connection loses a message only when one of its ends gives up on the other.
function closingTimeout({ position }, { from, to }) {
  const found = position.closing.find(([, ...ends]) => ends.includes(from) && ends.includes(to));
  return found && position.moves[found[0]];
}

function MoveButton({ player: { game, take }, kind, find, otherwise, children }) {
  const move = find(game);
  return html`<button type="button" class="text-button" data-move=${kind} disabled=${!move} title=${move ? move.label : otherwise} onClick=${() => take(find)}>${children}</button>`;
}

/** The menus for the protocol, its bounds and its seeded bug. Each choice begins a new game, and keeps the others. */
export function GameMenus({ setup: { menus, menu, settings, needed, first }, openGame }) {
  const { bug, bounds } = first.trace.data;
  // A further choice can come before the new game is there.
  const [chosen, setChosen] = useState({});
  const choose = (name, value) => {
    setChosen({ ...chosen, [name]: value });
    const { protocol, ...all } = { protocol: menu.protocol, ...settings, bug, ...chosen, [name]: value };
    openGame(protocol, protocol === menu.protocol ? all : offeredBy(menus.find((one) => one.protocol === protocol), all));
  };
  const select = (name, current, values, empty) => html`<label key=${name}>${name} <select name=${name} value=${chosen[name] ?? current} disabled=${name in needed}
    onChange=${(event) => choose(name, event.target.value)}>${[...new Set([...values, current])].map((value) => html`<option value=${value}>${value || empty}</option>`)}</select></label>`;
  // A lesson may have set bounds that have no menu otherwise.
  const further = Object.keys(settings).filter((name) => !menu.choices.some(([bound]) => bound === name));
  return html`<div class="game-menus">
    ${select('protocol', menu.protocol, menus.map(({ protocol }) => protocol))}
    ${menu.choices.map(([bound, values]) => select(bound, String(bounds[bound]), values))}
    ${further.map((bound) => select(bound, String(bounds[bound]), [''], 'as usual'))}
    ${select('bug', bug ?? '', ['', ...menu.bugs.map(([name]) => name)], 'none')}
  </div>`;
}

// Returns those of the settings that the menus of another protocol have, too.
function offeredBy({ choices }, settings) {
  const offered = choices.filter(([bound, values]) => values.includes(settings[bound]));
  return Object.fromEntries(offered.map(([bound]) => [bound, settings[bound]]));
}
