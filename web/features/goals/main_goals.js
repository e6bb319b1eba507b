/**
 * The cards of the main goals, each with its result in large type and a small chart, and a sentence on the past week.
 *
 * A scoreboard has one unit's goals for one year, with their results up to the day `as_of`. The party marks a few goals
 * as `main`. A goal's `kind` decides which points its chart gets:
 *
 *     kind       example                                          points
 *     flow       members recruited, a sum for the year            one a day
 *     ceiling    departures, a sum for the year to keep low       one a day
 *     stock      members in all                                   one a day
 *     share      the fraction of welcome calls made in time       one a month
 *     panel      the fraction of good answers in a member survey  none, since surveys are rare
 */

/** @import { Resource } from "../../ui/resource.js" */
/** @import { Scoreboard, Goal } from "./goal_card.js" */
import { get } from "../../api/client.js";
import { formatNumber } from "../../texts/formats.js";
import { html, nothing } from "../../ui/html.js";
import { renderResource } from "../../ui/resource.js";
import { renderCurve } from "./curve.js";
import {
  goalName,
  isSum,
  renderCarriedNote,
  renderFigure,
  renderGoalLink,
  renderGoalStatusTag,
  renderLapseNote,
  renderLocalTarget,
} from "./goal_card.js";
import { createDependentLoader, renderFreshnessNotice } from "./live_scoreboard.js";
import { isEarlyInYear, renderMonthBars } from "./months.js";
import { t } from "./texts/index.js";

/**
 * A goal's `value` in one day or month.
 * @typedef {Metrics["PointResponse"]} Point
 */

const DAYS_PER_WEEK = 7;
const NO_BREAK_SPACE = "\u00a0";

/** A goal's `counts` names what it counts. These have a phrase for a week's growth, such as "3 conversations". */
const COUNTERS_WITH_PHRASE = /** @type {const} */ (["recruited", "conversations", "activities"]);

/**
 * Returns a goal's points for the year so far. Early in the year, a sum is still too small to say much, so its points
 * then cover all of last year too.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @returns {Promise<Point[]>}
 */
async function fetchPoints({ unit, year, as_of }, goal) {
  const isFutureYear = as_of < `${year}-01-01`;
  if (goal.kind === "panel" || isFutureYear) return [];
  const includesLastYear = isSum(goal) && isEarlyInYear(as_of);
  const firstYear = includesLastYear ? year - 1 : year;
  // A day has too few cases for a meaningful share: with two calls due, it could only be 0, 50 or 100 %.
  const step = goal.kind === "share" ? "month" : "day";
  const query = /** @type {const} */ ({ unit, from: `${firstYear}-01-01`, to: as_of, step });
  const series = await get("/metrics/goals/{key}/series", { path: { key: goal.key }, query });
  return series.points;
}

/**
 * Says how much a flow has grown in the past week. Returns null if it has not grown, and for other kinds of goal.
 * @param {Goal} goal
 * @param {Point[]} points
 * @returns {string | null}
 */
function describeGrowth(goal, points) {
  if (goal.kind !== "flow") return null;
  const pastWeek = points.slice(-DAYS_PER_WEEK);
  const growth = pastWeek.reduce((sum, { value }) => sum + (value ?? 0), 0);
  if (growth <= 0) return null;
  const counter = COUNTERS_WITH_PHRASE.find((name) => name === goal.counts);
  if (!counter) return `${goalName(goal.key)} +${formatNumber(growth)}`;
  // Each phrase begins with the number, which a line break must not separate from the next word.
  return t(`overview.week.${counter}`, { count: growth }).replace(" ", NO_BREAK_SPACE);
}

/**
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {Resource<Point[]>} points
 */
function renderCurveOnceLoaded(scoreboard, goal, points) {
  if (points.value) return renderCurve(scoreboard, goal, points.value);
  return renderResource(points, () => nothing); // This shows that the points are loading, or why they failed.
}

/**
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {Resource<Point[]>} points
 */
function renderGoalCard(scoreboard, goal, points) {
  // If the points have a result for last year, the chart is a bar for each month of both years. Otherwise this is null.
  const twoYearBars = renderMonthBars(scoreboard, goal, points.value ?? []);
  const chart = twoYearBars ?? renderCurveOnceLoaded(scoreboard, goal, points);
  // Beside bars for two years, the result must say which year it is for, and the tag "Too early to tell" adds nothing.
  const figure = renderFigure(goal, twoYearBars ? scoreboard.year : null);
  const hidesStatus = twoYearBars && goal.status === "too_early";
  const status = hidesStatus ? nothing : renderGoalStatusTag(goal, { hasIcon: true });

  const earlierYearOfTarget = renderCarriedNote(goal.carried_from);
  const targetSetByUnit = renderLocalTarget(goal);
  const unpaidMembershipsNote = renderLapseNote(goal);
  return html`<section class="card goal goal-card" data-goal=${goal.key}>
    <div class="heading"><h2>${renderGoalLink(scoreboard, goal)}</h2>${status}</div>
    <div class="values">
      <div class="result">${figure}${earlierYearOfTarget}${targetSetByUnit}</div>
      ${chart}${unpaidMembershipsNote}
    </div>
  </section>`;
}

/** @param {Scoreboard} scoreboard */
const mainGoalsOf = (scoreboard) => scoreboard.goals.filter((goal) => goal.main);

/**
 * Returns the functions that render the cards and word the past week. They share each goal's points.
 * @param {Resource<Scoreboard>} scoreboardResource The caller keeps it up to date.
 */
export function createMainGoalCards(scoreboardResource) {
  /**
   * A loader for each goal's key. It fetches the goal's points at its first call, and again whenever it is called with
   * other dependencies than the last time.
   * @type {Map<string, (dependencies: unknown) => Resource<Point[]>>}
   */
  const loaders = new Map();

  /**
   * @param {Scoreboard} scoreboard
   * @param {Goal} goal
   * @returns {Resource<Point[]>}
   */
  function pointsOf(scoreboard, goal) {
    let loader = loaders.get(goal.key);
    if (!loader) {
      // The loader may run again long after this call, when `scoreboard` is out of date, so it prefers the latest one.
      loader = createDependentLoader(() => fetchPoints(scoreboardResource.value ?? scoreboard, goal));
      loaders.set(goal.key, loader);
    }
    const dependencies = [goal.value, scoreboard.as_of];
    return loader(dependencies);
  }

  /** @param {Scoreboard} scoreboard */
  function render(scoreboard) {
    const cards = mainGoalsOf(scoreboard).map((goal) => renderGoalCard(scoreboard, goal, pointsOf(scoreboard, goal)));
    return html`
      <div class="columns main-goals">${cards}</div>
      ${renderFreshnessNotice(scoreboard)}`;
  }

  /** Lists what has grown in the past week. Returns null if nothing has, and until all the points have loaded. */
  function pastWeek() {
    const scoreboard = scoreboardResource.value;
    if (!scoreboard) return null;
    const series = mainGoalsOf(scoreboard).map((goal) => ({ goal, points: pointsOf(scoreboard, goal).value }));
    if (series.some(({ points }) => !points)) return null;
    const phrases = series.map(({ goal, points = [] }) => describeGrowth(goal, points));
    return phrases.filter(Boolean).join(", ") || null;
  }

  return { render, pastWeek };
}
