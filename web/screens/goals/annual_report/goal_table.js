/**
 * The report's table of goals, with each goal's result, target and status.
 *
 * A goal's `split` depends on its kind. A sum has its parts, such as `{ door: 120, phone: 30 }`. A share of welcome
 * calls or course offers has how many members were `due` one, got it (`met`), or are `waiting` with time still left.
 */

import {
  formatValue,
  isJudgedByOwnTarget,
  isOffer,
  labelOf,
  renderCarriedNote,
  renderFigure,
  renderGoalStatusTag,
  renderLapseNote,
  renderOwnTargetNote,
  waitingLabel,
} from "../../../features/goals/goal_card.js";
import { formatNumber, formatPercent } from "../../../texts/formats.js";
import { translate } from "../../../texts/language.js";
/** @import { Goal } from "./tables.js" */
import { html, nothing } from "../../../ui/html.js";
import { t } from "../texts/index.js";
import { hasResult, partOf, renderNameWithMeaning, renderSoft, renderTable } from "./tables.js";

/**
 * Says why a goal has no result.
 * @param {Goal} goal
 */
function missingResult(goal) {
  if (goal.status === "not_reported") return t("annual_report.not_reported");
  if (goal.status === "not_measured") return t("goals.state.not_measured");
  if (goal.split.waiting) return waitingLabel(goal);
  const isSurvey = Boolean(goal.wave);
  return t(isSurvey ? "goals.too_few_answers" : "annual_report.nobody_due");
}

/**
 * A target that has no result beside it, written as `27` or `at most 27`.
 * @param {Goal} goal
 */
function loneTarget(goal) {
  const target = formatValue(goal, goal.target);
  return goal.kind === "ceiling" ? t("goals.at_most", { target }) : target;
}

/**
 * A goal's result and target.
 * @param {Goal} goal
 */
export function renderResult(goal) {
  const notes = html`${renderOwnTargetNote(goal)}${renderCarriedNote(goal.carried_from)}`;
  if (hasResult(goal)) return html`${renderFigure(goal)}${notes}`;
  const hasTarget = goal.target && !goal.yes_or_no;
  const target = hasTarget ? html`<small>${t("goals.target")}: ${loneTarget(goal)}</small>${notes}` : nothing;
  return html`${renderSoft(missingResult(goal))}${target}`;
}

/**
 * The numbers behind a share. A survey has its answers and margin of error.
 * @param {Goal} goal
 */
function renderShareDetails(goal) {
  const { wave } = goal;
  if (!wave?.answers) return renderDeadlineDetails(goal);
  const interval = `${formatPercent(wave.low ?? 0)}–${formatPercent(wave.high ?? 1)}`;
  return html`<small>${t("annual_report.answers", { count: wave.answers })}</small><small>${interval}</small>`;
}

/**
 * The numbers behind a share of welcome calls or course offers. With 12 `due`, 2 `waiting` and 7 `met`, it says
 * "7 of 10", because the two are neither on time nor late yet. Those who took part in a course are counted out of all 12.
 * @param {Goal} goal
 */
function renderDeadlineDetails({ counts, value, split }) {
  const { due, met = 0, took_part, waiting = 0 } = split;
  if (!due || due === waiting) return nothing;
  const hasShare = value !== null;
  const inTime = hasShare ? partOf(met, due - waiting) : t("annual_report.due", { count: due });
  if (!took_part || !isOffer({ counts })) return html`<small>${inTime}</small>`;
  return html`<small>${inTime}</small>
    <small>${t("goals.took_part", { part: formatNumber(took_part), whole: formatNumber(due) })}</small>`;
}

/**
 * A goal without a result is neither met nor missed.
 * @param {Goal} goal
 */
export const renderGoalOutcome = ({ status, value, target, provisional }) =>
  status === "not_reported" || value === null ? "" : renderGoalStatusTag({ status, value, target, provisional });

/**
 * The unit's own target, if the result is compared with another.
 * @param {Goal} goal
 */
const renderOwnTarget = (goal) =>
  goal.local_target && !isJudgedByOwnTarget(goal)
    ? html`<small>${t("goals.local_target")}: ${formatValue(goal, goal.local_target)}</small>${renderCarriedNote(goal.local_carried_from)}`
    : nothing;

/** @param {Goal} goal */
function renderValueCell(goal) {
  const provisional = goal.provisional ? html`<small>${t("annual_report.provisional")}</small>` : nothing;
  return html`${renderResult(goal)}${provisional}${renderShareDetails(goal)}${renderOwnTarget(goal)}`;
}

/** @param {Goal[]} goals */
export const renderGoalTable = (goals) =>
  renderTable(
    [t("annual_report.measure"), t("goals.value"), t("annual_report.baseline"), t("goals.status")],
    goals.map((goal) => [
      html`${renderNameWithMeaning(translate(goal.name), goal.yes_or_no ? "" : translate(goal.meaning))}${renderLapseNote(goal)}`,
      renderValueCell(goal),
      formatValue(goal, goal.baseline),
      renderGoalOutcome(goal),
    ]),
    "goals",
  );

/**
 * Lists a goal's parts, such as "Conversations: door 120 · phone 30".
 * @param {Goal} goal
 */
export function renderPartsSentence({ name, counts, kind, split, part_names }) {
  // "In person" is the sum of other arenas.
  const parts = Object.entries(split).filter(([key]) => key !== "in_person");
  // For example, "conversations.door" counts a single part of the conversations.
  const countsOnePart = counts.includes(".");
  if (!parts.length || countsOnePart || !["flow", "ceiling"].includes(kind)) return nothing;
  const texts = parts
    .sort(([, a], [, b]) => b - a)
    .map(([key, value]) => {
      const label = translate(part_names[key] ?? {}) || labelOf(key);
      return `${label.toLowerCase()}\u00a0${formatNumber(value)}`;
    });
  return html`<p class="split-up"><b>${translate(name)}:</b> ${texts.join(" · ")}</p>`;
}
