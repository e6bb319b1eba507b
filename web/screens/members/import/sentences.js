/** Puts the service's notes about a file into the user's language. The others stay English. */

import { html } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/** The first that matches counts. */
const SENTENCES = /** @type {const} */ ([
  ["other_sheet", /^Sheet “(?<value>.+)” is not imported/],
  ["above_header", /^The header is row \d+\. Not imported above/],
  ["no_header", /^Column (?<value>\w+) is not imported/],
  ["hidden_column", /^Column “(?<value>.+)” is hidden/],
  ["comments", /^Comments on cells/],
  ["totals", /^Totals and repeated headers/],
  ["merged_cells", /^Merged cells/],
]);

/** @param {string} sentence */
export function renderTranslated(sentence) {
  for (const [key, pattern] of SENTENCES) {
    const match = pattern.exec(sentence);
    if (match) return t(`import.says.${key}`, { value: match.groups?.value ?? "" });
  }
  return html`<span lang="en">${sentence}</span>`;
}
