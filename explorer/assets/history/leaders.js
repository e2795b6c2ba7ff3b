// The leaders from the logs of servers, on the time axis of a history.

import { html } from '../common/preact-helpers.js';
import { count, label, sentence } from '../common/text.js';

const DAY_SECONDS = 86_400;
// A history with times from this second on, in the year 2001, has the clock of Unix.
const LEAST_UNIX_SECONDS = 1e9;
// Logs without a time zone that end this long before the history are in another zone.
const LEAST_ZONE_SECONDS = 1_500;
const MOST_CLUSTERS_DRAWN = 3;
const MOST_LEADERS_LISTED = 8;

/** Returns the periods with and without a leader for each of the `clusters`, in the times of the history. If some
 * cannot be drawn, `apart` says why. `logsClock` is the logs' clock in seconds at the recorded time 0. */
export function leadersOnAxis(accounts, logsClock, history) {
  const placed = accounts.map((account) => placedAccount(account, logsClock, history));
  const clusters = placed.map(({ periods }) => periods).filter(Boolean);
  if (clusters.length > MOST_CLUSTERS_DRAWN) return { clusters: [], apart: `the logs are of ${count(clusters.length)} clusters` };
  return { clusters, apart: placed.find(({ apart }) => apart)?.apart, isCoarse: accounts.some(hasWholeSeconds) };
}

function hasWholeSeconds({ leaders }) {
  return leaders.some((period) => period.most_seconds > period.seconds)
    || (leaders.length > 0 && leaders.every(({ from }) => from.time?.endsWith('.000')));
}

function placedAccount(account, logsClock, history) {
  const { unit, base } = history.data.clock;
  if (!account.end.time) return { apart: 'the logs have no times' };
  if (unit !== 'ns') return { apart: 'the history has only an order, and no times' };
  const isUtc = account.clock === 'utc';
  const baseSeconds = Number(base) / 1e9;
  const clock = logsClock ?? (isUtc && baseSeconds >= LEAST_UNIX_SECONDS ? 0 : null);
  if (clock === null) return { apart: 'no common clock of the logs and the history is known' };
  const end = secondsAfter(account.end.time, clock + baseSeconds);
  const timeOf = ({ offset }) => (end + offset - account.end.offset) * 1e9;
  const overlaps = timeOf({ offset: 0 }) <= history.last && (isUtc || end > -LEAST_ZONE_SECONDS);
  if (!overlaps) return { apart: 'the logs are from another time than the history' };
  const nameOf = (server) => account.lanes.find((lane) => lane.server === server)?.label ?? server;
  // A quiet log means that nothing has changed, unless lines are missing.
  const last = account.has_gaps ? timeOf(account.end) : history.last;
  const periods = account.leaders.map((period) => ({
    name: nameOf(period.server), sentence: period.sentence, isUnknown: period.server === null && !period.is_certain,
    from: timeOf(period.from), to: period.until ? timeOf(period.until) : last,
  }));
  return { periods };
}

// Returns how long after the second `zero` a time of the logs is. Without a whole date, takes the nearest day.
function secondsAfter(time, zero) {
  if (/^\d{4}-/.test(time)) return Date.parse(`${time.replace(' ', 'T')}Z`) / 1000 - zero;
  const after = Date.parse(`1970-01-01T${time.split(' ').at(-1)}Z`) / 1000 - zero;
  return after - Math.round(after / DAY_SECONDS) * DAY_SECONDS;
}

/** Lists the leaders in the visible time. */
export function LeadersPanel({ history, window: [begin, end] }) {
  const seen = history.leaders.clusters.flat().filter(({ from, to }) => from <= end && to >= begin);
  if (seen.length === 0) return null;
  return html`<section class="panel leaders-panel" aria-labelledby="leaders-title">
    <div class="panel-head"><h2 id="leaders-title">Leaders</h2><span class="quiet">in the visible time</span></div>
    <ul>${seen.slice(0, MOST_LEADERS_LISTED).map((period) => html`<li>${label(period.sentence)}</li>`)}</ul>
    ${seen.length > MOST_LEADERS_LISTED && html`<p class="quiet">and ${count(seen.length - MOST_LEADERS_LISTED)} more</p>`}
    ${history.leaders.isCoarse && html`<p class="quiet">The logs have whole seconds, so a change is drawn up to 1 s early.</p>`}
  </section>`;
}

/** Shows how the logs of the servers explain a violation in the history. */
export function LogsPanel({ result: { logs, showPart } }) {
  if (!logs?.explanations?.length) return null;
  return html`<section class="panel violation logs-panel" aria-labelledby="logs-title">
    <div class="panel-head"><h2 id="logs-title">What the servers did</h2>
      <button type="button" class="link-button" onClick=${() => showPart('steps')}>show the steps</button></div>
    ${logs.explanations.map((text) => html`<p>${sentence(text)}.</p>`)}
  </section>`;
}
