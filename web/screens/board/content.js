/** What the optional tabs under "Board" have in them. */

/** @import { Unit } from "../../types.js" */
import { get, getAll } from "../../api/client.js";

/** @param {Unit} unit */
const fetchCounts = (unit) => get("/membership/tasks/counts", { query: { unit: unit.code } });

/** @param {Unit} unit */
export const countNominees = async (unit) => (await fetchCounts(unit)).nominees;

/** @param {Unit} unit */
export async function hasTasks(unit) {
  const { open_tasks, held_tasks, willing, mentors } = await fetchCounts(unit);
  return open_tasks + held_tasks + willing + mentors > 0;
}

/** @param {Unit} unit */
export const hasUnits = async (unit) =>
  (await getAll("/membership/units", { query: { parent: unit.code } })).some((childUnit) => childUnit.open);
