/**
 * The names, wordings, tags and bars from which screens build a goal's card or row, so that all of them show it alike.
 *
 * A goal is something that the party follows up, such as recruiting. The `programme`, which is the party's
 * configuration, defines the goals. Each unit (the party, a district, a branch, or an association within a branch) has
 * a result for each goal and year: a `value`, a `status` such as "behind", and possibly a `target`. A target of 0 means
 * no target. A scoreboard has all of a unit's results for one year.
 *
 * A goal's `kind` says what the value is, and how it is worded:
 *
 *     flow      a sum for the year, such as members recruited        23 of 28
 *     ceiling   a sum that must not exceed the target: departures    5 of at most 7
 *     stock     a number on one day, such as members in all          410 of 450
 *     share     a fraction, such as welcome calls made in time       96% (target 75%)
 *     panel     the fraction of good answers in the member survey    54%, up from 50%
 *
 * A goal's `counts` is a text that names its counter, which is the thing that it counts, such as "conversations". After
 * a dot, it can name one category of that counter: "conversations.door" counts only the conversations at doors.
 */

/** @import { Content, IconName } from "../../types.js" */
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
/**
 * A goal, together with one unit's result for it.
 * @typedef {Metrics["GoalResponse"]} Goal
 */
/**
 * One unit's result for a goal.
 * @typedef {object} Result
 * @property {Goal["value"]} value
 * @property {Goal["target"]} target
 * @property {Goal["status"]} status
 * @property {string} [kind] The goal's kind.
 * @property {boolean} [yes_or_no] Whether 1 means yes and 0 no, as for whether a branch has a chair.
 * @property {number} [lapsed] How many people stopped paying long ago, but are members until an officer ends that.
 * @property {boolean} [provisional] Whether a number of departures can still rise, as unpaid memberships are ended.
 */
/**
 * A figure is a value that is worded with its target, such as "23 of 28". `baseline` is the value before the party
 * began to follow up the goal.
 * @typedef {Pick<Goal, "kind" | "value" | "target" | "baseline"> & {yes_or_no?: boolean}} Figure
 */

// What a goal counts

/** @param {Pick<Goal, "kind">} goal */
export const isSum = ({ kind }) => kind === "flow" || kind === "ceiling";

/** @param {Pick<Goal, "kind">} goal */
export const isShare = ({ kind }) => kind === "share" || kind === "panel";

/**
 * Returns "conversations" for both "conversations" and "conversations.door".
 * @param {{counts: string}} goal
 */
export const counterOf = ({ counts }) => counts.split(".")[0];

/**
 * Whether a goal is about offering courses. The counter "obligations" counts what the party owes its members. One of its
 * categories is the welcome call to a new member, and each of the others is the offer of one course.
 * @param {{counts: string}} goal
 */
export const isCourseOffer = (goal) => counterOf(goal) === "obligations" && goal.counts !== "obligations.welcome_call";

// Which units and goals are shown

/**
 * Whether a unit has goals. A side organisation, such as the youth league, has none, because what its local clubs do
 * is counted in the branches where they lie.
 * @param {{kind: string}} unit
 */
export const isMeasured = ({ kind }) => kind !== "side_organisation";

export const renderNotMeasured = () => card({}, emptyState(t("goals.not_measured")));

/**
 * The counters of what is asked of every unit at some level, such as of every branch: to have a certain officer, to
 * attend the yearly conference, and to fulfil the duties that the programme lists.
 */
const PER_UNIT_COUNTERS = ["roles", "conference", "commitments"];

/**
 * Whether a goal is relevant to a unit. Most goals always are. But "every branch has a chair" asks nothing of an
 * association, which therefore has no target for it, and asks nothing of a unit that has closed down.
 * @param {Goal} goal
 * @param {Result} result The unit's result. The default is the result that `goal` itself holds.
 */
export function appliesTo(goal, result = goal) {
  const isPerUnit = PER_UNIT_COUNTERS.includes(counterOf(goal) ?? "");
  if (!isPerUnit) return true;
  if (result.value) return true;
  return result.status !== "no_target" && result.status !== "closed";
}

/**
 * Whether a goal has a result that is worth a row.
 * @param {Goal} goal
 */
export function hasSomethingToShow(goal) {
  if (!appliesTo(goal)) return false;
  if (goal.value === null || goal.status === "not_started") return false;
  // Until the conference is held, no branch has attended it. The row would say "No", as if the branch had stayed away.
  const awaitsConference = goal.counts === "conference" && !goal.value && goal.status === "too_early";
  return !awaitsConference;
}

/**
 * Leaves out the units that have neither members nor a value.
 * @template {{members?: number, value: number | null}} UnitResult
 * @param {UnitResult[]} results
 */
export function withoutEmptyUnits(results) {
  // Until the party has imported its member register, no unit has members, so that says nothing about a unit.
  const isRegisterImported = results.some((result) => result.members);
  if (!isRegisterImported) return results;
  return results.filter((result) => result.members || result.value);
}

// Names

/**
 * Stands in for a missing name, as when the programme has changed since the page loaded.
 * @param {string} key
 */
const keyAsName = (key) => key.replaceAll("_", " ");

/** @param {string} goalKey */
export const goalName = (goalKey) => translate(programme.goals[goalKey]?.name) || keyAsName(goalKey);

/**
 * Returns the programme's explanation of what a goal counts, or "".
 * @param {string} goalKey
 */
export const goalMeaning = (goalKey) => translate(programme.goals[goalKey]?.meaning);

/**
 * Returns a name from the application's own texts, for something that the programme does not name. That is either a
 * category, such as "door", or a statistic, which is a number that is shown without being a goal, such as "guests".
 * @param {string} key
 */
export function builtInName(key) {
  const textKey = `goals.name.${key}`;
  return isTextKey(textKey) ? t(textKey) : keyAsName(key);
}

/**
 * Returns the explanation of what a statistic counts, or "".
 * @param {string} key
 */
export function statisticMeaning(key) {
  const textKey = `goals.meaning.${key}`;
  return isTextKey(textKey) ? t(textKey) : "";
}

/**
 * @param {{counts: string}} goal
 * @param {string} category One of those that make up the goal's value, such as "door" for conversations.
 */
export function categoryName(goal, category) {
  switch (counterOf(goal)) {
    case "roles": {
      // Officers are counted by the level of their unit, so the name is a plural such as "Branches".
      const pluralOfLevel = programme.levels[category]?.other;
      return capitalise(translate(pluralOfLevel));
    }
    case "courses":
      return translate(programme.course_kinds[category]) || keyAsName(category);
    case "activities":
    case "participants":
    case "guests":
      return translate(programme.activity_kinds[category]?.name) || keyAsName(category);
    default:
      return builtInName(category);
  }
}

/**
 * Returns the label for members who still wait for a welcome call or a course offer, but whose deadline has not passed.
 * @param {{counts: string}} goal
 */
export const waitingLabel = (goal) => t(isCourseOffer(goal) ? "goals.not_yet_late_offer" : "goals.not_yet_late");

// The status tag

/** A result's state is what its tag says. The states are the server's statuses, and "nothing": see `goalState`. */
const STATE_COLOURS = /** @type {const} */ ({
  met: "success",
  on_pace: "success", // The value is as good as is expected by today.
  behind: "warning",
  missed: "warning",
  no_target: "neutral",
  no_baseline: "neutral", // The target would follow from the baseline, which is unknown.
  nothing: "neutral", // There is a target, but nothing to count yet.
  not_started: "neutral", // The unit has neither members nor a result.
  too_early: "neutral", // It is too early in the year to judge.
  not_measured: "neutral", // The member survey was not run in this year.
  no_clear_change: "neutral", // A survey result is within the margin of error of its baseline.
  too_close: "neutral", // A survey result is within the margin of error of its target.
  closed: "neutral", // The unit has closed down.
});

/** @type {Partial<Record<Goal["status"], IconName>>} */
const STATUS_ICONS = { met: "check", on_pace: "trending-up", behind: "clock" };

export const STATES = /** @type {(keyof typeof STATE_COLOURS)[]} */ (Object.keys(STATE_COLOURS));

/**
 * Returns the state to show. The server also says "no_target" if there is a target but no value to compare with it, as
 * when no welcome call has been due yet. "No target set" would be untrue then, so that case has a state of its own.
 * @param {Result} result
 */
export function goalState({ status, target }) {
  if (status === "no_target" && target !== null) return "nothing";
  return status;
}

/** @param {Result} result */
export const isBehind = ({ status }) => status === "behind" || status === "missed";

/**
 * Sorts units for a goal's table: those that are behind come first, and each group is in alphabetical order.
 * @template {Result & {name: string}} UnitResult
 * @param {UnitResult[]} results
 */
export const behindFirst = (results) =>
  [...results].sort((a, b) => Number(isBehind(b)) - Number(isBehind(a)) || compareTexts(a.name, b.name));

/** @param {Result} result */
export function renderGoalStatusTag(result, { hasIcon = false } = {}) {
  const state = goalState(result);
  const text = t(`goals.state.${state}`);
  const colour = STATE_COLOURS[state];
  const mayStillFail = colour === "success" && result.provisional;
  if (mayStillFail) return tag(t("goals.so_far", { status: text }));
  return tag(text, colour, hasIcon ? STATUS_ICONS[result.status] : undefined);
}

// The value and its target in words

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
 * Returns how much of the target is expected by today, without fractions of people. A ceiling is rounded down, because
 * one departure is already too many where 0.6 are expected.
 * @param {Pick<Goal, "kind" | "expected">} goal
 */
export function expectedText(goal) {
  const expected = goal.expected ?? 0;
  return formatValue(goal, goal.kind === "ceiling" ? Math.floor(expected) : expected);
}

/**
 * Returns the value alone: "23", "54%" or "Yes".
 * @param {Pick<Figure, "kind" | "value" | "yes_or_no">} goal
 */
export function valueText(goal) {
  if (goal.yes_or_no) return t(goal.value ? "goals.yes" : "goals.no");
  return formatValue(goal, goal.value);
}

/**
 * @param {number} share
 * @param {number} baseline
 */
function compareWithBaseline(share, baseline) {
  if (formatPercent(share) === formatPercent(baseline)) return t("goals.unchanged");
  return t(share > baseline ? "goals.up_from" : "goals.down_from", { baseline: formatPercent(baseline) });
}

/**
 * Returns what follows the value, with its leading space or comma. The table at the top has an example of each kind.
 * @param {Figure} goal
 */
function targetSuffix(goal) {
  const { kind, value, target, baseline } = goal;
  if (!target || goal.yes_or_no) return "";

  const aimsToBeatBaseline = kind === "panel" && target === baseline;
  if (aimsToBeatBaseline) return value === null ? "" : `, ${compareWithBaseline(value, baseline)}`;

  const aimsAtEverybody = isShare(goal) && target === 1;
  if (aimsAtEverybody) return ""; // "(target 100%)" goes without saying.

  const params = { target: formatValue(goal, target) };
  if (isShare(goal)) return ` ${t("goals.share_target", params)}`;
  if (kind === "ceiling") return ` ${t("goals.of_at_most", params)}`;
  return ` ${t("goals.of", params)}`;
}

/**
 * Returns the value with its target, such as "23 of 28".
 * @param {Figure} goal
 */
export const figureText = (goal) => `${valueText(goal)}${targetSuffix(goal)}`;

/**
 * As `figureText`, with the value in bold.
 * @param {Figure} goal
 * @param {number | null} year Adds "in 2026". Pass it where another year's results are shown beside this one.
 */
export function renderFigure(goal, year = null) {
  const yearSuffix = year ? ` ${t("goals.in_year", { year: String(year) })}` : "";
  return html`<span class="figure"><b>${valueText(goal)}</b>${targetSuffix(goal)}${yearSuffix}</span>`;
}

/**
 * Words the change since the previous survey in percentage points, and whether it exceeds the margin of error.
 * @param {Metrics["WaveResponse"]} survey One run of the member survey.
 */
export function describeChange({ change, more_than_noise }) {
  if (change === null) return "";
  const sign = change < 0 ? "−" : "+";
  const points = `${sign}${formatNumber(100 * Math.abs(change))}`;
  return t(more_than_noise ? "goals.real_change" : "goals.within_error", { points });
}

// Where a target comes from

/**
 * A target applies in later years too, until another is set. This renders "Carried over from 2025" for such a target.
 * @param {number | null | undefined} year The earlier year for which the target was set, if any.
 */
export function renderCarriedNote(year) {
  if (!year) return nothing;
  return html`<small class="detail">${t("goals.carried_over", { year: String(year) })}</small>`;
}

/**
 * A unit's `target` is normally given by the unit above or by the programme. The unit can also set a `local_target` for
 * itself, which the screens call "Own target". If the unit has no given target, its `target` is that local target.
 * @param {Partial<Pick<Goal, "target_from">>} goal
 */
export const isJudgedByLocalTarget = ({ target_from }) => target_from === "local";

/**
 * Renders "Own target" for a figure such as "0 of 12", if the 12 is the local target.
 * @param {Partial<Pick<Goal, "target_from">>} goal
 */
export function renderLocalTargetMark(goal) {
  if (!isJudgedByLocalTarget(goal)) return nothing;
  return html`<small class="detail">${t("goals.local_target")}</small>`;
}

/**
 * Renders "Own target: 12", if the unit has a local target. The number is left out if the figure already has it.
 * @param {Goal} goal
 */
export function renderLocalTarget(goal) {
  if (!goal.local_target) return nothing;
  const number = isJudgedByLocalTarget(goal) ? nothing : html`: <b>${formatValue(goal, goal.local_target)}</b>`;
  return html`<small class="nowrap">${t("goals.local_target")}${number}</small>`;
}

// Lapsed members and the progress bar

/**
 * Returns the value as it will be once the lapsed memberships are ended. With 5 lapsed, 100 members become 95, and 20
 * departures (a ceiling) become 25. The server judges the status by this value, so the bar uses it too.
 * @param {Pick<Result, "kind" | "value" | "lapsed">} result
 */
export function valueAfterLapses({ kind, value, lapsed = 0 }) {
  const current = value ?? 0;
  return kind === "ceiling" ? current + lapsed : current - lapsed;
}

/**
 * Says that lapsed members are still included in a number of members, or still missing from a number of departures.
 * @param {{kind: string, lapsed?: number, provisional?: boolean}} goal
 */
export function renderLapseNote({ kind, lapsed, provisional }) {
  const sentences = [];
  if (provisional) sentences.push(t("goals.provisional"));
  if (lapsed) {
    const textKey = kind === "ceiling" ? "goals.lapsed.missing" : "goals.lapsed.included";
    sentences.push(t(textKey, { count: lapsed }));
  }
  return sentences.length ? html`<small class="soft">${sentences.join(" ")}</small>` : nothing;
}

/** @param {Result} result */
export function renderGoalBar(result) {
  if (!result.target || result.value === null || result.yes_or_no) return nothing;
  const progress = valueAfterLapses(result) / result.target;
  return bar(progress, { isBehind: isBehind(result) });
}

// Links

/**
 * Returns the URL of a unit's scoreboard, or of one goal's page.
 * @param {{unit: string, year: number}} unitAndYear
 * @param {string} [goalKey]
 */
export function goalUrl({ unit, year }, goalKey) {
  const yearUnlessCurrent = year === thisYear() ? null : year;
  return buildUrl("/goals", { unit, year: yearUnlessCurrent, goal: goalKey });
}

/**
 * Links to a goal's page. A `countLink` declares that the linked page lists rows that add up to the number. That holds
 * for a count, but not for a share, or for a yes or no.
 * @param {Pick<Figure, "kind" | "value" | "yes_or_no">} goal
 * @param {string} url
 * @param {string} text
 * @returns {Content}
 */
export function renderValueLink(goal, url, text) {
  const isCount = !isShare(goal) && !goal.yes_or_no;
  if (isCount && goal.value !== null) return countLink(goal.value, url, text);
  return html`<a href=${url}>${text}</a>`;
}

/**
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 */
export const renderGoalLink = (scoreboard, goal) =>
  renderValueLink(goal, goalUrl(scoreboard, goal.key), goalName(goal.key));
