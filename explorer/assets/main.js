// The entry point: shows the content of a report, or the page that the URL names.

import { html, preference, render, useEffect, useRef, useState } from './common/preact-helpers.js';
import { get, getBytes, post } from './common/api.js';
import { TopBar, placeOf } from './common/dialogs.js';
import { GraphPage } from './graph/page.js';
import { columnsIn } from './history/data.js';
import { HomePage } from './home/page.js';
import { icon } from './common/icons.js';
import { decode, fitsAddress, linkContent, linkOf, onNewAddress, readRoute, setQuery } from './common/links.js';
import { MeasurePage } from './measure-page.js';
import { loadPlay } from './play/address.js';
import { PlayPage } from './play/page.js';
import { ResultPage } from './result-page.js';
import { ScopesPage } from './scopes-page.js';
import { label } from './common/text.js';
import { Trace } from './trace/data.js';
import { placeIn } from './trace/page.js';
import { Tabs, formQuery } from './trace/tabs.js';

// The parts with which a result can begin. Each has a URL.
const RESULT_KINDS = ['trace', 'history', 'measured', 'outcome'];

// Returns what the server keeps for a URL that goes on with `file` and a handle.
function loadKept([, , handle]) {
  return get(`/kept/${encodeURIComponent(handle)}`);
}

// Lets the server keep `content`, and returns the URL fragment that names it.
async function keptAt(page, content, signal) {
  return `#/${page}/file/${(await post('/kept', content, signal)).handle}`;
}

async function loadTrace(parts, form, original) {
  const query = formQuery(form);
  if (parts[0] === 'run') return get(`/runs/${encodeURIComponent(parts[1])}/traces/${encodeURIComponent(parts[2])}${query}`);
  if (parts[0] === 'path') {
    const { remarks, ...path } = await (parts[1] === 'file' ? loadKept(parts) : decode(parts[1] ?? ''));
    // Another form has other rows.
    return { ...await post(`/traces/follow${query}`, path), remarks: query ? undefined : remarks };
  }
  if (!query) return original;
  const whole = new Trace(original);
  return post(`/traces/follow${query}`, { ...whole.instance, path: whole.path() });
}

// Loads all parts of a result, and begins with the one that the URL names.
async function loadResult(route, content) {
  const [kind, source] = route.parts;
  if (!content?.[kind]) throw new Error(`no ${kind} is open at this URL`);
  const ofTrace = content.trace && await loadTabs(route, content.trace);
  const columns = content.history && await columnsFor(content.history);
  return { kind: 'result', content: { ...content, kind }, ...ofTrace, columns, isLasting: source !== 'file' };
}

// Loads the trace, and the branches of it that the URL names. If a branch can no longer be followed, shows
// the trace without branches, and a notice.
async function loadTabs({ parts, query }, original, tabs = new Tabs((form) => loadTrace(parts, form, original))) {
  const wanted = placeIn(query);
  try {
    await tabs.add(query.getAll('b'));
    wanted.forms.forEach((one) => tabs.remember(one));
    await tabs.trace(wanted.here.id, wanted.here.form);
    tabs.remember(wanted.here);
    if (wanted.other) await tabs.trace(wanted.other.id, wanted.other.form);
    return { tabs, first: wanted };
  } catch (error) {
    const here = { id: 0, form: 'found' };
    await tabs.trace(here.id, here.form);
    const notice = { kind: 'bad', text: `The branch or form that the URL names cannot be shown, so you see the original trace: ${error.message}`, hint: error.hint };
    return { tabs, first: { ...wanted, here, other: null, row: null, notice } };
  }
}

// Creates the tabs of a trace that is already loaded.
function tabsOf(data) {
  const tabs = new Tabs(null);
  tabs.traces.set('0 found', new Trace(data));
  return tabs;
}

// Loads the operations of a large recording in a compact form: one column of numbers for each of their
// fields. Returns null if the page already has all operations.
async function columnsFor({ handle, omitted }) {
  return handle && omitted > 0 ? columnsIn(await getBytes(`/histories/${encodeURIComponent(handle)}/columns`)) : null;
}

async function loadScenario(route) {
  const [, protocol, name] = route.parts.map(encodeURIComponent);
  const trace = await get(`/scenarios/${protocol}/${name}`);
  return { kind: 'result', content: { kind: 'trace', trace }, ...await loadTabs(route, trace) };
}

async function loadPage(route) {
  const [page] = route.parts;
  if (page === 'run' || page === 'path') return { kind: 'result', content: { kind: 'trace' }, ...await loadTabs(route) };
  if (page === 'scenario') return loadScenario(route);
  if (RESULT_KINDS.includes(page)) return loadResult(route, await (route.parts[1] === 'file' ? loadKept(route.parts) : get('/opened?brief=1')));
  if (page === 'play') return { kind: 'play', setup: await loadPlay(route) };
  if (page === 'graph') return { kind: 'graph', data: await post('/graph', await decode(route.parts[1] ?? '')), start: placeIn(route.query).row };
  if (page === 'measure') return { kind: 'measure', models: await get('/models'), wanted: { protocol: route.parts[1], experiment: route.parts[2], query: route.query } };
  if (page === 'compare') return { kind: 'scopes', models: await get('/models'), wanted: { protocol: route.parts[1], scopes: route.parts.slice(2) } };
  if (page !== undefined && page !== 'home') throw new Error(`the explorer has no page ${page}`);
  const what = await get('/opened?brief=1');
  if (page === undefined && RESULT_KINDS.includes(what.kind)) {
    const address = [`#/${what.kind}`, route.query.toString()].filter(Boolean).join('?');
    return { ...await loadResult({ ...route, parts: [what.kind] }, what), address };
  }
  return { kind: 'home', wanted: what.start ? { ...what.start, network: what.network } : null };
}

// Shows another view of the result that is loaded already. Branches that were opened in the meantime stay open.
async function loadView(route, page) {
  if (!page.tabs) return page;
  const view = await loadTabs(route, null, page.tabs);
  if (!view.first.notice) setQuery({ b: page.tabs.codes });
  return { ...page, ...view };
}

async function openTrace(trace, signal) {
  const whole = new Trace(trace);
  const row = whole.violation ?? 0;
  if (whole.observed) await openResult({ kind: 'trace', trace }, signal);
  else location.hash = fitsAddress(whole) ? await linkOf(whole, row) : `${await keptAt('path', linkContent(whole), signal)}?at=${row}`;
}

async function openResult(content, signal) {
  location.hash = await keptAt(content.kind, content, signal);
}

// Returns the part of the URL that names what is shown, without the parameters of the view.
function subjectOfAddress() {
  return readRoute(location.hash).parts.join('/');
}

// Says whether the page that is shown is about to be replaced by that of a new URL.
function setBusy(isBusy) {
  document.getElementById('app').ariaBusy = String(isBusy);
}

/** Loads and shows the page that the URL names. Each new URL starts the page anew, so that no state outlives it. */
function App() {
  const [state, setState] = useState({ page: null, error: null, key: null });
  const latest = useRef(0);
  useEffect(() => {
    let result = null;
    const load = async () => {
      latest.current += 1;
      const key = latest.current;
      const route = readRoute(location.hash);
      setBusy(true);
      try {
        const page = await (result?.subject === subjectOfAddress() ? loadView(route, result.page) : loadPage(route));
        if (key !== latest.current) return;
        const { address, ...shown } = page;
        if (address) history.replaceState(null, '', address);
        result = page.kind === 'result' ? { subject: subjectOfAddress(), page: shown } : null;
        setState({ page: shown, error: null, key });
      } catch (error) {
        if (key === latest.current) setState({ page: null, error, key });
      }
    };
    load();
    return onNewAddress(load);
  }, []);
  const { page, error, key } = state;
  useEffect(() => { if (key === latest.current) setBusy(false); }, [key]);
  // The page of a trace sets the title itself, because it depends on the selected tab.
  useEffect(() => { if (!page?.tabs || page.content.history) document.title = titleOf(page); }, [page]);
  if (error) return html`<${Problem} error=${error} />`;
  if (!page) return html`<p class="loading">Loading…</p>`;
  if (page.kind === 'home') return html`<${HomePage} key=${key} wanted=${page.wanted} openTrace=${openTrace} openResult=${openResult} />`;
  if (page.kind === 'play') return html`<${PlayPage} key=${key} setup=${page.setup} openTrace=${openTrace} />`;
  if (page.kind === 'measure') return html`<${MeasurePage} key=${key} models=${page.models} wanted=${page.wanted} />`;
  if (page.kind === 'scopes') return html`<${ScopesPage} key=${key} models=${page.models} wanted=${page.wanted} />`;
  if (page.kind === 'graph') return html`<${GraphPage} key=${key} data=${page.data} start=${page.start} place=${placeOf(page.data)} />`;
  return html`<${ResultPage} key=${key} ...${page} hasServer=${true} />`;
}

function titleOf(page) {
  if (page?.kind === 'graph') return `${page.data.protocol}: the state graph – Quorate`;
  if (page?.kind === 'play') return `${page.setup.menu.protocol}: free play – Quorate`;
  if (page?.kind === 'measure') return 'Measure a protocol – Quorate';
  if (page?.kind === 'scopes') return 'Compare scopes – Quorate';
  if (page?.content?.history) return `${page.content.history.file ?? 'A history'} – Quorate`;
  return 'Quorate';
}

function Problem({ error }) {
  return html`<${TopBar} place="" hasServer=${true} help=${() => {}} />
    <main class="problem-page"><div class="panel violation" role="alert">
      <h1>${icon('cross')} ${error.kind === 'stale-path' ? 'This link is stale' : 'This page cannot be shown'}</h1>
      <p>${label(error.message, 4000)}</p>${error.hint && html`<p class="quiet">${label(error.hint, 2000)}</p>`}
      <p><a class="text-button" href="#/home">${icon('home')} to the protocols</a></p></div></main>`;
}

/** The page of a report. All data is in the file, so it sends no requests. */
function Report({ content }) {
  const [visit, setVisit] = useState(0);
  useEffect(() => onNewAddress(() => setVisit((number) => number + 1)), []);
  const { query } = readRoute(location.hash);
  return html`<${ResultPage} key=${visit} content=${content} tabs=${content.trace && tabsOf(content.trace)} isLasting=${true} first=${{ ...placeIn(query), here: { id: 0, form: 'found' }, other: null }} hasServer=${false} />`;
}

function begin() {
  const theme = preference('theme', null);
  if (theme) document.documentElement.dataset.theme = theme;
  const report = document.getElementById('report');
  const root = document.getElementById('app');
  root.replaceChildren();
  render(report ? html`<${Report} content=${JSON.parse(report.textContent)} />` : html`<${App} />`, root);
}

begin();
