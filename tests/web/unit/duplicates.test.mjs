import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatDay } from "../../../web/texts/formats.js";

// The table imports the session, which needs more of the browser than `browser.mjs` provides.
globalThis.addEventListener = () => {};
document.addEventListener = () => {};
globalThis.setInterval = () => {}; // The session's timer would keep this process alive.
const { renderComparison } = await import("../../../web/screens/members/duplicates/details.js");
const { cacheNames } = await import("../../../web/ui/unit_name.js");
cacheNames([{ code: "1280", name: "Malmö" }]);

/** Returns the values that a lit-html template shows in `<del>`. */
function struckOut(content) {
  if (Array.isArray(content)) return content.flatMap(struckOut);
  if (!content?.strings) return [];
  return content.strings[0] === "<del>" ? [content.values[0]] : struckOut(content.values);
}

const lostValues = (kept, dropped) => struckOut(renderComparison([kept, dropped], { kept, dropped }, () => {}));

const member = { unit: "1280", status: "member", joined_on: "2024-05-06" };

test("comparison of a rejoin strikes out the earlier paid-until day, although it is the new record's", () => {
  const former = {
    ...member,
    status: "left",
    joined_on: "2001-03-04",
    left_on: "2024-01-02",
    paid_until: "2025-12-31",
  };
  const lost = lostValues(former, { ...member, paid_until: "2024-12-31" });
  assert.ok(lost.includes(formatDay("2024-12-31")));
  assert.ok(!lost.includes(formatDay("2025-12-31")));
});

test("comparison strikes out a year of birth that the other record has in full", () => {
  const bornOn = (birth_date) => ({ ...member, personal: { birth_date } });
  assert.deepEqual(lostValues(bornOn("1980"), bornOn("1980-01-02")), ["1980"]);
  assert.deepEqual(lostValues(bornOn("1980"), bornOn("1981-01-02")), [formatDay("1981-01-02")]);
});
