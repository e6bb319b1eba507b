/** The number beside "Nominations" in the menu. */

import { get } from "../../api/client.js";

/** @param {import("../../types.js").Unit} unit */
export const count = async (unit) => (await get("/membership/tasks/counts", { query: { unit: unit.code } })).nominees;
