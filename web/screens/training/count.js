/** @import { Unit } from "../../types.js" */
import { get, getAll } from "../../api/client.js";
import { OWED_KINDS } from "./kinds.js";

/**
 * Returns the length of each list on `/courses`.
 * @param {Training["SummaryResponse"]} summary
 */
export const countsOf = (summary) => ({ ...summary, owed: summary.open + summary.overdue });

/**
 * Returns how many members the first list has.
 * @param {Unit} unit
 */
export const fetchOwedCount = async (unit) =>
  countsOf(await get("/training/obligations/summary", { query: { unit: unit.code, kind: OWED_KINDS[0] } })).owed;

/**
 * Returns how many sessions wait to be recorded.
 * @param {Unit} unit
 */
export const countUnreportedSessions = async (unit) =>
  (await getAll("/training/sessions", { query: { unit: unit.code, stage: "unreported" } })).length;
