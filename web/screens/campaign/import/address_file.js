/**
 * Turns a file of postal addresses into the text of an address list, which an officer can correct before areas are made
 * from it. The file is a spreadsheet, or GeoJSON such as OpenStreetMap's.
 *
 * `openAddresses` reads the file as a table, and proposes a field for each column. `listAddresses` then reads an address
 * from each row, and has `address_lines.js` write a line for each entrance or flat:
 *
 *     Street     Number  Floors  Doors
 *     Storgatan  2       3       2       becomes  Storgatan 2; 3; 2
 *     Storgatan  4 B                     becomes  Storgatan 4B
 *     Storgatan  6       ?               becomes  Storgatan 6; ?     (`UNKNOWN`: nobody has counted the doors)
 */

/** @import { Borders } from "../../../canvass/outline.js" */
/** @import { Layout, Remembered, Table } from "./tables.js" */
import { boundsOf } from "../../../canvass/outline.js";
import { Invalid } from "../../../parts/errors.js";
import { t } from "../texts/index.js";
import { groupEntrances, removeSpaces, SINGLE_DOOR, writeLines } from "./address_lines.js";
import { FLAT, MAX_LINES, UNKNOWN } from "./address_list.js";
import { HEADERS } from "./address_words.js";
import { readSheets } from "./sheets.js";
import { cellReader, featureTable, findTable } from "./tables.js";
import { readFeatures, readText } from "./text_files.js";

/**
 * @typedef {object} Address
 * @property {string} street
 * @property {string} number
 * @property {string} flat
 * @property {{town: string, village: string, other: string, postcode: string}} locality Each part can be empty.
 * @property {string} doors The floors and the doors on each, such as "3; 2", or empty if the file does not say.
 * @property {number[]} point The longitude and latitude, or empty if the file has none.
 * @property {string[]} row All the cells of its row.
 */

const MAX_MEGABYTES = 100;
/** The values of `building` that mean one door. */
const HOUSES = ["house", "detached", "semidetached_house", "bungalow"];

/** The fields that a column can hold, with the headers that suggest each. @type {Layout} */
export const ADDRESSES = Object.fromEntries(
  /** @type {(keyof typeof HEADERS)[]} */ (Object.keys(HEADERS)).map((field) => [
    field,
    { label: t(`columns.${field}`), names: HEADERS[field].split(/,\s+/), isRepeatable: field === "other" },
  ]),
);

/** The URL of an OpenStreetMap search, from which the officer can export the addresses around the borders. @param {Borders} borders */
export function mapSearchUrl(borders) {
  const [west, south, east, north] = boundsOf(borders);
  const query = `[out:json];nwr["addr:housenumber"](${[south, west, north, east]});out center;`;
  return `https://overpass-turbo.eu/?Q=${encodeURIComponent(query)}&R`;
}

/**
 * Raises Invalid if the file is too large or unreadable.
 * @param {File} file
 * @param {Remembered} remembered The fields that were chosen for the columns of earlier files.
 * @returns {Promise<Table>}
 */
export async function openAddresses(file, remembered) {
  if (file.size > MAX_MEGABYTES * 1e6) throw new Invalid({ file: t("addresses.too_large", { limit: MAX_MEGABYTES }) });
  const isJson = /^\s*\{/.test(await readText(file.slice(0, 100)));
  if (isJson) return openGeoJson(file, remembered);
  const sheets = await readSheets(file);
  const table = findTable(sheets, ADDRESSES, remembered);
  const hasKnownHeader = table.columns.some(({ field }) => field);
  if (hasKnownHeader) return withoutRowNumbers(table);
  const rows = sheets[0].filter((row) => row.some(Boolean));
  // A first row of several cells without any digit cannot be an address. The officer then chooses the fields.
  const hasUnknownHeader = rows[0].length > 1 && !/\d/.test(rows[0].join());
  return hasUnknownHeader ? table : tableWithoutHeader(rows);
}

/** A feature's properties. OpenStreetMap's own format has them one level down. @param {any} feature */
const tagsOf = (feature) => feature?.properties?.tags ?? feature?.properties ?? {};

/** Returns a table with a row for each feature, and a column for each tag. @type {(file: File, remembered: Remembered) => Promise<Table>} */
async function openGeoJson(file, remembered) {
  const features = await readFeatures(file);
  const isOpenStreetMap = features.some((feature) => tagsOf(feature)["addr:housenumber"]);
  // OpenStreetMap has hundreds of other tags, and some name people.
  const isColumn = (/** @type {string} */ tag) => !isOpenStreetMap || tag.startsWith("addr:");
  return featureTable(features, ADDRESSES, remembered, isColumn);
}

/**
 * Guesses the columns. "Storgatan | 2" is a street and a number, and "Storgatan 2 | 3 | 2" an address, floors and doors.
 * @type {(rows: string[][]) => Table}
 */
function tableWithoutHeader(rows) {
  const width = rows.reduce((most, row) => Math.max(most, row.length), 0);
  const isStreetAndNumber = rows.every((row) => row.length === 2 && row[1] !== UNKNOWN && !/\d/.test(row[0]));
  const fields = isStreetAndNumber ? ["street", "number"] : ["street", "floors", "doors"];
  const columns = Array.from({ length: width }, (_, index) => ({
    name: t("columns.unnamed", { number: index + 1 }),
    field: fields[index] ?? "",
    examples: rows.slice(0, 3).map((row) => row[index] ?? ""),
  }));
  return { columns, rows, lacksHeader: true };
}

/**
 * Leaves out a column such as "Nr" if it only numbers the rows, and the streets already have their house numbers.
 * @param {Table} table
 * @returns {Table}
 */
function withoutRowNumbers(table) {
  const street = table.columns.findIndex(({ field }) => field === "street");
  const number = table.columns.findIndex(({ field }) => field === "number");
  const countsRows = table.rows.every((row, index) => Number(row[number]) === index + 1);
  if (!countsRows || !table.rows.every((row) => /\d/.test(row[street] ?? ""))) return table;
  return {
    ...table,
    columns: table.columns.map((column, index) => (index === number ? { ...column, field: "" } : column)),
  };
}

/**
 * @typedef {object} FileContent
 * @property {string} list The text of the address list.
 * @property {number} streetless How many addresses were left out because they have no street.
 * @property {number} duplicates How many were left out because they repeat another.
 * @property {string[]} differing The unused columns in which those duplicates differ, so that they may be separate homes.
 */

/**
 * Raises Invalid if the table has no address within the borders, or too many.
 * @param {Table} table
 * @param {Borders} borders Only a map's addresses are compared with them. Without any, all addresses count.
 * @returns {FileContent}
 */
export function listAddresses(table, borders) {
  const isGeoJson = Boolean(table.features);
  const all = readRows(table);
  if (!all.some(({ street }) => street)) throw new Invalid({ file: t("addresses.no_tags") });
  const inside = isGeoJson && borders.length ? all.filter(isWithin(borders)) : all;
  const usable = inside.filter(({ street }) => street);
  if (!usable.length) throw new Invalid({ file: t("addresses.none_inside", { count: all.length }) });
  const entrances = groupEntrances(usable);
  if (entrances.length > MAX_LINES) throw new Invalid({ file: t("addresses.too_many", { count: entrances.length }) });
  const lines = writeLines(entrances, isGeoJson);
  const differing = table.columns.filter(({ field }, index) => !field && entrances.some((rows) => differ(rows, index)));
  return {
    list: lines.join("\n"),
    streetless: inside.length - usable.length,
    duplicates: usable.length - lines.length,
    differing: differing.map(({ name }) => name),
  };
}

/** @type {(table: Table) => Address[]} */
function readRows(table) {
  const hasVillages = table.columns.some(({ field }) => field === "village");
  const requiredFields = hasVillages ? [] : ["street"];
  const cell = cellReader(table, ADDRESSES, requiredFields);
  return table.rows.flatMap((row, index) => {
    // In the list, a semicolon ends the address.
    const text = (/** @type {string} */ field) =>
      cell(row, field)
        .replaceAll(";", ",")
        .replace(/[\s"]+/g, " ")
        .trim();
    const address = readAddress(text, row);
    return table.features ? addressesOfFeature(address, table.features[index]) : [address];
  });
}

/**
 * Returns whether two of an entrance's rows are for the same flat, but have different values in a column.
 * @param {Address[]} entrance
 * @param {number} column
 */
function differ(entrance, column) {
  /** @type {Map<string, string>} */
  const valueByFlat = new Map();
  for (const { flat, row } of entrance) {
    const value = row[column];
    if (!value) continue;
    if (valueByFlat.has(flat) && valueByFlat.get(flat) !== value) return true;
    valueByFlat.set(flat, value);
  }
  return false;
}

/**
 * The flat's number follows the street, as in "Storgatan 4 lgh 1101", or has a cell of its own, as "1101" or "lgh 1101".
 * @type {(streetCell: string, flatCell: string) => {street: string, flat: string}}
 */
function readStreetAndFlat(streetCell, flatCell) {
  const match = FLAT.exec(streetCell);
  if (match) return { street: match[1], flat: match[2] };
  return { street: streetCell, flat: flatCell.replace(/^(lgh\.?|flat) ?(?=\d{4}$)/i, "") };
}

/** @type {(floors: string, doors: string) => Address["doors"]} */
function writeDoors(floors, doors) {
  if (floors === UNKNOWN) return UNKNOWN;
  return floors || doors ? `${floors || 1}; ${doors || 1}` : "";
}

/**
 * @param {(field: string) => string} text Returns a field of the row.
 * @param {string[]} row
 * @returns {Address}
 */
function readAddress(text, row) {
  // A village without street names numbers its houses under its own name, which then serves as the street.
  const { street, flat } = readStreetAndFlat(text("street") || text("village"), text("flat"));
  const village = text("street") ? text("village") : "";
  const point = ["longitude", "latitude"].map((field) => Number.parseFloat(text(field).replace(",", ".")));
  return {
    street,
    number: removeSpaces(`${text("number")} ${text("letter")}`),
    flat,
    locality: { town: text("town"), village, other: text("other"), postcode: text("postcode") },
    doors: writeDoors(text("floors"), text("doors")),
    point: point.every(Number.isFinite) ? point : [],
    row,
  };
}

/**
 * Returns an address for each of a feature's house numbers. A building's address lies at its first corner.
 * @param {Address} address
 * @param {any} feature
 * @returns {Address[]}
 */
function addressesOfFeature(address, feature) {
  let point = feature?.geometry?.coordinates;
  while (Array.isArray(point?.[0])) point = point[0];
  if (!Number.isFinite(point?.[0]) || !Number.isFinite(point[1])) return [];
  const tags = tagsOf(feature);
  const isRange = /[-–]/.test(address.number);
  const hasFlats = tags["building:flats"] > 1;
  const isOneHome = HOUSES.includes(tags.building) && !isRange && !hasFlats;
  const doors = address.doors || (isOneHome ? SINGLE_DOOR : "");
  // A feature without a number is an address only if its street includes one, as in "Storgatan 2".
  if (!address.number) return /\d/.test(address.street) ? [{ ...address, doors, point }] : [];
  return address.number.split(",").flatMap((number) => (number ? { ...address, number, doors, point } : []));
}

/** A point is inside if a line from it crosses the rings an odd number of times. @param {Borders} borders */
function isWithin(borders) {
  const [west, south, east, north] = boundsOf(borders);
  const rings = borders.flatMap(({ coordinates }) => coordinates);
  const edges = rings.flatMap((ring) => ring.slice(1).map((end, index) => [...ring[index], ...end]));
  return (/** @type {Address} */ { point: [x, y] }) => {
    if (x < west || x > east || y < south || y > north) return false;
    const crossed = edges.filter(
      ([x1, y1, x2, y2]) => y1 > y !== y2 > y && x < x1 + ((y - y1) * (x2 - x1)) / (y2 - y1),
    );
    return crossed.length % 2 === 1;
  };
}
