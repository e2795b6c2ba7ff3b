// The page of a scenario: one large caption, the ring, and the logs of all servers.

import { html, useEffect, useKeys, useMemo, useState } from './common/preact-helpers.js';
import { get } from './common/api.js';
import { HelpDialog, Notice, TopBar, toggleTheme } from './common/dialogs.js';
import { icon } from './common/icons.js';
import { setQuery } from './common/links.js';
import { ClusterRing, LOST_AT } from './common/ring.js';
import { sentence } from './common/text.js';
import { codeOfGame, linkOfPlay } from './play/address.js';
import { StatePicture } from './trace/panels.js';

// Milliseconds in which a message moves on.
const LESSON_INTERVAL = 400;
// Parts of a link: where a message stands on its way, and when it has arrived.
const ON_ITS_WAY = 0.35;
const ARRIVED = 0.85;

/** Shows the scenario in `trace`, from the row `start` on. The script of its scope is no part of the lesson. */
export function LessonPage({ trace, start, partsSwitch, hasServer }) {
  const { scenario, data: { protocol, prefix_steps: first } } = trace;
  const last = trace.rows - 1;
  const within = (row) => Math.max(first, Math.min(last, row || 0));
  const [at, setAt] = useState(within(start));
  const [error, setError] = useState(null);
  const [hasHelp, setHelp] = useState(false);
  const go = (row) => {
    setAt(within(row));
    setQuery({ at: within(row) });
  };
  const stops = [first, ...trace.steps.map((_, index) => index + 1).filter((row) => row === last || trace.note(row))];
  const earlier = stops.findLast((row) => row < at);
  const later = stops.find((row) => row > at);
  const moves = { back: () => go(earlier ?? at), next: () => go(later ?? at) };
  useKeys((key) => lessonKey(key, { ...moves, go, at, last, help: () => setHelp(true) }));
  useEffect(() => { document.title = `${protocol}: ${scenario.title} – Quorate`; }, []);
  const playOn = async () => {
    const game = await get(`/scenarios/${protocol}/${scenario.name}/games/${at - first}`);
    location.hash = linkOfPlay(protocol, { game: await codeOfGame(game) });
  };
  return html`
    <${TopBar} place=${html`${protocol}<span class="quiet"> lesson</span>`} hasServer=${hasServer} help=${() => setHelp(true)}>${partsSwitch}<//>
    ${error && html`<${Notice} kind="bad" text=${`This did not work: ${error.message}`} close=${() => setError(null)} />`}
    <main class="lesson-page" data-step=${at - first}>
      <h1>${scenario.title}</h1>
      <${LessonCaption} trace=${trace} at=${at} first=${first} />
      <div class="lesson-controls">
        <button type="button" class="text-button" name="back" title="The previous note (←)" disabled=${at === first} onClick=${moves.back}>${icon('previous')} Back</button>
        <button type="button" class="text-button primary" name="next" title="The next note (→)" disabled=${at === last} onClick=${moves.next}>Next ${icon('next')}</button>
        <input type="range" aria-label="Step" title="Single steps (j and k)" min=${first} max=${last} value=${at} onInput=${(event) => go(Number(event.target.value))} />
        ${hasServer && scenario.cluster && html`<button type="button" class="text-button" name="play-on" onClick=${() => playOn().catch(setError)}>${icon('play')} <span>Play on<span class="wide-only"> from here</span></span></button>`}
        ${hasServer && html`<${NextLesson} protocol=${protocol} next=${scenario.next} isDue=${at === last} />`}
      </div>
      <div class="lesson-pictures">
        ${scenario.cluster && html`<${LessonRing} trace=${trace} at=${at} badges=${scenario.cluster.badges[at - first]} />`}
        <${StatePicture} trace=${trace} view=${{ at, pin: stops.includes(at) ? earlier ?? at : null }} />
      </div>
    </main>
    ${hasHelp && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

function lessonKey(key, { back, next, go, at, last, help }) {
  const commands = {
    ArrowRight: next, ' ': next, ArrowLeft: back, j: () => go(at + 1), k: () => go(at - 1),
    Home: () => go(0), End: () => go(last), t: toggleTheme, '?': help,
  };
  commands[key]?.();
  return key in commands;
}

// The captions of all steps lie unseen below the shown one, so that nothing moves when a longer one comes.
function LessonCaption({ trace, at, first }) {
  const unseen = useMemo(() => Array.from({ length: trace.rows - first }, (_, index) => html`<div class="unseen">${captionOf(trace, first + index, first)}</div>`), [trace]);
  return html`<div class="caption"><div aria-live="polite">${captionOf(trace, at, first)}</div>${unseen}</div>`;
}

// A step without a note has its event as the caption.
function captionOf(trace, at, first) {
  const note = at === first ? trace.scenario.summary : trace.note(at);
  const place = at === first ? 'The beginning' : `Step ${trace.number(at)} of ${trace.lastNumber}`;
  return html`<p class="quiet">${place}${note && at > first && `: ${trace.label(at)}`}</p>
    <p class="note">${sentence(note || trace.label(at))}</p>`;
}

function NextLesson({ protocol, next, isDue }) {
  const href = next ? `#/scenario/${protocol}/${next.name}` : '#/home';
  return html`<a class=${isDue ? 'text-button primary next-lesson' : 'text-button next-lesson'} href=${href} title=${next?.title}>${next ? 'Next lesson' : 'All lessons'} ${icon('last')}</a>`;
}

function LessonRing({ trace, at, badges }) {
  const servers = badges.map((badge, lane) => ({ name: trace.names[lane], badge }));
  const isCut = (link) => link.some((lane) => badges[lane]?.is_cut_off);
  return html`<${ClusterRing} servers=${servers} links=${trace.scenario.cluster.links} isCut=${isCut} packets=${lessonPackets(trace, at, servers.length)} interval=${LESSON_INTERVAL} />`;
}

// Returns what the step has delivered, lost or sent, and what a later step will deliver. Each direction of a link shows
// one message, because a scenario leaves many in flight that it never needs.
function lessonPackets(trace, at, servers) {
  const between = trace.routes.filter(({ from, to, sent }) => from !== to && Math.max(from, to) < servers && sent <= at);
  const ended = between.filter(({ row, how }) => row === at && how !== 'ignored');
  const flying = between.filter(({ row, how, sent }) => (row === null || row > at) && (sent === at || how === 'delivered' || how === 'lost'));
  const byLink = new Map();
  for (const { from, to, row, how, sent, message } of [...ended, ...flying]) {
    const isLost = row === at && how === 'lost';
    const part = row === at && sent < at ? ARRIVED : ON_ITS_WAY;
    const packet = { key: message.id, label: message.label, from, to, isLost, isCurrent: row === at, part: isLost ? LOST_AT : part };
    if (!byLink.has(`${from} ${to}`)) byLink.set(`${from} ${to}`, packet);
  }
  return [...byLink.values()];
}
