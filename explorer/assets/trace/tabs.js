// The tabs of a trace page: the trace and its branches. Each can be shown as found, minimised, or without
// the seeded bug. A branch is stored as the place where it leaves another trace and the events after that,
// so it fits into a URL.

import { post } from '../common/api.js';
import { decode, encode } from '../common/links.js';
import { Trace } from './data.js';

/** The forms in which a trace can be shown. The first is the original one. */
export const FORMS = [
  { id: 'found', name: 'as found' },
  { id: 'minimised', name: 'minimised' },
  { id: 'right', name: 'without the bug' },
];

/** Returns the forms that are possible for a trace. Minimising needs a trace that violates or reaches a
 * property. */
export function formsOf({ data, violation, loop }, hasServer) {
  const isPossible = { found: true, minimised: hasServer && violation !== null && !loop, right: hasServer && Boolean(data.bug) };
  return FORMS.filter(({ id }) => isPossible[id]);
}

/** The tabs of a page, and the traces that are already loaded for them. */
export class Tabs {
  /** `load` returns the JSON of the page's own trace in a given form. */
  constructor(load) {
    this.load = load;
    this.list = [{ id: 0, name: 'Trace', form: 'found', from: null, path: [], code: null, isClosed: false }];
    this.traces = new Map();
  }

  /** The tabs that are not closed. */
  get open() {
    return this.list.filter((tab) => !tab.isClosed);
  }

  tab(id) {
    return this.list.find((tab) => tab.id === id);
  }

  /** Returns the title of a tab in a form. A branch of a trace without the bug is also labelled as being
   * without it. */
  name({ id, form }) {
    const { name } = FORMS.find((one) => one.id === form);
    if (id === 0) return this.open.length > 1 ? `Trace, ${name}` : name;
    const isRight = form !== 'right' && this.isWithoutBug(id) && 'without the bug';
    return [this.tab(id)?.name ?? 'A branch', form !== 'found' && name, isRight].filter(Boolean).join(', ');
  }

  isWithoutBug(id) {
    const { from } = this.tab(id) ?? {};
    return Boolean(from) && (from.form === 'right' || this.isWithoutBug(from.tab));
  }

  /** Stores the form in which a tab was last shown, and reopens the tab if it was closed. */
  remember({ id, form }) {
    this.list = this.list.map((tab) => (tab.id === id ? { ...tab, form, isClosed: false } : tab));
  }

  /** Returns the trace of a tab if it is already loaded. */
  known(id, form) {
    return this.traces.get(`${id} ${form}`);
  }

  /** Returns the trace of a tab in a form, and loads it if necessary. */
  async trace(id, form) {
    const known = this.known(id, form);
    if (known) return known;
    const trace = new Trace(form === 'right' ? await withoutBug(await this.trace(id, 'found'))
      : id === 0 ? await this.load(form) : await this.branch(this.tab(id), form));
    this.traces.set(`${id} ${form}`, trace);
    return trace;
  }

  async branch(tab, form) {
    if (!tab) throw new Error('the URL names a branch that it does not contain');
    const { id, from, path } = tab;
    if (form !== 'found') {
      const found = await this.trace(id, 'found');
      return followed(found, found.path(), form);
    }
    const parent = await this.trace(from.tab, from.form);
    return branched(parent, [...parent.path(from.row), ...path], from.set);
  }

  /** Opens a branch in which `action` happens after `row`, instead of the trace's next event. At the end of a
   * branch, extends this branch; anywhere else, creates a new one. */
  async take({ id, form }, row, action) {
    const parent = await this.trace(id, form);
    const tab = this.tab(id);
    const goesOn = id > 0 && form === 'found' && row === parent.rows - 1;
    const path = goesOn ? [...tab.path, action] : [action];
    const from = goesOn ? tab.from : { tab: id, form, row };
    const number = goesOn ? id : this.unusedId;
    const data = await branched(parent, [...parent.path(row), action]);
    await this.put(number, from, path);
    this.forget(number);
    this.traces.set(`${number} found`, new Trace(data));
    return number;
  }

  /** Opens a branch that ends in `row`, and has the bounds in `set`. */
  async raise({ id, form }, row, set) {
    const number = this.unusedId;
    await this.put(number, { tab: id, form, row, set }, []);
    this.forget(number);
    return number;
  }

  get unusedId() {
    return Math.max(...this.list.map((one) => one.id)) + 1;
  }

  forget(id) {
    for (const key of [...this.traces.keys()]) if (key.startsWith(`${id} `)) this.traces.delete(key);
  }

  async put(id, from, path) {
    const raised = Object.entries(from.set ?? {}).map((bound) => bound.join(' '));
    const tab = { id, name: [`Branch ${id}`, ...raised].join(', '), form: 'found', from, path, isClosed: false };
    const code = await encode({ id, from: [from.tab, from.form, from.row], path, set: from.set });
    const others = this.list.filter((one) => one.id !== id);
    this.list = [...others, { ...tab, code }].sort((one, other) => one.id - other.id);
  }

  /** Closes a branch. Its data is kept as long as other branches begin in it. */
  close(id) {
    this.list = this.list.map((tab) => (tab.id === id ? { ...tab, isClosed: true } : tab));
    const isNeeded = (tab) => !tab.isClosed || this.list.some((other) => other.from?.tab === tab.id);
    while (!this.list.every(isNeeded)) this.list = this.list.filter(isNeeded);
  }

  /** Returns the rows of a trace in which open branches begin. */
  forks({ id, form }) {
    const leaving = this.open.filter(({ from }) => from?.tab === id && from.form === form);
    return new Set(leaving.map(({ from }) => from.row));
  }

  /** The codes of all branches for the URL. Closed branches have a hyphen in front. */
  get codes() {
    return this.list.filter((tab) => tab.code).map((tab) => (tab.isClosed ? `-${tab.code}` : tab.code));
  }

  /** Adds the branches of a URL that are not known yet. If it has other branches under the known numbers, it comes from
   * another window, and its branches replace all known ones. */
  async add(codes) {
    const branches = await Promise.all(codes.map(branchIn));
    if (branches.some((branch) => this.tab(branch.id) && !beginsWith(this.tab(branch.id), branch))) {
      for (const { id } of this.list.splice(1)) this.forget(id);
    }
    for (const { id, from, path, isClosed } of branches) {
      if (this.tab(id) || !this.tab(from.tab)) continue;
      await this.put(id, from, path);
      if (isClosed) this.list = this.list.map((one) => (one.id === id ? { ...one, isClosed } : one));
    }
  }
}

// Reads a branch from its code in a URL.
async function branchIn(text) {
  const isClosed = text.startsWith('-');
  const { id, from: [tab, form, row], path, set } = await decode(isClosed ? text.slice(1) : text);
  return { id, from: { tab, form, row, set }, path, isClosed };
}

// Whether a tab is this branch, perhaps extended by events that the visitor has chosen at its end.
function beginsWith(tab, { from, path }) {
  return JSON.stringify([tab.from, tab.path.slice(0, path.length)]) === JSON.stringify([from, path]);
}

/** Loads a path of the same instance in another form. */
function followed(trace, path, form) {
  return post(`/traces/follow${formQuery(form)}`, { ...trace.instance, path });
}

// Sends no property, so that the server chooses the one that the branch violates. This can be another
// property than that of the trace from which the branch leaves.
function branched(trace, path, raised = {}) {
  return post('/traces/follow', { ...trace.instance, set: { ...trace.instance.set, ...raised }, property: null, path });
}

// Executes the steps of the trace in the model without the seeded bug, up to the first step that is
// impossible there.
function withoutBug(trace) {
  return post('/traces/follow?as_far=1', { ...trace.instance, bug: null, path: trace.path() });
}

/** Returns the query by which the API selects a form. */
export function formQuery(form) {
  return form === 'found' ? '' : `?${form}=1`;
}
