// The part of the home page from which visitors learn a protocol.

import { html } from '../common/preact-helpers.js';

/** Shows a link to each scenario, by protocol. */
export function Learn({ protocols }) {
  const taught = protocols.filter(({ scenarios }) => scenarios.length > 0);
  if (taught.length === 0) return null;
  return html`<section class="learn" aria-labelledby="learn-title"><h2 id="learn-title">Learn a protocol</h2>
    <div class="way">${taught.map((protocol) => html`<${Lessons} key=${protocol.name} protocol=${protocol} />`)}</div>
  </section>`;
}

function Lessons({ protocol }) {
  const link = ({ name, title, summary }) => html`<li key=${name}>
    <a href=${`#/scenario/${encodeURIComponent(protocol.name)}/${encodeURIComponent(name)}`} title=${summary}>${title}</a></li>`;
  return html`<div class="lessons"><h3>${protocol.name}</h3>
    <ul aria-label=${`Scenarios of ${protocol.name}`}>${protocol.scenarios.map(link)}</ul></div>`;
}
