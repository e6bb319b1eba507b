import assert from "node:assert/strict";
import { test } from "node:test";
import { groupSize } from "../../../web/screens/goals/trials/size.js";

// Source: statsmodels, samplesize_proportions_2indep_onetail(after - before, before, 0.8), rounded up.
test("group size agrees with statsmodels", () => {
  assert.equal(groupSize(0.2, 0.25), 1094);
  assert.equal(groupSize(0.25, 0.2), 1094);
  assert.equal(groupSize(0.5, 0.7), 93);
});
