/** The shapes of the programme's map, one for each branch. */

import { get } from "../../api/client.js";
import { send } from "../../api/requests.js";
import { PARTY } from "../../api/session.js";

const MARGIN = 0.08;

/**
 * The corners of a path that `scripts/make-map` wrote.
 * @param {string} path
 */
const cornersOf = (path) =>
  path.split("M").flatMap((ring) => {
    let x = 0;
    let y = 0;
    return [...ring.matchAll(/(-?\d+) ?(-?\d+)/g)].map(([, right, down]) => {
      x += Number(right);
      y += Number(down);
      return { x, y };
    });
  });

/**
 * Returns the smallest rectangle around these shapes.
 * @param {string[]} paths
 */
export function boundsOfShapes(paths) {
  const corners = paths.flatMap(cornersOf);
  const xs = corners.map(({ x }) => x);
  const ys = corners.map(({ y }) => y);
  const left = Math.min(...xs);
  const top = Math.min(...ys);
  return { left, top, width: Math.max(...xs) - left, height: Math.max(...ys) - top };
}

/**
 * The part of the map around these shapes. A single one is shown with its neighbours.
 * @param {string[]} paths
 */
function viewBoxOf(paths) {
  const { left, top, width, height } = boundsOfShapes(paths);
  const margin = Math.max(width, height) * (paths.length === 1 ? 1 : MARGIN);
  return [left - margin, top - margin, width + 2 * margin, height + 2 * margin].join(" ");
}

/** @typedef {{width: number, height: number, paths: Record<string, string>, districts: Record<string, string>}} Country */

/** Returns all branches of the party, each with its district and its number of members. */
const fetchBranches = async () =>
  (await get("/metrics/member-counts", { query: { unit: PARTY, level: "branch" } })).children;

/**
 * Returns the shapes, and zooms in on a unit's own branch or on its district's.
 * @param {string[]} lineage The codes of the unit and of the units above it.
 */
export async function fetchMap(lineage) {
  /** @type {[Country, Metrics["MemberCount"][]]} */
  const [country, branches] = await Promise.all([
    send(new URL("../../map.json", import.meta.url).href),
    fetchBranches(),
  ]);
  const byCode = new Map(branches.map((branch) => [branch.unit, branch]));
  const all = Object.entries(country.paths).map(([code, path]) => {
    const branch = byCode.get(code);
    return { code, path, district: branch?.parent ?? country.districts[code], name: branch?.name };
  });
  const own = all.filter(({ code }) => lineage.includes(code));
  const chosen = own.length
    ? own
    : all.filter(({ district }) => district && district !== PARTY && lineage.includes(district));
  return {
    shapes: all.map((shape) => ({ ...shape, isOutside: chosen.length > 0 && !chosen.includes(shape) })),
    viewBox: chosen.length ? viewBoxOf(chosen.map(({ path }) => path)) : `0 0 ${country.width} ${country.height}`,
  };
}
