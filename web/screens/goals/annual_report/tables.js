/** The report's layout, and its tables of figures. Unlike the application's tables, these never page, and keep their columns on paper. */

/** @import { Content } from "../../../types.js" */
import { builtInName, formatValue, statisticMeaning } from "../../../features/goals/goal_card.js";
import { formatNumber } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { html, nothing } from "../../../ui/html.js";
import { bar } from "../../../ui/layout.js";
import { t } from "../texts/index.js";

/** @typedef {Metrics["AnnualReport"]} AnnualReport */
/** @typedef {Metrics["AnnualReportGoal"]} Goal */

/**
 * @param {string} title
 * @param {Content} content
 */
export const renderSection = (title, content) => html`<section><h3>${title}</h3>${content}</section>`;

/** @param {string} text */
export const renderMutedText = (text) => html`<span class="soft">${text}</span>`;

export const renderNotReported = () => renderMutedText(t("annual_report.not_reported"));

/**
 * A single branch's report is brief, and leaves out empty rows. A report on several branches keeps them, to show what
 * has not been reported.
 * @param {AnnualReport} report
 */
export const isBrief = ({ coverage }) => coverage.branches < 2;

/** @param {Goal} goal */
export const hasResult = ({ value, status }) => value !== null && status !== "not_reported";

/** @param {number | null} value */
export const renderCount = (value) => (value === null ? renderNotReported() : formatNumber(value));

/**
 * @param {number} part
 * @param {number} whole
 */
export const partOf = (part, whole) => t("goals.part_of", { part: formatNumber(part), whole: formatNumber(whole) });

/**
 * The first cell of a row is its heading.
 * @param {string[]} labels
 * @param {Content[][]} rows
 */
export function renderTable(labels, rows, className = "") {
  if (!rows.length) return nothing;
  const renderCells = (/** @type {Content[]} */ [name, ...values]) =>
    html`<tr><th scope="row">${name}</th>${values.map(
      (value, index) => html`<td data-label=${value === "" ? nothing : labels[index + 1]}><div>${value}</div></td>`,
    )}</tr>`;
  return html`<table class=${className}>
    <thead><tr>${labels.map((label) => html`<th scope="col">${label}</th>`)}</tr></thead>
    <tbody>${rows.map(renderCells)}</tbody></table>`;
}

/** @type {(name: string, meaning: string) => Content} */
export const renderNameWithMeaning = (name, meaning) =>
  html`<b>${name}</b>${meaning ? html`<small>${meaning}</small>` : nothing}`;

/**
 * Statistics, which are numbers without a target. One is missing from the report's `figures` if the unit is too small to
 * show it, and then gets no row.
 * @param {AnnualReport} report
 * @param {string[]} keys
 */
export const renderStatisticsTable = ({ figures, year }, keys) =>
  renderTable(
    [t("goals.other_figures", { year: String(year) }), t("goals.value")],
    keys.flatMap((key) => {
      const value = figures[key];
      if (value === undefined) return [];
      // Null usually means not reported. For a group of recruits, such as `young_recruited`, it means too few to show.
      const isGroupOfRecruits = key.endsWith("_recruited");
      const isSuppressed = value === null && isGroupOfRecruits;
      const cell = isSuppressed ? renderMutedText(t("annual_report.too_few")) : renderCount(value);
      return [[renderNameWithMeaning(builtInName(key), statisticMeaning(key)), cell]];
    }),
    "figures",
  );

/**
 * The goals that the report follows over time and by unit.
 * @param {AnnualReport} report
 */
export const keyFigureGoals = ({ key_figures, goals }) =>
  key_figures.flatMap((key) => goals.filter((goal) => goal.key === key));

/**
 * The key figures by year, month or unit. A brief report leaves out the rows that have nothing but zeros and nulls,
 * and then the columns that have no number left. A column of zeros stays.
 * @param {AnnualReport} report
 * @param {string} firstHeading
 * @param {[Content, Pick<Metrics["AnnualReportUnit"], "values">][]} allRows
 */
export function renderKeyFigureTable(report, firstHeading, allRows, { hasBars = false } = {}) {
  const isFull = !isBrief(report);
  const rows = isFull ? allRows : allRows.filter(([, { values }]) => Object.values(values).some(Boolean));
  const hasNumber = (/** @type {Goal} */ goal) => rows.some(([, { values }]) => typeof values[goal.key] === "number");
  const goals = isFull ? keyFigureGoals(report) : keyFigureGoals(report).filter(hasNumber);
  /** @type {(goal: Goal, value: number | null) => Content} */
  const renderCell = (goal, value) => {
    if (value === null) return isFull ? renderNotReported() : renderMutedText("–");
    if (!hasBars) return formatValue(goal, value);
    const highest = Math.max(1, ...rows.map(([, { values }]) => values[goal.key] ?? 0));
    return html`<span class="with-bar">${formatValue(goal, value)}${bar(value / highest)}</span>`;
  };
  return renderTable(
    [firstHeading, ...goals.map((goal) => translate(goal.name))],
    rows.map(([name, { values }]) => [name, ...goals.map((goal) => renderCell(goal, values[goal.key] ?? null))]),
    hasBars ? "key-figures over-time" : "key-figures",
  );
}
