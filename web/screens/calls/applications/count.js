/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";

/**
 * How many applications wait. Without a purpose, nobody is named.
 * @param {Unit} unit
 */
export const fetchApplicationCount = async (unit) =>
  (await get("/membership/applications", { query: { unit: unit.code, limit: 1 } })).total;
