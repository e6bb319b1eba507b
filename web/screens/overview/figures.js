/** The main goals as large figures with their curves, and the line about the past week. Both follow the goal board. */

/** @import { Resource } from "../../parts/loading.js" */
/** @import { Board, Goal } from "../../subjects/goals/goal_card.js" */
import { get } from "../../api/client.js";
import { html, nothing, svg } from "../../parts/html.js";
import { part } from "../../parts/loading.js";
import { formatValue, goalCard, isBehind, isSum, nameOf } from "../../subjects/goals/goal_card.js";
import { lagNotice, loadFollowing } from "../../subjects/goals/live_board.js";
import { t } from "../../texts/app/index.js";
import { addDays, formatDate, formatNumber } from "../../texts/formats.js";

/** @typedef {Metrics["PointResponse"]} Point */

const WEEK_DAYS = 7;
const MAX_DAILY_POINTS = 60;
const [WIDTH, HEIGHT] = [280, 64];
/** The counters that have a wording of their own. Other goals are called by their names. */
const WORDED = /** @type {const} */ (["recruited", "conversations", "activities"]);

/** @param {Board} board */
const isJanuary = ({ as_of }) => as_of.slice(5, 7) === "01";

/**
 * Returns a goal's values so far this year. In January they begin a week earlier, so that the past week is whole.
 * @param {Board} board
 * @param {Goal} goal
 * @returns {Promise<Point[]>}
 */
async function readPoints(board, { key, kind }) {
  if (kind === "panel") return [];
  const from = addDays(`${board.year}-01-01`, isJanuary(board) ? -WEEK_DAYS : 0);
  // In a day, too few offers are due to give a share.
  const step = kind === "share" ? "month" : "day";
  const query = /** @type {const} */ ({ unit: board.unit, from, to: board.as_of, step });
  return (await get("/metrics/goals/{key}/series", { path: { key }, query })).points;
}

/** Says how much a goal has grown in the past week. @type {(goal: Goal, points: Point[]) => string[]} */
function weekWords({ key, kind, counts }, points) {
  const count = points.slice(-WEEK_DAYS).reduce((sum, { value }) => sum + (value ?? 0), 0);
  if (kind !== "flow" || count <= 0) return [];
  const worded = WORDED.find((each) => each === counts);
  return [worded ? t(`overview.week.${worded}`, { count }) : `${nameOf(key)} +${formatNumber(count)}`];
}

/**
 * Returns the corners of a goal's curve, and the ends of the line of expected values, in the drawing's units.
 * @param {Board} board
 * @param {Goal} goal
 * @param {Point[]} points
 */
function placeCurve({ year }, goal, points) {
  const [first, last] = [Date.UTC(year, 0, 0), Date.UTC(year, 11, 31)];
  // One point a week, ending with today's, gives a calmer curve than one a day.
  const isThinned = points.length > MAX_DAILY_POINTS;
  const drawn = points.filter((_, index) => !isThinned || (points.length - 1 - index) % WEEK_DAYS === 0);
  const known = drawn.flatMap(({ to, value, total }) => {
    const x = (Date.parse(to) - first) / (last - first);
    return value === null || x <= 0 ? [] : { x, y: total ?? value };
  });
  const values = isSum(goal) ? [{ x: 0, y: 0 }, ...known] : known;
  const all = [...values.map(({ y }) => y), ...(goal.target ? [goal.target] : [])];
  // A number of members changes little, and would be a flat line on a scale from zero.
  const [low, high] = [goal.kind === "stock" ? 0.95 * Math.min(...all) : 0, Math.max(...all)];
  const place = (/** @type {number} */ y) => HEIGHT * (1 - (y - low) / (high - low || 1));
  return {
    corners: values.map(({ x, y }) => ({ x: x * WIDTH, y: place(y) })),
    pace: goal.target ? `M0 ${place(isSum(goal) ? 0 : goal.target)}L${WIDTH} ${place(goal.target)}` : null,
  };
}

/** Draws nothing for a goal without a result. Returns null for one without a series, which gets its bar. @type {(...parts: Parameters<typeof placeCurve>) => unknown} */
function curve(board, goal, points) {
  if (!goal.value) return nothing;
  const { corners, pace } = placeCurve(board, goal, points);
  const [start, end] = [corners[0], corners.at(-1)];
  if (!points.length || !start || !end) return null;
  const line = `M${corners.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;
  const tone = isBehind(goal) ? "behind" : ["met", "on_pace"].includes(goal.status) ? "good" : "unknown";
  const month = (/** @type {string} */ day) => formatDate(`${board.year}-${day}`, { month: "short" }).replace(".", "");
  const expected = formatValue(goal, isSum(goal) ? Math.round(goal.expected ?? 0) : goal.expected);
  return html`
    <svg class="curve" data-tone=${tone} viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"
      aria-label=${t("overview.curve", { name: nameOf(goal.key), value: formatValue(goal, goal.value) })}>
      <path class="area" d="${line}V${HEIGHT}H${start.x}Z" />
      ${pace ? svg`<path class="pace" d=${pace} />` : nothing}
      <path class="line" d=${line} /><path class="now" d="M${end.x} ${end.y}h0.01" />
    </svg>
    <p class="axis soft"><span aria-hidden="true">${month("01-01")}</span>
      ${pace ? html`<span class="pace">${t("overview.expected")}: <b>${expected}</b></span>` : nothing}
      <span aria-hidden="true">${month("12-01")}</span></p>`;
}

/** In January, last year's result says more than the new year's few days. @type {(...parts: Parameters<typeof placeCurve>) => unknown} */
function lastYearNote({ year }, goal, points) {
  const total = points.find(({ to }) => to === `${year - 1}-12-31`)?.total;
  if (!total) return nothing;
  return html`<p class="soft">${t("overview.last_year", { year: String(year - 1) })}: <b>${formatValue(goal, total)}</b></p>`;
}

/**
 * Returns the functions that draw the figures and word the past week.
 * @param {Resource<Board>} board
 */
export function mainFigures(board) {
  /** @type {Map<string, (state: unknown) => Resource<Point[]>>} */
  const series = new Map();
  /** @type {(shown: Board, goal: Goal) => Resource<Point[]>} */
  function seriesOf(shown, goal) {
    const follow = series.get(goal.key) ?? loadFollowing(() => readPoints(board.value ?? shown, goal));
    series.set(goal.key, follow);
    return follow([goal.value, shown.as_of]);
  }
  /** @param {Board} shown */
  const goalsOf = (shown) => shown.goals.filter((goal) => goal.main);
  /** @type {(shown: Board, goal: Goal) => unknown} */
  function figure(shown, goal) {
    const points = seriesOf(shown, goal);
    const chart = points.value ? curve(shown, goal, points.value) : part(points, () => nothing);
    return goalCard(shown, goal, { chart, note: lastYearNote(shown, goal, points.value ?? []) });
  }
  /** @param {Board} shown */
  function figures(shown) {
    // A goal about members says this by itself.
    const count = goalsOf(shown).some((goal) => goal.counts === "members") ? 0 : shown.lapsed;
    return html`<div class="columns main-goals">${goalsOf(shown).map((goal) => figure(shown, goal))}</div>
      ${lagNotice(shown)}${count ? html`<p class="soft">${t("overview.lapsed", { count })}</p>` : nothing}`;
  }
  return {
    view: () => html`<div class="figures">${part(board, figures)}</div>`,
    /** Returns null while a figure is unknown, and if nothing has happened. */
    pastWeek() {
      const shown = board.value;
      const all = shown ? goalsOf(shown).map((goal) => ({ goal, points: seriesOf(shown, goal).value })) : [];
      const words = all.flatMap(({ goal, points }) => weekWords(goal, points ?? []));
      const isKnown = all.every(({ points }) => points);
      return isKnown && words.length ? t("overview.past_week", { events: words.join(", ") }) : null;
    },
  };
}
