// Cards for the servers. A card shows the fields of a server, marks those that differ from another
// state, and can show the complete state as a tree.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { label } from '../common/text.js';
import { PARTITION_TIMERS, cardFields } from './data.js';
import { ValueTree } from './value-diff.js';

/** Shows the cards of the selected state. They mark the differences from the pinned state or, if none is
 * pinned, from the previous one. The initial state has no previous one, so nothing is marked. */
export function ServerCards({ trace, view, opened, setOpened, unpin }) {
  const state = trace.state(view.at);
  const against = view.pin ?? (view.at > 0 ? view.at - 1 : null);
  const before = against === null || against === view.at ? null : trace.before(view.at, against);
  return html`<section class="panel cards-panel" aria-labelledby="cards-title">
    <div class="panel-head"><h2 id="cards-title">Servers</h2>
      <span class="quiet">${before === null ? 'nothing to compare with' : html`changed since ${against === 0 ? 'the beginning' : html`step ${trace.number(against)}`}${view.pin !== null && ' (pinned)'}`}</span>
      ${view.pin !== null && html`<button type="button" class="link-button" onClick=${unpin}>${icon('close')} unpin</button>`}
    </div>
    <div class="cards">
      ${state.actors.map((actor, lane) => html`<${ServerCard} key=${lane} actor=${actor} before=${before?.actors[lane]} memory=${before?.memory?.[lane] ?? null} trace=${trace}
        isActive=${view.at > 0 && trace.steps[view.at - 1].lane === lane}
        isOpen=${opened.has(lane)} toggle=${() => setOpened(toggled(opened, lane))} />`)}
    </div>
    <${Auxiliary} state=${state} before=${before} isOpen=${opened.has('rest')} toggle=${() => setOpened(toggled(opened, 'rest'))} />
  </section>`;
}

function toggled(set, item) {
  const copy = new Set(set);
  if (!copy.delete(item)) copy.add(item);
  return copy;
}

function ServerCard({ actor, before, memory, trace, isActive, isOpen, toggle }) {
  const isChanged = before !== undefined && before !== actor && !isSame(actor, before);
  const fields = fieldRows(actor, before);
  const timers = (actor.timers ?? []).filter((timer) => !PARTITION_TIMERS.includes(timer));
  return html`<article class=${classes('card', actor.crashed && 'crashed', isChanged && 'changed', isActive && 'active')}>
    <h3>${label(actor.name, 60)}${actor.crashed && html`<span class="badge bad">${icon('cross')} crashed</span>`}</h3>
    ${memory !== null && html`<p class="quiet">compared with ${memory === 0 ? 'the beginning' : `step ${trace.number(memory)}`}, before its crash</p>`}
    ${fields.length > 0 && html`<dl>${fields.map(([name, text, was]) => html`<div class=${was === undefined ? '' : 'changed'} key=${name}>
      <dt>${label(name, 60)}</dt>
      <dd>${text === null ? html`<span class="quiet">gone</span>` : label(text, 300)}${was !== undefined && was !== null && html` <del><span class="sr">was </span>${label(was, 200)}</del>`}</dd>
    </div>`)}</dl>`}
    ${timers.length > 0 && !actor.crashed && html`<p class="timers"><span class="quiet">timers</span> ${label(timers.map(timerName).join(', '), 200)}</p>`}
    <button type="button" class="link-button" aria-expanded=${String(isOpen)} onClick=${toggle}>${icon(isOpen ? 'up' : 'down')} ${isOpen ? 'less' : 'whole state'}</button>
    ${isOpen && html`<${WholeServerState} actor=${actor} before=${before} />`}
  </article>`;
}

function WholeServerState({ actor, before }) {
  return html`<div class="whole">
    <h4>In memory</h4><${ValueTree} value=${{ state: actor.state, timers: actor.timers }} before=${{ state: before?.state, timers: before?.timers }} compare=${before !== undefined} />
    <h4>Saved</h4><${ValueTree} value=${{ storage: actor.storage }} before=${{ storage: before?.storage }} compare=${before !== undefined} />
  </div>`;
}

function Auxiliary({ state, before, isOpen, toggle }) {
  const pick = (from) => ({ history: from.history, spent: from.spent });
  const isChanged = before && (state.history !== before.history || state.spent !== before.spent);
  return html`<div class="auxiliary">
    <button type="button" class="link-button" aria-expanded=${String(isOpen)} onClick=${toggle}>
      ${icon(isOpen ? 'up' : 'down')} ghost variables and used bounds${isChanged ? ' (changed)' : ''}</button>
    ${isOpen && html`<${ValueTree} value=${pick(state)} before=${before ? pick(before) : undefined} compare=${Boolean(before)} />`}
  </div>`;
}

function isSame(one, other) {
  return JSON.stringify(one) === JSON.stringify(other);
}

function timerName(timer) {
  return typeof timer === 'string' ? timer : Object.entries(timer).map(([name, value]) => `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`).join(' ');
}

// Returns the fields as [name, value, old value]. The old value is undefined if nothing changed, and
// null if the field is new. Removed fields follow, with the value null.
function fieldRows(actor, before) {
  if (actor.crashed) return [];
  const now = cardFields(actor);
  if (!before) return now.map(([name, text]) => [name, text, undefined]);
  const old = new Map(before.crashed ? [] : cardFields(before));
  const rows = now.map(([name, text]) => [name, text, old.get(name) === text ? undefined : old.get(name) ?? null]);
  const names = new Set(now.map(([name]) => name));
  for (const [name, text] of old) if (!names.has(name)) rows.push([name, null, text]);
  return rows;
}
