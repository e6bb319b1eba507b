/** Early in the year, the new year's few weeks say little, so the main goals also show the year before. */

import { formatDate } from "../../texts/formats.js";
import { programme } from "../../texts/programme.js";
/** @import { Scoreboard, Goal } from "./goal_card.js" */
import { html } from "../../ui/html.js";
import { counterOf, formatValue, goalName } from "./goal_card.js";
import { t } from "./texts/index.js";

/**
 * Returns whether a day is in January or February.
 * @param {string} day
 */
export const isEarlyInYear = (day) => day.slice(5, 7) <= "02";

/**
 * Only conversations need the explanation, as an election multiplies them.
 * @type {(goal: Goal, year: number) => boolean}
 */
const isRaisedByElection = (goal, year) =>
  counterOf(goal) === "conversations" && Boolean(programme.elections?.years.includes(year));

/**
 * Returns `2025`, or `2026, an election year`.
 * @type {(goal: Goal, year: number) => string}
 */
export const describeYear = (goal, year) =>
  isRaisedByElection(goal, year) ? t("goals.election_year", { year: String(year) }) : String(year);

/** @param {string} day */
export const shortMonth = (day) => formatDate(day, { month: "short" }).replace(".", "");

/**
 * Draws one bar for each month of last year and of this year so far. Returns null if the points have no result for
 * last year, as in an installation's first year.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {Metrics["PointResponse"][]} points
 */
export function renderMonthBars({ year }, goal, points) {
  const total = points.find(({ to }) => to === `${year - 1}-12-31`)?.total;
  if (!total) return null;
  /** @type {Map<string, number>} */
  const months = new Map();
  for (const { to, value } of points) {
    const month = `${to.slice(0, 7)}-01`;
    months.set(month, (months.get(month) ?? 0) + (value ?? 0));
  }
  const most = Math.max(...months.values());
  const bars = [...months].map(([month, value]) => {
    const height = (100 * Math.max(0, value)) / most;
    // The bar reaches below the drawing, which cuts off its lower rounded corners.
    return html`<div ?data-this-year=${month >= `${year}-01-01`}><svg>
      <title>${formatDate(month, { month: "long", year: "numeric" })}: ${formatValue(goal, value)}</title>
      <rect y="${100 - height}%" width="100%" height="120%" rx="4" /></svg>${formatDate(month, { month: "narrow" })}</div>`;
  });
  const label = t("goals.months", { name: goalName(goal.key), year: String(year - 1) });
  const caption = isRaisedByElection(goal, year - 1) ? "goals.whole_election_year" : "goals.whole_year";
  return html`<div class="month-bars" role="img" aria-label=${label}>${bars}</div>
    <p class="last-year soft">${t(caption, { year: String(year - 1) })}: <b>${formatValue(goal, total)}</b></p>`;
}
