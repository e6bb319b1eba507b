import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { addDays, compareTexts, dayOf, formatPercent, formatPhone, instantOf } from "../../../web/texts/formats.js";
import { translator } from "../../../web/texts/language.js";

const t = translator({ hello: "Hej {name}", doors: { one: "En dörr", other: "{count} dörrar" } });

test("translator inserts values literally", () => {
  assert.equal(t("hello", { name: "$& {name}" }), "Hej $& {name}");
});

test("translator chooses the plural form and groups digits", () => {
  const texts = [0, 1, 12_000].map((count) => t("doors", { count }));
  assert.deepEqual(texts, ["0 dörrar", "En dörr", "12\u00a0000 dörrar"]);
});

test("dayOf changes at Stockholm's midnight", () => {
  assert.equal(dayOf("2026-12-31T22:59Z"), "2026-12-31");
  assert.equal(dayOf("2026-12-31T23:00Z"), "2027-01-01");
});

test("addDays crosses leap days and clock changes", () => {
  assert.equal(addDays("2028-03-01", -1), "2028-02-29");
  assert.equal(addDays("2026-10-25", 1), "2026-10-26");
});

test("instantOf takes the first repeated hour and moves a skipped one", () => {
  const instants = ["2027-01-15", "2027-07-15", "2027-03-28", "2027-10-31"].map((day) => instantOf(day, "02:30"));
  assert.deepEqual(
    instants.map((instant) => instant.slice(11, 16)),
    ["01:30", "00:30", "01:30", "00:30"],
  );
  assert.equal(instantOf("2027-03-28", "12:00"), "2027-03-28T10:00:00.000Z");
});

test("formatPhone groups only Swedish numbers", () => {
  const numbers = ["+46701740611", "+46846500401", "+4712345678"];
  assert.deepEqual(numbers.map(formatPhone), ["070-174 06 11", "08-465 004 01", "+4712345678"]);
});

test("compareTexts sorts Swedish letters and numbers", () => {
  const sorted = ["Gata 2", "Gata 10", "Zara", "Åsa", "Ärla", "Örjan"];
  assert.deepEqual([...sorted].reverse().sort(compareTexts), sorted);
});

test("translator inserts the programme's names, but not into values", () => {
  const named = translator({ ask: "{Branch.the} och {role.fees}: {name}" });
  assert.equal(named("ask", { name: "{branch.the}" }), "Arbetarekommunen och kassör: {branch.the}");
});

test("formatPercent never rounds up to 100 %", () => {
  assert.equal(formatPercent(249 / 250), "99\u00a0%");
  assert.equal(formatPercent(1), "100\u00a0%");
  assert.equal(formatPercent(1.2), "120\u00a0%");
});
