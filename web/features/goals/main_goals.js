/** The main goals as large figures with their curves, and what they have gained in the past week. */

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
  renderOwnTarget,
} from "./goal_card.js";
import { loadFollowing, renderFreshnessNotice } from "./live_scoreboard.js";
import { isEarlyInYear, renderMonthBars } from "./months.js";
import { t } from "./texts/index.js";

/**
 * One day or month, which ends on `to`. For a yearly sum, `total` is the sum so far.
 * @typedef {Metrics["PointResponse"]} Point
 */

const WEEK_DAYS = 7;
/** The counters that have a wording of their own. Other goals are called by their names. */
const WORDED = /** @type {const} */ (["recruited", "conversations", "activities"]);

/**
 * Returns a goal's values so far this year. Early in the year, those of a yearly sum include all of last year.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @returns {Promise<Point[]>}
 */
async function fetchPoints(scoreboard, { key, kind }) {
  if (kind === "panel" || scoreboard.as_of < `${scoreboard.year}-01-01`) return [];
  const includesLastYear = isSum({ kind }) && isEarlyInYear(scoreboard.as_of);
  const from = `${includesLastYear ? scoreboard.year - 1 : scoreboard.year}-01-01`;
  // In a day, too few offers are due to give a share.
  const step = kind === "share" ? "month" : "day";
  const query = /** @type {const} */ ({ unit: scoreboard.unit, from, to: scoreboard.as_of, step });
  return (await get("/metrics/goals/{key}/series", { path: { key }, query })).points;
}

/**
 * Says how much a flow has grown in the past week, or returns null if it has not.
 * @type {(goal: Goal, points: Point[]) => string | null}
 */
function describeGrowth({ key, kind, counts: goalCounter }, points) {
  const count = points.slice(-WEEK_DAYS).reduce((sum, { value }) => sum + (value ?? 0), 0);
  if (kind !== "flow" || count <= 0) return null;
  const worded = WORDED.find((counter) => counter === goalCounter);
  if (!worded) return `${goalName(key)} +${formatNumber(count)}`;
  // A line break must not separate the number from its noun.
  return t(`overview.week.${worded}`, { count }).replace(" ", "\u00a0");
}

/** @type {(scoreboard: Scoreboard, goal: Goal, points: Resource<Point[]>) => unknown} */
function renderGoalCard(scoreboard, goal, points) {
  // Early in the year, bars for last year's months replace the curve. Otherwise this is null.
  const bars = renderMonthBars(scoreboard, goal, points.value ?? []);
  const loadingOrError = () => renderResource(points, () => nothing);
  const chart = bars ?? (points.value ? renderCurve(scoreboard, goal, points.value) : loadingOrError());
  const status = bars && goal.status === "too_early" ? nothing : renderGoalStatusTag(goal, { hasIcon: true });
  return html`<section class="card goal goal-card" data-goal=${goal.key}>
    <div class="heading"><h2>${renderGoalLink(scoreboard, goal)}</h2>${status}</div>
    <div class="values">
      <div class="result">${renderFigure(goal, bars ? scoreboard.year : null)}${renderCarriedNote(goal.carried_from)}${renderOwnTarget(goal)}</div>
      ${chart}${renderLapseNote(goal)}
    </div>
  </section>`;
}

/**
 * Returns the functions that render the cards and word the past week.
 * @param {Resource<Scoreboard>} scoreboard
 */
export function mainGoals(scoreboard) {
  /**
   * By goal, a function that returns its points, and reloads them if its argument has changed.
   * @type {Map<string, (state: unknown) => Resource<Point[]>>}
   */
  const loaders = new Map();
  /**
   * Returns a goal's points. They load at the first call, and again when its value or the day has changed.
   * @type {(shown: Scoreboard, goal: Goal) => Resource<Point[]>}
   */
  function pointsOf(shown, goal) {
    // The loader outlives `shown`, the scoreboard of this rendering, so it reads the points for the latest scoreboard.
    const loader = loaders.get(goal.key) ?? loadFollowing(() => fetchPoints(scoreboard.value ?? shown, goal));
    loaders.set(goal.key, loader);
    return loader([goal.value, shown.as_of]);
  }
  /** @param {Scoreboard} shown */
  const goalsOf = (shown) => shown.goals.filter((goal) => goal.main);
  return {
    /** @param {Scoreboard} shown */
    render: (shown) => html`
      <div class="columns main-goals">${goalsOf(shown).map((goal) => renderGoalCard(shown, goal, pointsOf(shown, goal)))}</div>
      ${renderFreshnessNotice(shown)}`,
    /** Returns null while a figure is unknown, and if nothing has happened. */
    pastWeek() {
      const shown = scoreboard.value;
      if (!shown) return null;
      const all = goalsOf(shown).map((goal) => ({ goal, points: pointsOf(shown, goal).value }));
      if (all.some(({ points }) => !points)) return null;
      const phrases = all.map(({ goal, points = [] }) => describeGrowth(goal, points));
      return phrases.filter(Boolean).join(", ") || null;
    },
  };
}
