// The home page: the lessons, then the ways to start a check, to open a file and to measure, and below them the checks.

import { html, ignoreDoubleClick, useEffect, useKeys, useRef, useState } from '../common/preact-helpers.js';
import { get } from '../common/api.js';
import { HelpDialog, Notice, TopBar, toggleTheme } from '../common/dialogs.js';
import { Runs } from './checks-data.js';
import { Learn } from './learn.js';
import { Run } from './runs.js';
import { Simulation, useSimulation } from './simulation.js';
import { OpenFile, useUpload } from './upload.js';
import { icon } from '../common/icons.js';
import { scopeOptions } from '../common/scope-options.js';
import { capital, label } from '../common/text.js';

/** The home page. `wanted` is the check that the command line asked for. `openTrace` and `openResult` show
 * the content of a file. */
export function HomePage({ wanted, openTrace, openResult }) {
  const [, refresh] = useState(0);
  const [runs] = useState(() => new Runs(() => refresh((number) => number + 1)));
  const [models, setModels] = useState(null);
  const [notice, setNotice] = useState(null);
  const [first, setFirst] = useState(null);
  const [dialog, setDialog] = useState(null);
  const [newest, setNewest] = useState(null);
  const say = (error) => setNotice({ kind: 'bad', text: error.message, hint: error.hint });
  const [simulation, simulate] = useSimulation(say);
  const upload = useUpload(openTrace, openResult, say);
  useEffect(() => {
    get('/models').then(setModels).catch(say);
    get('/opened?brief=1').then(setFirst).catch(say);
    runs.load().then((list) => { if (list.length === 0 && wanted) return start(wanted); return null; }).catch(say);
    return () => runs.close();
  }, []);
  useKeys((key) => {
    if (key === '?') setDialog('help');
    else if (key === 't') toggleTheme();
    else return false;
    return true;
  });
  const start = (request) => runs.start(request).then((run) => setNewest(run.id));
  const stop = (id) => runs.stop(id).catch(say);
  const open = (files) => {
    setNotice(null);
    upload.open(files);
  };
  // The lessons make way only for a check that the command line has asked for.
  const lessons = models && html`<${Learn} protocols=${models.protocols} />`;
  return html`
    <${TopBar} place="lessons, and checks of protocols" hasServer=${true} help=${() => setDialog('help')} />
    ${notice && html`<${Notice} ...${notice} close=${() => setNotice(null)} />`}
    <main class="home first">${!wanted && lessons}<div class="ways">
      <section class="start" aria-labelledby="start-title"><h1 id="start-title">Check a protocol</h1>
        ${models ? html`<${StartForm} models=${models} wanted=${wanted} start=${start} simulate=${simulate} say=${say} unsay=${() => setNotice(null)} />` : html`<p class="quiet">Loading…</p>`}</section>
      <section aria-labelledby="open-title"><h2 id="open-title">Open a file</h2><${OpenFile} upload=${{ ...upload, open }} first=${first} /></section>
      ${models?.protocols.some((one) => one.experiments.length > 0) && html`<section aria-labelledby="to-measure-title"><h2 id="to-measure-title">Measure</h2>
        <div class="way to-measure"><a class="text-button" href="#/measure">${icon('target')} Measure a protocol</a><span class="quiet">how fast it is and what it costs, in many simulated runs</span></div></section>`}</div>
      <section class="runs" aria-labelledby="runs-title"><h2 id="runs-title">Checks</h2>
        ${simulation && html`<${Simulation} simulation=${simulation} openTrace=${openTrace} say=${say} />`}
        ${runs.list.length === 0 && !simulation && html`<p class="empty quiet">No check was started yet. Choose a protocol. To see a counterexample, also choose one of its seeded bugs.</p>`}
        ${runs.list.slice(0, 12).map((run) => html`<${Run} key=${run.id} run=${run} samples=${runs.samples.get(run.id) ?? []} stop=${stop} isNew=${run.id === newest} />`)}
      </section>
      ${wanted && lessons}
    </main>
    ${dialog === 'help' && html`<${HelpDialog} close=${() => setDialog(null)} />`}`;
}

function StartForm({ models, wanted, start, simulate, say, unsay }) {
  const boundsPanel = useRef(null);
  const send = useStarting(unsay, (error) => {
    if (error.kind === 'bounds' && boundsPanel.current) boundsPanel.current.open = true;
    say(error);
  });
  const [form, setForm] = useState(() => initialForm(models, wanted));
  const protocol = models.protocols.find((one) => one.name === form.protocol) ?? models.protocols[0];
  const set = (change) => setForm({ ...form, ...change });
  const choose = (name) => set({ protocol: name, scope: scopeOf(models, name), bug: '', network: '', bounds: {} });
  const scope = protocol.scopes.find((one) => one.name === form.scope) ?? protocol.scopes[0];
  const bugs = [...protocol.bugs, ...protocol.liveness_bugs];
  const bug = bugs.find((one) => one.name === form.bug);
  const network = form.network || bug?.network;
  const bounds = Object.fromEntries(Object.entries(form.bounds).map(([name, value]) => [name, String(value).trim()]).filter(([, value]) => value !== ''));
  const submit = (event) => {
    event.preventDefault();
    send(start, { protocol: protocol.name, scope: scope?.name, bug: bug?.name ?? null, network, set: bounds, keep_going: form.keepGoing });
  };
  const chooseBug = (name) => {
    const chosen = bugs.find((one) => one.name === name);
    set({ bug: name, network: '', scope: chosen?.scope ?? form.scope, bounds: {} });
  };
  return html`<form onSubmit=${submit}>
    <div class="fields">
      <label>Protocol<select name="protocol" value=${protocol.name} onChange=${(event) => choose(event.target.value)}>
        ${models.protocols.map((one) => html`<option key=${one.name} value=${one.name}>${one.name}</option>`)}</select></label>
      <label>Seeded bug<select name="bug" value=${form.bug} onChange=${(event) => chooseBug(event.target.value)}>
        <option value="">none</option>${bugs.map((one) => html`<option key=${one.name} value=${one.name}>${one.name}</option>`)}</select></label>
      <label>Scope<select name="scope" value=${scope?.name} onChange=${(event) => set({ scope: event.target.value, bounds: {} })}>
        ${scopeOptions(protocol.scopes)}</select></label>
      ${(protocol.networks.length > 0 || network) && html`<${NetworkChoice} networks=${protocol.networks} chosen=${network} isNeeded=${Boolean(bug?.network)}
        choose=${(name, fitting) => set({ network: name, ...(fitting && fitting !== form.scope && { scope: fitting, bounds: {} }) })} />`}
    </div>
    <div class="go"><button type="submit" class="text-button primary">${icon('play')} Start</button>
      <button type="button" class="text-button simulate" title="Random runs for 30 seconds, without a scope: all bounds that you leave empty are drawn"
        onClick=${() => send(simulate, { protocol: protocol.name, bug: bug?.name ?? null, set: bounds })}>Simulate</button>
      <label class="check"><input type="checkbox" checked=${form.keepGoing} onChange=${() => set({ keepGoing: !form.keepGoing })} /> continue after a violation</label>
      <a class="link-button to-scopes" href=${`#/compare/${encodeURIComponent(protocol.name)}`}>compare scopes</a></div>
    <p class="explain">${bug ? html`${bug.summary} ${bug.breaks && html`Violates the property <strong>${bug.breaks}</strong>.`}` : html`${capital(protocol.summary)}${protocol.paper && html`: ${paperText(protocol.paper)}`}`}</p>
    ${scope && html`<p class="explain quiet">${scope.summary}</p>`}
    <details class="bounds" ref=${boundsPanel}><summary>Bounds</summary><div class="fields">${protocol.bounds.map((bound) => html`<${Bound} key=${bound.name} bound=${bound} value=${form.bounds[bound.name] ?? ''} otherwise=${scope?.bounds?.[bound.name]}
      change=${(value) => set({ bounds: { ...form.bounds, [bound.name]: value } })} />`)}</div></details>
  </form>`;
}

// Returns a function that passes a request to `begin`, once for a double click or while an earlier one is on its way.
function useStarting(onStart, onError) {
  const isStarting = useRef(false);
  return async (begin, request) => {
    if (isStarting.current) return;
    isStarting.current = true;
    ignoreDoubleClick();
    onStart();
    await begin(request).catch(onError);
    isStarting.current = false;
  };
}

// `choose` gets the name of a network, and a scope in which it is defined. The command line may have chosen a list of
// links, which `networks` lacks.
function NetworkChoice({ networks, chosen = '', isNeeded, choose }) {
  const all = !chosen || networks.some(({ name }) => name === chosen) ? networks : [...networks, { name: chosen }];
  const onChange = ({ target }) => choose(target.value, all.find(({ name }) => name === target.value)?.scope);
  return html`<label>Liveness in the network<select name="network" value=${chosen} onChange=${onChange}>
    <option value="" disabled=${isNeeded}>not checked</option>${all.map(({ name, summary }) => html`<option key=${name} value=${name} title=${summary}>${name}</option>`)}</select></label>`;
}

function paperText(paper) {
  return label(typeof paper === 'string' ? paper : paper.title ?? JSON.stringify(paper), 300);
}

function scopeOf(models, name) {
  const scopes = models.protocols.find((one) => one.name === name)?.scopes ?? [];
  return (scopes.find((one) => one.name === 'small') ?? scopes[0])?.name;
}

function initialForm(models, wanted) {
  const protocol = models.protocols.find((one) => one.name === wanted?.protocol)?.name ?? models.protocols[0]?.name;
  return { protocol, scope: wanted?.scope ?? scopeOf(models, protocol), bug: wanted?.bug ?? '', network: wanted?.network ?? '', bounds: { ...wanted?.set }, keepGoing: Boolean(wanted?.keep_going) };
}

// The server checks the values, because a browser cannot show its own error at a field that is folded away.
function Bound({ bound, value, otherwise, change }) {
  const names = (bound.values ?? []).map((one) => (typeof one === 'string' ? one : one.name));
  const onInput = (event) => change(event.target.value);
  const asIs = otherwise === undefined ? 'as in the scope' : `${otherwise}`;
  return html`<label title=${bound.summary}>${bound.name}${bound.aliases.map((alias) => ` / ${alias}`)}${names.length
    ? html`<select value=${value} onChange=${onInput}><option value="">${asIs}</option>${names.map((name) => html`<option key=${name} value=${name}>${name}</option>`)}</select>`
    : html`<input name=${bound.name} inputmode="numeric" value=${value} placeholder=${asIs} onInput=${onInput} />`}</label>`;
}
