/** The doors on an entrance's floors, as people write and read them: `4`, or `1, 3, 2`. */

import { limits } from "../../api/limits/campaign.js";
import { t } from "./texts/index.js";

/** @typedef {Campaign["Entrance"]} Entrance */

const MAX_FLOORS = limits.Entrance.floors.max;
export const MAX_DOORS = limits.Entrance.doors.max;
/** The server allows no more doors at an area's addresses. */
export const MAX_AREA_DOORS = 1000;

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
 * Returns an entrance with these doors, or null if it has no door, too many floors, or too many doors on a floor.
 * @param {string} label
 * @param {number[]} doorsByFloor The number of doors on each floor, from the lowest.
 * @returns {Entrance | null}
 */
export function buildEntrance(label, doorsByFloor) {
  const floors = doorsByFloor.length;
  const most = Math.max(...doorsByFloor);
  if (floors > MAX_FLOORS || most < 1 || most > MAX_DOORS) return null;
  const areFloorsAlike = doorsByFloor.every((doors) => doors === most);
  return areFloorsAlike ? { label, floors, doors: most } : { label, floors, doors_by_floor: doorsByFloor };
}

/**
 * Returns the entrance that an officer has typed, or null if it is invalid.
 * @param {string} label
 * @param {number} floors
 * @param {string} doorsText One number for all floors, such as "2", or a number for each floor, such as "1 3 2".
 * @returns {Entrance | null}
 */
export function readEntrance(label, floors, doorsText) {
  if (!Number.isInteger(floors) || floors < 1 || floors > MAX_FLOORS) return null;
  if (!/^\d+([\s,+]+\d+)*$/.test(doorsText)) return null;
  const counts = doorsText.split(/\D+/).map(Number);
  const doorsByFloor = counts.length === 1 ? Array(floors).fill(counts[0]) : counts;
  return doorsByFloor.length === floors ? buildEntrance(label, doorsByFloor) : null;
}
