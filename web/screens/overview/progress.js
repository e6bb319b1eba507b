/** How the units one level down are doing on a goal: as a map, and as a ranked chart. */

import {
  figureText,
  goalName,
  goalState,
  isBehind,
  isJudgedByOwnTarget,
  STATES,
  withoutLapsed,
} from "../../features/goals/goal_card.js";
import { boundsOfShapes, fetchMap } from "../../features/goals/map_shapes.js";
import { html, nothing, repeat, svg } from "../../ui/html.js";
import { bar } from "../../ui/layout.js";
/** @import { Content } from "../../types.js" */
/** @import { Scoreboard, Goal } from "../../features/goals/goal_card.js" */
import { buildUrl } from "../../ui/url.js";
import { t } from "./texts/index.js";

/** A unit with less than this share of today's expected value is far behind. */
const FAR_BEHIND_SHARE = 0.75;
// The usual size of the map and of a pin's radius on the screen, in pixels.
const MAP_WIDTH = 230;
const MAP_HEIGHT = 520;
const PIN_RADIUS = 12;

/** @typedef {(typeof STATES)[number] | "far_behind" | "far_missed"} State */
/** @typedef {Metrics["ChildResponse"] & {share: number, state: State}} Ranked */

/**
 * The legend's order: the goals' states, with each "far" state after its milder one.
 * @type {State[]}
 */
const ALL_STATES = [...STATES];
ALL_STATES.splice(STATES.indexOf("missed") + 1, 0, "far_missed");
ALL_STATES.splice(STATES.indexOf("behind") + 1, 0, "far_behind");

/**
 * Returns the units with their states, the best first. `share` is the length of a unit's bar: its value as a share of
 * its target, or of the highest value if no unit has been given a target.
 * @param {Pick<Scoreboard, "year" | "as_of">} period
 * @param {Goal} goal
 * @param {Metrics["ChildResponse"][]} results
 */
export function rank({ year, as_of }, { kind }, results) {
  const endOfLastYear = Date.UTC(year - 1, 11, 31);
  const endOfYear = Date.UTC(year, 11, 31);
  const elapsed = Math.min(1, (Date.parse(as_of) - endOfLastYear) / (endOfYear - endOfLastYear));
  const most = Math.max(1, ...results.map(({ value }) => value ?? 0));
  const hasTargets = results.some((result) => result.target && !isJudgedByOwnTarget(result));
  /** @type {Ranked[]} */
  const ranked = results.map((result) => {
    const scale = hasTargets ? result.target : most;
    const value = withoutLapsed({ ...result, kind });
    const share = scale ? value / scale : 0;
    const expected = (result.target ?? 0) * elapsed;
    const isFar = kind === "flow" && isBehind(result) && value < FAR_BEHIND_SHARE * expected;
    const farState = result.status === "missed" ? "far_missed" : "far_behind";
    return { ...result, share, state: isFar ? farState : goalState(result) };
  });
  return ranked.sort((a, b) => (kind === "ceiling" ? a.share - b.share : b.share - a.share));
}

/** @type {(goal: Goal, unit: Ranked) => string} */
const resultText = (goal, unit) => figureText({ ...unit, kind: goal.kind });

/**
 * A unit's name, result, state and bar.
 * @type {(goal: Goal, unit: Ranked) => Content}
 */
const renderUnitProgress = (goal, unit) => html`
  <div class="unit-progress">
    <b><a href=${buildUrl("/", { unit: unit.unit })}>${unit.name}</a></b>
    <span class="nowrap">${resultText(goal, unit)}</span> <span class="soft">${t(`goals.state.${unit.state}`)}</span>
    ${bar(unit.share, { isBehind: isBehind(unit) })}
  </div>`;

/** @type {(goal: Goal, units: Ranked[]) => Content} */
export const renderRankedChart = (goal, units) => html`
  <ol class="ranking" aria-label=${goalName(goal.key)}>
    ${repeat(
      units,
      ({ unit }) => unit,
      (rankedUnit) => html`<li>${renderUnitProgress(goal, rankedUnit)}</li>`,
    )}
  </ol>`;

/**
 * Returns the map's `areas`: an SVG path by unit code, for each district of the party or each branch of a district.
 * @param {import("../../types.js").Unit} unit
 */
export async function fetchAreas(unit) {
  const { shapes, viewBox } = await fetchMap([unit.code]);
  /** @type {Map<string, string>} */
  const areas = new Map();
  for (const { code, path, district } of shapes) {
    const isParty = unit.kind === "party";
    if (!isParty && district !== unit.code) continue;
    const owner = isParty ? district : code;
    if (owner) areas.set(owner, (areas.get(owner) ?? "") + path);
  }
  const [, , width = 0, height = 0] = viewBox.split(" ").map(Number);
  return { areas, viewBox, radius: PIN_RADIUS * Math.max(width / MAP_WIDTH, height / MAP_HEIGHT) };
}

/** @type {(path: string, number: number, radius: number) => Content} */
function renderPin(path, number, radius) {
  const { left, top, width, height } = boundsOfShapes([path]);
  return svg`<g class="map-pin" transform="translate(${left + width / 2} ${top + height / 2}) scale(${radius / PIN_RADIUS})">
    <circle r=${PIN_RADIUS} /><text y="5">${number}</text></g>`;
}

/**
 * @param {Goal} goal
 * @param {Awaited<ReturnType<typeof fetchAreas>>} map
 * @param {Ranked[]} units
 * @param {{unit: string}[]} pinned The units that get a numbered pin.
 */
export function renderProgressMap(goal, { areas, viewBox, radius }, units, pinned) {
  const shapes = [...areas].map(([code, path]) => {
    const result = units.find(({ unit }) => unit === code);
    const about = result && `${result.name}: ${resultText(goal, result)}. ${t(`goals.state.${result.state}`)}`;
    // The outline is rendered first, so that the area's own colour hides the borders between its branches.
    return svg`<path class="outline" d=${path} /><path d=${path} data-unit=${code} data-state=${result?.state ?? nothing}
      @click=${() => result && location.assign(buildUrl("/", { unit: code }))}><title>${about}</title></path>`;
  });
  const pins = pinned.map(({ unit }, index) => {
    const path = areas.get(unit);
    return path ? renderPin(path, index + 1, radius) : nothing;
  });
  return html`<svg class="map" viewBox=${viewBox} role="img"
    aria-label=${t("overview.map", { name: goalName(goal.key) })}>${shapes}${pins}</svg>`;
}

/** @type {(map: Awaited<ReturnType<typeof fetchAreas>>, units: Ranked[]) => Content} */
export function renderLegend({ areas }, units) {
  const blank = [...areas.keys()].filter((code) => !units.some(({ unit }) => unit === code)).length;
  const entries = ALL_STATES.map((state) => {
    const count = units.filter((rankedUnit) => rankedUnit.state === state).length;
    return count ? html`<li data-state=${state}>${t(`goals.state.${state}`)} <b>${count}</b></li>` : nothing;
  });
  return html`<ul class="map-legend">${entries}
    ${blank ? html`<li class="blank">${t("units.no_members")} <b>${blank}</b></li>` : nothing}</ul>`;
}
