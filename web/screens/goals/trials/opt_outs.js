/** Those who opt out are not counted, which flatters a way that drives the least keen away. */

/**
 * Whether the verdict would fall if the better way's opt-outs all lacked the outcome, and the other's all had it.
 * @param {Pick<Membership["TrialResponse"], "groups" | "difference">} trial
 */
export function mayBeDueToOptOuts({ groups, difference }) {
  if (!difference || difference.verdict === "too_few") return false;
  const [better, worse] = difference.verdict === "first" ? groups : [...groups].reverse();
  if (!better || !worse) return false;
  const least = (better.with_outcome ?? 0) / better.drawn - ((worse.with_outcome ?? 0) + worse.opted_out) / worse.drawn;
  return Math.abs(difference.value) - least >= Math.min(Math.abs(difference.low), Math.abs(difference.high));
}
