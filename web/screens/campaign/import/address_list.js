/**
 * Reads the text of an address list into entrances. An entrance is a house or a stairwell, with a label such as
 * "Storgatan 4B", and the doors on each of its floors. `parseLine` shows the forms that a line can have.
 */

import { limits } from "../../../api/limits/campaign.js";
import { ValidationError } from "../../../ui/errors.js";
import { buildEntrance, MAX_DOORS, readEntrance } from "../floors.js";
import { t } from "../texts/index.js";
/** @import { Entrance } from "../floors.js" */
import { WITH_FLAT_COUNT } from "./address_words.js";

/**
 * An entrance of the list.
 * @typedef {object} ListedAddress
 * @property {number} line The number of its first line, for error messages.
 * @property {Entrance} entrance
 * @property {boolean} isDoubtful Whether it is counted as one door, but looks like several, such as "Storgatan 2-10".
 * @property {string[]} flats The numbers of its flats, if each has a line of its own.
 */

/** At worst, each line becomes an area. */
export const MAX_LINES = limits.AreaImportRequest.areas.maxItems;
export const UNKNOWN = "?";
const MAX_LABEL = limits.Entrance.label.maxLength;
/** A first line that only names the column, such as "Address" or "Gatuadress". */
const HEADER = /^\W*(gatu)?add?ress(er|es)?\W*([;,\t]|$)/i;
/** Matches "Storgatan 4 lgh 1101". The first two digits are the floor: 10 is the ground floor, and 11 the next. */
export const WITH_FLAT_NUMBER = /^(.+?),? +(?:lgh\.?|flat) *(\d{4})$/i;
const GROUND_FLOOR = 10;
/** Matches "Storgatan 4" and "Storgatan 4B", but not "Storgatan 2-10" or "Storgatan". */
const WITH_ONE_NUMBER = /^\D*\d+\D*$/;
/** Matches "4 A-C" and "4A, B". The last letter must stand alone, so "4, Lund" does not match. */
const WITH_SEVERAL_LETTERS = /\d ?\p{L}? ?[-–,&+/] ?\p{L}(?!\p{L})/u;

/** @param {string} label */
const looksLikeOneDoor = (label) => WITH_ONE_NUMBER.test(label) && !WITH_SEVERAL_LETTERS.test(label);

/**
 * @param {"bad_line" | "twice"} problem
 * @param {number} line
 * @param {string} text
 */
const refusal = (problem, line, text) =>
  new ValidationError({ list: t(`addresses.${problem}`, { line, text: text.trim().slice(0, MAX_LABEL) }) });

/**
 * Splits a line at semicolons or tabs. A line without them is split at commas only if it looks like CSV, so
 * "Storgatan 2,3,2" has three cells, but "Storgatan 2, 4, 6" has one. A final question mark is a cell, as in "Storgatan 3, ?".
 * @param {string} text
 */
function cellsOf(text) {
  const csvMatch = /^([^,]+),(\d*),(.*)$/.exec(text) ?? /^(.+), *(\?)[, ]*$/.exec(text);
  const csvCells = csvMatch?.slice(1);
  const cells = /[;\t]/.test(text) ? text.split(/[;\t]/) : (csvCells ?? [text]);
  return cells.map((cell) => cell.replaceAll('"', "").replace(/\s+/g, " ").trim());
}

/**
 * Counts the flats on each floor. For example, 1001, 1101 and 1102 give two floors, with one door and two.
 * @param {string} label
 * @param {string[]} flats
 */
function entranceOfFlats(label, flats) {
  const levels = [...new Set(flats)].map((flat) => Number(flat.slice(0, 2)));
  const lowest = Math.min(GROUND_FLOOR, ...levels);
  const length = Math.max(...levels) - lowest + 1;
  const doorsByFloor = Array.from({ length }, (_, index) => levels.filter((level) => level === lowest + index).length);
  return buildEntrance(label, doorsByFloor);
}

/**
 * Returns an entrance of which only the total of doors is known. It fills each floor with `MAX_DOORS` before the next.
 * @param {string} label
 * @param {number} doors
 */
function entranceOfDoors(label, doors) {
  const length = Math.ceil(doors / MAX_DOORS);
  const doorsByFloor = Array.from({ length }, (_, floor) => Math.min(MAX_DOORS, doors - floor * MAX_DOORS));
  return buildEntrance(label, doorsByFloor);
}

/**
 * Splits a line into its parts. Each of these forms leaves the other parts undefined:
 *
 *     Storgatan 1                `label` alone, which means one door
 *     Storgatan 2; 3; 2          `floors`, and `doors` on each
 *     Storgatan 2; 3; 1 3 2      the same, but `doors` has a number for each floor
 *     Storgatan 3; ?             `floors` is UNKNOWN
 *     Storgatan 4, 12 lgh        `total` doors ("lgh" is Swedish for flat)
 *     Storgatan 5 lgh 1101       one `flat`
 * @param {string} text
 */
function parseLine(text) {
  const [address, floors, doors, ...surplus] = cellsOf(text);
  const withTotal = floors || doors ? null : WITH_FLAT_COUNT.exec(address);
  const building = withTotal?.[1] ?? address;
  const withFlat = WITH_FLAT_NUMBER.exec(building);
  const label = withFlat?.[1] ?? building;
  return { label, floors, doors, total: withTotal?.[2], flat: withFlat?.[2], surplus };
}

/**
 * Returns a line's entrance, or null if the line is wrong.
 * @param {ReturnType<typeof parseLine>} line
 * @param {string[]} flats The entrance's flats so far, including this line's.
 * @returns {Entrance | null}
 */
function entranceOf({ label, floors, doors, total, flat, surplus }, flats) {
  if (!label || label.length > MAX_LABEL || surplus.some(Boolean)) return null;
  if (flat && (floors || doors)) return null;
  if (floors === UNKNOWN && !doors) return { label };
  if (total) return entranceOfDoors(label, Number(total));
  if (flat) return entranceOfFlats(label, flats);
  return readEntrance(label, Number(floors || 1), doors || "1");
}

/**
 * Returns the entrances in the list's order. Throws ValidationError for the first line that is wrong.
 * @param {string} list
 * @returns {ListedAddress[]}
 */
export function readAddresses(list) {
  const lines = list.trimEnd().split(/\r\n?|\n/);
  if (lines.length > MAX_LINES) throw new ValidationError({ list: t("addresses.too_long", { limit: MAX_LINES }) });
  /** @type {Map<string, ListedAddress>} */
  const listed = new Map();
  for (const [index, text] of lines.entries()) {
    const isBlank = /^[\s;,]*$/.test(text);
    const isHeader = !listed.size && HEADER.test(text);
    if (isBlank || isHeader) continue;
    const parsed = parseLine(text);
    const { label, floors, doors, total, flat } = parsed;
    const earlier = listed.get(label.toLowerCase());
    const isAnotherFlat = flat && earlier?.flats.length;
    if (earlier && !isAnotherFlat) throw refusal("twice", index + 1, label);
    const flats = flat ? [...(earlier?.flats ?? []), flat] : [];
    const entrance = entranceOf(parsed, flats);
    if (!entrance) throw refusal("bad_line", index + 1, text);
    const statesDoors = flat || total || floors || doors;
    const isDoubtful = !statesDoors && !looksLikeOneDoor(label);
    listed.set(label.toLowerCase(), { line: earlier?.line ?? index + 1, entrance, isDoubtful, flats });
  }
  if (!listed.size) throw new ValidationError({ list: t("addresses.none") });
  return [...listed.values()];
}
