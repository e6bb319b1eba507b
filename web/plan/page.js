/** `/plan`: a unit's year, with the activities of the wheel and the commitments. */

/** @import { Screen } from "../frame/types.js" */
import { addressWith } from "../frame/address.js";
import { loadStyles } from "../frame/drawing.js";
import { html } from "../parts/html.js";
import { button, card, page } from "../parts/layout.js";
import { thisYear } from "../texts/formats.js";
import { t } from "../texts/text.js";
import { commitmentList } from "./commitments.js";
import { wheel } from "./wheel.js";

await loadStyles(new URL("plan.css", import.meta.url));

const [FIRST_YEAR, LAST_YEAR] = [2000, 2100];

/** @param {number} year */
const isKnown = (year) => Number.isInteger(year) && year >= FIRST_YEAR && year <= LAST_YEAR;

/**
 * @param {number} year
 * @param {"chevron-left" | "chevron-right"} icon
 */
const yearLink = (year, icon) =>
  isKnown(year) ? button(String(year), addressWith({ year: year === thisYear() ? null : year }), { icon }) : null;

/** @type {Screen} */
export default function plan({ unit, query }) {
  const asked = Number(query.get("year"));
  const year = isKnown(asked) ? asked : thisYear();
  const activities = wheel(unit, year);
  const commitments = commitmentList(unit.code, year);
  return () =>
    page(
      {
        title: `${t("plan.title")} ${year}`,
        subtitle: unit.name,
        actions: html`${yearLink(year - 1, "chevron-left")}<span class="next-year">${yearLink(year + 1, "chevron-right")}</span>`,
      },
      html`<div class="split">
        ${card({ title: t("plan.wheel") }, activities())}
        ${card({ title: t("plan.commitments") }, commitments())}
      </div>`,
    );
}
