/**
 * Shows how the party's districts, or a district's branches, are doing on one goal: as a map, and as a ranked bar chart.
 *
 * Each unit's result has its code in `unit`, its `value` so far, its `target` for the year if it has one, and the server's
 * verdict in `status`. A unit that is short of its target is "behind" during the year, and has "missed" once it is over.
 *
 * A result's `state` is what is shown. It is normally the status, but this module adds "far_behind" and "far_missed".
 *
 * Two kinds of goal are treated specially:
 *
 * - A "flow" adds up from zero during the year, such as members recruited. So half the target is expected by 1 July,
 *   and only a flow can be far behind.
 * - A "ceiling" has a maximum for its target, such as members who leave. So the lowest value is the best.
 */

import {
  figureText,
  goalName,
  goalState,
  isBehind,
  isJudgedByLocalTarget,
  STATES,
  valueAfterLapses,
} from "../../features/goals/goal_card.js";
import { boundsOfShapes, fetchMap } from "../../features/goals/map_shapes.js";
import { html, nothing, repeat, svg } from "../../ui/html.js";
import { bar } from "../../ui/layout.js";
/** @import { Content, Unit } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** A unit with less than this share of today's expected value is far behind. */
const FAR_BEHIND_SHARE = 0.75;
// The usual size of the map and of a pin's radius on the screen, in pixels.
const MAP_WIDTH = 230;
const MAP_HEIGHT = 520;
const PIN_RADIUS = 12;

/** @typedef {Metrics["ChildResponse"]} Result */
/** @typedef {(typeof STATES)[number] | "far_behind" | "far_missed"} State */
/** @typedef {Result & {barLength: number, state: State}} RankedResult */

/**
 * @typedef {object} UnitMap
 * @property {Map<string, string>} areas Each unit's SVG path, by the unit's code.
 * @property {string} viewBox
 * @property {number} pinRadius In the coordinates of the `viewBox`.
 */

/**
 * The legend's order: the goals' states, with each "far" state after its milder one.
 * @type {State[]}
 */
const ALL_STATES = [...STATES];
ALL_STATES.splice(STATES.indexOf("missed") + 1, 0, "far_missed");
ALL_STATES.splice(STATES.indexOf("behind") + 1, 0, "far_behind");

/**
 * Returns how much of the year had passed on the day `as_of`, from 0 to 1.
 * @param {Pick<Scoreboard, "year" | "as_of">} period
 */
function elapsedShareOf({ year, as_of }) {
  const endOfLastYear = Date.UTC(year - 1, 11, 31);
  const endOfYear = Date.UTC(year, 11, 31);
  return Math.min(1, (Date.parse(as_of) - endOfLastYear) / (endOfYear - endOfLastYear));
}

/**
 * Returns the results with their states and bars, the best first. A `barLength` of 1 is the unit's whole target, or, if
 * the units have not been given targets, the highest value among them.
 * @param {Pick<Scoreboard, "year" | "as_of">} period
 * @param {Goal} goal
 * @param {Result[]} results
 */
export function rankResults(period, { kind }, results) {
  const elapsedShare = elapsedShareOf(period);
  const highestValue = Math.max(1, ...results.map(({ value }) => value ?? 0));
  // A unit is normally given its target from above, but can also set one for itself. That alone does not switch the chart
  // to targets, because all the units without one would then get empty bars.
  const areTargetsGiven = results.some((result) => result.target && !isJudgedByLocalTarget(result));
  /** @type {RankedResult[]} */
  const ranked = results.map((result) => {
    // Like the server's verdict, this number treats members whose fee has long been unpaid as if they had left.
    const value = valueAfterLapses({ ...result, kind });
    const fullBar = areTargetsGiven ? result.target : highestValue;
    const barLength = fullBar ? value / fullBar : 0;
    const expectedByNow = (result.target ?? 0) * elapsedShare;
    const isFarBehind = kind === "flow" && isBehind(result) && value < FAR_BEHIND_SHARE * expectedByNow;
    const farState = result.status === "missed" ? "far_missed" : "far_behind";
    return { ...result, barLength, state: isFarBehind ? farState : goalState(result) };
  });
  if (kind === "ceiling") return ranked.sort((a, b) => a.barLength - b.barLength);
  return ranked.sort((a, b) => b.barLength - a.barLength);
}

/**
 * Returns a text such as "23 of 28".
 * @param {Goal} goal
 * @param {RankedResult} result
 */
const formatResult = (goal, result) => figureText({ ...result, kind: goal.kind });

/**
 * @param {Goal} goal
 * @param {RankedResult} result
 * @returns {Content}
 */
const renderUnitProgress = (goal, result) => html`
  <div class="unit-progress">
    <b><a href=${buildUrl("/", { unit: result.unit })}>${result.name}</a></b>
    <span class="nowrap">${formatResult(goal, result)}</span> <span class="soft">${t(`goals.state.${result.state}`)}</span>
    ${bar(result.barLength, { isBehind: isBehind(result) })}
  </div>`;

/**
 * @param {Goal} goal
 * @param {RankedResult[]} results
 * @returns {Content}
 */
export const renderRankedChart = (goal, results) => html`
  <ol class="ranking" aria-label=${goalName(goal.key)}>
    ${repeat(
      results,
      (result) => result.unit,
      (result) => html`<li>${renderUnitProgress(goal, result)}</li>`,
    )}
  </ol>`;

/**
 * Returns the map of the party's districts, or of a district's branches. The map's file has a shape for each branch, so a
 * district's area is the shapes of its branches, joined.
 * @param {Unit} unit The party or a district.
 * @returns {Promise<UnitMap>}
 */
export async function fetchUnitMap(unit) {
  const { shapes, viewBox } = await fetchMap([unit.code]);
  const isParty = unit.kind === "party";
  /** @type {Map<string, string>} */
  const areas = new Map();
  for (const { code: branch, district, path } of shapes) {
    if (!isParty && district !== unit.code) continue;
    const areaCode = isParty ? district : branch;
    if (!areaCode) continue;
    const earlierPaths = areas.get(areaCode) ?? "";
    areas.set(areaCode, earlierPaths + path);
  }
  const [, , width = 0, height = 0] = viewBox.split(" ").map(Number);
  const coordinatesPerPixel = Math.max(width / MAP_WIDTH, height / MAP_HEIGHT);
  return { areas, viewBox, pinRadius: PIN_RADIUS * coordinatesPerPixel };
}

/**
 * Draws a numbered pin in the middle of an area.
 * @param {string} path The area's SVG path.
 * @param {number} number
 * @param {number} radius
 * @returns {Content}
 */
function renderPin(path, number, radius) {
  const { left, top, width, height } = boundsOfShapes([path]);
  return svg`<g class="map-pin" transform="translate(${left + width / 2} ${top + height / 2}) scale(${radius / PIN_RADIUS})">
    <circle r=${PIN_RADIUS} /><text y="5">${number}</text></g>`;
}

/**
 * Colours each area by its unit's state. A click opens that unit's overview.
 * @param {Goal} goal
 * @param {UnitMap} map
 * @param {RankedResult[]} results
 * @param {{unit: string}[]} pinned The units that get a numbered pin.
 */
export function renderProgressMap(goal, { areas, viewBox, pinRadius }, results, pinned) {
  const shapes = [...areas].map(([code, path]) => {
    const result = results.find(({ unit }) => unit === code);
    const tooltip = result && `${result.name}: ${formatResult(goal, result)}. ${t(`goals.state.${result.state}`)}`;
    // The outline is rendered first, so that the area's own colour hides the borders between its branches.
    return svg`<path class="outline" d=${path} /><path d=${path} data-unit=${code} data-state=${result?.state ?? nothing}
      @click=${() => result && location.assign(buildUrl("/", { unit: code }))}><title>${tooltip}</title></path>`;
  });
  const pins = pinned.map(({ unit }, index) => {
    const path = areas.get(unit);
    return path ? renderPin(path, index + 1, pinRadius) : nothing;
  });
  return html`<svg class="map" viewBox=${viewBox} role="img"
    aria-label=${t("overview.map", { name: goalName(goal.key) })}>${shapes}${pins}</svg>`;
}

/**
 * Says how many units are in each state. A unit without members has no result, and its area is blank.
 * @param {UnitMap} map
 * @param {RankedResult[]} results
 * @returns {Content}
 */
export function renderLegend({ areas }, results) {
  const codesWithResult = new Set(results.map((result) => result.unit));
  const blankCount = [...areas.keys()].filter((code) => !codesWithResult.has(code)).length;
  const entries = ALL_STATES.map((state) => {
    const count = results.filter((result) => result.state === state).length;
    return count ? html`<li data-state=${state}>${t(`goals.state.${state}`)} <b>${count}</b></li>` : nothing;
  });
  return html`<ul class="map-legend">${entries}
    ${blankCount ? html`<li class="blank">${t("units.no_members")} <b>${blankCount}</b></li>` : nothing}</ul>`;
}
