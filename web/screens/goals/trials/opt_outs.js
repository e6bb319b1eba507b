/** Those who opt out are not counted, which flatters an arm that drives the least keen away. */

/** @typedef {Omit<Metrics["LessonArm"], "name">} Group */

/**
 * Whether the verdict would fall if the better arm's opt-outs all lacked the outcome, and the other's all had it.
 * @param {Metrics["LessonTrial"]["difference"]} difference
 * @param {Group[]} groups
 */
export function mayBeDueToOptOuts(difference, groups) {
  if (!difference || difference.verdict === "too_few" || difference.verdict === "not_worthwhile") return false;
  const [better, worse] = difference.verdict === "first" ? groups : [...groups].reverse();
  if (!better || !worse) return false;
  /** @type {(group: Group, added: number) => number} */
  const share = ({ with_outcome, counted, opted_out }, added) => ((with_outcome ?? 0) + added) / (counted + opted_out);
  const least = share(better, 0) - share(worse, worse.opted_out);
  return Math.abs(difference.value) - least >= Math.min(Math.abs(difference.low), Math.abs(difference.high));
}
