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

const member = { unit: "1280", joined_on: "2024-05-06", personal: {} };

test("comparison strikes out what the result lacks, in either record", () => {
  const kept = { ...member, id: "kept", paid_until: "2025-12-31", personal: { birth_date: "1980" } };
  const dropped = { ...member, id: "dropped", paid_until: "2024-12-31", personal: { birth_date: "1980-01-02" } };
  const result = { ...kept, personal: dropped.personal };

  const comparison = renderComparison([kept, dropped], { into: kept.id, rejoins: false, result }, () => {});

  assert.deepEqual(struckOut(comparison), ["1980", formatDay("2024-12-31")]);
});
