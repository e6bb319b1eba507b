/** A report that covers several years. */

import { formatValue, renderLapseNote } from "../../../features/goals/goal_card.js";
import { translate } from "../../../texts/language.js";
import { html, keyed, nothing } from "../../../ui/html.js";
/** @import { Goal, AnnualReport } from "./tables.js" */
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderGoalOutcome, renderResult } from "./goal_table.js";
import { hasResult, isBrief, renderSection, renderTable } from "./tables.js";

/** More do not fit on A4. */
const YEARS_PER_TABLE = 5;

/** @param {{first_year: number, year: number}} report */
export const yearsOf = ({ first_year, year }) => (first_year < year ? `${first_year}–${year}` : String(year));

/**
 * Chooses the first year of a report that ends with `year`.
 * @param {number} earliest
 * @param {number} chosen
 * @param {number} year
 */
export function renderPeriodMenu(earliest, chosen, year) {
  const first = Math.min(earliest, chosen);
  if (first >= year) return nothing;
  const label = (/** @type {number} */ first_year) => {
    const years = yearsOf({ first_year, year });
    if (first_year === year) return t("annual_report.only_year", { year: years });
    return first_year === earliest ? t("annual_report.whole_period", { years }) : years;
  };
  const choose = (/** @type {Event & {target: HTMLSelectElement}} */ event) =>
    location.assign(currentUrlWith({ year, from: event.target.value }));
  const options = Array.from({ length: year - first + 1 }, (_, index) => year - index).map((listedYear) =>
    keyed(
      listedYear,
      html`<option value=${listedYear} ?selected=${listedYear === chosen}>${label(listedYear)}</option>`,
    ),
  );
  return html`<select class="ds-input year" aria-label=${t("annual_report.period")} autocomplete="off" @change=${choose}>${options}</select>`;
}

/** @param {Goal | undefined} goal */
const renderResultOfYear = (goal) =>
  goal ? html`${renderResult(goal)}${renderLapseNote(goal)}<div>${renderGoalOutcome(goal)}</div>` : "";

/**
 * Only what is counted anew each year has a sum.
 * @param {Goal[]} years
 */
function renderSum(years) {
  const reported = years.filter(({ kind, value }) => ["flow", "ceiling"].includes(kind) && value !== null);
  const sum = reported.reduce((total, { value }) => total + (value ?? 0), 0);
  return reported[0] ? html`<b>${formatValue(reported[0], sum)}</b>` : "";
}

/**
 * Each goal in each year, and the heading for the last year's details.
 * @param {AnnualReport} report
 */
export function renderWholePeriod(report) {
  const { first_year, year, earlier_goals, goals } = report;
  if (first_year === year) return nothing;
  const all = [...goals, ...earlier_goals];
  const years = [...new Set(all.map((goal) => goal.year))].sort((a, b) => a - b);
  const rows = [...new Set(all.map(({ key }) => key))]
    .map((key) => all.filter((goal) => goal.key === key))
    .filter((row) => !isBrief(report) || row.some(hasResult));
  const tables = [];
  while (years.length) {
    const shown = years.splice(0, YEARS_PER_TABLE);
    const hasSum = !years.length;
    const cells = rows.map((row) => [
      translate(row[0]?.name ?? {}),
      ...shown.map((shownYear) => renderResultOfYear(row.find((goal) => goal.year === shownYear))),
      ...(hasSum ? [renderSum(row)] : []),
    ]);
    tables.push(
      renderTable(
        [t("goals.target"), ...shown.map(String), ...(hasSum ? [t("annual_report.sum")] : [])],
        cells,
        "period",
      ),
    );
  }
  return html`${renderSection(t("annual_report.year_by_year"), html`<p class="soft">${t("annual_report.about_period")}</p>${tables}`)}
    <h3>${t("annual_report.last_year", { year: String(year) })}</h3>`;
}
