// The filter that hides actors and kinds of messages in the diagram. The filter stores their names, so that a
// URL can contain them.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { label } from '../common/text.js';

/** The filter that hides nothing. */
export const NOTHING_HIDDEN = { actors: [], kinds: [] };

/** Returns the hidden lanes, the hidden kinds of messages, and the hidden rows. A row is hidden if its event
 * belongs to a hidden actor, or takes a hidden kind of message from the network. The selected row `at` is never
 * hidden. */
export function hiddenIn(trace, { actors, kinds }, at) {
  if (!actors.length && !kinds.length) return null;
  const lanes = new Set(trace.names.map((name, lane) => (actors.includes(name) ? lane : -1)).filter((lane) => lane >= 0));
  const silent = new Set(kinds);
  const rows = new Set();
  trace.steps.forEach((step, index) => {
    const message = trace.data.messages?.[step.consumes];
    if (index + 1 !== at && (lanes.has(step.lane) || (message && silent.has(message.kind)))) rows.add(index + 1);
  });
  return { lanes, kinds: silent, rows, has: (row) => rows.has(row) };
}

/** Whether the arrow of a message is drawn. */
export function isRouteShown({ from, to, message }, hidden) {
  return !hidden || (!hidden.lanes.has(from) && !hidden.lanes.has(to) && !hidden.kinds.has(message.kind));
}

/** Returns the next row that is not hidden: below `row` if `way` is 1, and above it if `way` is -1. */
export function nextSeen(trace, hidden, row, way) {
  let next = row + way;
  while (hidden?.has(next) && next > 0 && next < trace.rows - 1) next += way;
  return hidden?.has(next) ? row : next;
}

/** Lists the actors and the kinds of messages, each with a check box to hide it. The button `only` hides all
 * others of the same list. */
export function FilterPanel({ trace, value, change }) {
  const kinds = [...new Set((trace.data.messages ?? []).map((message) => message.kind))].filter(Boolean).sort();
  const group = (title, part, names) => names.length > 1 && html`<fieldset class="filter-group"><legend>${title}</legend>${names.map((name) => {
    const isShown = !value[part].includes(name);
    const toggle = () => change({ ...value, [part]: isShown ? [...value[part], name] : value[part].filter((one) => one !== name) });
    return html`<span class=${classes('filter-name', !isShown && 'off')} key=${name}>
      <label><input type="checkbox" checked=${isShown} onChange=${toggle} />${label(name, 40)}</label>
      <button type="button" class="link-button" onClick=${() => change({ ...value, [part]: names.filter((one) => one !== name) })}>only<span class="sr"> ${label(name, 40)}</span></button></span>`;
  })}</fieldset>`;
  const isAnything = value.actors.length > 0 || value.kinds.length > 0;
  return html`<div class="filter">${group('Actors', 'actors', trace.names)}${group('Messages', 'kinds', kinds)}
    ${isAnything && html`<button type="button" class="link-button" onClick=${() => change(NOTHING_HIDDEN)}>${icon('close')} show everything</button>`}</div>`;
}
