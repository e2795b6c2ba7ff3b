// The page of a state graph: its levels, which can be folded, and the path and the possible events of the
// selected state.

import { html, classes, useEffect, useKeys, useMemo, useRef, useSize, useState } from '../common/preact-helpers.js';
import { post } from '../common/api.js';
import { HelpDialog, TopBar, toggleTheme } from '../common/dialogs.js';
import { StateGraph } from './data.js';
import { icon } from '../common/icons.js';
import { encode, setQuery } from '../common/links.js';
import { count, label, plural } from '../common/text.js';
import { cardFields } from '../trace/data.js';

const MOST_EVENTS_LISTED = 40;

/** The page of a state graph. `data` is the graph from the server, and `start` is the index of the state to
 * select first. */
export function GraphPage({ data, start, place }) {
  const [graph] = useState(() => new StateGraph(data));
  const [folded, setFolded] = useState(graph.large);
  const [selected, setSelected] = useState(() => (data.states[start] ? start : Math.max(0, data.states.findIndex((state) => state.violates.length > 0))));
  const [help, setHelp] = useState(false);
  const select = (state) => {
    setSelected(state);
    setQuery({ at: state });
    const { level } = graph.states[state];
    if (folded.has(level)) setFolded(new Set([...folded].filter((one) => one !== level)));
  };
  useKeys((key) => {
    if (key === '?') setHelp(true);
    else if (key === 't') toggleTheme();
    else return false;
    return true;
  });
  const bad = graph.states.filter((state) => state.violates.length > 0).length;
  return html`<${TopBar} place=${place} hasServer=${true} help=${() => setHelp(true)} />
    <main class="graph-page">
      <section class=${classes('verdict', bad > 0 && 'bad')}><h1>${plural(graph.states.length, 'state')} in ${plural(graph.levels.length, 'level')}${!data.complete && ', and more that are not drawn'}.</h1>
        <p class="statement">${bad > 0 ? `${plural(bad, 'state')} with a broken property ${bad === 1 ? 'is drawn as a square' : 'are drawn as squares'}. ` : data.complete ? 'No safety property is broken in any of them. ' : ''}The number of a level is the number of events that lead to its states. ${!data.complete && 'Only the first levels are drawn. With smaller bounds (fewer servers, terms or faults), the graph is complete.'}</p></section>
      <div class="split graph-split">
        <${Levels} graph=${graph} folded=${folded} setFolded=${setFolded} selected=${selected} select=${select} />
        <div class="inspector" tabindex="0" role="region" aria-label="The selected state"><${StateOfGraph} graph=${graph} selected=${selected} select=${select} /></div>
      </div>
    </main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

function Levels({ graph, folded, setFolded, selected, select }) {
  const scroller = useRef(null);
  const { width } = useSize(scroller);
  const room = Math.max(60, width - 16);
  const { levels, points, height } = useMemo(() => graph.layout(room, folded), [graph, room, folded]);
  const edges = useMemo(() => treeEdges(graph, points), [graph, points]);
  const toggle = (level) => setFolded(folded.has(level) ? new Set([...folded].filter((one) => one !== level)) : new Set([...folded, level]));
  useEffect(() => {
    if (width > 0) scroller.current.scrollTop = Math.max(0, points[selected][1] - scroller.current.clientHeight / 2);
  }, [selected, width > 0]);
  const way = graph.way(selected);
  const d = way.map((state, index) => `${index ? 'L' : 'M'}${points[state].join(' ')}`).join('');
  const out = graph.leaving[selected].map(([to]) => `M${points[selected].join(' ')}L${points[to].join(' ')}`).join('');
  const { level, violates } = graph.states[selected];
  return html`<div class="state-graph" ref=${scroller} tabindex="0" role="listbox" aria-label="States by level. Left and right: other states of the level; up: the previous state; down: a next state; Enter: fold the level" aria-activedescendant="state-now" onKeyDown=${(event) => graphKey(event, graph, selected, select, toggle)}>
    <div class="sr" id="state-now" role="option" aria-selected="true">state ${selected}, level ${level}${violates.length > 0 ? `, breaks ${violates.join(', ')}` : ''}</div>
    ${width > 0 && html`<svg width=${room} height=${height} aria-hidden="true" focusable="false">
      <path class="edge" d=${edges} /><path class="edge out" d=${out} /><path class="edge way" d=${d} />
      ${levels.map((one, index) => (folded.has(index)
        ? html`<rect key=${index} class="level" x="4" y=${one.top} width=${room - 8} height=${one.height} rx="4" onClick=${() => toggle(index)} />`
        : html`<${Nodes} key=${index} graph=${graph} places=${one.places} points=${points} select=${select} />`))}
      ${points[selected] && html`<circle class="chosen" cx=${points[selected][0]} cy=${points[selected][1]} r="8" />`}
    </svg>
    ${levels.map((one, index) => html`<span key=${index} class="level-name" aria-hidden="true" style=${{ top: `${one.top - 20}px` }} onClick=${() => toggle(index)}>${icon(folded.has(index) ? 'down' : 'up')}level ${index}: ${plural(one.places.length, 'state')}</span>`)}`}
  </div>`;
}

// All states of a level are one SVG element, because thousands of elements would be slow. A click
// selects the nearest state.
function Nodes({ graph, places, points, select }) {
  const d = (isBad) => places.filter((place) => (graph.states[place].violates.length > 0) === isBad).map((place) => {
    const [x, y] = points[place];
    return isBad ? `M${x - 5} ${y - 5}h10v10h-10z` : `M${x - 4} ${y}a4 4 0 1 0 8 0a4 4 0 1 0 -8 0z`;
  }).join('');
  const onClick = (event) => {
    const box = event.currentTarget.ownerSVGElement.getBoundingClientRect();
    const distance = (place) => Math.hypot(points[place][0] - event.clientX + box.left, points[place][1] - event.clientY + box.top);
    select(places.reduce((best, place) => (distance(place) < distance(best) ? place : best)));
  };
  return html`<g class="states" onClick=${onClick}><path d=${d(false)} /><path class="bad" d=${d(true)} /></g>`;
}

function treeEdges(graph, points) {
  return graph.states.map(({ parent }, place) => (parent === null ? '' : `M${points[parent].join(' ')}L${points[place].join(' ')}`)).join('');
}

function graphKey(event, graph, selected, select, toggle) {
  const { level, parent } = graph.states[selected];
  if (event.key === 'Enter') toggle(level);
  const places = graph.levels[level];
  const at = places.indexOf(selected);
  const to = {
    ArrowLeft: places[at - 1], ArrowRight: places[at + 1], ArrowUp: parent ?? undefined, ArrowDown: graph.children[selected][0] ?? graph.leaving[selected][0]?.[0],
    Home: 0, End: graph.states.length - 1,
  };
  if (!(event.key in to)) return;
  event.preventDefault();
  if (to[event.key] !== undefined) select(to[event.key]);
}

// Shows the selected state. The graph contains no contents of states, so they are loaded from the
// server.
function StateOfGraph({ graph, selected, select }) {
  const [known, setKnown] = useState({ state: null });
  const [link, setLink] = useState(null);
  useEffect(() => {
    let isLatest = true;
    const path = graph.path(selected);
    encode(path).then((code) => { if (isLatest) setLink(`#/path/${code}?at=${graph.data.prefix_steps + graph.states[selected].level}`); });
    post('/explore', path).then(({ state }) => { if (isLatest) setKnown({ selected, state }); }, (error) => { if (isLatest) setKnown({ selected, error }); });
    return () => { isLatest = false; };
  }, [selected]);
  const { level, violates, action } = graph.states[selected];
  const leaving = graph.leaving[selected];
  return html`<section class=${classes('panel', violates.length > 0 && 'violation')} aria-labelledby="state-title">
      <div class="panel-head"><h2 id="state-title">State ${count(selected)}</h2><span class="quiet">level ${level}</span></div>
      ${action && html`<p class="step-label">${label(action.label, 600)}</p>`}
      ${violates.map((name) => html`<p class="breaks" key=${name}>${icon('flag')} breaks <strong>${label(name, 120)}</strong></p>`)}
      ${link && level > 0 && html`<p><a class="text-button" href=${link}>${icon('branch')} open the path: ${plural(level, 'step')}</a></p>`}
    </section>
    ${known.selected === selected && known.error && html`<p class="panel problem" role="alert">The actors of this state cannot be shown: ${label(known.error.message)}</p>`}
    ${known.selected === selected && known.state && html`<section class="panel" aria-labelledby="actors-title"><div class="panel-head"><h2 id="actors-title">Actors</h2></div><div class="cards">${known.state.actors.map((actor) => html`<article class=${classes('card', actor.crashed && 'crashed')} key=${actor.name}><h3>${label(actor.name, 60)}</h3>
      ${actor.crashed ? html`<span class="badge bad">${icon('cross')} crashed</span>` : html`<dl>${cardFields(actor).map(([name, text]) => html`<div key=${name}><dt>${label(name, 60)}</dt><dd>${label(text, 300)}</dd></div>`)}</dl>`}</article>`)}</div></section>`}
    <section class="panel" aria-labelledby="leaving-title"><div class="panel-head"><h2 id="leaving-title">Leads to</h2><span class="quiet">${plural(leaving.length, 'event')}</span></div>
      <ul class="next">${leaving.slice(0, MOST_EVENTS_LISTED).map(([to, event], index) => html`<li key=${index}><button type="button" class="plain" onClick=${() => select(to)}>${icon('next')}<span class="event">${label(event, 400)}</span><span class="quiet">state ${count(to)}</span></button></li>`)}</ul>
      ${leaving.length === 0 && html`<p class="quiet">No event is possible in this state, or the states after it are not drawn.</p>`}</section>`;
}
