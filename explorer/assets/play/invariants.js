// The invariants in the current state of a game, and the search for a violation after it.

import { html, classes, ignoreDoubleClick, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { useLongRequest } from '../common/long-request.js';
import { count, label, plural, sentence } from '../common/text.js';
import { verdictClass, verdictIcon } from '../trace/slider.js';
import { codeOfGame } from './address.js';

/** Shows the verdicts. A search calls `pause`, because its result is about one state. */
export function InvariantsPanel({ player, pause, openGame }) {
  const { game } = player;
  const { trace, at, invariants } = game;
  const search = useLongRequest('/play/search');
  // The moment from which the latest search began, and its seed.
  const [origin, setOrigin] = useState({ game: null, seed: 0 });
  const violated = invariants.filter((one) => trace.verdict(one, at) === 'violated').length;
  const begin = () => {
    ignoreDoubleClick();
    pause();
    setOrigin({ game, seed: origin.seed + 1 });
    search.send({ ...game.moment, seed: origin.seed + 1 });
  };
  const follow = async () => {
    pause();
    search.forget();
    const { from_beginning: other, steps } = search.answer;
    if (other) openGame(trace.data.protocol, { bug: trace.data.bug, game: await codeOfGame(other) });
    else player.act(() => origin.game.after(steps));
  };
  return html`<section class=${classes('panel invariants', trace.violation !== null && 'violation')} aria-labelledby="invariants-title">
    <div class="panel-head"><h2 id="invariants-title">Invariants</h2><span class="quiet">${violated ? `${violated} violated` : `all ${invariants.length} hold`} now</span>
      ${search.isBusy ? html`<button type="button" class="text-button" name="stop" onClick=${search.stop}>${icon('stop')} Stop</button>`
        : html`<button type="button" class="text-button" name="search" onClick=${begin}>${icon('search')} Search from here</button>`}</div>
    ${trace.violation !== null && html`<p class="breaks" role="alert">${sentence(trace.judgement)} ${trace.witness && label(trace.sentence, 600)}</p>`}
    <div class="findings" role="status">
      ${search.isBusy && html`<p class="quiet">${search.isStopped ? 'Stopping…' : 'Searching for a few seconds…'}</p>`}
      ${search.error && html`<p class="breaks">The search failed: ${search.error.message}</p>`}
      ${search.answer && (search.answer.violated || origin.game === game) && html`<${SearchFindings} found=${search.answer} isStopped=${search.isStopped} from=${origin.game.at} follow=${follow} />`}
    </div>
    <ul class="verdicts">${invariants.map((one) => {
      const verdict = trace.verdict(one, at);
      return html`<li key=${one.name} class=${verdictClass(verdict)} title=${one.statement}>${verdictIcon(verdict)} ${one.name}<span class="sr"> ${verdict}</span></li>`;
    })}</ul>
  </section>`;
}

function SearchFindings({ found, isStopped, from, follow }) {
  if (found.violated) {
    const steps = found.from_beginning?.path ?? found.steps;
    const place = found.from_beginning ? 'the beginning of a new game' : `step ${from}`;
    return html`${found.from_beginning && html`<p>The search has found no violation from here.</p>`}
      <p class="breaks"><strong>${found.violated}</strong> can be violated ${plural(steps.length, 'step')} after ${place}:</p>
      <ol start=${found.from_beginning ? 1 : from + 1}>${steps.map((step) => html`<li>${label(step.label)}</li>`)}</ol>
      <button type="button" class="text-button primary" name="follow" onClick=${follow}>Take these steps</button>`;
  }
  return html`${isStopped && html`<p>The search was stopped.</p>`}
    <p><strong>No violation within ${plural(found.depth, 'step')}.</strong> The search has checked ${plural(found.invariants, 'invariant')} in all ${count(found.states)} states up to there.</p>
    <p>That covers every order of deliveries, timeouts, commands, crashes and restarts that a game has room for, whichever links are cut.</p>
    <p class="quiet">Beyond that, nothing is proven: ${plural(found.runs, 'random run')} of up to ${found.run_steps} steps found none. Another search tries other runs.</p>`;
}
