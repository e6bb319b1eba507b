/** A goal as a card or a row, for every screen that shows goals. */

import { addressOf } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { bar, tag } from "../../parts/layout.js";
import { isTextKey, t } from "../../texts/app/index.js";
import { formatNumber, formatShare, thisYear } from "../../texts/formats.js";

await loadStyles(new URL("goals.css", import.meta.url));

/** @typedef {Metrics["BoardResponse"]} Board */
/** @typedef {Metrics["GoalResponse"]} Goal */
/** @typedef {Pick<Goal, "value" | "target" | "status"> & {expected?: number | null}} Result */

/** The programme's three goals. */
export const MAIN_GOALS = ["members_recruited", "conversations", "local_activities"];

const COLOURS = /** @type {const} */ ({
  met: "success",
  on_pace: "success",
  behind: "warning",
  missed: "danger",
  no_target: "neutral",
  no_baseline: "neutral",
  nothing: "neutral",
});

export const STATES = /** @type {(keyof typeof COLOURS)[]} */ (Object.keys(COLOURS));

/** The name of a goal, a figure or a part of one. A party's own kind of activity has only its key. @param {string} key */
export function nameOf(key) {
  const name = `goals.name.${key}`;
  return isTextKey(name) ? t(name) : key.replaceAll("_", " ");
}

/** What a goal or a figure counts. @param {string} key */
export function meaningOf(key) {
  const meaning = `goals.meaning.${key}`;
  return isTextKey(meaning) ? t(meaning) : "";
}

/** Whether the value, and with it the expected value, grows from day to day. @param {Pick<Goal, "kind">} goal */
export const isSum = ({ kind }) => kind === "flow" || kind === "ceiling";

/** @param {Pick<Goal, "kind">} goal */
export const isShare = ({ kind }) => kind === "share" || kind === "panel";

/** @param {Result} result */
export const isBehind = ({ status }) => status === "behind" || status === "missed";

/** The status, or "nothing" if there is a target but no value yet. @param {Result} result */
export const stateOf = ({ status, target }) => (status === "no_target" && target !== null ? "nothing" : status);

/** @param {Result} result */
export const statusTag = (result) => tag(t(`goals.state.${stateOf(result)}`), COLOURS[stateOf(result)]);

/**
 * @param {Pick<Goal, "kind">} goal
 * @param {number | null} value
 */
export function formatValue(goal, value) {
  if (value === null) return "–";
  if (!isShare(goal)) return formatNumber(value < 10 ? value : Math.round(value));
  // "100 %" would say that nobody was missed.
  return formatShare(value < 1 ? Math.min(value, 0.99) : value);
}

/** `61 %, mål 50 %`. A large count stands apart from its target without the comma. @param {Goal} goal */
export function figure(goal, { isLarge = false } = {}) {
  const target = t(goal.kind === "ceiling" ? "goals.at_most" : "goals.of_target", {
    target: formatValue(goal, goal.target),
  });
  const hasComma = goal.value !== null && (isShare(goal) || !isLarge);
  const after = goal.target === null ? "" : `${hasComma ? "," : ""} ${target}`;
  return html`<span class="figure"><b>${formatValue(goal, goal.value)}</b>${after}</span>`;
}

/** Mail makes offering easy, so a goal about offers also shows the share who took part. @param {Goal} goal */
function tookPart({ key, split: { due, took_part = 0 } }) {
  if (!(key.endsWith("_offered") && due)) return nothing;
  return html`<small class="soft took-part">${t("goals.took_part", { share: formatShare(took_part / due) })}</small>`;
}

/** @param {Result} result */
const markOf = ({ expected, target, status }) =>
  status !== "met" && expected && target && expected !== target ? expected / target : undefined;

/** The bar ends at the target, so a goal without one has no bar. @param {Result} result */
export const goalBar = (result) =>
  result.target && result.value !== null
    ? bar(result.value / result.target, { mark: markOf(result), isBehind: isBehind(result) })
    : nothing;

/**
 * The address of a unit's board, or of one of its goals.
 * @param {{unit: string, year: number}} view
 * @param {string} [goal]
 */
export const goalAddress = ({ unit, year }, goal) =>
  addressOf("/goals", { unit, year: year === thisYear() ? null : year, goal });

/** @param {Goal} goal */
function footnote(goal) {
  if (markOf(goal)) return t("goals.mark");
  const hasForecast = goal.forecast && goal.forecast !== goal.value;
  return hasForecast ? `${t("goals.forecast")}: ${formatValue(goal, goal.forecast)}` : nothing;
}

/**
 * @param {Board} board
 * @param {Goal} goal
 */
export const goalCard = (board, goal) => html`
  <section class="card goal goal-card" data-goal=${goal.key}>
    <div class="heading"><h2><a href=${goalAddress(board, goal.key)}>${nameOf(goal.key)}</a></h2>${statusTag(goal)}</div>
    ${figure(goal, { isLarge: true })}${goalBar(goal)}
    ${goal.local_target ? html`<small>${t("goals.local_target")}: ${formatValue(goal, goal.local_target)}</small>` : nothing}
    <small class="soft">${footnote(goal)}</small>
  </section>`;

/** The cards of the programme's three goals. @param {Board} board */
export const mainGoals = (board) => html`
  <div class="columns main-goals">
    ${board.goals.filter((goal) => MAIN_GOALS.includes(goal.key)).map((goal) => goalCard(board, goal))}
  </div>`;

/**
 * @param {Board} board
 * @param {Goal[]} goals
 */
export const goalRows = (board, goals) => html`
  <ul class="goal-rows">
    ${goals.map(
      (goal) => html`<li class="goal" data-goal=${goal.key}>
        <a href=${goalAddress(board, goal.key)}>${nameOf(goal.key)}</a>${statusTag(goal)}${figure(goal)}${goalBar(goal)}
        ${tookPart(goal)}
      </li>`,
    )}
  </ul>`;

/** @param {Metrics["WaveResponse"]} wave */
export function describeChange({ change, more_than_noise }) {
  if (change === null) return "";
  const points = `${change < 0 ? "−" : "+"}${formatNumber(100 * Math.abs(change))}`;
  return t(more_than_noise ? "goals.real_change" : "goals.within_error", { points });
}
