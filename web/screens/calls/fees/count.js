/** The number beside "Fees" in the menu: the members whose fee has run out. */

/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";
import { shareRequest } from "../../../parts/loading.js";

export const readCounts = shareRequest((unit) => get("/membership/fees/counts", { query: { unit: unit.code } }));

/** @param {Unit} unit */
export const count = async (unit) => (await readCounts(unit)).unpaid;
