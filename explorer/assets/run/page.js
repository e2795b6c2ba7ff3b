// The page of a run: what happened, its timeline, its merged logs, and the commands that repeat and stop it.

import { html, useKeys, useMemo, useState } from '../common/preact-helpers.js';
import { Dialog, TopBar, toggleTheme } from '../common/dialogs.js';
import { icon } from '../common/icons.js';
import { readRoute, setQuery } from '../common/links.js';
import { VerdictHead } from '../common/outcome.js';
import { label, plural, sentence, shorten } from '../common/text.js';
import { RunChart, RunLegend } from './chart.js';
import { runTime } from './data.js';
import { RunLogs, entryAt, filteredEntries } from './logs.js';

// Shortest span of the chart, in nanoseconds. A system call takes a thousand.
const LEAST_RUN_SPAN = 10_000;

// Number of sentences about one moment, and of buttons for the evidence.
const MOST_TOLD = 8;

const RUN_KEYS = [['j  ↓', 'next line of the logs'], ['k  ↑', 'previous line'], ['v', 'to the finding'], ['+  -', 'zoom in and out; a drag in the chart zooms, too'], ['0', 'the whole run'], ['/', 'search the logs'], ['t', 'dark or light theme']];

/** Shows a `RunData`. `result` has the outcome, and the switch to the other parts of the page. */
export function RunPage({ run, result, hasServer }) {
  const [look, change] = useRunLook(run);
  const [help, setHelp] = useState(false);
  const entries = useMemo(() => filteredEntries(run, look), [run, look.find, look.hidden]);
  const { moment, span } = look;
  const zoom = (wanted) => change({ span: spanWithin(run, wanted) });
  const around = (at, length) => spanWithin(run, [at - length / 2, at + length / 2]);
  const scale = (factor) => change({ span: around(moment.at, (span[1] - span[0]) * factor) });
  const select = (to) => to && change({ moment: to, span: span[0] <= to.at && to.at <= span[1] ? span : around(to.at, span[1] - span[0]) });
  const step = (by) => select(entries[entryAt(entries, moment) + (by < 0 && !entries.includes(moment) ? 0 : by)]);
  const keys = {
    j: () => step(1), ArrowDown: () => step(1), k: () => step(-1), ArrowUp: () => step(-1), v: () => select(run.opening),
    '+': () => scale(1 / 4), '-': () => scale(4), 0: () => zoom(run.data.span), '/': () => document.querySelector('.run-filter input').focus(),
    t: toggleTheme, '?': () => setHelp(true),
  };
  useKeys((key) => Object.hasOwn(keys, key) && (keys[key](), true));
  const button = (name, picture, key) => html`<button type="button" class="icon-button" aria-label=${name} title=${`${name} (${key})`} onClick=${keys[key]}>${icon(picture)}</button>`;
  return html`<${TopBar} place=${label(run.data.facts.find(([name]) => name === 'system')?.[1] ?? 'a run', 120)} hasServer=${hasServer} help=${keys['?']} />
    <main class="run-page">
      <${RunVerdict} run=${run} result=${result} select=${select} />
      <div class="run-columns">
        <section class="panel run-timeline" aria-label="Timeline">
          <div class="panel-head"><h2>Timeline</h2><span class="quiet">Click to choose a moment, and drag to zoom.</span>
            ${button('Zoom in', 'plus', '+')}${button('Zoom out', 'minus', '-')}${button('The whole run', 'home', '0')}${run.data.moment !== null && button('To the finding', 'flag', 'v')}</div>
          <${RunChart} run=${run} span=${span} moment=${moment} select=${select} zoom=${zoom} />
          <${RunLegend} />
          ${runGaps(run).map((text) => html`<p class="quiet">${icon('warning')} ${text}</p>`)}
        </section>
        <${RunMoment} run=${run} moment=${moment} />
        <${RunLogs} run=${run} entries=${entries} moment=${moment} filter=${look} change=${change} select=${select} />
        <${RunFacts} data=${run.data} />
      </div>
    </main>
    ${help && html`<${Dialog} title="Keyboard shortcuts" close=${() => setHelp(false)}><table class="keys"><tbody>
      ${RUN_KEYS.map(([names, what]) => html`<tr key=${what}><th scope="row">${names.split('  ').map((key) => html`<kbd>${key}</kbd> `)}</th><td>${what}</td></tr>`)}</tbody></table><//>`}`;
}

// Returns what the page shows, and a function that changes some of it. The URL has all of it.
function useRunLook(run) {
  const read = () => {
    const { query } = readRoute(location.hash);
    const span = query.getAll('span').map(Number);
    const isSpan = span.length === 2 && span.every(Number.isFinite);
    return { moment: run.momentNamed(query.get('until')) ?? run.opening, span: spanWithin(run, isSpan ? span : run.data.span), find: query.get('find') ?? '', hidden: query.getAll('hide') };
  };
  const [look, setLook] = useState(read);
  const change = (part) => {
    const { moment, span, find, hidden } = { ...look, ...part };
    setLook({ moment, span, find, hidden });
    setQuery({ until: moment.until, span, find: find || null, hide: hidden });
  };
  return [look, change];
}

function spanWithin({ data: { span: [first, last] } }, [from, to]) {
  const length = Math.min(Math.max(to - from, LEAST_RUN_SPAN), last - first);
  const begin = Math.min(Math.max(from, first), last - length);
  return [begin, begin + length].map(Math.round);
}

function runGaps(run) {
  return [
    run.lacksOperations && 'The operations are not drawn, because the test has recorded them with a clock of its own. They are under History.',
    run.omittedOperations > 0 && `This page lacks ${plural(run.omittedOperations, 'operation')}.`,
  ].filter(Boolean);
}

function RunVerdict({ run, result: { outcome, partsSwitch }, select }) {
  const [what, cause] = run.data.summary.map((text) => html`<bdi>${sentence(shorten(text, 2000))}</bdi>`);
  const check = outcome.checks.find((one) => one.in_headline) ?? outcome.checks[0];
  const own = what ? { verdict: 'violated', check, reason: what, headline: html`<h1 class="with-reason">${icon('cross')} ${what}</h1>` } : {};
  const evidence = run.evidence.slice(-MOST_TOLD).map((one) => html`<li><button type="button" class="link-button" onClick=${() => select(one)}><b>${one.letter}</b>${label(one.text, 80)}</button></li>`);
  return html`<${VerdictHead} outcome=${outcome} own=${own}>
    ${cause && html`<p class="run-cause">${cause}</p>`}
    ${what && evidence.length > 0 && html`<ul class="run-evidence" aria-label="The operations that show it">${evidence}</ul>`}
    ${what && evidence.length > 0 && run.argument && html`<p class="statement">${label(run.argument, 2000)}</p>`}
    ${partsSwitch && html`<div class="forms">${partsSwitch}</div>`}
  <//>`;
}

function RunMoment({ run, moment }) {
  const all = run.happenings(moment);
  const command = `${run.data.replay} --until ${moment.until}`;
  return html`<section class="panel run-moment" aria-label="The chosen moment">
    <div class="panel-head"><h2>At ${runTime(moment.at)}</h2></div>
    <ul>${all.slice(0, MOST_TOLD).map((text) => html`<li><bdi>${sentence(shorten(text, 1000))}</bdi></li>`)}${all.length > MOST_TOLD && html`<li class="quiet">and ${all.length - MOST_TOLD} more</li>`}</ul>
    <p class="quiet">This command stops the cluster here, and keeps its files. Add <code>--gdb NODE</code> or <code>--core NODE</code> to look inside a node.</p>
    <${RunCommand} command=${command} />
  </section>`;
}

function RunFacts({ data: { facts, replay } }) {
  return html`<section class="panel run-facts" aria-label="The system and its settings">
    <dl>${facts.map(([name, text]) => html`<dt>${name}</dt><dd>${label(text, 2000)}</dd>`)}
      <dt>run it again</dt><dd><${RunCommand} command=${replay} /></dd></dl>
  </section>`;
}

function RunCommand({ command }) {
  const [copied, setCopied] = useState(null);
  const copy = async (event) => {
    // If the browser refuses, the command is at least marked for Ctrl-C.
    getSelection().selectAllChildren(event.currentTarget.previousElementSibling);
    await navigator.clipboard?.writeText(command).then(() => setCopied(command), () => {});
  };
  return html`<p class="run-command"><code>${command}</code><button type="button" class="text-button" onClick=${copy}>${copied === command ? 'Copied' : 'Copy'}</button></p>`;
}
