/** Renders a main goal's curve for one year as SVG, with a straight line for the values that its target expects. */

/** @import { Scoreboard, Goal } from "./goal_card.js" */
import { html, nothing, svg } from "../../ui/html.js";
import { expectedText, formatValue, goalName, isBehind, isSum, renderGoalBar } from "./goal_card.js";
import { shortMonth } from "./months.js";
import { t } from "./texts/index.js";

/**
 * One day or month, which ends on `to`. For a yearly sum, `total` is the sum so far.
 * @typedef {Metrics["PointResponse"]} Point
 */
/**
 * `shareOfYear` is 0 at the end of last year, and 1 at the end of this.
 * @typedef {{shareOfYear: number, value: number}} Sample
 */

const WIDTH = 280;
const HEIGHT = 64;
const MAX_DAILY_POINTS = 60;
const DAYS_PER_WEEK = 7;

/**
 * Returns the values to render. A yearly sum, such as members recruited, starts at zero.
 * @type {(year: number, goal: Goal, points: Point[]) => Sample[]}
 */
function samplesOf(year, goal, points) {
  const endOfLastYear = Date.UTC(year - 1, 11, 31);
  const endOfYear = Date.UTC(year, 11, 31);
  const pointsOfYear = points.filter(({ to }) => Date.parse(to) > endOfLastYear);
  // One point a week, ending with today's, gives a calmer curve than one a day.
  const weekly = pointsOfYear.filter((_, index) => (pointsOfYear.length - 1 - index) % DAYS_PER_WEEK === 0);
  const drawn = pointsOfYear.length > MAX_DAILY_POINTS ? weekly : pointsOfYear;
  const samples = drawn.flatMap(({ to, value, total }) => {
    const shareOfYear = (Date.parse(to) - endOfLastYear) / (endOfYear - endOfLastYear);
    return value === null ? [] : [{ shareOfYear, value: total ?? value }];
  });
  return isSum(goal) ? [{ shareOfYear: 0, value: 0 }, ...samples] : samples;
}

/**
 * Returns the function that turns a value into a y coordinate, which is 0 at the top.
 * @type {(goal: Goal, samples: Sample[]) => (value: number) => number}
 */
function verticalScale({ kind, target }, samples) {
  const values = samples.map(({ value }) => value);
  if (target) values.push(target);
  // A number of members changes little, and would be a flat line on a scale from zero.
  const low = kind === "stock" ? 0.95 * Math.min(...values) : 0;
  const span = Math.max(...values) - low || 1;
  return (value) => HEIGHT * (1 - (value - low) / span);
}

/**
 * Returns the SVG path of the expected values, or null if nothing is expected. It rises from zero to the target for a yearly
 * sum, and is level at the target for other goals.
 * @type {(goal: Goal, yOf: (value: number) => number) => string | null}
 */
function pacePath(goal, yOf) {
  if (!goal.target || goal.expected === null) return null;
  const atStart = isSum(goal) ? 0 : goal.target;
  return `M0 ${yOf(atStart)}L${WIDTH} ${yOf(goal.target)}`;
}

/** @param {Goal} goal */
function toneOf(goal) {
  if (isBehind(goal)) return "behind";
  return ["met", "on_pace"].includes(goal.status) ? "good" : "unknown";
}

/**
 * A result of zero is rendered only once something is expected, so that it can be compared with the pace.
 * @param {Goal} goal
 */
function isWorthDrawing({ value, expected, status, yes_or_no }) {
  if (value === null || yes_or_no) return false;
  return value !== 0 || (Boolean(expected) && status !== "too_early" && status !== "not_started");
}

/**
 * Renders the year's curve, or a plain bar if there are no points for one.
 * @type {(scoreboard: Scoreboard, goal: Goal, points: Point[]) => unknown}
 */
export function renderCurve({ year }, goal, points) {
  if (!isWorthDrawing(goal)) return nothing;
  const samples = samplesOf(year, goal, points);
  const yOf = verticalScale(goal, samples);
  const corners = samples.map(({ shareOfYear, value }) => ({ x: shareOfYear * WIDTH, y: yOf(value) }));
  const start = corners[0];
  const end = corners.at(-1);
  if (!points.length || !start || !end) return renderGoalBar(goal);
  const line = `M${corners.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;
  const pace = pacePath(goal, yOf);
  // "area" closes the line along the bottom edge. "now" is a line so short that it shows as a dot at the latest value.
  return html`
    <svg class="curve" data-tone=${toneOf(goal)} viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"
      aria-label=${t("goals.curve", { name: goalName(goal.key), value: formatValue(goal, goal.value) })}>
      <path class="area" d="${line}V${HEIGHT}H${start.x}Z" />
      ${pace ? svg`<path class="pace" d=${pace} />` : nothing}
      <path class="line" d=${line} /><path class="now" d="M${end.x} ${end.y}h0.01" />
    </svg>
    <p class="axis soft"><span aria-hidden="true">${shortMonth(`${year}-01-01`)}</span>
      ${pace ? html`<span class="pace">${t("goals.expected_so_far")}: <b>${expectedText(goal)}</b></span>` : nothing}
      <span aria-hidden="true">${shortMonth(`${year}-12-01`)}</span></p>`;
}
