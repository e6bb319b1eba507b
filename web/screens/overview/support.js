/** The card of a district or the party: the five units that most need support, and a map of the progress on a goal. */

/** @import { Resource } from "../../parts/loading.js" */
/** @import { Scoreboard, Goal } from "../../subjects/goals/goal_card.js" */
/** @import { Context } from "../../types.js" */
import { get } from "../../api/client.js";
import { addressOf } from "../../parts/address.js";
import { html, nothing } from "../../parts/html.js";
import { card } from "../../parts/layout.js";
import { load, part } from "../../parts/loading.js";
import { goalAddress, nameOf, withMembers } from "../../subjects/goals/goal_card.js";
import { loadFollowing } from "../../subjects/goals/live_scoreboard.js";
import { describeYear, isEarlyInYear } from "../../subjects/goals/months.js";
import { reasonsOf } from "../../subjects/needs.js";
import { programme } from "../../texts/programme.js";
import { legend, progressMap, rank, rankedChart, readAreas } from "./progress.js";
import { t } from "./texts/index.js";

const MAX_UNITS = 5;

/** Returns the goal that the units are compared on: the first main goal with a target. @param {Scoreboard} scoreboard */
function leadingGoal({ goals }) {
  const counted = goals.filter(({ main, kind }) => main && kind !== "panel");
  return counted.find(({ target }) => target) ?? counted[0];
}

/** @type {(needy: Membership["NeedResponse"][], address: (unit: string) => string) => unknown} */
function supportList(needy, address) {
  if (!needy.length) return html`<p>${t("units.all_well")}</p>`;
  const entries = needy.map(
    (need, index) => html`<li><span class="pin" aria-hidden="true">${index + 1}</span>
      <div><b><a href=${address(need.unit)}>${need.name}</a></b><p class="soft">${reasonsOf(need).join(" · ")}</p></div></li>`,
  );
  return html`<ol class="needy">${entries}</ol>`;
}

/** Returns `{ map }`, in which `map` is null if the programme has no map of this unit. @param {Context["unit"]} unit */
async function readGeography(unit) {
  const map = programme.has_map ? await readAreas(unit) : null;
  return { map: map?.areas.size ? map : null };
}

/**
 * Returns the results of the units below. Early in the year these are last year's, provided that some unit had both a
 * target and a result then.
 * @type {(scoreboard: Scoreboard, goal: Goal, level: "district" | "branch") => Promise<Metrics["BreakdownResponse"]>}
 */
async function readResults({ unit, year, as_of }, { key }, level) {
  const read = (/** @type {number} */ year) =>
    get("/metrics/goals/{key}/breakdown", { path: { key }, query: { unit, level, year } });
  const mayShowLast = isEarlyInYear(as_of) && programme.goals[key]?.first_year !== year;
  const [last, current] = await Promise.all([mayShowLast ? read(year - 1) : null, read(year)]);
  return last?.children.some(({ target, value }) => target && value) ? last : current;
}

/**
 * Returns a function that gives the results of the units below. While the focus is in the card, the results stay as they
 * are, because a new order would put another unit's link under the focus.
 * @type {(level: "district" | "branch") => (scoreboard: Scoreboard, goal: Goal) => Resource<Metrics["BreakdownResponse"]>}
 */
function followResults(level) {
  /** @type {{scoreboard: Scoreboard, goal: Goal}} */
  let latest;
  const follow = loadFollowing(() => readResults(latest.scoreboard, latest.goal, level));
  return (scoreboard, goal) => {
    const hasFocus = document.activeElement?.closest(".support");
    if (!latest || !hasFocus) latest = { scoreboard, goal };
    // The results are read again when one of these values changes.
    return follow([latest.scoreboard.as_of, latest.goal.key, latest.goal.value, latest.goal.expected]);
  };
}

/**
 * Returns the function that draws the card. It draws nothing until the unit has started.
 * @param {Context} context
 * @param {Resource<Scoreboard>} scoreboard
 * @param {boolean} mayReadNeeds False if the reader may see only the unit's goals.
 */
export function supportCard({ session, unit }, scoreboard, mayReadNeeds) {
  const level = unit.kind === "party" ? "district" : "branch";
  const needs = mayReadNeeds ? load(() => get("/membership/support-needs", { query: { unit: unit.code } })) : null;
  const geography = load(() => readGeography(unit));
  const resultsOf = followResults(level);
  const givesSupport = mayReadNeeds && session.scopes.includes("metrics:targets");
  const address = (/** @type {string} */ code) =>
    givesSupport ? addressOf(`/units/${code}`) : addressOf("/", { unit: code });

  /** @type {(shown: Scoreboard, goal: Goal, results: Metrics["BreakdownResponse"], places: Awaited<ReturnType<typeof readGeography>>) => unknown} */
  function view(shown, goal, { year, children }, { map }) {
    const isLastYear = year < shown.year;
    const units = rank({ ...shown, year }, goal, withMembers(children));
    const needy = needs?.value?.items.filter(({ need }) => need > 0).slice(0, MAX_UNITS) ?? [];
    const basis = isLastYear
      ? t("overview.compared_last_year", { year: describeYear(goal, year) })
      : t("overview.compared");
    const compared = html`<a href=${goalAddress({ ...shown, year }, goal.key)}>${nameOf(goal.key)}</a>`;
    const list =
      needs &&
      html`<div class="stack">
        <h2>${t(`overview.support.${level}`)}</h2>${part(needs, () => supportList(needy, address))}
        ${givesSupport ? html`<a href=${addressOf("/units")}>${t("overview.support")}</a>` : nothing}
      </div>`;
    return html`<div class="support">
      ${list}
      <div class="where">
        <p class="soft">${basis} ${compared}</p>
        ${map ? progressMap(goal, map, units, needy) : rankedChart(goal, units)}
      </div>
      ${map ? html`${legend(map, units)}<details><summary>${t("overview.as_list")}</summary>${rankedChart(goal, units)}</details>` : nothing}
    </div>`;
  }
  return () => {
    const shown = scoreboard.value;
    const goal = shown && leadingGoal(shown);
    if (!shown || !goal || goal.status === "not_started") return null;
    const results = resultsOf(shown, goal);
    if (results.value?.children.every(({ members }) => !members)) return null;
    const content = part(results, (found) => part(geography, (places) => view(shown, goal, found, places)));
    return card({}, content);
  };
}
