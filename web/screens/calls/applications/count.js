/** @import { Unit } from "../../../types.js" */
import { get } from "../../../api/client.js";

/** How many applications and likely matches wait. Without a purpose, nobody is named. @param {Unit} unit */
export async function count(unit) {
  const query = { unit: unit.code, limit: 1 };
  const [waiting, matches] = await Promise.all([
    get("/membership/applications", { query }),
    get("/membership/matches", { query }),
  ]);
  return waiting.total + matches.total;
}
