// The head of a trace page: what the trace shows, the statement of the property, and buttons for other
// forms and branches of the trace.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { VerdictHead } from '../common/outcome.js';
import { label, sentence, shorten } from '../common/text.js';
import { FORMS, formsOf } from './tabs.js';

/** Shows the verdict. `page` contains the current position and functions that change it. */
export function Verdict({ trace, page }) {
  const { data } = trace;
  const { outcome } = page.result;
  // The properties of the trace have their own strip and panel, which know nothing of violations on other paths.
  const isOther = (check) => (check.verdict === 'violated' && check.name !== data.property) || !data.properties.some(({ name }) => name === check.name);
  // The statements below the headline tell a refusal of logs.
  const refused = trace.observed?.refusal && trace.observed.check;
  const isUntold = (check) => isOther(check) && !(check.class === refused?.class && check.name === refused?.name);
  return html`<${VerdictHead} outcome=${outcome && { ...outcome, checks: outcome.checks.filter(isUntold) }} own=${ownVerdict(trace, page)}>
    ${trace.scenario && html`<p class="statement">${sentence(trace.scenario.summary)}</p>`}
    <${MarkedSteps} trace=${trace} go=${page.go} />
    ${(data.statement || trace.witness) && html`<p class="statement">${trace.witness && html`${judged(trace)} `}${data.statement && html`<span class=${trace.witness ? 'if-tall' : ''}>It says: ${label(data.statement, 600)}</span>`}</p>`}
    ${trace.loop?.network && html`<p class="statement network">${sentence(`The network from step ${trace.number(trace.loop.faults_end + 1)} on: ${trace.loop.network}.`)}</p>`}
    ${trace.observed?.refusal && html`<${RefusedValues} refusal=${trace.observed.refusal} page=${page} />`}
    ${trace.observed?.details.map((detail) => html`<p class="statement" key=${detail}>${sentence(detail)}</p>`)}
    ${trace.ending && html`<p class="statement">${label(trace.ending, 600)}</p>`}
    ${data.flaw && html`<${SeededBug} name=${data.bug} flaw=${data.flaw} />`}
    ${data.witness?.hint && html`<p class="statement hint"><span class="if-tall">${sentence(`${data.witness.hint}.`)}</span></p>`}
    <div class="forms">${page.result.partsSwitch}<${Branches} page=${page} /><${Forms} page=${page} /><${Comparing} page=${page} /></div>
  <//>`;
}

// Says in which step the seeded bug shows, or else which steps matter.
function MarkedSteps({ trace, go }) {
  const { bug_effect: effect, marks = [] } = trace.data.witness ?? {};
  const button = ({ step }) => html`<button type="button" class="place-button" onClick=${() => go(step)}>step ${trace.number(step)}</button>`;
  const words = ({ actor, what }) => sentence(shorten(`${actor} ${what}.`, 400));
  if (effect) return html`<p class="statement marked-steps bug-effect">The bug shows in ${button(effect)}: ${words(effect)}</p>`;
  return marks.length > 0 && html`<p class="statement marked-steps">${marks.map((one) => html`In ${button(one)}, ${words(one)} `)}</p>`;
}

// Returns what the trace says by itself. The marked step of logs that conform explains a violation in the history.
function ownVerdict(trace, { go, result: { outcome } }) {
  const text = trace.witness ? headline(trace, go) : sentence(trace.sentence);
  const own = { headline: html`<h1>${trace.isSuspicion && html`<strong>Inconclusive.</strong> `}${text}</h1>` };
  const isLogs = Boolean(trace.observed?.accounts);
  if (isLogs && outcome && !trace.observed.refusal) return own;
  const check = isLogs ? undefined : outcome?.checks.find((one) => one.in_headline);
  return { ...own, verdict: trace.violation === null ? undefined : trace.words.verdict, check, reason: text };
}

// Shows the values in which a refused line differs from the model, and the line that it contradicts.
function RefusedValues({ refusal: { fields, earlier, row }, page }) {
  const show = () => { page.result.showPart('steps'); page.go(row); };
  const place = row === null ? label(earlier ?? '', 300) : html`<button type="button" class="place-button" onClick=${show}>${label(earlier, 300)}</button>`;
  return html`<p class="statement refused-values">
    ${fields.map(([field, seen, model]) => html`<code>${field}</code> is <mark>${seen === '-' ? 'empty' : label(seen, 80)}</mark> in the log, and <b>${label(model, 80)}</b> in the model. `)}
    ${earlier && html`Compare ${place}${row !== null && ', which is marked in the steps'}.`}</p>`;
}

// Explains the seeded bug, and shows the lines of the algorithm that it changes.
function SeededBug({ name, flaw: { summary, seen_in: seenIn, excerpt } }) {
  return html`<details class="seeded-bug"><summary>The seeded bug <strong>${label(name, 80)}</strong><span class="if-tall">: ${label(summary, 400)}</span></summary>
    ${excerpt && html`<div class="code" tabindex="0" role="group" aria-label="The lines that the bug changes"><p class="quiet">${excerpt.file}, line ${excerpt.line}</p>
      <ol start=${excerpt.first}>${excerpt.text.split('\n').map((line, index) => html`<li key=${index} class=${excerpt.first + index === excerpt.line ? 'changed' : ''}><code>${line || ' '}</code></li>`)}</ol></div>`}
    <p class="quiet">Seen in practice: ${label(seenIn, 400)}.</p></details>`;
}

// Returns a sentence with the property and the step in which it is violated or reached.
function judged(trace) {
  const { property } = trace.data;
  const place = trace.violation === 0 ? 'at the beginning' : `after step ${trace.number(trace.violation)}`;
  return html`<strong>${label(property, 200)}</strong> ${trace.words.is} ${place}.`;
}

// Returns the sentence of the witness. Each actor in it becomes a button that selects the actor's step.
function headline(trace, go) {
  const parts = [];
  let rest = trace.witness.sentence;
  for (const { actor, step } of trace.witness.places) {
    const name = `${actor} (${step === 0 ? 'before the first step' : `step ${trace.number(step)}`})`;
    const at = actor === null ? -1 : rest.indexOf(name);
    if (at < 0) continue;
    parts.push(sentence(rest.slice(0, at)), html`<button type="button" class="place-button" onClick=${() => go(step)}>${label(name, 200)}</button>`);
    rest = rest.slice(at + name.length);
  }
  return [...parts, sentence(rest), '.'];
}

function Branches({ page: { tabs, here, show, close } }) {
  if (tabs.open.length < 2) return null;
  return html`<div class="tabs" role="group" aria-label="Trace and branches">${tabs.open.map((tab) => html`<span class=${classes('tab', tab.id === here.id && 'on')} key=${tab.id}>
    <button type="button" aria-pressed=${String(tab.id === here.id)} onClick=${() => show({ id: tab.id, form: tab.form })}>${tab.from && icon('branch')}${tab.name}${tab.from && html` <span class="quiet">from ${leaves(tabs, tab.from)}</span>`}</button>
    ${tab.from && html`<button type="button" class="icon-button" aria-label=${`Close ${tab.name}`} onClick=${() => close(tab.id)}>${icon('close')}</button>`}</span>`)}</div>`;
}

// Returns the number of the step after which a branch leaves its trace. If that trace is not loaded yet, the
// number comes from another trace: all traces have the same script, so they number their steps in the same
// way.
function leaves(tabs, { tab, form, row }) {
  const number = (tabs.known(tab, form) ?? [...tabs.traces.values()][0]).number(row);
  return form === 'found' ? number : `${number}, ${FORMS.find((one) => one.id === form).name}`;
}

// The menu of traces that can be shown beside the current one.
function Comparing({ page: { tabs, hasServer, here, other, compare } }) {
  const all = tabs.open.flatMap((tab) => formsOf(tabs.known(tab.id, 'found') ?? tabs.known(here.id, here.form), hasServer).map((form) => ({ id: tab.id, form: form.id })));
  const others = all.filter(({ id, form }) => id !== here.id || form !== here.form);
  if (!others.length) return null;
  const value = other ? `${other.id} ${other.form}` : '';
  const change = (event) => {
    const [id, form] = event.target.value.split(' ');
    compare(event.target.value ? { id: Number(id), form } : null);
  };
  return html`<label class="comparing">compare with <select value=${value} onChange=${change}><option value="">nothing</option>
    ${others.map((one) => html`<option key=${`${one.id} ${one.form}`} value=${`${one.id} ${one.form}`}>${tabs.name(one)}</option>`)}</select></label>`;
}

function Forms({ page: { tabs, hasServer, here, show } }) {
  const forms = formsOf(tabs.known(here.id, 'found') ?? tabs.known(here.id, here.form), hasServer);
  if (forms.length < 2) return null;
  return html`<div class="tabs" role="group" aria-label="Form of the trace">${forms.map(({ id, name }) => html`<span class=${classes('tab', id === here.form && 'on')} key=${id}>
    <button type="button" aria-pressed=${String(id === here.form)} onClick=${() => id !== here.form && show({ ...here, form: id })}>${name}</button></span>`)}</div>`;
}
