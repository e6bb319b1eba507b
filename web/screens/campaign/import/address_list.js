/** Reads a list of addresses into entrances, and divides them into areas. */

/** @import { Entrance } from "../floors.js" */
import { Invalid } from "../../../parts/errors.js";
import { t } from "../../../texts/app/index.js";
import { countDoors, readEntrance } from "../floors.js";

/** @typedef {{line: number, entrance: Entrance}} Listed */

const MAX_LINES = 5000;
const MAX_ENTRANCES = 100;
const MAX_LABEL = 100;
const HEADER = /^\W*(gatu)?add?ress(er|es)?\W*([;,\t]|$)/i;
/** A flat's number begins with its floor, where 10 is the entrance's. */
const FLAT = /^(.+?),? +(?:lgh\.?|flat) *(\d{4})$/i;
const ENTRANCE_FLOOR = 10;

/**
 * @param {"bad_line" | "twice"} problem
 * @param {number} line
 */
const refusal = (problem, line) => new Invalid({ list: t(`addresses.${problem}`, { line }) });

/** @param {string} text */
function cellsOf(text) {
  const commas = /^([^,]+), *(\d+) *,(.+)$/.exec(text)?.slice(1);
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
 * Returns the entrances in the list's order. Raises Invalid for the first line that is wrong.
 * A line is `address`, `address; floors; doors` or `address lgh 1101`.
 * @param {string} list
 * @returns {Listed[]}
 */
export function readAddresses(list) {
  const lines = list.trimEnd().split(/\r\n?|\n/);
  if (lines.length > MAX_LINES) throw new Invalid({ list: t("addresses.too_long", { limit: MAX_LINES }) });
  /** @type {Map<string, Listed & {flats: string[]}>} */
  const listed = new Map();
  for (const [index, text] of lines.entries()) {
    if (/^[\s;,]*$/.test(text) || (!listed.size && HEADER.test(text))) continue;
    const [address, floors, doors, ...others] = cellsOf(text);
    const [, label = address, flat] = FLAT.exec(address) ?? [];
    const earlier = listed.get(label.toLowerCase());
    if (earlier && !(flat && earlier.flats.length)) throw refusal("twice", index + 1);
    const flats = flat ? [...(earlier?.flats ?? []), flat] : [];
    const entrance = flat ? entranceOfFlats(label, flats) : readEntrance(label, Number(floors || 1), doors || "1");
    const isWrong = !label || label.length > MAX_LABEL || others.some(Boolean) || (flat && (floors || doors));
    if (!entrance || isWrong) throw refusal("bad_line", index + 1);
    listed.set(label.toLowerCase(), { line: earlier?.line ?? index + 1, entrance, flats });
  }
  if (!listed.size) throw new Invalid({ list: t("addresses.none") });
  return [...listed.values()];
}

/**
 * Divides entrances into areas of at most `maxDoors`, in order. A larger entrance is an area by itself.
 * @param {Listed[]} listed
 * @param {number} maxDoors
 */
export function divide(listed, maxDoors) {
  /** @type {Listed[][]} */
  const areas = [];
  let room = 0;
  for (const each of listed) {
    const doors = countDoors(each.entrance);
    if (doors > room || areas[areas.length - 1].length === MAX_ENTRANCES) {
      areas.push([]);
      room = maxDoors;
    }
    areas[areas.length - 1].push(each);
    room -= doors;
  }
  return areas;
}
