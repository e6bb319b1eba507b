/** The card of a district or the party: the five units that most need support, and a map of the progress on a goal. */

/** @import { Resource } from "../../ui/resource.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
/** @import { Context } from "../../types.js" */
import { get } from "../../api/client.js";
import { goalName, goalUrl, withMembers } from "../../features/goals/goal_card.js";
import { loadFollowing } from "../../features/goals/live_scoreboard.js";
import { describeYear, isEarlyInYear } from "../../features/goals/months.js";
import { reasonsOf } from "../../features/needs.js";
import { programme } from "../../texts/programme.js";
import { html, nothing } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { buildUrl } from "../../ui/url.js";
import { fetchAreas, rank, renderLegend, renderProgressMap, renderRankedChart } from "./progress.js";
import { t } from "./texts/index.js";

const MAX_UNITS = 5;

/**
 * Returns the goal that the units are compared on: the first main goal with a target.
 * @param {Scoreboard} scoreboard
 */
function leadingGoal({ goals }) {
  const counted = goals.filter(({ main, kind }) => main && kind !== "panel");
  return counted.find(({ target }) => target) ?? counted[0];
}

/** @type {(needy: Membership["NeedResponse"][], url: (unit: string) => string) => unknown} */
function renderSupportList(needy, url) {
  if (!needy.length) return html`<p>${t("units.all_well")}</p>`;
  const entries = needy.map(
    (need, index) => html`<li><span class="pin" aria-hidden="true">${index + 1}</span>
      <div><b><a href=${url(need.unit)}>${need.name}</a></b><p class="soft">${reasonsOf(need).join(" · ")}</p></div></li>`,
  );
  return html`<ol class="needy">${entries}</ol>`;
}

/**
 * Returns `{ map }`, in which `map` is null if the programme has no map of this unit.
 * @param {Context["unit"]} unit
 */
async function fetchGeography(unit) {
  const map = programme.has_map ? await fetchAreas(unit) : null;
  return { map: map?.areas.size ? map : null };
}

/**
 * Returns the results of the units below. Early in the year these are last year's, provided that some unit had both a
 * target and a result then.
 * @type {(scoreboard: Scoreboard, goal: Goal, level: "district" | "branch") => Promise<Metrics["BreakdownResponse"]>}
 */
async function fetchResults({ unit, year, as_of }, { key }, level) {
  const fetchResultsOfYear = (/** @type {number} */ year) =>
    get("/metrics/goals/{key}/breakdown", { path: { key }, query: { unit, level, year } });
  const mayShowLast = isEarlyInYear(as_of) && programme.goals[key]?.first_year !== year;
  const [last, current] = await Promise.all([
    mayShowLast ? fetchResultsOfYear(year - 1) : null,
    fetchResultsOfYear(year),
  ]);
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
  const follow = loadFollowing(() => fetchResults(latest.scoreboard, latest.goal, level));
  return (scoreboard, goal) => {
    const hasFocus = document.activeElement?.closest(".support");
    if (!latest || !hasFocus) latest = { scoreboard, goal };
    // The results are read again when one of these values changes.
    return follow([latest.scoreboard.as_of, latest.goal.key, latest.goal.value, latest.goal.expected]);
  };
}

/**
 * Returns the function that renders the card. It renders nothing until the unit has started.
 * @param {Context} context
 * @param {Resource<Scoreboard>} scoreboard
 * @param {boolean} mayReadNeeds False if the user may see only the unit's goals.
 */
export function createSupportCard({ session, unit }, scoreboard, mayReadNeeds) {
  const level = unit.kind === "party" ? "district" : "branch";
  const needs = mayReadNeeds
    ? createResource(() => get("/membership/support-needs", { query: { unit: unit.code } }))
    : null;
  const geography = createResource(() => fetchGeography(unit));
  const resultsOf = followResults(level);
  const givesSupport = mayReadNeeds && session.scopes.includes("metrics:targets");
  const url = (/** @type {string} */ code) =>
    givesSupport ? buildUrl(`/units/${code}`) : buildUrl("/", { unit: code });

  /** @type {(shown: Scoreboard, goal: Goal, results: Metrics["BreakdownResponse"], places: Awaited<ReturnType<typeof fetchGeography>>) => unknown} */
  function view(shown, goal, { year, children }, { map }) {
    const isLastYear = year < shown.year;
    const units = rank({ ...shown, year }, goal, withMembers(children));
    const needy = needs?.value?.items.filter(({ need }) => need > 0).slice(0, MAX_UNITS) ?? [];
    const basis = isLastYear
      ? t("overview.compared_last_year", { year: describeYear(goal, year) })
      : t("overview.compared");
    const compared = html`<a href=${goalUrl({ ...shown, year }, goal.key)}>${goalName(goal.key)}</a>`;
    const list =
      needs &&
      html`<div class="stack">
        <h2>${t(`overview.support.${level}`)}</h2>${renderResource(needs, () => renderSupportList(needy, url))}
        ${givesSupport ? html`<a href=${buildUrl("/units")}>${t("overview.support")}</a>` : nothing}
      </div>`;
    return html`<div class="support">
      ${list}
      <div class="where">
        <p class="soft">${basis} ${compared}</p>
        ${map ? renderProgressMap(goal, map, units, needy) : renderRankedChart(goal, units)}
      </div>
      ${map ? html`${renderLegend(map, units)}<details><summary>${t("overview.as_list")}</summary>${renderRankedChart(goal, units)}</details>` : nothing}
    </div>`;
  }
  return () => {
    const shown = scoreboard.value;
    const goal = shown && leadingGoal(shown);
    if (!shown || !goal || goal.status === "not_started") return null;
    const results = resultsOf(shown, goal);
    if (results.value?.children.every(({ members }) => !members)) return null;
    const content = renderResource(results, (found) =>
      renderResource(geography, (places) => view(shown, goal, found, places)),
    );
    return card({}, content);
  };
}
