// The page of a search with several findings, which leads to the page of each.

import { html, useKeys, useState } from '../common/preact-helpers.js';
import { HelpDialog, TopBar } from '../common/dialogs.js';
import { VerdictHead } from '../common/outcome.js';
import { label, sentence, shorten } from '../common/text.js';
import { pageKeys } from '../measure-page.js';

/** Lists the `findings`. `result` has the outcome of the search, and the switch to the other parts of the page. */
export function FindingsPage({ findings, result: { outcome, partsSwitch } }) {
  const [help, setHelp] = useState(false);
  useKeys(pageKeys(() => setHelp(true)));
  const others = { ...outcome, checks: outcome.checks.filter((check) => check.class !== 'finding') };
  return html`<${TopBar} place="the findings of a search" hasServer=${false} help=${() => setHelp(true)} />
    <main class="outcome-page">
      <${VerdictHead} outcome=${others} own=${{}}>${partsSwitch && html`<div class="forms">${partsSwitch}</div>`}<//>
      <ol class="search-findings">${findings.map(({ name, summary, path }) => html`<li class="panel violation">
        <h2><a href=${`./${path.map(encodeURIComponent).join('/')}`}>${label(name, 200)}</a></h2>
        ${summary.map((text) => html`<p><bdi>${sentence(shorten(text, 2000))}</bdi></p>`)}</li>`)}</ol>
    </main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}
