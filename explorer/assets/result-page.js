// The page of a command's result: its outcome over a run, a history, logs of servers, a counterexample or a measurement.

import { html, classes, useEffect, useKeys, useState } from './common/preact-helpers.js';
import { postForText } from './common/api.js';
import { HelpDialog, TopBar } from './common/dialogs.js';
import { readRoute, setQuery } from './common/links.js';
import { VerdictHead } from './common/outcome.js';
import { historyLook } from './history/address.js';
import { HistoryData } from './history/data.js';
import { historyForReport } from './history/export.js';
import { leadersOnAxis } from './history/leaders.js';
import { HistoryPage } from './history/page.js';
import { LessonPage } from './lesson-page.js';
import { MeasuredReport, pageKeys } from './measure-page.js';
import { RunData } from './run/data.js';
import { FindingsPage } from './run/findings.js';
import { RunPage } from './run/page.js';
import { specialParts } from './trace/data.js';
import { TracePage, placeIn } from './trace/page.js';

const PART_NAMES = { findings: 'Findings', timeline: 'Timeline', history: 'History', lesson: 'Lesson', leaders: 'Leaders', steps: 'Steps' };

/** Shows `content`, the JSON of a report. `tabs` and `first` are for its trace, `columns` and `isLasting` for its
 * history. */
export function ResultPage({ content, tabs, first, columns, isLasting, hasServer }) {
  const { query } = readRoute(location.hash);
  const [history] = useState(() => historyIn(content, columns));
  const [run] = useState(() => content.run && new RunData(content.run, history));
  const { scenario, observed } = specialParts(content.trace);
  const parts = [content.findings && 'findings', run && 'timeline', history && 'history', scenario && 'lesson', accountsIn(content).length > 0 && 'leaders', tabs && 'steps'].filter(Boolean);
  const [part, setPart] = useState([query.get('view'), query.has('op') && 'history', firstPart(content), ...parts].find((one) => parts.includes(one)));
  const [hasSwitched, setSwitched] = useState(false);
  const showPart = (to) => {
    setPart(to);
    setSwitched(true);
    setQuery({ view: to });
  };
  // Each part has buttons of its own, so the keyboard would lose its place.
  useEffect(() => { if (hasSwitched) document.querySelector('.parts-switch .on button').focus(); }, [part]);
  const result = {
    outcome: content.outcome, part, showPart,
    logs: observed,
    partsSwitch: parts.length > 1 && html`<${PartsSwitch} parts=${parts} part=${part} showPart=${showPart} />`,
    asReport: hasServer && ((view) => reportOf(content, history, view)),
  };
  if (part === 'findings') return html`<${FindingsPage} findings=${content.findings} result=${result} />`;
  if (part === 'timeline') return html`<${RunPage} run=${run} result=${result} hasServer=${hasServer} />`;
  if (part === 'history') return html`<${HistoryPage} history=${history} result=${result} look=${historyLook(query)} isLasting=${isLasting} hasServer=${hasServer} />`;
  if (part === 'lesson') return html`<${LessonPage} trace=${tabs.known(0, 'found')} start=${placeIn(query).row} partsSwitch=${result.partsSwitch} hasServer=${hasServer} />`;
  if (tabs) return html`<${TracePage} tabs=${tabs} result=${result} first=${hasSwitched ? placeIn(query) : first} hasServer=${hasServer} />`;
  if (content.measured) return html`<${MeasuredReport} data=${content.measured} outcome=${content.outcome} />`;
  return html`<${OutcomePage} outcome=${content.outcome} hasServer=${hasServer} />`;
}

function historyIn(content, columns) {
  if (!content.history) return null;
  const history = new HistoryData(content.history, columns);
  history.leaders = leadersOnAxis(accountsIn(content), content.logs_clock, history);
  return history;
}

function accountsIn({ trace }) {
  return specialParts(trace).observed?.accounts ?? [];
}

function firstPart({ kind, trace, run, findings }) {
  if (findings) return 'findings';
  if (run?.summary.length > 0) return 'timeline';
  if (kind === 'history') return 'history';
  if (specialParts(trace).scenario) return 'lesson';
  return trace?.violation === null && accountsIn({ trace }).length > 0 ? 'leaders' : 'steps';
}

// Returns the HTML of a report with all parts. `view` selects the operations of a large history.
async function reportOf(content, history, view) {
  const shown = history ? await historyForReport(history, view ?? { key: null, window: history.opening }) : undefined;
  return (await postForText('/report', { ...content, history: shown })).text;
}

function PartsSwitch({ parts, part, showPart }) {
  return html`<div class="tabs parts-switch" role="group" aria-label="View">${parts.map((one) => html`<span class=${classes('tab', one === part && 'on')} key=${one}>
    <button type="button" data-part=${one} aria-pressed=${String(one === part)} onClick=${() => showPart(one)}>${PART_NAMES[one]}</button></span>`)}</div>`;
}

// The page of a result that has nothing to draw, such as a check without a violation.
function OutcomePage({ outcome, hasServer }) {
  const [help, setHelp] = useState(false);
  useKeys(pageKeys(() => setHelp(true)));
  return html`<${TopBar} place="the result of a run" hasServer=${hasServer} help=${() => setHelp(true)} />
    <main class="outcome-page"><${VerdictHead} outcome=${outcome} own=${{ headline: html`<h1>Nothing was checked.</h1>` }} /></main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}
