// The checks on the server. While a check runs, the home page receives its counters, and keeps samples of
// them for a curve.

import { followRun, get, post } from '../common/api.js';

const MOST_SAMPLES = 240;

/** The checks on the server. `changed` is called after each change. */
export class Runs {
  constructor(changed) {
    this.changed = changed;
    this.runs = new Map();
    this.samples = new Map();
    this.followed = new Map();
  }

  /** Loads all checks, and follows those that are still running. */
  async load() {
    const { runs } = await get('/runs');
    runs.forEach((run) => this.take(run));
    return runs;
  }

  /** Starts a check. */
  async start(wanted) {
    const run = await post('/runs', wanted);
    this.take(run);
    return run;
  }

  /** Asks the server to stop a check. */
  async stop(id) {
    this.take(await post(`/runs/${encodeURIComponent(id)}/stop`));
  }

  take(run) {
    this.runs.set(run.id, run);
    this.sample(run.id, run.progress, run.seconds);
    if (run.status === 'running' && !this.followed.has(run.id)) this.follow(run.id);
    this.changed();
  }

  follow(id) {
    const onProgress = (event) => {
      const run = this.runs.get(id);
      const progress = event.progress ?? event;
      this.runs.set(id, { ...run, progress, seconds: event.seconds ?? run.seconds });
      this.sample(id, progress, event.seconds ?? run.seconds);
      this.changed();
    };
    const onFinished = (event) => {
      this.followed.delete(id);
      this.take(event.run ?? event);
    };
    const onLost = () => onFinished({ ...this.runs.get(id), status: 'failed', error: 'The server was stopped, which has ended this check.' });
    this.followed.set(id, followRun(id, onProgress, onFinished, onLost));
  }

  sample(id, progress, seconds) {
    if (!progress) return;
    const samples = this.samples.get(id) ?? [];
    const last = samples[samples.length - 1];
    if (last && last.seconds === seconds) return;
    samples.push({ seconds, distinct: progress.distinct });
    this.samples.set(id, samples.length > MOST_SAMPLES ? thinned(samples) : samples);
  }

  /** Closes the event streams of all checks. */
  close() {
    for (const close of this.followed.values()) close();
    this.followed.clear();
  }

  /** The checks, the latest first. */
  get list() {
    return [...this.runs.values()].sort((one, other) => other.began_ms - one.began_ms || String(other.id).localeCompare(String(one.id), 'en', { numeric: true }));
  }
}

// Removes every second sample, so that the remaining ones still cover the whole duration of a long
// check.
function thinned(samples) {
  return samples.filter((_, index) => index % 2 === 0 || index === samples.length - 1);
}
