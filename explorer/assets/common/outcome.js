// The outcome of a command at the head of a page: the worst verdict, the other checks, and what was not checked.

import { html, classes } from './preact-helpers.js';
import { Notice } from './dialogs.js';
import { icon } from './icons.js';
import { sentence, shorten } from './text.js';

const MOST_SCOPES_NAMED = 3;
const OUTCOME_COLOURS = { holds: 'good', violated: 'bad', inconclusive: 'undecided', error: 'bad' };
const OUTCOME_ICONS = { holds: 'check', violated: 'cross', inconclusive: 'question', error: 'warning', skipped: 'ring' };

/** The head of a page. `own` is what the evidence below it says:
 * - `verdict`, as an outcome names it, and the `headline` for it. They stand first only if the outcome agrees.
 * - `check`, the check of the outcome that this headline tells.
 * - `reason`, which is shown if another headline stands first. */
export function VerdictHead({ outcome, own, kind, children }) {
  const verdict = outcome?.verdict ?? own.verdict;
  const isOwn = verdict === own.verdict;
  const isUntold = (check) => (isOwn ? check !== own.check : !check.in_headline);
  const beside = outcome && html`<${BesideVerdict} checks=${checkLines(outcome.checks.filter(isUntold))} gaps=${outcome.not_checked} />`;
  // What was not checked limits a pass, but must not stand between a violation and its cause.
  const isCauseFirst = verdict === 'violated' && isOwn;
  return html`${outcome?.warnings.length > 0 && html`<${Notice} kind="warning" text=${outcome.warnings.map(outcomeText)} />`}
    <section class=${classes('verdict', kind, OUTCOME_COLOURS[verdict])} data-verdict=${verdict}>
      ${isOwn ? own.headline : html`<h1>${icon(OUTCOME_ICONS[verdict])} ${outcomeText(outcome.headline)}</h1>`}
      ${!isCauseFirst && beside}
      ${!isOwn && own.reason && html`<p class="statement">${own.reason}</p>`}
      ${children}
      ${isCauseFirst && beside}
    </section>`;
}

/** Returns an outcome as lines of plain text, with an empty one after them. */
export function outcomeLines(outcome) {
  if (!outcome) return [];
  const checks = checkLines(outcome.checks.filter((check) => !check.in_headline)).map(({ text }) => text);
  const warnings = outcome.warnings.map((text) => `warning: ${text}`);
  return [...warnings, outcome.headline, ...checks, ...outcome.not_checked.map((text) => `not checked: ${text}`), ''];
}

// Returns a verdict and a text for each check. Equal results of several scopes share a text.
function checkLines(checks) {
  const isOfScopes = new Set(checks.filter((check) => !check.names_subject).map((check) => check.class).filter(Boolean)).size > 1;
  const groups = new Map();
  for (const check of checks) {
    const text = check.names_subject ? check.summary : `${check.name}: ${check.summary || check.verdict}`;
    if (!groups.has(text)) groups.set(text, { verdict: check.verdict, scopes: new Set() });
    if (isOfScopes && check.class) groups.get(text).scopes.add(check.class);
  }
  const place = (scopes) => (scopes.size > MOST_SCOPES_NAMED ? `${scopes.size} scopes` : [...scopes].join(', '));
  return [...groups].map(([text, { verdict, scopes }]) => ({ verdict, text: scopes.size > 0 ? `${text} (${place(scopes)})` : text }));
}

function BesideVerdict({ checks, gaps }) {
  if (checks.length + gaps.length === 0) return null;
  return html`<ul class="checks" tabindex="0" aria-label="What else was checked, and what was not">
    ${gaps.length > 0 && html`<li class="not-checked">${icon('warning')} <b>Not checked:</b> ${gaps.map((text, index) => [index > 0 && '; ', outcomeText(text)])}</li>`}
    ${checks.map(({ verdict, text }) => html`<li class=${`verdict-${verdict}`}>${icon(OUTCOME_ICONS[verdict])} ${outcomeText(text)}</li>`)}
  </ul>`;
}

function outcomeText(text) {
  return html`<bdi>${sentence(shorten(text, 2000))}</bdi>`;
}
