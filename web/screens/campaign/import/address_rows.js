/**
 * Turns the table of an address file into the text of an address list, which an officer can correct before areas are
 * made from it. It reads an address from each row, and has `address_lines.js` write a line for each entrance or flat:
 *
 *     Street     Number  Floors  Doors
 *     Storgatan  2       3       2       becomes  Storgatan 2; 3; 2
 *     Storgatan  4 B                     becomes  Storgatan 4B
 *     Storgatan  6       ?               becomes  Storgatan 6; ?     (`UNKNOWN`: nobody has counted the doors)
 *
 * An entrance is a house or a stairwell. Several rows can describe the same entrance, usually one for each of its flats.
 * Each flat then gets a line, and a row that only repeats another gets none. So three rows for Storgatan 8, with the
 * flats 1101, 1102 and 1102 again, are one entrance, two lines and one duplicate.
 *
 * The table of a GeoJSON file also has `features`, with one building or point on the map for each row.
 */

/** @import { Borders } from "../../../canvass/outline.js" */
/** @import { Table } from "./columns.js" */
import { boundsOfBorders } from "../../../canvass/outline.js";
import { ValidationError } from "../../../ui/errors.js";
import { MAX_DOORS } from "../floors.js";
import { t } from "../texts/index.js";
import { ADDRESS_LAYOUT } from "./address_file.js";
import { groupEntrances, removeSpaces, SINGLE_DOOR, writeLines } from "./address_lines.js";
import { MAX_LINES, UNKNOWN, WITH_FLAT_NUMBER } from "./address_list.js";
import { cellReader, tagsOf } from "./columns.js";

/**
 * @typedef {object} Address
 * @property {string} street
 * @property {string} number
 * @property {string} flat
 * @property {{town: string, village: string, other: string, postcode: string}} locality Each part can be empty.
 * @property {string} doors The floors and the doors on each, such as "3; 2". It can also be `UNKNOWN`, or empty if the file does not say.
 * @property {number[]} point The longitude and latitude, or empty if the file has none.
 * @property {string[]} row All the cells of its row.
 */

/** The values of OpenStreetMap's tag `building` that mean one door. */
const HOUSES = ["house", "detached", "semidetached_house", "bungalow"];

/**
 * @typedef {object} FileContent
 * @property {string} list The text of the address list.
 * @property {number} streetless How many addresses were left out because they have no street.
 * @property {string[]} positionless The addresses that were left out because nothing shows that they lie within the borders.
 * @property {string[]} numberless The addresses that have doors but no house number, perhaps because its cell is spoilt.
 * @property {number} duplicates How many were left out because they repeat another.
 * @property {string[]} differing The unused columns in which those duplicates differ, so that they may be separate homes.
 */

/**
 * Throws ValidationError if the table has no address within the borders, or too many.
 * @param {Table} table
 * @param {Borders} borders The addresses of a GeoJSON file must lie within these, if there are any.
 * @returns {FileContent}
 */
export function listAddresses(table, borders) {
  const isGeoJson = Boolean(table.features);
  const all = readRows(table);
  if (!all.some(({ street }) => street)) throw new ValidationError({ file: t("addresses.no_tags") });
  const isLimitedByBorders = isGeoJson && borders.length > 0;
  const inside = isLimitedByBorders ? all.filter(createBorderTest(borders)) : all;
  const usable = inside.filter(({ street }) => street);
  if (!usable.length) throw new ValidationError({ file: t("addresses.none_inside", { count: all.length }) });
  const rowsByEntrance = groupEntrances(usable);
  // Each entrance needs at least one line. If it is the flats that make the list too long, `readAddresses` says so later.
  const entranceCount = rowsByEntrance.length;
  if (entranceCount > MAX_LINES) throw new ValidationError({ file: t("addresses.too_many", { count: entranceCount }) });
  const lines = writeLines(rowsByEntrance, isGeoJson);
  return {
    list: lines.join("\n"),
    streetless: inside.length - usable.length,
    positionless: isLimitedByBorders ? listPositionless(all, inside) : [],
    numberless: listNumberless(usable),
    duplicates: usable.length - lines.length,
    differing: findDifferingColumns(table, rowsByEntrance),
  };
}

/** @param {Address} address */
const labelOf = ({ street, number }) => `${street} ${number}`.trim();

/**
 * An address without doors is not named here, because the form asks about it anyway.
 * @param {Address[]} addresses
 */
function listNumberless(addresses) {
  const labels = addresses.filter(({ doors }) => doors).map(labelOf);
  return [...new Set(labels)].filter((label) => !/\d/.test(label));
}

/**
 * Returns the addresses that have no position, unless another feature has placed the same address inside the borders.
 * @param {Address[]} all
 * @param {Address[]} inside
 */
function listPositionless(all, inside) {
  const listed = new Set(inside.map(labelOf));
  const labels = all.filter(({ street, point }) => street && !point.length).map(labelOf);
  return [...new Set(labels)].filter((label) => !listed.has(label));
}

/**
 * Returns the names of the unused columns in which duplicates differ. For example, a column "Wing" with "North" and
 * "South" for the same flat suggests that the rows are two homes, and that the officer should have that column read.
 * @param {Table} table
 * @param {Address[][]} rowsByEntrance
 */
function findDifferingColumns({ columns }, rowsByEntrance) {
  const differing = columns.filter(({ field }, index) => {
    const isUnused = !field;
    return isUnused && rowsByEntrance.some((rows) => duplicatesDiffer(rows, index));
  });
  return differing.map(({ name }) => name);
}

/** @type {(table: Table) => Address[]} */
function readRows(table) {
  const hasVillages = table.columns.some(({ field }) => field === "village");
  const requiredFields = hasVillages ? [] : ["street"];
  const cell = cellReader(table, ADDRESS_LAYOUT, requiredFields);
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
 * @param {Address[]} entranceRows
 * @param {number} column
 */
function duplicatesDiffer(entranceRows, column) {
  /** @type {Map<string, string>} */
  const valueByFlat = new Map();
  for (const { flat, row } of entranceRows) {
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
  const match = WITH_FLAT_NUMBER.exec(streetCell);
  if (match) return { street: match[1], flat: match[2] };
  return { street: streetCell, flat: flatCell.replace(/^(lgh\.?|flat) ?(?=\d{4}$)/i, "") };
}

/**
 * Spreads a building's doors evenly over its floors, or over as few as can hold them. Seven on three floors are "3; 3 2 2".
 * @type {(total: number, floors: number) => Address["doors"]}
 */
function spreadDoors(total, floors) {
  const length = Math.max(floors, Math.ceil(total / MAX_DOORS));
  if (total % length === 0) return `${length}; ${total / length}`;
  const doorsByFloor = Array.from({ length }, (_, floor) => Math.ceil((total - floor) / length));
  return `${length}; ${doorsByFloor.join(" ")}`;
}

/** @type {(floors: string, doors: string, total: string) => Address["doors"]} */
function formatFloorsAndDoors(floors, doors, total) {
  if (total === UNKNOWN && !doors) return UNKNOWN;
  if (total && !doors) {
    // Any other text stays in the line, so that the list is refused until the officer has corrected it.
    if (!/^[1-9]\d{0,2}$/.test(total)) return `1; ${total}`;
    return spreadDoors(Number(total), /^\d\d?$/.test(floors) ? Number(floors) : 1);
  }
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
    doors: formatFloorsAndDoors(text("floors"), text("doors"), text("total")),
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
  // A building's coordinates are nested lists of points, so go down to the first point.
  let corner = feature?.geometry?.coordinates;
  while (Array.isArray(corner?.[0])) corner = corner[0];
  const point = Number.isFinite(corner?.[0]) && Number.isFinite(corner[1]) ? corner : address.point;
  const tags = tagsOf(feature);
  const isRange = /[-–]/.test(address.number);
  const hasFlats = tags["building:flats"] > 1;
  const isOneHome = HOUSES.includes(tags.building) && !isRange && !hasFlats;
  const doors = address.doors || (isOneHome ? SINGLE_DOOR : "");
  // A feature without a number is an address only if its street includes one, as in "Storgatan 2".
  if (!address.number) return /\d/.test(address.street) ? [{ ...address, doors, point }] : [];
  const numbers = address.number.split(",").filter(Boolean);
  return numbers.map((number) => ({ ...address, number, doors, point }));
}

/**
 * Returns a test of whether an address lies within the borders. It does if a line due east from it crosses their edges an
 * odd number of times.
 * @param {Borders} borders
 */
function createBorderTest(borders) {
  const [west, south, east, north] = boundsOfBorders(borders);
  const rings = borders.flatMap(({ coordinates }) => coordinates);
  const edges = rings.flatMap((ring) => ring.slice(1).map((end, index) => [...ring[index], ...end]));
  return (/** @type {Address} */ { point }) => {
    if (!point.length) return false;
    const [x, y] = point;
    if (x < west || x > east || y < south || y > north) return false;
    const crossed = edges.filter(([x1, y1, x2, y2]) => {
      const spansLatitude = y1 > y !== y2 > y;
      const crossingX = x1 + ((y - y1) * (x2 - x1)) / (y2 - y1);
      return spansLatitude && x < crossingX;
    });
    return crossed.length % 2 === 1;
  };
}
