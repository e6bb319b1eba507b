/** Shows the text and the files of a mailing or an invitation. */

import { lookUp } from "../../api/client.js";
import { formatNumber } from "../../texts/formats.js";

const TAG = /^<(\/?)(p|h3|h4|ul|li|strong|em|a|br)\b/;
/** @type {Record<string, string>} */
const ENTITIES = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#34;": '"', "&#39;": "'" };

/** @param {string} text */
const decode = (text) => text.replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity);

/**
 * @param {string} name
 * @param {string} tag
 */
function createElement(name, tag) {
  const element = document.createElement(name);
  const [, address] = tag.match(/ href="([^"]*)"/) ?? [];
  if (address) element.setAttribute("href", decode(address));
  if (name === "a") Object.assign(element, { target: "_blank", rel: "noreferrer" });
  return element;
}

/**
 * Returns the text as mail formats it.
 * @param {string} text
 */
export const formattedText = async (text) =>
  elementsOf((await lookUp("/mail/mailings/preview", { body: { text } })).html);

/**
 * Returns the text for paper, where a named link reads `the report (https://example.org)`.
 * @param {string} text
 */
export async function printedText(text) {
  const root = await formattedText(text);
  for (const link of root.querySelectorAll("a")) {
    const address = link.getAttribute("href")?.replace(/^(mailto|tel):/i, "") ?? "";
    const isSpeltOut = [address, address.replace(/^https?:\/\//i, "")].includes(link.textContent ?? "");
    if (!isSpeltOut)
      link.after(
        Object.assign(document.createElement("span"), { className: "anywhere", textContent: ` (${address})` }),
      );
  }
  return root;
}

/**
 * Pages may not parse markup, so this builds the few elements that mail's HTML can have.
 * @param {string} html
 */
export function elementsOf(html) {
  const root = Object.assign(document.createElement("div"), { className: "formatted" });
  /** @type {HTMLElement} */
  let parent = root;
  for (const piece of html.split(/(<[^>]*>)/)) {
    const [, isEnd, name] = piece.match(TAG) ?? [];
    if (!name) parent.append(decode(piece));
    else if (isEnd) parent = parent.parentElement ?? root;
    else if (name === "br") parent.append(createElement(name, piece));
    else parent = parent.appendChild(createElement(name, piece));
  }
  return root;
}

/**
 * `Agenda.pdf (120 kB)`
 * @param {Mail["FileResponse"]} file
 */
export const describeFile = ({ name, size }) =>
  `${name} (${size < 1e6 ? `${Math.ceil(size / 1000)} kB` : `${formatNumber(size / 1e6)} MB`})`;
