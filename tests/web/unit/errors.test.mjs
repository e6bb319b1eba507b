import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { ApiError, ServiceUnavailableError } from "../../../web/api/requests.js";

// lit-html calls this while it loads.
document.createTreeWalker = () => {};
const { describeError, describeFailedChange } = await import("../../../web/ui/errors.js");

test("rate limit is not described as an outage", () => {
  for (const describe of [describeError, describeFailedChange]) {
    assert.match(describe(new ServiceUnavailableError(86_400, true)), /dygnets gräns/);
    assert.match(describe(new ServiceUnavailableError(1, true)), /Vänta en stund/);
  }
});

test("refusal quotes the part of the sent text that is at fault", () => {
  const errors = { "seats.1.title": ["Contains a telephone number."] };
  const parts = { "seats.1.title": { reason: "telephone_number", start: 7, end: 20 } };
  const sent = JSON.stringify({ seats: [{}, { title: "🌹 Ring 070-174 06 05 nu" }] });
  const error = new ApiError("/a", { type: "invalid", status: 422, errors, parts }, null, sent);
  assert.match(describeFailedChange(error), /^”070-174 06 05” ser ut som ett telefonnummer/);
});
