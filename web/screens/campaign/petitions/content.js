/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";

/** @param {Unit} unit */
export const hasPetitions = async (unit) =>
  (await get("/membership/petitions", { query: { unit: unit.code, limit: 1 } })).items.length > 0;
