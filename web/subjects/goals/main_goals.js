/** The main goals as large figures with their curves, and what they have gained in the past week. */

/** @import { Resource } from "../../parts/loading.js" */
/** @import { Board, Goal } from "./goal_card.js" */
import { get } from "../../api/client.js";
import { html, nothing, svg } from "../../parts/html.js";
import { part } from "../../parts/loading.js";
import { formatNumber } from "../../texts/formats.js";
import {
  carriedNote,
  figure,
  formatValue,
  goalBar,
  goalLink,
  isBehind,
  isSum,
  lapseNote,
  nameOf,
  ownTarget,
  statusTag,
} from "./goal_card.js";
import { freshnessNotice, loadFollowing } from "./live_board.js";
import { isEarlyInYear, monthBars, shortMonth } from "./months.js";
import { t } from "./texts/index.js";

/** @typedef {Metrics["PointResponse"]} Point One day or month, which ends on `to`. For a yearly sum, `total` is the sum so far. */

const WEEK_DAYS = 7;
const MAX_DAILY_POINTS = 60;
const WIDTH = 280;
const HEIGHT = 64;
/** The counters that have a wording of their own. Other goals are called by their names. */
const WORDED = /** @type {const} */ (["recruited", "conversations", "activities"]);

/**
 * Returns a goal's values so far this year. Early in the year, those of a yearly sum include all of last year.
 * @param {Board} board
 * @param {Goal} goal
 * @returns {Promise<Point[]>}
 */
async function readPoints(board, { key, kind }) {
  if (kind === "panel" || board.as_of < `${board.year}-01-01`) return [];
  const from = `${isSum({ kind }) && isEarlyInYear(board.as_of) ? board.year - 1 : board.year}-01-01`;
  // In a day, too few offers are due to give a share.
  const step = kind === "share" ? "month" : "day";
  const query = /** @type {const} */ ({ unit: board.unit, from, to: board.as_of, step });
  return (await get("/metrics/goals/{key}/series", { path: { key }, query })).points;
}

/** Says how much a goal has grown in the past week. @type {(goal: Goal, points: Point[]) => string[]} */
function weekWords({ key, kind, counts }, points) {
  const count = points.slice(-WEEK_DAYS).reduce((sum, { value }) => sum + (value ?? 0), 0);
  if (kind !== "flow" || count <= 0) return [];
  const worded = WORDED.find((counter) => counter === counts);
  if (!worded) return [`${nameOf(key)} +${formatNumber(count)}`];
  // A line break must not separate the number from its noun.
  return [t(`overview.week.${worded}`, { count }).replace(" ", "\u00a0")];
}

/**
 * Returns the corners of a goal's curve, and the ends of the line of expected values, in the drawing's units.
 * @param {Board} board
 * @param {Goal} goal
 * @param {Point[]} points
 */
function placeCurve({ year }, goal, points) {
  // The curve runs from the last day of the year before, at x = 0, to the last day of this year, at x = 1.
  const first = Date.UTC(year, 0, 0);
  const last = Date.UTC(year, 11, 31);
  // One point a week, ending with today's, gives a calmer curve than one a day.
  const isThinned = points.filter(({ to }) => Date.parse(to) > first).length > MAX_DAILY_POINTS;
  const drawn = points.filter((_, index) => !isThinned || (points.length - 1 - index) % WEEK_DAYS === 0);
  const known = drawn.flatMap(({ to, value, total }) => {
    const x = (Date.parse(to) - first) / (last - first);
    return value === null || x <= 0 ? [] : { x, y: total ?? value };
  });
  const values = isSum(goal) ? [{ x: 0, y: 0 }, ...known] : known;
  const all = [...values.map(({ y }) => y), ...(goal.target ? [goal.target] : [])];
  // A number of members changes little, and would be a flat line on a scale from zero.
  const low = goal.kind === "stock" ? 0.95 * Math.min(...all) : 0;
  const high = Math.max(...all);
  const place = (/** @type {number} */ y) => HEIGHT * (1 - (y - low) / (high - low || 1));
  // The expected value rises from zero to the target for a yearly sum, and is level at the target for other goals.
  return {
    corners: values.map(({ x, y }) => ({ x: x * WIDTH, y: place(y) })),
    pace: goal.target ? `M0 ${place(isSum(goal) ? 0 : goal.target)}L${WIDTH} ${place(goal.target)}` : null,
  };
}

/** Draws the year's curve, or a plain bar if there are no points for one. @type {(...parts: Parameters<typeof placeCurve>) => unknown} */
function curve(board, goal, points) {
  if (!goal.value) return nothing;
  const { corners, pace } = placeCurve(board, goal, points);
  const start = corners[0];
  const end = corners.at(-1);
  if (!points.length || !start || !end) return goalBar(goal);
  const line = `M${corners.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;
  const tone = isBehind(goal) ? "behind" : ["met", "on_pace"].includes(goal.status) ? "good" : "unknown";
  const month = (/** @type {string} */ day) => shortMonth(`${board.year}-${day}`);
  const expected = formatValue(goal, isSum(goal) ? Math.round(goal.expected ?? 0) : goal.expected);
  return html`
    <svg class="curve" data-tone=${tone} viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"
      aria-label=${t("goals.curve", { name: nameOf(goal.key), value: formatValue(goal, goal.value) })}>
      <path class="area" d="${line}V${HEIGHT}H${start.x}Z" />
      ${pace ? svg`<path class="pace" d=${pace} />` : nothing}
      <path class="line" d=${line} /><path class="now" d="M${end.x} ${end.y}h0.01" />
    </svg>
    <p class="axis soft"><span aria-hidden="true">${month("01-01")}</span>
      ${pace ? html`<span class="pace">${t("goals.expected_so_far")}: <b>${expected}</b></span>` : nothing}
      <span aria-hidden="true">${month("12-01")}</span></p>`;
}

/** @type {(board: Board, goal: Goal, points: Resource<Point[]>) => unknown} */
function goalCard(board, goal, points) {
  // Early in the year, bars for last year's months replace the curve. Otherwise this is null.
  const bars = monthBars(board, goal, points.value ?? []);
  const chart = bars ?? (points.value ? curve(board, goal, points.value) : part(points, () => nothing));
  const status = bars && goal.status === "too_early" ? nothing : statusTag(goal, { hasIcon: true });
  return html`<section class="card goal goal-card" data-goal=${goal.key}>
    <div class="heading"><h2>${goalLink(board, goal)}</h2>${status}</div>
    <div class="values">
      <div class="result">${figure(goal, bars ? board.year : null)}${carriedNote(goal.carried_from)}${ownTarget(goal)}</div>
      ${chart}${lapseNote(goal)}
    </div>
  </section>`;
}

/**
 * Returns the functions that draw the cards and word the past week.
 * @param {Resource<Board>} board
 */
export function mainGoals(board) {
  /** @type {Map<string, (state: unknown) => Resource<Point[]>>} */
  const series = new Map();
  /** Returns a goal's points. They load at the first call, and again when its value or the day has changed. @type {(shown: Board, goal: Goal) => Resource<Point[]>} */
  function seriesOf(shown, goal) {
    const follow = series.get(goal.key) ?? loadFollowing(() => readPoints(board.value ?? shown, goal));
    series.set(goal.key, follow);
    return follow([goal.value, shown.as_of]);
  }
  /** @param {Board} shown */
  const goalsOf = (shown) => shown.goals.filter((goal) => goal.main);
  return {
    /** @param {Board} shown */
    view: (shown) => html`
      <div class="columns main-goals">${goalsOf(shown).map((goal) => goalCard(shown, goal, seriesOf(shown, goal)))}</div>
      ${freshnessNotice(shown)}`,
    /** Returns null while a figure is unknown, and if nothing has happened. */
    pastWeek() {
      const shown = board.value;
      const all = shown ? goalsOf(shown).map((goal) => ({ goal, points: seriesOf(shown, goal).value })) : [];
      const words = all.flatMap(({ goal, points }) => weekWords(goal, points ?? []));
      const isKnown = all.every(({ points }) => points);
      return isKnown && words.length ? words.join(", ") : null;
    },
  };
}
