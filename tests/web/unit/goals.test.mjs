import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";

// The module loads lit-html and the shared parts, and waits for its style sheet.
globalThis.addEventListener = () => {};
Object.assign(document, {
  addEventListener: () => {},
  createTreeWalker: () => ({}),
  createElement: () => ({}),
  head: { append: (link) => queueMicrotask(() => link.onload()) },
});
const { behindFirst, expectedText, figureText, hasSomethingToShow } = await import(
  "../../../web/features/goals/goal_card.js"
);

const WORDINGS = {
  "23 av 28": { kind: "flow", value: 23, target: 28 },
  "2 av högst 7": { kind: "ceiling", value: 2, target: 7 },
  "92 %": { kind: "share", value: 0.92, target: 1 },
  "80 % (mål 75 %)": { kind: "share", value: 0.8, target: 0.75 },
  "54 %, upp från 50 %": { kind: "panel", value: 0.54, target: 0.5, baseline: 0.5 },
  "46 %, ned från 50 %": { kind: "panel", value: 0.46, target: 0.5, baseline: 0.5 },
  "50 %, oförändrat": { kind: "panel", value: 0.502, target: 0.5, baseline: 0.5 },
  "54 % (mål 60 %)": { kind: "panel", value: 0.54, target: 0.6, baseline: 0.5 },
  Ja: { kind: "stock", value: 1, target: 1, yes_or_no: true },
  Nej: { kind: "stock", value: 0, target: 1, yes_or_no: true },
};

for (const [text, goal] of Object.entries(WORDINGS)) {
  test(`result reads "${text}"`, () => {
    assert.equal(figureText(goal).replaceAll("\u00a0", " "), text);
  });
}

test("expected number of people is whole", () => {
  assert.equal(expectedText({ kind: "flow", expected: 0.3 }), "0");
  assert.equal(expectedText({ kind: "flow", expected: 4.6 }), "5");
});

test("expected limit is rounded down", () => {
  assert.equal(expectedText({ kind: "ceiling", expected: 0.6 }), "0");
});

test("units that are behind come first, in alphabetical order", () => {
  const statuses = { Alvesta: "met", Ystad: "behind", Boden: "no_target", Mora: "behind" };
  const units = Object.entries(statuses).map(([name, status]) => ({ name, status }));
  const names = behindFirst(units).map((unit) => unit.name);
  assert.deepEqual(names, ["Mora", "Ystad", "Alvesta", "Boden"]);
});

test("closed unit has no row for an officer whom it lacks", () => {
  assert.equal(hasSomethingToShow({ counts: "roles.union_leader", value: 0, status: "closed" }), false);
});

test("share without a value takes no row", () => {
  assert.equal(hasSomethingToShow({ counts: "panel.voice_matters", value: null, status: "not_measured" }), false);
});

test("absence from the conference takes a row only once it is judged", () => {
  assert.equal(hasSomethingToShow({ counts: "conference", value: 0, status: "too_early" }), false);
  assert.equal(hasSomethingToShow({ counts: "conference", value: 0, status: "missed" }), true);
});
