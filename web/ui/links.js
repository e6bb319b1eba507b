/**
 * The links in a text that also appears on a public page, such as a petition's. Links are such a text's only markup:
 * a bare URL, or a named link like `[the report](https://example.org)`. The server renders them with `format_links`.
 */

/** @import { Content } from "../types.js" */
import { html } from "./html.js";

/** A URL can have a pair of parentheses, as in `/wiki/Lund_(stad)`. */
const PARENTHESES = String.raw`\([^\s<>()]*\)`;
const URL_PART = String.raw`(?:[^\s<>()"]|${PARENTHESES})`;
/** The sentence's punctuation is no part of a bare URL. */
const URL_END = String.raw`(?:[^\s<>()".,;:!?*'”\]]|${PARENTHESES})`;
const NAMED_LINK = String.raw`\[([^[\]\n]+)\]\(((?:https?://|mailto:|tel:)${URL_PART}+)\)`;
const LINK = new RegExp(`${NAMED_LINK}|https?://${URL_PART}*${URL_END}`, "gi");

/**
 * Returns the text with links that can be followed.
 * @param {string} text
 */
export function withLinks(text) {
  /** @type {Content[]} */
  const pieces = [];
  let position = 0;
  for (const match of text.matchAll(LINK)) {
    const [written, name = written, url = written] = match;
    pieces.push(text.slice(position, match.index));
    pieces.push(html`<a class="anywhere" href=${url} target="_blank" rel="noreferrer">${name}</a>`);
    position = match.index + written.length;
  }
  return [...pieces, text.slice(position)];
}

/**
 * Returns the text for paper, where a named link reads `the report (https://example.org)`.
 * @param {string} text
 */
export const spellOutLinks = (text) =>
  text.replace(LINK, (written, name, url) => (name ? `${name} (${url})` : written));
