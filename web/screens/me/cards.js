/** The layout of a member's own pages. */

/** @import { Content } from "../../types.js" */
import { html } from "../../ui/html.js";

/**
 * A function such as `readersCard()` starts to load its data, and returns this.
 * @typedef {() => Content} Card
 */

/**
 * Two columns at a desk. A phone shows `first` above `second`.
 * @type {(first: Card[], second: Card[]) => Content}
 */
export const renderColumns = (first, second) => html`
  <div class="columns wide">
    ${[first, second].map((cards) => html`<div class="stack">${cards.map((draw) => draw())}</div>`)}
  </div>`;

/**
 * A card that shows only its title until it is opened.
 * @type {(title: string, content: Content) => Content}
 */
export const renderFoldedCard = (title, content) => html`
  <section class="card"><details class="folded">
    <summary><h2>${title}</h2></summary><div class="stack">${content}</div>
  </details></section>`;
