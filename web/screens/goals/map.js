/**
 * The card "Map" on a goal's page, which colours the country by how the goal is going.
 *
 * The party consists of districts, and a district of branches. The map has one shape for the area of each branch, with
 * the branch's code. It zooms in on the unit on screen, and a shape beyond that unit `isOutside`.
 *
 * A shape is coloured by the state of its branch's result, such as "met" or "behind". There are two exceptions:
 *
 * - A goal of the kind "panel" is measured by a member survey, which has no results for branches. Each shape then has
 *   the result of its district.
 * - If an area has no branch, or one with neither members nor a value, its shape has no result. It borrows the result
 *   of its district, and is drawn pale.
 */

/** @import { Goal } from "../../features/goals/goal_card.js" */
/** @import { GoalPage } from "./detail.js" */
import { get } from "../../api/client.js";
import { hasErrorCode } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";
import { figureText, goalState, STATES, withoutEmptyUnits } from "../../features/goals/goal_card.js";
import { fetchMap } from "../../features/goals/map_shapes.js";
import { programme } from "../../texts/programme.js";
import { html, nothing, svg } from "../../ui/html.js";
import { card } from "../../ui/layout.js";
import { createResource, renderResource } from "../../ui/resource.js";
import { currentUrlWith } from "../../ui/url.js";
import { t } from "./texts/index.js";

/**
 * The result of one branch or district.
 * @typedef {Omit<Metrics["ChildResponse"], "parent" | "members"> & {members?: number}} Result
 */
/** @typedef {Awaited<ReturnType<typeof fetchMap>>} CountryMap */
/**
 * @typedef {object} Area
 * @property {CountryMap["shapes"][number]} shape
 * @property {Result | undefined} result The result that colours the shape.
 * @property {boolean} isBorrowed Whether the shape has no result, and shows its district's instead.
 */

/**
 * Returns the results of the units directly below a unit, or with `level`, of all units of that level below it.
 * @param {GoalPage} page Its `scoreboard` says which unit and year are on screen.
 * @param {{unit?: string, level?: "district" | "branch"}} selection The default `unit` is the one on screen.
 * @returns {Promise<Result[]>}
 */
async function fetchResultsBelow({ scoreboard, goal }, selection) {
  const query = { unit: scoreboard.unit, year: scoreboard.year, ...selection };
  const breakdown = await get("/metrics/goals/{key}/breakdown", { path: { key: goal.key }, query });
  return breakdown.children;
}

/**
 * Returns the results that colour the shapes, for the whole party if the user may read them. That is so for every goal
 * except the one about members who leave, which a district's officers may read only within their district.
 * @param {GoalPage} page
 */
async function fetchShapeResults(page) {
  const level = page.goal.kind === "panel" ? "district" : "branch";
  try {
    return await fetchResultsBelow(page, { unit: PARTY, level });
  } catch (error) {
    if (!hasErrorCode(error, "forbidden")) throw error;
    return fetchResultsBelow(page, { level });
  }
}

/**
 * Returns the districts' results, for shapes to borrow.
 * @param {GoalPage} page
 * @returns {Promise<Result[]>}
 */
async function fetchDistrictResults(page) {
  try {
    return await fetchResultsBelow(page, { unit: PARTY });
  } catch (error) {
    if (!hasErrorCode(error, "forbidden")) throw error;
    // The user may not read other districts. But `goal` holds the result of the unit on screen, which may be a district.
    const { scoreboard, goal } = page;
    const isDistrict = scoreboard.above.length === 1; // Only the party is above a district.
    return isDistrict ? [{ ...goal, unit: scoreboard.unit, name: scoreboard.name }] : [];
  }
}

/**
 * Finds the result that colours each shape.
 * @param {CountryMap["shapes"]} shapes
 * @param {Result[]} shapeResults
 * @param {Result[]} districtResults
 * @returns {Area[]}
 */
function buildAreas(shapes, shapeResults, districtResults) {
  const resultByUnit = new Map(withoutEmptyUnits(shapeResults).map((result) => [result.unit, result]));
  const resultToBorrow = new Map(districtResults.map((result) => [result.unit, result]));
  return shapes.map((shape) => {
    const district = shape.district ?? "";
    // `resultByUnit` has districts for a panel goal, and branches for any other.
    const result = resultByUnit.get(shape.code) ?? resultByUnit.get(district);
    if (result) return { shape, result, isBorrowed: false };
    const borrowed = resultToBorrow.get(district);
    return { shape, result: borrowed, isBorrowed: Boolean(borrowed) };
  });
}

/** @param {Area} area */
const isPale = ({ shape, isBorrowed }) => isBorrowed && !shape.isOutside;

/** @param {Area} area */
function classOf(area) {
  if (area.shape.isOutside) return "outside";
  return isPale(area) ? "pale" : nothing;
}

/**
 * Returns a text such as "Lund: 23 of 28. On pace".
 * @param {Goal} goal
 * @param {Result} result
 */
function describeResult({ kind }, result) {
  const stateText = t(`goals.state.${goalState(result)}`);
  return `${result.name}: ${figureText({ ...result, kind })}. ${stateText}`;
}

/**
 * @param {Goal} goal
 * @param {Area} area
 */
function renderArea(goal, area) {
  const { shape, result } = area;
  // A pale shape's tooltip first says that its branch has not started. A shape has no name if there is no branch.
  const branchText = isPale(area) && shape.name ? `${shape.name}: ${t("goals.state.not_started")}. ` : "";
  const resultText = result && describeResult(goal, result);
  const openUnit = () => location.assign(currentUrlWith({ unit: result?.unit ?? shape.code }));
  return svg`<path d=${shape.path} class=${classOf(area)} data-unit=${shape.code}
      data-state=${result ? goalState(result) : nothing}
      @click=${openUnit}><title>${branchText}${resultText}</title></path>`;
}

/**
 * Counts the results within the unit on screen by state. A district that colours several shapes counts once.
 * @param {Area[]} areas
 */
function renderLegend(areas) {
  /** @type {Set<Result>} */
  const results = new Set();
  for (const { shape, result, isBorrowed } of areas) {
    if (result && !isBorrowed && !shape.isOutside) results.add(result);
  }
  const entries = STATES.map((state) => {
    const count = [...results].filter((result) => goalState(result) === state).length;
    return count ? html`<li data-state=${state}>${t(`goals.state.${state}`)}: ${count}</li>` : nothing;
  });
  return html`<ul class="map-legend">${entries}</ul>`;
}

/**
 * @param {Goal} goal
 * @param {CountryMap} map
 * @param {[Result[], Result[]]} results
 */
function renderMap(goal, { shapes, viewBox }, [shapeResults, districtResults]) {
  const areas = buildAreas(shapes, shapeResults, districtResults);
  const paths = areas.map((area) => renderArea(goal, area));
  const paleNote = areas.some(isPale) ? t("goals.map_pale") : nothing;
  return html`<svg class="map" viewBox=${viewBox} role="img" aria-label=${t("goals.map_about")}>${paths}</svg>
    ${renderLegend(areas)}<small class="soft">${t("goals.map_help")} ${paleNote}</small>`;
}

/**
 * Starts to load the shapes and the results, and returns the function that renders the card.
 * @param {GoalPage} page
 */
export function createGoalMap(page) {
  // The programme is the party's configuration, and need not include a map.
  if (!programme.has_map) return () => nothing;
  const { scoreboard, goal } = page;
  const codesFromPartyToUnit = [...scoreboard.above, scoreboard].map(({ unit }) => unit);
  const mapResource = createResource(() => fetchMap(codesFromPartyToUnit));
  // A live resource is refetched when the goal's result changes.
  const resultsResource = page.createLiveResource(() =>
    Promise.all([fetchShapeResults(page), fetchDistrictResults(page)]),
  );
  /** @param {CountryMap} map */
  const renderWithResults = (map) => renderResource(resultsResource, (results) => renderMap(goal, map, results));
  return () => card({ title: t("goals.map") }, renderResource(mapResource, renderWithResults));
}
