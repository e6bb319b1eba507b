/**
 * The pieces from which screens build a goal's card or row, so that all of them word it alike: its name, its result
 * ("23 of 28"), its status tag and its bar.
 *
 * A goal's `counts` names its counter, and after a dot possibly one part of it, as in `obligations.welcome_call`.
 * Its `kind` is `flow`, `stock`, `share`, `panel` (a share from the member panel), or `ceiling`, which is a flow whose
 * target is a maximum, such as departures.
 */

import { capitalise, compareTexts, formatNumber, formatPercent, thisYear } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { bar, card, countLink, emptyState, tag } from "../../ui/layout.js";
import { loadStyles } from "../../ui/render.js";
import { buildUrl } from "../../ui/url.js";
import { isTextKey, t } from "./texts/index.js";

await loadStyles(new URL("goals.css", import.meta.url));

/** @typedef {Metrics["ScoreboardResponse"]} Scoreboard */
/** @typedef {Metrics["GoalResponse"]} Goal */
/**
 * One unit's result for a goal. `lapsed` counts the lapsed memberships that nobody has ended yet. A number of departures
 * is `provisional` while it will still rise, because memberships that were not renewed remain to be ended.
 * @typedef {Pick<Goal, "value" | "target" | "status"> & {provisional?: boolean, kind?: string, lapsed?: number, yes_or_no?: boolean}} Result
 */

const COLOURS = /** @type {const} */ ({
  met: "success",
  on_pace: "success",
  behind: "warning",
  missed: "warning",
  no_target: "neutral",
  no_baseline: "neutral",
  nothing: "neutral",
  not_started: "neutral",
  too_early: "neutral",
  not_measured: "neutral",
  no_clear_change: "neutral",
  too_close: "neutral",
  closed: "neutral",
});

/** @type {Partial<Record<Goal["status"], import("../../types.js").IconName>>} */
const ICONS = { met: "check", on_pace: "trending-up", behind: "clock" };

/** The statuses, and "nothing" for a target without a value: see `stateOf`. */
export const STATES = /** @type {(keyof typeof COLOURS)[]} */ (Object.keys(COLOURS));

/**
 * A goal's name. A goal that was added to the programme after the page loaded is shown by its key.
 * @param {string} key
 */
export const goalName = (key) => translate(programme.goals[key]?.name) || key.replaceAll("_", " ");

/**
 * What a goal counts, if the programme says so.
 * @param {string} key
 */
export const meaningOf = (key) => translate(programme.goals[key]?.meaning);

/**
 * A goal's counter without its part: `obligations` for `obligations.welcome_call`.
 * @param {{counts: string}} goal
 */
export const counterOf = ({ counts }) => counts.split(".")[0];

/**
 * Whether a goal is about offering a course that members are owed.
 * @param {{counts: string}} goal
 */
export const isOffer = (goal) => counterOf(goal) === "obligations" && goal.counts !== "obligations.welcome_call";

/**
 * Whether a unit has goals. A side organisation has none, since its clubs count in their branches.
 * @param {{kind: string}} unit
 */
export const isMeasured = ({ kind }) => kind !== "side_organisation";

export const renderNotMeasured = () => card({}, emptyState(t("goals.not_measured")));

/** The counters that count units, such as the branches that have a union leader. */
const UNIT_COUNTERS = ["roles", "conference", "commitments"];

/**
 * Whether a goal is relevant to the unit whose result this is. A goal that counts branches is irrelevant to an
 * association, for example, which shows in that the association has neither a value nor a target for it.
 * Nor is it relevant to a closed unit, which needs no officers.
 * @type {(goal: Goal, result?: Result) => boolean}
 */
export function appliesTo(goal, { value, status } = goal) {
  if (!UNIT_COUNTERS.includes(counterOf(goal) ?? "")) return true;
  return Boolean(value) || (status !== "no_target" && status !== "closed");
}

/**
 * Whether a goal has a result that is worth a row on the goal board.
 * @param {Goal} goal
 */
export function hasSomethingToShow(goal) {
  // "No" would blame a branch for missing a conference that has not been held yet.
  const awaitsConference = goal.counts === "conference" && !goal.value && goal.status === "too_early";
  return appliesTo(goal) && goal.value !== null && goal.status !== "not_started" && !awaitsConference;
}

/**
 * Leaves out the units that have neither members nor a result. Before the register is imported, all are kept.
 * @template {{members?: number, value: number | null}} UnitResult
 * @param {UnitResult[]} results
 */
export const withMembers = (results) =>
  results.some((result) => result.members) ? results.filter((result) => result.members || result.value) : results;

/**
 * The name of a figure without a target, or of an arena, a source or a reason for leaving.
 * @param {string} key
 */
export function labelOf(key) {
  const name = `goals.name.${key}`;
  return isTextKey(name) ? t(name) : key.replaceAll("_", " ");
}

/**
 * What a figure without a target counts.
 * @param {string} key
 */
export function definitionOf(key) {
  const meaning = `goals.meaning.${key}`;
  return isTextKey(meaning) ? t(meaning) : "";
}

/**
 * The name of one of the parts that a goal is made up of. A kind that has left the programme has only its key.
 * @param {{counts: string}} goal
 * @param {string} key
 */
export function partName(goal, key) {
  const counter = counterOf(goal) ?? "";
  if (counter === "roles") return capitalise(translate(programme.levels[key]?.other));
  if (!["courses", "activities", "participants", "guests"].includes(counter)) return labelOf(key);
  const name = counter === "courses" ? programme.course_kinds[key] : programme.activity_kinds[key]?.name;
  return translate(name) || key.replaceAll("_", " ");
}

/**
 * Whether the value is a sum for the year, which grows from day to day.
 * @param {Pick<Goal, "kind">} goal
 */
export const isSum = ({ kind }) => kind === "flow" || kind === "ceiling";

/** @param {Pick<Goal, "kind">} goal */
export const isShare = ({ kind }) => kind === "share" || kind === "panel";

/** @param {Result} result */
export const isBehind = ({ status }) => status === "behind" || status === "missed";

/**
 * Sorts units for a goal's table: those that are behind come first, and each group is in alphabetical order.
 * @template {Result & {name: string}} UnitResult
 * @param {UnitResult[]} results
 */
export const behindFirst = (results) =>
  [...results].sort((a, b) => Number(isBehind(b)) - Number(isBehind(a)) || compareTexts(a.name, b.name));

/**
 * The status, or "nothing" if there is a target but no value yet.
 * @param {Result} result
 */
export const goalState = ({ status, target }) => (status === "no_target" && target !== null ? "nothing" : status);

/**
 * The status as a tag. A provisional success may yet turn into a failure, so it says "so far", and is not green.
 * @param {Result} result
 */
export function renderGoalStatusTag(result, { hasIcon = false } = {}) {
  const text = t(`goals.state.${goalState(result)}`);
  const colour = COLOURS[goalState(result)];
  if (result.provisional && colour === "success") return tag(t("goals.so_far", { status: text }));
  return tag(text, colour, hasIcon ? ICONS[result.status] : undefined);
}

/**
 * Says that lapsed members are still included in a number of members, or still missing from a number of departures.
 * @param {{kind: string, lapsed?: number, provisional?: boolean}} goal
 */
export function renderLapseNote({ kind, lapsed: count, provisional }) {
  const sentences = [];
  if (provisional) sentences.push(t("goals.provisional"));
  if (count) sentences.push(t(kind === "ceiling" ? "goals.lapsed.missing" : "goals.lapsed.included", { count }));
  return sentences.length ? html`<small class="soft">${sentences.join(" ")}</small>` : nothing;
}

/**
 * @param {Pick<Goal, "kind">} goal
 * @param {number | null} value
 */
export function formatValue(goal, value) {
  if (value === null) return "–";
  if (isShare(goal)) return formatPercent(value);
  return formatNumber(Math.round(value));
}

/**
 * What is expected by today, without fractions of people. A limit is rounded down, because one departure is already too
 * many where 0.6 are expected.
 * @param {Pick<Goal, "kind" | "expected">} goal
 */
export function expectedText(goal) {
  const expected = goal.expected ?? 0;
  return formatValue(goal, goal.kind === "ceiling" ? Math.floor(expected) : expected);
}

/**
 * Marks a target that was set for an earlier year.
 * @param {number | null | undefined} year
 */
export const renderCarriedNote = (year) =>
  year ? html`<small class="detail">${t("goals.carried_over", { year: String(year) })}</small>` : nothing;

/**
 * Whether a result is compared with the unit's own target, because it has no other.
 * @param {Partial<Pick<Goal, "target_from">>} goal
 */
export const isJudgedByOwnTarget = ({ target_from }) => target_from === "local";

/**
 * Marks a figure such as "0 of 12", if the 12 is the unit's own target.
 * @param {Partial<Pick<Goal, "target_from">>} goal
 */
export const renderOwnTargetNote = (goal) =>
  isJudgedByOwnTarget(goal) ? html`<small class="detail">${t("goals.local_target")}</small>` : nothing;

/**
 * A unit's own target, if it has set one. Its number is left out where the figure already has it.
 * @param {Goal} goal
 */
export function renderOwnTarget(goal) {
  if (!goal.local_target) return nothing;
  const number = isJudgedByOwnTarget(goal) ? nothing : html`: <b>${formatValue(goal, goal.local_target)}</b>`;
  return html`<small class="nowrap">${t("goals.local_target")}${number}</small>`;
}

/**
 * What it takes to word a result with its target.
 * @typedef {Pick<Goal, "kind" | "value" | "target" | "baseline"> & {yes_or_no?: boolean}} Figure
 */

/**
 * A result without its target: `23`, `54%` or `Yes`.
 * @param {Pick<Figure, "kind" | "value" | "yes_or_no">} goal
 */
export function valueText(goal) {
  if (goal.yes_or_no) return t(goal.value ? "goals.yes" : "goals.no");
  return formatValue(goal, goal.value);
}

/**
 * Compares a panel's result with its baseline.
 * @type {(share: number, baseline: number) => string}
 */
function changeWords(share, baseline) {
  if (formatPercent(share) === formatPercent(baseline)) return t("goals.unchanged");
  return t(share > baseline ? "goals.up_from" : "goals.down_from", { baseline: formatPercent(baseline) });
}

/**
 * What follows a result, with its leading space or comma: ` of 28`, ` of at most 7`, ` (target 75%)` or `, up from 50%`.
 * A target of 100 % goes without saying.
 * @param {Figure} goal
 */
function targetWords(goal) {
  if (!goal.target || goal.yes_or_no) return "";
  // A panel's target that equals its baseline only asks for an improvement, so name the change instead.
  if (goal.kind === "panel" && goal.target === goal.baseline)
    return goal.value === null ? "" : `, ${changeWords(goal.value, goal.baseline)}`;
  const target = formatValue(goal, goal.target);
  // "96% of 75%" would read as a share of a share.
  if (isShare(goal)) return goal.target === 1 ? "" : ` ${t("goals.share_target", { target })}`;
  return ` ${t(goal.kind === "ceiling" ? "goals.of_at_most" : "goals.of", { target })}`;
}

/**
 * Words a result with its target, as in `23 of 28`. Every screen uses this wording.
 * @param {Figure} goal
 */
export const figureText = (goal) => `${valueText(goal)}${targetWords(goal)}`;

/**
 * As `figureText`, with the result in bold.
 * @param {Figure} goal
 * @param {number | null} year Named where another year's results are shown beside it.
 */
export function renderFigure(goal, year = null) {
  const period = year ? ` ${t("goals.in_year", { year: String(year) })}` : "";
  return html`<span class="figure"><b>${valueText(goal)}</b>${targetWords(goal)}${period}</span>`;
}

/**
 * The label for members who still wait for a call or an offer, but whose deadline has not passed.
 * @param {{counts: string}} goal
 */
export const waitingLabel = (goal) => t(isOffer(goal) ? "goals.not_yet_late_offer" : "goals.not_yet_late");

/**
 * The value as it would be if the lapsed memberships were ended, by which the status and the bar go.
 * With 5 lapsed, 100 members become 95, and 20 departures (a ceiling) become 25.
 * @param {Result} result
 */
export const withoutLapsed = ({ kind, value, lapsed = 0 }) => (value ?? 0) + (kind === "ceiling" ? lapsed : -lapsed);

/**
 * The bar ends at the target, so a goal without one has no bar. Nor has a yes or no.
 * @param {Result} result
 */
export const renderGoalBar = (result) =>
  result.target && result.value !== null && !result.yes_or_no
    ? bar(withoutLapsed(result) / result.target, { isBehind: isBehind(result) })
    : nothing;

/**
 * The URL of a unit's scoreboard, or of one of its goals.
 * @param {{unit: string, year: number}} view
 * @param {string} [goal]
 */
export const goalUrl = ({ unit, year }, goal) =>
  buildUrl("/goals", { unit, year: year === thisYear() ? null : year, goal });

/**
 * A link to a goal's page. Only a count becomes a `countLink`, because that page lists the parts that add up to it.
 * A share, or a branch's yes or no, has no such parts.
 * @type {(goal: Pick<Figure, "kind" | "value" | "yes_or_no">, url: string, text: string) => import("../../types.js").Content}
 */
export function renderValueLink(goal, url, text) {
  if (goal.value === null || isShare(goal) || goal.yes_or_no) return html`<a href=${url}>${text}</a>`;
  return countLink(goal.value, url, text);
}

/** @type {(scoreboard: Scoreboard, goal: Goal) => import("../../types.js").Content} */
export const renderGoalLink = (scoreboard, goal) =>
  renderValueLink(goal, goalUrl(scoreboard, goal.key), goalName(goal.key));

/**
 * Words a wave's change in percentage points, and whether it exceeds the margin of error.
 * @param {Metrics["WaveResponse"]} wave
 */
export function describeChange({ change, more_than_noise }) {
  if (change === null) return "";
  const points = `${change < 0 ? "−" : "+"}${formatNumber(100 * Math.abs(change))}`;
  return t(more_than_noise ? "goals.real_change" : "goals.within_error", { points });
}
