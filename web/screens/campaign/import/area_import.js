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
import { hasUnknownDoors, planAreas } from "./area_plan.js";
import { separateKnown } from "./known_addresses.js";

/**
 * Where the areas go.
 * @typedef {object} Destination
 * @property {string} unit
 * @property {Area[]} unitAreas The areas that the unit had when the form was opened.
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
 * Returns the unit's own areas, or none if they cannot be read. They only help to plan even areas and their numbers,
 * since the server decides which addresses are left out and which names are free.
 * @param {string} unit
 * @returns {Promise<Area[]>}
 */
export async function fetchUnitAreas(unit) {
  const areas = await getAll("/campaign/areas", { query: { unit } }).catch(() => []);
  return areas.filter((area) => area.unit === unit);
}

/**
 * Divides the addresses into areas, and stores them. The server leaves out the addresses that the unit has. Those that
 * the page knows of are sent in groups of their own, last, so that leaving them out makes no other area smaller.
 * @param {ListedAddress[]} listed
 * @param {Destination} destination
 * @param {Choices} choices
 * @returns {Promise<MutationResult>}
 */
export async function importAddresses(listed, { unit, unitAreas, district, areaId }, choices) {
  const area = areaId ? await get("/campaign/areas/{area_id}", { path: { area_id: areaId } }) : undefined;
  const emptyArea = area?.entrances.length ? undefined : area;
  const { added, known } = separateKnown(listed, unitAreas);
  const addedGroups = planAreas(added, choices.size, choices.isByDoor);
  const groups = [...addedGroups, ...planAreas(known, choices.size, choices.isByDoor)];
  const others = unitAreas.filter(({ id }) => id !== emptyArea?.id);
  const planned = describeAreas(groups, choices.isByDoor, nameAreas(choices.name, addedGroups.length, others));
  const areas = planned
    .slice(emptyArea ? 1 : 0)
    .map((body, index) => ({ ...body, id: choices.idFor(`area ${index}`) }));
  const existing = emptyArea && { ...planned[0], area_id: emptyArea.id, earlier_entrances: [] };
  const body = { unit, district, campaign_id: area?.campaign_id, areas, existing };
  const stored = await post("/campaign/areas/import", { body }).catch((error) => {
    throw toListFieldError(error, groups, Boolean(emptyArea));
  });

  const filledArea = stored.filled_entrances.length ? emptyArea : undefined;
  const count = stored.area_ids.length + (filledArea ? 1 : 0);
  if (!count) throw new ValidationError({ list: t("addresses.all_known") });
  const sentences = [t("addresses.created", { count })];
  if (stored.left_out) sentences.push(t("addresses.known", { count: stored.left_out }));
  const emptying = filledArea && describeEmptying(filledArea, stored.filled_entrances);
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

/**
 * Returns the function that names the new areas by their index. They are numbered after the highest number in use, so
 * "Centrum 2" and "Centrum 3" are followed by "Centrum 4". A single area gets no number if its name is free.
 * @param {string} name The new areas' name, without a number.
 * @param {number} count
 * @param {Area[]} others The unit's other areas.
 * @returns {(index: number) => string}
 */
function nameAreas(name, count, others) {
  const hasName = (/** @type {string} */ otherName) => otherName.toLowerCase() === name.toLowerCase();
  const numbers = others.flatMap((area) => {
    // An area without a number is the first of its name, unless it is only the outline around the others.
    if (hasName(area.name)) return [area.entrances.length ? 1 : 0];
    const [, otherName = "", number] = /^(.*) (\d{1,6})$/.exec(area.name) ?? [];
    return hasName(otherName) ? [Number(number)] : [];
  });
  if (count <= 1 && !numbers.length) return () => name;
  const lastNumber = Math.max(0, ...numbers);
  return (index) => `${name} ${lastNumber + index + 1}`;
}

/**
 * Returns an area for each group of addresses.
 * @param {ListedAddress[][]} groups
 * @param {boolean} isByDoor
 * @param {(index: number) => string} nameOf
 * @returns {Pick<Area, "name" | "mode" | "entrances">[]}
 */
const describeAreas = (groups, isByDoor, nameOf) =>
  groups.map((group, index) => ({
    name: nameOf(index),
    mode: isByDoor && !group.some(hasUnknownDoors) ? "visits" : "tally",
    entrances: group.map(({ entrance }) => entrance),
  }));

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
