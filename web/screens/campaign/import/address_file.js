/**
 * Opens a file of postal addresses as a table, and proposes a field for each column, such as `street` or `floors`. The
 * file is a spreadsheet, or GeoJSON such as OpenStreetMap's. `address_rows.js` then reads the addresses from the table.
 */

/** @import { Borders } from "../../../canvass/outline.js" */
/** @import { FetchRows, Layout, Remembered, Table } from "./columns.js" */
import { boundsOfBorders } from "../../../canvass/outline.js";
import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";
import { UNKNOWN } from "./address_list.js";
import { HEADERS } from "./address_words.js";
import { featureTable, tableOfRows, tagsOf } from "./columns.js";
import { isJson, readFeatures } from "./geojson.js";

const MAX_GEOJSON_MEGABYTES = 100;

/**
 * The fields that a column can hold, with the headers that suggest each.
 * @type {Layout}
 */
export const ADDRESS_LAYOUT = Object.fromEntries(
  /** @type {(keyof typeof HEADERS)[]} */ (Object.keys(HEADERS)).map((field) => [
    field,
    { label: t(`columns.${field}`), names: HEADERS[field].split(/,\s+/), isRepeatable: field === "other" },
  ]),
);

/**
 * The URL of an OpenStreetMap search, from which the officer can export the addresses around the borders.
 * @param {Borders} borders
 */
export function mapSearchUrl(borders) {
  const [west, south, east, north] = boundsOfBorders(borders);
  const query = `[out:json];nwr["addr:housenumber"](${[south, west, north, east]});out center;`;
  return `https://overpass-turbo.eu/?Q=${encodeURIComponent(query)}&R`;
}

/**
 * Throws ValidationError if the file is too large or unreadable.
 * @param {File} file
 * @param {Remembered} remembered The fields that were chosen for the columns of earlier files.
 * @param {FetchRows} fetchRows
 * @returns {Promise<Table>}
 */
export async function openAddresses(file, remembered, fetchRows) {
  if (await isJson(file)) return openGeoJson(file, remembered);
  const table = tableOfRows(await fetchRows(), ADDRESS_LAYOUT, remembered);
  return table.lacksHeader ? guessColumns(table) : unmapRowNumbers(table);
}

/**
 * Returns a table with a row for each feature, and a column for each tag.
 * @type {(file: File, remembered: Remembered) => Promise<Table>}
 */
async function openGeoJson(file, remembered) {
  if (file.size > MAX_GEOJSON_MEGABYTES * 1e6)
    throw new ValidationError({ file: t("addresses.too_large", { limit: MAX_GEOJSON_MEGABYTES }) });
  const features = await readFeatures(file);
  const isOpenStreetMap = features.some((feature) => tagsOf(feature)["addr:housenumber"]);
  // OpenStreetMap has hundreds of other tags, and some name people.
  const isColumn = (/** @type {string} */ tag) => !isOpenStreetMap || tag.startsWith("addr:");
  return featureTable(features, ADDRESS_LAYOUT, remembered, isColumn);
}

/**
 * Guesses the columns. "Storgatan | 2" is a street and a number, and "Storgatan 2 | 3 | 2" an address, floors and doors.
 * @type {(table: Table) => Table}
 */
function guessColumns(table) {
  const isStreetAndNumber = table.rows.every((row) => row.length === 2 && row[1] !== UNKNOWN && !/\d/.test(row[0]));
  const fields = isStreetAndNumber ? ["street", "number"] : ["street", "floors", "doors"];
  return { ...table, columns: table.columns.map((column, index) => ({ ...column, field: fields[index] ?? "" })) };
}

/**
 * A column "Nr" is proposed as the house number. This withdraws the proposal if the column only counts 1, 2, 3, and the
 * streets already have their house numbers.
 * @param {Table} table
 * @returns {Table}
 */
function unmapRowNumbers(table) {
  const street = table.columns.findIndex(({ field }) => field === "street");
  const number = table.columns.findIndex(({ field }) => field === "number");
  const countsRows = table.rows.every((row, index) => Number(row[number]) === index + 1);
  const streetsHaveNumbers = table.rows.every((row) => /\d/.test(row[street] ?? ""));
  if (!countsRows || !streetsHaveNumbers) return table;
  return {
    ...table,
    columns: table.columns.map((column, index) => (index === number ? { ...column, field: "" } : column)),
  };
}
