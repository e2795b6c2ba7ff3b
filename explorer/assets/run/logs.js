// The merged logs of a run, with its faults and other events between their lines.

import { html, classes, useLayoutEffect, useMemo, useRef, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { count, plural } from '../common/text.js';
import { firstIn } from '../history/data.js';

// Entries on each side of the selected one that are in the document, and that a button adds. More would slow each step.
const ENTRIES_AT_ONCE = 150;

/** Returns the entries that contain the text `find`, apart from the lines of the `hidden` logs. */
export function filteredEntries(run, { find, hidden }) {
  const wanted = find.toLowerCase();
  return run.entries.filter(({ log, text }) => !hidden.includes(run.data.logs[log]?.[0]) && text.toLowerCase().includes(wanted));
}

/** Returns the index of a moment among some entries, or else that of the last one before it, which may be -1. */
export function entryAt(entries, moment) {
  const own = entries.indexOf(moment);
  return own >= 0 ? own : firstIn(entries, ({ at }) => at > moment.at) - 1;
}

/** Lists the `entries` around a moment. `change` is called with a part of the `filter`, and `select` with an entry. */
export function RunLogs({ run, entries, moment, filter, change, select }) {
  const written = useMemo(() => [...new Set(run.lines.map(({ log }) => log))].sort((one, other) => one - other), [run]);
  const toggle = (file) => change({ hidden: filter.hidden.includes(file) ? filter.hidden.filter((one) => one !== file) : [...filter.hidden, file] });
  const [before, after] = run.data.omitted_lines;
  const lines = entries.filter(({ log }) => log !== undefined).length;
  return html`<section class="panel run-logs" aria-label="Logs">
    <div class="run-filter">
      <label class="search">${icon('search')}<input type="search" placeholder="search the logs" aria-label="Search the logs" value=${filter.find} onInput=${(event) => change({ find: event.target.value })} /></label>
      ${written.map((log) => run.data.logs[log][0]).map((file) => html`<label class="check" key=${file}><input type="checkbox" checked=${!filter.hidden.includes(file)} onChange=${() => toggle(file)} />${file}</label>`)}
      <span class="quiet" role="status">${lines < run.lines.length && `${count(lines)} of `}${plural(run.lines.length, 'line')}</span>
    </div>
    ${before + after > 0 && html`<p class="quiet run-omitted">${icon('warning')} This page lacks ${plural(before, 'earlier line')} and ${plural(after, 'later line')}. The recording has all.</p>`}
    <${RunEntries} run=${run} entries=${entries} moment=${moment} select=${select} />
  </section>`;
}

function RunEntries({ run, entries, moment, select }) {
  const list = useRef(null);
  const current = entryAt(entries, moment);
  const around = [Math.max(0, current - ENTRIES_AT_ONCE), current + ENTRIES_AT_ONCE];
  const [asked, setAsked] = useState(null);
  const isKept = asked?.entries === entries && (asked.moment === moment || (asked.from <= current && current < asked.to));
  const [from, to] = isKept ? [asked.from, asked.to] : around;
  const keep = (earlier, later) => setAsked({ entries, moment, from: Math.max(0, from - earlier), to: to + later });
  useLayoutEffect(() => revealEntry(list.current), [entries, moment]);
  const take = (entry) => {
    // A click that has marked some text is no choice of a moment.
    if (!getSelection().isCollapsed) return;
    keep(0, 0);
    select(entry);
  };
  const more = (name, left, add) => left > 0 && html`<li key=${name}><button type="button" class="link-button" onClick=${add}>show ${name} lines (${count(left)})</button></li>`;
  return html`<ol class="run-entries" ref=${list} tabindex="0" aria-label="Lines of all logs, in their order">
    ${more('earlier', from, () => keep(ENTRIES_AT_ONCE, 0))}
    ${entries.slice(from, to).map((entry, index) => html`<li key=${from + index} onClick=${() => take(entry)} aria-current=${from + index === current ? 'true' : undefined}
      class=${classes(entry.kind && `is-${entry.kind}`, entry.is_cited && 'is-cited', from + index > current && 'is-later')}>
      <span class="run-time">${(entry.at / 1e9).toFixed(3)}</span><span class=${classes('run-source', sourceColour(run, entry))} title=${entry.until}>${sourceName(run, entry)}</span><bdi>${entry.text}</bdi></li>`)}
    ${more('later', entries.length - to, () => keep(0, ENTRIES_AT_ONCE))}
    ${entries.length === 0 && html`<li class="quiet">No line matches.</li>`}
  </ol>`;
}

function sourceName(run, { log, letter, kind }) {
  return run.data.logs[log]?.[0].replace(/[/.]log$/, '') ?? letter ?? kind;
}

function sourceColour(run, { log }) {
  return log !== undefined && `run-colour-${(run.data.logs[log][1] ?? -1) % 7 + 1}`;
}

// Scrolls the list, and not the page, unless the current entry can be seen.
function revealEntry(list) {
  const entry = list.querySelector('[aria-current]');
  const top = entry?.offsetTop ?? 0;
  const isSeen = top >= list.scrollTop && top + (entry?.offsetHeight ?? 0) <= list.scrollTop + list.clientHeight;
  if (!isSeen) list.scrollTop = top - list.clientHeight * 0.6;
}
