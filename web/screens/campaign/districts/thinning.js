/**
 * Drops the points that matter least from a city's borders, so that they fit in one request.
 *
 * A point's *weight* is how far it lies from the simpler line that the Douglas-Peucker algorithm would draw without it.
 * Points on a straight street weigh nothing, and corners weigh most. Weights are only compared, so any projection will do.
 */

/** @typedef {number[][]} Ring A closed line of points, each [east, north]. */

/** A point has at most 45 bytes of JSON, so this many fit within the service's limit of 5 MB. */
export const MAX_POINTS = 100_000;

/**
 * Returns the districts with about MAX_POINTS points in all, at most. A malformed ring is left for the service to refuse.
 * @param {Campaign["DistrictFeature"][]} districts Each geometry is a MultiPolygon.
 * @returns {Campaign["DistrictFeature"][]}
 */
export function thinBorders(districts) {
  const rings = districts
    .flatMap(({ geometry }) => /** @type {unknown[]} */ (geometry.coordinates).flat())
    .filter(isRing);
  const weightsByRing = new Map(rings.map((ring) => [ring, weighPoints(ring)]));
  const ascending = Float64Array.from([...weightsByRing.values()].flat()).sort();
  const heaviestDropped = ascending[ascending.length - MAX_POINTS - 1] ?? -1;

  /** @param {Ring} ring */
  function thinRing(ring) {
    const weights = weightsByRing.get(ring);
    if (!weights) return ring;
    // An altitude would only take room.
    return ring.filter((_, index) => weights[index] > heaviestDropped).map(([east, north]) => [east, north]);
  }

  return districts.map((district) => {
    const parts = /** @type {Ring[][]} */ (district.geometry.coordinates);
    const coordinates = parts.map((part) => (Array.isArray(part) ? part.map(thinRing) : part));
    return { ...district, geometry: { ...district.geometry, coordinates } };
  });
}

/**
 * @param {unknown} ring
 * @returns {ring is Ring}
 */
function isRing(ring) {
  const isPoint = (/** @type {any} */ point) => Number.isFinite(point?.[0]) && Number.isFinite(point[1]);
  return Array.isArray(ring) && ring.every(isPoint);
}

/**
 * Returns each point's weight. The ends and a few corners weigh infinitely much, so that a ring keeps an area.
 * @param {Ring} ring
 * @returns {number[]}
 */
function weighPoints(ring) {
  const weights = ring.map(() => Infinity);
  const stretches = [{ first: 0, last: ring.length - 1, depth: 0, maxWeight: Infinity }];
  for (const { first, last, depth, maxWeight } of stretches) {
    if (last - first < 2) continue;
    const { index, distance } = findFarthest(ring, first, last);
    // A point never outweighs the corners from which it was measured, since it would be misplaced without them.
    const weight = depth < 2 ? Infinity : Math.min(distance, maxWeight);
    weights[index] = weight;
    stretches.push({ first, last: index, depth: depth + 1, maxWeight: weight });
    stretches.push({ first: index, last, depth: depth + 1, maxWeight: weight });
  }
  return weights;
}

/**
 * Returns the point between two others that lies farthest from their segment. On a straight line, that is the middle one.
 * @param {Ring} ring
 * @param {number} first
 * @param {number} last
 */
function findFarthest(ring, first, last) {
  let farthest = { index: Math.floor((first + last) / 2), distance: 0 };
  for (let index = first + 1; index < last; index++) {
    const distance = distanceToSegment(ring[index], ring[first], ring[last]);
    if (distance > farthest.distance) farthest = { index, distance };
  }
  return farthest;
}

/** @type {(point: number[], start: number[], end: number[]) => number} */
function distanceToSegment(point, start, end) {
  const east = point[0] - start[0];
  const north = point[1] - start[1];
  const segmentEast = end[0] - start[0];
  const segmentNorth = end[1] - start[1];
  const along = (east * segmentEast + north * segmentNorth) / (segmentEast ** 2 + segmentNorth ** 2 || 1);
  const share = Math.max(0, Math.min(1, along));
  return Math.sqrt((east - share * segmentEast) ** 2 + (north - share * segmentNorth) ** 2);
}
