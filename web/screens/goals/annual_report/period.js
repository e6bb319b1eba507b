/**
 * An annual report can cover a period of several years, from `first_year` to `year`. This module has the menu that
 * chooses the period, and the section "Year by year", which compares the years.
 *
 * A `Goal` here is one goal's result in one year. The same goal has the same `key` in every year.
 */

/** @import { Goal, AnnualReport } from "./tables.js" */
import { formatValue, isSum, renderLapseNote } from "../../../features/goals/goal_card.js";
import { translate } from "../../../texts/language.js";
import { html, keyed, nothing } from "../../../ui/html.js";
import { currentUrlWith } from "../../../ui/url.js";
import { t } from "../texts/index.js";
import { renderGoalStatus, renderResult } from "./goal_table.js";
import { hasResult, isBrief, renderSection, renderTable } from "./tables.js";

/** More do not fit on A4. */
const YEARS_PER_TABLE = 5;
const TABLE_CLASS = "period";

/**
 * Returns "2024–2026", or "2026" for a single year.
 * @param {{first_year: number, year: number}} period
 */
export const formatYears = ({ first_year, year }) => (first_year < year ? `${first_year}–${year}` : String(year));

/**
 * Renders the menu that chooses the period's first year, or nothing if there is no earlier year to choose.
 * @param {number} earliestWithData
 * @param {number} chosenFirstYear
 * @param {number} lastYear
 */
export function renderPeriodMenu(earliestWithData, chosenFirstYear, lastYear) {
  const earliestListed = Math.min(earliestWithData, chosenFirstYear);
  if (earliestListed >= lastYear) return nothing;

  /** @param {number} firstYear */
  function optionLabel(firstYear) {
    const period = formatYears({ first_year: firstYear, year: lastYear });
    if (firstYear === lastYear) return t("annual_report.only_year", { year: period });
    if (firstYear === earliestWithData) return t("annual_report.whole_period", { years: period });
    return period;
  }

  /** @param {Event & {target: HTMLSelectElement}} event */
  const openPeriod = (event) => location.assign(currentUrlWith({ year: lastYear, from: event.target.value }));

  const options = [];
  for (let year = lastYear; year >= earliestListed; year--) {
    const option = html`<option value=${year} ?selected=${year === chosenFirstYear}>${optionLabel(year)}</option>`;
    options.push(keyed(year, option));
  }
  return html`<select class="ds-input year" aria-label=${t("annual_report.period")} autocomplete="off" @change=${openPeriod}>${options}</select>`;
}

/**
 * @param {Goal | undefined} goal Undefined if the report lacks the goal in that year.
 */
function renderYearCell(goal) {
  if (!goal) return "";
  const unpaidMembershipsNote = renderLapseNote(goal);
  return html`${renderResult(goal)}${unpaidMembershipsNote}<div>${renderGoalStatus(goal)}</div>`;
}

/**
 * Adds up a goal over the years. That only makes sense if each year's value is itself a sum, as for members recruited.
 * The cell is empty for other goals, such as the number of members or a percentage.
 * @param {Goal[]} history One goal in each of its years.
 */
function renderSumCell(history) {
  const yearlySums = history.filter((goal) => isSum(goal) && goal.value !== null);
  const [firstGoal] = yearlySums;
  if (!firstGoal) return "";
  const sum = yearlySums.reduce((total, { value }) => total + (value ?? 0), 0);
  return html`<b>${formatValue(firstGoal, sum)}</b>`;
}

/**
 * Renders a table with a row for each goal and a column for each of `years`.
 * @param {Goal[][]} histories
 * @param {number[]} years
 * @param {{hasSum: boolean}} options Whether to add a column with the sum for the whole period.
 */
function renderYearsTable(histories, years, { hasSum }) {
  const headings = [t("goals.target"), ...years.map(String)];
  if (hasSum) headings.push(t("annual_report.sum"));
  const rows = histories.map((history) => {
    const name = translate(history[0]?.name ?? {});
    const cells = years.map((year) => renderYearCell(history.find((goal) => goal.year === year)));
    if (hasSum) cells.push(renderSumCell(history));
    return [name, ...cells];
  });
  return renderTable(headings, rows, TABLE_CLASS);
}

/**
 * Renders the section "Year by year", if the report covers several years. The rest of the report is about its last year
 * only, so the section is followed by a heading that says so: "2026 in detail".
 * @param {AnnualReport} report
 */
export function renderYearByYear(report) {
  if (report.first_year === report.year) return nothing;
  const goalsOfAllYears = [...report.goals, ...report.earlier_goals];
  const years = [...new Set(goalsOfAllYears.map((goal) => goal.year))].sort((a, b) => a - b);
  const goalKeys = [...new Set(goalsOfAllYears.map((goal) => goal.key))];
  const allHistories = goalKeys.map((key) => goalsOfAllYears.filter((goal) => goal.key === key));
  // A report that covers at most one branch is brief, and leaves out a goal that has no result in any year.
  const histories = isBrief(report) ? allHistories.filter((history) => history.some(hasResult)) : allHistories;

  const tables = [];
  for (let start = 0; start < years.length; start += YEARS_PER_TABLE) {
    const end = start + YEARS_PER_TABLE;
    const isLastTable = end >= years.length;
    tables.push(renderYearsTable(histories, years.slice(start, end), { hasSum: isLastTable }));
  }
  const content = html`<p class="soft">${t("annual_report.about_period")}</p>${tables}`;
  return html`${renderSection(t("annual_report.year_by_year"), content)}
    <h3>${t("annual_report.last_year", { year: String(report.year) })}</h3>`;
}
