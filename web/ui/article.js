/** A longer text that head office writes. `# ` starts a heading and `- ` an item. Nothing in it is markup. */

import { html } from "./html.js";

/** @param {string} block */
function show(block) {
  if (block.startsWith("# ")) return html`<h2>${block.slice(2)}</h2>`;
  // A bullet would hide the minus in a sum, as in "- 50 kr".
  if (!block.startsWith("- ") || /^- +[\d-]/m.test(block)) return html`<p class="prose">${block}</p>`;
  return html`<ul>${block.split("\n").map((line) => html`<li>${line.slice(2)}</li>`)}</ul>`;
}

/** A heading, the lines of a list, or the lines of a paragraph. */
const BLOCK = /^# .*|^- .*(?:\n- .*)*|^.*\S.*(?:\n(?![#-] ).*\S.*)*/gm;

/** @param {string} text */
export const article = (text) => html`<div class="article">${text.match(BLOCK)?.map(show)}</div>`;
