/** The number beside "Fees" in the menu: the members whose fee has run out. */

import { get } from "../../../api/client.js";

/** @param {import("../../../types.js").Unit} unit */
export const count = async (unit) => (await get("/membership/fees/counts", { query: { unit: unit.code } })).unpaid;
