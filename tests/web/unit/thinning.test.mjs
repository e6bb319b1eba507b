import assert from "node:assert/strict";
import { test } from "node:test";
import { MAX_POINTS, thinBorders } from "../../../web/screens/campaign/districts/thinning.js";

const district = (...parts) => ({
  code: "01800101",
  name: "Centrum",
  geometry: { type: "MultiPolygon", coordinates: parts },
});
const outlineOf = ({ geometry }) => geometry.coordinates[0][0];

/** Returns a closed, wavy ring in metres. */
function wavyRing(points, radius) {
  return Array.from({ length: points + 1 }, (_, index) => {
    const angle = (2 * Math.PI * (index % points)) / points;
    const distance = radius * (1 + Math.sin(7 * angle) / 10);
    return [674_000 + distance * Math.cos(angle), 6_581_000 + distance * Math.sin(angle)];
  });
}

function areaOf(ring) {
  let twice = 0;
  for (let index = 1; index < ring.length; index++)
    twice += (ring[index - 1][0] - ring[index][0]) * (ring[index - 1][1] + ring[index][1]);
  return Math.abs(twice / 2);
}

test("a city's borders fit in one request, and keep their shapes", () => {
  const city = Array.from({ length: 600 }, (_, index) => district([wavyRing(500, 200 + index)]));
  const thinned = thinBorders(city);
  assert.ok(thinned.flatMap(outlineOf).length <= MAX_POINTS);
  assert.ok(JSON.stringify(thinned).length < 5_000_000);
  for (const [index, original] of city.entries()) {
    const outline = outlineOf(thinned[index]);
    assert.deepEqual(outline.at(-1), outline[0]);
    assert.ok(Math.abs(areaOf(outline) / areaOf(outlineOf(original)) - 1) < 0.002);
  }
});

test("a tiny island keeps an area beside detailed borders", () => {
  const [, island] = thinBorders([district([wavyRing(2 * MAX_POINTS, 5000)]), district([wavyRing(50, 0.000_01)])]);
  assert.equal(outlineOf(island).length, 5);
});

test("borders that fit lose only their altitudes", () => {
  const ring = wavyRing(500, 200);
  const withAltitude = ring.map((point) => [...point, 12.5]);
  assert.deepEqual(thinBorders([district([withAltitude])]), [district([ring])]);
});

test("malformed borders are left for the service to refuse", () => {
  const districts = [district(), district(null), district([7]), district([[["1", 2], null]])];
  assert.deepEqual(thinBorders(districts), districts);
});
