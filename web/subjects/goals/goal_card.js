/** A goal as a card or a row, for every screen that shows goals. */

import { addressOf } from "../../parts/address.js";
import { loadStyles } from "../../parts/drawing.js";
import { html, nothing } from "../../parts/html.js";
import { bar, card, countLink, empty, tag } from "../../parts/layout.js";
import { capitalise, formatNumber, formatShare, thisYear } from "../../texts/formats.js";
import { translate } from "../../texts/language.js";
import { programme } from "../../texts/programme.js";
import { isTextKey, t } from "./texts/index.js";

await loadStyles(new URL("goals.css", import.meta.url));

/** @typedef {Metrics["BoardResponse"]} Board */
/** @typedef {Metrics["GoalResponse"]} Goal */
/** @typedef {Pick<Goal, "value" | "target" | "status"> & {expected?: number | null, provisional?: boolean, kind?: string, lapsed?: number}} Result */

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
});

/** @type {Partial<Record<Goal["status"], import("../../types.js").IconName>>} */
const ICONS = { met: "check", on_pace: "trending-up", behind: "clock" };

export const STATES = /** @type {(keyof typeof COLOURS)[]} */ (Object.keys(COLOURS));

/** A page that is open while a goal is added has only its key. @param {string} key */
export const nameOf = (key) => translate(programme.goals[key]?.name) || key.replaceAll("_", " ");

/** What a goal counts, if the programme says so. @param {string} key */
export const meaningOf = (key) => translate(programme.goals[key]?.meaning);

/** A goal's counter without its part. @param {{counts: string}} goal */
export const counterOf = ({ counts }) => counts.split(".")[0];

/** Whether a goal is about offering a course that members are owed. @param {{counts: string}} goal */
export const isOffer = (goal) => counterOf(goal) === "obligations" && goal.counts !== "obligations.welcome_call";

/** A side organisation's members and activities count in the branches of its clubs. @param {{kind: string}} unit */
export const isMeasured = ({ kind }) => kind !== "side_organisation";

export const notMeasured = () => card({}, empty(t("goals.not_measured")));

/**
 * A goal that counts units, such as those with an officer, says nothing about a unit of another kind.
 * @type {(goal: Goal, result?: Result) => boolean}
 */
export const appliesTo = (goal, { value, status } = goal) =>
  !["roles", "conference", "commitments"].includes(counterOf(goal) ?? "") || Boolean(value) || status !== "no_target";

/**
 * Leaves out the units that have neither members nor a result. Before the register is imported, all are kept.
 * @template {{members?: number, value: number | null}} Result
 * @param {Result[]} results
 */
export const withMembers = (results) =>
  results.some((each) => each.members) ? results.filter((each) => each.members || each.value) : results;

/** The name of a figure without a target, or of an arena, a source or a reason for leaving. @param {string} key */
export function labelOf(key) {
  const name = `goals.name.${key}`;
  return isTextKey(name) ? t(name) : key.replaceAll("_", " ");
}

/** What a figure without a target counts. @param {string} key */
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

/** Whether the value, and with it the expected value, grows from day to day. @param {Pick<Goal, "kind">} goal */
export const isSum = ({ kind }) => kind === "flow" || kind === "ceiling";

/** @param {Pick<Goal, "kind">} goal */
export const isShare = ({ kind }) => kind === "share" || kind === "panel";

/** @param {Result} result */
export const isBehind = ({ status }) => status === "behind" || status === "missed";

/** The status, or "nothing" if there is a target but no value yet. @param {Result} result */
export const stateOf = ({ status, target }) => (status === "no_target" && target !== null ? "nothing" : status);

/** A success is not green while the number is provisional. @param {Result} result */
export function statusTag(result, { hasIcon = false } = {}) {
  const [text, colour] = [t(`goals.state.${stateOf(result)}`), COLOURS[stateOf(result)]];
  if (result.provisional && colour === "success") return tag(t("goals.so_far", { status: text }));
  return tag(text, colour, hasIcon ? ICONS[result.status] : undefined);
}

/**
 * Says how lapsed members affect a number of members or of departures.
 * @param {{kind: string, lapsed?: number, provisional?: boolean}} goal
 */
export function lapseNote({ kind, lapsed: count, provisional }) {
  const lapsed = count ? t(kind === "ceiling" ? "goals.lapsed.missing" : "goals.lapsed.included", { count }) : "";
  const text = `${provisional ? t("goals.provisional") : ""} ${lapsed}`.trim();
  return text ? html`<small class="soft took-part">${text}</small>` : nothing;
}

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

/** Marks a target that was set for an earlier year. @param {number | null | undefined} year */
export const carriedNote = (year) =>
  year ? html`<small class="detail">${t("goals.carried_over", { year: String(year) })}</small>` : nothing;

/** Marks a count that the programme sets as the target, or a target from an earlier year. @param {Goal} goal */
const sourceNote = (goal) =>
  goal.target_from === "programme" && !isShare(goal)
    ? html`<small class="detail">${t("targets.from.programme")}</small>`
    : carriedNote(goal.carried_from);

/** Returns the key of the text that introduces a goal's target. @param {{key: string, kind: string}} goal */
export function targetText({ key, kind }) {
  if (kind === "ceiling") return "goals.at_most";
  const { must_exceed, must_grow } = programme.goals[key] ?? {};
  return must_exceed || must_grow ? "goals.above_target" : "goals.of_target";
}

/**
 * Formats a target for a column that is headed "Target": `27`, `över 27` or `högst 27`.
 * @param {Pick<Goal, "kind"> & {key: string}} goal
 * @param {number | null} value
 */
export function formatTarget(goal, value) {
  const [text, target] = [targetText(goal), formatValue(goal, value)];
  if (!value || text === "goals.of_target") return target;
  return t(text === "goals.at_most" ? text : "goals.above", { target });
}

/** @param {Goal} goal */
const describeTarget = (goal) =>
  goal.target === null ? "" : t(targetText(goal), { target: formatValue(goal, goal.target) });

/** `61 %, mål 50 %`. A large count stands apart from its target without the comma. @param {Goal} goal */
export function figure(goal, { isLarge = false, target = describeTarget(goal) } = {}) {
  const hasComma = goal.value !== null && (isShare(goal) || !isLarge);
  const after = target && `${hasComma ? "," : ""} ${target}`;
  return html`<span class="figure"><b>${formatValue(goal, goal.value)}</b>${after}${sourceNote(goal)}</span>`;
}

/** What to call those whose deadline has not passed. @param {{counts: string}} goal */
export const waitingLabel = (goal) => t(isOffer(goal) ? "goals.not_yet_late_offer" : "goals.not_yet_late");

/**
 * Says how many do not count yet. Mail makes offering easy, so a goal about offers shows how many took part.
 * @param {Goal} goal
 */
function shareNote({ counts, split: { due, took_part = 0, waiting } }) {
  const waits = waiting
    ? html`<small class="soft took-part">${waitingLabel({ counts })}: ${formatNumber(waiting)}</small>`
    : nothing;
  if (!isOffer({ counts })) return waits;
  if (!due)
    return counts.endsWith("leader_education")
      ? nothing
      : html`<small class="soft took-part">${t("goals.none_due")}</small>`;
  const text = t("goals.took_part", { part: formatNumber(took_part), whole: formatNumber(due) });
  return html`${waits}<small class="soft took-part">${text}</small>`;
}

/** @param {Result} result */
const markOf = ({ expected, target, status }) =>
  status !== "met" && status !== "not_started" && expected && target && expected !== target
    ? expected / target
    : undefined;

/** Like the status, the bar treats lapsed members as having left. @param {Result} result */
export const withoutLapsed = ({ kind, value, lapsed = 0 }) => (value ?? 0) + (kind === "ceiling" ? lapsed : -lapsed);

/** The bar ends at the target, so a goal without one has no bar. @param {Result} result */
export const goalBar = (result) =>
  result.target && result.value !== null
    ? bar(withoutLapsed(result) / result.target, { mark: markOf(result), isBehind: isBehind(result) })
    : nothing;

/**
 * The address of a unit's board, or of one of its goals.
 * @param {{unit: string, year: number}} view
 * @param {string} [goal]
 */
export const goalAddress = ({ unit, year }, goal) =>
  addressOf("/goals", { unit, year: year === thisYear() ? null : year, goal });

/**
 * Leads to the parts that a value is the sum of. A suppressed or unknown value opens nothing.
 * @type {(goal: Pick<Goal, "kind" | "value">, address: string, text: string) => import("../../types.js").Content}
 */
export function valueLink(goal, address, text) {
  if (goal.value === null) return html`<span>${text}</span>`;
  return isShare(goal) ? html`<a href=${address}>${text}</a>` : countLink(goal.value, address, text);
}

/** @type {(board: Board, goal: Goal) => import("../../types.js").Content} */
const goalLink = (board, goal) => valueLink(goal, goalAddress(board, goal.key), nameOf(goal.key));

/**
 * @param {Board} board
 * @param {Goal} goal
 * @param {{chart?: unknown, target?: string, hasStatus?: boolean}} extras A `chart` takes the place of the bar and its
 *   footnote, and `target` replaces the words after the value.
 */
export const goalCard = (board, goal, { chart, target, hasStatus = true } = {}) => html`
  <section class="card goal goal-card" data-goal=${goal.key}>
    <div class="heading"><h2>${goalLink(board, goal)}</h2>${hasStatus ? statusTag(goal, { hasIcon: true }) : nothing}</div>
    <div class="values">
      ${figure(goal, { isLarge: true, target })}${chart ?? goalBar(goal)}${lapseNote(goal)}
      ${goal.local_target ? html`<small>${t("goals.local_target")}: ${formatValue(goal, goal.local_target)}${carriedNote(goal.local_carried_from)}</small>` : nothing}
      ${!chart && markOf(goal) ? html`<small class="soft">${t("goals.mark")}</small>` : nothing}
    </div>
  </section>`;

/** The cards of the programme's main goals. @param {Board} board */
export const mainGoals = (board) => html`
  <div class="columns main-goals">
    ${board.goals.filter((goal) => goal.main).map((goal) => goalCard(board, goal))}
  </div>`;

/**
 * @param {Board} board
 * @param {Goal[]} goals
 */
export const goalRows = (board, goals) => html`
  <ul class="goal-rows">
    ${goals.map(
      (goal) => html`<li class="goal" data-goal=${goal.key}>
        ${goalLink(board, goal)}${statusTag(goal)}${figure(goal)}${goalBar(goal)}
        ${shareNote(goal)}${lapseNote(goal)}
      </li>`,
    )}
  </ul>`;

/** @param {Metrics["WaveResponse"]} wave */
export function describeChange({ change, more_than_noise }) {
  if (change === null) return "";
  const points = `${change < 0 ? "−" : "+"}${formatNumber(100 * Math.abs(change))}`;
  return t(more_than_noise ? "goals.real_change" : "goals.within_error", { points });
}
