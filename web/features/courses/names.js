/** Training knows only ids. The names come from the register. */

import { lookUp } from "../../api/client.js";
import { storedText } from "../../texts/stored/index.js";

export const COURSE_PURPOSES = {
  owed: storedText("purpose.course_offer"),
  participants: storedText("purpose.participants"),
};

const NAMES_PER_REQUEST = 500;

/**
 * Adds each member's name. It is missing if the member is erased, or belongs to another unit.
 * @template {{member_id: string | null}} Row
 * @param {Row[]} rows
 * @param {string} purpose
 * @param {string} [session_id] Members of other units have a name if they have a seat in this session.
 */
export async function withNames(rows, purpose, session_id) {
  const ids = [...new Set(rows.flatMap((row) => row.member_id ?? []))];
  /** @type {Map<string | null, string>} */
  const names = new Map();
  for (let start = 0; start < ids.length; start += NAMES_PER_REQUEST) {
    const members = ids.slice(start, start + NAMES_PER_REQUEST);
    const { items } = await lookUp("/membership/names/search", {
      body: { members, session_id: session_id ?? null },
      purpose,
    });
    for (const { id, name } of items) names.set(id, name);
  }
  return rows.map((row) => ({ ...row, name: names.get(row.member_id) }));
}
