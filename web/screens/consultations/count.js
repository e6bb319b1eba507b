/** @import { Unit } from "../../types.js" */
import { getAll } from "../../api/client.js";

/**
 * Returns the results that wait for the answer of the unit's board.
 * @param {Unit} unit
 */
export const fetchUnanswered = (unit) =>
  getAll("/campaign/consultations", { query: { unit: unit.code, unanswered: true } });

/** @param {Unit} unit */
export const fetchUnansweredCount = async (unit) => (await fetchUnanswered(unit)).length;
