/**
 * Stores the areas of an address list, either all or none. Each area needs a request of its own, so after a failure the
 * batch deletes the areas that it has created.
 *
 * An area is a set of doors for one volunteer. Its `mode` says how the volunteer reports: "visits" is the outcome at each
 * door, and "tally" only the day's totals. Visits need a list of the doors, so an area with unknown doors has a tally.
 */

/** @import { Area } from "../status.js" */
/** @import { ListedAddress } from "./address_list.js" */
/** @import { Size } from "./area_plan.js" */
import { getAll, patch, post, remove } from "../../../api/client.js";
import { ApiError, hasErrorCode, newId } from "../../../api/requests.js";
import { ValidationError } from "../../../ui/errors.js";
import { t } from "../texts/index.js";
import { normaliseAddress } from "./address_lines.js";
import { hasUnknownDoors, planAreas } from "./area_plan.js";

/**
 * What the officer has chosen for all the areas.
 * @typedef {object} Choices
 * @property {string} name
 * @property {Size} size
 * @property {boolean} isByDoor Whether the areas get the mode "visits" where that is possible.
 */
/** @typedef {Pick<Area, "name" | "mode" | "entrances">} AreaBody */

/**
 * Deletes areas. It can be repeated after a failure.
 * @param {string[]} ids
 */
export async function deleteAreas(ids) {
  for (const area_id of ids) {
    await remove("/campaign/areas/{area_id}", { path: { area_id } }).catch((error) => {
      if (!hasErrorCode(error, "not_found")) throw error;
    });
  }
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

export class AreaBatch {
  /**
   * The areas that the last attempt may have created.
   * @type {string[]}
   */
  #createdIds = [];

  /**
   * @param {string} unit
   * @param {Area["district"] | undefined} districtCode The election district in which the areas lie, if any.
   * @param {Area} [emptyArea] An existing area without addresses, which becomes the first of the areas.
   */
  constructor(unit, districtCode, emptyArea) {
    this.unit = unit;
    this.districtCode = districtCode;
    this.emptyArea = emptyArea;
  }

  /**
   * Divides the addresses into areas, and stores them. It skips the addresses that the election district's areas already
   * have, so that no door is knocked twice.
   * @param {ListedAddress[]} listed
   * @param {Choices} choices
   */
  async store(listed, choices) {
    // An earlier attempt may have failed halfway, and have been unable to clean up.
    await this.#deleteCreated();
    const existing = await this.#fetchAreasWithAddresses();
    const takenLabels = new Set(
      existing.flatMap(({ entrances }) => entrances.map(({ label }) => normaliseAddress(label))),
    );
    const newAddresses = listed.filter(({ entrance }) => !takenLabels.has(normaliseAddress(entrance.label)));
    if (!newAddresses.length) throw new ValidationError({ list: t("addresses.all_known") });
    const groups = planAreas(newAddresses, choices.size, choices.isByDoor);
    try {
      await this.#storeGroups(groups, choices, lastNumberOf(existing, choices.name));
    } catch (error) {
      await this.#deleteCreated();
      throw error;
    }
    return { areaCount: groups.length, skippedCount: listed.length - newAddresses.length };
  }

  /** Deletes the new areas, and puts `emptyArea` back as it was. */
  async undo() {
    await this.#deleteCreated();
    if (!this.emptyArea) return;
    const { id, name, door_count, mode, entrances } = this.emptyArea;
    await patch("/campaign/areas/{area_id}", { path: { area_id: id }, body: { name, door_count, mode, entrances } });
  }

  async #fetchAreasWithAddresses() {
    if (!this.districtCode) return [];
    const areas = await getAll("/campaign/areas", { query: { unit: this.unit, district: this.districtCode } });
    // An attempt whose response was lost may have filled `emptyArea`. This one overwrites it, so those addresses are free.
    return areas.filter(({ id, entrances }) => entrances.length && id !== this.emptyArea?.id);
  }

  /**
   * Stores an area for each group of addresses. If `lastNumber` is 2, the new ones are "Centrum 3" and so on.
   * @param {ListedAddress[][]} groups
   * @param {Choices} choices
   * @param {number} lastNumber
   */
  async #storeGroups(groups, choices, lastNumber) {
    const { emptyArea } = this;
    const isNumbered = lastNumber + groups.length > 1;
    const indexes = [...groups.keys()];
    // The first group goes into `emptyArea`. Change that area last, because the clean-up only deletes the new ones.
    const order = emptyArea ? [...indexes.slice(1), 0] : indexes;
    for (const index of order) {
      const group = groups[index];
      /** @type {AreaBody} */
      const body = {
        name: isNumbered ? `${choices.name} ${lastNumber + index + 1}` : choices.name,
        mode: choices.isByDoor && !group.some(hasUnknownDoors) ? "visits" : "tally",
        entrances: group.map(({ entrance }) => entrance),
      };
      try {
        if (emptyArea && index === 0)
          await patch("/campaign/areas/{area_id}", { path: { area_id: emptyArea.id }, body });
        else await this.#create(body);
      } catch (error) {
        throw toListFieldError(error, group);
      }
    }
  }

  /** @param {AreaBody} body */
  #create(body) {
    const id = newId();
    // Note the id first, because the area may be created even if the answer is lost.
    this.#createdIds.push(id);
    return post("/campaign/areas", {
      body: { ...body, id, unit: this.unit, district: this.districtCode, campaign_id: this.emptyArea?.campaign_id },
    });
  }

  async #deleteCreated() {
    await deleteAreas(this.#createdIds);
    this.#createdIds = [];
  }
}

/**
 * Turns a refusal of an area's entrances into an error at the form's field `list`. Returns any other error unchanged.
 * @param {unknown} error
 * @param {ListedAddress[]} group The area's addresses.
 */
function toListFieldError(error, group) {
  if (!(error instanceof ApiError)) return error;
  const field = Object.keys(error.errors).find((name) => name.startsWith("entrances"));
  if (!field) return error;
  if (error.code === "doors_in_use") return new ValidationError({ list: t("refusal.doors_in_use") });
  // "entrances.2.label" refuses the text of the third address, and "entrances" alone the area's total of doors.
  const [, index] = field.split(".");
  const problem = t(index ? "doors.invalid_text" : "doors.too_many_doors");
  const { line } = group[Number(index ?? 0)];
  return new ValidationError({ list: `${t("addresses.line", { line })} ${problem}` });
}
