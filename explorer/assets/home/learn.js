// The part of the home page from which visitors learn a protocol.

import { html } from '../common/preact-helpers.js';

/** Shows links to the free play and the scenarios of each protocol. */
export function Learn({ protocols }) {
  const taught = protocols.filter((one) => one.free_play || one.scenarios.length > 0);
  if (taught.length === 0) return null;
  return html`<section class="learn" aria-labelledby="learn-title"><h2 id="learn-title">Learn a protocol</h2>
    <div class="way">${taught.map((protocol) => html`<${Lessons} key=${protocol.name} protocol=${protocol} />`)}</div>
  </section>`;
}

function Lessons({ protocol }) {
  const link = ({ name, title, summary }) => html`<li key=${name}>
    <a href=${`#/scenario/${encodeURIComponent(protocol.name)}/${encodeURIComponent(name)}`} title=${summary}>${title}</a></li>`;
  const play = html`<li class="to-play"><a href=${`#/play/${encodeURIComponent(protocol.name)}`} title="A running cluster that you disturb">Free play</a></li>`;
  return html`<div class="lessons"><h3>${protocol.name}</h3>
    <ul aria-label=${`Learn ${protocol.name}`}>${protocol.scenarios.map(link)}${protocol.free_play && play}</ul></div>`;
}
