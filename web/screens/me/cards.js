/** The layout of a member's own pages. */

/** @import { Content } from "../../types.js" */
import { html } from "../../parts/html.js";

/** @typedef {() => Content} Card A function such as `readersCard()` starts to load its data, and returns this. */

/** Two columns at a desk. A phone shows `first` above `second`. @type {(first: Card[], second: Card[]) => Content} */
export const columns = (first, second) => html`
  <div class="columns wide">
    ${[first, second].map((cards) => html`<div class="stack">${cards.map((draw) => draw())}</div>`)}
  </div>`;
