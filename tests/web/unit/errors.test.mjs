import "./browser.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { ServiceUnavailableError } from "../../../web/api/requests.js";

// lit-html calls this while it loads.
document.createTreeWalker = () => {};
const { describeError, describeFailedChange } = await import("../../../web/ui/errors.js");

test("rate limit is not described as an outage", () => {
  for (const describe of [describeError, describeFailedChange]) {
    assert.match(describe(new ServiceUnavailableError(86_400, true)), /dygnets gräns/);
    assert.match(describe(new ServiceUnavailableError(1, true)), /Vänta en stund/);
  }
});
