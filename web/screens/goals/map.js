/** The programme's map, with each branch in the colour of its status for one goal. */

/** @import { Subject } from "./detail.js" */
import { get } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
import { figureText, goalState, STATES, withMembers } from "../../features/goals/goal_card.js";
import { fetchMap } from "../../features/goals/map_shapes.js";
import { programme } from "../../texts/programme.js";
import { html, nothing, svg } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** @typedef {Omit<Metrics["ChildResponse"], "parent" | "members"> & {members?: number}} Result */

/**
 * Reads the results of all branches, or of all districts for the member panel, which has no figures for branches.
 * Some users may see departures only in their own district, so a refusal narrows the request to the unit on screen.
 * @param {Subject} subject
 * @returns {Promise<Result[]>}
 */
async function fetchResults({ scoreboard, goal, request: { path, query } }) {
  const level = goal.kind === "panel" ? "district" : "branch";
  const fetchMapOfUnit = async (/** @type {string} */ unit) =>
    (await get("/metrics/goals/{key}/breakdown", { path, query: { ...query, unit, level } })).children;
  try {
    return await fetchMapOfUnit(PARTY);
  } catch (error) {
    if (!hasErrorCode(error, "forbidden")) throw error;
    return fetchMapOfUnit(scoreboard.unit);
  }
}

/**
 * The districts' results, for municipalities without members.
 * @param {Subject} subject
 */
async function fetchDistricts({ scoreboard, goal, request: { path, query } }) {
  try {
    return (await get("/metrics/goals/{key}/breakdown", { path, query: { ...query, unit: PARTY } })).children;
  } catch (error) {
    if (!hasErrorCode(error, "forbidden")) throw error;
    const isDistrict = scoreboard.above.length === 1;
    return isDistrict ? [{ ...goal, unit: scoreboard.unit, name: scoreboard.name }] : [];
  }
}

/** @param {Set<Result>} results */
function renderLegend(results) {
  const entries = STATES.map((state) => {
    const count = [...results].filter((result) => goalState(result) === state).length;
    return count ? html`<li data-state=${state}>${t(`goals.state.${state}`)}: ${count}</li>` : nothing;
  });
  return html`<ul class="map-legend">${entries}</ul>`;
}

/**
 * A shape without a result of its own is pale, and shows its district's result. The legend counts only the results
 * inside the unit on screen.
 * @param {Subject["goal"]} goal
 * @param {Awaited<ReturnType<typeof fetchMap>>} map
 * @param {[Result[], Result[]]} results Those to show, and those of the districts.
 */
function renderMap(goal, { shapes, viewBox }, [results, districts]) {
  const byUnit = new Map(withMembers(results).map((result) => [result.unit, result]));
  const byDistrict = new Map(districts.map((result) => [result.unit, result]));
  let hasPale = false;
  /** @type {Set<Result>} */
  const inside = new Set();
  const paths = shapes.map(({ code, path, district, name, isOutside }) => {
    const own = byUnit.get(code) ?? byUnit.get(district ?? "");
    const result = own ?? byDistrict.get(district ?? "");
    if (own && !isOutside) inside.add(own);
    const isPale = !own && result && !isOutside;
    if (isPale) hasPale = true;
    const about =
      result &&
      `${result.name}: ${figureText({ ...result, kind: goal.kind })}. ${t(`goals.state.${goalState(result)}`)}`;
    const notStarted = isPale && name ? `${name}: ${t("goals.state.not_started")}. ` : "";
    const insideClass = isPale ? "pale" : nothing;
    return svg`<path d=${path} class=${isOutside ? "outside" : insideClass} data-unit=${code}
      data-state=${result ? goalState(result) : nothing}
      @click=${() => location.assign(currentUrlWith({ unit: result?.unit ?? code }))}><title>${notStarted}${about}</title></path>`;
  });
  return html`<svg class="map" viewBox=${viewBox} role="img" aria-label=${t("goals.map_about")}>${paths}</svg>
    ${renderLegend(inside)}<small class="soft">${t("goals.map_help")} ${hasPale ? t("goals.map_pale") : nothing}</small>`;
}

/** @param {Subject} subject */
export function createGoalMap(subject) {
  if (!programme.has_map) return () => nothing;
  const map = createResource(() => fetchMap([...subject.scoreboard.above, subject.scoreboard].map(({ unit }) => unit)));
  const results = subject.load(() => Promise.all([fetchResults(subject), fetchDistricts(subject)]));
  return () =>
    card(
      { title: t("goals.map") },
      renderResource(map, (shapes) => renderResource(results, (values) => renderMap(subject.goal, shapes, values))),
    );
}
