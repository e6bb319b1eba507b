/** `/plan`: a unit's year, with the activities of the wheels that it follows. */

/** @import { Screen } from "../../../types.js" */
import { html } from "../../../parts/html.js";
import { button, card, page } from "../../../parts/layout.js";
import { t } from "../../../texts/app/index.js";
import { programme } from "../../../texts/programme.js";
import { adoptionCards } from "./adoption.js";
import { canOwnWheel } from "./entries.js";
import { wheel } from "./wheel.js";
import { addressInYear, yearOf, yearSteps } from "./years.js";

/** @type {Screen} */
export default function plan(context) {
  const [{ unit }, year] = [context, yearOf(context)];
  const activities = wheel(unit, year);
  const adoption = canOwnWheel(unit) ? adoptionCards(unit, year) : undefined;
  const label = t(unit.kind === "party" ? "wheel.edit" : "wheel.edit_own");
  const actions = canOwnWheel(unit) && button(label, addressInYear("/plan/wheel", year), { icon: "pencil" });
  const commitments = programme.has_commitments
    ? html`<p><a href=${addressInYear("/posts/commitments", year)}>${t("plan.see_commitments")}</a></p>`
    : null;
  return () =>
    page(
      { title: t("place.calendar"), actions },
      html`${card({}, html`${yearSteps(year)}${activities()}`)}${adoption?.()}${commitments}`,
    );
}
