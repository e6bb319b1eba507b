/**
 * The page of one goal, for one unit and year. It has a summary of the result, the results of the units below, a chart
 * over time, the categories that make up the value, and a map.
 *
 * A goal's `counts` is a text that names what it counts, such as "conversations". The goals whose `counts` begins with
 * "obligations" measure the share of members who got something that the party owes them: a welcome call, or the offer
 * of a course. A goal's `split` has the numbers behind its value, in one of two shapes:
 *
 *     a count          { door: 120, phone: 30 }                         the count in each category
 *     an obligation    { due: 12, met: 7, waiting: 2, took_part: 4 }    see `obligationFacts`
 *
 * A goal is `yes_or_no` if it asks one thing of the unit itself, such as that a branch has a chair.
 */

/** @import { Content, Context } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { get } from "../../api/client.js";
import {
  categoryName,
  expectedText,
  figureText,
  formatValue,
  goalMeaning,
  goalName,
  isCourseOffer,
  isShare,
  isSum,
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
import { createCounterReportsView } from "./counter_reports.js";
import { createGoalMap } from "./map.js";
import { createNextStep } from "./next_step.js";
import { renderOriginNote } from "./targets/origin.js";
import { t } from "./texts/index.js";
import { createTrendView } from "./trend.js";
import { createWavesView } from "./waves.js";

const CHANGE_CHECK_INTERVAL_MS = 10_000;

/**
 * What each section of the page is given.
 * @typedef {object} GoalPage
 * @property {Scoreboard} scoreboard The unit and year on screen, with all their goals.
 * @property {Goal} goal The goal as it was when the page opened.
 * @property {typeof createResource} createLiveResource Loads a section's data, and refetches it when the goal changes.
 */
/**
 * A label and its value, for the list in the summary.
 * @typedef {[string, Content]} Fact
 */

/**
 * Most goals about course offers count the offers that are due in the year, and ask whether they were made in time. The
 * goal for leader education instead counts the members now in elected office, and accepts a late offer too.
 * @param {Goal} goal
 */
const isLeaderEducation = (goal) => goal.counts === "obligations.leader_education";

/**
 * @param {number} part
 * @param {number} whole
 */
const formatPartOf = (part, whole) => t("goals.part_of", { part: formatNumber(part), whole: formatNumber(whole) });

/**
 * The summary's heading, such as "23 of 28", already has the target that the unit is judged by. These facts add to it.
 * @param {Goal} goal
 * @returns {Fact[]}
 */
function targetFacts(goal) {
  /** @type {Fact[]} */
  const facts = [];
  // A target that nobody has set for this year is repeated with its origin, such as "One more than the year before".
  const origin = renderOriginNote(goal);
  if (goal.target && origin !== nothing) {
    facts.push([t("goals.target"), html`${formatValue(goal, goal.target)}${origin}`]);
  }
  // A sum grows through the year, so only a part of its target is `expected` by today.
  const isPartExpected = isSum(goal) && goal.expected && goal.expected !== goal.target;
  if (isPartExpected) facts.push([t("goals.expected"), expectedText(goal)]);
  // A local target is one that the unit has set for itself, possibly in an earlier year.
  if (goal.local_target) {
    const earlierYearNote = renderCarriedNote(goal.local_carried_from);
    facts.push([t("goals.local_target"), html`${formatValue(goal, goal.local_target)}${earlierYearNote}`]);
  }
  return facts;
}

/** @param {Goal} goal */
function metLabel(goal) {
  if (!isCourseOffer(goal)) return t("goals.called_on_time");
  return t(isLeaderEducation(goal) ? "goals.offered" : "goals.offered_on_time");
}

/**
 * Suppose that 12 members are `due` a course offer, 7 got it in time (`met`), 2 are `waiting` with time still left, and
 * 4 `took_part` in the course. The two are neither on time nor late yet, so the facts say that 7 of 10 were offered it
 * in time, that 2 can still be, and that 4 of 12 took part. A goal that is no obligation gets none of these facts.
 * @param {Goal} goal
 * @returns {Fact[]}
 */
function obligationFacts(goal) {
  const { due = 0, met = 0, took_part = 0, waiting = 0 } = goal.split;
  const onTimeOrLate = due - waiting;
  /** @type {Fact[]} */
  const facts = [];
  if (onTimeOrLate) facts.push([metLabel(goal), formatPartOf(met, onTimeOrLate)]);
  if (waiting) facts.push([waitingLabel(goal), formatNumber(waiting)]);
  if (isCourseOffer(goal) && due) facts.push([t("courses.took_part"), formatPartOf(took_part, due)]);
  return facts;
}

/** @param {Goal} goal */
function renderFacts(goal) {
  if (goal.yes_or_no) return nothing;
  return descriptionList([...targetFacts(goal), ...obligationFacts(goal)]);
}

/**
 * Explains why a goal about course offers has no value in a year in which no offer is due.
 * @param {Goal} goal
 */
function renderNoneDueNote(goal) {
  const countsOffersOfYear = isCourseOffer(goal) && !isLeaderEducation(goal);
  if (!countsOffersOfYear || goal.split.due) return nothing;
  return html`<small class="soft">${t("goals.none_due")}</small>`;
}

/** @param {Goal} goal */
function renderMeaning(goal) {
  const meaning = goalMeaning(goal.key);
  // A text such as "Branches that have a union leader" does not describe one branch's yes or no.
  if (!meaning || goal.yes_or_no) return nothing;
  return html`<p class="soft">${meaning}</p>`;
}

/**
 * @param {Goal} goal
 * @param {Content} nextStepButton
 */
function renderSummary(goal, nextStepButton) {
  const unpaidMembershipsNote = renderLapseNote(goal);
  return html`
  <section class="card goal-card" data-goal=${goal.key}>
    <div class="heading">${renderFigure(goal)}${renderGoalStatusTag(goal)}</div>
    ${renderGoalBar(goal)}${unpaidMembershipsNote}${renderNoneDueNote(goal)}
    ${renderMeaning(goal)}${nextStepButton}${renderFacts(goal)}
  </section>`;
}

/** @param {Goal} goal */
function renderCategoriesCard(goal) {
  if (isShare(goal)) return nothing;
  // Among conversations, "in_person" is a subtotal of other categories, such as "door" and "workplace".
  const categories = Object.entries(goal.split).filter(([category]) => category !== "in_person");
  if (categories.length < 2) return nothing;
  const highest = Math.max(...categories.map(([, count]) => count));
  const largestFirst = categories.sort(([, a], [, b]) => b - a);
  const lines = largestFirst.map(
    ([category, count]) =>
      html`<span>${categoryName(goal, category)}</span>${bar(count / highest)}<b>${formatNumber(count)}</b>`,
  );
  return card({ title: t("goals.split") }, html`<div class="goal-parts">${lines}</div>`);
}

/**
 * A "panel" goal is measured by a member survey, so its chart has a point for each run of the survey, called a wave.
 * @param {GoalPage} page
 */
const createChartOverTimeView = (page) => (page.goal.kind === "panel" ? createWavesView(page) : createTrendView(page));

/**
 * A commitment is a duty that the party gives each unit at a level. Two texts describe it: `undertaking` says what to
 * do, and `fulfilled_by` says which action ticks it off automatically, if any does.
 * @param {Metrics["OpenCommitmentsResponse"]} response
 */
function renderOpenCommitmentsCard({ commitments }) {
  if (!commitments.length) return nothing;
  const items = commitments.map(
    ({ undertaking, fulfilled_by }) =>
      html`<li>${translate(undertaking)}<small class="detail">${translate(fulfilled_by)}</small></li>`,
  );
  return card({ title: t("goals.left_to_do") }, html`<ul class="open-commitments">${items}</ul>`);
}

/**
 * For the goal that counts fulfilled commitments, lists those that the unit itself has left to do.
 * @param {GoalPage} page
 */
function createOpenCommitmentsView({ scoreboard, goal, createLiveResource }) {
  if (goal.counts !== "commitments") return () => nothing;
  const query = { unit: scoreboard.unit, year: scoreboard.year };
  const commitments = createLiveResource(() => get("/metrics/commitments/open", { query }));
  return () => renderResource(commitments, renderOpenCommitmentsCard);
}

/**
 * Starts to load the page's sections, and returns the function that renders the page. The caller keeps polling the
 * goal, and passes its latest version to that function. If it has changed, the sections soon fetch their data again.
 * @param {Context} context
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @returns {(latestGoal: Goal) => Content}
 */
export function createGoalDetailView(context, scoreboard, goal) {
  let goalOnScreen = goal;
  let goalAtLastFetch = goal;
  let screenReaderAnnouncement = "";
  /** @type {(() => Promise<void>)[]} */
  const refetchers = [];

  /** @type {typeof createResource} */
  const createLiveResource = (fetchValue) => {
    const resource = createResource(fetchValue);
    refetchers.push(resource.refetch);
    return resource;
  };

  async function refetchIfGoalChanged() {
    if (JSON.stringify(goalOnScreen) === JSON.stringify(goalAtLastFetch)) return;
    goalAtLastFetch = goalOnScreen;
    screenReaderAnnouncement = `${goalName(goal.key)}: ${figureText(goalOnScreen)}`;
    await Promise.all(refetchers.map((refetch) => refetch()));
  }
  poll(refetchIfGoalChanged, CHANGE_CHECK_INTERVAL_MS);

  const page = { scoreboard, goal, createLiveResource };
  const hasMap = ["party", "district"].includes(context.unit.kind);
  const renderOverTime = goal.yes_or_no ? null : createChartOverTimeView(page);
  const renderOpenCommitments = createOpenCommitmentsView(page);
  const renderNextStep = createNextStep(context, page);
  const renderCounterReports = createCounterReportsView(context, page);
  const renderMap = hasMap ? createGoalMap(page) : null;
  const renderUnitsBelow = goal.yes_or_no ? null : createUnitsBelowView(page);

  return (latestGoal) => {
    goalOnScreen = latestGoal;
    return html`
      <div class="split">
        <div class="stack">${renderSummary(latestGoal, renderNextStep())}${renderOpenCommitments()}${renderCounterReports()}${renderUnitsBelow?.()}</div>
        <div class="stack">${renderOverTime?.(latestGoal)}${renderCategoriesCard(latestGoal)}${renderMap?.()}</div>
      </div>
      <p class="ds-sr-only" role="status">${screenReaderAnnouncement}</p>`;
  };
}
