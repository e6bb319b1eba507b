/** Renders borders without a map behind them, so that they show offline. North is up. */

import { html } from "../lib/lit-html/lit-html.js";

const METRES_PER_DEGREE = 111_320;

/** @typedef {Campaign["GeoPolygon"][]} Borders */

/**
 * Returns west, south, east and north.
 * @param {Borders} borders
 */
export function boundsOfBorders(borders) {
  const points = borders.flatMap(({ coordinates }) => coordinates[0]);
  const extreme = (/** @type {Math["min"]} */ pick) =>
    points.reduce(([x, y], point) => [pick(x, point[0]), pick(y, point[1])]);
  return [...extreme(Math.min), ...extreme(Math.max)];
}

/**
 * Returns the size of the borders in metres, and a function that renders some of them.
 * @param {Borders} all
 */
export function project(all) {
  const [west, south, east, north] = boundsOfBorders(all);
  const narrowing = Math.cos((north * Math.PI) / 180);
  /** @param {number[]} point */
  const metres = ([x, y]) =>
    [(x - west) * narrowing, north - y].map((degrees) => Math.round(degrees * METRES_PER_DEGREE));
  /** @param {Borders} borders */
  const pathOf = (borders) =>
    borders.flatMap(({ coordinates }) => coordinates.map((ring) => `M${ring.map(metres).join(" ")}Z`)).join("");
  const [width, height] = metres([east, south]);
  return { width, height, pathOf };
}

/**
 * @param {Borders} borders
 * @param {string} label
 */
export function renderOutline(borders, label) {
  const { width, height, pathOf } = project(borders);
  const size = [width, height].map((metres) => metres.toLocaleString(document.documentElement.lang)).join(" × ");
  return html`<svg role="img" aria-label=${label} viewBox="0 0 ${width} ${height}" width="100%" height="160" overflow="visible">
      <path d=${pathOf(borders)} fill="currentColor" fill-opacity="0.12" fill-rule="evenodd" stroke="currentColor"
        stroke-width="2" stroke-linejoin="round" vector-effect="non-scaling-stroke"></path>
    </svg><p class="soft">↑ N · ${size} m</p>`;
}
