// The invariants in the current state of a game, and the search for a violation after it.

import { html, classes, useRef, useState } from '../common/preact-helpers.js';
import { post } from '../common/api.js';
import { icon } from '../common/icons.js';
import { count, label, plural, sentence } from '../common/text.js';
import { verdictClass, verdictIcon } from '../trace/slider.js';
import { linkOfGame } from './game.js';

/** Shows the verdicts. A search calls `pause`, because its result is about one state. */
export function InvariantsPanel({ player, pause }) {
  const { game } = player;
  const { trace, at, invariants } = game;
  const [search, setSearch] = useState(null);
  const seed = useRef(0);
  const violated = invariants.filter((one) => trace.verdict(one, at) === 'violated').length;
  const isSearching = search !== null && !search.found && !search.error;
  const begin = async () => {
    pause();
    setSearch({ game });
    seed.current += 1;
    try {
      setSearch({ game, found: await post('/play/search', { ...game.moment, seed: seed.current }) });
    } catch (error) {
      setSearch({ game, error });
    }
  };
  const follow = async () => {
    pause();
    const { from_beginning: other, steps } = search.found;
    if (other) location.hash = await linkOfGame(trace.data.protocol, other, trace.data.bug);
    else player.act(() => search.game.after(steps));
    setSearch(null);
  };
  return html`<section class=${classes('panel invariants', trace.violation !== null && 'violation')} aria-labelledby="invariants-title">
    <div class="panel-head"><h2 id="invariants-title">Invariants</h2><span class="quiet">${violated ? `${violated} violated` : `all ${invariants.length} hold`} now</span>
      <button type="button" class="text-button" name="search" disabled=${isSearching} onClick=${begin}>${icon('search')} Search from here</button></div>
    ${trace.violation !== null && html`<p class="breaks" role="alert">${sentence(trace.judgement)} ${trace.witness && label(trace.sentence, 600)}</p>`}
    <div class="findings" role="status">
      ${isSearching && html`<p class="quiet">Searching for a few seconds…</p>`}
      ${search?.error && html`<p class="breaks">The search failed: ${search.error.message}</p>`}
      ${search?.found && (search.found.violated || search.game === game) && html`<${SearchFindings} found=${search.found} from=${search.game.at} follow=${follow} />`}
    </div>
    <ul class="verdicts">${invariants.map((one) => {
      const verdict = trace.verdict(one, at);
      return html`<li key=${one.name} class=${verdictClass(verdict)} title=${one.statement}>${verdictIcon(verdict)} ${one.name}<span class="sr"> ${verdict}</span></li>`;
    })}</ul>
  </section>`;
}

function SearchFindings({ found, from, follow }) {
  if (found.violated) {
    const steps = found.from_beginning?.path ?? found.steps;
    const place = found.from_beginning ? 'the beginning of a new game' : `step ${from}`;
    return html`${found.from_beginning && html`<p>The search has found no violation from here.</p>`}
      <p class="breaks"><strong>${found.violated}</strong> can be violated ${plural(steps.length, 'step')} after ${place}:</p>
      <ol start=${found.from_beginning ? 1 : from + 1}>${steps.map((step) => html`<li>${label(step.label)}</li>`)}</ol>
      <button type="button" class="text-button primary" name="follow" onClick=${follow}>Take these steps</button>`;
  }
  return html`<p><strong>No violation within ${plural(found.depth, 'step')}.</strong> The search has checked ${plural(found.invariants, 'invariant')} in all ${count(found.states)} states up to there.</p>
    <p>That covers every order of deliveries, timeouts, commands, crashes and restarts that a game has room for, whichever links are cut.</p>
    <p class="quiet">Beyond that, nothing is proven: ${plural(found.runs, 'random run')} of up to ${found.run_steps} steps found none. Another search tries other runs.</p>`;
}
