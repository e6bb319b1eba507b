/**
 * The card "Over time" on a goal's page. Its chart has up to three lines: the chosen year, the target, and the year
 * before. The page's `scoreboard` says which unit and year are chosen.
 *
 * What a point means depends on the goal's kind:
 *
 *     kind                     example                       a point is
 *     a sum (flow, ceiling)    members recruited             the total since 1 January
 *     stock                    members in all                the number at the end of a week
 *     share                    welcome calls made in time    the share within one month
 *
 * A point's `x` is its day, as the timestamp of midnight in UTC.
 */

/** @import { Goal, Scoreboard } from "../../features/goals/goal_card.js" */
/** @import { Content } from "../../types.js" */
/** @import { Line, Plot, Point } from "./chart.js" */
/** @import { GoalPage } from "./detail.js" */
import { get } from "../../api/client.js";
import { formatValue, goalName, isShare, isSum } from "../../features/goals/goal_card.js";
import { formatDate, formatDay } from "../../texts/formats.js";
import { card, emptyState } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { createLineChart } from "./chart.js";
import { t } from "./texts/index.js";

/**
 * Returns a point's day, such as "2026-05-03". Local time would give the day before, anywhere west of UTC.
 * @param {number} x
 */
const dayAt = (x) => new Date(x).toISOString().slice(0, 10);

/** @param {number} year */
const startOf = (year) => Date.UTC(year, 0, 1);

/** @param {number} year */
const endOf = (year) => Date.UTC(year, 11, 31);

/**
 * Returns the `x` of a week or month, which is normally its last day.
 * @param {string} lastDay
 * @param {Scoreboard} scoreboard
 */
function xOfPeriod(lastDay, scoreboard) {
  // The results reach only to the day `as_of`, so a period that ends later, such as this week, is drawn on that day.
  const date = new Date(Math.min(Date.parse(lastDay), Date.parse(scoreboard.as_of)));
  // Both years share one axis, so 3 May 2025 is drawn at 3 May 2026.
  date.setUTCFullYear(scoreboard.year);
  return date.getTime();
}

/**
 * @param {GoalPage} page
 * @param {number} year
 * @returns {Promise<Point[]>}
 */
async function fetchPoints({ scoreboard, goal }, year) {
  // A week has too few cases for a meaningful share: with two calls due, it could only be 0, 50 or 100 %.
  const step = goal.kind === "share" ? "month" : "week";
  const series = await get("/metrics/goals/{key}/series", {
    path: { key: goal.key },
    query: { unit: scoreboard.unit, from: `${year}-01-01`, to: `${year}-12-31`, step },
  });
  const points = [];
  for (const { to: lastDay, value: valueOfPeriod, total: totalSinceJanuary } of series.points) {
    if (valueOfPeriod === null) continue;
    const y = totalSinceJanuary ?? valueOfPeriod; // Only a sum has a total.
    points.push({ x: xOfPeriod(lastDay, scoreboard), y });
  }
  return points;
}

/**
 * Returns the lines that have something to show. A sum starts the year at zero, so all its lines rise from there, and
 * its target line shows how much is expected by each day. Any other goal's target line is level.
 * @param {Goal} goal
 * @param {number} year
 * @param {Point[]} points
 * @param {Point[]} previousPoints
 * @returns {Line[]}
 */
function buildLines(goal, year, points, previousPoints) {
  const origin = isSum(goal) ? [{ x: startOf(year), y: 0 }] : [];
  /** @type {Line[]} */
  const lines = [{ label: String(year), style: "main", points: [...origin, ...points] }];
  if (goal.target) {
    const label = t(isSum(goal) ? "goals.line_due" : "goals.target");
    const start = { x: startOf(year), y: isSum(goal) ? 0 : goal.target };
    const end = { x: endOf(year), y: goal.target };
    lines.push({ label, style: "target", points: [start, end] });
  }
  if (previousPoints.some(({ y }) => y !== 0)) {
    lines.push({ label: String(year - 1), style: "other", points: [...origin, ...previousPoints] });
  }
  return lines;
}

/**
 * @param {Goal} goal
 * @param {number} year
 * @returns {Pick<Plot, "x" | "y">}
 */
const buildAxes = (goal, year) => ({
  x: {
    min: startOf(year),
    max: endOf(year),
    ticks: Array.from({ length: 12 }, (_, month) => Date.UTC(year, month, 1)),
    formatTick: (x) => formatDate(dayAt(x), { month: "short" }).replace(".", ""),
    format: (x) => formatDate(dayAt(x), { day: "numeric", month: "long" }),
  },
  y: {
    isShare: isShare(goal),
    isFromZero: goal.kind !== "stock",
    format: (y) => formatValue(goal, y),
  },
});

/**
 * Starts to load both years, and returns the function that renders the card.
 *
 * `page.goal` is the goal as it was when the page opened. The page keeps polling it, and passes the latest version to
 * the returned function, so that the chart follows a change of target.
 * @param {GoalPage} page
 * @returns {(latestGoal: Goal) => Content}
 */
export function createTrendView(page) {
  const { scoreboard, goal } = page;
  // A live resource is refetched when polling finds that the goal has changed. The polled goal is the chosen year's, so
  // the year before does not need that.
  const chosenYear = page.createLiveResource(() => fetchPoints(page, scoreboard.year));
  const previousYear = createResource(() => fetchPoints(page, scoreboard.year - 1));
  const renderChart = createLineChart(goalName(goal.key));
  /** @type {Table<Point>} */
  const table = new Table({
    label: t("goals.over_time"),
    key: ({ x }) => dayAt(x),
    empty: t("goals.no_values"),
    columns: [
      { label: t("goals.day"), cell: ({ x }) => formatDay(dayAt(x)) },
      { label: t("goals.value"), cell: ({ y }) => formatValue(goal, y), isNumber: true },
    ],
  });

  /**
   * @param {Goal} latestGoal
   * @param {Point[]} points
   */
  function renderPoints(latestGoal, points) {
    if (!points.length) return emptyState(t("goals.no_values"));
    const lines = buildLines(latestGoal, scoreboard.year, points, previousYear.value ?? []);
    const axes = buildAxes(goal, scoreboard.year);
    const newestFirst = [...points].reverse();
    return renderChart({ lines, ...axes }, table.render(newestFirst));
  }

  return (latestGoal) => {
    const content = renderResource(chosenYear, (points) => renderPoints(latestGoal, points));
    return card({ title: t("goals.over_time") }, content);
  };
}
