import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";
import { NAV_SECTIONS, ROUTES } from "../../../web/routes.js";
import { buildUrl, currentUrlWith, findRoute, getHashParam, setLowerUnit } from "../../../web/ui/url.js";

const ID = "0198c0de-0000-7000-8000-000000000001";

test("no route hides another", () => {
  for (const route of ROUTES) assert.equal(findRoute(ROUTES, route.path.replace(/\{\w+\}/g, ID)).route, route);
});

test("ten navigation sections have one to four tabs each", () => {
  assert.equal(NAV_SECTIONS.length, 10);
  for (const { title, routes } of NAV_SECTIONS) {
    const tabs = routes.filter((route) => route.tab);
    assert.ok(tabs.length >= 1 && tabs.length <= 4, title);
  }
});

test("findRoute takes only a UUID as an id", () => {
  assert.deepEqual(findRoute(ROUTES, `/members/${ID}`).path, { id: ID });
  assert.equal(findRoute(ROUTES, "/members/anna"), null);
});

test("findRoute ignores what a mail program adds", () => {
  for (const ending of ["/", ").", "%20", "&utm_source=mail"]) {
    assert.deepEqual(findRoute(ROUTES, `/Link/1280${ending}`).path, { unit: "1280" });
  }
});

test("buildUrl keeps the chosen unit and omits empty values", (context) => {
  setLowerUnit("1280");
  context.after(() => setLowerUnit(null));
  assert.equal(buildUrl("/calls", { list: "", page: 0 }), "/calls?unit=1280&page=0");
  assert.equal(buildUrl("/calls", { unit: null }), "/calls");
});

test("currentUrlWith changes one value of an escaped query", () => {
  globalThis.location = new URL("https://example.org/calls?list=fees&amp;unit=1280).");
  assert.equal(currentUrlWith({ list: "done" }), "/calls?unit=1280&list=done");
});

test("getHashParam reads an escaped fragment", () => {
  globalThis.location = new URL("https://example.org/svara#c=1%26k%3Dab-c).");
  assert.equal(getHashParam("c"), "1");
  assert.equal(getHashParam("k"), "ab-c");
  assert.equal(getHashParam("x"), null);
});
