// Logs as numbered columns of a table, so that equal indices stand above each other, and a gap is an empty cell.

import { html, classes, useLayoutEffect, useRef } from '../common/preact-helpers.js';
import { label } from '../common/text.js';
import { placedEntries } from './lost-entries.js';

const MOST_COLUMNS = 60;

/** Returns the colour for a term. There are eight colours, which repeat for higher terms, so the number of the
 * term stands beside the colour. */
export function tint(number) {
  return `tint-${((Number(number) % 8) + 8) % 8}`;
}

/** Returns the indices of the columns for some logs. Unless they `mayBeCompacted`, a missing first entry is a gap. */
export function logPlaces(logs, mayBeCompacted) {
  const places = logs.flatMap((log) => placedEntries(log).map(({ place }) => place));
  const last = places.reduce((most, place) => Math.max(most, place), 1);
  const lowest = places.reduce((least, place) => Math.min(least, place), mayBeCompacted ? last : 1);
  const first = Math.max(lowest, last - MOST_COLUMNS + 1);
  return Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
}

/** Returns the heads of these columns. */
export function logHeads(places) {
  return places.map((place) => html`<th scope="col" class="place-cell" key=${place}><span class="sr">index </span>${place}</th>`);
}

/** Returns the cells of a log, in which the differences from the `old` one are marked. An entry that is removed or
 * replaced stays at its index, struck out. `describe` returns the `text` of an entry, and the `number` below it. */
export function logCells(places, log, old, describe) {
  const byPlace = (one) => new Map(placedEntries(one).map((entry) => [entry.place, { ...entry, ...describe(entry) }]));
  const [now, earlier] = [byPlace(log), byPlace(old ?? { entries: [] })];
  return places.map((place) => {
    const [entry, was] = [now.get(place), earlier.get(place)];
    const isNew = Boolean(old) && (was?.text !== entry?.text || was?.number !== entry?.number);
    // An entry whose term is no longer known is still the same.
    const isGone = was && (!entry || (entry.number !== '' && was.number !== '' && entry.number !== was.number));
    return html`<td key=${place} class="place-cell" data-place=${place}>
      ${isGone && html`<span class="entry gone" title="removed from the log">${entryWords(was)}</span>`}
      ${entry && html`<span class=${classes('entry', tint(entry.term ?? entry.epoch ?? 0), entry.committed && 'committed', isNew && 'new')} title=${entry.text}>${entryWords(entry)}</span>`}</td>`;
  });
}

function entryWords({ text, number }) {
  return html`<b>${label(text, 24)}</b><i>${number}</i>`;
}

/** Scrolls a wide table to its last changed entry, whenever the `state` that it shows is another. */
export function LogScroller({ name, state, children }) {
  const scroller = useRef(null);
  useLayoutEffect(() => {
    const changed = [...scroller.current.querySelectorAll('.entry.new')].at(-1)?.getBoundingClientRect();
    const beyond = changed ? changed.right + 8 - scroller.current.getBoundingClientRect().right : 0;
    if (beyond > 0) scroller.current.scrollLeft += beyond;
  }, [state]);
  return html`<div class="scroll-x" ref=${scroller} tabindex="0" role="group" aria-label=${name}>${children}</div>`;
}
