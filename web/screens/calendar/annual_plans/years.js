/** The year that the annual plan and the conference show. */

import { thisYear } from "../../../texts/formats.js";
import { html } from "../../../ui/html.js";
import { button } from "../../../ui/layout.js";
import { loadStyles } from "../../../ui/render.js";
/** @import { Context } from "../../../types.js" */
import { buildUrl, currentUrlWith } from "../../../ui/url.js";

await loadStyles(new URL("plan.css", import.meta.url));

const FIRST_YEAR = 2000;
const LAST_YEAR = 2100;

/** @param {number} year */
const isKnown = (year) => Number.isInteger(year) && year >= FIRST_YEAR && year <= LAST_YEAR;

/** @param {Context} context */
export function yearOf({ query }) {
  const asked = Number(query.get("year"));
  return isKnown(asked) ? asked : thisYear();
}

/** @param {number} year */
const inQuery = (year) => ({ year: year === thisYear() ? null : year });

/** @type {(path: string, year: number) => string} */
export const addressInYear = (path, year) => buildUrl(path, inQuery(year));

/**
 * @param {number} year
 * @param {"chevron-left" | "chevron-right"} icon
 */
const renderYearLink = (year, icon) =>
  isKnown(year) ? button(String(year), currentUrlWith(inQuery(year)), { icon, variant: "tertiary" }) : null;

/**
 * The year, between links to the one before and the one after.
 * @param {number} year
 */
export const renderYearSteps = (year) => html`<div class="year-steps">
  ${renderYearLink(year - 1, "chevron-left")}<h2>${year}</h2>${renderYearLink(year + 1, "chevron-right")}</div>`;
