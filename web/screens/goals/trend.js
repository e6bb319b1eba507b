/** A goal over the year, beside the year before and what is expected. */

/** @import { Line, Plot, Point } from "./chart.js" */
/** @import { Subject } from "./detail.js" */
import { get } from "../../api/client.js";
import { formatValue, goalName, isShare, isSum } from "../../features/goals/goal_card.js";
import { formatDate, formatDay } from "../../texts/formats.js";
import { card, emptyState } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { Table } from "../../ui/table.js";
import { createLineChart } from "./chart.js";
import { t } from "./texts/index.js";

/**
 * Returns a point's day. It uses UTC, because a point lies at midnight in UTC, which is a day earlier further west.
 * @param {number} x
 */
const dayAt = (x) => new Date(x).toISOString().slice(0, 10);

/**
 * Returns a year's values. Each is placed in the scoreboard's year, so that two years can be compared.
 * @param {Subject} subject
 * @param {number} year
 * @returns {Promise<Point[]>}
 */
async function fetchPoints({ scoreboard, goal, request: { path } }, year) {
  // In a week, too few offers are due to give a share.
  const step = goal.kind === "share" ? "month" : "week";
  const series = await get("/metrics/goals/{key}/series", {
    path,
    query: { unit: scoreboard.unit, from: `${year}-01-01`, to: `${year}-12-31`, step },
  });
  return series.points.flatMap(({ to, value, total }) => {
    const day = new Date(Math.min(Date.parse(to), Date.parse(scoreboard.as_of)));
    return value === null ? [] : { x: day.setUTCFullYear(scoreboard.year), y: total ?? value };
  });
}

/**
 * @param {Subject} subject
 * @param {Point[]} now
 * @param {Point[]} before
 * @param {number | null} target
 * @returns {Plot}
 */
function plotOf({ scoreboard: { year }, goal }, now, before, target) {
  const min = Date.UTC(year, 0, 1);
  const max = Date.UTC(year, 11, 31);
  // A sum starts the year at zero, so its target is a rising line. Any other target is a level line.
  const start = isSum(goal) ? [{ x: min, y: 0 }] : [];
  const due = target
    ? [
        { x: min, y: isSum(goal) ? 0 : target },
        { x: max, y: target },
      ]
    : [];
  /** @type {Line[]} */
  const lines = [
    { label: String(year), look: "main", points: [...start, ...now] },
    { label: t(isSum(goal) ? "goals.line_due" : "goals.target"), look: "target", points: due },
    { label: String(year - 1), look: "other", points: before.some(({ y }) => y) ? [...start, ...before] : [] },
  ];
  return {
    lines: lines.filter(({ points }) => points.length),
    x: {
      min,
      max,
      ticks: Array.from({ length: 12 }, (_, month) => Date.UTC(year, month, 1)),
      formatTick: (x) => formatDate(dayAt(x), { month: "short" }).replace(".", ""),
      format: (x) => formatDate(dayAt(x), { day: "numeric", month: "long" }),
    },
    y: { isShare: isShare(goal), isFromZero: goal.kind !== "stock", format: (y) => formatValue(goal, y) },
  };
}

/** @param {Subject} subject */
export function createTrendView(subject) {
  const { scoreboard, goal } = subject;
  const now = subject.load(() => fetchPoints(subject, scoreboard.year));
  const before = createResource(() => fetchPoints(subject, scoreboard.year - 1));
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
  return (/** @type {Subject["goal"]} */ latest) =>
    card(
      { title: t("goals.over_time") },
      renderResource(now, (points) => {
        if (!points.length) return emptyState(t("goals.no_values"));
        return renderChart(
          plotOf(subject, points, before.value ?? [], latest.target),
          table.render([...points].reverse()),
        );
      }),
    );
}
