/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";

/**
 * Returns how many proposals wait for the unit.
 * @param {Unit} unit
 */
export const fetchInboxCount = async (unit) =>
  (await get("/campaign/proposals/waiting", { query: { unit: unit.code } })).count;
