/**
 * Stores the areas of an address list.
 *
 * An area is a set of doors for one volunteer. Its `mode` says how the volunteer reports: "visits" is the outcome at each
 * door, and "tally" only the day's totals. Visits need a list of the doors, so an area with unknown doors has a tally.
 */

/** @import { MutationResult } from "../../../ui/mutation.js" */
/** @import { Area } from "../status.js" */
/** @import { ListedAddress } from "./address_list.js" */
/** @import { Size } from "./area_plan.js" */
import { get, getAll, post } from "../../../api/client.js";
import { ApiError } from "../../../api/requests.js";
import { describeFaultyPart, ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";
import { normaliseAddress } from "./address_lines.js";
import { hasUnknownDoors, planAreas } from "./area_plan.js";

/**
 * Where the areas go.
 * @typedef {object} Destination
 * @property {string} unit
 * @property {string | null} district The code of the election district in which the areas lie, if any.
 * @property {string | undefined} areaId An existing area. If it has no addresses, it becomes the first of the areas.
 */
/**
 * What the officer has chosen for all the areas.
 * @typedef {object} Choices
 * @property {string} name
 * @property {Size} size
 * @property {boolean} isByDoor Whether the areas get the mode "visits" where that is possible.
 * @property {(purpose: string) => string} idFor
 */

/**
 * Divides the addresses into areas, and stores them. It skips the addresses that the election district's areas already
 * have, so that no door is knocked twice.
 * @param {ListedAddress[]} listed
 * @param {Destination} destination
 * @param {Choices} choices
 * @returns {Promise<MutationResult>}
 */
export async function importAddresses(listed, destination, choices) {
  const { unit, district } = destination;
  const { area, withAddresses } = await fetchExisting(destination);
  const takenLabels = new Set(
    withAddresses.flatMap(({ entrances }) => entrances.map(({ label }) => normaliseAddress(label))),
  );
  const newAddresses = listed.filter(({ entrance }) => !takenLabels.has(normaliseAddress(entrance.label)));
  if (!newAddresses.length) throw new ValidationError({ list: t("addresses.all_known") });

  const groups = planAreas(newAddresses, choices.size, choices.isByDoor);
  const planned = describeAreas(groups, choices, lastNumberOf(withAddresses, choices.name));
  const emptyArea = area?.entrances.length ? undefined : area;
  const areas = planned
    .slice(emptyArea ? 1 : 0)
    .map((body, index) => ({ ...body, id: choices.idFor(`area ${index}`) }));
  const existing = emptyArea && { ...planned[0], area_id: emptyArea.id, earlier_entrances: [] };
  const body = { unit, district, campaign_id: area?.campaign_id, areas, existing };
  await post("/campaign/areas/import", { body }).catch((error) => {
    throw toListFieldError(error, groups, Boolean(emptyArea));
  });

  const sentences = [t("addresses.created", { count: groups.length })];
  const skippedCount = listed.length - newAddresses.length;
  if (skippedCount) sentences.push(t("addresses.known", { count: skippedCount }));
  const emptying = emptyArea && describeEmptying(emptyArea, planned[0].entrances);
  return { successMessage: sentences.join(" "), undo: () => voidImport(unit, areas, emptying) };
}

/**
 * Deletes the areas that an import created.
 * @param {string} unit
 * @param {{id: string}[]} areas
 * @param {Campaign["ExistingAreaChange"]} [existing] Puts back the area that the import filled.
 */
export const voidImport = (unit, areas, existing) =>
  post("/campaign/areas/import/void", { body: { unit, area_ids: areas.map(({ id }) => id), existing } });

/** @type {(emptyArea: Area, added: Area["entrances"]) => Campaign["ExistingAreaChange"]} */
const describeEmptying = ({ id, name, door_count, mode }, added) => ({
  area_id: id,
  name,
  door_count,
  mode,
  entrances: [],
  earlier_entrances: added,
});

/** @param {Destination} destination */
async function fetchExisting({ unit, district, areaId }) {
  const [area, inDistrict] = await Promise.all([
    areaId ? get("/campaign/areas/{area_id}", { path: { area_id: areaId } }) : undefined,
    district ? getAll("/campaign/areas", { query: { unit, district } }) : undefined,
  ]);
  const neighbours = inDistrict ?? (area ? [area] : []);
  return { area, withAddresses: neighbours.filter(({ entrances }) => entrances.length) };
}

/**
 * Returns the number after which new areas are numbered. That is how many areas there are, unless a deletion has left a
 * higher number in use: "Centrum 2" and "Centrum 3" give 3.
 * @param {Area[]} areas
 * @param {string} name The new areas' name, without a number.
 */
function lastNumberOf(areas, name) {
  const numbers = areas.map((area) => {
    const [, areaName, number] = /^(.*) (\d+)$/.exec(area.name) ?? [];
    return areaName === name ? Number(number) : 0;
  });
  return Math.max(areas.length, ...numbers);
}

/**
 * Returns an area for each group of addresses. If `lastNumber` is 2, they are "Centrum 3" and so on.
 * @param {ListedAddress[][]} groups
 * @param {Choices} choices
 * @param {number} lastNumber
 * @returns {Pick<Area, "name" | "mode" | "entrances">[]}
 */
function describeAreas(groups, { name, isByDoor }, lastNumber) {
  const isNumbered = lastNumber + groups.length > 1;
  return groups.map((group, index) => ({
    name: isNumbered ? `${name} ${lastNumber + index + 1}` : name,
    mode: isByDoor && !group.some(hasUnknownDoors) ? "visits" : "tally",
    entrances: group.map(({ entrance }) => entrance),
  }));
}

/**
 * Turns a refusal of the areas into an error at one of the form's fields. Returns any other error unchanged.
 *
 *     areas                       the list has too many doors
 *     areas.4.name                the name
 *     areas.4.entrances           the fifth new area has too many doors
 *     existing.entrances.2.label  the text of the third address in the existing area
 * @param {unknown} error
 * @param {ListedAddress[][]} groups Each area's addresses.
 * @param {boolean} isFirstExisting
 */
function toListFieldError(error, groups, isFirstExisting) {
  if (!(error instanceof ApiError) || error.code === "stale_revision") return error;
  if (error.code === "doors_in_use") return new ValidationError({ list: t("refusal.doors_in_use") });
  if (error.code === "too_large" || error.errors.areas)
    return new ValidationError({ list: t("addresses.too_many_doors") });
  const [path = ""] = Object.keys(error.errors);
  const [, areaIndex, field, addressIndex] = /^(?:areas\.(\d+)|existing)\.(\w+)(?:\.(\d+))?/.exec(path) ?? [];
  const reason = describeFaultyPart(error) ?? error.errors[path]?.join(" ") ?? error.message;
  if (field === "name") return new ValidationError({ name: reason });
  if (field !== "entrances") return error;
  const groupIndex = areaIndex ? Number(areaIndex) + Number(isFirstExisting) : 0;
  const { line } = groups[groupIndex][Number(addressIndex ?? 0)];
  const problem = addressIndex ? reason : t("doors.too_many_doors");
  return new ValidationError({ list: `${t("addresses.line", { line })} ${problem}` });
}
