/** The number beside "Fees" in the menu: those whose fee is still unpaid after the grace period. */

/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";

/** @param {Unit} unit */
export const fetchFeeCounts = (unit) => get("/membership/fees/counts", { query: { unit: unit.code } });

/** @param {Unit} unit */
export const fetchUnpaidCount = async (unit) => (await fetchFeeCounts(unit)).unpaid;
