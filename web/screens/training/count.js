/** @import { Unit } from "../../types.js" */
import { get } from "../../api/client.js";
import { programme } from "../../texts/programme.js";

/** Returns how many offers of member education are late, or due within 30 days. @param {Unit} unit */
export async function count(unit) {
  if (!programme.obligations.member_education) return 0;
  const owed = await get("/training/obligations/summary", { query: { unit: unit.code, kind: "member_education" } });
  return owed.overdue + owed.due_in_30_days;
}
