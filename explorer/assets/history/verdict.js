// The head of a history's page: the verdict with its reason, and facts about the recording.

import { html } from '../common/preact-helpers.js';
import { VerdictHead } from '../common/outcome.js';
import { count, fileNames, label, plural, shorten } from '../common/text.js';
import { verdictIcon } from '../trace/slider.js';

const HISTORY_OUTCOMES = { linearizable: 'holds', kept: 'holds', 'not linearizable': 'violated', broken: 'violated' };

/** Shows the verdict. `select` is called with an operation when the visitor clicks its name in the reason. */
export function HistoryVerdict({ history, result: { outcome, partsSwitch }, select }) {
  const { data, explanation } = history;
  const omitted = history.isPartial ? data.omitted : 0;
  const isOfStore = history.hasTransactions || history.isCounted || history.breaksGuarantee;
  const reason = explanation && html`<span class="reason">${reasonWithLinks(history, select)}</span>`;
  const object = data.object === 'model' ? ' by your model' : html` as a ${label(data.object ?? '', 60)}`;
  const headline = html`<h1 class=${explanation ? 'with-reason' : ''}>${verdictIcon(data.verdict)} <span title=${shorten(data.file ?? '', 400)}>${label(fileNames(data.file) || 'The history', 120)}</span> ${told(data, isOfStore)}${data.object && !isOfStore && object}${reason && html`. ${reason}`}</h1>`;
  const own = { verdict: HISTORY_OUTCOMES[data.verdict] ?? 'inconclusive', check: outcome?.checks.find((check) => check.class === data.level), headline, reason };
  return html`<${VerdictHead} outcome=${outcome} own=${own} kind=${!partsSwitch && 'of-history'}>
    ${data.weaker?.length > 0 && !history.hasTransactions && html`<p class="statement">${weaker(data.weaker)}</p>`}
    ${data.in_the_end && html`<p class="statement">In the end: ${label(data.in_the_end, 600)}.</p>`}
    <p class="statement">${plural(history.count, history.hasTransactions ? 'transaction' : 'operation')} of ${plural(data.processes.length, 'process', 'processes')}${data.keys?.length > 1 && `, ${plural(data.keys.length, 'key')}`}${data.engine && html`, judged by ${label(data.engine, 60)}`}${data.reason && html`. ${label(data.reason, 600)}`}${omitted > 0 && `. ${count(omitted)} more operations are missing, because this page contains only part of the recording`}</p>
    ${partsSwitch && html`<div class="forms">${partsSwitch}</div>`}
  <//>`;
}

// Returns the sentence of the reason. Each operation that it names becomes a link that selects the operation. Buttons
// cannot be broken at the end of a line, and names can be long.
function reasonWithLinks({ explanation, groups }, select) {
  const { sentence: text } = explanation;
  const named = groups.filter(({ name }) => name && text.includes(name)).map((group) => ({ ...group, at: text.indexOf(group.name) }));
  const parts = [];
  let done = 0;
  for (const { name, at, operations: [operation] } of named.sort((one, other) => one.at - other.at)) {
    if (at < done) continue;
    const onClick = (event) => { event.preventDefault(); select(operation); };
    parts.push(label(text.slice(done, at), 2000), html`<a class="place-button" href=${`${location.hash.split('?')[0] || '#/'}?op=${operation.id}`} onClick=${onClick}>${label(name.replace(/^`(.*)`/s, '$1'), 300)}</a>`);
    done = at + name.length;
  }
  return [...parts, label(text.slice(done), 2000)];
}

// Describes the verdict in words. If another consistency level than linearizability was judged, says whether
// the history satisfies this level.
function told({ verdict, level }, isOfStore) {
  if (verdict === 'unknown') return 'is not decided';
  if (verdict === 'kept' || verdict === 'broken') return html`${verdict === 'kept' ? 'keeps' : 'breaks'} <strong>${label(level, 60)}</strong>${isOfStore ? '' : ' consistency'}`;
  return html`is <strong>${verdict}</strong>`;
}

function weaker(levels) {
  const of = (verdict, words) => {
    const names = levels.filter((one) => one.verdict === verdict).map((one) => one.level);
    return names.length > 0 ? [`${words} ${names.join(', ')}`] : [];
  };
  return `${[...of('kept', 'Weaker consistency levels: keeps'), ...of('broken', 'breaks'), ...of('unknown', 'undecided:')].join('; ')}.`.replace(/^b/, 'Weaker consistency levels: b').replace(/^u/, 'Weaker consistency levels: u');
}
