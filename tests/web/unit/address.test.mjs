import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.mjs";
import { addressOf, addressWith, findRoute, linkValue, setLowerUnit } from "../../../web/parts/address.js";
import { PLACES, ROUTES } from "../../../web/routes.js";

const ID = "0198c0de-0000-7000-8000-000000000001";

test("no route hides another", () => {
  for (const route of ROUTES) assert.equal(findRoute(ROUTES, route.path.replace(/\{\w+\}/g, ID)).route, route);
});

test("ten places have one to four tabs each", () => {
  assert.equal(PLACES.length, 10);
  for (const { title, routes } of PLACES) {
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

test("addressOf keeps the chosen unit and omits empty values", (context) => {
  setLowerUnit("1280");
  context.after(() => setLowerUnit(null));
  assert.equal(addressOf("/calls", { list: "", page: 0 }), "/calls?unit=1280&page=0");
  assert.equal(addressOf("/calls", { unit: null }), "/calls");
});

test("addressWith changes one value of an escaped query", () => {
  globalThis.location = new URL("https://example.org/calls?list=fees&amp;unit=1280).");
  assert.equal(addressWith({ list: "done" }), "/calls?unit=1280&list=done");
});

test("linkValue reads an escaped fragment", () => {
  globalThis.location = new URL("https://example.org/svara#c=1%26k%3Dab-c).");
  assert.equal(linkValue("c"), "1");
  assert.equal(linkValue("k"), "ab-c");
  assert.equal(linkValue("x"), null);
});
