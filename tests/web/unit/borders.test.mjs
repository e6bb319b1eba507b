import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";

// lit-html needs these while it loads.
Object.assign(document, { createTreeWalker: () => ({}), createComment: () => ({}) });
// The API client listens for the page being left.
globalThis.addEventListener = () => {};
const { openBorders, readBorders } = await import("../../../web/screens/campaign/districts/borders_file.js");

const VALLENTUNA = { code: "0115", name: "Vallentuna" };

const island = (west) => [[0, 1, 2, 0].map((corner) => [west + (corner % 2), 59 + Math.floor(corner / 2)])];
const polygon = (west) => ({ type: "Polygon", coordinates: island(west) });
const feature = (code, name, geometry) => ({ properties: { Valdistriktskod: code, Valdistriktsnamn: name }, geometry });
const read = async (...features) =>
  readBorders(await openBorders(new File([JSON.stringify({ features })], "file"), []), VALLENTUNA);
const refusal = (pattern) => (error) => pattern.test(error.fields.file);

test("features with the same code are the parts of one district", async () => {
  const districts = await read(
    feature("01150101", "Öarna", polygon(12)),
    feature("01150102", "Byn", polygon(14)),
    feature(1150101, "Öarna", { type: "MultiPolygon", coordinates: [island(16), island(18)] }),
    feature("01150101", "Öarna", polygon(12)),
  );
  assert.deepEqual(
    districts.map(({ name, geometry }) => [name, geometry.coordinates]),
    [
      ["Öarna", [island(12), island(16), island(18)]],
      ["Byn", [island(14)]],
    ],
  );
});

test("a district without a border is kept", async () => {
  const [, { name, geometry }] = await read(
    feature("01150101", "Öarna", polygon(12)),
    feature("01150102", "Byn", null),
  );
  assert.equal(name, "Byn");
  assert.deepEqual(geometry.coordinates, []);
});

test("a district with two names, or none, is named in the refusal", async () => {
  const islands = feature("01150101", "Öarna", polygon(12));
  await assert.rejects(read(islands, feature("01150101", "Byn", polygon(14))), refusal(/01150101 .*: Öarna, Byn\./));
  await assert.rejects(read(islands, feature("01150102", "", polygon(14))), refusal(/01150102 saknar namn/));
});
