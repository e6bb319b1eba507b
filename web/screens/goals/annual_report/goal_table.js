/**
 * The annual report's table of goals, with each goal's result, its starting value (`baseline`) and its status.
 *
 * A goal's `kind` says what its value is, and where the numbers behind the value are:
 *
 *     flow      a sum for the year, such as conversations    `split` has its categories: { door: 120, phone: 30 }
 *     ceiling   a sum to keep low, namely departures         `split` has its categories
 *     stock     a number on one day, such as members         none are shown
 *     share     of welcome calls or course offers made       `split` counts members: see `renderObligationCounts`
 *     panel     of good answers in a member survey           `wave` is the latest run of the survey
 *
 * The status is judged by `target`, which normally comes from the unit above or from the party's configuration. A unit
 * can also set a `local_target` for itself, and if it has no other target, `target` is that local one. A target of 0
 * means none. Both apply until they are changed: `carried_from` and `local_carried_from` have the year for which each
 * was set, if that was an earlier year.
 */

/** @import { Goal } from "./tables.js" */
import {
  builtInName,
  formatValue,
  isCourseOffer,
  isJudgedByLocalTarget,
  isSum,
  renderCarriedNote,
  renderFigure,
  renderGoalStatusTag,
  renderLapseNote,
  renderLocalTargetMark,
  waitingLabel,
} from "../../../features/goals/goal_card.js";
import { formatNumber, formatPercent } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
import { html, nothing } from "../../../ui/html.js";
import { t } from "../texts/index.js";
import { hasResult, partOf, renderMutedText, renderNameWithMeaning, renderTable } from "./tables.js";

/** @param {Goal} goal */
function explainMissingResult(goal) {
  if (goal.status === "not_reported") return t("annual_report.not_reported");
  if (goal.status === "not_measured") return t("goals.state.not_measured"); // The year had no survey.
  if (goal.split.waiting) return waitingLabel(goal); // No deadline for a call or an offer has passed yet.
  if (goal.wave) return t("goals.too_few_answers");
  return t("annual_report.nobody_due");
}

/**
 * Returns "27" or "at most 27", for a target that has no result beside it.
 * @param {Goal} goal
 */
function formatTargetAlone(goal) {
  const target = formatValue(goal, goal.target);
  return goal.kind === "ceiling" ? t("goals.at_most", { target }) : target;
}

/**
 * Renders a result with its target, such as "23 of 28". Without a result, it says why, and then gives the target.
 * @param {Goal} goal
 */
export function renderResult(goal) {
  const targetNotes = html`${renderLocalTargetMark(goal)}${renderCarriedNote(goal.carried_from)}`;
  if (hasResult(goal)) return html`${renderFigure(goal)}${targetNotes}`;
  const reason = renderMutedText(explainMissingResult(goal));
  // A yes-or-no goal, such as whether a branch has a chair, has the target 1, which is not worth showing.
  if (!goal.target || goal.yes_or_no) return reason;
  return html`${reason}<small>${t("goals.target")}: ${formatTargetAlone(goal)}</small>${targetNotes}`;
}

/**
 * Renders a survey's number of answers and its confidence interval.
 * @param {Metrics["WaveResponse"]} wave
 * @param {number} answers
 */
function renderSurveyDetails({ low, high }, answers) {
  const interval = `${formatPercent(low ?? 0)}–${formatPercent(high ?? 1)}`;
  return html`<small>${t("annual_report.answers", { count: answers })}</small><small>${interval}</small>`;
}

/**
 * Renders the numbers behind a share, and nothing for another kind of goal.
 *
 * Suppose that 12 members are `due` a course offer, 7 got it in time (`met`), 2 are `waiting` with time still left, and
 * 4 `took_part` in the course. The two are neither on time nor late yet, so this says "7 of 10", and that 4 of the 12
 * have taken the course.
 * @param {Goal} goal
 */
function renderObligationCounts(goal) {
  const { due, met = 0, took_part, waiting = 0 } = goal.split;
  if (!due || due === waiting) return nothing;
  const inTime = goal.value === null ? t("annual_report.due", { count: due }) : partOf(met, due - waiting);
  if (!took_part || !isCourseOffer(goal)) return html`<small>${inTime}</small>`;
  return html`<small>${inTime}</small>
    <small>${t("goals.took_part", { part: formatNumber(took_part), whole: formatNumber(due) })}</small>`;
}

/**
 * Renders the local target as a second target, unless the result is already shown against it.
 * @param {Goal} goal
 */
function renderSecondTarget(goal) {
  if (!goal.local_target || isJudgedByLocalTarget(goal)) return nothing;
  const target = formatValue(goal, goal.local_target);
  return html`<small>${t("goals.local_target")}: ${target}</small>${renderCarriedNote(goal.local_carried_from)}`;
}

/**
 * Renders a tag such as "Met". A goal without a result is neither met nor missed, and gets none.
 * @param {Goal} goal
 */
export function renderGoalStatus({ status, value, target, provisional }) {
  if (status === "not_reported" || value === null) return "";
  return renderGoalStatusTag({ status, value, target, provisional });
}

/** @param {Goal} goal */
function renderNameCell(goal) {
  // A text such as "Branches that have a chair" does not describe one branch's yes or no.
  const meaning = goal.yes_or_no ? "" : translate(goal.meaning);
  const unpaidMembershipsNote = renderLapseNote(goal);
  return html`${renderNameWithMeaning(translate(goal.name), meaning)}${unpaidMembershipsNote}`;
}

/** @param {Goal} goal */
function renderValueCell(goal) {
  const { wave } = goal;
  // A number of departures is provisional while it can still rise, as unpaid memberships are ended.
  const provisionalNote = goal.provisional ? html`<small>${t("annual_report.provisional")}</small>` : nothing;
  const details = wave?.answers ? renderSurveyDetails(wave, wave.answers) : renderObligationCounts(goal);
  return html`${renderResult(goal)}${provisionalNote}${details}${renderSecondTarget(goal)}`;
}

/** @param {Goal[]} goals */
export function renderGoalTable(goals) {
  const headings = [t("annual_report.measure"), t("goals.value"), t("annual_report.baseline"), t("goals.status")];
  const rows = goals.map((goal) => [
    renderNameCell(goal),
    renderValueCell(goal),
    formatValue(goal, goal.baseline),
    renderGoalStatus(goal),
  ]);
  return renderTable(headings, rows, "goals");
}

/**
 * Lists a sum's categories, the largest first: "Conversations: at the door 120 · by phone 30".
 * @param {Goal} goal
 */
export function renderCategoriesSentence(goal) {
  // `counts` names what the goal counts. With a dot, as in "conversations.door", that is a single category.
  const isSingleCategory = goal.counts.includes(".");
  if (!isSum(goal) || isSingleCategory) return nothing;
  // Among conversations, "in_person" is a subtotal of other categories, such as "door" and "workplace".
  const categories = Object.entries(goal.split).filter(([category]) => category !== "in_person");
  if (!categories.length) return nothing;
  const largestFirst = categories.sort(([, a], [, b]) => b - a);
  const texts = largestFirst.map(([category, count]) => {
    const name = translate(goal.part_names[category] ?? {}) || builtInName(category);
    return `${name.toLowerCase()}\u00a0${formatNumber(count)}`;
  });
  return html`<p class="split-up"><b>${translate(goal.name)}:</b> ${texts.join(" · ")}</p>`;
}
