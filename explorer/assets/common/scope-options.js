// The entries of a menu of scopes, in the order of `quorate list`.

import { html } from './preact-helpers.js';

export function scopeOptions(scopes) {
  const options = (isMain) => scopes.filter(({ main }) => main === isMain).map(({ name }) => html`<option key=${name} value=${name}>${name}</option>`);
  const others = options(false);
  return html`${options(true)}${others.length > 0 && html`<optgroup label="Special cases">${others}</optgroup>`}`;
}
