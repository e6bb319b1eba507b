/** The doors on an entrance's floors, as people write and read them: `4`, or `1, 3, 2`. */

import { t } from "./texts/index.js";

/** @typedef {Campaign["Entrance"]} Entrance */

const MAX_FLOORS = 50;
export const MAX_DOORS = 50;

/**
 * 0 if they are unknown.
 * @param {Entrance} entrance
 */
export const countDoors = ({ floors, doors, doors_by_floor }) =>
  doors_by_floor?.reduce((sum, count) => sum + count) ?? (floors ?? 0) * (doors ?? 0);

/** @param {Partial<Entrance>} entrance */
export const formatDoorsPerFloor = ({ doors, doors_by_floor }) => doors_by_floor?.join(", ") ?? doors;

/** @param {Entrance} entrance */
export function describeFloors({ floors, doors, doors_by_floor }) {
  if (!floors) return t("doors.uncounted");
  const perFloor = doors_by_floor
    ? t("doors.by_floor", { doors: doors_by_floor.join(" + ") })
    : t("doors.per_floor_count", { count: doors ?? 0 });
  return `${t("doors.floor_count", { count: floors })}, ${perFloor}`;
}

/**
 * Returns an entrance, or null unless `text` has one number or a number for each floor.
 * @param {string} label
 * @param {number} floors
 * @param {string} text
 * @returns {Entrance | null}
 */
export function readEntrance(label, floors, text) {
  if (!/^\d+([\s,+]+\d+)*$/.test(text) || !Number.isInteger(floors) || floors < 1 || floors > MAX_FLOORS) return null;
  const counts = text.split(/\D+/).map(Number);
  const most = Math.max(...counts);
  if (![1, floors].includes(counts.length) || most < 1 || most > MAX_DOORS) return null;
  return new Set(counts).size === 1 ? { label, floors, doors: most } : { label, floors, doors_by_floor: counts };
}
