/** `/plan`: a unit's year, with the activities of the wheel and the commitments. */

/** @import { Screen } from "../../../types.js" */
import { html } from "../../../parts/html.js";
import { card } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { adoptionCards } from "./adoption.js";
import { commitmentList } from "./commitments.js";
import { planPage, yearOf } from "./sections.js";
import { wheel } from "./wheel.js";

/** @type {Screen} */
export default function plan(context) {
  const [{ unit }, year] = [context, yearOf(context)];
  const activities = wheel(unit, year);
  const commitments = commitmentList(unit.code, year);
  const adoption = unit.kind === "party" || unit.kind === "district" ? adoptionCards(unit, year) : undefined;
  return () =>
    planPage(
      context,
      "year",
      html`<div class="split">
        <div class="stack">${card({ title: t("plan.wheel") }, activities())}${adoption?.()}</div>
        ${card({ title: t("plan.commitments") }, commitments())}
      </div>`,
    );
}
