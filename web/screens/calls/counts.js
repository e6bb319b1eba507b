/** How many people wait for a call. Counting reads no names, and leaves nothing in the access log. */

/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";

/** @param {Unit} unit */
export const fetchCallCounts = (unit) => get("/membership/call-list/counts", { query: { unit: unit.code } });

/** @param {Unit} unit */
export const isAboveBranches = ({ kind }) => kind === "party" || kind === "district";

/**
 * The list that opens first. Above the branches, it leaves out the calls that others make.
 * @param {Unit} unit
 */
export const defaultList = (unit) => (isAboveBranches(unit) ? "own" : "all");

/** @param {Unit} unit */
export const fetchCallCount = async (unit) => (await fetchCallCounts(unit))[defaultList(unit)];
