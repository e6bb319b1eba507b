/**
 * Groups a file's addresses into entrances, and writes them as the lines of an address list. An entrance is a house or a
 * stairwell. The list is shown in a text area, where the officer can correct it, and `address_list.js` then reads it.
 *
 * Each entrance needs a label of its own, so a label has its town and village, and whatever else tells it from the others:
 *
 *     Storgatan 2; 3; 2          three floors with two doors each
 *     Storgatan 4 lgh 1101       one flat, by its official number ("lgh" is Swedish for flat)
 *     Storgatan 6; ?             an unknown number of doors
 *     Kyrkvägen 1, Dalby         the file gives its town or village, which tells it from a namesake in a later file
 *     Kyrkvägen 3 (II); ?        a second Kyrkvägen 3, which differs only in its position on the map
 */

/** @import { Address } from "./address_rows.js" */
import { compareTexts } from "../../../texts/formats.js";
import { UNKNOWN } from "./address_list.js";

/**
 * The rows of one entrance, with their common address.
 * @typedef {Address & {rows: Address[], key: string}} Entrance
 */

/** Two points with the same address are different homes if they are further apart than this. */
const MAX_METRES_APART = 300;
const METRES_PER_DEGREE = 111_000;
/** One floor with one door. */
export const SINGLE_DOOR = "1; 1";
/**
 * The parts of an address besides its street and number, in the order in which a label has them. `other` is whatever
 * else the file has that tells homes apart, such as a municipality, a building's name or a staircase.
 */
const LOCALITY_PARTS = /** @type {const} */ (["town", "village", "other", "postcode"]);

/**
 * Removes spaces, except between two numbers: "4 B" becomes "4B", but "4 1" stays.
 * @param {string} text
 */
export const removeSpaces = (text) => text.replace(/(\d)\s+(?=\d)|\s+/g, (_, digit) => (digit ? `${digit} ` : ""));

/**
 * Ignores case and spacing, except between two numbers.
 * @param {string} text
 */
export const normaliseAddress = (text) => removeSpaces(text.toLowerCase());

/** @param {Address} address */
const keyOf = ({ street, number }) => normaliseAddress(`${street} ${number}`);

/**
 * A postcode can be written with or without a space.
 * @param {string} part
 */
const normaliseLocality = (part) => part.toLowerCase().replaceAll(" ", "");

/** @type {(a: number[], b: number[]) => number} */
const metresBetween = ([x1, y1], [x2, y2]) =>
  Math.hypot((x2 - x1) * Math.cos((y1 * Math.PI) / 180), y2 - y1) * METRES_PER_DEGREE;

/** @type {(a: Address, b: Address, part: (typeof LOCALITY_PARTS)[number]) => boolean} */
const hasSame = (a, b, part) => normaliseLocality(a.locality[part]) === normaliseLocality(b.locality[part]);

/**
 * Whether two rows with the same street and number can be one entrance. An empty cell agrees with anything.
 * @type {(a: Address, b: Address) => boolean}
 */
function agree(a, b) {
  const isSameLocality = LOCALITY_PARTS.every((part) => !a.locality[part] || !b.locality[part] || hasSame(a, b, part));
  const isFarApart = a.point.length > 0 && b.point.length > 0 && metresBetween(a.point, b.point) > MAX_METRES_APART;
  return isSameLocality && !isFarApart;
}

/**
 * Groups the rows that describe the same entrance, such as its flats, or a shop and its building.
 * @param {Address[]} addresses
 */
export function groupEntrances(addresses) {
  /**
   * The entrances so far, by street and number.
   * @type {Map<string, Address[][]>}
   */
  const byKey = new Map();
  for (const address of addresses) {
    const entrances = byKey.get(keyOf(address)) ?? [];
    const same = entrances.find((rows) => rows.every((row) => agree(row, address)));
    if (same) same.push(address);
    else byKey.set(keyOf(address), [...entrances, [address]]);
  }
  return [...byKey.values()].flat();
}

/**
 * Takes the position, and each part of the locality, from the first row that has it.
 * @type {(rows: Address[]) => Entrance}
 */
function mergeRows(rows) {
  const locality = { ...rows[0].locality };
  for (const part of LOCALITY_PARTS) locality[part] = rows.find((row) => row.locality[part])?.locality[part] ?? "";
  const point = rows.find((row) => row.point.length)?.point ?? [];
  return { ...rows[0], locality, point, rows, key: keyOf(rows[0]) };
}

/**
 * Returns the list's lines.
 * @param {Address[][]} groups The rows of each entrance.
 * @param {boolean} isGeoJson Whether the file is a map. Its features have no useful order, so they are ordered by street.
 */
export function writeLines(groups, isGeoJson) {
  const entrances = groups.map(mergeRows);
  const ordered = isGeoJson ? orderByStreet(entrances) : entrances;
  return ordered.flatMap((entrance) => {
    const namesakes = entrances.filter((other) => other.key === entrance.key);
    const label = labelOf(entrance, namesakes);
    return linesOf(label, entrance.rows, isGeoJson);
  });
}

/**
 * Returns the street, number, town and village, followed by the other parts of the locality that tell the entrance from its namesakes.
 * For example, two "Ågatan 4" in one town that differ only in their staircase end in ", A" and ", B".
 * @param {Entrance} entrance
 * @param {Entrance[]} namesakes All the entrances with its street and number, including itself.
 */
function labelOf(entrance, namesakes) {
  // The town tells it from the namesakes elsewhere, so the other parts only have to tell it from those in its town.
  const namesakesInTown = namesakes.filter((other) => hasSame(other, entrance, "town"));
  const neededParts = LOCALITY_PARTS.filter(
    (part) => part === "town" || part === "village" || namesakesInTown.some((other) => !hasSame(other, entrance, part)),
  );
  const streetAndNumber = `${entrance.street} ${entrance.number}`.trim();
  const localityWords = neededParts.map((part) => entrance.locality[part]).filter(Boolean);
  return [streetAndNumber, ...localityWords].join(", ") + ordinalSuffixOf(entrance, namesakes);
}

/**
 * Entrances that are far apart can have the same address in every part. The second then gets " (II)", and the third " (III)".
 * @param {Entrance} entrance
 * @param {Entrance[]} namesakes
 */
function ordinalSuffixOf(entrance, namesakes) {
  const withSameLocality = namesakes.filter((other) => LOCALITY_PARTS.every((part) => hasSame(other, entrance, part)));
  const ordinal = withSameLocality.indexOf(entrance) + 1;
  return ordinal > 1 ? ` (${"I".repeat(ordinal)})` : "";
}

/**
 * Returns the distinct lines of one entrance.
 *
 * If two rows disagree about its doors, we cannot know which is right, so both lines are written: "Ågatan 4; 3; 2" and
 * "Ågatan 4; 2; 2". When the officer saves, `readAddresses` refuses the repeated label, and asks them to remove one line.
 * @param {string} label
 * @param {Address[]} rows
 * @param {boolean} isGeoJson
 */
function linesOf(label, rows, isGeoJson) {
  const lines = rows.flatMap(({ flat, doors }) => {
    const isOfficialNumber = /^\d{4}$/.test(flat);
    if (isOfficialNumber) return `${label} lgh ${flat}`;
    if (flat) return `${label}, ${flat}; ${SINGLE_DOOR}`;
    return doors ? `${label}; ${doors}` : [];
  });
  if (lines.length) return [...new Set(lines)];
  // A label alone means one door, but a point on a map may be a whole block of flats.
  return [isGeoJson ? `${label}; ${UNKNOWN}` : label];
}

/**
 * Returns each street's entrances, ordered by number.
 * @param {Entrance[]} entrances
 */
function groupStreets(entrances) {
  const withTown = entrances.filter(({ locality }) => locality.town);
  const townOfStreet = new Map(withTown.map(({ street, locality }) => [street, locality.town]));
  /** @type {Map<string, Entrance[]>} */
  const streets = new Map();
  for (const entrance of [...entrances].sort((a, b) => compareTexts(a.number, b.number))) {
    // A street of the same name in another town is another street. An address without a town joins one of them.
    const town = entrance.locality.town || townOfStreet.get(entrance.street) || "";
    const key = normaliseLocality(`${entrance.street};${town}`);
    streets.set(key, [...(streets.get(key) ?? []), entrance]);
  }
  return [...streets.values()];
}

/**
 * Starts with the westernmost street, and follows each street with the one that begins nearest its end. Areas are cut
 * from the list in order, so short streets then share an area with their neighbours. Streets without a position come last.
 * @param {Entrance[]} entrances
 */
function orderByStreet(entrances) {
  const streets = groupStreets(entrances).map((street) => ({
    street,
    points: street.map(({ point }) => point).filter((point) => point.length),
  }));
  const remaining = streets.filter(({ points }) => points.length).sort((a, b) => a.points[0][0] - b.points[0][0]);
  const ordered = remaining.splice(0, 1);
  while (remaining.length) {
    const [end] = ordered[ordered.length - 1].points.slice(-1);
    const distances = remaining.map(({ points }) => metresBetween(end, points[0]));
    ordered.push(...remaining.splice(distances.indexOf(Math.min(...distances)), 1));
  }
  const positionless = streets.filter(({ points }) => !points.length);
  return [...ordered, ...positionless].flatMap(({ street }) => street);
}
