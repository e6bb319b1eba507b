/** Turns a file of addresses into the lines of a list. It is text, or GeoJSON with OpenStreetMap's `addr:` tags. */

/** @import { Borders } from "../../../canvass/outline.js" */
import { boundsOf } from "../../../canvass/outline.js";
import { Invalid } from "../../../parts/errors.js";
import { t } from "../../../texts/app/index.js";
import { compareTexts } from "../../../texts/formats.js";
import { MAX_LINES, UNKNOWN } from "./address_list.js";
import { readFeatures, readText } from "./text_files.js";

/** @typedef {{street: string, number: string, point: number[], isHouse: boolean}} Address */

const MAX_TEXT_BYTES = 1_000_000;
const MAX_MEGABYTES = 100;
/** The values of `building` that mean one door. */
const HOUSES = ["house", "detached", "semidetached_house", "bungalow"];

/** The address of a search for the addresses around the borders. @param {Borders} borders */
export function searchAddress(borders) {
  const [west, south, east, north] = boundsOf(borders);
  const query = `[out:json];nwr["addr:housenumber"](${[south, west, north, east]});out center;`;
  return `https://overpass-turbo.eu/?Q=${encodeURIComponent(query)}&R`;
}

/**
 * Raises Invalid if the file is too large, unreadable, or has no address within the borders.
 * @param {File} file
 * @param {Borders} borders Without any, all addresses count.
 */
export async function readAddressFile(file, borders) {
  if (file.size > MAX_MEGABYTES * 1e6) throw new Invalid({ file: t("addresses.too_large", { limit: MAX_MEGABYTES }) });
  if (/^\s*\{/.test(await readText(file.slice(0, 100)))) return listAddresses(await readFeatures(file), borders);
  const text = file.size <= MAX_TEXT_BYTES ? await readText(file) : "";
  if (!text || text.includes("\0")) throw new Invalid({ file: t("addresses.bad_file") });
  return { list: text, streetless: 0 };
}

/**
 * Returns one line for each address, by street and number, and counts the house numbers that have no street.
 * @param {any[]} features
 * @param {Borders} borders
 */
export function listAddresses(features, borders) {
  const all = features.flatMap(addressesOf);
  if (!all.some(({ street }) => street)) throw new Invalid({ file: t("addresses.no_tags") });
  const near = borders.length ? all.filter(isWithin(borders)) : all;
  const inside = near.filter(({ street }) => street);
  if (!inside.length) throw new Invalid({ file: t("addresses.none_inside", { count: all.length }) });
  // A shop and its building often have the same address.
  const unique = new Map(inside.map((each) => [`${each.street} ${each.number}`.toLowerCase(), each]));
  if (unique.size > MAX_LINES) throw new Invalid({ file: t("addresses.too_many", { count: unique.size }) });
  const list = byStreet([...unique.values()])
    .map(({ street, number, isHouse }) => `${street} ${number}; ${isHouse ? "1; 1" : UNKNOWN}`)
    .join("\n");
  return { list, streetless: near.length - inside.length };
}

/**
 * A building's address lies at its first corner. No other tag is read, since some name people.
 * @param {any} feature
 * @returns {Address[]}
 */
function addressesOf(feature) {
  const tags = feature?.properties?.tags ?? feature?.properties ?? {};
  const street = String(tags["addr:street"] ?? tags["addr:place"] ?? "")
    .replace(/[\s;"]+/g, " ")
    .trim();
  let point = feature?.geometry?.coordinates;
  while (Array.isArray(point?.[0])) point = point[0];
  if (!Number.isFinite(point?.[0]) || !Number.isFinite(point[1])) return [];
  const numbers = String(tags["addr:housenumber"] ?? "").replace(/[\s"]/g, "");
  const isHouse = HOUSES.includes(tags.building) && !/[-–]/.test(numbers) && !(tags["building:flats"] > 1);
  return numbers.split(/[;,]/).flatMap((number) => (number ? { street, number, point, isHouse } : []));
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
 * @param {Address[]} addresses
 */
function byStreet(addresses) {
  /** @type {Map<string, Address[]>} */
  const streets = new Map();
  for (const address of addresses.sort((a, b) => compareTexts(a.number, b.number))) {
    const key = address.street.toLowerCase();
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
