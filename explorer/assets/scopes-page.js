// The page that compares scopes of a protocol, as the command `compare` does. Each answer with a path links to it.

import { html, classes, useEffect, useKeys, useState } from './common/preact-helpers.js';
import { HelpDialog, Notice, TopBar } from './common/dialogs.js';
import { Runs } from './home/checks-data.js';
import { icon } from './common/icons.js';
import { pageKeys } from './measure-page.js';
import { scopeOptions } from './common/scope-options.js';
import { count, label, plural } from './common/text.js';

// Time limit for each scope, in seconds. The command `compare` has the same default.
const SECONDS_FOR_A_SCOPE = 60;
const MOST_SCOPES = 6;

/** The page. `wanted` has the protocol and the scopes that the URL names. */
export function ScopesPage({ models, wanted }) {
  const protocol = models.protocols.find((one) => one.name === wanted.protocol) ?? models.protocols[0];
  const [chosen, setChosen] = useState(wanted.scopes.length > 0 ? wanted.scopes : protocol.scopes.slice(0, 2).map(({ name }) => name));
  const [notice, setNotice] = useState(null);
  const [help, setHelp] = useState(false);
  const say = (error) => setNotice({ kind: 'bad', text: error.message, hint: error.hint });
  const [results, stop] = useScopeRuns(protocol.name, wanted.scopes, say);
  useKeys(pageKeys(() => setHelp(true)));
  const submit = (event) => {
    event.preventDefault();
    location.hash = `#/compare/${[protocol.name, ...new Set(chosen.filter(Boolean))].map(encodeURIComponent).join('/')}`;
  };
  const choose = (place, name) => setChosen(Object.assign([...chosen], { [place]: name }).filter(Boolean));
  const running = results.find((run) => run?.status === 'running');
  return html`<${TopBar} place="scopes side by side" hasServer=${true} help=${() => setHelp(true)} />
    ${notice && html`<${Notice} ...${notice} close=${() => setNotice(null)} />`}
    <main class="home first">
      <section class="start" aria-labelledby="scopes-title"><h1 id="scopes-title">Compare scopes</h1><form onSubmit=${submit}><div class="fields">
        <label>Protocol<select name="protocol" value=${protocol.name} onChange=${(event) => { location.hash = `#/compare/${encodeURIComponent(event.target.value)}`; }}>
          ${models.protocols.map(({ name }) => html`<option key=${name} value=${name}>${name}</option>`)}</select></label>
        ${[...chosen, ''].slice(0, MOST_SCOPES).map((name, place) => html`<label key=${place}>Scope ${place + 1}<select name=${`scope-${place + 1}`} value=${name} onChange=${(event) => choose(place, event.target.value)}>
          <option value="">none</option>${scopeOptions(protocol.scopes)}</select></label>`)}</div>
        <div class="go"><button type="submit" class="text-button primary" disabled=${chosen.length === 0}>${icon('play')} Compare</button>
          ${running && html`<button type="button" class="text-button" onClick=${() => stop(running.id)}>${icon('stop')} Stop</button>
            <span class="quiet" role="status">exploring ${label(running.scope, 40)}: ${plural(running.progress?.distinct ?? 0, 'state')}</span>`}</div></form></section>
      ${wanted.scopes.length > 0 && html`<${ScopesTable} protocol=${protocol} scopes=${wanted.scopes} results=${results} />`}
    </main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

// Checks the scopes one after the other, and returns the check of each, with a function that stops one. Checks that
// the server has completed before are used again, so that a reload or the way back from a trace takes no time.
function useScopeRuns(protocol, scopes, say) {
  const [, refresh] = useState(0);
  const [state] = useState(() => ({ runs: new Runs(() => refresh((number) => number + 1)), ids: null, isStarting: false }));
  const { runs } = state;
  useEffect(() => {
    const isUsable = (run) => run.questions && run.protocol === protocol && !run.bug && Object.keys(run.set).length === 0 && (run.status === 'running' || run.report?.complete);
    runs.load().then((list) => {
      state.ids = scopes.map((scope) => list.findLast((run) => run.scope === scope && isUsable(run))?.id);
      runs.changed();
    }, say);
    return () => runs.close();
  }, []);
  const results = () => scopes.map((_, place) => runs.runs.get(state.ids?.[place]));
  useEffect(() => {
    // Looks at the checks anew, because an answer may have arrived since the page was drawn.
    const next = results().findIndex((run) => !run);
    if (!state.ids || next < 0 || state.isStarting || results().some((run) => run?.status === 'running')) return;
    state.isStarting = true;
    runs.start({ protocol, scope: scopes[next], questions: true, keep_going: true, time_limit_seconds: SECONDS_FOR_A_SCOPE }).then((run) => {
      state.ids[next] = run.id;
      state.isStarting = false;
      runs.changed();
    }, say);
  });
  return [results(), (id) => runs.stop(id).catch(say)];
}

function ScopesTable({ protocol, scopes, results }) {
  const bounds = scopes.map((name) => protocol.scopes.find((one) => one.name === name)?.bounds ?? {});
  const differing = protocol.bounds.filter(({ name }) => bounds.some((one) => one[name] !== bounds[0][name]));
  const asked = [...new Map(results.flatMap((run) => run?.properties ?? []).map((one) => [one.name, one])).values()];
  const group = (title, rows) => rows.length > 0 && html`<tbody><tr><th scope="rowgroup" colspan=${scopes.length + 1} class="quiet">${title}</th></tr>${rows}</tbody>`;
  const row = (name, about, cells) => html`<tr key=${name}><th scope="row" title=${about}>${label(name, 120)}</th>${cells.map((cell, place) => html`<td key=${place}>${cell}</td>`)}</tr>`;
  const answers = (one) => row(one.name, one.statement, results.map((run) => answerOf(run, one.name)));
  const explored = (run) => (run?.report ? `${count(run.report.distinct_states)}${run.report.complete ? '' : ', only a part'}` : label(run?.error ?? '…', 300));
  return html`<section class="panel" aria-label="Results"><div class="scroll-x" tabindex="0" role="group" aria-label="Answers by scope"><table class="scopes">
    <thead><tr><th scope="col">${label(protocol.name, 40)}</th>${scopes.map((name) => html`<th scope="col" key=${name}>${label(name, 40)}</th>`)}</tr></thead>
    ${group('bounds that differ', differing.map(({ name, summary }) => row(name, summary, bounds.map((one) => String(one[name] ?? '')))))}
    ${group('questions', asked.filter((one) => one.question).map(answers))}
    ${group('properties', asked.filter((one) => !one.question).map(answers))}
    ${group('explored', [row('states', 'number of distinct states', results.map(explored))])}</table></div>
    ${results.map((run) => run?.report?.ignored.map((sentence) => html`<p class="problem" key=${sentence}>${label(run.scope, 40)}: ${label(sentence, 400)}</p>`))}
    <p class="quiet">A link leads to a shortest path that violates or reaches the property. "No" means that the property is never reached within these bounds, and "–" that the scope does not have this property.</p></section>`;
}

function answerOf(run, name) {
  const property = run?.properties.find((one) => one.name === name);
  if (!property) return run ? '–' : '…';
  if (!property.verdict) return '…';
  const { verdict, kind, steps, trace } = property;
  const word = { holds: 'holds', reached: 'yes', violated: kind === 'always' ? 'violated' : 'no' }[verdict] ?? 'unknown';
  if (!trace) return word;
  return html`<a class=${classes(word === 'violated' && 'problem')} href=${`#/run/${encodeURIComponent(run.id)}/${encodeURIComponent(name)}`}>${word}, ${plural(steps, 'step')}<span class="sr">: ${label(name, 120)} in ${label(run.scope, 40)}</span></a>`;
}
