import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";

const { ROUTES } = await import("../../../web/routes.js");

test("a programme without trade unions has no screens for workplaces or union work", () => {
  const paths = ROUTES.map(({ path }) => path);
  assert.ok(paths.includes("/doors"));
  assert.deepEqual(
    paths.filter((path) => /workplaces|union/.test(path)),
    [],
  );
});
