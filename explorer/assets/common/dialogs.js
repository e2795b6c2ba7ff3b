// Dialogs, menus, notices, and the bar at the top of every page.

import { html, classes, preference, setPreference, useEffect, useLayoutEffect, useRef, useState } from './preact-helpers.js';
import { watchServer } from './api.js';
import { LEGEND } from '../diagram/shapes.js';
import { icon, logo } from './icons.js';
import { label } from './text.js';

/** A modal dialog. Escape or a click outside closes it. */
export function Dialog({ title, close, children }) {
  const dialog = useRef(null);
  useEffect(() => {
    const before = document.activeElement;
    dialog.current.showModal();
    return () => before?.focus?.();
  }, []);
  const onClick = (event) => {
    if (event.target === dialog.current) close();
  };
  return html`<dialog ref=${dialog} aria-labelledby="dialog-title" onClose=${close} onClick=${onClick}>
    <div class="dialog-body"><header><h2 id="dialog-title">${title}</h2>
      <button type="button" class="icon-button" aria-label="Close" onClick=${close}>${icon('close')}</button></header>
    ${children}</div>
  </dialog>`;
}

const KEYS = [
  ['j  ↓  →', 'next step'],
  ['k  ↑  ←', 'previous step'],
  ['Home  End', 'to the beginning, to the end'],
  ['v', 'to the violation; in a history: to the operations that contradict each other'],
  ['space', 'play, pause'],
  ['u', 'free play: undo'],
  ['p', 'pin the step, to compare other steps with it'],
  ['c', 'fade or show the steps outside of the causal past'],
  ['m', 'show the trace minimised, or as found'],
  ['/', 'search events or operations'],
  ['n  N', 'next, previous match'],
  ['[  ]', 'previous, next trace or branch'],
  ['+  −', 'history: zoom in, zoom out'],
  ['←  →', 'history: earlier, later; in its chart: previous, next operation of a process'],
  ['s', 'share a link'],
  ['t', 'dark or light theme'],
  ['?', 'show this list'],
];

/** Shows the keyboard shortcuts and the meaning of the signs in the diagram. */
export function HelpDialog({ close }) {
  const [isOn, setOn] = useState(preference('shortcuts', true));
  const toggle = () => {
    setPreference('shortcuts', !isOn);
    setOn(!isOn);
  };
  return html`<${Dialog} title="Keyboard shortcuts and signs" close=${close}>
    <div class="help-columns">
      <table class="keys"><tbody>${KEYS.map(([keys, what]) => html`<tr key=${what}><th scope="row">${keys.split('  ').map((key) => html`<kbd>${key}</kbd> `)}</th><td>${what}</td></tr>`)}</tbody></table>
      <ul class="legend">${LEGEND.map(([kind, d, what]) => html`<li key=${what}><svg class="space-time" viewBox="0 0 18 18" width="18" height="18" aria-hidden="true" focusable="false"><path class=${kind} d=${d} /></svg>${what}</li>`)}</ul>
    </div>
    <label class="check"><input type="checkbox" checked=${isOn} onChange=${toggle} /> use single letters as shortcuts</label>
  <//>`;
}

/** Shows a link to copy, or the reason why there is none, with another way to share. */
export function ShareDialog({ link, about, problem, offer, close }) {
  const field = useRef(null);
  const [copied, setCopied] = useState(false);
  useEffect(() => { field.current?.select(); }, [link]);
  const copy = async () => {
    field.current.select();
    try {
      await navigator.clipboard.writeText(link);
      setCopied(true);
    } catch {
      setCopied(document.execCommand('copy'));
    }
  };
  return html`<${Dialog} title="Share" close=${close}>
    ${problem ? html`<p>${problem}</p>${offer && html`<p class="share"><button type="button" class="text-button primary" onClick=${offer.take}>${icon('download')} ${offer.name}</button></p>`}` : html`
      <p>${about}</p>
      <div class="share"><input ref=${field} type="text" readonly value=${link} aria-label="Link" />
      <button type="button" class="text-button primary" onClick=${copy}>${copied ? 'Copied' : 'Copy'}</button></div>`}
  <//>`;
}

/** The menu of export formats. Each format has an `id`, a `name`, and a description `what`. */
export function ExportMenu({ formats, take }) {
  const [isOpen, setOpen] = useState(false);
  const menu = useRef(null);
  useEffect(() => {
    if (!isOpen) return undefined;
    menu.current.querySelector('[role=menuitem]')?.focus();
    const close = (event) => { if (!menu.current.contains(event.target)) setOpen(false); };
    document.addEventListener('pointerdown', close);
    return () => document.removeEventListener('pointerdown', close);
  }, [isOpen]);
  const onKeyDown = (event) => menuKey(event, menu.current, () => setOpen(false));
  return html`<div class="menu" ref=${menu} onKeyDown=${isOpen ? onKeyDown : undefined}>
    <button type="button" class="text-button" aria-haspopup="menu" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>${icon('download')} <span class="wide-only">Export</span><span class="sr narrow-only">Export</span></button>
    ${isOpen && html`<div class="menu-list" role="menu" aria-label="Export as">${formats.map((format) => html`<button type="button" role="menuitem" key=${format.id} data-format=${format.id}
      onClick=${() => { setOpen(false); take(format.id); }}><b>${format.name}</b><span class="quiet">${format.what}</span></button>`)}</div>`}
  </div>`;
}

function menuKey(event, menu, close) {
  const items = [...menu.querySelectorAll('[role=menuitem]')];
  const at = items.indexOf(document.activeElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1 }[event.key];
  if (event.key === 'Escape' || event.key === 'Tab') {
    close();
    if (event.key === 'Escape') menu.querySelector('button').focus();
  } else if (to !== undefined) items[(to + items.length) % items.length].focus();
  else return;
  if (event.key !== 'Tab') event.preventDefault();
  event.stopPropagation();
}

/** Switches between the dark and the light theme. Until the first switch, the page has the theme of the
 * system. */
export function toggleTheme() {
  const root = document.documentElement;
  const isDark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = isDark ? 'light' : 'dark';
  setPreference('theme', root.dataset.theme);
}

/** Describes the instance that a page shows, for the bar at the top. */
export function placeOf({ protocol, scope, bug }) {
  return html`${label(protocol, 40)}<span class="quiet"> ${label(scope ?? '', 40)}${bug && html`, with ${label(bug, 60)}`}</span>`;
}

/** The bar at the top of a page: its subject, its tools, and a notice if the server has stopped. */
export function TopBar({ place, hasServer, help, children }) {
  const [isThere, setThere] = useState(true);
  // A new bar means a new page, which would otherwise open at the scroll position of the previous one.
  useLayoutEffect(() => { scrollTo(0, 0); }, []);
  useEffect(() => (hasServer ? watchServer(setThere) : undefined), [hasServer]);
  return html`${!isThere && html`<${Notice} kind="bad" text="The server of this page has ended. You can still read the page, but it cannot load anything new." hint="To reconnect, start quorate explore on the same port." />`}<header class="topbar">
    ${hasServer ? html`<a class="brand" href="#/home">${logo()}<span>Quorate</span></a>` : html`<span class="brand">${logo()}<span>Quorate</span></span>`}
    <p class="place">${place}</p>
    <div class="tools">${children}
      <button type="button" class="icon-button" aria-label="Dark or light theme" title="Dark or light theme (t)" onClick=${toggleTheme}>${icon('theme')}</button>
      <button type="button" class="icon-button" aria-label="Keyboard shortcuts and signs" title="Keyboard shortcuts and signs (?)" onClick=${help}>${icon('help')}</button>
    </div>
  </header>`;
}

const NOTICE_ICONS = { bad: 'cross', warning: 'warning', good: 'check' };

/** A notice above the page: an error (`bad`), a warning, a success (`good`) or other information. `text`
 * may be a list of paragraphs. With `close`, the notice stays in view until the visitor dismisses it. */
export function Notice({ kind, text, hint, close }) {
  const texts = [text].flat();
  return html`<div class=${classes('notice', kind, close && 'in-view')} role=${kind === 'bad' ? 'alert' : 'status'}>
    ${icon(NOTICE_ICONS[kind] ?? 'info')}<div class="notice-text">${texts.map((one, index) => html`<p key=${index}>${one}${index === texts.length - 1 && hint && html` <span class="quiet">${hint}</span>`}</p>`)}</div>
    ${close && html`<button type="button" class="icon-button" aria-label="Dismiss" onClick=${close}>${icon('close')}</button>`}
  </div>`;
}
