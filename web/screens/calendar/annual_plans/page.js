/** `/plan`: a unit's year, with the activities of the annual plans that it follows. */

import { programme } from "../../../texts/programme.js";
/** @import { Screen } from "../../../types.js" */
import { html } from "../../../ui/html.js";
import { button, card, page } from "../../../ui/layout.js";
import { t } from "../texts/index.js";
import { createAdoptionCards } from "./adoption.js";
import { createAnnualPlanView } from "./annual_plan.js";
import { canOwnAnnualPlan } from "./entries.js";
import { addressInYear, renderYearSteps, yearOf } from "./years.js";

/** @type {Screen} */
export default function plan(context) {
  const { unit } = context;
  const year = yearOf(context);
  const renderActivities = createAnnualPlanView(unit, year);
  const renderAdoption = canOwnAnnualPlan(unit) ? createAdoptionCards(unit, year) : undefined;
  const label = t(unit.kind === "party" ? "annual_plan.edit" : "annual_plan.edit_own");
  const actions = canOwnAnnualPlan(unit) && button(label, addressInYear("/plan/edit", year), { icon: "pencil" });
  const commitments = programme.has_commitments
    ? html`<p><a href=${addressInYear("/roles/commitments", year)}>${t("plan.see_commitments")}</a></p>`
    : null;
  // A branch has no tab for the conference, where it can only record that it took part.
  const hasConference = programme.features.conference && unit.kind === "branch";
  const menuItems = [hasConference && button(t("tab.conference"), addressInYear("/plan/conference", year))];
  return () =>
    page(
      { title: t("place.calendar"), actions, menuItems },
      html`${card({}, html`${renderYearSteps(year)}${renderActivities()}`)}${renderAdoption?.()}${commitments}`,
    );
}
