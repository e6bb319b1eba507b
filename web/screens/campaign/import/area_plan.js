/**
 * Divides the entrances of an address list into areas, each small enough for one volunteer.
 *
 * An area's size is limited in doors. An entrance whose doors nobody has counted is limited in addresses instead. The two
 * limits mix, so with room for 50 doors or 10 addresses, an area is also full with 25 doors and 5 uncounted addresses.
 */

/** @import { ListedAddress } from "./address_list.js" */
import { limits } from "../../../api/limits/campaign.js";
import { countDoors } from "../floors.js";

/**
 * An area's two limits.
 * @typedef {{doors: number, addresses: number}} Size
 */

const MAX_ENTRANCES = limits.ImportedArea.entrances.maxItems;

/** @param {ListedAddress} address */
export const hasUnknownDoors = ({ entrance }) => !entrance.floors;

/**
 * The words of an address without its number.
 * @param {ListedAddress} listed
 */
const streetOf = ({ entrance }) =>
  entrance.label
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((word) => word.length > 1 && !/\d/.test(word))
    .join(" ");

/**
 * A map often gives the town of only some of a street's addresses.
 * @type {(a: string, b: string) => boolean}
 */
const isSameStreet = (a, b) => `${a} `.startsWith(`${b} `) || `${b} `.startsWith(`${a} `);

/**
 * Returns the runs of lines that have the same street.
 * @param {ListedAddress[]} listed
 */
function groupByStreet(listed) {
  /** @type {ListedAddress[][]} */
  const streets = [];
  for (const [index, address] of listed.entries()) {
    if (!index || !isSameStreet(streetOf(address), streetOf(listed[index - 1]))) streets.push([]);
    streets[streets.length - 1].push(address);
  }
  return streets;
}

/**
 * Divides entrances into areas, in order. Only a street that is larger than an area is divided, and then evenly: with
 * room for 50 doors, a street of 60 houses becomes 30 and 30, not 50 and 10.
 * @param {ListedAddress[]} listed
 * @param {Size} size
 */
export function divide(listed, size) {
  // Weights avoid fractions. If an area has room for 50 doors or 10 addresses with unknown doors, its capacity is 500,
  // a door weighs 10, and such an address weighs 50.
  const capacity = size.doors * size.addresses;
  const doorWeight = size.addresses;
  const unknownAddressWeight = size.doors;
  const weightOf = (/** @type {ListedAddress} */ { entrance }) =>
    countDoors(entrance) * doorWeight || unknownAddressWeight;
  const weigh = (/** @type {ListedAddress[]} */ group) => group.reduce((sum, address) => sum + weightOf(address), 0);
  const fits = (/** @type {ListedAddress[]} */ group) => weigh(group) <= capacity && group.length <= MAX_ENTRANCES;
  /** @type {ListedAddress[][]} */
  const areas = [];
  for (const street of groupByStreet(listed)) {
    const last = areas[areas.length - 1];
    if (last && fits([...last, ...street])) {
      last.push(...street);
      continue;
    }
    let restOfStreet = weigh(street);
    // What the current area still needs to have its even share of the street. Zero makes the street begin a new area.
    let restOfShare = 0;
    for (const address of street) {
      if (restOfShare <= 0 || !fits([...areas[areas.length - 1], address])) {
        areas.push([]);
        const areasNeeded = Math.ceil(restOfStreet / capacity);
        restOfShare = restOfStreet / areasNeeded;
      }
      areas[areas.length - 1].push(address);
      restOfStreet -= weightOf(address);
      restOfShare -= weightOf(address);
    }
  }
  return areas;
}

/**
 * Divides entrances into areas. With `isByDoor`, entrances whose doors are unknown get areas of their own, so that the
 * other areas can be reported door by door.
 * @param {ListedAddress[]} listed
 * @param {Size} size
 * @param {boolean} isByDoor
 */
export function planAreas(listed, size, isByDoor) {
  if (!isByDoor) return divide(listed, size);
  const counted = listed.filter((address) => !hasUnknownDoors(address));
  const unknown = listed.filter(hasUnknownDoors);
  return [...divide(counted, size), ...divide(unknown, size)];
}
