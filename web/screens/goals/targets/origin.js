/** Where a target comes from. */

import { renderCarriedNote } from "../../../features/goals/goal_card.js";
import { html, nothing } from "../../../ui/html.js";
import { t } from "../texts/index.js";

/**
 * Marks a target that nobody has set for this year.
 * @param {Pick<Metrics["GoalResponse"], "target_from" | "carried_from">} goal
 */
export function renderOriginNote({ target_from: origin, carried_from }) {
  if (origin === "carried_over") return renderCarriedNote(carried_from);
  if (!origin || origin === "set" || origin === "local") return nothing;
  return html`<small class="detail">${t(`targets.from.${origin}`)}</small>`;
}
