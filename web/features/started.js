/** A branch without members has not started, and is left out of the lists of weak branches. */

import { get } from "../api/client.js";
import { ServiceUnavailableError } from "../api/requests.js";

/**
 * Returns a filter for rows about the branches below a unit. It keeps all rows while metrics is down.
 * @param {string} unit
 * @returns {Promise<(row: {unit: string}) => boolean>}
 */
export async function fetchStartedFilter(unit) {
  const counts = await get("/metrics/member-counts", { query: { unit, level: "branch" } }).catch((error) => {
    if (!(error instanceof ServiceUnavailableError)) throw error;
  });
  const empty = new Set(counts?.children.filter((branch) => !branch.members).map((branch) => branch.unit));
  return (row) => !empty.has(row.unit);
}
