/** Puts the service's usual sentences about a file into the reader's language. The others stay English. */

import { html } from "../../../parts/html.js";
import { t } from "../../../texts/app/index.js";
import { translate } from "../../../texts/language.js";
import { programme } from "../../../texts/programme.js";
import { fieldName } from "./imports.js";

const POST_NAMES = Object.values(programme.posts)
  .map((post) => translate(post.name))
  .join(", ");

/** The first that matches counts. */
const SENTENCES = /** @type {const} */ ([
  ["email", /^Not an e-mail address/],
  ["phone", /^Not a telephone number/],
  ["personal_number", /^Write it as YYYYMMDD-NNNN/],
  ["day", /^(Not a day|There is no such day|The year has two digits)/],
  ["day_as_number", /^The cell has a number/],
  ["date_order", /^Day and month can be in either order/],
  ["future", /^The day is in the future/],
  ["before_joining", /^The day is before the member joined/],
  ["changed_cell", /^(The spreadsheet has|The number has lost|The cell has a date|The cell has an error)/],
  ["lost_letter", /^A letter was lost/],
  ["required", /^No member matches this row/],
  ["no_key", /^Missing\. Each row needs/],
  ["half_name", /^Fill in both the first and the last name/],
  ["half_leave", /^(Send both `left_on`|A leave needs)/],
  ["has_left", /^The member left on (?<value>[\d-]+), but/],
  ["reason", /^Not a known reason/],
  ["post", /^Not a known post/],
  ["post_taken", /^Another member holds this post/],
  ["post_rights", /^Only a chair of the post's unit/],
  ["language", /^Not a known language/],
  ["similar_unit", /^No unit has this code or name\. Did you mean (?<value>.+)\?/],
  ["unit", /^No unit has this code or name/],
  ["several_units", /^Several units have this name\. Write the code: (?<value>.+)\./],
  ["other_unit", /is not within the import's unit|^Your rights do not reach/],
  ["repeated", /^Row (?<value>\d+) (has|is) the same/],
  ["other_person", /seems to be another person/],
  ["several_members", /^The row matches several members/],
  ["no_person", /^The row (is a total|repeats the header)/],
  ["cells", /^The row has (more|fewer) cells/],
  ["protected", /^The person has protected personal details/],
  ["hidden_row", /^The row is hidden/],
  ["other_sheet", /^Sheet “(?<value>.+)” is not imported/],
  ["above_header", /^The header is row \d+\. Not imported above/],
  ["no_header", /^Column (?<value>\w+) is not imported/],
  ["hidden_column", /^Column “(?<value>.+)” is hidden/],
  ["comments", /^Comments on cells/],
  ["removed", /^This member was (erased|merged)/],
]);

/** @param {string} sentence */
export function translated(sentence) {
  for (const [key, pattern] of SENTENCES) {
    const match = pattern.exec(sentence);
    if (match) return t(`import.says.${key}`, { value: match.groups?.value ?? "", posts: POST_NAMES });
  }
  return html`<span lang="en">${sentence}</span>`;
}

/**
 * Returns one line for each fault of a rejected row. The service joins them as `field: sentence; field: sentence`.
 * @param {Membership["ImportRowResponse"]} row
 */
export function faultsOf({ problem, values }) {
  return (problem ?? "").split(/; (?=[a-z_.\d]+: )/).map((fault) => {
    const [, field, sentence = fault] = /^([a-z_.\d]+): (.*)/s.exec(fault) ?? [];
    const cell = field && html`<span class="anywhere">${fieldName(field)}: ${values[field] || "–"}</span>`;
    return html`<div>${cell}<small class="detail">${translated(sentence)}</small></div>`;
  });
}
