/** Shows what the reader of a file has left out, in the user's language. A note that is not listed here stays English. */

import { t } from "../../texts/app/index.js";
import { html, nothing } from "../../ui/html.js";
import { loadStyles } from "../../ui/render.js";

await loadStyles(new URL("columns.css", import.meta.url));

const OTHER_SHEET = /^Sheet “(?<name>.+)” is not imported/;
/** The first that matches counts. */
const SENTENCES = /** @type {const} */ ([
  ["above_header", /^The header is row \d+\. Not imported above/],
  ["no_header", /^Column (?<value>\w+) is not imported/],
  ["hidden_column", /^Column “(?<value>.+)” is hidden/],
  ["comments", /^Comments on cells/],
  ["totals", /^Totals and repeated headers .*? \(?(?<value>\d[-\d, …]*)\)?\.$/],
  ["hidden_rows", /^Not imported: .*?rows? \(?(?<value>[-\d, …]+)\)?\. The row is hidden/],
  ["long_rows", /^Not imported: .*?rows? \(?(?<value>[-\d, …]+)\)?\. The row has more cells/],
  ["joined_rows", /^Not imported: .*?rows? \(?(?<value>[-\d, …]+)\)?\. A quotation mark/],
  ["garbled_rows", /^Not imported: .*?rows? \(?(?<value>[-\d, …]+)\)?\. The row or the header has garbled/],
  ["merged_cells", /^Merged cells/],
]);

/** @param {string} sentence */
function renderTranslated(sentence) {
  for (const [key, pattern] of SENTENCES) {
    const match = pattern.exec(sentence);
    if (match) return t(`import.says.${key}`, { value: match.groups?.value ?? "" });
  }
  return html`<span lang="en">${sentence}</span>`;
}

/**
 * The note that names the chosen sheet is left to the caller, which also offers the other sheets.
 * @param {{sheet?: string | null, notes: string[]}} table
 */
export function renderNotes({ sheet, notes }) {
  const others = notes.filter((note) => note !== `Sheet “${sheet}” is read.` && !OTHER_SHEET.test(note));
  // A workbook can have a dozen sheets, so they share one line.
  const sheets = notes.flatMap((note) => OTHER_SHEET.exec(note)?.groups?.name ?? []);
  const aboutSheets = t("import.says.other_sheets", { count: sheets.length, value: sheets.join(", ") });
  const lines = [...(sheets.length ? [aboutSheets] : []), ...others.map(renderTranslated)];
  if (!lines.length) return nothing;
  return html`<ul class="ds-alert import-notes" data-color="info">
    ${lines.map((line) => html`<li>${line}</li>`)}</ul>`;
}
