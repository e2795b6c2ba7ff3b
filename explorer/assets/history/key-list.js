// The list of the keys in a recording, with their verdicts. Keys can be searched, and judged one by
// one.

import { html, useRef, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { count, label, plural } from '../common/text.js';
import { verdictClass, verdictIcon } from '../trace/slider.js';

const LISTED_AT_ONCE = 60;
const WORST_FIRST = { 'not linearizable': 0, broken: 0, unknown: 1, linearizable: 2, kept: 2, 'not judged': 3 };

/** Shows the list. `judge` asks the server to judge a single key, and is null without a server. */
export function KeysPanel({ keys, value, setKey, judge }) {
  const [text, setText] = useState('');
  const [many, setMany] = useState(LISTED_AT_ONCE);
  const [busy, setBusy] = useState(null);
  const list = useRef(null);
  if (keys.length < 2) return null;
  const wanted = text.trim().toLowerCase();
  const found = keys.filter(({ key }) => !wanted || (key || 'no key').toLowerCase().includes(wanted));
  const sorted = [...found].sort((one, other) => (WORST_FIRST[one.verdict] ?? 1) - (WORST_FIRST[other.verdict] ?? 1));
  const ask = async (key) => {
    setBusy(key);
    await judge(key);
    setBusy(null);
    // The clicked button has disappeared, so the focus moves to the selected key in the list.
    list.current?.querySelector('[aria-pressed=true]')?.focus();
  };
  const row = (key) => html`<li key=${key.key} class=${verdictClass(key.verdict)}>
    <button type="button" class="plain" aria-pressed=${String(value === key.key)} onClick=${() => setKey(value === key.key ? null : key.key)}>${verdictIcon(key.verdict)}<span class="name">${label(key.key || 'no key', 60)}</span><span class="quiet">${plural(key.operations, 'operation')}</span><span class="verdict">${key.verdict}</span></button>
    ${judge && ['not judged', 'unknown'].includes(key.verdict) && html`<button type="button" class="link-button" disabled=${busy !== null} onClick=${() => ask(key.key)}>${busy === key.key ? 'judging…' : html`judge<span class="sr"> ${label(key.key || 'the operations without a key', 60)}</span>`}</button>`}</li>`;
  return html`<section class="panel keys-panel" aria-labelledby="keys-title">
    <div class="panel-head"><h2 id="keys-title">Keys</h2>${value !== null && html`<button type="button" class="link-button" onClick=${() => setKey(null)}>${icon('close')} all keys</button>`}</div>
    ${keys.length > 8 && html`<label class="search">${icon('search')}<span class="sr">Find a key</span><input type="search" placeholder=${`Find one of ${count(keys.length)} keys`} value=${text} onInput=${(event) => setText(event.target.value)} /></label>`}
    <ul class="properties" ref=${list}>${sorted.slice(0, many).map(row)}</ul>
    ${found.length === 0 && html`<p class="quiet">No name of a key contains this text.</p>`}
    ${found.length > many && html`<button type="button" class="link-button" onClick=${() => setMany(many * 4)}>${icon('down')} show more of the other ${count(found.length - many)}</button>`}
  </section>`;
}
