/** One goal: its figures, the units below, its course over time, and what it is made up of. */

/** @import { Content, Context } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { get } from "../../api/client.js";
import {
  expectedText,
  figureText,
  formatValue,
  goalName,
  isOffer,
  isShare,
  isSum,
  meaningOf,
  partName,
  renderCarriedNote,
  renderFigure,
  renderGoalBar,
  renderGoalStatusTag,
  renderLapseNote,
  waitingLabel,
} from "../../features/goals/goal_card.js";
import { poll } from "../../features/goals/live_scoreboard.js";
import { formatNumber } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { html, nothing } from "../../ui/html.js";
import { bar, card, descriptionList } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { createUnitsBelowView } from "./breakdown.js";
import { createGoalMap } from "./map.js";
import { createNextStep } from "./next_step.js";
import { renderOriginNote } from "./targets/origin.js";
import { t } from "./texts/index.js";
import { createTrendView } from "./trend.js";
import { createWavesView } from "./waves.js";

const DETAILS_INTERVAL_MS = 10_000;

/**
 * What each section of a goal's page gets. `load` is as usual, but repeats when the goal has changed.
 * @typedef {object} Subject
 * @property {Scoreboard} scoreboard
 * @property {Goal} goal
 * @property {{path: {key: string}, query: {unit: string, year: number}}} request
 * @property {typeof createResource} load
 */

/**
 * Unlike other offers, leader education counts everybody now in office, and also offers that came late.
 * @param {Goal} goal
 */
const countsOfficers = (goal) => goal.counts === "obligations.leader_education";

/**
 * The facts below the result. A row whose value is null is left out.
 * @param {Goal} goal
 */
function renderFigures(goal) {
  if (goal.yes_or_no) return nothing;
  const format = (/** @type {number | null | undefined} */ value) => (value ? formatValue(goal, value) : null);
  // For welcome calls and course offers: of those `due` this year, the `waiting` can still be made in time.
  const { due = 0, met = 0, took_part = 0, waiting = 0 } = goal.split;
  const decided = due - waiting;
  const offered = countsOfficers(goal) ? "goals.offered" : "goals.offered_on_time";
  const metLabel = t(isOffer(goal) ? offered : "goals.called_on_time");
  const own = format(goal.local_target);
  const origin = renderOriginNote(goal);
  return descriptionList([
    [t("goals.target"), goal.target && origin !== nothing ? html`${format(goal.target)}${origin}` : null],
    [t("goals.expected"), isSum(goal) && goal.expected && goal.expected !== goal.target ? expectedText(goal) : null],
    [t("goals.local_target"), own ? html`${own}${renderCarriedNote(goal.local_carried_from)}` : null],
    [metLabel, decided ? t("goals.part_of", { part: formatNumber(met), whole: formatNumber(decided) }) : null],
    [waitingLabel(goal), waiting ? formatNumber(waiting) : null],
    [
      t("courses.took_part"),
      isOffer(goal) && due ? t("goals.part_of", { part: formatNumber(took_part), whole: formatNumber(due) }) : null,
    ],
  ]);
}

/**
 * An offer counts in the year in which it is due, which may leave the goal without a value.
 * @param {Goal} goal
 */
const renderNoneDueNote = (goal) =>
  isOffer(goal) && !goal.split.due && !countsOfficers(goal)
    ? html`<small class="soft">${t("goals.none_due")}</small>`
    : nothing;

/** @param {Goal} goal */
function renderPartsCard(goal) {
  // "In person" is the sum of other arenas.
  const parts = Object.entries(goal.split).filter(([key]) => key !== "in_person");
  if (isShare(goal) || parts.length < 2) return nothing;
  const highest = Math.max(...parts.map(([, count]) => count));
  const lines = parts
    .sort(([, a], [, b]) => b - a)
    .map(
      ([key, count]) => html`<span>${partName(goal, key)}</span>${bar(count / highest)}<b>${formatNumber(count)}</b>`,
    );
  return card({ title: t("goals.split") }, html`<div class="goal-parts">${lines}</div>`);
}

/** @param {Subject} subject */
const createChartOverTimeView = (subject) =>
  subject.goal.kind === "panel" ? createWavesView(subject) : createTrendView(subject);

/**
 * What the unit itself has still to do.
 * @param {Subject} subject
 */
function createOpenCommitmentsView({ goal, request, load }) {
  if (goal.counts !== "commitments") return () => nothing;
  const open = load(() => get("/metrics/commitments/open", { query: request.query }));
  return () =>
    renderResource(open, ({ commitments }) => {
      const items = commitments.map(
        (commitment) =>
          html`<li>${translate(commitment.undertaking)}<small class="detail">${translate(commitment.fulfilled_by)}</small></li>`,
      );
      if (!items.length) return nothing;
      return card({ title: t("goals.left_to_do") }, html`<ul class="open-commitments">${items}</ul>`);
    });
}

/**
 * Starts to load a goal's details, and returns the function that renders them with the goal's latest value.
 * @param {Context} context
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @returns {(latest: Goal) => Content}
 */
export function createGoalDetailView(context, scoreboard, goal) {
  // The caller polls the scoreboard. When the goal on it differs from the one for which the sections were
  // loaded, they load again.
  let shown = goal;
  let loadedFor = goal;
  let screenReaderNews = "";
  /** @type {(() => Promise<void>)[]} */
  const reloads = [];
  /** @type {Subject} */
  const subject = {
    scoreboard,
    goal,
    request: { path: { key: goal.key }, query: { unit: scoreboard.unit, year: scoreboard.year } },
    load: (read) => {
      const resource = createResource(read);
      reloads.push(resource.refetch);
      return resource;
    },
  };
  poll(async () => {
    if (JSON.stringify(shown) === JSON.stringify(loadedFor)) return;
    loadedFor = shown;
    screenReaderNews = `${goalName(goal.key)}: ${figureText(shown)}`;
    await Promise.all(reloads.map((reload) => reload()));
  }, DETAILS_INTERVAL_MS);

  const renderOverTime = goal.yes_or_no ? null : createChartOverTimeView(subject);
  const renderOpen = createOpenCommitmentsView(subject);
  const renderStep = createNextStep(context, subject);
  const renderMap = ["party", "district"].includes(context.unit.kind) ? createGoalMap(subject) : null;
  const renderBelow = goal.yes_or_no ? null : createUnitsBelowView(subject);
  return (latest) => {
    shown = latest;
    return html`
      <div class="split">
        <div class="stack">${renderSummary(latest, renderStep())}${renderOpen()}${renderBelow?.()}</div>
        <div class="stack">${renderOverTime?.(latest)}${renderPartsCard(latest)}${renderMap?.()}</div>
      </div>
      <p class="ds-sr-only" role="status">${screenReaderNews}</p>`;
  };
}

/**
 * A text such as "Branches that have a union leader" does not describe one branch's yes or no.
 * @param {Goal} goal
 */
const renderMeaning = ({ key, yes_or_no }) =>
  meaningOf(key) && !yes_or_no ? html`<p class="soft">${meaningOf(key)}</p>` : nothing;

/** @type {(goal: Goal, step: Content) => Content} */
const renderSummary = (goal, step) => html`
  <section class="card goal-card" data-goal=${goal.key}>
    <div class="heading">${renderFigure(goal)}${renderGoalStatusTag(goal)}</div>
    ${renderGoalBar(goal)}${renderLapseNote(goal)}${renderNoneDueNote(goal)}
    ${renderMeaning(goal)}${step}${renderFigures(goal)}
  </section>`;
