import assert from "node:assert/strict";
import { test } from "node:test";
import { mayBeDueToOptOuts } from "../../../web/screens/goals/trials/opt_outs.js";
import { groupSize } from "../../../web/screens/goals/trials/size.js";

// Source: statsmodels, samplesize_proportions_2indep_onetail(after - before, before, 0.8), rounded up.
test("group size agrees with statsmodels", () => {
  assert.equal(groupSize(0.2, 0.25), 1094);
  assert.equal(groupSize(0.25, 0.2), 1094);
  assert.equal(groupSize(0.5, 0.7), 93);
});

test("verdict is doubted only if opt-outs could overturn it", () => {
  const first = { value: 0.2, low: 0.0524, high: 0.3339, verdict: "first" };
  const second = { value: -0.2, low: -0.3339, high: -0.0524, verdict: "second" };
  const doubts = (fromBetter, fromWorse) => {
    const better = { with_outcome: 56, counted: 70, opted_out: fromBetter };
    const worse = { with_outcome: 48, counted: 80, opted_out: fromWorse };
    const isDoubted = mayBeDueToOptOuts(first, [better, worse]);
    assert.equal(mayBeDueToOptOuts(second, [worse, better]), isDoubted);
    return isDoubted;
  };
  assert.deepEqual([doubts(0, 0), doubts(2, 2), doubts(10, 0), doubts(0, 20)], [false, false, true, true]);
});
