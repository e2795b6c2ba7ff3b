// The states of the object before and after an operation, in one order that explains the history. They are loaded when
// the visitor asks for them.

import { html, classes, useEffect, useState } from '../common/preact-helpers.js';
import { post } from '../common/api.js';
import { NO_KEY, endOf } from './data.js';
import { aboutRecording } from './requests.js';
import { icon } from '../common/icons.js';
import { count, label } from '../common/text.js';

// Numbers of operations that are listed before and after the selected one.
const STATES_BEFORE = 3;
const STATES_AFTER = 1;
const MOST_STATES_NAMED = 6;

/** Shows a button, and the states around `operation` while `isOn` is true. */
export function States({ history, operation, isOn, toggle, select, refresh }) {
  const problem = useKeyStates(history, isOn ? operation.key : null, refresh);
  const known = history.states.get(operation.key);
  return html`<div class="states"><button type="button" class="link-button" aria-expanded=${String(isOn)} onClick=${toggle}>${icon(isOn ? 'up' : 'down')} states before and after</button>
    ${isOn && (known ? html`<${StatesAround} history=${history} known=${known} operation=${operation} select=${select} />`
      : html`<p class="quiet" role="status">${problem ?? 'finding an order…'}</p>`)}</div>`;
}

// Loads the states of a key, from the report or from the server. Returns the reason if there are none.
function useKeyStates(history, key, refresh) {
  const [failed, setFailed] = useState(null);
  const { handle, states } = history.original;
  useEffect(() => {
    if (key === null || history.states.has(key)) return;
    const contained = states?.find((one) => (one.key ?? NO_KEY) === key);
    const missing = () => Promise.reject(new Error('this file does not contain them; quorate explore FILE finds them'));
    const loading = contained ? Promise.resolve(contained) : handle ? post(aboutRecording(history, 'states'), { key: key === NO_KEY ? null : key }) : missing();
    loading.then((found) => { history.takeStates(found); refresh(); }, (error) => setFailed({ key, message: [error.message, error.hint?.replace(/\.$/, '')].filter(Boolean).join('. ') }));
  }, [key]);
  return failed?.key === key ? `The states of this key cannot be shown: ${failed.message}.` : null;
}

function StatesAround({ history, known, operation, select }) {
  const { states, changes, unexplained } = known;
  const isMisfit = operation.id === unexplained;
  const rank = operation.order ?? (isMisfit ? changes.length : null);
  const link = (one) => html`<button type="button" class="link-button" onClick=${() => select(one)}>${label(history.told(one), 120)}</button>`;
  const misfit = unexplained === null ? null : history.byId(unexplained);
  if (rank === null) {
    const isLater = misfit && endOf(operation) >= endOf(misfit);
    return html`<p class="quiet">${isLater ? html`An order exists only until ${link(misfit)} returns.` : 'This operation takes no effect in the order.'}</p>`;
  }
  const from = Math.max(0, rank - STATES_BEFORE);
  const rows = changes.slice(from, rank + 1 + STATES_AFTER);
  const last = states[changes[changes.length - 1]?.[2] ?? 0];
  if (misfit?.order === null && from + rows.length === changes.length) rows.push([unexplained]);
  const row = ([id, before, after]) => html`<tr key=${id} class=${classes(id === operation.id && 'now', id === unexplained && 'misfit')}>
    <td>${label(states[before] ?? last, 200)}</td><th scope="row">${link(history.byId(id))}</th><td>${id === unexplained ? html`${icon('cross')} does not fit` : label(states[after], 200)}</td></tr>`;
  return html`<table><thead><tr><th scope="col">before</th><th scope="col">operation</th><th scope="col">after</th></tr></thead><tbody>${rows.map(row)}</tbody></table>
    <p class="quiet">${isMisfit && operation.order === null ? whyMisfit(history, known, operation) : `This is one order that explains the ${misfit ? 'beginning of the ' : ''}history; there may be others.`}</p>`;
}

// Names the states that the object has while an operation runs: the one after the last operation that had returned
// before its call, and all later ones.
function whyMisfit(history, { states, changes }, operation) {
  const first = changes.findLastIndex(([id]) => history.end[history.placeOfId[id]] < operation.call);
  const numbers = [...(first < 0 ? [changes[0]?.[1] ?? 0] : []), ...changes.slice(Math.max(0, first)).map(([, , after]) => after)];
  const all = [...new Set(numbers.map((number) => states[number]))];
  const more = all.length > MOST_STATES_NAMED ? ` or one of ${count(all.length - MOST_STATES_NAMED)} others` : '';
  return html`While the operation runs, this order has the state ${label(all.slice(-MOST_STATES_NAMED).join(' or '), 600)}${more}. At each of these places, its own result or that of a later operation would be wrong, and no other order helps.`;
}
