/** Templates. Values in them are always text, never markup. */

export { keyed } from "../lib/lit-html/directives/keyed.js";
export { live } from "../lib/lit-html/directives/live.js";
export { repeat } from "../lib/lit-html/directives/repeat.js";
export { html, noChange, nothing, render, svg } from "../lib/lit-html/lit-html.js";
