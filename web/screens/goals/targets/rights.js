/** Who may change which of a unit's targets. */

import { isLowerUnit } from "../../../ui/url.js";

/** @typedef {ReturnType<typeof rightsOf>} Rights */

/**
 * A unit's target is assigned by the unit above. The party has none above it, and so no local targets.
 * @param {import("../../../types.js").Context} context
 */
export function rightsOf({ session, unit }) {
  const isOwn = unit.code === session.unit.code;
  const isWithinReach = isOwn || isLowerUnit(unit.code);
  const canEdit = session.scopes.includes("metrics:targets") && isWithinReach;
  const isParty = unit.kind === "party";
  return { isWithinReach, canEdit, canAssign: canEdit && (isParty || !isOwn), hasLocal: !isParty };
}
