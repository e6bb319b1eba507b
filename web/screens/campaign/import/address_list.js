/** Reads a list of addresses into entrances, and divides them into areas. */

import { Invalid } from "../../../parts/errors.js";
import { countDoors, MAX_DOORS, readEntrance } from "../floors.js";
import { t } from "../texts/index.js";
/** @import { Entrance } from "../floors.js" */
import { COUNTED } from "./address_words.js";

/** @typedef {{line: number, entrance: Entrance, isDoubtful: boolean, flats: string[]}} Listed A doubtful line may be several doors. */
/** @typedef {{doors: number, addresses: number}} Size The most that an area has of doors, or of addresses whose doors are unknown. */

export const MAX_LINES = 5000;
export const UNKNOWN = "?";
const MAX_ENTRANCES = 100;
const MAX_LABEL = 100;
const HEADER = /^\W*(gatu)?add?ress(er|es)?\W*([;,\t]|$)/i;
/** A flat's number begins with its floor, where 10 is the entrance's. */
export const FLAT = /^(.+?),? +(?:lgh\.?|flat) *(\d{4})$/i;
const ENTRANCE_FLOOR = 10;
/** One number, with at most one letter. A range, a list or a whole street is not. */
const ONE_DOOR = /^\D*\d+(?! ?\p{L}? ?[-–,&+/] ?\p{L}(?!\p{L}))\D*$/u;

/**
 * @param {"bad_line" | "twice"} problem
 * @param {number} line
 * @param {string} text
 */
const refusal = (problem, line, text) =>
  new Invalid({ list: t(`addresses.${problem}`, { line, text: text.trim().slice(0, MAX_LABEL) }) });

/** A CSV file has no space after its commas, unlike a list of house numbers. @param {string} text */
function cellsOf(text) {
  const commas = /^([^,]+),(\d*),(.*)$/.exec(text)?.slice(1);
  const cells = /[;\t]/.test(text) ? text.split(/[;\t]/) : (commas ?? [text]);
  return cells.map((cell) => cell.replaceAll('"', "").replace(/\s+/g, " ").trim());
}

/**
 * @param {string} label
 * @param {string[]} flats
 */
function entranceOfFlats(label, flats) {
  const levels = [...new Set(flats)].map((flat) => Number(flat.slice(0, 2)));
  const lowest = Math.min(ENTRANCE_FLOOR, ...levels);
  const length = Math.max(...levels) - lowest + 1;
  const counts = Array.from({ length }, (_, index) => levels.filter((level) => level === lowest + index).length);
  return readEntrance(label, length, counts.join(" "));
}

/**
 * Returns an entrance whose floors are unknown. It gets as few floors as can hold its doors.
 * @param {string} label
 * @param {number} doors
 */
function entranceOfDoors(label, doors) {
  const length = Math.ceil(doors / MAX_DOORS);
  const counts = Array.from({ length }, (_, floor) => Math.min(MAX_DOORS, doors - floor * MAX_DOORS));
  return readEntrance(label, length, counts.join(" "));
}

/**
 * Returns the entrances in the list's order. Raises Invalid for the first line that is wrong.
 * A line is `address`, `address; floors; doors`, `address; ?`, `address, 12 lgh` or `address lgh 1101`.
 * @param {string} list
 * @returns {Listed[]}
 */
export function readAddresses(list) {
  const lines = list.trimEnd().split(/\r\n?|\n/);
  if (lines.length > MAX_LINES) throw new Invalid({ list: t("addresses.too_long", { limit: MAX_LINES }) });
  /** @type {Map<string, Listed>} */
  const listed = new Map();
  for (const [index, text] of lines.entries()) {
    if (/^[\s;,]*$/.test(text) || (!listed.size && HEADER.test(text))) continue;
    const [address, floors, doors, ...others] = cellsOf(text);
    const [, building = address, total] = (!floors && !doors && COUNTED.exec(address)) || [];
    const [, label = building, flat] = FLAT.exec(building) ?? [];
    const earlier = listed.get(label.toLowerCase());
    if (earlier && !(flat && earlier.flats.length)) throw refusal("twice", index + 1, label);
    const flats = flat ? [...(earlier?.flats ?? []), flat] : [];
    const counted = flat ? entranceOfFlats(label, flats) : readEntrance(label, Number(floors || 1), doors || "1");
    const stated = total ? entranceOfDoors(label, Number(total)) : counted;
    const entrance = floors === UNKNOWN && !doors ? { label } : stated;
    const isDoubtful = !flat && !total && !floors && !doors && !ONE_DOOR.test(label);
    const isWrong = !label || label.length > MAX_LABEL || others.some(Boolean) || (flat && (floors || doors));
    if (!entrance || isWrong) throw refusal("bad_line", index + 1, text);
    listed.set(label.toLowerCase(), { line: earlier?.line ?? index + 1, entrance, isDoubtful, flats });
  }
  if (!listed.size) throw new Invalid({ list: t("addresses.none") });
  return [...listed.values()];
}

/** The words of an address without its number. @param {Listed} listed */
const streetOf = ({ entrance }) =>
  entrance.label
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word.length > 1 && !/\d/.test(word))
    .join(" ");

/** Returns the runs of lines that have the same street. @param {Listed[]} listed */
function streetsOf(listed) {
  /** @type {Listed[][]} */
  const streets = [];
  for (const [index, address] of listed.entries()) {
    if (!index || streetOf(address) !== streetOf(listed[index - 1])) streets.push([]);
    streets[streets.length - 1].push(address);
  }
  return streets;
}

/**
 * Divides entrances into areas, in order. Only a street that is larger than an area is divided, and then evenly.
 * @param {Listed[]} listed
 * @param {Size} size
 */
export function divide(listed, size) {
  // In these units, both kinds of entrance weigh a whole number.
  const capacity = size.doors * size.addresses;
  const weigh = (/** @type {Listed[]} */ group) =>
    group.reduce((sum, { entrance }) => sum + (countDoors(entrance) * size.addresses || size.doors), 0);
  const fits = (/** @type {Listed[]} */ group) => weigh(group) <= capacity && group.length <= MAX_ENTRANCES;
  /** @type {Listed[][]} */
  const areas = [];
  for (const street of streetsOf(listed)) {
    const last = areas[areas.length - 1];
    if (last && fits([...last, ...street])) {
      last.push(...street);
      continue;
    }
    let left = weigh(street);
    let target = 0;
    for (const address of street) {
      if (target <= 0 || !fits([...areas[areas.length - 1], address])) {
        areas.push([]);
        target = left / Math.ceil(left / capacity);
      }
      areas[areas.length - 1].push(address);
      left -= weigh([address]);
      target -= weigh([address]);
    }
  }
  return areas;
}

/**
 * Divides entrances into areas. With `isByDoor`, entrances whose doors are unknown get areas of their own, so that the
 * other areas can be reported door by door.
 * @param {Listed[]} listed
 * @param {Size} size
 * @param {boolean} isByDoor
 */
export function planAreas(listed, size, isByDoor) {
  if (!isByDoor) return divide(listed, size);
  const counted = listed.filter(({ entrance }) => entrance.floors);
  const unknown = listed.filter(({ entrance }) => !entrance.floors);
  return [...divide(counted, size), ...divide(unknown, size)];
}
