/** `/plan`: a unit's year, with the activities of the wheel. */

/** @import { Screen } from "../../../types.js" */
import { addressOf } from "../../../parts/address.js";
import { html } from "../../../parts/html.js";
import { card } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { adoptionCards } from "./adoption.js";
import { planPage, yearOf } from "./sections.js";
import { wheel } from "./wheel.js";

/** @type {Screen} */
export default function plan(context) {
  const [{ unit }, year] = [context, yearOf(context)];
  const activities = wheel(unit, year);
  const commitments =
    programme.has_commitments && html`<p><a href=${addressOf("/posts/commitments", { year })}>${t("plan.see_commitments")}</a></p>`;
  const adoption = unit.kind === "party" || unit.kind === "district" ? adoptionCards(unit, year) : undefined;
  return () => {
    const planned = html`<div class="stack">${card({ title: t("plan.wheel") }, activities())}${adoption?.()}</div>`;
    return planPage(context, "year", [planned, commitments || null]);
  };
}
