// The page of a trace and its branches.

import { html, classes, useEffect, useKeys, useMemo, useRef, useState } from '../common/preact-helpers.js';
import { get, post } from '../common/api.js';
import { TraceComparison, counterpart } from './compare.js';
import { FilterPanel, NOTHING_HIDDEN, hiddenIn, nextSeen } from '../diagram/filter.js';
import { Diagram, usePlaying } from '../diagram/diagram.js';
import { ExportMenu, HelpDialog, Notice, ShareDialog, TopBar, placeOf, toggleTheme } from '../common/dialogs.js';
import { icon } from '../common/icons.js';
import { LeadersAccount } from './leaders-timeline.js';
import { MOST_STEPS, fitsLink, linkOf, setQuery } from '../common/links.js';
import { ServerCards } from './server-cards.js';
import { FlightPanel, NextPanel, PropertiesPanel, StatePicture, StepPanel } from './panels.js';
import { count, plural } from '../common/text.js';
import { exportTrace, formatsOf } from './export.js';
import { TraceSlider } from './slider.js';
import { Verdict } from './verdict.js';

/** The page of a trace. `first` says what to show at the beginning: the tab and its form, which `tabs` has
 * already loaded, the row, and perhaps a notice. `result` has the outcome and the other parts of a recording. */
export function TracePage({ tabs, first, result: whole, hasServer: isServed }) {
  const [here, setHere] = useState(first.here);
  const [look, setLookOnly] = useState(() => ({ ...first.look, opened: new Set() }));
  const trace = tabs.known(here.id, here.form);
  const hasServer = isServed && !trace.observed;
  const [at, setAt] = useState(() => openingRow(trace, first.row));
  const [playing, setPlaying] = useState(false);
  const [dialog, setDialog] = useState(null);
  const [notice, setNotice] = useState(first.notice ?? null);
  const [other, setOther] = useState(first.other ?? null);
  // The outcome says nothing about a branch, or about the protocol without its bug.
  const result = here.id === 0 && here.form !== 'right' ? whole : { ...whole, outcome: undefined };
  trace.isTolerated = Boolean(trace.loop) && ['holds', 'inconclusive'].includes(result.outcome?.verdict);
  const search = useRef(null);
  const setLook = (to) => {
    setLookOnly(to);
    setQuery(lookSettings(to));
  };
  const go = (row) => {
    const to = Math.max(0, Math.min(trace.rows - 1, row));
    setAt(to);
    setQuery({ at: to });
  };
  const past = useMemo(() => (look.isPast && at > 0 ? trace.past(at) : null), [trace, at, look.isPast]);
  const found = useMemo(() => trace.search(look.query), [trace, look.query]);
  const hidden = useMemo(() => hiddenIn(trace, look.hidden, at), [trace, look.hidden, hiddenIn(trace, look.hidden, null)?.has(at) ? at : null]);
  const view = { at, pin: look.pin, past, hidden, found: useMemo(() => new Set(look.query ? found : [trace.observed?.refusal?.row].filter(Boolean)), [found]), forks: tabs.forks(here) };
  const next = useNext(trace, at, hasServer);
  const page = { tabs, here, hidden, setHere, trace, at, setAt, go, look, setLook, found, next, hasServer, setNotice, setDialog, search, playing, setPlaying, result };
  page.show = (to, row = null) => show(page, to, row);
  page.close = (id) => close(page, id);
  page.other = other;
  page.compare = (to) => compare(page, to, setOther);
  // The trace that is shown beside the selected one. Null if it was closed, or if it is now the selected one
  // itself.
  const rival = other && (other.id !== here.id || other.form !== here.form) ? tabs.known(other.id, other.form) : null;
  useEffect(() => {
    if (isServed) document.title = `${trace.data.protocol}: ${trace.data.property ?? trace.scenario?.title ?? 'a trace'} – Quorate`;
  }, [trace]);
  usePlaying(playing, () => at < trace.rows - 1 && (go(at + 1), true), () => setPlaying(false));
  useKeys((key) => traceKey(key, page));
  // No bound applies after the faults have ended.
  const isAfterFaults = trace.steps[at - 1]?.action.kind.startsWith('lasting-');
  const pin = () => setLook({ ...look, pin: look.pin === at ? null : at });
  return html`
    <${TopBar} place=${placeOf(trace.data)} hasServer=${isServed} help=${() => setDialog('help')}>
      ${hasServer && html`<button type="button" class="text-button" title=${fitsLink(trace) ? 'Share a link (s)' : 'Share (s): the path is too long for a link; its JSON can be sent'} onClick=${() => share(page)}>${icon('share')} <span class="wide-only">Share</span><span class="sr narrow-only">Share</span></button>`}
      <${ExportMenu} formats=${formatsOf(trace, hasServer, result)} take=${(format) => exportOrSay(page, format)} />
    <//>
    ${notice && html`<${Notice} ...${notice} close=${() => setNotice(null)} />`}
    <main class=${classes('trace-page', trace.isExample && 'example', (trace.isSuspicion || trace.isTolerated) && 'no-violation')}>
      <${Verdict} trace=${trace} page=${page} />
      ${result.part === 'leaders' ? html`<div class="accounts">${trace.observed.accounts.map((account) => html`<${LeadersAccount} account=${account} />`)}</div>` : html`
      <${TraceSlider} trace=${trace} view=${view} playing=${playing} go=${go} play=${() => play(page)} />
      <div class="split">
        <section class="diagram-side" aria-label="Events">
          ${rival ? html`<${TraceComparison} left=${trace} right=${rival} names=${[tabs.name(here), tabs.name(other)]} at=${at} go=${go} />`
            : html`<${DiagramBar} page=${page} /><${Diagram} trace=${trace} view=${view} onSelect=${go} />`}
        </section>
        <div class="inspector" tabindex="0" role="region" aria-label="The state after the step">
          <${StepPanel} trace=${trace} view=${view} go=${go} pin=${pin} />
          <${StatePicture} trace=${trace} view=${view} />
          <${ServerCards} trace=${trace} view=${view} opened=${look.opened} setOpened=${(opened) => setLook({ ...look, opened })} unpin=${() => setLook({ ...look, pin: null })} />
          ${!trace.observed && html`<${NextPanel} next=${next} trace=${trace} go=${go} taken=${at < trace.rows - 1 ? trace.steps[at] : null} select=${() => go(at + 1)} take=${hasServer ? (event) => takeBranch(page, event) : null}
            raise=${hasServer && !isAfterFaults ? () => raiseBounds(page) : null} />`}
          <${FlightPanel} trace=${trace} view=${view} />
          ${!trace.observed && html`<${PropertiesPanel} trace=${trace} view=${view} />`}
        </div>
      </div>`}
    </main>
    <p class="sr" role="status">${at === 0 ? 'at the beginning' : `step ${trace.number(at)}: ${trace.label(at).slice(0, 200)}`}</p>
    ${dialog === 'help' && html`<${HelpDialog} close=${() => setDialog(null)} />`}
    ${dialog?.share && html`<${ShareDialog} ...${dialog.share} close=${() => setDialog(null)} />`}`;
}

/** Reads the tab, its form and the row from the parameters of a URL. */
export function placeIn(query) {
  const at = query.get('at');
  const row = at === null || at === '' ? null : Number(at);
  return { here: { id: Number(query.get('tab') ?? 0), form: query.get('form') ?? 'found' }, row, look: lookIn(query), other: besideIn(query), forms: query.getAll('forms').map(formIn).filter(Boolean) };
}

function besideIn(query) {
  return formIn(query.get('beside') ?? '');
}

// Parses a tab and the form of its trace from a text such as `1.minimised`.
function formIn(text) {
  const [id, form] = text.split('.');
  return form ? { id: Number(id), form } : null;
}

// Reads the display settings from the parameters of a URL. They are stored there so that a reload keeps
// them.
function lookIn(query) {
  const pin = query.get('pin');
  const hidden = { actors: query.getAll('without'), kinds: query.getAll('silent') };
  return { pin: pin === null ? null : Number(pin), isPast: query.has('past'), query: query.get('q') ?? '', hidden: hidden.actors.length + hidden.kinds.length ? hidden : NOTHING_HIDDEN };
}

function lookSettings({ pin, isPast, query, hidden }) {
  return { pin, past: isPast ? 1 : null, q: query || null, without: hidden.actors, silent: hidden.kinds };
}

// Shows another trace beside the current one, and loads it first if necessary.
async function compare({ tabs, setNotice }, other, setOther) {
  try {
    if (other) await tabs.trace(other.id, other.form);
    setOther(other);
    setQuery({ beside: other ? `${other.id}.${other.form}` : null });
  } catch (error) {
    setNotice({ kind: 'bad', text: `The traces cannot be compared: ${error.message}`, hint: error.hint });
  }
}

// Returns the parameters that store the current position. Default values are omitted.
function settingsOf(tabs, { id, form }, at) {
  const others = tabs.open.filter((tab) => tab.id !== id && tab.form !== 'found').map((tab) => `${tab.id}.${tab.form}`);
  return { at, tab: id || null, form: form === 'found' ? null : form, b: tabs.codes, forms: others };
}

// Shows the trace of a tab in one of its forms, and loads it first if necessary. If `row` is not given,
// selects the row that corresponds to the present one.
async function show(page, here, row) {
  const { tabs, trace: old, setHere, setAt, at, setPlaying, setLook, look, setNotice } = page;
  const waiting = setTimeout(() => setNotice({ kind: 'busy', text: 'Loading the trace…' }), 400);
  try {
    const trace = await tabs.trace(here.id, here.form);
    const to = Math.max(0, Math.min(trace.rows - 1, row ?? counterpart(old, trace, at)));
    tabs.remember(here);
    setPlaying(false);
    setLook({ ...look, pin: null });
    setAt(to);
    setHere(here);
    setNotice(null);
    setQuery({ ...settingsOf(tabs, here, to), pin: null }, true);
    // If the newly selected trace was shown beside the previous one until now, the two change places, so that
    // both stay visible.
    if (page.other?.id === here.id && page.other.form === here.form) page.compare(page.here);
  } catch (error) {
    setNotice({ kind: 'bad', text: `This trace cannot be shown: ${error.message}`, hint: error.hint });
  } finally {
    clearTimeout(waiting);
  }
}

function close(page, id) {
  const { tabs, here, at } = page;
  tabs.close(id);
  if (page.other?.id === id) page.compare(null);
  if (here.id === id) show(page, { id: 0, form: 'found' }, null);
  else {
    page.setHere({ ...here });
    setQuery(settingsOf(tabs, here, at));
  }
}

function openingRow(trace, start) {
  const row = start ?? trace.violation ?? 0;
  return Number.isFinite(row) ? Math.max(0, Math.min(trace.rows - 1, row)) : 0;
}

/** Returns the events that are possible in a row's state. A report contains them; otherwise the server is
 * asked. */
function useNext(trace, row, hasServer) {
  const [answers] = useState(() => new Map());
  const [, refresh] = useState(0);
  const prefix = trace.data.prefix_steps ?? 0;
  const brought = trace.data.next?.[row];
  const fingerprint = row === 0 ? trace.data.fingerprint : trace.steps[row - 1].fingerprint;
  // The same state has other events with other bounds, or without the bug.
  const key = JSON.stringify([fingerprint, trace.data.set, trace.data.bug]);
  const asks = hasServer && !brought && row >= prefix;
  useEffect(() => {
    if (!asks || answers.has(key)) return undefined;
    // Waits a moment before asking, so that stepping quickly through a trace sends no request for each
    // step.
    const timer = setTimeout(async () => {
      try {
        answers.set(key, { status: 'known', events: await possibleNext(trace, row, fingerprint) });
      } catch (error) {
        answers.set(key, { status: 'failed', message: error.message });
      }
      refresh((number) => number + 1);
    }, 60);
    return () => clearTimeout(timer);
  }, [key, asks]);
  if (brought && row >= prefix) return { status: 'known', events: brought };
  if (row < prefix) return { status: 'script', message: 'determined by the scope’s script' };
  if (!hasServer) return { status: 'none', message: 'not contained in this report' };
  return answers.get(key) ?? { status: 'asking', message: 'loading…' };
}

// Asks the server for the possible events of a row. The server usually still has the trace, so its handle
// is enough. If the server has removed it or was restarted, the whole path is sent.
async function possibleNext(trace, row, fingerprint) {
  const { handle } = trace.data;
  if (handle) {
    try {
      const answer = await get(`/traces/${encodeURIComponent(handle)}/next/${row}`);
      if (answer.fingerprint === fingerprint) return answer.next;
    } catch (error) {
      if (error.status === 0) throw error;
    }
  }
  return (await post('/explore', { ...trace.instance, path: trace.path(row) })).next;
}

async function takeBranch(page, event) {
  try {
    const id = await page.tabs.take(page.here, page.at, event.action);
    await show(page, { id, form: 'found' }, Infinity);
  } catch (error) {
    page.setNotice({ kind: 'bad', text: `The branch could not be opened: ${error.message}`, hint: error.hint });
  }
}

async function raiseBounds(page) {
  const { tabs, here, trace, at, setNotice } = page;
  try {
    const { set } = await post('/raise', { ...trace.instance, path: trace.path(at) });
    if (Object.keys(set).length === 0) setNotice({ kind: 'info', text: 'No bound that can be raised prevents an event here.' });
    else await show(page, { id: await tabs.raise(here, at, set), form: 'found' }, Infinity);
  } catch (error) {
    setNotice({ kind: 'bad', text: `The bounds could not be raised: ${error.message}`, hint: error.hint });
  }
}

async function share(page) {
  const { trace, at, setDialog } = page;
  if (!fitsLink(trace)) {
    const offer = trace.violation === null ? { format: 'html', name: 'Save the page', about: html`<strong>Export it as HTML</strong> and send that.` }
      : { format: 'json', name: 'Save the JSON', about: html`<strong>Export it as JSON</strong> and send that: <code>quorate explore FILE</code> opens it.` };
    setDialog({ share: { problem: html`A path of ${plural(trace.steps.length, 'step')} is too long for a link, because a link contains every step. The limit is ${count(MOST_STEPS)} steps. ${offer.about}`, offer: { name: offer.name, take: () => { setDialog(null); exportOrSay(page, offer.format); } } } });
    return;
  }
  const link = new URL(await linkOf(trace, at), location.href).href;
  setDialog({ share: { link, about: html`The link <strong>opens on this machine only</strong>, while <code>quorate explore</code> runs on port ${location.port}. For somebody else, write the page as a file: <strong>Export, HTML</strong>, or <code>quorate replay FILE --report out.html</code>. The link contains the whole path, with a fingerprint of each state. If a step is no longer possible or leads to another state, the page names that step.` } });
}

async function exportOrSay({ trace, at, hasServer, result, setNotice }, format) {
  try {
    await exportTrace(trace, at, format, hasServer, result);
  } catch (error) {
    setNotice({ kind: 'bad', text: `The export failed: ${error.message}`, hint: error.hint });
  }
}

function play({ playing, setPlaying, at, trace, go }) {
  if (!playing && at === trace.rows - 1) go(0);
  setPlaying(!playing);
}

// Switches between the minimised and the original trace. A trace that violates and reaches no property
// cannot be minimised.
function switchForm({ here, trace, hasServer, show: open, setNotice }) {
  if (!hasServer) return;
  if (here.form !== 'found') open({ ...here, form: 'found' });
  else if (trace.loop) setNotice({ kind: 'info', text: 'A path that ends in a loop cannot be minimised.' });
  else if (trace.violation !== null) open({ ...here, form: 'minimised' });
  else setNotice({ kind: 'info', text: 'No property is broken along this path, so it cannot be minimised.' });
}

function nextTab({ tabs, here, show: open }, way) {
  const all = tabs.open;
  const place = all.findIndex((tab) => tab.id === here.id) + way;
  const { id, form } = all[(place + all.length) % all.length];
  open({ id, form });
}

function nextMatch({ found, at, go }, direction) {
  if (!found.length) return;
  const after = direction > 0 ? found.find((row) => row > at) ?? found[0] : found.findLast((row) => row < at) ?? found[found.length - 1];
  go(after);
}

function traceKey(key, page) {
  const { at, go, trace, hidden, look, setLook } = page;
  const [forth, back] = [1, -1].map((way) => nextSeen(trace, hidden, at, way));
  const actions = {
    j: () => go(forth), ArrowDown: () => go(forth), ArrowRight: () => go(forth),
    k: () => go(back), ArrowUp: () => go(back), ArrowLeft: () => go(back),
    Home: () => go(0), End: () => go(trace.rows - 1), PageDown: () => go(at + 10), PageUp: () => go(at - 10),
    v: () => trace.violation !== null && go(trace.violation),
    p: () => setLook({ ...look, pin: look.pin === at ? null : at }),
    c: () => setLook({ ...look, isPast: !look.isPast }),
    m: () => { switchForm(page); },
    n: () => nextMatch(page, 1), N: () => nextMatch(page, -1),
    '/': () => page.search.current?.focus(),
    '[': () => nextTab(page, -1),
    ']': () => nextTab(page, 1),
    s: () => { if (page.hasServer) share(page); },
    t: toggleTheme, ' ': () => play(page), '?': () => page.setDialog('help'),
  };
  if (!actions[key]) return false;
  actions[key]();
  return true;
}

function DiagramBar({ page }) {
  const { trace, look, setLook, found, search, at } = page;
  const [isOpen, setOpen] = useState(look.hidden !== NOTHING_HIDDEN);
  const many = look.hidden.actors.length + look.hidden.kinds.length;
  const onKeyDown = (event) => {
    if (event.key === 'Enter') nextMatch(page, event.shiftKey ? -1 : 1);
    else if (event.key === 'Escape') {
      setLook({ ...look, query: '' });
      event.currentTarget.blur();
    } else return;
    event.preventDefault();
  };
  const place = found.indexOf(at);
  return html`<div class="diagram-bar">
    <label class="search">${icon('search')}<span class="sr">Search the steps</span><input ref=${search} type="search" placeholder="Search the steps" value=${look.query}
      onInput=${(event) => setLook({ ...look, query: event.target.value })} onKeyDown=${onKeyDown} /></label>
    ${look.query && html`<span class="quiet matches" role="status">${place >= 0 ? `${count(place + 1)} of ` : ''}${plural(found.length, 'match', 'matches')}</span>`}
    <button type="button" class="text-button" aria-pressed=${String(look.isPast)} title="Fade the steps that have not caused the selected one (c)" onClick=${() => setLook({ ...look, isPast: !look.isPast })}>${icon('past')} causal past</button>
    <button type="button" class="text-button" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>${icon('filter')} filter${many > 0 && `, ${count(many)} hidden`}</button>
    ${isOpen && html`<${FilterPanel} trace=${trace} value=${look.hidden} change=${(hidden) => setLook({ ...look, hidden })} />`}
  </div>`;
}
