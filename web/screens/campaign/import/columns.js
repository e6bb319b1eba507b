/** Proposes a field for each column of a table, and reads its cells by field. */

import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";

/**
 * @typedef {object} Field
 * @property {string} label
 * @property {string[]} names The headers that mean the field, the most certain first.
 * @property {RegExp} [fits] Matches the values that the field can have.
 * @property {boolean} [isRepeatable] Whether several columns can hold the field.
 */
/**
 * The fields of one kind of file.
 * @typedef {Record<string, Field>} Layout
 */
/**
 * The `field` that the unit has chosen for each `header` of earlier files.
 * @typedef {Membership["MappedColumn"][]} Remembered
 */
/**
 * An empty `field` leaves the column out.
 * @typedef {{name: string, field: string, examples: string[]}} Column
 */
/**
 * Rows of trimmed cells.
 * @typedef {string[][]} Rows
 */
/**
 * Has the service read the chosen file. With `prefixes`, it leaves out the rows in which no cell begins with one of them.
 * The `columns` are all empty if the file has no header.
 * @typedef {(prefixes?: string[]) => Promise<{columns: string[], rows: Rows}>} FetchRows
 */
/**
 * GeoJSON has a feature for each row.
 * @typedef {{columns: Column[], rows: Rows, features?: any[], lacksHeader?: boolean}} Table
 */

const MAX_EXAMPLES = 5;
const MAX_LISTED = 25;

/** @param {string} name */
const normaliseHeader = (name) => name.toLowerCase().replace(/[\s_.-]/g, "");

/**
 * Returns a test for any of the names, which ignores case and spacing.
 * @param {string[]} names
 */
export const isNamed = (names) => (/** @type {string} */ name) =>
  names.some((knownName) => normaliseHeader(knownName) === normaliseHeader(name));

/**
 * Lists some distinct values, to say what was found in a file.
 * @param {string[]} values
 */
export function listSome(values) {
  const distinct = [...new Set(values)].filter(Boolean);
  if (!distinct.length) return "–";
  return distinct.slice(0, MAX_LISTED).join(", ") + (distinct.length > MAX_LISTED ? " …" : "");
}

/**
 * @param {Rows} rows
 * @param {number} index
 */
function examplesOf(rows, index) {
  const examples = new Set();
  for (const row of rows) {
    if (row[index]) examples.add(row[index]);
    if (examples.size === MAX_EXAMPLES) break;
  }
  return [...examples];
}

/**
 * Proposes each column's field from the unit's earlier answers, or else from its header, if most of its values fit.
 * @param {string[]} headers
 * @param {Rows} rows
 * @param {Layout} layout
 * @param {Remembered} remembered
 * @returns {Column[]}
 */
function proposeColumns(headers, rows, layout, remembered) {
  const columns = headers.map((name, index) => ({ name, field: "", examples: examplesOf(rows, index) }));
  const known = Object.entries(layout).flatMap(([field, { names }]) => names.map((header) => ({ header, field })));
  const undecided = new Set(columns);
  // The first match decides, so an earlier answer beats a known header, and a certain header a less certain one.
  for (const { header, field } of [...remembered, ...known]) {
    const column = [...undecided].find(({ name }) => isNamed([header])(name));
    if (!column) continue;
    if (!field) {
      // The unit has earlier chosen to leave this column out.
      undecided.delete(column);
      continue;
    }
    if (!layout[field]) continue;
    const { fits = /./, isRepeatable } = layout[field];
    const isTaken = !isRepeatable && columns.some((otherColumn) => otherColumn.field === field);
    if (isTaken) continue;
    const fitting = column.examples.filter((text) => fits.test(text));
    if (fitting.length < column.examples.length / 2) continue;
    column.field = field;
    undecided.delete(column);
  }
  return columns;
}

/**
 * Returns the table of the rows that the service has read.
 * @param {Awaited<ReturnType<FetchRows>>} found
 * @param {Layout} layout
 * @param {Remembered} remembered
 * @returns {Table}
 */
export function tableOfRows({ columns, rows }, layout, remembered) {
  const headers = columns.map((name, index) => name || t("columns.unnamed", { number: index + 1 }));
  return { columns: proposeColumns(headers, rows, layout, remembered), rows, lacksHeader: !columns.some(Boolean) };
}

/**
 * A feature's properties. OpenStreetMap's own format has them one level down.
 * @param {any} feature
 */
export const tagsOf = (feature) => feature?.properties?.tags ?? feature?.properties ?? {};

/**
 * Returns the properties of GeoJSON features as a table.
 * @param {any[]} features
 * @param {Layout} layout
 * @param {Remembered} remembered
 * @param {(name: string) => boolean} [isWanted]
 * @returns {Table}
 */
export function featureTable(features, layout, remembered, isWanted = () => true) {
  const tagsByFeature = features.map(tagsOf);
  const tagNames = new Set(tagsByFeature.flatMap((tags) => Object.keys(tags)));
  const headers = [...tagNames].filter(isWanted);
  const rows = tagsByFeature.map((tags) => headers.map((name) => String(tags[name] ?? "").trim()));
  return { columns: proposeColumns(headers, rows, layout, remembered), rows, features };
}

/**
 * Returns a function that gives the value of a field in a row. Several columns of one field are joined.
 * Throws ValidationError if a field is repeated though it cannot be, or if no column holds one of the `needed` fields.
 * @param {Table} table
 * @param {Layout} layout
 * @param {string[]} needed
 */
export function cellReader({ columns }, layout, needed) {
  /** @type {Record<string, number[]>} */
  const positions = {};
  for (const [field, { label, isRepeatable }] of Object.entries(layout)) {
    positions[field] = columns.flatMap((column, index) => (column.field === field ? [index] : []));
    if (positions[field].length > 1 && !isRepeatable)
      throw new ValidationError({ file: t("import.repeated", { field: label }) });
  }
  const missing = needed.filter((field) => !positions[field].length);
  if (missing.length) {
    const expected = missing.map((field) => `${layout[field].label} (${layout[field].names[0]})`).join(", ");
    throw new ValidationError({
      file: t("columns.missing", { expected, found: listSome(columns.map(({ name }) => name)) }),
    });
  }
  return (/** @type {string[]} */ row, /** @type {string} */ field) =>
    positions[field].flatMap((index) => row[index] || []).join(", ");
}
