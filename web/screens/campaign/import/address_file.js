/** Turns a file of addresses into the lines of a list. It is a table, or GeoJSON such as OpenStreetMap's. */

/** @import { Borders } from "../../../canvass/outline.js" */
/** @import { Layout, Remembered, Table } from "./tables.js" */
import { boundsOf } from "../../../canvass/outline.js";
import { Invalid } from "../../../parts/errors.js";
import { compareTexts } from "../../../texts/formats.js";
import { t } from "../texts/index.js";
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
 * @property {string[]} place The town, the village, other parts of the address and the postcode. Each can be empty.
 * @property {string} doors The floors and doors as the list writes them, or empty if the file does not say.
 * @property {number[]} point The longitude and latitude, or empty if the file has none.
 * @property {string[]} row All the cells of its row.
 */

const MAX_MEGABYTES = 100;
/** Two points with the same address are different homes if they are further apart than this. */
const MAX_METRES_APART = 300;
const METRES_PER_DEGREE = 111_000;
/** The values of `building` that mean one door. */
const HOUSES = ["house", "detached", "semidetached_house", "bungalow"];

/** @type {Layout} */
export const ADDRESSES = Object.fromEntries(
  /** @type {(keyof typeof HEADERS)[]} */ (Object.keys(HEADERS)).map((field) => [
    field,
    { label: t(`columns.${field}`), names: HEADERS[field].split(/,\s+/), isRepeatable: field === "other" },
  ]),
);

/** The address of a search for the addresses around the borders. @param {Borders} borders */
export function searchAddress(borders) {
  const [west, south, east, north] = boundsOf(borders);
  const query = `[out:json];nwr["addr:housenumber"](${[south, west, north, east]});out center;`;
  return `https://overpass-turbo.eu/?Q=${encodeURIComponent(query)}&R`;
}

/**
 * Raises Invalid if the file is too large or unreadable.
 * @param {File} file
 * @param {Remembered} remembered
 * @returns {Promise<Table>}
 */
export async function openAddresses(file, remembered) {
  if (file.size > MAX_MEGABYTES * 1e6) throw new Invalid({ file: t("addresses.too_large", { limit: MAX_MEGABYTES }) });
  if (/^\s*\{/.test(await readText(file.slice(0, 100)))) {
    const features = await readFeatures(file);
    // OpenStreetMap has hundreds of other tags, and some name people.
    const isMap = features.some((feature) => (feature?.properties?.tags ?? feature?.properties)?.["addr:housenumber"]);
    return featureTable(features, ADDRESSES, remembered, (name) => !isMap || name.startsWith("addr:"));
  }
  const sheets = await readSheets(file);
  const table = findTable(sheets, ADDRESSES, remembered);
  if (table.columns.some(({ field }) => field)) return withoutRowNumbers(table);
  const rows = sheets[0].filter((row) => row.some(Boolean));
  if (rows[0].length > 1 && !/\d/.test(rows[0].join())) return table;
  // A list without a header has the columns of a pasted list. With only two, the second could be a house number.
  const width = rows.reduce((most, row) => Math.max(most, row.length), 0);
  const isPaired = rows.every((row) => row.length === 2 && row[1] !== UNKNOWN && !/\d/.test(row[0]));
  const columns = Array.from({ length: width }, (_, index) => ({
    name: t("columns.unnamed", { number: index + 1 }),
    field: (isPaired ? ["street", "number"] : ["street", "floors", "doors"])[index] ?? "",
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
 * Returns one line for each home, and counts the house numbers that have no street and the rows that repeat another.
 * `differing` names the columns that are left out, but in which those rows differ.
 * Raises Invalid if the table has no address within the borders, or too many.
 * @param {Table} table
 * @param {Borders} borders Without any, all addresses count.
 */
export function listAddresses(table, borders) {
  const isRural = table.columns.some(({ field }) => field === "village");
  const cell = cellReader(table, ADDRESSES, isRural ? [] : ["street"]);
  const all = table.rows.flatMap((row, index) => {
    // A semicolon would end the label's cell in the list.
    const text = (/** @type {string} */ field) =>
      cell(row, field)
        .replaceAll(";", ",")
        .replace(/[\s"]+/g, " ")
        .trim();
    return table.features ? addressesOfFeature(addressOf(text, row), table.features[index]) : [addressOf(text, row)];
  });
  if (!all.some(({ street }) => street)) throw new Invalid({ file: t("addresses.no_tags") });
  const near = table.features && borders.length ? all.filter(isWithin(borders)) : all;
  const inside = near.filter(({ street }) => street);
  if (!inside.length) throw new Invalid({ file: t("addresses.none_inside", { count: all.length }) });
  const entrances = groupEntrances(inside);
  if (entrances.length > MAX_LINES) throw new Invalid({ file: t("addresses.too_many", { count: entrances.length }) });
  const lines = writeLines(entrances, Boolean(table.features));
  const streetless = near.length - inside.length;
  const duplicates = inside.length - lines.length;
  const differing = table.columns.filter(({ field }, index) => !field && entrances.some((rows) => differ(rows, index)));
  return { list: lines.join("\n"), streetless, duplicates, differing: differing.map(({ name }) => name) };
}

/**
 * Returns whether two rows that count as one home have different values in a column.
 * @param {Address[]} entrance
 * @param {number} index
 */
function differ(entrance, index) {
  const filled = entrance.filter(({ row }) => row[index]);
  return (
    new Set(filled.map(({ flat, row }) => `${flat};${row[index]}`)).size > new Set(filled.map(({ flat }) => flat)).size
  );
}

/**
 * @param {(field: string) => string} text Returns a field of the row.
 * @param {string[]} row
 * @returns {Address}
 */
function addressOf(text, row) {
  // A village without street names numbers its houses under its own name.
  const written = text("street") || text("village");
  const [, street = written, flat = text("flat").replace(/^(lgh\.?|flat) ?(?=\d{4}$)/i, "")] = FLAT.exec(written) ?? [];
  const place = [text("town"), text("street") && text("village"), text("other"), text("postcode")];
  const isUnknown = text("floors") === UNKNOWN;
  const doors = text("floors") || text("doors") ? `${text("floors") || 1}; ${text("doors") || 1}` : "";
  // Entrance 1 of number 4 is not number 41.
  const number = removeSpaces(`${text("number")} ${text("letter")}`);
  const point = ["longitude", "latitude"].map((field) => Number.parseFloat(text(field).replace(",", ".")));
  return {
    street,
    number,
    flat,
    place,
    doors: isUnknown ? UNKNOWN : doors,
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
  const tags = feature.properties?.tags ?? feature.properties ?? {};
  const isHouse = HOUSES.includes(tags.building) && !/[-–]/.test(address.number) && !(tags["building:flats"] > 1);
  const doors = address.doors || (isHouse ? "1; 1" : "");
  // The street's cell may hold the whole address.
  if (!address.number) return /\d/.test(address.street) ? [{ ...address, doors, point }] : [];
  return address.number.split(",").flatMap((number) => (number ? { ...address, number, doors, point } : []));
}

/** Keeps only a space between two numbers. @param {string} text */
const removeSpaces = (text) => text.replace(/(\d)\s+(?=\d)|\s+/g, (_, digit) => (digit ? `${digit} ` : ""));

/** Ignores case and spacing, except between two numbers. @param {string} text */
export const plain = (text) => removeSpaces(text.toLowerCase());

/** @param {Address} address */
const keyOf = ({ street, number }) => plain(`${street} ${number}`);

/** A postcode can be written with or without a space. @param {string} part */
const compact = (part) => part.toLowerCase().replaceAll(" ", "");

/** @type {(a: number[], b: number[]) => number} */
const metresBetween = ([x1, y1], [x2, y2]) =>
  Math.hypot((x2 - x1) * Math.cos((y1 * Math.PI) / 180), y2 - y1) * METRES_PER_DEGREE;

/** Whether nothing that the file says tells two addresses apart. @type {(a: Address, b: Address) => boolean} */
const agree = (a, b) =>
  a.place.every((part, index) => !part || !b.place[index] || compact(part) === compact(b.place[index])) &&
  !(a.point.length && metresBetween(a.point, b.point) > MAX_METRES_APART);

/**
 * Groups the rows that describe the same entrance, such as its flats, or a shop and its building.
 * @param {Address[]} addresses
 */
function groupEntrances(addresses) {
  /** @type {Map<string, Address[][]>} */
  const namesakes = new Map();
  for (const address of addresses) {
    const entrances = namesakes.get(keyOf(address)) ?? [];
    const same = entrances.find((rows) => rows.every((row) => agree(row, address)));
    if (same) same.push(address);
    else namesakes.set(keyOf(address), [...entrances, [address]]);
  }
  return [...namesakes.values()].flat();
}

/**
 * Returns the list's lines. A label has as much of the address as it takes to tell the entrances apart.
 * @param {Address[][]} entrances
 * @param {boolean} isMap Whether the addresses have points. They are then ordered by street.
 */
function writeLines(entrances, isMap) {
  const merged = entrances.map((rows) => {
    const place = rows[0].place.map((_, index) => rows.find((row) => row.place[index])?.place[index] ?? "");
    return { ...rows[0], place, rows, key: keyOf(rows[0]) };
  });
  const hasTowns = new Set(merged.flatMap(({ place: [town] }) => compact(town) || [])).size > 1;
  const ordered = isMap ? byStreet(merged) : merged;
  return ordered.flatMap((entrance) => {
    const { street, number, place, rows, key } = entrance;
    const namesakes = merged.filter((other) => other.key === key);
    const local = namesakes.filter((other) => compact(other.place[0]) === compact(place[0]));
    const isDistinct = (/** @type {number} */ index) =>
      index
        ? local.some((other) => compact(other.place[index]) !== compact(place[index]))
        : hasTowns || local.length < namesakes.length;
    const parts = place.filter((part, index) => part && isDistinct(index));
    // Only their positions tell these apart.
    const twins = local.filter((other) => compact(other.place.join()) === compact(place.join()));
    const numeral = twins.indexOf(entrance) ? ` (${"I".repeat(twins.indexOf(entrance) + 1)})` : "";
    return linesOf([`${street} ${number}`.trim(), ...parts].join(", ") + numeral, rows, isMap);
  });
}

/**
 * Returns the distinct lines of one entrance. Rows that disagree about its doors each get one, which the form refuses.
 * @param {string} label
 * @param {Address[]} rows
 * @param {boolean} isMap
 */
function linesOf(label, rows, isMap) {
  const lines = rows.flatMap(({ flat, doors }) => {
    if (/^\d{4}$/.test(flat)) return `${label} lgh ${flat}`;
    if (flat) return `${label}, ${flat}; 1; 1`;
    return doors ? `${label}; ${doors}` : [];
  });
  return lines.length ? [...new Set(lines)] : [isMap ? `${label}; ${UNKNOWN}` : label];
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

/**
 * Each street is followed by the one that begins nearest its end, so that short streets share an area with neighbours.
 * @template {Address} Entry
 * @param {Entry[]} addresses
 */
function byStreet(addresses) {
  /** @type {Map<string, Entry[]>} */
  const streets = new Map();
  const towns = new Map(addresses.filter(({ place }) => place[0]).map(({ street, place }) => [street, place[0]]));
  for (const address of [...addresses].sort((a, b) => compareTexts(a.number, b.number))) {
    // A street of the same name in another town is another street. An address without a town may be in either.
    const key = compact(`${address.street};${address.place[0] || towns.get(address.street) || ""}`);
    streets.set(key, [...(streets.get(key) ?? []), address]);
  }
  const left = [...streets.values()].sort(([a], [b]) => a.point[0] - b.point[0]);
  const ordered = left.shift() ?? [];
  while (left.length) {
    const [x, y] = ordered[ordered.length - 1].point;
    const narrowing = Math.cos((y * Math.PI) / 180);
    const distances = left.map(([{ point }]) => Math.hypot((point[0] - x) * narrowing, point[1] - y));
    ordered.push(...left.splice(distances.indexOf(Math.min(...distances)), 1)[0]);
  }
  return ordered;
}
