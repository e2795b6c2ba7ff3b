// The page of free play: a cluster that runs while the player disturbs it.

import { html, useKeys, useLayoutEffect, useState } from '../common/preact-helpers.js';
import { post } from '../common/api.js';
import { HelpDialog, Notice, TopBar, toggleTheme } from '../common/dialogs.js';
import { icon } from '../common/icons.js';
import { count, label } from '../common/text.js';
import { Diagram } from '../diagram/diagram.js';
import { FlightPanel, StatePicture } from '../trace/panels.js';
import { ServerCards } from '../trace/server-cards.js';
import { PLAY_SPEEDS, useGameAddress } from './address.js';
import { GameMenus, MessageButtons, ServerControls } from './controls.js';
import { useGame } from './game.js';
import { InvariantsPanel } from './invariants.js';
import { Stage } from './stage.js';

/** The page. `setup` is the result of `loadPlay`; `openTrace` shows a trace on its own page. */
export function PlayPage({ setup, openTrace }) {
  const [isRunning, setRunning] = useState(!setup.isPaused);
  const [speed, setSpeed] = useState(setup.speed);
  // The cluster waits while the mouse is over the list of messages, so that no button moves away under it.
  const [isHeld, setHeld] = useState(false);
  const [error, setError] = useState(null);
  const [hasHelp, setHelp] = useState(false);
  const [opened, setOpened] = useState(new Set());
  const pause = () => setRunning(false);
  const fail = (reason) => {
    pause();
    setError(reason);
  };
  const player = useGame(setup.first, fail);
  const { game } = player;
  const { trace, at } = game;
  useLayoutEffect(() => { if (game.hasJustViolated) pause(); }, [game]);
  useTicks(player, isRunning && !isHeld, PLAY_SPEEDS[speed]);
  const openGame = useGameAddress(setup, { game, speed, isRunning });
  const transport = transportOf(player, pause, () => setRunning(!isRunning));
  useKeys((key) => playKey(key, transport, () => setHelp(true)));
  const view = { at, pin: null };
  const open = () => post('/traces/follow', { ...trace.instance, path: trace.path() })
    .then((opened) => openTrace({ ...opened, remarks: trace.data.remarks }), fail);
  return html`
    <${TopBar} place=${html`${setup.menu.protocol}<span class="quiet"> free play</span>`} hasServer=${true} help=${() => setHelp(true)}>
      <button type="button" class="text-button" name="open" title="Minimise, compare, share or export the steps so far" onClick=${open}>${icon('branch')} Open as a path</button>
    <//>
    ${error && html`<${Notice} kind="bad" text=${`This did not work: ${error.message}`} hint=${error.hint} close=${() => setError(null)} />`}
    <main class="play-page" data-step=${at} data-rests=${String(game.rests)} aria-busy=${String(player.isBusy)} onClick=${dropFocus}>
      <h1 class="sr">Free play</h1>
      <div class="play-bar" onKeyDown=${(event) => spaceInMenu(event, transport.toggle)}>
        <${PlayButtons} player=${player} transport=${transport} isRunning=${isRunning} speed=${speed} setSpeed=${setSpeed} />
        <${GameMenus} setup=${setup} openGame=${openGame} />
      </div>
      <${PlayLimits} game=${game} mostSteps=${setup.mostSteps} />
      <div class="play-split">
        <section class="cluster" aria-label="The cluster" style=${`--servers: ${game.state.actors.length}`}>
          <${Stage} player=${player} interval=${PLAY_SPEEDS[speed]} />
          <p class="outlook">${outlookOf(game, isRunning && isHeld)}</p>
          <${ServerControls} player=${player} />
          ${trace.data.flaw && html`<p>The seeded bug <strong>${trace.data.bug}</strong>: ${trace.data.flaw.summary}</p>`}
          <p class="quiet">${setup.menu.advice}</p>
        </section>
        <div class="inspector play-picture" tabindex="0" role="region" aria-label="What the servers store"><${StatePicture} trace=${trace} view=${view} /></div>
        <div class="inspector" tabindex="0" role="region" aria-label="The current state">
          <${InvariantsPanel} player=${player} pause=${pause} openGame=${openGame} />
          <div onPointerEnter=${(event) => setHeld(event.pointerType === 'mouse')} onPointerLeave=${() => setHeld(false)}>
            <${FlightPanel} trace=${trace} view=${view} buttons=${(message) => html`<${MessageButtons} player=${player} message=${message} />`} />
          </div>
          <${ServerCards} trace=${trace} view=${view} opened=${opened} setOpened=${setOpened} />
        </div>
        <section class="diagram-side" aria-label="Events">
          <p class="diagram-bar quiet">Click a step to go back to it.</p>
          <${Diagram} trace=${trace} view=${view} onSelect=${transport.rewind} />
        </section>
      </div>
    </main>
    ${hasHelp && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

// After a click with the mouse, the space bar is to pause the game, and not to press that button again.
function dropFocus({ detail: clicks, target }) {
  if (clicks > 0) target.closest('button')?.blur();
}

// A menu keeps the focus after a choice, and the space bar would open it again. Enter and the arrows still operate it.
function spaceInMenu(event, toggle) {
  if (event.key !== ' ' || !event.target.matches('select')) return;
  event.preventDefault();
  toggle();
}

function useTicks({ game, isBusy, tick }, isOn, interval) {
  useLayoutEffect(() => {
    if (!isOn || isBusy || game.rests) return undefined;
    const timer = setTimeout(tick, interval);
    return () => clearTimeout(timer);
  }, [game, isBusy, isOn, interval]);
}

// Returns the commands that move through time. Most of them pause, or the cluster would at once run on.
function transportOf({ act, undo }, pause, toggle) {
  const pausing = (command) => (row) => {
    pause();
    command(row);
  };
  return {
    toggle,
    step: pausing(() => act((now) => now.stepped())),
    back: pausing(() => act((now) => (now.at > 0 ? now.rewound(now.at - 1) : now))),
    rewind: pausing((row) => act((now) => now.rewound(row))),
    undo: pausing(undo),
  };
}

function playKey(key, { toggle, step, back, undo }, help) {
  const commands = { ' ': toggle, j: step, ArrowRight: step, ArrowDown: step, k: back, ArrowLeft: back, ArrowUp: back, u: undo, t: toggleTheme, '?': help };
  commands[key]?.();
  return key in commands;
}

function PlayButtons({ player: { game, canUndo, reset }, transport, isRunning, speed, setSpeed }) {
  return html`<div class="play-buttons">
    <button type="button" class="text-button primary" name="run" title="Run or pause (space)" onClick=${transport.toggle}>${icon(isRunning ? 'pause' : 'play')} ${isRunning ? 'Pause' : 'Run'}</button>
    <button type="button" class="text-button" name="step" title="Take the next step (j)" disabled=${game.rests} onClick=${transport.step}>${icon('last')} Step</button>
    <button type="button" class="text-button" name="undo" title="Go back to just before your last click (u)" disabled=${!canUndo} onClick=${transport.undo}>${icon('past')} Undo</button>
    <button type="button" class="text-button" name="reset" onClick=${reset}>${icon('first')} Reset</button>
    <label>speed <select name="speed" value=${speed} onChange=${(event) => setSpeed(event.target.value)}>${Object.keys(PLAY_SPEEDS).map((name) => html`<option value=${name}>${name}</option>`)}</select></label>
  </div>`;
}

function outlookOf({ upcoming, answer }, isHeld) {
  if (upcoming) return html`<span class="quiet">${isHeld ? 'Waits while you point at the messages:' : 'Next:'}</span> ${label(upcoming.label, 200)}`;
  const endings = {
    quiescent: 'No message can arrive, and no timer is due. Your move.',
    stalled: 'Some servers keep timing out in vain, so their timers now wait for you. Heal a link, restart a server, or fire a timer.',
  };
  return endings[answer.ending];
}

function PlayLimits({ game: { position, trace, at }, mostSteps }) {
  const limits = position.limits.map((name) => `${trace.data.bounds[name]} ${name}`);
  if (at >= mostSteps) limits.push(`${count(mostSteps)} steps`);
  if (limits.length === 0) return null;
  return html`<${Notice} kind="warning" text=${`This game has room for only ${limits.join(' and ')}, so steps that need more are left out.`}
    hint="That is a limit of Quorate, and not of the protocol. Go back, or reset." />`;
}
