/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";

/**
 * Returns how many of the unit's activities wait for a report.
 * @param {Unit} unit
 */
export async function countUnreportedActivities(unit) {
  const years = await get("/campaign/activities/counts", { query: { unit: unit.code, own: true } });
  return years.items.reduce((sum, year) => sum + year.unreported, 0);
}

/**
 * Returns how much waits at the top of the calendar: reports and offers to host.
 * @param {Unit} unit
 */
export async function fetchWaitingCount(unit) {
  const { unreported, offers } = await get("/campaign/hosting", { query: { unit: unit.code } });
  return unreported + offers.length;
}
