// Two traces side by side: matching steps are in one row, and the first difference is marked.

import { html, classes, useMemo } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { label, sentence } from '../common/text.js';
import { cardFields } from './data.js';

// Largest product of the lengths of two traces for which their longest common subsequence is computed. For
// longer traces, a faster method is used, which may find fewer common steps.
const MOST_PAIRS = 4_000_000;
const MOST_DIFFERENCES = 6;
// Largest number of rows for which the page lists how the states of the two traces differ. For longer traces,
// the page shows only the events.
const MOST_COMPARED = 2000;

/** Shows the steps of both traces side by side. Below each pair of steps, lists how the states after them
 * differ, if the previous states did not differ in the same way. */
export function TraceComparison({ left, right, names, at, go }) {
  const pairs = useMemo(() => pairsOf(left, right), [left, right]);
  const parting = firstDifferenceOf(left, right, pairs);
  const news = useMemo(() => newDifferencesOf(left, right, pairs), [left, right, pairs]);
  // A trace without the bug explains its end in the row of the first step that it lacks.
  const endsAt = (trace, side) => (trace.ending ? pairs.findLastIndex((pair) => pair[side] !== null) + 1 : -1);
  const ends = [left, right].map(endsAt);
  const cell = (trace, row, isEnd) => (row === null ? html`<span class="quiet">–</span>${isEnd && html`<span class="ending">${label(trace.ending, 600)}</span>`}` : html`<span class="number">${trace.number(row)}</span><span>${label(trace.label(row), 240)}</span>`);
  return html`<div class="beside" tabindex="0" role="region" aria-label="Two traces side by side">
    <div class="beside-head"><b>${names[0]}</b><b>${names[1]}</b></div>
    <ol>${pairs.map(([one, other], index) => html`<li key=${index} class=${classes('pair', parting.has(index) && 'parting', one === at && 'now')} onClick=${() => one !== null && go(one)}>
      ${parting.has(index) && html`<p class="parts">${icon('branch')} ${parting.get(index)}</p>`}
      <div class=${classes('of-one', one === null && 'missing')}>${cell(left, one, ends[0] === index)}</div><div class=${classes('of-one', other === null && 'missing')}>${cell(right, other, ends[1] === index)}</div>
      ${news[index] && html`<p class="differences">${label(news[index], 400)}</p>`}</li>`)}</ol>
    <div class="beside-end">${[left, right].map((trace, side) => html`<p key=${side}>${sentence(trace.sentence)}</p>`)}</div>
    ${parting.size === 0 && html`<p class="quiet">The traces are equal.</p>`}
  </div>`;
}

/** Returns the row of the trace `to` that corresponds to `row` of the trace `from`. The violation corresponds
 * to the violation. Any other row corresponds to the row with the same event or, if there is none, to the
 * last event before it that both traces have. */
export function counterpart(from, to, row) {
  if (from === to) return row;
  if (row === from.violation && to.violation !== null) return to.violation;
  const before = pairsOf(from, to).filter(([one, other]) => one !== null && other !== null && one <= row);
  return before[before.length - 1][1];
}

// Finds the rows at which the traces begin to differ, with a text for each. There can be two such rows: the
// first in which the same event leads to different states, and a later one with an event that only one trace
// has.
function firstDifferenceOf(left, right, pairs) {
  const event = pairs.findIndex(([one, other]) => one === null || other === null);
  const state = pairs.findIndex(([one, other]) => one !== null && other !== null && !areAlike(left, right, one, other));
  if (state >= 0 && (event < 0 || state < event)) {
    return new Map([[state, 'The traces differ from here on: the same event leads to different states.'], ...(event < 0 ? [] : [[event, 'From here on, the events differ, too.']])]);
  }
  return new Map(event < 0 ? [] : [[event, 'The traces differ from here on: the events are not the same.']]);
}

function areAlike(left, right, one, other) {
  const fingerprint = (trace, row) => (row === 0 ? trace.data.fingerprint : trace.steps[row - 1].fingerprint);
  return fingerprint(left, one) === fingerprint(right, other);
}

// For each pair of steps, lists how the states after them differ. Differences that the previous pair had
// already are left out.
function newDifferencesOf(left, right, pairs) {
  let known = new Set();
  return pairs.map(([one, other]) => {
    if (one === null || other === null || pairs.length > MOST_COMPARED) return '';
    const all = areAlike(left, right, one, other) ? [] : differences(left, right, one, other);
    const fresh = all.filter((text) => !known.has(text));
    known = new Set(all);
    const more = fresh.length - MOST_DIFFERENCES;
    const texts = [...fresh.slice(0, MOST_DIFFERENCES), ...(more > 0 ? [`and ${more} more`] : [])];
    return texts.join(' · ');
  });
}

// Lists the differences between the actors of two states, in the words of the cards that show the actors.
function differences(left, right, one, other) {
  const [mine, theirs] = [left.state(one), right.state(other)];
  const found = mine.actors.flatMap((actor, lane) => {
    const rival = theirs.actors[lane];
    if (actor.crashed !== rival.crashed) return [`${actor.name} ${actor.crashed ? 'is down' : 'runs'} / ${rival.crashed ? 'is down' : 'runs'}`];
    const known = new Map(cardFields(rival));
    const fields = cardFields(actor).filter(([name, text]) => known.get(name) !== text).map(([name, text]) => `${actor.name}: ${name} ${text} / ${known.get(name) ?? 'none'}`);
    const [saved, old] = [savedFields(actor), savedFields(rival)];
    const names = [...new Set([...saved.keys(), ...old.keys()])].filter((name) => saved.get(name) !== old.get(name));
    return [...fields, ...names.map((name) => `${actor.name} has saved ${[name, saved.get(name) ?? 'nothing'].filter(Boolean).join(' ')} / ${old.get(name) ?? 'nothing'}`)];
  });
  return found.length ? found : ['the servers show no difference, but other data does, such as the messages in flight'];
}

// Returns the data that an actor has on its disk, as a map from names of fields to their values. Data without
// fields gets an empty name.
function savedFields({ storage }) {
  if (storage === null || storage === undefined) return new Map();
  const isObject = typeof storage === 'object' && !Array.isArray(storage);
  return new Map((isObject ? Object.entries(storage) : [['', storage]]).map(([name, value]) => [name, JSON.stringify(value)]));
}

// Pairs the rows that show the same event in both traces. Each other row is paired with null.
function pairsOf(left, right) {
  const keys = (trace) => trace.steps.map(({ action }) => JSON.stringify([action.kind, action.actor, action.from, action.message, action.detail, action.peers]));
  const [ours, theirs] = [keys(left), keys(right)];
  const pairs = [[0, 0]];
  let [one, other] = [0, 0];
  for (const [next, match] of commonSteps(ours, theirs)) {
    while (one < next) { one += 1; pairs.push([one, null]); }
    while (other < match) { other += 1; pairs.push([null, other]); }
    one += 1;
    other += 1;
    pairs.push([one, other]);
  }
  while (one < ours.length) { one += 1; pairs.push([one, null]); }
  while (other < theirs.length) { other += 1; pairs.push([null, other]); }
  return pairs;
}

// Finds the longest common subsequence of the steps, as pairs of indices.
function commonSteps(ours, theirs) {
  const common = [];
  if (ours.length * theirs.length > MOST_PAIRS) {
    let from = 0;
    ours.forEach((key, place) => {
      const match = theirs.indexOf(key, from);
      if (match < 0) return;
      common.push([place, match]);
      from = match + 1;
    });
    return common;
  }
  const width = theirs.length + 1;
  const longest = new Uint16Array((ours.length + 1) * width);
  for (let one = ours.length - 1; one >= 0; one -= 1) {
    for (let other = theirs.length - 1; other >= 0; other -= 1) {
      longest[one * width + other] = ours[one] === theirs[other] ? longest[(one + 1) * width + other + 1] + 1
        : Math.max(longest[(one + 1) * width + other], longest[one * width + other + 1]);
    }
  }
  let [one, other] = [0, 0];
  while (one < ours.length && other < theirs.length) {
    if (ours[one] === theirs[other]) {
      common.push([one, other]);
      one += 1;
      other += 1;
    } else if (longest[(one + 1) * width + other] >= longest[one * width + other + 1]) one += 1;
    else other += 1;
  }
  return common;
}
