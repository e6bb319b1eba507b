/**
 * The card on which officers of the party see its districts, and officers of a district see its branches. It has:
 *
 * - A list of the five units that most need support. The server gives each unit a score, `need`, with a point for each
 *   reason, such as a vacant role or a loss of members.
 * - The units' progress on one goal, as a map or, without a map, as a ranked chart.
 *
 * The `scoreboard` has the goals of the party or district itself, and the overview polls it every few seconds. The
 * `breakdown` has one goal's result for each unit below, and is fetched again only when the scoreboard has changed.
 */

/** @import { Resource } from "../../ui/resource.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
/** @import { Context } from "../../types.js" */
/** @import { UnitMap } from "./progress.js" */
import { get } from "../../api/client.js";
import { goalName, goalUrl, withoutEmptyUnits } from "../../features/goals/goal_card.js";
import { createDependentLoader } from "../../features/goals/live_scoreboard.js";
import { describeYear, isEarlyInYear } from "../../features/goals/months.js";
import { reasonsOf } from "../../features/needs.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { fetchUnitMap, rankResults, renderLegend, renderProgressMap, renderRankedChart } from "./progress.js";
import { t } from "./texts/index.js";

/** @typedef {Membership["NeedResponse"]} UnitSummary */
/** @typedef {Metrics["BreakdownResponse"]} Breakdown */
/** @typedef {"district" | "branch"} Level */

const MAX_LISTED_UNITS = 5;

/**
 * Returns the goal on which the units are compared: the first main goal that has a target, or else the first main goal.
 * @param {Scoreboard} scoreboard
 */
function goalToCompare({ goals }) {
  // A "panel" goal is not counted in the units, but estimated from a survey of a sample of members.
  const countedGoals = goals.filter(({ main, kind }) => main && kind !== "panel");
  return countedGoals.find(({ target }) => target) ?? countedGoals[0];
}

/**
 * Each unit has a number, which is also its pin on the map.
 * @param {UnitSummary[]} unitsInNeed
 * @param {(code: string) => string} urlOf
 */
function renderUnitsInNeed(unitsInNeed, urlOf) {
  if (!unitsInNeed.length) return html`<p>${t("units.all_well")}</p>`;
  const entries = unitsInNeed.map(
    (summary, index) => html`<li><span class="pin" aria-hidden="true">${index + 1}</span>
      <div><b><a href=${urlOf(summary.unit)}>${summary.name}</a></b><p class="soft">${reasonsOf(summary).join(" · ")}</p></div></li>`,
  );
  return html`<ol class="needy">${entries}</ol>`;
}

/**
 * `map` is null if the organisation's configuration (`programme`) has no map of the unit. It is wrapped in an object,
 * so that "there is no map" is a loaded value like any other.
 * @param {Context["unit"]} unit
 * @returns {Promise<{map: UnitMap | null}>}
 */
async function fetchGeography(unit) {
  if (!programme.has_map) return { map: null };
  const map = await fetchUnitMap(unit);
  return { map: map.areas.size ? map : null };
}

/**
 * Returns the results of the units below. Early in the year there is little to compare, so this returns last year's,
 * provided that some unit had both a target and a result then.
 * @param {Scoreboard} scoreboard Its `as_of` is the day up to which its results reach.
 * @param {Goal} goal
 * @param {Level} level
 * @returns {Promise<Breakdown>}
 */
async function fetchBreakdown({ unit, year, as_of }, { key }, level) {
  /** @param {number} wantedYear */
  const fetchYear = (wantedYear) =>
    get("/metrics/goals/{key}/breakdown", { path: { key }, query: { unit, level, year: wantedYear } });
  const isGoalNew = programme.goals[key]?.first_year === year;
  const mayShowLastYear = isEarlyInYear(as_of) && !isGoalNew;
  const [previous, current] = await Promise.all([mayShowLastYear ? fetchYear(year - 1) : null, fetchYear(year)]);
  if (previous?.children.some(({ target, value }) => target && value)) return previous;
  return current;
}

/**
 * Returns a function to call at each render, with the latest scoreboard and goal. It returns the breakdown's resource,
 * and refetches it if the goal's figures have changed since the last call.
 * @param {Level} level
 * @returns {(scoreboard: Scoreboard, goal: Goal) => Resource<Breakdown>}
 */
function createBreakdownLoader(level) {
  /** @type {{scoreboard: Scoreboard, goal: Goal}} */
  let inputs;
  // `loadIfChanged` takes a list of dependencies, and fetches at its first call and whenever one of them differs.
  const loadIfChanged = createDependentLoader(() => fetchBreakdown(inputs.scoreboard, inputs.goal, level));
  return (scoreboard, goal) => {
    // While the focus is in the card, the old inputs are kept, because a new ranking would put another link under it.
    const hasFocus = document.activeElement?.closest(".support");
    if (!inputs || !hasFocus) inputs = { scoreboard, goal };
    return loadIfChanged([inputs.scoreboard.as_of, inputs.goal.key, inputs.goal.value, inputs.goal.expected]);
  };
}

/**
 * Says which goal and year the map or chart shows.
 * @param {Scoreboard} scoreboard
 * @param {Goal} goal
 * @param {number} year
 */
function renderCaption(scoreboard, goal, year) {
  const isLastYear = year < scoreboard.year;
  const lead = isLastYear
    ? t("overview.compared_last_year", { year: describeYear(goal, year) })
    : t("overview.compared");
  const goalLink = html`<a href=${goalUrl({ ...scoreboard, year }, goal.key)}>${goalName(goal.key)}</a>`;
  return html`<p class="soft">${lead} ${goalLink}</p>`;
}

/**
 * Starts to load the card's data, and returns the function that renders it.
 * @param {Context} context
 * @param {Resource<Scoreboard>} scoreboardResource
 * @param {boolean} mayReadNeeds False if the user may see only the goals, and so gets no list.
 */
export function createSupportCard({ session, unit }, scoreboardResource, mayReadNeeds) {
  const level = unit.kind === "party" ? "district" : "branch";
  // The server lists the units with the greatest need first.
  const summaries = mayReadNeeds
    ? createResource(() => get("/membership/support-needs", { query: { unit: unit.code } }))
    : null;
  const geography = createResource(() => fetchGeography(unit));
  const loadBreakdown = createBreakdownLoader(level);
  // The screens under `/units`, on which support is agreed, are for officers who may set targets. Other users get links
  // to each unit's ordinary overview.
  const mayOpenUnitScreens = mayReadNeeds && session.scopes.includes("metrics:targets");
  /** @param {string} code */
  const urlOf = (code) => (mayOpenUnitScreens ? buildUrl(`/units/${code}`) : buildUrl("/", { unit: code }));

  /** @param {UnitSummary[]} unitsInNeed */
  function renderListSection(unitsInNeed) {
    if (!summaries) return null;
    return html`<div class="stack">
      <h2>${t(`overview.support.${level}`)}</h2>${renderResource(summaries, () => renderUnitsInNeed(unitsInNeed, urlOf))}
      ${mayOpenUnitScreens ? html`<a href=${buildUrl("/units")}>${t("overview.support")}</a>` : nothing}
    </div>`;
  }

  /**
   * @param {Scoreboard} scoreboard
   * @param {Goal} goal
   * @param {Breakdown} breakdown
   * @param {UnitMap | null} map
   */
  function renderContent(scoreboard, goal, { year, children }, map) {
    const results = rankResults({ ...scoreboard, year }, goal, withoutEmptyUnits(children));
    const allSummaries = summaries?.value?.items ?? [];
    const unitsInNeed = allSummaries.filter(({ need: score }) => score > 0).slice(0, MAX_LISTED_UNITS);
    const chart = renderRankedChart(goal, results);
    // With a map, the chart is folded away below it.
    const belowMap = map
      ? html`${renderLegend(map, results)}<details><summary>${t("overview.as_list")}</summary>${chart}</details>`
      : nothing;
    return html`<div class="support">
      ${renderListSection(unitsInNeed)}
      <div class="where">
        ${renderCaption(scoreboard, goal, year)}
        ${map ? renderProgressMap(goal, map, results, unitsInNeed) : chart}
      </div>
      ${belowMap}
    </div>`;
  }

  return () => {
    const scoreboard = scoreboardResource.value;
    const goal = scoreboard && goalToCompare(scoreboard);
    if (!scoreboard || !goal || goal.status === "not_started") return null;
    const breakdown = loadBreakdown(scoreboard, goal);
    // Until some unit below has members, there is nothing to compare and nobody to support.
    if (breakdown.value?.children.every(({ members }) => !members)) return null;
    const content = renderResource(breakdown, (loadedBreakdown) =>
      renderResource(geography, ({ map }) => renderContent(scoreboard, goal, loadedBreakdown, map)),
    );
    return card({}, content);
  };
}
