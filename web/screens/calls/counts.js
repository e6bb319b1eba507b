/** How many people wait for a call. Counting reads no names, and leaves nothing in the access log. */

/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";

/** The menu and the screen ask at the same moment, and share the request. @type {Promise<Membership["CallCounts"]> | null} */
let pending = null;

/** @param {Unit} unit */
export function readCounts(unit) {
  pending ??= get("/membership/call-list/counts", { query: { unit: unit.code } }).finally(() => {
    pending = null;
  });
  return pending;
}

/** @param {Unit} unit */
export const count = async (unit) => (await readCounts(unit)).all;
