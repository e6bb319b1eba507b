/** `/plan`: a unit's year, with the activities of the wheel and the commitments. */

/** @import { Screen } from "../../../types.js" */
import { html } from "../../../parts/html.js";
import { card } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { adoptionCards } from "./adoption.js";
import { commitmentList } from "./commitments.js";
import { planPage, yearOf } from "./sections.js";
import { wheel } from "./wheel.js";

/** @type {Screen} */
export default function plan(context) {
  const [{ unit }, year] = [context, yearOf(context)];
  const activities = wheel(unit, year);
  const commitments = programme.has_commitments ? commitmentList(unit.code, year) : undefined;
  const adoption = unit.kind === "party" || unit.kind === "district" ? adoptionCards(unit, year) : undefined;
  return () => {
    const planned = html`<div class="stack">${card({ title: t("plan.wheel") }, activities())}${adoption?.()}</div>`;
    const promised = commitments && card({ title: t("plan.commitments") }, commitments());
    return planPage(context, "year", promised ? html`<div class="split">${planned}${promised}</div>` : planned);
  };
}
