// The page of a recorded history: the verdict, the chart, and the explanation of a contradiction.

import { html, useEffect, useKeys, useMemo, useRef, useState } from '../common/preact-helpers.js';
import { ExportMenu, HelpDialog, Notice, ShareDialog, TopBar, toggleTheme } from '../common/dialogs.js';
import { linkToOperation, markNamed, useLook } from './address.js';
import { HistoryChart, zoomed } from './chart.js';
import { NO_KEY, endOf, firstIn } from './data.js';
import { exportHistory, historyFormats } from './export.js';
import { FaultsPanel } from './faults.js';
import { KeysPanel } from './key-list.js';
import { LatencyPlot } from './latency.js';
import { LeadersPanel, LogsPanel } from './leaders.js';
import { AnomaliesPanel, CorePanel, GuaranteesPanel, LevelsPanel, OperationPanel } from './panels.js';
import { judgeKey, useServerSearch, useWords } from './requests.js';
import { placesOf, timeIn } from './search.js';
import { States } from './states.js';
import { HistoryVerdict } from './verdict.js';
import { icon } from '../common/icons.js';
import { setQuery } from '../common/links.js';
import { count, label, moment, plural, shorten } from '../common/text.js';

// Number of operations on each side of one to which the chart zooms in.
const NEIGHBOURS = 100;

/** The page of a history. `result` has the outcome and the other parts of the recording. `look` contains the display
 * settings from the URL. `isLasting` is false for an upload, which the server does not keep for ever. */
export function HistoryPage({ history, result, look, hasServer, isLasting }) {
  const { data } = history;
  const page = { ...useHistoryView(history, look), result, hasServer, isLasting };
  const { view, window, move, selected, select, hasStates, notice, setNotice, dialog, setDialog, refresh, failed } = page;
  const judgeOne = useJudging({ ...page, look });
  const judge = async (key) => {
    if (!await judgeOne(key)) return;
    setNotice(null);
    page.setKey(key);
    setQuery({ judged: [...new Set([...look.judged, ...history.judged.keys()])] });
  };
  const take = (format) => exportHistory(history, view, format, result).catch(failed('The export failed'));
  const selectInCore = (operation) => {
    history.finding = null;
    select(operation);
  };
  const warnings = (data.warnings ?? []).map(textOf);
  useKeys((pressed) => historyKey(pressed, page));
  return html`
    <${TopBar} place="a recorded history" hasServer=${hasServer} help=${() => setDialog('help')}>
      <button type="button" class="text-button" title="A link to the operation (s)" onClick=${() => shareOperation(page)}>${icon('share')} <span class="wide-only">Share</span><span class="sr narrow-only">Share</span></button>
      <${ExportMenu} formats=${historyFormats(history, view, hasServer)} take=${take} />
    <//>
    ${notice && html`<${Notice} ...${notice} close=${() => setNotice(null)} />`}
    <main class="history-page">
      <${HistoryVerdict} history=${history} result=${result} select=${selectInCore} />
      ${warnings.length > 0 && html`<${Notice} kind="warning" text=${warnings.map((text) => label(text, 600))} />`}
      <${Tools} page=${page} />
      <div class="split history-split">
        <section class="diagram-side" aria-label="Operations">
          <${Overview} history=${history} window=${window} move=${move} />
          ${history.leaders.apart && html`<p class="rows-bar apart">The leaders have their own time axis: ${history.leaders.apart}.</p>`}
          <${RowsBar} page=${page} view=${view} />
          <${HistoryChart} history=${history} view=${view} move=${move} select=${select}
            above=${(axis) => data.latency && html`<${LatencyPlot} history=${history} ...${axis} move=${move} goTo=${(time) => goToTime(page, time)} />`} />
        </section>
        <div class="inspector" tabindex="0" role="region" aria-label="Details">
          <${CorePanel} history=${history} view=${view} select=${selectInCore} toCore=${() => toCore(page)} />
          <${LogsPanel} result=${result} />
          <${GuaranteesPanel} history=${history} outcome=${result.outcome} show=${(one, operation) => toFinding(page, one, operation)} />
          ${history.hasTransactions && html`<${LevelsPanel} levels=${data.weaker} />`}
          <${AnomaliesPanel} history=${history} show=${(one) => toAnomaly(page, one)} />
          <${OperationPanel} history=${history} operation=${selected}>
            ${selected && !history.hasTransactions && !history.isCounted && html`<${States} history=${history} operation=${selected} isOn=${hasStates} toggle=${() => page.setStates(!hasStates)} select=${select} refresh=${refresh} />`}
          <//>
          <${FaultsPanel} history=${history} window=${window} />
          <${LeadersPanel} history=${history} window=${window} />
          <${KeysPanel} keys=${history.data.keys} value=${view.key} setKey=${page.setKey} judge=${judgeOne && judge} />
        </div>
      </div>
    </main>
    <p class="sr" role="status">${selected ? `${shorten(history.told(selected), 200)}, process ${shorten(history.data.processes[selected.process]?.name ?? '', 60)}` : ''}</p>
    ${dialog === 'help' && html`<${HelpDialog} close=${() => setDialog(null)} />`}
    ${dialog?.share && html`<${ShareDialog} ...${dialog.share} close=${() => setDialog(null)} />`}`;
}

// Returns the state of the page with the functions that change it. It begins as `look` says, and is kept in the URL.
function useHistoryView(history, look) {
  const [named] = useState(() => {
    markNamed(history, look.marked);
    return look.op === null ? null : history.byId(Number(look.op)) ?? null;
  });
  const { finding } = history;
  const [window, setWindow] = useState(() => (look.window ? within(look.window, history) : named && !history.marked.includes(named) ? around(named, history.opening, history) : history.opening));
  const [selected, setSelectedOnly] = useState(named ?? (finding ? finding.operations.at(-1) : history.unordered));
  const [key, setKey] = useState(() => (history.keys.includes(look.key) ? look.key : look.isEveryKey || finding ? null : history.keyOf(named ?? history.core[0])));
  const [isAll, setAll] = useState(look.isAll || !history.isCrowded);
  const [sought, setSought] = useState(0);
  const [query, setWanted] = useState(look.text);
  const [hasStates, setStates] = useState(look.hasStates);
  const [dialog, setDialog] = useState(null);
  const [notice, setNotice] = useState(look.op !== null && !named ? { kind: 'bad', text: `The link names operation ${shorten(look.op, 40)}, which ${history.isPartial ? 'this page does not have' : 'is not in this recording'}.` } : null);
  const failed = (what) => (error) => setNotice({ kind: 'bad', text: `${what}: ${error.message}`, hint: error.hint });
  const search = useRef(null);
  const [, setVersion] = useState(0);
  const refresh = () => setVersion((number) => number + 1);
  useWords(history, refresh, failed('The operations cannot be described'));
  const worded = useServerSearch(history, query, failed('The search failed'));
  const found = useMemo(() => placesOf(history, query, worded.ids), [query, worded.ids, history.marked]);
  const shown = useMemo(() => shownOf(history, { window, key, selected }, isAll), [window, key, selected, isAll, history.marked]);
  const view = { window, selected, key, numbers: finding?.letters ?? history.letters, shown, sought, refresh, found: useMemo(() => new Set(found), [found]) };
  const move = (to) => setWindow(within(to, history));
  const setSelected = (operation) => {
    setSelectedOnly(operation);
    setSought((times) => times + 1);
    setQuery({ op: operation.id });
  };
  const select = (operation) => {
    if (!operation) return;
    setSelected(operation);
    setWindow((old) => around(operation, old, history));
  };
  const showAll = (all) => {
    setAll(all);
    setSought((times) => times + 1);
  };
  // Selects a key. If its operations contradict each other, the page then shows the explanation for this key
  // instead of the one for another key.
  const chooseKey = (wanted) => {
    if (!history.hasKey(wanted)) {
      setNotice({ kind: 'info', text: 'This page contains only part of the recording, and no operation on the chosen key.' });
      return;
    }
    if (history.cores.has(wanted)) history.showCore(history.cores.get(wanted));
    setKey(wanted);
    if (wanted === null) return;
    // Shows all processes. At first, the page may show only the processes of the contradiction, and perhaps
    // none of them uses this key.
    if (wanted !== history.core[0]?.key) setAll(true);
    const time = history.timeOfKey(wanted, window);
    if (time) move(time);
  };
  useLook(history, { window, key, isAll, query, hasStates });
  return {
    history, view, window, move, selected, select, setSelected, setKey: chooseKey, isAll, showAll, hasStates, setStates, refresh,
    search, query, setWanted, found, searchStatus: worded.status, dialog, setDialog, notice, setNotice, failed,
  };
}

// Has the keys judged that the URL names, and then marks the violation that it names. Returns a function that has one
// more key judged and says whether that has worked, or null without a server.
function useJudging({ history, look, hasServer, refresh, failed }) {
  const canJudge = hasServer && Boolean(history.data.handle);
  const judge = (key) => judgeKey(history, key).then(() => true, failed('The key could not be judged')).finally(refresh);
  useEffect(() => {
    const open = look.judged.filter((key) => canJudge && history.keys.includes(key) && !history.judged.has(key));
    const judgeAll = async () => {
      for (const key of open) if (!await judge(key)) return;
      markNamed(history, look.marked);
      refresh();
    };
    if (open.length > 0) judgeAll();
  }, []);
  return canJudge ? judge : null;
}

// Shares a link to the selected operation. The link does not contain the recording, which may be of any
// size.
function shareOperation({ history, selected, result, hasServer, isLasting, setDialog }) {
  const link = linkToOperation(history, selected, { hasServer, hasParts: Boolean(result.partsSwitch) });
  const about = hasServer
    ? html`The link leads to ${selected ? 'the selected operation' : 'this page'}. It <strong>opens on this machine only</strong>, while <code>quorate explore</code> ${isLasting ? 'shows this recording' : 'keeps this upload'} on port ${location.port}. For somebody else, write the page as a file: <code>quorate validate FILE --report out.html</code>.`
    : html`The link leads to ${selected ? 'the selected operation' : 'this page'} in this file. If you move the file, add the end of the link, from the # on, to its new address.`;
  setDialog({ share: { link, about } });
}

function textOf(item) {
  return typeof item === 'string' ? item : item.message ?? JSON.stringify(item);
}

// Moves a window of time so that it lies within the recording, and makes it longer if it is too short to be
// shown.
function within([from, to], history) {
  const longest = history.whole[1] - history.whole[0];
  const least = Math.max(longest / 1e9, history.data.clock?.unit === 'ns' ? 1 : 0.5);
  const length = Math.min(longest, Math.max(to - from, least));
  const [begin, end] = history.boundsFor(length);
  const start = Math.min(Math.max(begin, (from + to) / 2 - length / 2), end - length);
  return [start, start + length];
}

function around(operation, [from, to], history) {
  const end = Math.min(endOf(operation), history.last);
  // In the whole of a long recording, one operation cannot be seen.
  if (history.count > NEIGHBOURS * 2 && from <= history.begin && to >= history.last) {
    const [first, last] = [Math.max(0, operation.place - NEIGHBOURS), Math.min(history.count - 1, operation.place + NEIGHBOURS)];
    return within(zoomed([history.call[first], history.call[last]], 1.04), history);
  }
  if (operation.call >= from && operation.call <= to && Math.min(end, operation.call + (to - from) / 2) <= to) return [from, to];
  const length = Math.max(to - from, (end - operation.call) * 1.2);
  const middle = (operation.call + end) / 2;
  return within([middle - length / 2, middle + length / 2], history);
}

// Shows all keys and processes around a time, because the selected ones may do nothing then.
function goToTime({ history: { whole, count: all }, window: [from, to], move, setKey, showAll }, time) {
  const half = Math.min(to - from, (whole[1] - whole[0]) * Math.min(0.1, (NEIGHBOURS * 2) / all)) / 2;
  setKey(null);
  showAll(true);
  move([time - half, time + half]);
}

// Shows the first (`way` 1) or last (-1) operations of the selected key. The processes of the core may do nothing then.
function toEdge({ history, view: { key }, window: [from, to], move, showAll }, way) {
  const operation = history.outermost(key, way);
  if (!operation) return;
  showAll(true);
  const start = operation.call - (to - from) * (way > 0 ? 0.05 : 0.7);
  move([start, start + to - from]);
}

function toAnomaly(page, anomaly) {
  page.history.showCore(anomaly);
  toCore(page);
  document.querySelector('.core-panel .link-button').focus();
}

function toViolation(page) {
  if (page.history.finding) toFinding(page, page.history.finding);
  else toCore(page);
}

function toFinding({ history, move, setSelected, setKey, showAll }, finding, operation = finding.operations.at(-1)) {
  setKey(null);
  history.finding = finding;
  showAll(true);
  if (operation) setSelected(operation);
  move(history.opening);
}

function toCore({ history, move, setSelected, setKey, isAll, showAll }) {
  if (!history.core.length) return;
  history.finding = null;
  if (isAll && history.isCrowded) showAll(false);
  setKey(history.keyOf(history.core[0]));
  setSelected(history.unordered);
  move(history.opening);
}

// Returns the processes that have a row in the chart. These are either the processes of the contradiction, in
// the order in which the explanation names their operations, or all active processes. The process of the
// selected operation is always among them.
function shownOf(history, { window, key, selected }, isAll) {
  const shown = isAll ? history.about(window, key) : [...history.ofCore];
  // The processes of a finding come first, right below its watches.
  if (history.finding) return [...new Set([...history.marked.map((one) => one.process), ...shown, ...selected ? [selected.process] : []])];
  if (!selected || shown.includes(selected.process)) return shown;
  return isAll ? [...shown, selected.process].sort((one, other) => one - other) : [...shown, selected.process];
}

// Returns the next (`way` 1) or previous (-1) operation that matches the searched text. After the last match,
// continues with the first one. Without a match, returns nothing. If the text is a time, returns the first
// operation after that time. If there is no text, every operation of the displayed processes matches.
function match(page, way) {
  const { history, selected, found, query } = page;
  if (!query.trim()) return neighbour(page, way);
  const time = timeIn(history, query);
  if (time !== null) return time > history.last ? null : history.firstAt([time, Infinity]);
  const from = selected?.place ?? -1;
  const next = firstIn(found, (place) => (way > 0 ? place > from : place >= from)) - (way > 0 ? 0 : 1);
  return history.at(found[(next + found.length) % found.length]);
}

function neighbour({ history, selected, isAll }, way) {
  let place = (selected?.place ?? -1) + way;
  while (!isAll && place >= 0 && place < history.count && !history.ofCore.has(history.process[place])) place += way;
  return history.at(place) ?? selected;
}

function historyKey(key, page) {
  const { window: [from, to], move, select } = page;
  const way = (to - from) / 6;
  const actions = {
    j: () => select(neighbour(page, 1)), k: () => select(neighbour(page, -1)),
    n: () => select(match(page, 1)), N: () => select(match(page, -1)),
    ArrowRight: () => move([from + way, to + way]), ArrowLeft: () => move([from - way, to - way]),
    '+': () => move(zoomed([from, to], 0.6)), '=': () => move(zoomed([from, to], 0.6)), '-': () => move(zoomed([from, to], 1.6)),
    Home: () => toEdge(page, 1), End: () => toEdge(page, -1),
    v: () => toViolation(page), s: () => shareOperation(page), '/': () => page.search.current?.focus(), t: toggleTheme, '?': () => page.setDialog('help'),
  };
  if (!actions[key]) return false;
  actions[key]();
  return true;
}

function Tools({ page }) {
  const { history, window, move, search, query, setWanted, select } = page;
  const { unit } = history.data.clock ?? {};
  const [from, to] = window;
  const onKeyDown = (event) => {
    if (event.key === 'Enter') select(match(page, event.shiftKey ? -1 : 1));
    else if (event.key === 'Escape') event.currentTarget.blur();
    else return;
    event.preventDefault();
  };
  const button = (name, text, to2) => html`<button type="button" class="icon-button" aria-label=${text} title=${text} onClick=${() => move(to2)}>${icon(name)}</button>`;
  const way = (to - from) / 3;
  return html`<div class="diagram-bar history-bar">
    <div class="buttons" role="group" aria-label="Time">
      ${button('previous', 'Earlier (left)', [from - way, to - way])}${button('next', 'Later (right)', [from + way, to + way])}
      ${button('plus', 'Zoom in (+)', zoomed(window, 0.6))}${button('minus', 'Zoom out (-)', zoomed(window, 1.6))}
      <button type="button" class="text-button" onClick=${() => move(history.whole)}>all</button>
      ${history.core.length > 0 && html`<button type="button" class="text-button to-violation" title="To the core: the operations that contradict each other (v)" onClick=${() => toCore(page)}>${icon('flag')} Core</button>`}
      ${history.finding && html`<button type="button" class="text-button to-violation" title="To the answers that break the guarantee (v)" onClick=${() => toViolation(page)}>${icon('flag')} Violation</button>`}
    </div>
    <span class="quiet window">${moment(Math.max(from, history.begin), unit, to - from, to)} to ${moment(to, unit, to - from, to)}</span>
    <label class="search">${icon('search')}<span class="sr">Search over operations</span><input ref=${search} type="search" placeholder="Search operations" value=${query} onInput=${(event) => setWanted(event.target.value)} onKeyDown=${onKeyDown} /></label>
    ${query && html`<span class="quiet matches" role="status">${matches(page)}</span>`}
  </div>`;
}

function matches({ history, query, found, selected, searchStatus }) {
  const time = timeIn(history, query);
  if (time !== null) return time > history.last ? 'after the end' : 'Enter: go to this time';
  if (searchStatus !== 'done') return searchStatus === 'failed' ? 'the search failed' : 'searching…';
  const at = selected ? firstIn(found, (place) => place >= selected.place) : -1;
  return `${selected && found[at] === selected.place ? `${count(at + 1)} of ` : ''}${plural(found.length, 'match', 'matches')}${history.isPartial ? ' in this part' : ''}`;
}

// Says which processes have a row in the chart, if some are missing.
function RowsBar({ page, view }) {
  const { history, isAll, showAll } = page;
  const all = history.lives.length;
  const many = useMemo(() => shownOf(history, view, true).length, [view.window, view.key, view.selected]);
  if (isAll && !history.isCrowded && many === all) return null;
  const why = 'The other processes call nothing in the visible time, or still wait for the answer to an earlier call.';
  const doing = view.key === null ? 'are active' : view.key === NO_KEY ? 'use no key' : html`use the key ${label(view.key, 60)}`;
  return html`<div class="rows-bar">
    ${isAll ? html`<span title=${why}>${count(many)} of ${plural(all, 'process', 'processes')} ${doing} in the visible time</span>`
      : html`<span>only the ${plural(history.ofCore.size, 'process', 'processes')} of the ${history.isFolded ? 'reason' : 'core'}</span>`}
    ${isAll ? history.isCrowded && html`<button type="button" class="link-button" onClick=${() => showAll(false)}>show only the processes of the ${history.isFolded ? 'reason' : 'core'}</button>`
      : html`<button type="button" class="link-button" onClick=${() => showAll(true)}>show all processes (${count(many)} at this time)</button>`}
  </div>`;
}

// Shows how many operations begin at each time of the recording, and which part of it is visible.
function Overview({ history, window, move }) {
  const [begin, end] = history.whole;
  const d = useMemo(() => density(history), [history]);
  const share = (time) => Math.max(0, Math.min(1000, ((time - begin) / (end - begin)) * 1000));
  const length = window[1] - window[0];
  const middle = (window[0] + window[1]) / 2;
  return html`<div class="overview">
    <svg viewBox="0 0 1000 30" preserveAspectRatio="none" aria-hidden="true" focusable="false">
      ${(history.data.faults ?? []).slice(0, 200).map((fault, index) => html`<rect key=${index} class="fault" x=${share(fault.from)} y="0" width=${Math.max(1, share(fault.to ?? fault.from) - share(fault.from))} height="30" />`)}
      <path class="density" d=${d} />
      ${history.markedTimes.length > 0 && html`<path class="core-mark" d=${history.markedTimes.map((time) => `M${share(time)} 0v30`).join('')} />`}
      <rect class="seen" x=${share(window[0])} y="0.5" width=${Math.max(2, share(window[1]) - share(window[0]))} height="29" />
    </svg>
    <input type="range" min="0" max="1000" step="1" value=${Math.round(share(middle))} aria-label="Time" aria-valuetext=${`${moment(window[0], history.data.clock?.unit, length)} to ${moment(window[1], history.data.clock?.unit, length)}`}
      onInput=${(event) => { const to = begin + (Number(event.target.value) / 1000) * (end - begin); move([to - length / 2, to + length / 2]); }} />
  </div>`;
}

function density(history) {
  const buckets = new Float64Array(200);
  const [begin, end] = history.whole;
  for (const call of history.call) buckets[Math.min(199, Math.floor(((call - begin) / (end - begin)) * 200))] += 1;
  const most = Math.max(1, ...buckets);
  return `M0 30${[...buckets].map((many, index) => `V${(30 - (many / most) * 28).toFixed(1)}H${(index + 1) * 5}`).join('')}V30z`;
}
